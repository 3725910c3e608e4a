// CREATE, DROP and SHOW of stages and file formats, LIST and REMOVE.
#pragma once

#include "dialect/snowflake/statements/scope.h"

namespace helios::protocol::snowflake {

bool IsAboutStages(const Heading& heading);
// The parser is behind the heading. None of these statements is part of a transaction.
Result<Answer> RunStageStatement(const Scope& scope, const Heading& heading, Parser& parser);

}  // namespace helios::protocol::snowflake

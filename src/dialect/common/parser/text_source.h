#pragma once

#include <memory>

#include "dialect/common/parser/parser.h"
#include "dialect/common/parser/syntax.h"
#include "query/sql/dialect.h"
#include "query/sql/statement_source.h"

namespace helios::sql::dialect {

// Opens a text whose statements have semicolons between them. Each but the first is read when it is
// asked for, so those before an error run. Lifetime: text and syntax outlive the source.
Result<std::unique_ptr<StatementSource>> OpenText(std::string_view text, const Syntax& syntax,
                                                  const Lexis& lexis,
                                                  const StatementSource::Visit& visit,
                                                  const Substitutions* substitutions = nullptr);

// One statement, without a semicolon. It may be a part of another one.
ast::StatementPtr ReadStatement(Parser& parser);

}  // namespace helios::sql::dialect

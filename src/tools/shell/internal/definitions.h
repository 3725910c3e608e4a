// The statements that create functions and views again.
#pragma once

#include <optional>
#include <string>

#include "tools/shell/internal/session.h"

namespace helios::shell {

// CREATE OR REPLACE for the function or view of that name, with a newline at its end. Nothing,
// after printing why, when there is none. Functions may be named with the types of their arguments.
std::optional<std::string> FunctionDefinition(Session& session, const std::string& name);
std::optional<std::string> ViewDefinition(Session& session, const std::string& name);

// With a number before each line. Errors count the lines of a function from its body on, so the
// ones above have none.
std::string WithLineNumbers(const std::string& definition, bool is_view);

}  // namespace helios::shell

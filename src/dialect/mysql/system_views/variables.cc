#include "dialect/mysql/system_views/variables.h"

#include <algorithm>

#include "common/base/ascii.h"
#include "common/base/error_reasons.h"
#include "dialect/mysql/mysql.h"
#include "dialect/mysql/parser/readers.h"

namespace helios::sql::mysql {

namespace {

constexpr SystemVariable kVariables[] = {
#define HELIOS_VARIABLE(name, kind, scope, value) \
  {#name, VariableKind::k##kind, VariableScope::k##scope, value},
#include "dialect/mysql/system_views/variables.def"
#undef HELIOS_VARIABLE
};
static_assert(std::ranges::is_sorted(kVariables, {}, &SystemVariable::name));

}  // namespace

std::span<const SystemVariable> SystemVariables() { return kVariables; }

const SystemVariable* FindSystemVariable(std::string_view name) {
  const std::string lower = AsciiLower(name);
  const auto* const found =
      std::ranges::lower_bound(kVariables, std::string_view(lower), {}, &SystemVariable::name);
  return found == std::end(kVariables) || found->name != lower ? nullptr : found;
}

ast::ExprPtr ReadSystemVariable(Parser& parser) {
  const int location = parser.location();
  std::string name = AsciiLower(parser.token().value);
  std::string scope = "session";
  const size_t dot = name.find('.');
  if (dot != std::string::npos) {
    scope = name.substr(0, dot);
    name.erase(0, dot + 1);
    if (scope == "local") scope = "session";
    if (scope != "session" && scope != "global") parser.Fail();
  }
  const SystemVariable* const variable = FindSystemVariable(name);
  if (variable == nullptr) {
    parser.Fail(Error(ErrorCode::kUndefinedObject, ErrorReason::kUnknownSetting)
                    .Message("Unknown system variable '{}'", name));
    return dialect::MakeNull(location);
  }
  parser.Advance();
  const char* const function = variable->kind == VariableKind::kText   ? "system_text"
                               : variable->kind == VariableKind::kReal ? "system_real"
                                                                       : "system_number";
  return dialect::MakeCall({kSchema, function}, location, dialect::MakeText(name, location),
                           dialect::MakeText(scope, location));
}

}  // namespace helios::sql::mysql

#include "query/sql/dialect_registry.h"

#include <vector>

#include "common/catalog/objects.h"
#include "common/catalog/routine.h"

namespace helios::sql {
namespace {

std::vector<DialectParts>& TheDialects() {
  static auto* const dialects = new std::vector<DialectParts>();
  return *dialects;
}

}  // namespace

Status DialectParts::CheckBuilt() const {
  if (parser != nullptr) return Status::Ok();
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("this build leaves out the {} dialect", marks.dialect)
      .Hint("Build with -DHELIOS_DIALECTS=ON.");
}

void RegisterDialect(const DialectParts& parts) { TheDialects().push_back(parts); }

std::span<const DialectParts> RegisteredDialects() { return TheDialects(); }

const DialectParts* FindDialect(std::string_view CatalogMarks::*mark, std::string_view value) {
  return FindDialectIf(mark, [value](std::string_view own) { return own == value; });
}

const DialectParts* DialectOfView(const catalog::Table& view) {
  return FindDialect(&CatalogMarks::dialect, view.view_dialect);
}

const DialectParts* DialectOfRoutine(const catalog::Routine& routine) {
  return FindDialect(&CatalogMarks::dialect, routine.dialect);
}

bool IsPsmLanguage(std::string_view language) {
  return FindDialect(&CatalogMarks::routine_language, language) != nullptr;
}

const std::string* UserVariableOf(const ast::Expr& expr) {
  for (const DialectParts& parts : RegisteredDialects()) {
    if (parts.user_variable_of == nullptr) continue;
    if (const std::string* const name = parts.user_variable_of(expr)) return name;
  }
  return nullptr;
}

}  // namespace helios::sql

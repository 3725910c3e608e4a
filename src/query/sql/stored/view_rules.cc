#include "query/sql/stored/view_rules.h"

#include "query/sql/dialect_registry.h"
#include "query/sql/lexemes.h"

namespace helios::sql {

Result<const binder::Rules*> RulesOfView(const catalog::Table& view) {
  const DialectParts* const parts = DialectOfView(view);
  if (parts == nullptr) return &binder::PostgreSqlRules();
  HELIOS_TRY(parts->CheckBuilt());
  return &parts->stored_rules();
}

Status CheckWrittenQuery(std::string_view option, std::string_view value) {
  const DialectParts* const writer = FindDialect(&CatalogMarks::view_option, option);
  if (writer == nullptr || !writer->marks.view_option_is_query) return Status::Ok();
  HELIOS_TRY(writer->CheckBuilt());
  if (StaysInStatement(value, writer->parser().QuotingOf({}))) return Status::Ok();
  return Error(ErrorCode::kInvalidParameterValue)
      .Message("option \"{}\" must be one query", option);
}

}  // namespace helios::sql

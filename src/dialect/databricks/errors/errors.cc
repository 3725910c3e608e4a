#include "dialect/databricks/errors/errors.h"

#include <fmt/format.h>

namespace helios::sql::dialect::databricks {
namespace {

// By SQLSTATE, or by its first characters. The first that fits counts.
constexpr std::pair<std::string_view, std::string_view> kErrorClasses[] = {
    {"08P01", "UNBOUND_SQL_PARAMETER"},
    {"0A000", "UNSUPPORTED_FEATURE"},
    {"21000", "SCALAR_SUBQUERY_TOO_MANY_ROWS"},
    {"22001", "DELTA_EXCEED_CHAR_VARCHAR_LIMIT"},
    {"22003", "ARITHMETIC_OVERFLOW"},
    {"22012", "DIVIDE_BY_ZERO"},
    {"22007", "CAST_INVALID_INPUT"},
    {"22008", "CAST_INVALID_INPUT"},
    {"22P02", "CAST_INVALID_INPUT"},
    {"22", "INVALID_PARAMETER_VALUE"},
    {"23502", "DELTA_NOT_NULL_CONSTRAINT_VIOLATED"},
    {"23", "DELTA_VIOLATE_CONSTRAINT_WITH_VALUES"},
    {"25", "INVALID_TRANSACTION_STATE"},
    {"2BP01", "SCHEMA_NOT_EMPTY"},
    {"3D000", "NO_SUCH_CATALOG_EXCEPTION"},
    {"3F000", "SCHEMA_NOT_FOUND"},
    {"40", "DELTA_CONCURRENT_WRITE"},
    {"42501", "INSUFFICIENT_PERMISSIONS"},
    {"42601", "PARSE_SYNTAX_ERROR"},
    {"42701", "COLUMN_ALREADY_EXISTS"},
    {"42702", "AMBIGUOUS_REFERENCE"},
    {"42703", "UNRESOLVED_COLUMN"},
    {"42803", "MISSING_AGGREGATION"},
    {"42804", "DATATYPE_MISMATCH"},
    {"42846", "DATATYPE_MISMATCH"},
    {"42883", "UNRESOLVED_ROUTINE"},
    {"42P01", "TABLE_OR_VIEW_NOT_FOUND"},
    {"42P02", "UNBOUND_SQL_PARAMETER"},
    {"42P04", "CATALOG_ALREADY_EXISTS"},
    {"42P06", "SCHEMA_ALREADY_EXISTS"},
    {"42P07", "TABLE_OR_VIEW_ALREADY_EXISTS"},
    {"42", "ANALYSIS_ERROR"},
    {"5", "OPERATION_FAILED"},
};

}  // namespace

std::string DescribeError(const Status& error) {
  const std::string_view sqlstate = SqlState(error.code());
  std::string_view error_class = error.Is(ErrorCode::kQueryCanceled) ? "OPERATION_CANCELED" : "";
  for (const auto& [prefix, name] : kErrorClasses) {
    if (error_class.empty() && sqlstate.starts_with(prefix)) error_class = name;
  }
  const ErrorInfo& info = error.info();
  std::string text =
      fmt::format("[{}] {}.", error_class.empty() ? "QUERY_FAILED" : error_class, info.message);
  if (!info.detail.empty()) text += " " + info.detail;
  if (!info.hint.empty()) text += " " + info.hint;
  return fmt::format("{} SQLSTATE: {}", text, sqlstate);
}

}  // namespace helios::sql::dialect::databricks

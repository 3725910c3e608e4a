#include "dialect/snowflake/statements/errors.h"

#include "dialect/snowflake/statements/reading.h"

namespace helios::protocol::snowflake {
namespace {

struct ErrorNumber {
  ErrorCode code;
  std::string_view beginning;
  int number;
  std::string_view sqlstate;
};
constexpr ErrorNumber kErrorNumbers[] = {
#define HELIOS_SNOWFLAKE_ERROR(code, beginning, number, sqlstate) \
  {ErrorCode::code, beginning, number, sqlstate},
#include "dialect/snowflake/statements/error_numbers.def"
#undef HELIOS_SNOWFLAKE_ERROR
};
constexpr int kGeneralErrorNumber = 603;

// Tools look for these words of Snowflake's. Empty: the error has none.
std::string KnownWords(const ErrorInfo& info) {
  const size_t begin = info.message.find('"');
  const size_t end = info.message.rfind('"');
  if (begin == end) return "";
  const std::string name = SwapCase(info.message.substr(begin + 1, end - begin - 1));
  if (name.contains('"')) return "";
  const auto missing = [&](std::string_view kind) {
    if (!info.message.ends_with("does not exist")) return std::string();
    return fmt::format("{} '{}' does not exist or not authorized.", kind, name);
  };
  switch (info.code) {
    case ErrorCode::kUndefinedTable:
      return missing("Object");
    case ErrorCode::kInvalidSchemaName:
      return missing("Schema");
    case ErrorCode::kInvalidCatalogName:
      return missing("Database");
    case ErrorCode::kUndefinedColumn:
      return fmt::format("invalid identifier '{}'", name);
    case ErrorCode::kDuplicateTable:
    case ErrorCode::kDuplicateSchema:
    case ErrorCode::kDuplicateDatabase:
      return fmt::format("Object '{}' already exists.", name);
    default:
      return "";
  }
}

}  // namespace

std::string WholeMessage(const Status& error) {
  const ErrorInfo& info = error.info();
  std::string message = KnownWords(info);
  if (message.empty()) message = info.message;
  for (const std::string* more : {&info.detail, &info.context, &info.hint}) {
    if (!more->empty()) message.append("\n").append(*more);
  }
  return message;
}

ShownError ShowError(const Status& error) {
  constexpr int kFirstOfCompilation = 901;
  constexpr int kLastOfCompilation = 2999;
  ErrorNumber found{.number = kGeneralErrorNumber};
  for (const ErrorNumber& line : kErrorNumbers) {
    if (!error.Is(line.code) || !error.info().message.starts_with(line.beginning)) continue;
    found = line;
    break;
  }
  const bool is_early = found.number >= kFirstOfCompilation && found.number <= kLastOfCompilation;
  return {.code = fmt::format("{:06}", found.number),
          .sqlstate = std::string(found.sqlstate.empty() ? SqlState(error.code()) : found.sqlstate),
          .message = (is_early ? "SQL compilation error:\n" : "") + WholeMessage(error)};
}

}  // namespace helios::protocol::snowflake

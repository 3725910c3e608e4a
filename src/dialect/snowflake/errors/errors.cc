#include "dialect/snowflake/errors/errors.h"

#include "common/base/error_reasons.h"
#include "query/sql/lexer/lexer.h"

namespace helios::protocol::snowflake {
namespace {

struct ErrorNumber {
  ErrorCode code;
  ErrorReason reason;
  int number;
  std::string_view sqlstate;
  std::string_view subject = "";
};
constexpr ErrorNumber kErrorNumbers[] = {
#define HELIOS_SNOWFLAKE_ERROR(code, reason, ...) \
  {ErrorCode::code, ErrorReason::reason, __VA_ARGS__},
#include "dialect/snowflake/errors/error_numbers.def"
#undef HELIOS_SNOWFLAKE_ERROR
};
constexpr int kGeneralErrorNumber = 603;

// Tools look for these words of Snowflake's. Empty: the error has none.
std::string KnownWords(const ErrorInfo& info) {
  const std::string name = sql::dialect::SwapCase(info.subject(0));
  const auto missing = [&](std::string_view kind) {
    return fmt::format("{} '{}' does not exist or not authorized.", kind, name);
  };
  switch (info.reason) {
    case ErrorReason::kUnknownRelation:
    case ErrorReason::kNothingToDrop:
    case ErrorReason::kNoSequenceToDrop:
      return missing("Object");
    case ErrorReason::kUnknownSchema:
      return missing("Schema");
    case ErrorReason::kUnknownDatabase:
      return missing("Database");
    case ErrorReason::kUnknownColumn:
      return fmt::format("invalid identifier '{}'", name);
    case ErrorReason::kDuplicateRelation:
    case ErrorReason::kDuplicateSchema:
    case ErrorReason::kDuplicateDatabase:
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
    if (!error.Is(line.code)) continue;
    if (line.reason != ErrorReason::kNone && !error.Is(line.reason)) continue;
    if (!line.subject.empty() && line.subject != error.info().subject(0)) continue;
    found = line;
    break;
  }
  const bool is_early = found.number >= kFirstOfCompilation && found.number <= kLastOfCompilation;
  return {.code = fmt::format("{:06}", found.number),
          .sqlstate = std::string(found.sqlstate.empty() ? SqlState(error.code()) : found.sqlstate),
          .message = (is_early ? "SQL compilation error:\n" : "") + WholeMessage(error)};
}

}  // namespace helios::protocol::snowflake

#include "dialect/tsql/errors/messages.h"

#include <algorithm>
#include <charconv>

#include "common/base/error_reasons.h"
#include "common/types/text.h"
#include "dialect/tsql/functions/kernels/conversions.h"
#include "dialect/tsql/procedural/batch.h"
#include "dialect/tsql/tsql.h"

namespace helios::tsql {

namespace {

// Of errors that SQL Server has no number for, and of what is refused here.
constexpr int32_t kOtherError = 50000, kNotSupported = 40517;

int32_t NumberOfCode(ErrorCode code) {
  using enum ErrorCode;
  static constexpr std::pair<ErrorCode, int32_t> kNumbers[] = {
      {kSyntaxError, 102},
      {kUndefinedColumn, 207},
      {kUndefinedTable, 208},
      {kAmbiguousColumn, 209},
      {kInsufficientPrivilege, 229},
      {kInvalidDatetimeFormat, 241},
      {kDatetimeFieldOverflow, 242},
      {kInvalidTextRepresentation, 245},
      {kDatatypeMismatch, 206},
      {kCollationMismatch, 468},
      {kCardinalityViolation, 512},
      {kNotNullViolation, 515},
      {kCannotCoerce, 529},
      {kSubstringError, 537},
      {kGeneratedAlways, 544},
      {kForeignKeyViolation, 547},
      {kCheckViolation, 547},
      {kRestrictViolation, 547},
      {kOutOfMemory, 701},
      {kInvalidCatalogName, 911},
      {kDuplicateAlias, 1013},
      {kDiskFull, 1105},
      {kDeadlockDetected, 1205},
      {kLockNotAvailable, 1222},
      {kDuplicateDatabase, 1801},
      {kUniqueViolation, 2627},
      {kStringTooLong, 2628},
      {kDuplicateColumn, 2705},
      {kDuplicateTable, 2714},
      {kDuplicateObject, 2714},
      {kDuplicateSchema, 2714},
      {kDuplicateFunction, 2714},
      {kInvalidSchemaName, 2760},
      {kQueryCanceled, 3617},
      {kInvalidArgumentForLogarithm, 3623},
      {kInvalidArgumentForPower, 3623},
      {kObjectInUse, 3702},
      {kDependentObjectsStillExist, 3726},
      {kReadOnlySqlTransaction, 3906},
      {kSerializationFailure, 3960},
      {kUndefinedFunction, 4121},
      {kAdminShutdown, 6005},
      {kInvalidSavepoint, 6401},
      {kNumericOutOfRange, 8115},
      {kGroupingError, 8120},
      {kDivisionByZero, 8134},
      {kStatementTooComplex, 8631},
      {kActiveSqlTransaction, 226},
      {kTooManyConnections, 17809},
      {kInvalidAuthorization, 18456},
      {kInvalidPassword, 18456},
      {kFeatureNotSupported, kNotSupported},
  };
  const auto* const found =
      std::ranges::find(kNumbers, code, &std::pair<ErrorCode, int32_t>::first);
  return found == std::end(kNumbers) ? kOtherError : found->second;
}

uint8_t SeverityOf(int32_t number) {
  if (number == 1205) return 13;
  if (number == 229 || number == 2627 || number == 18456) return 14;
  return number >= 102 && number <= 174 ? 15 : 16;
}

// The name that an error is about. Empty: it has no reason that says so.
std::string NameIn(const ErrorInfo& info) {
  if (info.reason != ErrorReason::kUnknownQualifiedColumn) return std::string(info.subject(0));
  return fmt::format("{}.{}", info.subject(0), info.subject(1));
}

}  // namespace

Message MessageOf(const Status& error) {
  const ErrorInfo& info = error.info();
  Message message{.number = sql::dialect::tsql::NumberOf(error), .text = info.message};
  if (message.number == 0) {
    message.number = NumberOfCode(info.code);
    // Applications look for the words of these.
    std::string name = NameIn(info);
    if (error.Is(ErrorReason::kTableNotInFrom)) {
      message.number = 4104;
    } else if (error.Is(ErrorReason::kDuplicateLocalIndex)) {
      message.number = 1913;
    } else if (error.Is(ErrorReason::kRecursionLimit)) {
      message.number = 530;
    } else if (message.number == 208 && !name.empty()) {
      if (name.starts_with("public.")) name.replace(0, 6, "dbo");
      message.text = fmt::format("Invalid object name '{}'.", name);
    } else if (message.number == 207 && !name.empty()) {
      message.text = fmt::format("Invalid column name '{}'.", name);
    } else if (message.number == 8134) {
      message.text = "Divide by zero error encountered.";
    } else if (message.number == 544 && !error.Is(ErrorReason::kValueForIdentity)) {
      message.number = 271;
    } else if (message.number == 544) {
      message.text = "Cannot give a value for an identity column while IDENTITY_INSERT is OFF.";
    } else if (info.constraint.starts_with(sql::dialect::tsql::kRangeCheckPrefix)) {
      message = {.number = 220, .text = "Arithmetic overflow error for data type tinyint."};
    } else if (error.Is(ErrorReason::kTooManyValues) || error.Is(ErrorReason::kTooFewValues)) {
      message.number = 213;
    } else if (!info.detail.empty()) {
      message.text += ". " + info.detail;
    }
  }
  message.severity = SeverityOf(message.number);
  return message;
}

Reach ReachOf(int32_t number) {
  const auto is_among = [number](std::initializer_list<int32_t> numbers) {
    return std::ranges::find(numbers, number) != numbers.end();
  };
  if (is_among({241, 245, 1205, 3960, 3617})) return Reach::kTransaction;
  if (is_among({206, 207, 208, 209, 213, 529, 1013, 4104, 4121, 8120, kNotSupported}) ||
      SeverityOf(number) == 15) {
    return Reach::kScope;
  }
  return is_among({217, 2714, 3930}) ? Reach::kBatch : Reach::kStatement;
}

Result<std::string> FormatMessage(std::string_view format, std::span<const Value> arguments) {
  constexpr size_t kCharactersMax = 2047;
  std::string text;
  for (size_t at = 0; (at = format.find('%')) != std::string_view::npos;) {
    text += format.substr(0, at);
    const size_t end = format.find_first_not_of("-0123456789lI", at + 1);
    if (end == std::string_view::npos || !std::string_view("%sdiu").contains(format[end])) {
      return sql::dialect::tsql::Numbered(2787, "Invalid format specification.");
    }
    std::string value = format[end] == '%' ? "%" : "(null)";
    if (format[end] != '%' && !arguments.empty()) {
      HELIOS_TRY(const Value shown, expr::ConvertAsTSql(arguments.front(), {type_oid::kText}));
      if (!shown.is_null()) value = shown.bytes();
      arguments = arguments.subspan(1);
    }
    int width = 0;
    std::from_chars(format.data() + at + 1, format.data() + end, width);
    const size_t wanted = std::min<size_t>(std::abs(int64_t{width}), kCharactersMax);
    const size_t missing = wanted - std::min(wanted, Utf8Length(value));
    text += value.insert(width < 0 ? value.size() : 0, missing, format[at + 1] == '0' ? '0' : ' ');
    format.remove_prefix(end + 1);
    text.resize(Utf8Offset(text, kCharactersMax));
  }
  text += format;
  return text.substr(0, Utf8Offset(text, kCharactersMax));
}

}  // namespace helios::tsql

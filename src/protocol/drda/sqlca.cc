#include "protocol/drda/sqlca.h"

#include <algorithm>
#include <utility>

#include "common/base/error_reasons.h"
#include "protocol/drda/values.h"
#include "query/sql/lexer/lexer.h"

namespace helios::protocol::drda {
namespace {

struct ErrorNumber {
  ErrorCode code;
  int32_t sqlcode;
  std::string_view sqlstate;
};

constexpr ErrorNumber kErrorNumbers[] = {
    {ErrorCode::kSyntaxError, -104, "42601"},
    {ErrorCode::kNameTooLong, -107, "42622"},
    {ErrorCode::kGroupingError, -119, "42803"},
    {ErrorCode::kSubstringError, -138, "22011"},
    {ErrorCode::kWrongObjectType, -159, "42809"},
    {ErrorCode::kInvalidDatetimeFormat, -180, "22007"},
    {ErrorCode::kDatetimeFieldOverflow, -181, "22007"},
    {ErrorCode::kAmbiguousColumn, -203, "42702"},
    {ErrorCode::kUndefinedTable, -204, "42704"},
    {ErrorCode::kUndefinedObject, -204, "42704"},
    {ErrorCode::kInvalidSchemaName, -204, "42704"},
    {ErrorCode::kUndefinedColumn, -206, "42703"},
    {ErrorCode::kUndefinedParameter, -313, "07001"},
    {ErrorCode::kCharacterNotInRepertoire, -330, "22021"},
    {ErrorCode::kSequenceGeneratorLimitExceeded, -359, "23522"},
    {ErrorCode::kNotNullViolation, -407, "23502"},
    {ErrorCode::kDatatypeMismatch, -408, "42821"},
    {ErrorCode::kNumericOutOfRange, -413, "22003"},
    {ErrorCode::kIndeterminateDatatype, -418, "42610"},
    {ErrorCode::kInvalidTextRepresentation, -420, "22018"},
    {ErrorCode::kStringTooLong, -433, "22001"},
    {ErrorCode::kUndefinedFunction, -440, "42884"},
    {ErrorCode::kCannotCoerce, -461, "42846"},
    {ErrorCode::kDependentObjectsStillExist, -478, "42893"},
    {ErrorCode::kInvalidCursorState, -501, "24501"},
    {ErrorCode::kInvalidSqlStatementName, -518, "07003"},
    {ErrorCode::kForeignKeyViolation, -530, "23503"},
    {ErrorCode::kRestrictViolation, -532, "23001"},
    {ErrorCode::kCheckViolation, -545, "23513"},
    {ErrorCode::kInsufficientPrivilege, -551, "42501"},
    {ErrorCode::kDuplicateTable, -601, "42710"},
    {ErrorCode::kDuplicateObject, -601, "42710"},
    {ErrorCode::kDuplicateSchema, -601, "42710"},
    {ErrorCode::kDuplicateColumn, -612, "42711"},
    {ErrorCode::kGeneratedAlways, -798, "428C9"},
    {ErrorCode::kDivisionByZero, -801, "22012"},
    {ErrorCode::kUniqueViolation, -803, "23505"},
    {ErrorCode::kCardinalityViolation, -811, "21000"},
    {ErrorCode::kReadOnlySqlTransaction, -817, "25000"},
    {ErrorCode::kInvalidSavepoint, -880, "3B001"},
    {ErrorCode::kSerializationFailure, -911, "40001"},
    {ErrorCode::kDeadlockDetected, -911, "40001"},
    {ErrorCode::kLockNotAvailable, -913, "57033"},
    {ErrorCode::kQueryCanceled, -952, "57014"},
    {ErrorCode::kTooManyConnections, -1040, "57030"},
    {ErrorCode::kFeatureNotSupported, -270, "0A000"},
    {ErrorCode::kInvalidCatalogName, -30061, "08004"},
    {ErrorCode::kInvalidAuthorization, -30082, "08001"},
    {ErrorCode::kInvalidPassword, -30082, "08001"},
};

// Of all other errors, which keep PostgreSQL's SQLSTATE.
constexpr int32_t kOtherSqlcode = -969;
constexpr size_t kMessageBytesMax = 2000;

// Cut between two characters.
std::string AsToken(std::string text) {
  size_t end = std::min(text.size(), kMessageBytesMax);
  while (end > 0 && (text[end] & 0xc0) == 0x80) --end;
  text.resize(end);
  std::ranges::replace(text, kTokenEnd, ' ');
  return text;
}

}  // namespace

Sqlca SqlcaOf(const Status& status) {
  const ErrorInfo& info = status.info();
  Sqlca sqlca{kOtherSqlcode, std::string(SqlState(info.code)), info.message};
  const ErrorNumber* const known = std::ranges::find(kErrorNumbers, info.code, &ErrorNumber::code);
  if (known != std::end(kErrorNumbers)) {
    sqlca.sqlcode = known->sqlcode;
    sqlca.sqlstate = known->sqlstate;
  }
  if (status.Is(ErrorReason::kChildRowsLeft)) {
    sqlca.sqlcode = -532;
    sqlca.sqlstate = "23504";
  }
  std::string& message = sqlca.message;
  if (!info.detail.empty() || !info.hint.empty()) message += ".";
  if (!info.detail.empty()) message += " " + info.detail;
  if (!info.hint.empty()) message += " " + info.hint;
  message = AsToken(message);
  if (sqlca.sqlstate.starts_with("23")) {
    std::string first = AsToken(sql::dialect::SwapCase(info.constraint));
    std::string second = AsToken(sql::dialect::SwapCase(info.table));
    if (info.code == ErrorCode::kCheckViolation) std::swap(first, second);
    sqlca.tokens = first + kTokenEnd + second + kTokenEnd;
  }
  return sqlca;
}

Sqlca EndOfRows(uint64_t fetched_rows) {
  return {.sqlcode = 100, .sqlstate = "02000", .fetched_rows = fetched_rows};
}

std::string EncodeText(std::string_view text) { return BytesOf(text.size(), 2).append(text); }
std::string EncodeTextPair(std::string_view text) { return EncodeText(text) + EncodeText(""); }

std::string EncodeSqlca(const Sqlca& sqlca, ByteOrder order) {
  constexpr size_t kWarningFlagCount = 11;
  std::string bytes = kIsThere + BytesOf(sqlca.sqlcode, 4, order) + sqlca.sqlstate;
  bytes += kProductId;
  bytes += kIsThere;
  for (const uint64_t count : {sqlca.fetched_rows >> 32, sqlca.fetched_rows, sqlca.changed_rows,
                               sqlca.changed_rows >> 32, uint64_t{0}, uint64_t{0}}) {
    bytes += BytesOf(count, 4, order);
  }
  bytes.append(kWarningFlagCount, ' ');
  // No name of the database, and no diagnostics.
  return bytes + EncodeText("") + EncodeTextPair(sqlca.tokens + sqlca.message) + kIsNull;
}

}  // namespace helios::protocol::drda

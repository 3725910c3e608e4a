#include "dialect/db2/errors/errors.h"

#include <algorithm>
#include <iterator>

#include "common/base/error_reasons.h"

namespace helios::sql::dialect::db2 {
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

}  // namespace

Sqlcode SqlcodeOf(const Status& error) {
  if (error.Is(ErrorReason::kChildRowsLeft)) return {-532, "23504"};
  const ErrorNumber* const known =
      std::ranges::find(kErrorNumbers, error.code(), &ErrorNumber::code);
  if (known == std::end(kErrorNumbers)) return {kOtherSqlcode, SqlState(error.code())};
  return {known->sqlcode, known->sqlstate};
}

}  // namespace helios::sql::dialect::db2

#include "query/sql/psm.h"

#include <charconv>

#include "common/base/error_reasons.h"
#include "common/base/sqlstate.h"

namespace helios::sql::psm {

constexpr std::string_view kNumberDetail = "MYSQL_ERRNO is ";

Status Signaled(std::string_view sqlstate, uint16_t number, std::string_view message) {
  HELIOS_TRY(const ErrorCode code, ErrorCodeOf(sqlstate));
  return Error(code).Message("{}", message).Detail("{}{}.", kNumberDetail, number);
}

uint16_t SignaledNumber(const ErrorInfo& error) {
  uint16_t number = 0;
  if (!error.detail.starts_with(kNumberDetail)) return number;
  const char* const begin = error.detail.data();
  std::from_chars(begin + kNumberDetail.size(), begin + error.detail.size(), number);
  return number;
}

bool ProgramCondition::Matches(uint16_t error_number, std::string_view error_state) const {
  const bool is_warning = error_state.starts_with("01"), is_missing = error_state.starts_with("02");
  switch (kind) {
    case Kind::kNumber:
      return number == error_number;
    case Kind::kState:
      return sqlstate == error_state;
    case Kind::kNotFound:
      return is_missing;
    case Kind::kWarning:
      return is_warning;
    case Kind::kException:
      return !is_warning && !is_missing;
  }
  return false;
}

Status WrongColumnCount() {
  return Error(ErrorCode::kCardinalityViolation, ErrorReason::kIntoWidthDiffers)
      .Message("The used SELECT statements have a different number of columns");
}

Status MoreThanOneRow() {
  return Error(ErrorCode::kCardinalityViolation, ErrorReason::kIntoHasSeveralRows)
      .Message("Result consisted of more than one row");
}

}  // namespace helios::sql::psm

#include "common/base/error_codes.h"

#include "common/base/check.h"
#include "common/base/sqlstate.h"

namespace helios {

std::string_view SqlState(ErrorCode code) {
  switch (code) {
#define HELIOS_ERROR_CODE(name, number, sqlstate, retryable)                \
  case ErrorCode::name:                                                     \
    static_assert(sizeof(sqlstate) == 6, "a SQLSTATE has five characters"); \
    return sqlstate;
#include "common/base/error_codes.def"
#undef HELIOS_ERROR_CODE
  }
  // Not of the list, so one of a SQLSTATE that came up at run time.
  const std::string_view made_up = internal::MadeUpSqlState(code);
  HELIOS_CHECK(!made_up.empty());
  return made_up;
}

std::string_view ErrorCodeName(ErrorCode code) {
  switch (code) {
#define HELIOS_ERROR_CODE(name, number, sqlstate, retryable) \
  case ErrorCode::name:                                      \
    return std::string_view(#name).substr(1);
#include "common/base/error_codes.def"
#undef HELIOS_ERROR_CODE
  }
  // Not of the list, so one of a SQLSTATE that came up at run time.
  const std::string_view made_up = internal::MadeUpSqlState(code);
  HELIOS_CHECK(!made_up.empty());
  return made_up;
}

bool IsRetryable(ErrorCode code) {
  switch (code) {
#define HELIOS_ERROR_CODE(name, number, sqlstate, retryable) \
  case ErrorCode::name:                                      \
    return retryable;
#include "common/base/error_codes.def"
#undef HELIOS_ERROR_CODE
  }
  HELIOS_CHECK(!internal::MadeUpSqlState(code).empty());
  return false;
}

}  // namespace helios

#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/base/status.h"
#include "query/sql/psm.h"

namespace helios::sql::mysql {

using psm::Signaled;
using WireError = psm::Condition;

// What MySQL's words need beside the error.
struct ErrorContext {
  std::string_view statement;  // The text in which its position counts; empty: none.
  std::string_view database;   // Where tables without one were looked for.
  std::string_view account;    // 'user'@'host'
};

// In MySQL's words where clients read them, otherwise in ours (error_numbers.def, error_words.def).
WireError DescribeError(const ErrorInfo& error, const ErrorContext& context);

// What a notice would be among MySQL's warnings. 1105: nothing that it knows.
WireError DescribeNotice(const ErrorInfo& notice);

// 1045. The client hears whether it has sent a password.
WireError AccessDenied(std::string_view account, bool has_password);

}  // namespace helios::sql::mysql

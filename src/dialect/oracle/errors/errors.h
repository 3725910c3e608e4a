// Errors that have a number of Oracle's. Their message begins with it, so it survives wherever a
// message does, as in RAISE of PL/pgSQL.
#pragma once

#include <charconv>
#include <cstdint>
#include <string_view>

#include "common/base/status.h"

namespace helios::sql::dialect::oracle {

inline constexpr size_t kNumberPrefixBytes = std::string_view("ORA-00000: ").size();

// `position`: characters from 1; 0: none.
inline Status Numbered(int32_t number, std::string_view text, int position = 0) {
  return Error(ErrorCode::kDataException).Message("ORA-{:05}: {}", number, text).Position(position);
}

// 0: the error has none of its own.
inline int32_t NumberOf(const Status& error) {
  const std::string_view message = error.info().message;
  if (message.size() < kNumberPrefixBytes || !message.starts_with("ORA-")) return 0;
  uint32_t number = 0;
  const char* const end = message.data() + kNumberPrefixBytes - 2;
  return std::from_chars(message.data() + 4, end, number).ptr == end && *end == ':'
             ? static_cast<int32_t>(number)
             : 0;
}

}  // namespace helios::sql::dialect::oracle

// The SQLCA: how a statement has ended, in DB2's numbers.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/base/status.h"
#include "protocol/drda/dss.h"

namespace helios::protocol::drda {

// The name, version and release by which HeliosDB is known in DRDA. Derby's client reads the digits
// as a version of its own server. With these it needs no locators, and asks for the session's
// state.
inline constexpr std::string_view kProductId = "HLD01000";

inline constexpr char kTokenEnd = '\x14';

struct Sqlca {
  int32_t sqlcode = 0;
  std::string sqlstate = "00000";
  std::string message;
  // What Derby's client needs in front of the message, each ended by kTokenEnd.
  std::string tokens;
  uint64_t changed_rows = 0;
  uint64_t fetched_rows = 0;
};

// Requires: it is an error.
Sqlca SqlcaOf(const Status& status);
Sqlca EndOfRows(uint64_t fetched_rows);
std::string EncodeSqlca(const Sqlca& sqlca, ByteOrder order);

// With its length in two bytes.
std::string EncodeText(std::string_view text);
// The same as a pair of a mixed text and an empty one of single bytes.
std::string EncodeTextPair(std::string_view text);

}  // namespace helios::protocol::drda

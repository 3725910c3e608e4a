// Where and as whom to connect: the keywords of libpq, with their values.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/status.h"

namespace helios::pgclient {

// Of two equal keywords the later counts. A value is never read as a connection string itself.
using Options = std::vector<std::pair<std::string, std::string>>;

// Reads "host=a dbname=b" or "postgresql://a/b". 42601 if it is neither; the error repeats no
// value, which could be a password.
Result<Options> ParseConninfo(std::string_view conninfo);

// The form "host='a' dbname='b'", which ParseConninfo reads back.
std::string FormatConninfo(const Options& options);

// Empty if the keyword is missing.
std::string_view FindOption(const Options& options, std::string_view keyword);

struct Keyword {
  std::string name;
  bool is_secret = false;    // Such as "password".
  bool is_internal = false;  // Such as "replication": not for users to set.
};
// All that libpq knows.
std::vector<Keyword> Keywords();

}  // namespace helios::pgclient

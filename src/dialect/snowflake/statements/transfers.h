// PUT and GET. The driver moves the files itself: the answer tells it that the stage lies in Google
// Cloud Storage, and gives it signed links that lead back to this server.
#pragma once

#include <string_view>

#include "dialect/snowflake/statements/scope.h"

namespace helios::protocol::snowflake {

// The parser is behind the verb. The server never opens the client's path.
Result<Answer> RunPut(const Scope& scope, Parser& parser);
Result<Answer> RunGet(const Scope& scope, Parser& parser);

// A link holds for an hour.
inline constexpr std::string_view kFilesPath = "/snowflake/files/";
struct FileLink {
  std::string method;
  Oid role = kInvalidOid;
  uint64_t stage_id = 0;
  // For an upload by wildcard, only the directory: not all drivers ask again for each file.
  std::string name;
  bool overwrites = false;
  bool compresses = false;
  int64_t end_us = 0;  // Set by LinkOf.
};

}  // namespace helios::protocol::snowflake

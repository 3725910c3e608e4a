// PUT and GET. The driver moves the files itself: the answer tells it that the stage lies in Google
// Cloud Storage, and gives it signed links that lead back to this server.
#pragma once

#include <string_view>

#include "protocol/snowflake/internal/scope.h"

namespace helios::protocol::snowflake {

// The parser is behind the verb. The server never opens the client's path.
Result<Answer> RunPut(const Scope& scope, Parser& parser);
Result<Answer> RunGet(const Scope& scope, Parser& parser);

// The routes of the links, which hold for an hour. Thread safety: any thread.
inline constexpr std::string_view kFilesPath = "/snowflake/files/";
size_t UploadBytesMax(Services& services, const http::Request& head);
http::Response TakeFile(Services& services, const http::Request& request);
http::Response SendFile(Services& services, const http::Request& request);

}  // namespace helios::protocol::snowflake

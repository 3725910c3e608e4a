#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/status.h"
#include "common/sys/clock.h"

namespace helios::sys {

struct HttpRequest {
  std::string method = "GET";
  std::string url;  // http or https. Its path is sent as it is written.
  std::vector<std::pair<std::string, std::string>> headers;
  std::string_view body;                       // Outlives the call.
  int64_t timeout_us = 30 * kMicrosPerSecond;  // For the whole exchange.
  size_t response_bytes_max = 16 << 20;
  std::string authorities_file;  // PEM: who may sign the server's certificate. Empty: the system's.
  std::string proxy;             // Its URL. Empty: none.
  std::function<bool()> is_canceled;  // Asked about once a second; may be empty.
};

struct HttpResponse {
  int status = 0;
  std::map<std::string, std::string, std::less<>> headers;  // By their names in lower case.
  std::string body;
};

// Asks servers that the operator has named. It keeps connections for the next request, follows no
// redirect, and takes no proxy from the environment.
//
// Thread safety: none; use one for each thread.
class HttpClient {
 public:
  HttpClient() = default;
  ~HttpClient();
  HttpClient(const HttpClient&) = delete;
  HttpClient& operator=(const HttpClient&) = delete;

  // Blocks until the response is complete, whatever its status. 08006: there is none, and the
  // message says why. 57014: canceled. 54000: it is too large. 22023: a header has a line break.
  Result<HttpResponse> Send(const HttpRequest& request);

 private:
  void* handle_ = nullptr;  // libcurl's; null before the first request.
};

// Whether the text begins as the URLs that HttpClient takes.
bool IsHttpUrl(std::string_view text);

}  // namespace helios::sys

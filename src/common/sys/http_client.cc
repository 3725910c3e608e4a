#include "common/sys/http_client.h"

#include <curl/curl.h>

#include <algorithm>
#include <memory>

#include "common/base/ascii.h"
#include "common/base/canceled.h"

namespace helios::sys {
namespace {

struct HttpExchange {
  const HttpRequest& request;
  HttpResponse response;
  bool is_too_large = false;
};

size_t TakeHttpBody(char* bytes, size_t /*one*/, size_t byte_count, void* context) {
  auto& exchange = *static_cast<HttpExchange*>(context);
  std::string& body = exchange.response.body;
  exchange.is_too_large = body.size() + byte_count > exchange.request.response_bytes_max;
  if (exchange.is_too_large) return CURL_WRITEFUNC_ERROR;
  body.append(bytes, byte_count);
  return byte_count;
}

int AskWhetherCanceled(void* context, curl_off_t /*to_get*/, curl_off_t /*got*/,
                       curl_off_t /*to_send*/, curl_off_t /*sent*/) {
  const HttpRequest& request = static_cast<HttpExchange*>(context)->request;
  return request.is_canceled != nullptr && request.is_canceled() ? 1 : 0;
}

using CurlHeaders = std::unique_ptr<curl_slist, decltype(&curl_slist_free_all)>;

Result<CurlHeaders> MakeCurlHeaders(const HttpRequest& request) {
  // Without a value, they keep libcurl from adding its own.
  CurlHeaders list(curl_slist_append(nullptr, "Expect:"), curl_slist_free_all);
  bool has_type = false;
  for (const auto& [name, value] : request.headers) {
    const std::string line = fmt::format("{}: {}", name, value);
    if (line.find_first_of(std::string_view("\r\n\0", 3)) != std::string::npos) {
      return Error(ErrorCode::kInvalidParameterValue)
          .Message("header \"{}\" has a line break", name);
    }
    has_type = has_type || EqualsIgnoringCase(name, "content-type");
    curl_slist_append(list.get(), line.c_str());
  }
  if (!has_type) curl_slist_append(list.get(), "Content-Type:");
  return list;
}

void SetCurlOptions(CURL* curl, HttpExchange* exchange) {
  const HttpRequest& request = exchange->request;
  curl_easy_setopt(curl, CURLOPT_URL, request.url.c_str());
  curl_easy_setopt(curl, CURLOPT_PROTOCOLS_STR, "http,https");
  curl_easy_setopt(curl, CURLOPT_PROXY, request.proxy.c_str());
  curl_easy_setopt(curl, CURLOPT_NOPROXY, "");
  // A transfer that stands still for 30 s ends, however long the whole may take.
  curl_easy_setopt(curl, CURLOPT_LOW_SPEED_LIMIT, 1L);
  curl_easy_setopt(curl, CURLOPT_LOW_SPEED_TIME, 30L);
  curl_easy_setopt(curl, CURLOPT_PATH_AS_IS, 1L);
  curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
  curl_easy_setopt(curl, CURLOPT_USERAGENT, "HeliosDB");
  curl_easy_setopt(curl, CURLOPT_TIMEOUT_MS,
                   std::max<int64_t>(request.timeout_us / kMicrosPerMilli, 1));
  if (!request.authorities_file.empty()) {
    curl_easy_setopt(curl, CURLOPT_CAINFO, request.authorities_file.c_str());
    curl_easy_setopt(curl, CURLOPT_CAPATH, nullptr);
  }
  if (request.method == "HEAD") {
    curl_easy_setopt(curl, CURLOPT_NOBODY, 1L);
  } else {
    curl_easy_setopt(curl, CURLOPT_CUSTOMREQUEST, request.method.c_str());
  }
  if (request.method == "POST" || request.method == "PUT" || !request.body.empty()) {
    curl_easy_setopt(curl, CURLOPT_POSTFIELDSIZE_LARGE,
                     static_cast<curl_off_t>(request.body.size()));
    curl_easy_setopt(curl, CURLOPT_POSTFIELDS, request.body.empty() ? "" : request.body.data());
  }
  curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, TakeHttpBody);
  curl_easy_setopt(curl, CURLOPT_WRITEDATA, exchange);
  curl_easy_setopt(curl, CURLOPT_NOPROGRESS, 0L);
  curl_easy_setopt(curl, CURLOPT_XFERINFOFUNCTION, AskWhetherCanceled);
  curl_easy_setopt(curl, CURLOPT_XFERINFODATA, exchange);
}

}  // namespace

HttpClient::~HttpClient() { curl_easy_cleanup(handle_); }

Result<HttpResponse> HttpClient::Send(const HttpRequest& request) {
  static const CURLcode kStarted = curl_global_init(CURL_GLOBAL_DEFAULT);
  if (handle_ == nullptr && kStarted == CURLE_OK) handle_ = curl_easy_init();
  if (handle_ == nullptr)
    return Error(ErrorCode::kConnectionFailure).Message("libcurl does not start");
  HELIOS_TRY(const CurlHeaders headers, MakeCurlHeaders(request));
  HttpExchange exchange{.request = request};
  char reason[CURL_ERROR_SIZE] = "";
  SetCurlOptions(handle_, &exchange);
  curl_easy_setopt(handle_, CURLOPT_HTTPHEADER, headers.get());
  curl_easy_setopt(handle_, CURLOPT_ERRORBUFFER, reason);
  const CURLcode code = curl_easy_perform(handle_);
  long status = 0;  // NOLINT(google-runtime-int): libcurl's type.
  curl_easy_getinfo(handle_, CURLINFO_RESPONSE_CODE, &status);
  exchange.response.status = static_cast<int>(status);
  curl_header* header = nullptr;
  while (code == CURLE_OK &&
         (header = curl_easy_nextheader(handle_, CURLH_HEADER, -1, header)) != nullptr) {
    exchange.response.headers[AsciiLower(header->name)] = header->value;
  }
  // The options point into this call. Connections stay.
  curl_easy_reset(handle_);
  if (code == CURLE_OK) return std::move(exchange.response);
  if (code == CURLE_ABORTED_BY_CALLBACK) return Canceled();
  if (exchange.is_too_large) {
    return Error(ErrorCode::kProgramLimitExceeded)
        .Message("the response has more than {} bytes", request.response_bytes_max);
  }
  return Error(ErrorCode::kConnectionFailure)
      .Message("{}", reason[0] == '\0' ? curl_easy_strerror(code) : reason);
}

bool IsHttpUrl(std::string_view text) {
  return text.starts_with("http://") || text.starts_with("https://");
}

}  // namespace helios::sys

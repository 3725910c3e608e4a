#include "common/s3/client.h"

#include <fmt/format.h>

#include <charconv>
#include <utility>

#include "common/s3/xml.h"
#include "common/sys/clock.h"
#include "common/sys/crypto.h"
#include "common/sys/pause.h"

namespace helios::s3 {

namespace {

constexpr int64_t kUsPerByte = 10;  // The slowest upload that is waited for: 100 kB/s.
constexpr int kConnectionsMax = 3;  // Each may take its whole timeout.
constexpr int64_t kFirstPauseUs = 20 * sys::kMicrosPerMilli;
constexpr size_t kAnswerBytesMax = size_t{2} << 30;

// 409: another request for the same name is under way.
bool IsBusy(const sys::HttpResponse& response) {
  return response.status >= 500 || response.status == 409 || response.status == 429;
}

bool ReadSize(std::string_view text, uint64_t* size) {
  return std::from_chars(text.data(), text.data() + text.size(), *size).ec == std::errc();
}

}  // namespace

Client::Client(Location location, std::function<bool()> is_canceled)
    : location_(std::move(location)), is_canceled_(std::move(is_canceled)) {
  const std::string path = location_.url.substr(location_.url.find("//") + 2) + "/";
  bucket_ = path.substr(0, path.find('/'));
  prefix_ = path.substr(bucket_.size() + 1);
}

Result<std::optional<Object>> Client::Find(std::string_view name) {
  Result<sys::HttpResponse> response = Ask(RequestOf("HEAD", name), "");
  if (response.ok() && response->status == 404) return std::optional<Object>();
  Object object{.name = std::string(name)};
  if (!response.ok() || !IsSuccess(*response) ||
      !ReadSize(response->headers["content-length"], &object.size))
    return Refused("read", name, response);
  object.etag = response->headers["etag"];
  return std::optional(std::move(object));
}

Status Client::List(std::string_view prefix, std::string_view after,
                    const std::function<bool(Object)>& visit) {
  return ListPages(prefix, after, /*needs_sizes=*/true, visit);
}

Status Client::ListNames(std::string_view prefix, std::string_view after,
                         const std::function<bool(std::string)>& visit) {
  return ListPages(prefix, after, /*needs_sizes=*/false,
                   [&visit](Object object) { return visit(std::move(object.name)); });
}

Status Client::ListPages(std::string_view prefix, std::string_view after, bool needs_sizes,
                         const std::function<bool(Object)>& visit) {
  const std::string whole_prefix = prefix_ + std::string(prefix);
  std::string last = after.empty() ? "" : prefix_ + std::string(after);
  std::string token;  // After a page without keys.
  while (true) {
    SignedRequest request{.method = "GET",
                          .path = "/" + EncodeUri(bucket_, false),
                          .query = "list-type=2&prefix=" + EncodeUri(whole_prefix, false),
                          .headers = {}};
    if (!token.empty())
      request.query.insert(0, "continuation-token=" + EncodeUri(token, false) + "&");
    if (!last.empty()) request.query += "&start-after=" + EncodeUri(last, false);
    HELIOS_TRY(const sys::HttpResponse response, Require("list", prefix, request, ""));
    const std::string is_truncated = FirstXmlText(response.body, "IsTruncated");
    const std::vector<std::string> keys = XmlTexts(response.body, "Key");
    const std::vector<std::string> sizes = XmlTexts(response.body, "Size");
    const std::vector<std::string> etags = XmlTexts(response.body, "ETag");
    if (is_truncated.empty() || (needs_sizes && sizes.size() != keys.size()))
      return Refused("list", prefix, response);
    const std::string last_before = last;
    for (size_t i = 0; i < keys.size(); ++i) {
      if (keys[i] <= last_before || !keys[i].starts_with(whole_prefix)) continue;
      Object object{.name = keys[i].substr(prefix_.size()),
                    .etag = etags.size() == keys.size() ? etags[i] : ""};
      // The next page begins behind the last key: out of order, some would be missed.
      if (keys[i] <= last || (needs_sizes && !ReadSize(sizes[i], &object.size)))
        return Refused("list", prefix, response);
      last = keys[i];
      // Consoles show an empty folder by an object with its name.
      if (!last.ends_with('/') && !visit(std::move(object))) return Status::Ok();
    }
    if (is_truncated != "true") return Status::Ok();
    if (last != last_before) {
      token.clear();
      continue;
    }
    const std::vector<std::string> next = XmlTexts(response.body, "NextContinuationToken");
    if (next.empty() || next[0] == token) return Refused("list", prefix, response);
    token = next[0];
  }
}

Result<std::string> Client::Read(const Object& object, uint64_t offset, size_t byte_count) {
  SignedRequest request = RequestOf("GET", object.name);
  request.headers["range"] = fmt::format("bytes={}-{}", offset, offset + byte_count - 1);
  if (!object.etag.empty()) request.headers["if-match"] = object.etag;
  Result<sys::HttpResponse> response = Ask(std::move(request), "", kDownloadUs);
  if (response.ok() && response->status == 412) {
    return Error(ErrorCode::kIoError)
        .Message("\"{}/{}\" was replaced while it was read", location_.url, object.name);
  }
  if (!response.ok() || !IsSuccess(*response)) return Refused("read", object.name, response);
  if (response->body.size() == byte_count) return std::move(response->body);
  return Error(ErrorCode::kIoError)
      .Message("could not read \"{}/{}\": the store sends {} bytes instead of {}", location_.url,
               object.name, response->body.size(), byte_count);
}

Status Client::Put(std::string_view name, std::string_view bytes) {
  return Require("write", name, CreationOf("PUT", name), bytes).status();
}

SignedRequest Client::RequestOf(std::string method, std::string_view name) const {
  return {.method = std::move(method),
          .path = EncodeUri(fmt::format("/{}/{}{}", bucket_, prefix_, name), true),
          .query = "",
          .headers = {}};
}

SignedRequest Client::CreationOf(std::string method, std::string_view name) const {
  SignedRequest request = RequestOf(std::move(method), name);
  request.headers["content-type"] = "application/octet-stream";
  if (!location_.store_encryption.empty())
    request.headers["x-amz-server-side-encryption"] = location_.store_encryption;
  return request;
}

Result<sys::HttpResponse> Client::Ask(SignedRequest request, std::string_view body,
                                      int64_t timeout_us) {
  // The store compares it. Buckets that lock their objects insist on it.
  if (request.method == "PUT") request.headers["content-md5"] = sys::Base64Encode(sys::Md5(body));
  for (int attempt = 1;; ++attempt) {
    Result<sys::HttpResponse> response = AskOnce(request, body, timeout_us);
    const bool is_passing =
        response.ok() ? IsBusy(*response) : response.status().Is(ErrorCode::kConnectionFailure);
    if (!is_passing || attempt >= (response.ok() ? location_.attempts_max : kConnectionsMax))
      return response;
    sys::Pause(kFirstPauseUs << (attempt - 1));
  }
}

Result<sys::HttpResponse> Client::Require(std::string_view action, std::string_view name,
                                          SignedRequest request, std::string_view body) {
  Result<sys::HttpResponse> response = Ask(std::move(request), body);
  if (!response.ok() || !IsSuccess(*response)) return Refused(action, name, response);
  return response;
}

Result<sys::HttpResponse> Client::AskOnce(SignedRequest request, std::string_view body,
                                          int64_t timeout_us) {
  sys::MutexLock lock(mutex_);
  if (idle_.empty()) idle_.push_back(std::make_unique<sys::HttpClient>());
  HELIOS_TRY(const Credentials credentials, WebIdentity::AppliesTo(location_)
                                                ? identity_.Get(location_, *idle_.back())
                                                : ReadCredentials(location_.credentials_file));
  std::unique_ptr<sys::HttpClient> http = std::move(idle_.back());
  idle_.pop_back();
  lock.Unlock();
  std::string endpoint = location_.endpoint;
  const size_t host_begin = endpoint.find("//") + 2;
  if (location_.addressing == "virtual") {
    endpoint.insert(host_begin, bucket_ + ".");
    request.path.erase(1, request.path.find('/', 1));
  }
  request.headers["host"] = endpoint.substr(host_begin);
  Sign(credentials, location_.region, sys::SystemClock().UnixMicros() / sys::kMicrosPerSecond, body,
       &request);
  Result<sys::HttpResponse> response =
      http->Send({.method = request.method,
                  .url = fmt::format("{}{}{}{}", endpoint, request.path,
                                     request.query.empty() ? "" : "?", request.query),
                  .headers = {request.headers.begin(), request.headers.end()},
                  .body = body,
                  .timeout_us = timeout_us + static_cast<int64_t>(body.size()) * kUsPerByte,
                  .response_bytes_max = kAnswerBytesMax,
                  .authorities_file = location_.authorities_file,
                  .proxy = location_.proxy,
                  .is_canceled = is_canceled_});
  lock.Lock();
  idle_.push_back(std::move(http));
  return response;
}

// The rest of the answer may repeat the request, with its token.
Status Client::Refused(std::string_view action, std::string_view name,
                       const Result<sys::HttpResponse>& response) const {
  const std::string what = fmt::format("could not {} \"{}/{}\"", action, location_.url, name);
  if (!response.ok()) {
    if (!response.status().Is(ErrorCode::kConnectionFailure)) return response.status();
    return Error(ErrorCode::kConnectionFailure)
        .Message("{}: {}", what, response.status().info().message);
  }
  return Error(IsBusy(*response) ? ErrorCode::kConnectionFailure : ErrorCode::kIoError)
      .Message("{}: the store answers {} {}", what, response->status,
               FirstXmlText(response->body, "Code"))
      .Detail("{}", FirstXmlText(response->body, "Message"));
}

}  // namespace helios::s3

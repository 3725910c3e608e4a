// Objects in a store that speaks S3.
#include <algorithm>
#include <utility>

#include "backup/archive/internal/object_store.h"
#include "backup/archive/internal/signature.h"
#include "backup/archive/internal/web_identity.h"
#include "common/sys/crypto.h"
#include "common/sys/http_client.h"
#include "common/sys/pause.h"

namespace helios::archive {
namespace {

constexpr int64_t kS3AnswerUs = 20 * sys::kMicrosPerSecond;
// Nobody knows the size of an object before it has come.
constexpr int64_t kS3DownloadUs = 600 * sys::kMicrosPerSecond;
constexpr int64_t kS3UsPerByte = 10;  // The slowest upload that is waited for: 100 kB/s.
constexpr int kS3ConnectionsMax = 3;  // Each may take its whole timeout.
constexpr int64_t kS3FirstPauseUs = 20 * sys::kMicrosPerMilli;

std::string FirstXmlText(std::string_view xml, std::string_view element) {
  constexpr size_t kShownBytesMax = 300;
  const std::vector<std::string> texts = XmlTexts(xml, element);
  return texts.empty() ? "" : texts[0].substr(0, kShownBytesMax);
}

bool IsSuccess(const sys::HttpResponse& response) { return response.status / 100 == 2; }
// 409: another request for the same name is under way.
bool IsBusy(const sys::HttpResponse& response) {
  return response.status >= 500 || response.status == 409 || response.status == 429;
}

class S3Store final : public ObjectStore {
 public:
  S3Store(Location location, IsCanceled is_canceled)
      : location_(std::move(location)), is_canceled_(std::move(is_canceled)) {
    const std::string path = location_.url.substr(location_.url.find("//") + 2) + "/";
    bucket_ = path.substr(0, path.find('/'));
    prefix_ = path.substr(bucket_.size() + 1);
  }

  Status MakeFolder(std::string_view) override { return Status::Ok(); }

  Result<bool> Create(std::string_view name, std::string_view bytes) override {
    SignedRequest request = PutOf(name, bytes);
    request.headers["if-none-match"] = "*";
    HELIOS_TRY(const sys::HttpResponse response, Ask(request, bytes, kS3AnswerUs));
    if (IsSuccess(response) || response.status == 412) return IsSuccess(response);
    return Refused("write", name, response);
  }

  Status Replace(std::string_view name, std::string_view bytes) override {
    HELIOS_TRY(const sys::HttpResponse response, Ask(PutOf(name, bytes), bytes, kS3AnswerUs));
    return IsSuccess(response) ? Status::Ok() : Refused("write", name, response);
  }

  Result<std::optional<std::string>> Get(std::string_view name) override {
    const bool may_be_large = name.find('/') != name.npos;
    HELIOS_TRY(sys::HttpResponse response,
               Ask(RequestOf("GET", name), "", may_be_large ? kS3DownloadUs : kS3AnswerUs));
    if (IsSuccess(response)) return std::optional(std::move(response.body));
    if (IsAbsent(response)) return std::optional<std::string>();
    return Refused("read", name, response);
  }

  Result<std::vector<std::string>> List(std::string_view folder, std::string_view after) override {
    const std::string prefix = fmt::format("{}{}{}", prefix_, folder, folder.empty() ? "" : "/");
    std::vector<std::string> names;
    std::string last = after.empty() ? "" : prefix_ + std::string(after);
    std::string token;  // After a page without keys.
    while (true) {
      SignedRequest request{.method = "GET",
                            .path = "/" + EncodeUri(bucket_, false),
                            .query = "list-type=2&prefix=" + EncodeUri(prefix, false),
                            .headers = {}};
      if (!token.empty())
        request.query.insert(0, "continuation-token=" + EncodeUri(token, false) + "&");
      if (!last.empty()) request.query += "&start-after=" + EncodeUri(last, false);
      HELIOS_TRY(const sys::HttpResponse response, Ask(request, "", kS3AnswerUs));
      const std::string is_truncated = FirstXmlText(response.body, "IsTruncated");
      if (!IsSuccess(response) || is_truncated.empty()) return Refused("list", folder, response);
      const size_t count_before = names.size();
      for (std::string& key : XmlTexts(response.body, "Key")) {
        if (key <= last || !key.starts_with(prefix)) continue;
        last = std::move(key);
        // Consoles show an empty folder by an object with its name.
        if (last != prefix) names.push_back(last.substr(prefix_.size()));
      }
      // Of the store itself, callers only ask whether it is empty.
      if (is_truncated != "true" || (folder.empty() && !names.empty())) return names;
      if (names.size() > count_before) {
        token.clear();
        continue;
      }
      const std::vector<std::string> next = XmlTexts(response.body, "NextContinuationToken");
      if (next.empty() || next[0] == token) return Refused("list", folder, response);
      token = next[0];
    }
  }

  Status Delete(std::string_view name) override {
    HELIOS_TRY(const sys::HttpResponse response, Ask(RequestOf("DELETE", name), "", kS3AnswerUs));
    const bool is_gone = IsSuccess(response) || IsAbsent(response);
    return is_gone ? Status::Ok() : Refused("delete", name, response);
  }

 private:
  static bool IsAbsent(const sys::HttpResponse& response) {
    return response.status == 404 && FirstXmlText(response.body, "Code") == "NoSuchKey";
  }

  SignedRequest RequestOf(std::string method, std::string_view name) const {
    return {.method = std::move(method),
            .path = EncodeUri(fmt::format("/{}/{}{}", bucket_, prefix_, name), true),
            .query = "",
            .headers = {}};
  }

  SignedRequest PutOf(std::string_view name, std::string_view bytes) const {
    SignedRequest request = RequestOf("PUT", name);
    request.headers["content-type"] = "application/octet-stream";
    // The store compares it. Buckets that lock their objects insist on it.
    request.headers["content-md5"] = sys::Base64Encode(sys::Md5(bytes));
    if (!location_.store_encryption.empty()) {
      request.headers["x-amz-server-side-encryption"] = location_.store_encryption;
    }
    return request;
  }

  // Stores fail single requests now and then. Longer trouble is for the caller.
  Result<sys::HttpResponse> Ask(const SignedRequest& request, std::string_view body,
                                int64_t timeout_us) {
    for (int attempt = 1;; ++attempt) {
      Result<sys::HttpResponse> response = AskOnce(request, body, timeout_us);
      const bool is_passing =
          response.ok() ? IsBusy(*response) : response.status().Is(ErrorCode::kConnectionFailure);
      if (!is_passing || attempt >= (response.ok() ? location_.attempts_max : kS3ConnectionsMax))
        return response;
      sys::Pause(kS3FirstPauseUs << (attempt - 1));
    }
  }

  Result<sys::HttpResponse> AskOnce(SignedRequest request, std::string_view body,
                                    int64_t timeout_us) {
    HELIOS_TRY(const Credentials credentials, WebIdentity::AppliesTo(location_)
                                                  ? identity_.Get(location_, client_)
                                                  : ReadCredentials(location_.credentials_file));
    std::string endpoint = location_.endpoint;
    const size_t host_begin = endpoint.find("//") + 2;
    if (location_.addressing == "virtual") {
      endpoint.insert(host_begin, bucket_ + ".");
      request.path.erase(1, request.path.find('/', 1));
    }
    request.headers["host"] = endpoint.substr(host_begin);
    Sign(credentials, location_.region, sys::SystemClock().UnixMicros() / sys::kMicrosPerSecond,
         body, &request);
    return client_.Send(
        {.method = request.method,
         .url = fmt::format("{}{}{}{}", endpoint, request.path, request.query.empty() ? "" : "?",
                            request.query),
         .headers = {request.headers.begin(), request.headers.end()},
         .body = body,
         .timeout_us = timeout_us + static_cast<int64_t>(body.size()) * kS3UsPerByte,
         .response_bytes_max = kObjectBytesMax,
         .authorities_file = location_.authorities_file,
         .proxy = location_.proxy,
         .is_canceled = is_canceled_});
  }

  // The rest of the answer may repeat the request, with its token.
  Status Refused(std::string_view action, std::string_view name,
                 const sys::HttpResponse& response) const {
    return Error(IsBusy(response) ? ErrorCode::kConnectionFailure : ErrorCode::kIoError)
        .Message("could not {} \"{}/{}\": the store answers {} {}", action, location_.url, name,
                 response.status, FirstXmlText(response.body, "Code"))
        .Detail("{}", FirstXmlText(response.body, "Message"));
  }

  const Location location_;
  const IsCanceled is_canceled_;
  std::string bucket_;
  std::string prefix_;  // Empty, or with a slash at its end.
  sys::HttpClient client_;
  WebIdentity identity_;
};

std::string WithoutEscapes(std::string_view text) {
  constexpr std::pair<std::string_view, char> kEscapes[] = {
      {"&amp;", '&'},   {"&lt;", '<'},  {"&gt;", '>'},  {"&quot;", '"'},
      {"&apos;", '\''}, {"&#34;", '"'}, {"&#39;", '\''}};
  std::string plain;
  while (!text.empty()) {
    const auto* const escape = std::ranges::find_if(
        kEscapes, [text](const auto& known) { return text.starts_with(known.first); });
    const bool is_escape = escape != std::end(kEscapes);
    plain.push_back(is_escape ? escape->second : text[0]);
    text.remove_prefix(is_escape ? escape->first.size() : 1);
  }
  return plain;
}

}  // namespace

std::vector<std::string> XmlTexts(std::string_view xml, std::string_view element) {
  const std::string open = fmt::format("<{}>", element);
  std::vector<std::string> texts;
  for (size_t at = xml.find(open); at != xml.npos; at = xml.find(open)) {
    xml.remove_prefix(at + open.size());
    texts.push_back(WithoutEscapes(xml.substr(0, xml.find('<'))));
  }
  return texts;
}

std::unique_ptr<ObjectStore> OpenS3Store(const Location& location, IsCanceled is_canceled) {
  return std::make_unique<S3Store>(location, std::move(is_canceled));
}

}  // namespace helios::archive

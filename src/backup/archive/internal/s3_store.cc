// Objects in a store that speaks S3.
#include <utility>

#include "backup/archive/internal/object_store.h"
#include "common/s3/client.h"
#include "common/s3/xml.h"

namespace helios::archive {

namespace {

class S3Store final : public ObjectStore {
 public:
  S3Store(Location location, IsCanceled is_canceled)
      : client_(std::move(location), std::move(is_canceled)) {}

  Status MakeFolder(std::string_view) override { return Status::Ok(); }

  Result<bool> Create(std::string_view name, std::string_view bytes) override {
    s3::SignedRequest request = client_.CreationOf("PUT", name);
    request.headers["if-none-match"] = "*";
    HELIOS_TRY(const sys::HttpResponse response, client_.Ask(request, bytes));
    if (s3::IsSuccess(response) || response.status == 412) return s3::IsSuccess(response);
    return client_.Refused("write", name, response);
  }

  Status Replace(std::string_view name, std::string_view bytes) override {
    return client_.Put(name, bytes);
  }

  Result<std::optional<std::string>> Get(std::string_view name) override {
    const bool may_be_large = name.find('/') != name.npos;
    HELIOS_TRY(sys::HttpResponse response,
               client_.Ask(client_.RequestOf("GET", name), "",
                           may_be_large ? s3::Client::kDownloadUs : s3::Client::kAnswerUs));
    if (s3::IsSuccess(response)) return std::optional(std::move(response.body));
    if (IsAbsent(response)) return std::optional<std::string>();
    return client_.Refused("read", name, response);
  }

  Result<std::vector<std::string>> List(std::string_view folder, std::string_view after) override {
    // Of the store itself, callers only ask whether it is empty.
    constexpr size_t kTopNamesMax = 1000;
    std::vector<std::string> names;
    HELIOS_TRY(client_.ListNames(folder.empty() ? "" : std::string(folder) + "/", after,
                                 [&](std::string name) {
                                   names.push_back(std::move(name));
                                   return !folder.empty() || names.size() < kTopNamesMax;
                                 }));
    return names;
  }

  Status Delete(std::string_view name) override {
    HELIOS_TRY(const sys::HttpResponse response,
               client_.Ask(client_.RequestOf("DELETE", name), ""));
    const bool is_gone = s3::IsSuccess(response) || IsAbsent(response);
    return is_gone ? Status::Ok() : client_.Refused("delete", name, response);
  }

 private:
  static bool IsAbsent(const sys::HttpResponse& response) {
    return response.status == 404 && s3::FirstXmlText(response.body, "Code") == "NoSuchKey";
  }

  s3::Client client_;
};

}  // namespace

std::unique_ptr<ObjectStore> OpenS3Store(const Location& location, IsCanceled is_canceled) {
  return std::make_unique<S3Store>(location, std::move(is_canceled));
}

}  // namespace helios::archive

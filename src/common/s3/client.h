#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/s3/location.h"
#include "common/s3/signature.h"
#include "common/s3/web_identity.h"
#include "common/sys/http_client.h"
#include "common/sys/mutex.h"

namespace helios::s3 {

// One version of an object.
struct Object {
  std::string name;
  uint64_t size = 0;
  std::string etag;
};

inline bool IsSuccess(const sys::HttpResponse& response) { return response.status / 100 == 2; }

// Asks for the objects below the prefix of a location. Names are relative to that prefix.
//
// Thread safety: all calls, from any thread. Errors: 08006 if the store does not answer or stays
// busy, 57014 if canceled, 58030 if it refuses.
class Client {
 public:
  static constexpr int64_t kAnswerUs = 20 * sys::kMicrosPerSecond;
  static constexpr int64_t kDownloadUs = 600 * sys::kMicrosPerSecond;

  // `is_canceled` is asked while a request waits, and may be empty. Requires: a complete location.
  Client(Location location, std::function<bool()> is_canceled);

  const Location& location() const { return location_; }

  // Nothing: it does not exist.
  Result<std::optional<Object>> Find(std::string_view name);
  // Visits those whose names begin with `prefix` and lie above `after`, ascending, until `visit`
  // returns false.
  Status List(std::string_view prefix, std::string_view after,
              const std::function<bool(Object)>& visit);
  // The same for a caller that needs no sizes, which a store may leave out of its listings.
  Status ListNames(std::string_view prefix, std::string_view after,
                   const std::function<bool(std::string)>& visit);
  // Exactly these bytes. 58030 if the object has been replaced. Requires: `byte_count` is not 0.
  Result<std::string> Read(const Object& object, uint64_t offset, size_t byte_count);
  Status Put(std::string_view name, std::string_view bytes);

  SignedRequest RequestOf(std::string method, std::string_view name) const;
  // For a request that makes an object.
  SignedRequest CreationOf(std::string method, std::string_view name) const;
  // Repeats a request a few times while the store is busy. Any answer is a result.
  Result<sys::HttpResponse> Ask(SignedRequest request, std::string_view body,
                                int64_t timeout_us = kAnswerUs);
  // The same, but only success is a result.
  Result<sys::HttpResponse> Require(std::string_view action, std::string_view name,
                                    SignedRequest request, std::string_view body);
  Status Refused(std::string_view action, std::string_view name,
                 const Result<sys::HttpResponse>& response) const;

 private:
  Status ListPages(std::string_view prefix, std::string_view after, bool needs_sizes,
                   const std::function<bool(Object)>& visit);
  Result<sys::HttpResponse> AskOnce(SignedRequest request, std::string_view body,
                                    int64_t timeout_us);

  const Location location_;
  const std::function<bool()> is_canceled_;
  std::string bucket_;
  std::string prefix_;  // Empty, or with a slash at its end.
  sys::Mutex mutex_;
  std::vector<std::unique_ptr<sys::HttpClient>> idle_ HELIOS_GUARDED_BY(mutex_);
  WebIdentity identity_ HELIOS_GUARDED_BY(mutex_);
};

}  // namespace helios::s3

#include "query/session/access/object_stores.h"

#include <utility>

#include "common/catalog/snapshot.h"
#include "common/s3/signature.h"
#include "common/s3/web_identity.h"
#include "query/session/access/privileges.h"

namespace helios::compute {

Result<s3::Location> ReadStoreOptions(const catalog::ForeignOptions& options) {
  const auto text = [&options](std::string_view name, std::string_view otherwise = "") {
    return std::string(catalog::FindOption(options, name).value_or(otherwise));
  };
  s3::Location store{.url = text("url"),
                     .endpoint = text("endpoint"),
                     .region = text("region", "us-east-1"),
                     .credentials_file = text("credentials_file"),
                     .authorities_file = text("ca_file"),
                     .proxy = text("proxy"),
                     .addressing = text("addressing", "path"),
                     .store_encryption = text("server_side_encryption"),
                     .attempts_max = 6};
  while (store.url.ends_with('/')) store.url.pop_back();
  while (store.endpoint.ends_with('/')) store.endpoint.pop_back();
  const auto refuse = [](std::string_view name, std::string_view form) -> Status {
    return Error(ErrorCode::kInvalidParameterValue).Message("option \"{}\" must be {}", name, form);
  };
  if (!store.is_s3() || store.url.starts_with("s3:///"))
    return refuse("url", "s3://BUCKET or s3://BUCKET/PREFIX");
  if (!s3::IsEndpoint(store.endpoint))
    return refuse("endpoint", "https://HOST or https://HOST:PORT");
  if (store.addressing != "path" && store.addressing != "virtual")
    return refuse("addressing", "path or virtual");
  return store;
}

std::vector<const catalog::ForeignServer*> ListObjectStores(const catalog::Snapshot& snapshot,
                                                            Oid role) {
  std::vector<const catalog::ForeignServer*> stores;
  for (const catalog::Object* object : snapshot.UsersOf(catalog::kPgForeignServer)) {
    const catalog::ForeignServer* const server = catalog::FindServer(snapshot, object->oid);
    const catalog::Wrapper* const wrapper =
        server == nullptr ? nullptr : catalog::FindWrapper(snapshot, server->wrapper);
    if (wrapper != nullptr && wrapper->validator == catalog::WrapperCode::kS3 &&
        HasPrivilege(snapshot, role, *server,
                     static_cast<catalog::PrivilegeMask>(catalog::Privilege::kUsage)))
      stores.push_back(server);
  }
  return stores;
}

Result<s3::Location> FindObjectStore(const catalog::Snapshot& snapshot, Oid role,
                                     const std::string& url, bool writes) {
  // A store or a proxy might resolve them, and so leave the prefix.
  if (const std::string closed = url + "/";
      closed.contains("/../") || closed.contains("/./") || url.contains('\\')) {
    return Error(ErrorCode::kInvalidName)
        .Message("the URL of an object must not have \".\", \"..\" or a backslash in its path");
  }
  s3::Location best;
  for (const catalog::ForeignServer* server : ListObjectStores(snapshot, role)) {
    if (writes && !catalog::IsOn(catalog::FindOption(server->options, "updatable"), false))
      continue;
    HELIOS_TRY(s3::Location store, ReadStoreOptions(server->options));
    // A request without a name would be about the bucket itself.
    const bool is_below = url.starts_with(store.url + "/") &&
                          url.find_first_not_of('/', store.url.size()) != std::string::npos;
    if (is_below && store.url.size() > best.url.size()) best = std::move(store);
  }
  if (best.url.empty()) {
    return Error(ErrorCode::kInsufficientPrivilege)
        .Message("permission denied to {} \"{}\"", writes ? "write" : "read", url)
        .Hint("It takes USAGE on {} foreign server of the extension s3 whose url lies above it.",
              writes ? "an updatable" : "a");
  }
  if (best.credentials_file.empty() && !s3::WebIdentity::AppliesTo(best) &&
      !s3::ReadCredentials("").ok()) {
    return Error(ErrorCode::kConfigFileError)
        .Message("there are no credentials for \"{}\"", best.url)
        .Hint("Give its foreign server the option credentials_file.");
  }
  return best;
}

}  // namespace helios::compute

#include "protocol/pinecone/api.h"

#include <algorithm>
#include <utility>

#include "protocol/pinecone/dispatch.h"
#include "protocol/pinecone/errors.h"
#include "protocol/pinecone/grpc_messages.h"
#include "protocol/pinecone/hosts.h"

namespace helios::protocol::pinecone {
namespace {

// Pinecone takes 2 MB of a batch, as protobuf counts. Floats are five times as long in JSON.
constexpr size_t kBodyBytesMax = size_t{16} << 20;
// For an unknown key. A client that is refused for its body's size would not learn of the key.
constexpr size_t kUnprovedBodyBytesMax = size_t{2} << 20;
constexpr std::string_view kDefaultDatabase = "helios";

constexpr const char* kMethods[] = {"GET", "POST", "PATCH", "DELETE"};
constexpr const char* kDataPaths[] = {"/query",       "/vectors/", "/describe_index_stats",
                                      "/namespaces",  "/records/", "/namespace-aliases",
                                      "/namespaces/", "/bulk/",    "/namespace-aliases/"};
constexpr std::pair<const char*, const char*> kMissingServices[] = {
    {"/embed", "Pinecone's inference"},          {"/rerank", "Pinecone's inference"},
    {"/models", "Pinecone's inference"},         {"/collections", "Pinecone's collections"},
    {"/backups", "Pinecone's backups"},          {"/restore-jobs", "Pinecone's backups"},
    {"/backup-schedules", "Pinecone's backups"}, {"/assistant", "Pinecone's assistants"}};

// "TOKEN", or "TOKEN@database"; without an API key, a bearer token is taken as one.
struct ApiKey {
  explicit ApiKey(const http::Request& request) {
    constexpr std::string_view kBearer = "Bearer ";
    const std::string_view authorization = request.Header("authorization");
    std::string_view key = request.Header("api-key");
    if (key.empty() && authorization.starts_with(kBearer))
      key = authorization.substr(kBearer.size());
    const size_t at = key.find('@');
    token = key.substr(0, at);
    if (at != std::string_view::npos) database = key.substr(at + 1);
  }

  std::string_view token;
  std::string_view database = kDefaultDatabase;
};

http::Response ControlError(const Status& error) {
  return JsonResponse(ClassOf(error).http_status, ControlErrorJson(error));
}

http::Response GrpcResponse(const Status& status, std::string body) {
  http::Response response{.content_type = "application/grpc"};
  if (status.ok()) {
    response.body = std::move(body);
    response.trailers = {{"grpc-status", "0"}};
  } else {
    response.trailers = {{"grpc-status", std::to_string(ClassOf(status).grpc_code)},
                         {"grpc-message", grpc::EncodeErrorText(SentencesOf(status))}};
  }
  return response;
}

}  // namespace

void Api::AddRoutes(http::Router* router) {
  const auto route = [this](http::Handler handler) {
    return http::Route{
        .handler = std::move(handler),
        .is_for_clients = true,
        .body_bytes_max = [this](const http::Request& head) { return BodyBytesMax(head); }};
  };
  const http::Route control = route([this](const auto& request) { return ServeControl(request); });
  const http::Route data = route([this](const auto& request) { return ServeData(request); });
  router->Add("POST", "/VectorService/", data);
  router->Add("POST", "/NamespaceAliasService/", data);
  for (const char* const method : kMethods) {
    router->Add(method, "/indexes", control);
    router->Add(method, "/indexes/", control);
    router->Add(method, std::string(kIndexPathStart), data);
    for (const char* const path : kDataPaths) router->Add(method, path, data);
    for (const auto& service : kMissingServices) {
      const http::Route missing = route([what = service.second](const http::Request&) {
        return ControlError(Unsupported(what));
      });
      router->Add(method, service.first, missing);
      router->Add(method, std::string(service.first) + '/', missing);
    }
  }
}

size_t Api::BodyBytesMax(const http::Request& head) const {
  const Result<gateway::Identity> identity =
      gateway_.logins().ByToken(head, ApiKey(head).token, gateway::Logins::Try::kAhead);
  return identity.ok() ? kBodyBytesMax : kUnprovedBodyBytesMax;
}

Status Api::Transact(const http::Request& request, const std::function<Status(Database&)>& work) {
  const ApiKey key(request);
  const Result<gateway::Identity> identity = gateway_.logins().ByToken(request, key.token);
  if (identity.status().Is(ErrorCode::kInvalidPassword)) {
    return Error(ErrorCode::kInvalidPassword)
        .Message("invalid API key")
        .Detail("The key is unknown, revoked or expired.")
        .Hint("SELECT helios_create_token('name') gives a new one.");
  }
  if (!identity.ok()) return identity.status();
  compute::SessionOptions options = gateway::SessionOptionsOf(request);
  options.database = key.database;
  options.settings.emplace_back("application_name", "pinecone");
  return gateway_.Borrow(
      *identity, options,
      [&](compute::Session& session, std::unique_ptr<gateway::SessionCache>& cache) -> Status {
        auto* database = dynamic_cast<Database*>(cache.get());
        if (database == nullptr) {
          auto made = std::make_unique<Database>(session, clock_);
          HELIOS_TRY(made->Finish(PrepareSearches(*made)));
          database = made.get();
          cache = std::move(made);
        }
        return database->Finish(work(*database));
      });
}

http::Response Api::ServeControl(const http::Request& request) {
  http::Response response;
  const Status status = Transact(request, [&](Database& database) -> Status {
    HELIOS_TRY(response, CallControl(database, request));
    return Status::Ok();
  });
  if (!status.ok()) return ControlError(status);
  return response;
}

http::Response Api::ServeData(const http::Request& request) {
  const bool is_grpc = request.Header("content-type").starts_with("application/grpc");
  std::string body;
  const Status status = Transact(request, [&](Database& database) -> Status {
    HELIOS_TRY(const Destination destination, DestinationOf(request));
    if (!CheckIndexName(destination.index).ok()) return IndexNotFound(destination.index);
    HELIOS_TRY(const Index* const index, database.FindIndex(destination.index));
    HELIOS_TRY(body,
               (is_grpc ? CallGrpc : CallRest)({database, *index}, request, destination.path));
    return Status::Ok();
  });
  if (is_grpc) return GrpcResponse(status, std::move(body));
  if (!status.ok()) return JsonResponse(ClassOf(status).http_status, DataErrorJson(status));
  return JsonResponse(200, std::move(body));
}

}  // namespace helios::protocol::pinecone

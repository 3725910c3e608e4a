#include "protocol/snowflake/api.h"

#include "dialect/snowflake/statements/transfers.h"
#include "protocol/snowflake/internal/replies.h"
#include "protocol/snowflake/internal/routes.h"

namespace helios::protocol::snowflake {
namespace {

constexpr size_t kSmallBodyBytesMax = size_t{1} << 20;
constexpr size_t kQueryBodyBytesMax = size_t{64} << 20;

http::Route InSession(const std::shared_ptr<Services>& services,
                      http::Response (*handle)(const Call&), TokenUse token = TokenUse::kSession) {
  const auto handler = [services, handle, token](const http::Request& request) {
    auto found = FindSession(*services, request, token);
    if (auto* refusal = std::get_if<http::Response>(&found)) return std::move(*refusal);
    gateway::HeldSession& session = *std::get<gateway::SessionPtr>(found);
    return handle({services, request, session, *session.note<SessionState>()});
  };
  return {.handler = handler, .is_for_clients = true};
}

}  // namespace

Api::Api(gateway::Gateway& gateway, const sys::Clock& clock, ApiOptions options)
    : services_(std::make_shared<Services>(gateway, clock, std::move(options))) {}

void Api::AddRoutes(http::Router* router) {
  const std::shared_ptr<Services> services = services_;
  const auto open = [&](const char* method, std::string_view path, http::Handler handler) {
    router->Add(method, std::string(path),
                http::Route{.handler = std::move(handler), .is_for_clients = true});
  };
  open("POST", "/session/v1/login-request",
       [services](const http::Request& request) { return LogIn(services, request); });
  open("POST", "/session/authenticator-request", [](const http::Request&) {
    return Failure({.code = std::string(kBadRequest),
                    .message = "Logins through a browser or an identity provider are not "
                               "supported. Use a password, an access token or a key pair."});
  });
  open("POST", "/telemetry/", [](const http::Request&) { return Success(); });
  router->Add("POST", "/session/token-request", InSession(services, RenewToken, TokenUse::kMaster));
  router->Add("POST", "/session/heartbeat",
              InSession(services, [](const Call&) { return Success(); }));
  router->Add("POST", "/session", InSession(services, LogOut));

  http::Route query = InSession(services, StartQuery);
  query.body_bytes_max = [services](const http::Request& head) {
    return HasTokenOfSession(*services, head) ? kQueryBodyBytesMax : kSmallBodyBytesMax;
  };
  router->Add("POST", "/queries/v1/query-request", std::move(query));
  router->Add("POST", "/queries/v1/abort-request", InSession(services, CancelRequest));
  router->Add("POST", "/queries/", InSession(services, CancelQuery));
  router->Add("GET", "/queries/", InSession(services, AwaitResult));
  router->Add("GET", "/monitoring/queries/", InSession(services, TellStatus));
  open("GET", kChunksPath,
       [services](const http::Request& request) { return SendChunk(*services, request); });

  open("GET", kFilesPath,
       [services](const http::Request& request) { return SendFile(*services, request); });
  router->Add(
      "PUT", std::string(kFilesPath),
      http::Route{
          .handler =
              [services](const http::Request& request) { return TakeFile(*services, request); },
          .is_for_clients = true,
          .body_bytes_max =
              [services](const http::Request& head) { return UploadBytesMax(*services, head); }});
}

}  // namespace helios::protocol::snowflake

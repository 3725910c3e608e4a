#include "protocol/databricks/api.h"

#include "common/sys/crypto.h"
#include "protocol/databricks/internal/calls.h"

namespace helios::protocol::databricks {
namespace {

// Databricks takes statements of 16 MiB.
constexpr size_t kStatementBodyBytesMax = 17 << 20;
constexpr size_t kUnprovedBodyBytesMax = 1 << 20;

// "Bearer TOKEN", or Basic with the user "token" or with a user and a password.
Result<gateway::Identity> Authenticate(const gateway::Logins& logins, const http::Request& request,
                                       gateway::Logins::Try which) {
  const std::string_view header = request.Header("authorization");
  if (header.starts_with("Bearer ")) return logins.ByToken(request, header.substr(7), which);
  const Result<std::string> pair =
      sys::Base64Decode(header.starts_with("Basic ") ? header.substr(6) : "");
  const size_t colon = pair.ok() ? pair->find(':') : std::string::npos;
  if (colon == std::string::npos) {
    return Error(ErrorCode::kInvalidAuthorization).Message("the request has no access token");
  }
  const std::string_view user = std::string_view(*pair).substr(0, colon);
  const std::string_view secret = std::string_view(*pair).substr(colon + 1);
  return user == "token" ? logins.ByToken(request, secret, which)
                         : logins.ByPassword(request, user, secret, which);
}

http::Response Refusal(const Status& error) {
  const std::string message = error.info().message + ". " + error.info().hint;
  if (error.Is(ErrorCode::kInvalidAuthorization)) return RestError(401, "UNAUTHENTICATED", message);
  if (error.Is(ErrorCode::kInvalidPassword)) return RestError(403, "PERMISSION_DENIED", message);
  http::Response response = RestError(503, "TEMPORARILY_UNAVAILABLE", message);
  response.headers.emplace_back("Retry-After", "1");
  return response;
}

http::Route RouteFor(gateway::Gateway& gateway,
                     std::function<http::Response(const Caller&)> answer) {
  using Try = gateway::Logins::Try;
  const auto identify = [&gateway](const http::Request& request, Try which) {
    return Authenticate(gateway.logins(), request, which);
  };
  return {.handler =
              [&gateway, identify, answer = std::move(answer)](const http::Request& request) {
                Result<gateway::Identity> identity = identify(request, Try::kLast);
                if (!identity.ok()) return Refusal(identity.status());
                return answer({gateway, request, std::move(identity).value()});
              },
          .is_for_clients = true,
          .body_bytes_max =
              [identify](const http::Request& head) {
                // Up to six digits need no look, so that most requests are checked once.
                const size_t digit_count = head.Header("content-length").size();
                if (digit_count <= 6 && head.Header("transfer-encoding").empty()) {
                  return kUnprovedBodyBytesMax;
                }
                return identify(head, Try::kAhead).ok() ? kStatementBodyBytesMax
                                                        : kUnprovedBodyBytesMax;
              }};
}

}  // namespace

Api::Api(gateway::Gateway& gateway) : gateway_(gateway), pages_(std::make_unique<RecentPages>()) {}

Api::~Api() = default;

void Api::AddRoutes(http::Router* router) {
  router->Add("POST", "/sql/", RouteFor(gateway_, [this](const Caller& caller) {
                return AnswerThrift(caller, *pages_);
              }));
  for (const char* method : {"GET", "POST", "DELETE"}) {
    router->Add(method, std::string(kRestPath), RouteFor(gateway_, AnswerRest));
  }
  router->Add(
      "GET", std::string(kLinkPath),
      http::Route{.handler = [this](const auto& request) { return AnswerLink(gateway_, request); },
                  .is_for_clients = true});
}

}  // namespace helios::protocol::databricks

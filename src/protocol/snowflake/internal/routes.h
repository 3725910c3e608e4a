// The handlers of the API's routes. Thread safety: any thread.
#pragma once

#include <memory>
#include <string_view>
#include <variant>

#include "dialect/snowflake/statements/services.h"
#include "dialect/snowflake/statements/session_state.h"

namespace helios::protocol::snowflake {

// A request with its session.
struct Call {
  const std::shared_ptr<Services>& services;
  const http::Request& request;
  gateway::HeldSession& session;
  SessionState& state;
};

// --- login_routes.cc
enum class TokenUse : uint8_t { kSession, kMaster };
// The session whose token the request has, or the answer that tells the driver what to do.
std::variant<gateway::SessionPtr, http::Response> FindSession(Services& services,
                                                              const http::Request& request,
                                                              TokenUse token);
// Also one that has expired: the driver is told so only once its request has been read.
bool HasTokenOfSession(Services& services, const http::Request& request);
http::Response LogIn(const std::shared_ptr<Services>& services, const http::Request& request);
http::Response RenewToken(const Call& call);
http::Response LogOut(const Call& call);

// --- query_routes.cc
inline constexpr std::string_view kChunksPath = "/snowflake/chunks/";
http::Response StartQuery(const Call& call);
http::Response AwaitResult(const Call& call);
http::Response TellStatus(const Call& call);
http::Response CancelRequest(const Call& call);
http::Response CancelQuery(const Call& call);
// Its link is its proof.
http::Response SendChunk(Services& services, const http::Request& request);

// The links of PUT and GET (file_routes.cc).
size_t UploadBytesMax(Services& services, const http::Request& head);
http::Response TakeFile(Services& services, const http::Request& request);
http::Response SendFile(Services& services, const http::Request& request);

}  // namespace helios::protocol::snowflake

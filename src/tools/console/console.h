#pragma once

#include <cstdint>
#include <memory>

#include "protocol/gateway/gateway.h"
#include "protocol/http/router.h"

namespace helios::protocol::console {

class Visits;

// The web console: its files below /console/, and the routes below /console/api/ that they ask.
//
// Thread safety: its routes, from any thread. Lifetime: gateway, engine and clock outlive it; it
// outlives the router's use.
class Console {
 public:
  struct Options {
    int64_t login_us = 0;  // How long a login lasts.
    bool trusts = false;   // As gateway::Logins::Options::trusts.
  };
  Console(gateway::Gateway& gateway, compute::Engine& engine, const sys::Clock& clock,
          Options options);
  ~Console();

  void AddRoutes(http::Router* router);

 private:
  struct Call;
  using Answer = Result<http::Response>;
  using Action = Answer (Console::*)(const Call& call);

  // Checks the request's way, its cookie and its token, and turns errors into answers.
  http::Response Serve(const http::Request& request, std::string_view route, Action action);
  Answer LogIn(const Call& call);
  Answer LogOut(const Call& call);
  Answer DescribeLogin(const Call& call);
  Answer ReadPage(const Call& call);
  Answer OpenEditor(const Call& call);
  Answer CloseEditor(const Call& call);
  Answer StartStatement(const Call& call);
  Answer FollowStatement(const Call& call);
  Answer CancelStatement(const Call& call);
  // Runs the work in the page session of the call's database, and waits for its end.
  Status RunFixed(const Call& call, gateway::Work work);
  Result<gateway::QueryPtr> FindStatement(const Call& call);
  http::Response Report(gateway::Query& query, uint64_t first_event);

  gateway::Gateway& gateway_;
  const sys::Clock& clock_;
  const Options options_;
  const std::unique_ptr<Visits> visits_;
};

}  // namespace helios::protocol::console

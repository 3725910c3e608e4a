#pragma once

#include <functional>

#include "common/sys/clock.h"
#include "protocol/gateway/gateway.h"
#include "protocol/http/router.h"

namespace helios::protocol::pinecone {

class Database;

// Serves Pinecone's clients over REST and gRPC. Each request is one transaction of the role whose
// access token is its Api-Key. Errors become answers.
//
// Thread safety: its routes, from any thread. Lifetime: the gateway and the clock outlive it, and
// it outlives the use of the router.
class Api {
 public:
  Api(gateway::Gateway& gateway, const sys::Clock& clock) : gateway_(gateway), clock_(clock) {}

  void AddRoutes(http::Router* router);

 private:
  http::Response ServeControl(const http::Request& request);
  http::Response ServeData(const http::Request& request);
  // Logs the request's client in, runs the work, and commits unless it fails.
  Status Transact(const http::Request& request, const std::function<Status(Database&)>& work);
  size_t BodyBytesMax(const http::Request& head) const;

  gateway::Gateway& gateway_;
  const sys::Clock& clock_;
};

}  // namespace helios::protocol::pinecone

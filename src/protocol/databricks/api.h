#pragma once

#include <memory>

#include "protocol/gateway/gateway.h"
#include "protocol/http/router.h"

namespace helios::protocol::databricks {

class RecentPages;

// A SQL warehouse for Databricks' drivers: Thrift over HTTP, and the Statement Execution API.
//
// Thread safety: its handlers, from any thread. Lifetime: the gateway outlives it, and it outlives
// the router's use.
class Api {
 public:
  explicit Api(gateway::Gateway& gateway);
  ~Api();

  void AddRoutes(http::Router* router);

 private:
  gateway::Gateway& gateway_;
  const std::unique_ptr<RecentPages> pages_;
};

}  // namespace helios::protocol::databricks

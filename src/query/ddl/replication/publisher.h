// What statements and workers of subscriptions ask the server that publishes.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "cdc/pgclient/connection.h"
#include "common/base/status.h"
#include "common/catalog/subscription.h"

namespace helios::compute {

// A connection for logical replication, with an empty search path, on which values are written so
// that any session reads them back unchanged. 08006 if there is none to be had.
Result<std::unique_ptr<pgclient::Connection>> ConnectToPublisher(
    const catalog::Subscription& subscription, pgclient::Interrupt interrupt);

// 'a', 'b'
std::string PublicationList(const catalog::Subscription& subscription);

struct RemoteTableName {
  std::string schema;
  std::string name;
};
// Those of all of the subscription's publications, each once.
Result<std::vector<RemoteTableName>> FetchPublishedTables(
    pgclient::Connection& publisher, const catalog::Subscription& subscription);

// The names among these that the publisher does not know.
Result<std::vector<std::string>> FindMissingPublications(pgclient::Connection& publisher,
                                                         const catalog::Subscription& subscription);

// The error with words before its message: "could not ...: message". Success passes.
Status WithPreface(Status status, std::string_view preface);

}  // namespace helios::compute

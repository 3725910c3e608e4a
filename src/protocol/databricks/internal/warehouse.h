#pragma once

#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "protocol/databricks/internal/arrow_rows.h"
#include "protocol/databricks/internal/parameters.h"
#include "protocol/gateway/gateway.h"

namespace helios::protocol::databricks {

// What the API keeps with a session. Thread safety: through the mutex.
struct SessionNote {
  std::mutex mutex;
  std::string catalog;
  bool autocommits = true;
};

// What the API keeps with a query: how its client wants the rows, and how far it has read.
//
// Thread safety: `next_row` through the mutex; the rest does not change once the query has ended.
struct Operation {
  enum class Format : uint8_t { kColumns, kArrow, kJson };
  enum class Disposition : uint8_t { kInline, kLinks, kEither };  // Of REST.
  Format format = Format::kColumns;
  Disposition disposition = Disposition::kInline;
  NativeTypes native;
  bool uses_lz4 = false;
  uint64_t row_count_max = UINT64_MAX;
  uint64_t byte_count_max = UINT64_MAX;

  std::mutex mutex;
  uint64_t next_row = 0;
};

// Who asks.
struct Caller {
  gateway::Gateway& gateway;
  const http::Request& request;
  gateway::Identity identity;
};

struct SessionRequest {
  std::string catalog, schema;  // Empty: helios, and default.
  std::vector<std::pair<std::string, std::string>> settings;
};
// Errors: those of Gateway::OpenSession, and of USE SCHEMA and SET.
Result<gateway::SessionPtr> OpenSession(const Caller& caller, const SessionRequest& request);
// Errors as of Gateway::FindSession, also for a session of another user or API.
Result<gateway::SessionPtr> FindSession(const Caller& caller, std::string_view key);
// It ends once its queries have run. Their results stay.
void CloseSession(gateway::HeldSession& session);
// Null: there is none of this user and API.
gateway::QueryPtr FindOperation(const Caller& caller, std::string_view id);

// Runs the work as a query that no client hears of, and waits for its end.
Status RunNow(gateway::Gateway& gateway, gateway::HeldSession& session, gateway::Work work);

struct StatementRequest {
  std::string sql;
  std::vector<SparkParameter> parameters;
  int64_t timeout_us = 0;                                                // 0: none.
  std::shared_ptr<Operation> operation = std::make_shared<Operation>();  // Shared with the query.
};
// If the query succeeds, it has one result. That of a write is a row of counts.
Result<gateway::QueryPtr> StartStatement(gateway::HeldSession& session, StatementRequest request);

}  // namespace helios::protocol::databricks

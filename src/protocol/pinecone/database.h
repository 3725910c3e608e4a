#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <tuple>
#include <unordered_map>
#include <vector>

#include "common/sys/clock.h"
#include "protocol/gateway/held_session.h"
#include "protocol/pinecone/index.h"
#include "protocol/pinecone/parameters.h"

namespace helios::protocol::pinecone {

// A lent session as the calls use it: it runs statements, keeps them prepared, and remembers what
// it has learnt about indexes. All statements until Finish are one transaction.
//
// Thread safety: one thread at a time. Lifetime: the session and the clock outlive it.
class Database final : public gateway::SessionCache {
 public:
  using RowReader = std::function<Status(const Chunk& rows, size_t row)>;

  Database(compute::Session& session, const sys::Clock& clock) : session_(session), clock_(clock) {}

  // Gives the number of rows that the statement has changed. `read` may be null.
  Result<uint64_t> Run(const std::string& sql, Parameters parameters = {},
                       const RowReader& read = nullptr);
  // The same for a statement that does not come again.
  Status RunOnce(const std::string& sql, const compute::Placeholders& placeholders = {});
  // The bigint in the first column of the last row; 0 without one.
  Result<int64_t> Count(const std::string& sql, Parameters parameters);
  // Commits if `outcome` is OK, else rolls back. Gives the first error.
  Status Finish(Status outcome);

  // The index as its table's comment has it now. 42P01 when the role's search path has no table of
  // this name, or the table is no index.
  Result<Index> ReadIndex(const std::string& name);
  // The same, faster: a change of the comment may show a second late, a new table shows at once.
  // The index lives until the next call.
  Result<const Index*> FindIndex(const std::string& name);

  // A figure that may be a second old, since it only steers the speed or the scale of a search.
  // `measure` gives a new one.
  Result<double> Estimate(const std::string& key, const std::function<Result<double>()>& measure);

  const compute::Session& session() const { return session_; }

 private:
  struct KnownIndex {
    Index index;
    int64_t table_oid = 0;
    int64_t read_us = 0;
  };
  struct KnownStatement {
    compute::PreparedPtr prepared;
    int64_t planned_us = 0;
  };
  struct KnownFigure {
    double value = 0;
    int64_t read_us = 0;
  };

  Result<uint64_t> Execute(const compute::PreparedPtr& prepared, std::vector<Value> values,
                           const RowReader& read);

  compute::Session& session_;
  const sys::Clock& clock_;
  std::map<std::tuple<std::string, compute::Placeholders>, KnownStatement, std::less<>> statements_;
  compute::PortalPtr portal_;
  std::map<std::string, KnownIndex> indexes_;  // By name.
  std::unordered_map<std::string, KnownFigure> figures_;
};

// 42P01.
Status IndexNotFound(std::string_view name);

}  // namespace helios::protocol::pinecone

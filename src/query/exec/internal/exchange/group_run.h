// One group's part in a run (docs/adr/0071-groups-exchange-rows.md).
//
// All groups of a run carry out the same plan. When an exchange of it opens, the group
// 1. reads the exchange's input to its end, and puts each row on a shelf for its receivers,
// 2. offers these rows on the board,
// 3. fetches what the other senders have for it.
// Joins open their right side first. So the keys of a broadcast side filter the scans on the left,
// also those below another exchange.
//
// Invariants:
// - Each group takes part in each exchange, also in one that its operators never open. A join whose
//   right side has no rows in this group skips its left side, and the others wait for that.
// - All groups go through the exchanges in the order of their numbers. So none waits in a circle.
// - A group gives its first row only after all others have their rows from it. So a group whose
//   reader rests holds up no other.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "common/base/status.h"
#include "query/exec/internal/exchange/board.h"
#include "query/exec/internal/exchange/shelf.h"
#include "query/exec/internal/operator.h"
#include "query/sql/plan/exchange_node.h"
#include "storage_api/groups.h"
#include "storage_api/scan.h"

namespace helios::exec {

class GroupRun;
class Source;

// An exchange in the plan of a group.
struct RunExchangeNode : plan::ExchangeNode {
  GroupRun* run = nullptr;  // Outlives the plan's operators.
  uint32_t number = 0;
};

// Thread safety: none, but for Read. Lifetime: shorter than what the options name.
class GroupRun {
 public:
  struct Options {
    Board::Name name;
    std::shared_ptr<Board> board;
    hidb::Groups* groups = nullptr;
    expr::EvalContext* context = nullptr;  // Of the request.
    Shelf::Options shelves;
    size_t exchange_count = 0;
  };
  static Result<std::unique_ptr<GroupRun>> Begin(Options options);
  ~GroupRun();
  GroupRun(const GroupRun&) = delete;

  // Gives the exchange the operators that make its rows. Requires: it has none. They live for as
  // long as Complete or Finish may be called.
  void Connect(const RunExchangeNode& node, QueryState& query, Source& input);
  bool IsConnected(uint32_t number) const { return exchanges_[number - 1].node != nullptr; }

  // Carries out the exchange, unless that was done, and all before it.
  Status Complete(uint32_t number);
  // Of the rows that the exchange has brought. No rows: there is no such chunk. From any thread.
  Status Read(uint32_t number, size_t index, Chunk* out) const;
  // Completes all, and waits until the other groups have their rows.
  Status Finish();

  // What has come from other groups, by exchange.
  const std::vector<hidb::GroupReport>& reports() const { return reports_; }

 private:
  struct Exchange {
    const RunExchangeNode* node = nullptr;
    QueryState* query = nullptr;
    Source* input = nullptr;
    bool has_begun = false;
    // A list for each of the node's groups; of a broadcast, one for all. Shared with the board.
    std::shared_ptr<Shelf> sent;
    size_t own_list = 0;
    size_t own_count = 0;             // Chunks in that list that this group reads.
    std::unique_ptr<Shelf> received;  // Null: this group is no receiver.
  };

  explicit GroupRun(Options options);
  Status Send(Exchange& exchange);
  Status Receive(Exchange& exchange);
  Status FetchFrom(uint32_t sender, Exchange& exchange, hidb::GroupReport* report);

  const Options options_;
  const uint32_t group_;
  std::vector<Exchange> exchanges_;  // By number, from 1.
  std::vector<hidb::GroupReport> reports_;
};

// The operator that gives the rows that an exchange brings. Several threads may share them.
Result<OperatorPtr> MakeRunExchange(QueryState& query, const RunExchangeNode& node,
                                    ParallelGroup* group);

}  // namespace helios::exec

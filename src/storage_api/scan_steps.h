// What a scan does to its rows where they lie (docs/adr/0051-steps-behind-a-scan.md).
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "common/base/status.h"
#include "common/expr/expr.h"
#include "common/expr/function.h"
#include "common/types/compare.h"
#include "common/types/vector.h"
#include "storage_api/layout.h"

namespace helios::hidb {

class Groups;
class ScanStream;
class StorageService;
struct ScanRequest;

// A type together with how its values lie.
struct TypeForm {
  SqlType type;
  PhysicalType physical = PhysicalType::kVarlen;
};

// Over the columns of the step before. Those of the first step are the scan's. Shared with the plan
// that the steps come from.
using StepExpr = std::shared_ptr<const expr::Expr>;

struct StepSortKey {
  StepExpr expression;
  SortOrder order;
};

struct FilterStep {
  StepExpr condition;
};

struct ProjectStep {
  std::vector<StepExpr> expressions;
};

// As sql::plan::AggregateNode. Its columns: the groups, the calls, the masks of GROUPING().
struct AggregateStep {
  struct Call {
    const expr::AggregateFunction* function = nullptr;
    std::vector<StepExpr> arguments;
    std::vector<StepSortKey> order_by;
    StepExpr filter;  // Null: none.
    bool distinct = false;
    uint32_t direct_argument_count = 0;
    SqlType type;
    PhysicalType physical = PhysicalType::kVarlen;
  };
  std::vector<StepExpr> groups;
  std::vector<Call> calls;
  std::vector<std::vector<uint32_t>> grouping_sets;
  std::vector<uint32_t> determined_groups;
  std::vector<std::vector<uint32_t>> grouping_calls;
  // The groups are the first columns of the primary key, and the scan gives its rows in that order.
  bool follows_key = false;
};

struct SortStep {
  std::vector<StepSortKey> keys;
  StepExpr row_count;  // Without columns: only the first so many are wanted. Null, NULL: all.
};

struct LimitStep {
  StepExpr row_count, offset;  // Without columns. Null, NULL: no bound.
};

// A hash join with the rows of another scan, which may have steps too. As sql::plan::JoinNode.
struct JoinStep {
  enum class Type : uint8_t {
    kInner,
    kLeft,
    kRight,
    kFull,
    kSemi,
    kAnti,
    kMark,
    kSingle,
    kRightSemi,
    kRightAnti,
  };
  struct Key {
    StepExpr left;
    StepExpr right;  // Over the other scan's columns.
    bool null_safe = false;
  };
  // A scan that feeds the left side may leave out rows that have none of the right side's keys, or
  // look up the others. As sql::plan::ScanNode::JoinKeys.
  struct KeyUse {
    uint32_t scan = 0;  // Position in ListScans of the steps before this one.
    std::vector<std::pair<uint32_t, uint32_t>> columns;
    bool drops_rows = false;
    std::vector<uint32_t> lookup;
    std::shared_ptr<const IndexLayout> index;
    uint64_t lookup_keys_max = 0;
    uint64_t lookup_rows_max = 0;
  };
  Type type = Type::kInner;
  std::vector<Key> keys;  // Never empty.
  StepExpr condition;     // Over the columns of both; null: none.
  bool null_aware = false;
  std::shared_ptr<const ScanRequest> right;  // Its rows lie in the same place.
  std::vector<KeyUse> key_uses;
};

// Whether a join's key may be used for a column, or for a part of an index, of this type.
inline bool IsKeyOf(const expr::Expr& key, const TypeForm& column) {
  return key.type.oid == column.type.oid && key.physical == column.physical;
}
// Whether the keys that `use` looks up can be written as the first parts of its index.
bool CanLookUp(const JoinStep& join, const JoinStep::KeyUse& use, const TableLayout& table);

// The next three are for a *run*: several groups carry out the same steps, each on its own rows,
// and hand rows to each other (docs/adr/0071-groups-exchange-rows.md).

// The rows of all senders are divided anew among the receivers, or each of these gets all of them.
struct ExchangeStep {
  uint32_t number = 0;            // Position in ListExchanges, from 1.
  std::vector<uint32_t> senders;  // GroupId, ascending. No other group has rows.
  // With keys, by shard: a row goes where a table with this shard key has it (shards.h).
  std::vector<uint32_t> receivers;
  std::vector<StepExpr> keys;  // None: a broadcast.
};

// Rows that come with the request, in the place of a table's. Only as the first step.
struct RowsStep {
  std::vector<TypeForm> columns;
  std::vector<Chunk> chunks;
  std::vector<uint32_t> receivers;  // The router gives no rows to the other groups.
};

// What an exchange of the run has for another group, in the place of a table's rows. Only alone.
struct FetchStep {
  std::vector<TypeForm> columns;
  uint32_t exchange = 0;
  uint32_t receiver = 0;
};

using ScanStep = std::variant<FilterStep, ProjectStep, AggregateStep, SortStep, LimitStep, JoinStep,
                              ExchangeStep, RowsStep, FetchStep>;

struct ScanSteps {
  std::vector<ScanStep> list;   // Never empty.
  uint64_t read_row_count = 0;  // About so many rows the scan reads: many are worth threads.
  // For the router: each of these groups gets the request, whichever tables it reads. Empty: those
  // of the first table do.
  std::vector<uint32_t> groups = {};
  // Of a request to one group, with one of the steps of a run within: the run's name, and the
  // group.
  std::string run = {};
  uint32_t group = 0;
};

// A request that reads no table. Requires: the first step brings rows.
ScanRequest RequestWithoutTable(std::shared_ptr<const ScanSteps> steps);
bool ReadsTable(const ScanRequest& request);

// The request, and then those within its first `step_count` steps, each before those within it.
std::vector<const ScanRequest*> ListScans(const ScanRequest& request, size_t step_count = SIZE_MAX);
// All within the request, in the order in which they take place: those of a join's right side come
// before those of its left side.
std::vector<const ExchangeStep*> ListExchanges(const ScanRequest& request);

// Has the scans within the steps read what the request itself does: the same state, in the same
// group, with the same context. Needed wherever one of these is changed. It may have no steps.
void BindSteps(ScanRequest* request);

// Carries out the steps of scans, for storage that only has rows.
//
// Thread safety: all calls, from any thread. Lifetime: longer than its streams.
class StepRunner {
 public:
  virtual ~StepRunner() = default;
  // What `storage` answers to the request, which has steps. The rows are those that it gives
  // without them. `groups` leads to the others of a run; null: there are none.
  virtual Result<std::unique_ptr<ScanStream>> Run(StorageService& storage, ScanRequest request,
                                                  Groups* groups) = 0;
};

}  // namespace helios::hidb

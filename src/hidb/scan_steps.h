// What a scan does to its rows where they lie (docs/adr/0051-steps-behind-a-scan.md).
#pragma once

#include <cstdint>
#include <memory>
#include <variant>
#include <vector>

#include "base/status.h"
#include "expr/expr.h"
#include "expr/function.h"
#include "types/compare.h"

namespace helios::hidb {

class ScanStream;
class StorageService;
struct ScanRequest;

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
  Type type = Type::kInner;
  std::vector<Key> keys;  // Never empty.
  StepExpr condition;     // Over the columns of both; null: none.
  bool null_aware = false;
  std::shared_ptr<const ScanRequest> right;  // Its rows lie in the same place.
};

using ScanStep =
    std::variant<FilterStep, ProjectStep, AggregateStep, SortStep, LimitStep, JoinStep>;

struct ScanSteps {
  std::vector<ScanStep> list;   // Never empty.
  uint64_t read_row_count = 0;  // About so many rows the scan reads: many are worth threads.
};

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
  // without them.
  virtual Result<std::unique_ptr<ScanStream>> Run(StorageService& storage, ScanRequest request) = 0;
};

}  // namespace helios::hidb

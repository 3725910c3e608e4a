#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <unordered_map>
#include <vector>

#include "common/base/growing_reservation.h"
#include "common/sys/mutex.h"
#include "query/exec/chunk_buffer.h"
#include "query/exec/executor.h"
#include "query/exec/internal/expressions.h"
#include "query/exec/internal/write/counted_keys.h"
#include "query/exec/progress.h"
#include "query/sql/plan/write_nodes.h"
#include "storage_api/storage_service.h"

namespace helios::exec {

// A running plan node: gives its rows chunk by chunk when asked.
//
// Protocol: call Open, then Next until it gives no rows. Open then reads anew, with the present
// values of the parameter slots. A chunk is valid until the next call of Next or Open of the same
// operator; who keeps rows longer copies them. Next gives at most vector_rows rows, and an empty
// chunk only at the end.
//
// Thread safety: none; parallel work runs several operators of one node that share state.
class Operator {
 public:
  Operator(QueryState& query, const plan::Node& node);
  virtual ~Operator() = default;
  Operator(const Operator&) = delete;

  Status Open();
  // Replaces `out`.
  Status Next(Chunk* out);
  const plan::Node& node() const { return node_; }
  // Leaves the counting of rows to another operator of the same node.
  void Hide() {
    progress_ = nullptr;
    shared_stats_ = nullptr;
  }
  // Says, before Open, that the caller knows numerics in scaled form too
  // (common/types/numeric/scaled.h). Who is not told gives them encoded.
  virtual void TakeScaled() {}
  // Says, before Open, that the caller may stop after so many rows. It may also read on. 0:
  // unknown.
  virtual void ExpectRows(uint64_t /*row_count*/) {}
  // Of copies that share their input: where in it the last chunk lies. One thread alone would give
  // chunks of a smaller place first.
  virtual uint64_t input_place() const { return 0; }
  static constexpr uint64_t kLastPlace = UINT32_MAX;

 protected:
  virtual Status DoOpen() = 0;
  virtual Status DoNext(Chunk* out) = 0;

  // Counts for EXPLAIN ANALYZE.
  NodeStats& stats() { return stats_; }

  QueryState& query_;
  const plan::Node& node_;
  Progress::Counter* progress_;  // Null: nobody watches.

 private:
  bool has_ended_ = false;  // As far as `progress_` knows.
  NodeStats stats_;
  NodeStats* shared_stats_ = nullptr;
  friend struct QueryState;

  Status MeasureNext(Chunk* out);
  void Publish(const NodeStats& before);
};
using OperatorPtr = std::unique_ptr<Operator>;

class ForeignKeys;
class TriggerEvents;
struct JoinBuild;

// A CTE's rows, made as they are first read.
struct CteState {
  const plan::Node* body_node = nullptr;
  OperatorPtr body;
  std::unique_ptr<ChunkBuffer> rows;
  bool opened = false;
  bool done = false;
};

// What all operators of an execution share.
struct QueryState {
  explicit QueryState(std::shared_ptr<const plan::Plan> plan_in, ExecutionContext context_in);
  ~QueryState();

  std::shared_ptr<const plan::Plan> plan;
  // When the context has none, or a limit. Shared with who keeps the rows.
  std::shared_ptr<MemoryTracker> own_memory;
  ExecutionContext context;
  expr::EvalContext eval;    // What every evaluator looks at.
  std::vector<Value> slots;  // Statement parameters, then outer values.
  size_t vector_rows;
  uint64_t affected_rows = 0;
  const plan::Node* counted_write = nullptr;  // The writing node whose rows are the statement's.
  std::map<uint32_t, CteState> ctes;          // By CTE index; addresses stay.
  std::unordered_map<uint32_t, ChunkBuffer*> work_tables;  // The round before, by id.
  sys::Mutex stats_mutex;
  // When instrumented; an entry's address never changes. Entries are made when operators are built.
  std::unordered_map<const plan::Node*, NodeStats> stats;
  std::unique_ptr<expr::SubplanRunner> subplans;
  std::unique_ptr<expr::TermWeigher> term_weigher;
  OperatorPtr root;

  Status CheckCanceled() const;
  MemoryTracker* memory() const { return context.memory; }
  hidb::ReadView StatementView() const;
  // The newest committed state with every own write, this command's included: for constraints.
  hidb::ReadView NewestView() const;
  CteState& Cte(uint32_t index);
  // Makes more of a CTE's rows, or finds its end.
  Status AdvanceCte(CteState& cte);
  // While one lives, scans that open read the newest state and this command's writes: the look at
  // children that foreign keys need.
  class NewestScope {
   public:
    explicit NewestScope(QueryState& query) : query_(query) { ++query_.newest_depth; }
    ~NewestScope() { --query_.newest_depth; }
    NewestScope(const NewestScope&) = delete;

   private:
    QueryState& query_;
  };
  int newest_depth = 0;
  // Of locking scans that storage runs within a join.
  std::vector<std::shared_ptr<hidb::SnapshotLease>> later_snapshots;
  // A join that should keep the order of its rows had to write them to disk.
  std::atomic<bool> has_lost_order{false};
  // What the first child of a plan::FallbackNode may still do. Below 0, scans end in an error that
  // the fallback catches.
  static constexpr int64_t kUnlimitedWork = INT64_MAX;
  std::atomic<int64_t> work_left{kUnlimitedWork};
  bool limits_work() const { return work_left.load(std::memory_order_relaxed) != kUnlimitedWork; }
  Status CountWork(int64_t work);

  // --- what writers leave to the end of the statement
  std::unique_ptr<ForeignKeys> foreign_keys;
  std::unique_ptr<TriggerEvents> trigger_events;
  struct UniqueNote {
    const plan::WriteTarget* target;
    const plan::IndexTarget* index;
    std::vector<Value> parts;
  };
  std::vector<UniqueNote> unique_notes;  // Deferrable constraints.
  GrowingReservation note_memory;        // Of these and of what `foreign_keys` notes.
  Status NoteNewRows(const plan::WriteTarget& target, const Chunk& rows, const Chunk* old_rows,
                     const std::vector<std::string>& row_keys);
  Status NoteOldRows(const plan::WriteTarget& target, const Chunk& old_rows, const Chunk* new_rows);
  Status NoteUnique(const plan::WriteTarget& target, const plan::IndexTarget& index,
                    const Chunk& parts, size_t row);
  // Moves a large write set to storage. Call between chunks.
  Status StageIfLarge();
  // Referential actions, checks and AFTER triggers, when every writer has ended.
  Status FinishStatement();

  // Gives back what running operators hold; nothing may run afterwards.
  void CloseOperators();

  // Tables that several parts of the statement change (WITH), with the keys of the rows that they
  // have changed: only the first change of a row counts.
  std::map<hidb::SpaceId, CountedKeys> changed_rows;

  // The hash joins whose left sides are being built: scans there ask for the keys of the right
  // sides. Shared with those scans.
  std::unordered_map<const plan::Node*, std::shared_ptr<JoinBuild>> joins_above;
};

// State that operators of one node share when several threads run it; see parallel.h.
struct ParallelGroup;

// The operator for a node. `group` is null on the one-thread road.
Result<OperatorPtr> BuildOperator(QueryState& query, const plan::Node& node,
                                  ParallelGroup* group = nullptr);

// Column types of a node's output.
PhysicalType PhysicalOf(const plan::Node& node, size_t column);
std::vector<PhysicalType> PhysicalsOf(const plan::Node& node);

// Adds the counts of the reports to those for the same groups.
void AddReports(const std::vector<hidb::GroupReport>& reports, std::vector<hidb::GroupReport>* to);

// An operator with one child.
class UnaryOperator : public Operator {
 public:
  UnaryOperator(QueryState& query, const plan::Node& node, OperatorPtr child)
      : Operator(query, node), child_(std::move(child)) {}
  uint64_t input_place() const override { return child_->input_place(); }
  void ExpectRows(uint64_t row_count) override { child_->ExpectRows(row_count); }

 protected:
  OperatorPtr child_;
};

}  // namespace helios::exec

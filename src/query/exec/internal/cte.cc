#include <algorithm>
#include <set>

#include "common/base/error_reasons.h"
#include "common/expr/evaluator.h"
#include "query/exec/internal/dependencies.h"
#include "query/exec/internal/group_table.h"
#include "query/exec/internal/operators.h"

namespace helios::exec {
namespace {

// WITH: the statement runs, and reads bodies as it goes; data-modifying bodies run to their end.
// Opened again, in a sub-select for another outer row, it keeps the rows of the bodies that do not
// hang on what has changed.
class WithCte : public UnaryOperator {
 public:
  WithCte(QueryState& query, const plan::WithCteNode& node, OperatorPtr child)
      : UnaryOperator(query, node, std::move(child)), with_(node) {
    for (size_t i = 1; i < node.children.size(); ++i) {
      dependencies_.push_back(FindDependencies(query, *node.children[i]));
    }
    keys_.resize(dependencies_.size());
  }

 protected:
  Status DoOpen() override {
    drained_ = false;
    for (size_t i = 0; i + 1 < with_.children.size(); ++i) {
      CteState& cte = query_.Cte(with_.first_cte + static_cast<uint32_t>(i));
      const Dependencies& dependencies = dependencies_[i];
      const bool always_changes = dependencies.reads_round ||
                                  (dependencies.is_volatile && !dependencies.slots.empty()) ||
                                  (i < with_.always_run.size() && with_.always_run[i]);
      std::string key = SlotKey(query_.slots, dependencies.slots);
      if (cte.rows != nullptr && !always_changes && keys_[i] == key) continue;
      keys_[i] = std::move(key);
      cte.rows = std::make_unique<ChunkBuffer>(query_.memory(), query_.context.spill,
                                               query_.context.operator_memory_bytes);
      cte.opened = cte.done = false;
    }
    if (with_.runs_bodies_first) HELIOS_TRY(RunWriters());
    return child_->Open();
  }

  Status DoNext(Chunk* out) override {
    HELIOS_TRY(child_->Next(out));
    if (out->row_count() > 0 || drained_) return Status::Ok();
    return RunWriters();
  }

 private:
  Status RunWriters() {
    drained_ = true;
    // From the last to the first, as PostgreSQL: which of two changes of a row counts hangs on it.
    for (size_t i = with_.children.size() - 1; i-- > 0;) {
      if (i >= with_.always_run.size() || !with_.always_run[i]) continue;
      CteState& cte = query_.Cte(with_.first_cte + static_cast<uint32_t>(i));
      while (!cte.done) HELIOS_TRY(query_.AdvanceCte(cte));
    }
    return Status::Ok();
  }

  const plan::WithCteNode& with_;
  // Of each body, and the outer values that its rows are for.
  std::vector<Dependencies> dependencies_;
  std::vector<std::string> keys_;
  bool drained_ = false;
};

class CteScan : public Operator {
 public:
  CteScan(QueryState& query, const plan::CteScanNode& node) : Operator(query, node), scan_(node) {}

 protected:
  Status DoOpen() override {
    cursor_ = {};
    return Status::Ok();
  }

  Status DoNext(Chunk* out) override {
    CteState& cte = query_.Cte(scan_.cte);
    HELIOS_CHECK(cte.rows != nullptr);
    while (true) {
      HELIOS_TRY(cte.rows->Read(&cursor_, out));
      if (out->row_count() > 0 || cte.done) return Status::Ok();
      HELIOS_TRY(query_.AdvanceCte(cte));
    }
  }

 private:
  const plan::CteScanNode& scan_;
  ChunkBuffer::Cursor cursor_;
};

// WITH RECURSIVE, round by round. Rows go out as they are made, so a LIMIT above ends an endless
// query.
class RecursiveUnion : public Operator {
 public:
  RecursiveUnion(QueryState& query, const plan::RecursiveUnionNode& node, OperatorPtr base,
                 OperatorPtr step)
      : Operator(query, node),
        union_(node),
        base_(std::move(base)),
        step_(std::move(step)),
        key_types_(node.types) {
    for (size_t column = 0; column < node.distinct_keys.size(); ++column) {
      const expr::ExprPtr& key = node.distinct_keys[column];
      if (key == nullptr) continue;
      key_types_[column] = key->type;
      collation_keys_.push_back({column, expr::Evaluator(*key, query.eval), {}});
    }
  }
  ~RecursiveUnion() override {
    const auto mine = query_.work_tables.find(union_.work_table);
    if (mine != query_.work_tables.end() && mine->second == work_.get()) {
      query_.work_tables.erase(mine);
    }
  }

 protected:
  Status DoOpen() override {
    in_base_ = true;
    done_ = false;
    next_ = NewBuffer();
    work_.reset();
    round_count_ = 0;
    if (union_.rounds_max != nullptr) {
      HELIOS_TRY(const Value limit, expr::EvaluateConstant(*union_.rounds_max, query_.eval));
      rounds_max_ = limit.As<int64_t>();
    }
    if (union_.distinct) {
      seen_ = std::make_unique<GroupTable>(query_, key_types_, PhysicalsOf(union_), &no_states_);
    }
    return base_->Open();
  }

  Status DoNext(Chunk* out) override {
    while (!done_) {
      HELIOS_TRY((in_base_ ? base_ : step_)->Next(out));
      if (out->row_count() > 0) {
        if (union_.distinct) HELIOS_TRY(DropSeen(out));
        if (out->row_count() == 0) continue;
        return next_->Append(*out);
      }
      in_base_ = false;
      work_ = std::move(next_);
      if (work_->row_count() == 0) {
        done_ = true;
        break;
      }
      if (++round_count_ > rounds_max_) {
        return Error(ErrorCode::kProgramLimitExceeded, ErrorReason::kRecursionLimit)
            .Message("recursive query aborted after {} iterations", round_count_);
      }
      next_ = NewBuffer();
      query_.work_tables[union_.work_table] = work_.get();
      HELIOS_TRY(step_->Open());
    }
    *out = Chunk();
    return Status::Ok();
  }

 private:
  struct CollationKey {
    size_t column;
    expr::Evaluator evaluator;
    Vector values;
  };

  std::unique_ptr<ChunkBuffer> NewBuffer() {
    return std::make_unique<ChunkBuffer>(query_.memory(), query_.context.spill,
                                         query_.context.operator_memory_bytes);
  }

  Status DropSeen(Chunk* rows) {
    const size_t count = rows->row_count();
    std::vector<const Vector*> keys = ColumnPointers(*rows);
    for (CollationKey& key : collation_keys_) {
      HELIOS_TRY(key.evaluator.Evaluate(*rows, &key.values));
      keys[key.column] = &key.values;
    }
    std::vector<uint64_t> hashes(count);
    GroupTable::Hash(keys, count, hashes.data());
    GroupTable::Found found;
    seen_->FindOrCreate(keys, hashes.data(), count, &found);
    std::sort(found.created.begin(), found.created.end());
    if (found.created.size() < count) {
      rows->Slice(std::make_shared<Selection>(found.created));
    }
    return seen_->Account();
  }

  const plan::RecursiveUnionNode& union_;
  OperatorPtr base_, step_;
  std::vector<SqlType> key_types_;
  std::vector<CollationKey> collation_keys_;
  std::unique_ptr<ChunkBuffer> work_, next_;
  StateLayout no_states_;
  std::unique_ptr<GroupTable> seen_;
  int64_t round_count_ = 0;
  int64_t rounds_max_ = INT64_MAX;
  bool in_base_ = true;
  bool done_ = false;
};

class WorkTable : public Operator {
 public:
  WorkTable(QueryState& query, const plan::WorkTableNode& node)
      : Operator(query, node), table_(node) {}

 protected:
  Status DoOpen() override {
    cursor_ = {};
    return Status::Ok();
  }
  Status DoNext(Chunk* out) override {
    const auto rows = query_.work_tables.find(table_.work_table);
    HELIOS_CHECK(rows != query_.work_tables.end());
    return rows->second->Read(&cursor_, out);
  }

 private:
  const plan::WorkTableNode& table_;
  ChunkBuffer::Cursor cursor_;
};

// The table whose rows a node changes, or 0.
hidb::SpaceId ChangedTable(const plan::Node& node) {
  switch (node.kind) {
    case plan::NodeKind::kInsert: {
      const auto& insert = static_cast<const plan::InsertNode&>(node);
      const bool changes = insert.on_conflict == plan::InsertNode::OnConflict::kUpdate ||
                           insert.on_conflict == plan::InsertNode::OnConflict::kReplace;
      return changes ? insert.target->layout->space : 0;
    }
    case plan::NodeKind::kUpdate:
      return static_cast<const plan::UpdateNode&>(node).target->layout->space;
    case plan::NodeKind::kDelete:
      return static_cast<const plan::DeleteNode&>(node).target->layout->space;
    case plan::NodeKind::kMerge:
      return static_cast<const plan::MergeNode&>(node).target->layout->space;
    default:
      return 0;
  }
}

void ShareChangedRows(QueryState& query, const plan::WithCteNode& node) {
  std::set<hidb::SpaceId> changed;
  ForEachNode(node, [&](const plan::Node& part) {
    const hidb::SpaceId table = ChangedTable(part);
    if (table != 0 && !changed.insert(table).second) {
      query.changed_rows.try_emplace(table, query.memory());
    }
  });
}

}  // namespace

Status QueryState::AdvanceCte(CteState& cte) {
  if (!cte.opened) {
    cte.opened = true;
    HELIOS_TRY(cte.body->Open());
  }
  Chunk rows;
  HELIOS_TRY(cte.body->Next(&rows));
  if (rows.row_count() > 0) return cte.rows->Append(rows);
  cte.done = true;
  return Status::Ok();
}

Result<OperatorPtr> MakeWithCte(QueryState& query, const plan::WithCteNode& node) {
  ShareChangedRows(query, node);
  // Known before anything is built that may read them.
  for (size_t i = 1; i < node.children.size(); ++i) {
    query.Cte(node.first_cte + static_cast<uint32_t>(i - 1)).body_node = node.children[i].get();
  }
  for (size_t i = 1; i < node.children.size(); ++i) {
    CteState& cte = query.Cte(node.first_cte + static_cast<uint32_t>(i - 1));
    HELIOS_TRY(cte.body, BuildOperator(query, *node.children[i]));
  }
  HELIOS_TRY(OperatorPtr child, BuildOperator(query, *node.children[0]));
  return std::make_unique<WithCte>(query, node, std::move(child));
}
OperatorPtr MakeCteScan(QueryState& query, const plan::CteScanNode& node) {
  return std::make_unique<CteScan>(query, node);
}
OperatorPtr MakeRecursiveUnion(QueryState& query, const plan::RecursiveUnionNode& node,
                               OperatorPtr base, OperatorPtr step) {
  return std::make_unique<RecursiveUnion>(query, node, std::move(base), std::move(step));
}
OperatorPtr MakeWorkTable(QueryState& query, const plan::WorkTableNode& node) {
  return std::make_unique<WorkTable>(query, node);
}

}  // namespace helios::exec

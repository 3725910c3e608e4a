#include <algorithm>
#include <limits>
#include <optional>

#include "common/expr/any_thread.h"
#include "query/exec/internal/operators.h"
#include "query/exec/internal/parallel.h"
#include "query/exec/internal/sorter.h"
#include "query/exec/internal/top_rows.h"
#include "query/exec/worker_pool.h"

namespace helios::exec {
namespace {

using Filters = std::vector<std::unique_ptr<hidb::FirstRowsFilter>>;

// With a limit, several threads may read the input. Each keeps its first rows with their places in
// the input. A last sort by keys and place then gives the order that one thread would have.
class Sort : public Operator {
 public:
  // `filters` stand before the rows of each worker; empty: none does.
  Sort(QueryState& query, const plan::SortNode& node, Filters filters,
       std::unique_ptr<Source> source)
      : Operator(query, node),
        sort_(node),
        filters_(std::move(filters)),
        source_(std::move(source)),
        workers_(source_->worker_count()) {
    types_ = node.types;
    physicals_ = PhysicalsOf(node);
    for (const plan::SortKey& key : node.keys) {
      uint32_t column = static_cast<uint32_t>(types_.size());
      if (key.expression->kind == expr::ExprKind::kColumn) {
        column = expr::As<expr::ColumnExpr>(*key.expression).index;
      } else {
        types_.push_back(key.expression->type);
        physicals_.push_back(key.expression->physical);
        for (Worker& worker : workers_) worker.computed.Add(*key.expression, query.eval);
      }
      keys_.push_back({column, {key.descending, key.nulls_first}});
    }
    if (workers_.size() == 1) return;
    types_.push_back({type_oid::kInt8});
    physicals_.push_back(PhysicalType::kInt64);
  }

 protected:
  Status DoOpen() override {
    sorter_.reset();
    kept_count_ = read_count_ = 0;
    farthest_ = -std::numeric_limits<double>::infinity();
    if (sort_.limit_hint != nullptr) {
      HELIOS_TRY(Value limit, expr::EvaluateConstant(*sort_.limit_hint, query_.eval));
      if (!limit.is_null() && limit.As<int64_t>() > 0) {
        kept_count_ = static_cast<uint64_t>(limit.As<int64_t>());
      }
    }
    for (Worker& worker : workers_) worker.sorter = NewSorter(keys_);
    for (const auto& filter : filters_) filter->Start(kept_count_);
    return source_->Open();
  }

  Status DoNext(Chunk* out) override {
    if (sorter_ == nullptr) HELIOS_TRY(Consume());
    return sorter_->Next(sort_.types.size(), query_.vector_rows, out);
  }

 private:
  struct Worker {
    Expressions computed;
    std::unique_ptr<Sorter> sorter;
  };

  std::unique_ptr<Sorter> NewSorter(std::vector<Sorter::Key> keys) const {
    auto sorter = std::make_unique<Sorter>(query_, types_, physicals_, std::move(keys));
    sorter->KeepFirst(kept_count_);
    return sorter;
  }

  Status Consume() {
    HELIOS_TRY(source_->ForEach([this](size_t index, Chunk& input) -> Status {
      Worker& worker = workers_[index];
      if (worker.computed.size() > 0) {
        Chunk keys;
        HELIOS_TRY(worker.computed.Evaluate(input, &keys));
        for (Vector& key : keys.columns()) input.AddColumn(std::move(key));
      }
      if (workers_.size() > 1) {
        input.AddColumn(
            Value::Int8(static_cast<int64_t>(source_->input_place(index))).ToConstant());
      }
      if (sort_.first_key_ascends && !query_.has_lost_order && HasFirstRows(input)) source_->Stop();
      return worker.sorter->Add(input);
    }));
    if (workers_.size() > 1) return MergeWorkers();
    sorter_ = std::move(workers_[0].sorter);
    return Finish(*sorter_);
  }

  Status MergeWorkers() {
    std::vector<Sorter::Key> keys = keys_;
    keys.push_back({static_cast<uint32_t>(types_.size() - 1), {}});
    sorter_ = NewSorter(std::move(keys));
    for (Worker& worker : workers_) {
      HELIOS_TRY(Finish(*worker.sorter));
      for (Chunk rows;;) {
        HELIOS_TRY(worker.sorter->Next(types_.size(), kVectorRowsMax, &rows));
        if (rows.row_count() == 0) break;
        HELIOS_TRY(sorter_->Add(rows));
      }
      worker.sorter.reset();
    }
    return Finish(*sorter_);
  }

  Status Finish(Sorter& sorter) {
    HELIOS_TRY(sorter.Finish());
    stats().memory_bytes = std::max(stats().memory_bytes, sorter.memory_bytes());
    stats().spilled_bytes += sorter.spilled_bytes();
    return Status::Ok();
  }

  // Whether no later row can be among those that are kept, since the child gives the first key in
  // ascending order. Equal first keys are settled by the others, if there are any.
  bool HasFirstRows(const Chunk& input) {
    if (kept_count_ == 0) return false;
    const Vector& first_keys = input.column(keys_[0].column);
    const auto key_of = [&first_keys](size_t row) {
      return first_keys.IsNull(row) ? std::numeric_limits<double>::infinity()
                                    : first_keys.At<double>(row);
    };
    for (size_t row = 0; row < input.row_count() && read_count_ < kept_count_; ++row) {
      farthest_ = std::max(farthest_, key_of(row));
      ++read_count_;
    }
    return read_count_ == kept_count_ &&
           (keys_.size() == 1 || key_of(input.row_count() - 1) > farthest_);
  }

  const plan::SortNode& sort_;
  const Filters filters_;  // Before the source, whose scans refer to them.
  const std::unique_ptr<Source> source_;
  std::vector<Worker> workers_;
  std::vector<SqlType> types_;
  std::vector<PhysicalType> physicals_;
  std::vector<Sorter::Key> keys_;
  std::unique_ptr<Sorter> sorter_;  // Of all rows; null: they are not read yet.
  uint64_t kept_count_ = 0;         // 0: all.
  // Of a child whose first key ascends: rows read, up to those that are kept, and their last key.
  uint64_t read_count_ = 0;
  double farthest_ = 0;
};

}  // namespace

Result<OperatorPtr> MakeSort(QueryState& query, const plan::SortNode& node) {
  const bool may_share = node.limit_hint != nullptr && !node.first_key_ascends &&
                         std::ranges::all_of(node.keys, [](const plan::SortKey& key) {
                           return expr::IsForAnyThread(*key.expression);
                         });
  Filters filters;
  const auto build = [&](ParallelGroup* group) {
    std::unique_ptr<hidb::FirstRowsFilter> filter = MakeFirstRowsFilter(node);
    if (filter == nullptr) return BuildOperator(query, *node.children[0], group);
    return BuildFilteredInput(query, node, filters.emplace_back(std::move(filter)).get(), group);
  };
  HELIOS_TRY(std::unique_ptr<Source> source,
             Source::Make(query, *node.children[0], may_share, build));
  return std::make_unique<Sort>(query, node, std::move(filters), std::move(source));
}

OperatorPtr MakeSort(QueryState& query, const plan::SortNode& node, OperatorPtr input) {
  return std::make_unique<Sort>(query, node, Filters(),
                                std::make_unique<Source>(query, std::move(input)));
}

}  // namespace helios::exec

#include "query/exec/internal/leading_rows.h"

#include <algorithm>

#include "common/expr/any_thread.h"
#include "common/types/numeric/scaled.h"
#include "query/exec/internal/expressions.h"
#include "query/exec/internal/key_cells.h"
#include "query/exec/internal/order_codes.h"
#include "query/sql/plan/walk.h"

namespace helios::exec {

namespace {

constexpr int64_t kLeadingRowsMax = 256;

std::optional<LeadingRows> FindForRanks(const plan::FilterNode& filter,
                                        const plan::WindowNode& window) {
  using enum expr::WindowFunctionKind;
  const auto is_rank = [](const plan::WindowNode::Call& call) {
    return call.window != nullptr &&
           (call.window->kind == kRowNumber || call.window->kind == kRank);
  };
  if (window.order_by.empty() || !window.presorted.empty() ||
      !std::ranges::all_of(window.calls, is_rank) || !expr::IsForAnyThread(*filter.predicate)) {
    return std::nullopt;
  }
  for (const expr::ExprPtr& test : plan::SplitAnd(filter.predicate->Clone())) {
    if (test->kind != expr::ExprKind::kFunction || test->children.size() != 2 ||
        test->children[0]->kind != expr::ExprKind::kColumn ||
        test->children[1]->kind != expr::ExprKind::kConstant) {
      continue;
    }
    const std::string& op = expr::As<expr::FunctionExpr>(*test).operator_name;
    const Value& bound = expr::As<expr::ConstantExpr>(*test->children[1]).value;
    const Oid type = bound.is_null() ? kInvalidOid : bound.type().oid;
    const int64_t last = type == type_oid::kInt4   ? bound.As<int32_t>()
                         : type == type_oid::kInt8 ? bound.As<int64_t>()
                                                   : 0;
    if ((op != "<" && op != "<=" && op != "=") || last < 1 || last > kLeadingRowsMax ||
        expr::As<expr::ColumnExpr>(*test->children[0]).index < window.children[0]->types.size()) {
      continue;
    }
    LeadingRows wanted{.first_key = window.order_by.data(), .count = static_cast<size_t>(last)};
    for (const expr::ExprPtr& key : window.partition_by) wanted.partition.push_back(key.get());
    return wanted;
  }
  return std::nullopt;
}

std::optional<LeadingRows> FindForDistinct(const plan::DistinctOnNode& distinct,
                                           const plan::SortNode& sort) {
  if (sort.presorted_count > 0 || sort.keys.size() <= distinct.keys.size()) return std::nullopt;
  LeadingRows wanted{.first_key = &sort.keys[distinct.keys.size()]};
  for (size_t i = 0; i < distinct.keys.size(); ++i)
    wanted.partition.push_back(sort.keys[i].expression.get());
  for (const expr::ExprPtr& key : distinct.keys) {
    if (std::ranges::none_of(wanted.partition,
                             [&key](const expr::Expr* one) { return expr::Equal(*one, *key); }))
      return std::nullopt;
  }
  return wanted;
}

// A partition's cell points to the codes of its best rows, the worst of them first.
class LeadingRowsFilter : public UnaryOperator {
 public:
  LeadingRowsFilter(QueryState& query, const plan::Node& node, const LeadingRows& wanted,
                    OperatorPtr input)
      : UnaryOperator(query, node, std::move(input)),
        key_(*wanted.first_key),
        count_(wanted.count),
        reservation_(query.memory()) {
    for (const expr::Expr* key : wanted.partition)
      keys_.Add(*key, query.eval, /*takes_scaled=*/true);
    keys_.Add(*key_.expression, query.eval, /*takes_scaled=*/true);
    child_->TakeScaled();
    Hide();
  }

 protected:
  Status DoOpen() override {
    GiveUp();
    cells_.emplace(query_.memory());
    return child_->Open();
  }

  Status DoNext(Chunk* out) override {
    do {
      HELIOS_TRY(child_->Next(out));
      if (out->row_count() == 0) {
        GiveUp();
        return Status::Ok();
      }
      if (cells_.has_value()) HELIOS_TRY(DropBeaten(out));
    } while (out->row_count() == 0);
    for (Vector& column : out->columns()) EncodeNumbers(out->row_count(), &column);
    return Status::Ok();
  }

 private:
  void GiveUp() {
    cells_.reset();
    arena_.Reset();
    reservation_.ReleaseAll();
  }

  Status DropBeaten(Chunk* rows) {
    Chunk keys;
    HELIOS_TRY(keys_.Evaluate(*rows, &keys));
    const Vector& order = keys.columns().back();
    uint32_t indexes[kVectorRowsMax];
    uint64_t codes[kVectorRowsMax];
    if (!cells_->Find(ColumnPointers(keys, 0, keys.column_count() - 1), keys.row_count(),
                      indexes)) {
      if (cells_->is_given_up()) GiveUp();
      return Status::Ok();
    }
    const size_t bytes = arena_.allocated_bytes();
    if (!FindOrderCodes(order, keys.row_count(), codes) ||
        bytes > query_.context.operator_memory_bytes / 4 ||
        query_.memory()->WouldExceed(4 * bytes) || !reservation_.Resize(bytes).ok()) {
      GiveUp();
      return Status::Ok();
    }
    char** const cells = cells_->cells();
    for (size_t row = 0; row < keys.row_count(); ++row) __builtin_prefetch(cells[indexes[row]]);
    auto kept = std::make_shared<Selection>();
    for (size_t row = 0; row < keys.row_count(); ++row) {
      uint64_t code = key_.descending ? ~codes[row] : codes[row];
      if (order.IsNull(row)) code = key_.nulls_first ? 0 : UINT64_MAX;
      char*& cell = cells[indexes[row]];
      if (cell == nullptr)
        cell = static_cast<char*>(
            std::memset(arena_.Allocate(count_ * sizeof(code)), 0xff, count_ * sizeof(code)));
      auto* const best = reinterpret_cast<uint64_t*>(cell);
      if (code > best[0]) continue;
      size_t at = 0;
      for (; at + 1 < count_ && best[at + 1] > code; ++at) best[at] = best[at + 1];
      best[at] = code;
      kept->push_back(static_cast<SelectionIndex>(row));
    }
    rows->Slice(std::move(kept));
    return Status::Ok();
  }

  const plan::SortKey& key_;
  const size_t count_;
  Expressions keys_;  // Those of the partition, then the first of the order.
  std::optional<KeyCells> cells_;
  Arena arena_;
  MemoryReservation reservation_;
};

}  // namespace

std::optional<LeadingRows> FindLeadingRows(const plan::Node& node) {
  using enum plan::NodeKind;
  const plan::Node& child = *node.children[0];
  std::optional<LeadingRows> wanted;
  if (node.kind == kFilter && child.kind == kWindow) {
    wanted = FindForRanks(static_cast<const plan::FilterNode&>(node),
                          static_cast<const plan::WindowNode&>(child));
  } else if (node.kind == kDistinctOn && child.kind == kSort) {
    wanted = FindForDistinct(static_cast<const plan::DistinctOnNode&>(node),
                             static_cast<const plan::SortNode&>(child));
  }
  // The keys are evaluated a second time.
  const auto is_repeatable = [](const expr::Expr* key) { return expr::IsForAnyThread(*key); };
  if (!wanted.has_value() || wanted->partition.empty() ||
      !is_repeatable(wanted->first_key->expression.get()) ||
      !std::ranges::all_of(wanted->partition, is_repeatable)) {
    return std::nullopt;
  }
  return wanted;
}

OperatorPtr MakeLeadingRowsFilter(QueryState& query, const LeadingRows& wanted, OperatorPtr input) {
  const plan::Node& node = input->node();
  return std::make_unique<LeadingRowsFilter>(query, node, wanted, std::move(input));
}

}  // namespace helios::exec

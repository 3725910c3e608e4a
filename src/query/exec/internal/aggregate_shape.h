#pragma once

#include <cstdint>
#include <vector>

#include "common/expr/function.h"
#include "query/exec/internal/group_table.h"
#include "query/exec/internal/sorter.h"
#include "query/sql/plan/node.h"

namespace helios::exec {

// What an aggregation looks like, shared by all of its threads.
//
// The input is evaluated once into a wide chunk: the group expressions, then for each call its
// arguments, its sort keys and its filter. Everything after that works on wide chunks, also those
// that come back from spill files.
struct AggregateShape {
  // `is_shared`: several threads aggregate. Requires CanShare then.
  AggregateShape(const plan::AggregateNode& node, bool is_shared);
  // Groups without calls: by the groups of `whole`, then the arguments and the filter of its call.
  // Its wide chunks have the columns `DistinctColumns(call)` of those of `whole`.
  AggregateShape(const AggregateShape& whole, size_t call);

  // Whether threads may aggregate apart and be combined.
  static bool CanShare(const plan::AggregateNode& node);
  std::vector<uint32_t> DistinctColumns(size_t call) const;
  // What makes wide chunks of the input, for one thread.
  Expressions MakeExpressions(expr::EvalContext& context) const;

  struct Call {
    const plan::AggregateNode::Call* plan = nullptr;
    uint32_t first_argument = 0;  // Columns of the wide chunk.
    uint32_t argument_count = 0;
    std::vector<Sorter::Key> sort_keys;  // Columns of the call's sorted rows.
    int32_t filter = -1;
    bool sorted = false;         // The function wants its rows in an order.
    bool drops_repeats = false;  // DISTINCT, and the rows may repeat.
    int32_t origin = kInput;     // Of the rows that it takes.
    std::vector<SqlType> argument_types;
    std::vector<SortOrder> sort_orders;  // As the call's ORDER BY says.
    PhysicalType physical = PhysicalType::kInt32;
  };
  // Where several threads aggregate, an aggregation of its own finds the distinct arguments of a
  // call. The last column of wide chunks then says where a row comes from: from the input, or from
  // that aggregation of the call with this number.
  static constexpr int32_t kInput = -1;
  bool has_origins = false;

  std::vector<Call> calls;
  size_t group_count = 0;                   // Of expressions.
  std::vector<std::vector<uint32_t>> sets;  // Grouping sets: group expressions by index.
  size_t determined_count = 0;              // The last ones of the only set need no comparison.
  std::vector<std::vector<uint32_t>> grouping_calls;
  std::vector<SqlType> types;  // Of the wide chunk.
  std::vector<PhysicalType> physicals;
  std::vector<const expr::Expr*> expressions;
  std::vector<expr::ExprPtr> own_expressions;  // Those of `expressions` that are not the plan's.
  std::vector<bool> takes_scaled;              // By expression: numerics may be in scaled form.
  StateLayout states;

 private:
  uint32_t Add(const expr::Expr& expression);
  uint32_t AddFiltered(const expr::Expr& expression, const expr::Expr* filter);
  Call AddCall(const plan::AggregateNode::Call& plan_call);
};

}  // namespace helios::exec

// Window functions that PostgreSQL lacks: IGNORE NULLS, DISTINCT and WITHIN GROUP with OVER.
#include "common/base/ascii.h"
#include "dialect/common/statements/readers.h"

namespace helios::sql::dialect::warehouse {

namespace {

using Bound = ast::FrameBoundKind;

void SetRowsFrame(ast::WindowSpec& window, Bound start, Bound end) {
  if (window.is_reference) window.base_window = std::exchange(window.name, "");
  window.is_reference = false;
  window.has_frame = window.between = true;
  window.unit = ast::FrameUnit::kRows;
  window.start.bound = start;
  window.end.bound = end;
  if (start == Bound::kFollowing) window.start.offset = MakeInteger(1, -1);
  if (end == Bound::kPreceding) window.end.offset = MakeInteger(1, -1);
}

// A frame that runs to the end would be read anew for each row. In the reverse order it grows from
// the start, and each row is read once. False: the window stays as it is.
bool TurnAround(ast::WindowSpec& window) {
  if (!window.has_frame || window.order_by.empty() ||
      window.end.bound != Bound::kUnboundedFollowing ||
      window.start.bound == Bound::kUnboundedPreceding ||
      window.start.bound == Bound::kUnboundedFollowing) {
    return false;
  }
  for (ast::SortItem& item : window.order_by) {
    const bool was_descending = item.direction == ast::SortDirection::kDescending;
    item.direction =
        was_descending ? ast::SortDirection::kAscending : ast::SortDirection::kDescending;
    if (item.nulls == ast::NullsOrder::kDefault) continue;
    item.nulls =
        item.nulls == ast::NullsOrder::kFirst ? ast::NullsOrder::kLast : ast::NullsOrder::kFirst;
  }
  window.end = std::exchange(window.start, ast::FrameBound());
  if (window.end.bound != Bound::kCurrentRow) {
    window.end.bound =
        window.end.bound == Bound::kFollowing ? Bound::kPreceding : Bound::kFollowing;
  }
  return true;
}

// The same call with another name and no arguments, in the order of the value.
ast::ExprPtr RankOf(Parser& parser, const ast::FunctionCall& count, ast::SortDirection direction) {
  ast::ExprPtr copy = CopyOf(parser, count);
  auto* const rank = ast::TryAs<ast::FunctionCall>(copy.get());
  if (rank == nullptr) return copy;
  rank->name = {"pg_catalog", "dense_rank"};
  ast::SortItem& item = rank->over->order_by.emplace_back();
  item.expr = std::move(std::exchange(rank->args, {})[0]);
  item.direction = direction;
  return copy;
}

}  // namespace

bool IsOverWholePartition(const ast::FunctionCall& call) {
  return call.over != nullptr && !call.over->is_reference && call.over->base_window.empty() &&
         call.over->order_by.empty() && !call.over->has_frame;
}

void SortWindowInstead(ast::FunctionCall& call) {
  call.over->order_by = std::exchange(call.order_by, {});
  SetRowsFrame(*call.over, Bound::kUnboundedPreceding, Bound::kUnboundedFollowing);
}

// A value's ranks from both ends add up to one more than there are values, of which NULL is none.
ast::ExprPtr CountDistinctInWindow(Parser& parser, std::unique_ptr<ast::FunctionCall> call) {
  const int location = call->location;
  call->distinct = false;
  ast::ExprPtr ranks =
      MakeOperator({"+"}, RankOf(parser, *call, ast::SortDirection::kAscending),
                   RankOf(parser, *call, ast::SortDirection::kDescending), location);
  call->name = {"pg_catalog", "min"};
  call->args[0] = MakeCast(MakeIsNotNull(std::move(call->args[0])), "int4", location);
  ranks = MakeOperator({"+"}, std::move(ranks), std::move(call), location);
  for (int i = 0; i < 5; ++i) parser.AddHeight();
  return MakeOperator({"-"}, std::move(ranks), MakeInteger(2, -1), location);
}

ast::ExprPtr FinishValueOfRow(Parser& parser, std::unique_ptr<ast::FunctionCall> call,
                              bool ignores_nulls) {
  const std::string name = call->name.back();
  const bool is_shift = name == "lag" || name == "lead", is_nth = name == "nth_value";
  if (call->args.empty()) return call;
  const auto* const second =
      call->args.size() == 2 ? ast::TryAs<ast::Constant>(call->args[1].get()) : nullptr;
  if (!is_shift && !is_nth && second != nullptr &&
      second->constant_kind == ast::ConstantKind::kBoolean) {
    ignores_nulls |= second->bool_value;
    call->args.pop_back();
  } else if (is_shift && ignores_nulls && second != nullptr && second->int_value == 1) {
    call->args.pop_back();
  }
  if (!is_shift && IsSnowflake(parser) && call->over != nullptr && !call->over->has_frame) {
    SetRowsFrame(*call->over, Bound::kUnboundedPreceding, Bound::kUnboundedFollowing);
  }
  const bool is_of_postgresql =
      is_shift || is_nth ||
      (call->over != nullptr && (name == "first_value" || name == "last_value"));
  if (!ignores_nulls && is_of_postgresql) {
    if (call->args.size() > 1)
      call->args[1] = MakeOwn(parser, "_int", call->location, std::move(call->args[1]));
    return call;
  }
  if (call->args.size() > 1 || is_nth || (is_shift && call->over == nullptr)) {
    parser.Refuse(fmt::format("this form of {}", AsciiUpper(name)), call->location);
    return call;
  }
  if (name == "lag") SetRowsFrame(*call->over, Bound::kUnboundedPreceding, Bound::kPreceding);
  if (name == "lead") SetRowsFrame(*call->over, Bound::kFollowing, Bound::kUnboundedFollowing);
  const bool is_turned = call->over != nullptr && TurnAround(*call->over);
  const bool takes_last = (name == "lag" || name.starts_with("last")) != is_turned;
  call->name = {binder::kWarehouseSchema, takes_last ? "last" : "first"};
  if (ignores_nulls) AddFilter(*call, MakeIsNotNull(CopyOf(parser, *call->args[0])));
  call->args[0] = MakeOwn(parser, "_known", call->location, std::move(call->args[0]));
  return call;
}

ast::ExprPtr CountTrueEvents(Parser& parser, std::unique_ptr<ast::FunctionCall> call) {
  SetRowsFrame(*call->over, Bound::kUnboundedPreceding, Bound::kCurrentRow);
  AddFilter(*call, MakeOwn(parser, "to_boolean", call->location,
                           std::move(std::exchange(call->args, {})[0])));
  call->name = {"pg_catalog", "count"};
  call->star = true;
  parser.AddHeight();
  return call;
}

}  // namespace helios::sql::dialect::warehouse

#include "query/exec/internal/group_rows.h"

#include <algorithm>
#include <bit>

#include "common/expr/bounded.h"

namespace helios::exec {

Status CombineStates(QueryState& query, const AggregateShape& shape, const RowLayout& layout,
                     const char* from, char* to, Arena& arena) {
  const auto* const source = reinterpret_cast<const uint8_t*>(from) + layout.tail_offset;
  auto* const target = reinterpret_cast<uint8_t*>(to) + layout.tail_offset;
  for (size_t c = 0; c < shape.calls.size(); ++c) {
    const StateLayout::Item& item = shape.states.items[c];
    expr::AggregateCall context{query.eval, shape.calls[c].argument_types,
                                shape.calls[c].plan->type, arena};
    HELIOS_TRY(item.function->combine(context, source + item.offset, target + item.offset));
  }
  return Status::Ok();
}

// The rows stay where they are. A table of their numbers finds those with equal keys.
Status MergeEqualGroups(QueryState& query, const AggregateShape& shape, GroupRows* groups) {
  constexpr size_t kAhead = 16;
  struct Slot {
    uint32_t salt = 0;
    uint32_t number = 0;  // Of the row, from 1 on. 0: the slot is free.
  };
  std::vector<char*>& rows = groups->rows;
  const RowLayout& layout = *groups->layout;
  const size_t key_count = shape.sets[groups->set].size() - shape.determined_count;
  const RowMatcher matcher(layout, std::vector<bool>(key_count, true));
  std::vector<Slot> slots(std::bit_ceil(rows.size() * 4));
  const size_t mask = slots.size() - 1;
  uint32_t kept_count = 0;
  HELIOS_TRY(RunBounded(expr::LimitsOf(query.eval), [&]() -> Status {
    for (size_t i = 0; i < rows.size(); ++i) {
      if (i + kAhead < rows.size()) {
        __builtin_prefetch(rows[i + kAhead]);
        __builtin_prefetch(rows[i + kAhead] + layout.width - 1);
      }
      char* const row = rows[i];
      const uint64_t hash = GroupTable::HashOf(row);
      const auto salt = static_cast<uint32_t>(hash >> 20);
      size_t at = hash & mask;
      while (slots[at].number != 0 &&
             (slots[at].salt != salt || !matcher.AreEqual(rows[slots[at].number - 1], row))) {
        at = (at + 1) & mask;
      }
      if (slots[at].number == 0) {
        rows[kept_count++] = row;
        slots[at] = {salt, kept_count};
      } else {
        char* const first = rows[slots[at].number - 1];
        HELIOS_TRY(CombineStates(query, shape, layout, row, first, *groups->arena));
      }
    }
    return Status::Ok();
  }));
  rows.resize(kept_count);
  return Status::Ok();
}

Status EmitGroups(QueryState& query, const AggregateShape& shape, GroupRows& groups, size_t first,
                  size_t count, Chunk* out) {
  *out = Chunk();
  char* const* const rows = groups.rows.data() + first;
  const RowLayout& layout = *groups.layout;
  const std::vector<uint32_t>& set = shape.sets[groups.set];
  for (uint32_t group = 0; group < shape.group_count; ++group) {
    const auto column = static_cast<size_t>(std::ranges::find(set, group) - set.begin());
    out->AddColumn(column == set.size()
                       ? Vector::ConstantNull(shape.types[group], shape.physicals[group])
                       : GatherColumn(layout, column, rows, count, groups.heaps));
  }
  groups.kept.resize(shape.calls.size());
  std::vector<uint8_t*> states(count);
  for (size_t c = 0; c < shape.calls.size(); ++c) {
    const AggregateShape::Call& call = shape.calls[c];
    const StateLayout::Item& item = shape.states.items[c];
    for (size_t i = 0; i < count; ++i) {
      states[i] = reinterpret_cast<uint8_t*>(rows[i]) + layout.tail_offset + item.offset;
    }
    Vector result(call.plan->type, call.physical, count);
    expr::AggregateCall context{query.eval, call.argument_types, call.plan->type, *groups.arena,
                                {},         item.function,       &groups.kept[c]};
    if (!call.sorted) context.sort_orders = call.sort_orders;
    HELIOS_TRY(RunBounded(expr::LimitsOf(query.eval), [&] {
      return item.function->finalize(context, states.data(), count, &result, 0);
    }));
    out->AddColumn(std::move(result));
  }
  for (const std::vector<uint32_t>& call : shape.grouping_calls) {
    int32_t mask = 0;
    for (const uint32_t group : call) {
      mask = mask << 1 | (std::ranges::find(set, group) == set.end() ? 1 : 0);
    }
    out->AddColumn(Value::Int4(mask).ToConstant());
  }
  out->SetRowCount(count);
  return Status::Ok();
}

}  // namespace helios::exec

#include "query/exec/internal/window_states.h"

#include <algorithm>
#include <numeric>

#include "common/types/selection.h"
#include "query/exec/internal/expressions.h"

namespace helios::exec {

bool RowStates::Suits(const plan::WindowNode::Call& call) {
  constexpr std::string_view kNames[] = {"count", "sum",      "avg",    "min",
                                         "max",   "bool_and", "bool_or"};
  const expr::AggregateFunction& function = *call.aggregate;
  return function.oid < kFirstUserOid && function.combine != nullptr &&
         std::ranges::count(kNames, function.name) > 0 &&
         (call.type.oid == type_oid::kNumeric ||
          PhysicalTypeOf(call.type.oid) != PhysicalType::kVarlen);
}

RowStates::RowStates(QueryState& query, const plan::WindowNode::Call& call,
                     const WindowShape::Call& shape, WindowRows& rows)
    : query_(query),
      call_(call),
      shape_(shape),
      rows_(rows),
      state_words_((call.aggregate->state_bytes + 7) / 8),
      reservation_(query.memory()) {}

void RowStates::DropBefore(size_t row) {
  const size_t end = std::min(row, end_);
  for (size_t one = first_; one < end && call_.aggregate->destroy != nullptr; ++one)
    call_.aggregate->destroy(At(one));
  words_.erase(words_.begin(),
               words_.begin() + static_cast<ptrdiff_t>((end - first_) * state_words_));
  first_ = row;
  end_ = std::max(end_, row);
}

void RowStates::Clear() {
  DropBefore(end_);
  first_ = end_ = 0;
  arena_.Reset();
}

Status RowStates::Extend(size_t first, size_t end) {
  // Only once half can go, so that each state moves about once.
  if (2 * first >= first_ + end_) DropBefore(first);
  while (end_ < end) HELIOS_TRY(AddPage());
  return reservation_.Resize(words_.capacity() * sizeof(uint64_t) + arena_.allocated_bytes());
}

Status RowStates::AddPage() {
  const expr::AggregateFunction& function = *call_.aggregate;
  const WindowRows::Extent page = rows_.PageOf(end_);
  auto counted = std::make_shared<Selection>(page.end - end_);
  std::iota(counted->begin(), counted->end(), end_ - page.begin);
  words_.resize((page.end - first_) * state_words_);
  for (; end_ < page.end; ++end_) function.init(At(end_));
  if (shape_.filter >= 0) {
    HELIOS_TRY(const Vector passes, rows_.PageColumn(page.begin, shape_.filter));
    std::erase_if(*counted, [&passes](SelectionIndex row) {
      return passes.IsNull(row) || passes.At<uint8_t>(row) == 0;
    });
  }
  Chunk arguments;
  for (uint32_t i = 0; i < shape_.argument_count; ++i) {
    HELIOS_TRY(Vector argument, rows_.PageColumn(page.begin, shape_.first_argument + i));
    counted->resize(DropNulls(argument, counted->data(), counted->size()));
    arguments.AddColumn(std::move(argument));
  }
  uint8_t* states[kVectorRowsMax];
  std::ranges::transform(*counted, states,
                         [&](SelectionIndex row) { return At(page.begin + row); });
  arguments.Slice(counted);
  expr::AggregateCall context{query_.eval, shape_.argument_types, call_.type, arena_};
  return function.update(context, ColumnPointers(arguments), counted->size(), states);
}

}  // namespace helios::exec

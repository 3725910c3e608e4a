#include "common/expr/any_row.h"

#include "common/expr/internal/kept_value.h"
#include "common/expr/kernel/families.h"
#include "common/types/type_lookup.h"

namespace helios::expr {
namespace {

struct AnyRowState {
  KeptValue kept;  // Without a value: it is NULL in the row, or there was no row yet.
  bool has_row = false;
};

template <bool kTakesLast>
Status Update(AggregateCall& call, Arguments arguments, size_t row_count, uint8_t* const* states) {
  const Vector& values = *arguments[0];
  const PhysicalType physical = values.physical();
  const size_t width = PhysicalWidth(physical);
  for (size_t row = 0; row < row_count; ++row) {
    AnyRowState& state = StateOf<AnyRowState>(states[row]);
    if (state.has_row && !kTakesLast) continue;
    state.has_row = true;
    state.kept.has_value = false;
    if (values.IsNull(row)) continue;
    KeepValue(call.arena, values.RawData() + values.Position(row) * width, physical, &state.kept);
  }
  return Status::Ok();
}

Status Combine(AggregateCall& call, const uint8_t* source, uint8_t* target) {
  const AnyRowState& from = StateOf<AnyRowState>(source);
  AnyRowState& to = StateOf<AnyRowState>(target);
  if (to.has_row || !from.has_row) return Status::Ok();
  to.has_row = true;
  if (!from.kept.has_value) return Status::Ok();
  const Oid type = call.argument_types[0].oid;
  KeepValue(call.arena, from.kept.value, PhysicalTypeOf(type, call.context.text_format.lookup),
            &to.kept);
  return Status::Ok();
}

Status Finalize(AggregateCall&, uint8_t* const* states, size_t count, Vector* out,
                size_t first_row) {
  for (size_t i = 0; i < count; ++i) {
    ShowValue(StateOf<AnyRowState>(states[i]).kept, out, first_row + i);
  }
  return Status::Ok();
}

void Serialize(const uint8_t* bytes, std::string* out) {
  const AnyRowState& state = StateOf<AnyRowState>(bytes);
  out->push_back(state.has_row ? 1 : 0);
  SerializeValue(reinterpret_cast<const uint8_t*>(&state.kept), out);
}

Status Deserialize(AggregateCall& call, std::string_view bytes, uint8_t* target) {
  if (bytes.empty()) {
    return Error(ErrorCode::kDataCorrupted).Message("a spilled aggregate state is too short");
  }
  AnyRowState& state = StateOf<AnyRowState>(target);
  state.has_row = bytes[0] != 0;
  return DeserializeValue(call, bytes.substr(1), reinterpret_cast<uint8_t*>(&state.kept));
}

AggregateFunction Make() {
  AggregateFunction function;
  function.name = "any_row";
  function.arguments = {type_oid::kAny};
  function.result = type_oid::kAny;
  function.ignores_nulls = false;
  function.state_bytes = sizeof(AnyRowState);
  function.init = InitState<AnyRowState>;
  function.update = Update<false>;
  function.combine = Combine;
  function.finalize = Finalize;
  function.serialize = Serialize;
  function.deserialize = Deserialize;
  return function;
}

// The value of the first or the last row, in the order in which they come.
template <bool kTakesLast>
AggregateFunction MakeInOrder() {
  AggregateFunction function = Make();
  function.update = Update<kTakesLast>;
  function.combine = nullptr;
  function.order_matters = true;
  return function;
}

}  // namespace

AggregateFunction FirstRowAggregate() { return MakeInOrder<false>(); }
AggregateFunction LastRowAggregate() { return MakeInOrder<true>(); }

const AggregateFunction* AnyRowAggregate() {
  static const AggregateFunction function = Make();
  return &function;
}

}  // namespace helios::expr

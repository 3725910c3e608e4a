// A value of any type that an aggregate keeps: the largest one, say.
#pragma once

#include <cstring>
#include <string>
#include <string_view>

#include "common/expr/internal/aggregate.h"

namespace helios::expr {

struct KeptValue {
  alignas(8) char value[16] = {};  // The value as it lies in a vector; long strings in `buffer`.
  ArenaBuffer buffer;
  bool has_value = false;
};

inline void KeepValue(Arena& arena, const char* value, PhysicalType physical, KeptValue* state) {
  state->has_value = true;
  if (physical != PhysicalType::kVarlen) {
    std::memcpy(state->value, value, PhysicalWidth(physical));
    return;
  }
  StringRef reference;
  std::memcpy(&reference, value, sizeof(reference));
  if (!reference.is_inline()) {
    state->buffer.Assign(arena, reference.view());
    reference = StringRef(state->buffer.view());
  }
  std::memcpy(state->value, &reference, sizeof(reference));
}

// Writes it to a row of a flat vector; NULL if there is none.
inline void ShowValue(const KeptValue& state, Vector* out, size_t row) {
  if (!state.has_value) {
    out->SetNull(row);
    return;
  }
  out->validity().SetValid(row);
  if (out->physical() == PhysicalType::kVarlen) {
    StringRef reference;
    std::memcpy(&reference, state.value, sizeof(reference));
    out->SetString(row, reference.view());
    return;
  }
  const size_t width = PhysicalWidth(out->physical());
  std::memcpy(out->RawData() + row * width, state.value, width);
}

// Spilled: two flags, all 16 bytes, and the string if it is long.
inline void SerializeValue(const uint8_t* bytes, std::string* out) {
  const KeptValue& state = StateOf<KeptValue>(bytes);
  out->push_back(state.has_value ? 1 : 0);
  const bool is_long = state.buffer.size != 0;
  out->push_back(is_long ? 1 : 0);
  out->append(state.value, 16);
  if (is_long) out->append(state.buffer.view());
}
inline Status DeserializeValue(AggregateCall& call, std::string_view bytes, uint8_t* target) {
  if (bytes.size() < 18) {
    return Error(ErrorCode::kDataCorrupted).Message("a spilled aggregate state is too short");
  }
  KeptValue& state = StateOf<KeptValue>(target);
  state.has_value = bytes[0] != 0;
  std::memcpy(state.value, bytes.data() + 2, 16);
  if (bytes[1] == 0) return Status::Ok();
  StringRef reference;
  std::memcpy(&reference, state.value, sizeof(reference));
  // The value itself may have become short after a longer one was kept in the buffer.
  state.buffer.Assign(call.arena, bytes.substr(18));
  if (!reference.is_inline()) {
    reference = StringRef(state.buffer.view());
    std::memcpy(state.value, &reference, sizeof(reference));
  }
  return Status::Ok();
}

}  // namespace helios::expr

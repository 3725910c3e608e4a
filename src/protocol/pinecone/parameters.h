#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "common/types/value.h"
#include "query/session/placeholders.h"

namespace helios::protocol::pinecone {

inline constexpr Oid kRealArrayOid = 1021;

// The parameters of a statement that is being written. Each call adds one, and gives the text that
// stands for it: "$1", "$2". Texts must be valid UTF-8, and jsonb canonical.
//
// Thread safety: as a value type.
class Parameters {
 public:
  Parameters() = default;
  // For a statement that names the table or the columns of an index: see Index::names.
  explicit Parameters(compute::Placeholders names) : placeholders_(std::move(names)) {}

  // No parameter: the planner sees the text, as an index on an expression needs it.
  std::string Constant(std::string_view text) { return placeholders_.AddConstant(text); }
  std::string Add(Value value);
  std::string Text(std::string text) { return Add(Value::Text(std::move(text))); }
  std::string Integer(int64_t number) { return Add(Value::Int8(number)); }
  std::string Jsonb(std::string json);
  std::string Texts(std::span<const std::string> texts);
  std::string Jsonbs(std::span<const std::string> jsons);
  // These three are NULL without elements. Requires: finite floats.
  std::string Dense(std::span<const float> values);        // vector
  std::string Indices(std::span<const uint32_t> indices);  // bigint[]
  std::string Reals(std::span<const float> values);        // real[]

  const compute::Placeholders& placeholders() const { return placeholders_; }
  const std::vector<Value>& values() const& { return values_; }
  std::vector<Value> values() && { return std::move(values_); }

 private:
  compute::Placeholders placeholders_;
  std::vector<Value> values_;
};

}  // namespace helios::protocol::pinecone

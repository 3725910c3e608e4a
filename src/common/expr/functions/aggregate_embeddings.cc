// avg() and sum() of vector and halfvec: a sum for each dimension.

#include <cmath>

#include "common/expr/internal/aggregate.h"
#include "common/expr/kernel/families.h"
#include "common/types/embedding.h"

namespace helios::expr {
namespace {

struct SumState {
  double* sums = nullptr;  // In the call's arena.
  uint32_t dimension_count = 0;
  int64_t count = 0;
};

// What keeps the two aggregates apart: avg() adds in double precision and tells wrong dimensions as
// a typmod does, sum() adds as the operator + does.
template <Oid kType, bool kAverage>
struct EmbeddingSum {
  using State = SumState;

  static Status AddSums(AggregateCall& call, const double* sums, uint32_t dimension_count,
                        int64_t count, State& state) {
    if (state.count == 0) {
      state.sums = reinterpret_cast<double*>(call.arena.Allocate(dimension_count * sizeof(double)));
      state.dimension_count = dimension_count;
      std::fill_n(state.sums, dimension_count, 0.0);
    }
    if (state.dimension_count != dimension_count) {
      return kAverage ? Error(ErrorCode::kDataException)
                            .Message("expected {} dimensions, not {}", state.dimension_count,
                                     dimension_count)
                            .ToStatus()
                      : Error(ErrorCode::kDataException)
                            .Message("different {} dimensions {} and {}", FindType(kType)->name,
                                     state.dimension_count, dimension_count)
                            .ToStatus();
    }
    for (uint32_t at = 0; at < dimension_count; ++at) {
      double sum = state.sums[at] + sums[at];
      if (!kAverage) sum = Narrow(sum);
      if (std::isinf(sum)) {
        return Error(ErrorCode::kNumericOutOfRange).Message("value out of range: overflow");
      }
      state.sums[at] = sum;
    }
    state.count += count;
    return Status::Ok();
  }

  static Status Update(AggregateCall& call, Arguments arguments, size_t row_count,
                       uint8_t* const* states) {
    std::vector<double> elements;
    for (size_t row = 0; row < row_count; ++row) {
      const std::vector<float> floats = EmbeddingFloats(kType, arguments[0]->View(row));
      elements.assign(floats.begin(), floats.end());
      HELIOS_TRY(AddSums(call, elements.data(), static_cast<uint32_t>(elements.size()), 1,
                         StateOf<State>(states[row])));
    }
    return Status::Ok();
  }

  static Status Combine(AggregateCall& call, const uint8_t* source, uint8_t* target) {
    const State& from = StateOf<State>(source);
    if (from.count == 0) return Status::Ok();
    return AddSums(call, from.sums, from.dimension_count, from.count, StateOf<State>(target));
  }

  static Result<std::optional<std::string>> Finish(AggregateCall&, const State& state) {
    if (state.count == 0) return std::optional<std::string>();
    std::vector<float> elements(state.dimension_count);
    for (uint32_t at = 0; at < state.dimension_count; ++at) {
      elements[at] = static_cast<float>(kAverage ? state.sums[at] / static_cast<double>(state.count)
                                                 : state.sums[at]);
    }
    HELIOS_TRY(std::string value, MakeEmbedding(kType, elements));
    return std::optional(std::move(value));
  }

  static void Serialize(const uint8_t* bytes, std::string* out) {
    const State& state = StateOf<State>(bytes);
    AppendLittleEndian(out, state.count);
    if (state.count == 0) return;
    out->append(reinterpret_cast<const char*>(state.sums), state.dimension_count * sizeof(double));
  }
  static Status Deserialize(AggregateCall& call, std::string_view bytes, uint8_t* target) {
    if (bytes.size() % sizeof(double) != 0 || bytes.empty()) {
      return Error(ErrorCode::kDataCorrupted)
          .Message("a spilled aggregate state has the wrong size");
    }
    State& state = StateOf<State>(target);
    state.count = LoadLittleEndian<int64_t>(bytes.data());
    bytes.remove_prefix(sizeof(int64_t));
    state.dimension_count = static_cast<uint32_t>(bytes.size() / sizeof(double));
    state.sums = reinterpret_cast<double*>(call.arena.Allocate(bytes.size()));
    std::memcpy(state.sums, bytes.data(), bytes.size());
    return Status::Ok();
  }

 private:
  static double Narrow(double sum) {
    const auto single = static_cast<float>(sum);
    return kType == type_oid::kHalfvec ? ann::FromHalf(ann::ToHalf(single)) : single;
  }
};

template <Oid kType, bool kAverage>
AggregateFunction MakeSum() {
  using Sum = EmbeddingSum<kType, kAverage>;
  AggregateFunction function;
  function.state_bytes = sizeof(SumState);
  function.init = InitState<SumState>;
  function.update = Sum::Update;
  function.combine = Sum::Combine;
  function.finalize = FinalizeEach<Sum>;
  function.serialize = Sum::Serialize;
  function.deserialize = Sum::Deserialize;
  return function;
}

}  // namespace

std::span<const AggregateEntry> EmbeddingAggregates() {
  static const AggregateEntry kEntries[] = {
      {"avg", "11000", MakeSum<type_oid::kVector, true>()},
      {"avg", "11002", MakeSum<type_oid::kHalfvec, true>()},
      {"sum", "11000", MakeSum<type_oid::kVector, false>()},
      {"sum", "11002", MakeSum<type_oid::kHalfvec, false>()},
  };
  return kEntries;
}

}  // namespace helios::expr

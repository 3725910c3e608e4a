#pragma once

#include "storage/ann/internal/centered_codes.h"
#include "storage/ann/internal/chunked_rows.h"
#include "storage/ann/internal/rotation.h"

namespace helios::ann::internal {

// One bit for each element (RaBitQ: Gao, Long 2024). The difference d of a vector from its center
// is turned by a random rotation, and the sign s of each element is kept. For any turned query p
//
//   <d, p> is estimated by r * sum(s * p), r = |d|^2 / sum(|d_i|),
//
// without bias. The standard deviation of the error is |d| * |p| * sqrt(1/a^2 - 1) / sqrt(n - 1),
// with a the cosine of the angle between d and s. The query is taken relative to the mean of the
// centers. It has kPlaneCount bits for each element, so sum(s * p) is a count of bits; the error
// includes what that costs. The code also keeps what the center and the vector contribute alone.
class RabitqCodes final : public CenteredCodes {
 public:
  // Requires: HasCodes(shape, metric).
  RabitqCodes(VectorShape shape, Metric metric, uint64_t seed);

  void Grow(uint32_t ordinal_count) override { rows_.Grow(ordinal_count); }
  // The query is what the code stands for, put together again.
  void PrepareStored(uint32_t ordinal, CodeQuery* query) const override;
  void Rank(const CodeQuery& query, std::span<const uint32_t> ordinals,
            std::span<float> ranks) const override;
  // With each rank the standard deviation of its error; what overflows is infinite or no number.
  // Requires: errors.size() >= ordinals.size().
  void RankWithErrors(const CodeQuery& query, std::span<const uint32_t> ordinals,
                      std::span<float> ranks, std::span<float> errors) const;
  // For codes that the caller keeps, aligned as words are.
  size_t code_bytes() const { return sizeof(Row) + word_count_ * sizeof(uint64_t); }
  void EncodeInto(std::span<const float> elements, uint32_t center, char* code) const;
  void RankCodes(const CodeQuery& query, uint32_t center, std::span<const char* const> codes,
                 std::span<float> ranks, std::span<float> errors) const;

  void SetPrefetchDistance(size_t ordinal_count) override { prefetch_distance_ = ordinal_count; }
  size_t prefetch_distance() const override { return prefetch_distance_; }
  std::vector<ChunkedRows*> arrays() override { return {&rows_}; }
  std::optional<size_t> FindBadArray(uint32_t ordinal) const override;
  size_t memory_bytes() const override { return rows_.memory_bytes(); }

 private:
  struct Row {
    float rank = 0;
    float factor = 0;  // Of the count of bits.
    float error = 0;   // For a query at distance 1 from the center.
    uint16_t center = 0;
    uint16_t bit_count = 0;
    // Then the words.
  };
  static_assert(sizeof(Row) == 16);

  void TrainCodes(std::span<const VectorRef>) override {}
  std::span<const float> TrainedCodes() const override { return {}; }
  bool SetTrainedCodes(std::span<const float> floats) override { return floats.empty(); }
  void EncodeElements(uint32_t ordinal, std::span<const float> elements, uint32_t center) override;
  void PrepareElements(std::span<const float> elements, CodeQuery* query) const override;
  const uint64_t* WordsOf(uint32_t ordinal) const {
    return reinterpret_cast<const uint64_t*>(rows_.Row(ordinal) + sizeof(Row));
  }
  template <bool kWithErrors>
  void RankAll(const CodeQuery& query, std::span<const uint32_t> ordinals, std::span<float> ranks,
               std::span<float> errors) const;

  const Kernels& kernels_;
  const Rotation rotation_;
  const size_t word_count_;
  const size_t plane_words_;
  size_t prefetch_distance_ = 8;
  ChunkedRows rows_;
};

}  // namespace helios::ann::internal

#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "common/base/codec.h"
#include "common/base/status.h"
#include "common/types/vector.h"
#include "storage/column/internal/byte_section.h"

namespace helios::column {

// At rest: docs/formats/segment.md, "Integers".
enum class IntegerForm : uint8_t {
  kPacked = 0,   // Bit-packed differences from a base, or from the value before.
  kVarints = 1,  // Few values.
  kRuns = 2,     // Values and how often each repeats.
  kPlanes = 3,   // Made for ZSTD: first all lowest bytes, then all second ones, and so on.
  kDigits = 4,   // Made for ZSTD: several values of a small range in each byte.
};

// A list of 64-bit integers, encoded. It is what most of a page consists of: values, codes of a
// dictionary, lengths of strings.
//
// Values are read in vectors of kVectorRowsMax: a range lies in one of them. Everything that could
// be wrong with the bytes is found by Open.
//
// Thread safety: readers from any thread. Lifetime: needs nothing of what it was opened with.
class IntegerStream {
 public:
  // Reads a stream of `count` values. `owner` keeps the bytes alive. XX001 when it is damaged.
  static Result<IntegerStream> Open(ByteReader* from, uint32_t count, SectionReader* sections,
                                    const std::shared_ptr<const void>& owner);

  uint32_t count() const { return count_; }

  // The values modulo 2^bits of T, an unsigned type. `out` has room for kVectorRowsMax.
  template <typename T>
  void Read(uint32_t first, size_t value_count, T* out) const;
  // The chosen ones of them, by their distance from `first`. Requires: an ascending selection.
  template <typename T>
  void Read(uint32_t first, const Selection& selection, T* out) const;
  int64_t At(uint32_t index) const;
  // The value that all in the range have, if that is known without decoding them.
  std::optional<int64_t> ConstantIn(uint32_t first, size_t value_count) const;

 private:
  struct PackedVector {
    uint64_t base = 0;  // Of delta coding: what comes before the first value.
    uint64_t step = 0;  // Of delta coding: the least difference.
    size_t offset = 0;
    uint8_t width = 0;
    bool is_delta = false;
  };

  Status OpenPacked(ByteReader* from, SectionReader* sections,
                    const std::shared_ptr<const void>& owner);
  Status OpenVarints(ByteReader* from);
  Status OpenRuns(ByteReader* from, SectionReader* sections,
                  const std::shared_ptr<const void>& owner);
  Status OpenForZstd(IntegerForm form, ByteReader* from, SectionReader* sections);
  template <typename T>
  void ReadPacked(uint32_t first, size_t value_count, T* out) const;
  template <typename T>
  void ReadRuns(uint32_t first, size_t value_count, T* out) const;
  template <typename T>
  void ReadChosenRuns(uint32_t first, const Selection& selection, T* out) const;
  size_t RunOf(uint32_t index) const;

  IntegerForm form_ = IntegerForm::kPacked;
  uint32_t count_ = 0;
  std::vector<PackedVector> vectors_;  // Of kPacked.
  Section packed_;
  std::vector<uint32_t> run_ends_;  // Of kRuns; values_ has the value of each run.
  std::vector<int64_t> values_;     // Of the other forms: all values.
};

}  // namespace helios::column

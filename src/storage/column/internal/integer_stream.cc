#include "storage/column/internal/integer_stream.h"

#include <algorithm>
#include <cstring>

#include "common/base/check.h"
#include "storage/column/internal/bit_packing.h"
#include "storage/column/internal/integer_format.h"

namespace helios::column {

Result<IntegerStream> IntegerStream::Open(ByteReader* from, uint32_t count, SectionReader* sections,
                                          const std::shared_ptr<const void>& owner) {
  IntegerStream stream;
  stream.count_ = count;
  HELIOS_TRY(const uint8_t form, from->LittleEndian<uint8_t>());
  stream.form_ = static_cast<IntegerForm>(form);
  switch (stream.form_) {
    case IntegerForm::kPacked:
      HELIOS_TRY(stream.OpenPacked(from, sections, owner));
      return stream;
    case IntegerForm::kVarints:
      HELIOS_TRY(stream.OpenVarints(from));
      return stream;
    case IntegerForm::kRuns:
      HELIOS_TRY(stream.OpenRuns(from, sections, owner));
      return stream;
    case IntegerForm::kPlanes:
    case IntegerForm::kDigits:
      HELIOS_TRY(stream.OpenForZstd(stream.form_, from, sections));
      return stream;
  }
  return DamagedPage("unknown form of integers");
}

Status IntegerStream::OpenPacked(ByteReader* from, SectionReader* sections,
                                 const std::shared_ptr<const void>& owner) {
  size_t offset = 0;
  for (uint32_t first = 0; first < count_; first += kVectorRowsMax) {
    const size_t value_count = std::min<size_t>(count_ - first, kVectorRowsMax);
    HELIOS_TRY(const uint8_t head, from->LittleEndian<uint8_t>());
    PackedVector vector;
    vector.offset = offset;
    vector.width = head & ~kDeltaBit;
    vector.is_delta = (head & kDeltaBit) != 0;
    if (vector.width > 64) return DamagedPage("width of packed integers");
    HELIOS_TRY(const uint64_t base, from->Varint());
    vector.base = FromZigzag(base);
    if (vector.is_delta) {
      HELIOS_TRY(const uint64_t step, from->Varint());
      vector.step = FromZigzag(step);
    }
    vectors_.push_back(vector);
    offset += PackedBytes(vector.width, value_count);
  }
  HELIOS_TRY(packed_, sections->Read(from, owner, offset));
  return Status::Ok();
}

Status IntegerStream::OpenVarints(ByteReader* from) {
  if (count_ > from->rest().size()) return DamagedPage("too few integers");
  values_.reserve(count_);
  for (uint32_t index = 0; index < count_; ++index) {
    HELIOS_TRY(const uint64_t value, from->Varint());
    values_.push_back(static_cast<int64_t>(FromZigzag(value)));
  }
  return Status::Ok();
}

Status IntegerStream::OpenRuns(ByteReader* from, SectionReader* sections,
                               const std::shared_ptr<const void>& owner) {
  HELIOS_TRY(const uint64_t run_count, from->Varint());
  if (run_count == 0 || run_count > count_) return DamagedPage("number of runs");
  const auto runs = static_cast<uint32_t>(run_count);
  // Runs of runs would let a few bytes recurse without end.
  const auto open_part = [&]() -> Result<IntegerStream> {
    if (from->empty() || from->rest()[0] == static_cast<char>(IntegerForm::kRuns)) {
      return DamagedPage("runs of runs");
    }
    return Open(from, runs, sections, owner);
  };
  HELIOS_TRY(const IntegerStream values, open_part());
  HELIOS_TRY(const IntegerStream lengths, open_part());
  values_.resize(run_count);
  run_ends_.resize(run_count);
  uint64_t scratch[kVectorRowsMax];
  uint64_t end = 0;
  for (uint32_t first = 0; first < runs; first += kVectorRowsMax) {
    const size_t part = std::min<size_t>(runs - first, kVectorRowsMax);
    values.Read(first, part, scratch);
    std::memcpy(values_.data() + first, scratch, part * sizeof(uint64_t));
    lengths.Read(first, part, scratch);
    bool are_possible = true;
    uint32_t* const ends = run_ends_.data() + first;
    const uint64_t length_max = count_;
    for (size_t index = 0; index < part; ++index) {
      are_possible &= scratch[index] - 1 < length_max;
      end += scratch[index];
      ends[index] = static_cast<uint32_t>(end);
    }
    if (!are_possible || end > count_) return DamagedPage("length of a run");
  }
  if (end != count_) return DamagedPage("too few runs");
  return Status::Ok();
}

namespace {

// Adds the planes of `count` values up; each section is one plane.
Status ReadPlanes(ByteReader* from, SectionReader* sections, uint32_t plane_count,
                  std::vector<int64_t>* values) {
  if (plane_count > sizeof(uint64_t)) return DamagedPage("number of planes");
  for (uint32_t plane = 0; plane < plane_count; ++plane) {
    HELIOS_TRY(const Section section, sections->Read(from, nullptr, values->size()));
    const char* const bytes = section.bytes.data();
    int64_t* const to = values->data();
    for (size_t index = 0; index < values->size(); ++index) {
      to[index] |= static_cast<int64_t>(static_cast<uint64_t>(static_cast<uint8_t>(bytes[index]))
                                        << (8 * plane));
    }
  }
  return Status::Ok();
}

Status ReadDigits(ByteReader* from, SectionReader* sections, uint32_t radix,
                  std::vector<int64_t>* values) {
  if (radix < kRadixMin || radix > kRadixMax) return DamagedPage("radix");
  const size_t digits = DigitsInByte(radix);
  const size_t byte_count = (values->size() + digits - 1) / digits;
  HELIOS_TRY(const Section section, sections->Read(from, nullptr, byte_count));
  // All digits of each byte, looked up instead of divided.
  uint8_t table[256][kDigitsInByteMax];
  for (uint32_t byte = 0; byte < 256; ++byte) {
    uint32_t rest = byte;
    for (size_t digit = 0; digit < digits; ++digit) {
      table[byte][digit] = static_cast<uint8_t>(rest % radix);
      rest /= radix;
    }
  }
  int64_t* to = values->data();
  int64_t* const end = to + values->size();
  for (const char byte : section.bytes) {
    const uint8_t* const entry = table[static_cast<uint8_t>(byte)];
    for (size_t digit = 0; digit < digits && to < end; ++digit) *to++ = entry[digit];
  }
  return Status::Ok();
}

}  // namespace

Status IntegerStream::OpenForZstd(IntegerForm form, ByteReader* from, SectionReader* sections) {
  HELIOS_TRY(const uint8_t is_delta, from->LittleEndian<uint8_t>());
  HELIOS_TRY(const uint64_t base, from->Varint());
  HELIOS_TRY(const uint8_t parameter, from->LittleEndian<uint8_t>());
  values_.assign(count_, 0);
  if (form == IntegerForm::kPlanes) {
    HELIOS_TRY(ReadPlanes(from, sections, parameter, &values_));
  } else {
    HELIOS_TRY(ReadDigits(from, sections, parameter, &values_));
  }
  uint64_t value = FromZigzag(base);
  if (is_delta == 0) {
    for (int64_t& one : values_) one = static_cast<int64_t>(static_cast<uint64_t>(one) + value);
    return Status::Ok();
  }
  for (int64_t& one : values_) {
    value += FromZigzag(static_cast<uint64_t>(one));
    one = static_cast<int64_t>(value);
  }
  return Status::Ok();
}

template <typename T>
void IntegerStream::ReadPacked(uint32_t first, size_t value_count, T* out) const {
  const PackedVector& vector = vectors_[first / kVectorRowsMax];
  const char* const packed = packed_.bytes.data() + vector.offset;
  const size_t skipped = first % kVectorRowsMax;
  if (skipped != 0) {
    T whole[kVectorRowsMax];
    ReadPacked(static_cast<uint32_t>(first - skipped), skipped + value_count, whole);
    std::memcpy(out, whole + skipped, value_count * sizeof(T));
    return;
  }
  if (!vector.is_delta) {
    Unpack(packed, vector.width, value_count, vector.base, out);
    return;
  }
  Unpack(packed, vector.width, value_count, vector.step, out);
  T value = static_cast<T>(vector.base);
  for (size_t index = 0; index < value_count; ++index) {
    value = static_cast<T>(value + out[index]);
    out[index] = value;
  }
}

size_t IntegerStream::RunOf(uint32_t index) const {
  return static_cast<size_t>(std::upper_bound(run_ends_.begin(), run_ends_.end(), index) -
                             run_ends_.begin());
}

template <typename T>
void IntegerStream::ReadRuns(uint32_t first, size_t value_count, T* out) const {
  // The lengths of short runs cannot be predicted. So each run writes this many copies, and the
  // next one overwrites the surplus.
  constexpr size_t kCopies = 8;
  const uint32_t* const run_ends = run_ends_.data();
  const int64_t* const values = values_.data();
  size_t run = RunOf(first);
  for (size_t at = 0; at < value_count; ++run) {
    const size_t run_end = std::min<size_t>(run_ends[run] - first, value_count);
    const auto value = static_cast<T>(values[run]);
    if (run_end - at <= kCopies && at + kCopies <= value_count) [[likely]] {
      for (size_t copy = 0; copy < kCopies; ++copy) out[at + copy] = value;
    } else {
      std::fill(out + at, out + run_end, value);
    }
    at = run_end;
  }
}

// Rows and runs both ascend: the run of a row is mostly near that of the row before.
template <typename T>
void IntegerStream::ReadChosenRuns(uint32_t first, const Selection& selection, T* out) const {
  constexpr size_t kStride = 16;
  const uint32_t* const run_ends = run_ends_.data();
  const size_t run_count = run_ends_.size();
  size_t run = RunOf(first + selection[0]);
  for (const SelectionIndex place : selection) {
    const uint32_t row = first + place;
    while (run + kStride < run_count && run_ends[run + kStride - 1] <= row) run += kStride;
    if (run + kStride < run_count) {
      uint32_t passed_count = 0;
      for (size_t next = 0; next < kStride; ++next) passed_count += run_ends[run + next] <= row;
      run += passed_count;
    } else {
      while (run_ends[run] <= row) ++run;
    }
    *out++ = static_cast<T>(values_[run]);
  }
}

template <typename T>
void IntegerStream::Read(uint32_t first, size_t value_count, T* out) const {
  HELIOS_DCHECK(first % kVectorRowsMax + value_count <= kVectorRowsMax);
  HELIOS_DCHECK(first + value_count <= count_);
  switch (form_) {
    case IntegerForm::kPacked:
      return ReadPacked(first, value_count, out);
    case IntegerForm::kRuns:
      return ReadRuns(first, value_count, out);
    default:
      break;
  }
  const int64_t* const values = values_.data() + first;
  for (size_t index = 0; index < value_count; ++index) out[index] = static_cast<T>(values[index]);
}

template <typename T>
void IntegerStream::Read(uint32_t first, const Selection& selection, T* out) const {
  // Decoding a value alone costs so many times as much as one among its neighbours.
  constexpr size_t kCostOfOne = 10;
  const size_t span = size_t{selection.back()} + 1;
  const bool are_few = selection.size() * kCostOfOne < span;
  if (form_ == IntegerForm::kPacked) {
    const PackedVector& vector = vectors_[first / kVectorRowsMax];
    if (are_few && !vector.is_delta) {
      return UnpackChosen(packed_.bytes.data() + vector.offset, vector.width,
                          first % kVectorRowsMax, selection, vector.base, out);
    }
  } else if (form_ != IntegerForm::kRuns) {
    for (const SelectionIndex place : selection) *out++ = static_cast<T>(values_[first + place]);
    return;
  } else if (are_few) {
    return ReadChosenRuns(first, selection, out);
  }
  T all[kVectorRowsMax];
  Read(first, span, all);
  for (size_t index = 0; index < selection.size(); ++index) out[index] = all[selection[index]];
}

int64_t IntegerStream::At(uint32_t index) const {
  HELIOS_DCHECK(index < count_);
  if (form_ == IntegerForm::kRuns) return values_[RunOf(index)];
  if (form_ != IntegerForm::kPacked) return values_[index];
  const PackedVector& vector = vectors_[index / kVectorRowsMax];
  const size_t in_vector = index % kVectorRowsMax;
  if (vector.is_delta) {
    uint64_t values[kVectorRowsMax];
    ReadPacked(static_cast<uint32_t>(index - in_vector), in_vector + 1, values);
    return static_cast<int64_t>(values[in_vector]);
  }
  const char* const packed = packed_.bytes.data() + vector.offset;
  return static_cast<int64_t>(vector.base + UnpackOne(packed, vector.width, in_vector));
}

std::optional<int64_t> IntegerStream::ConstantIn(uint32_t first, size_t value_count) const {
  if (form_ == IntegerForm::kPacked) {
    const PackedVector& vector = vectors_[first / kVectorRowsMax];
    if (vector.width > 0 || vector.is_delta) return std::nullopt;
    return static_cast<int64_t>(vector.base);
  }
  if (form_ == IntegerForm::kRuns) {
    const size_t run = RunOf(first);
    if (run_ends_[run] < first + value_count) return std::nullopt;
    return values_[run];
  }
  const int64_t value = values_[first];
  const auto begin = values_.begin() + first;
  const bool is_constant = std::all_of(begin, begin + static_cast<int64_t>(value_count),
                                       [&](int64_t other) { return other == value; });
  return is_constant ? std::optional<int64_t>(value) : std::nullopt;
}

template void IntegerStream::Read(uint32_t, size_t, uint8_t*) const;
template void IntegerStream::Read(uint32_t, size_t, uint16_t*) const;
template void IntegerStream::Read(uint32_t, size_t, uint32_t*) const;
template void IntegerStream::Read(uint32_t, size_t, uint64_t*) const;
template void IntegerStream::Read(uint32_t, const Selection&, uint8_t*) const;
template void IntegerStream::Read(uint32_t, const Selection&, uint16_t*) const;
template void IntegerStream::Read(uint32_t, const Selection&, uint32_t*) const;
template void IntegerStream::Read(uint32_t, const Selection&, uint64_t*) const;

}  // namespace helios::column

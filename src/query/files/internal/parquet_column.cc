// A page holds the levels of its values, then the values. A level says how much of the path to a
// value is there: of a list's element, the list, the element's place, and the element itself.
// Values that repeat go into a dictionary page before all others, and their numbers into the pages.
#include "query/files/internal/parquet_column.h"

#include <algorithm>
#include <bit>

#include "common/base/codec.h"
#include "common/types/array.h"
#include "query/files/internal/hybrid_encoding.h"
#include "query/files/internal/page_codecs.h"
#include "query/files/internal/thrift_writer.h"

namespace helios::files {
namespace {

using Physical = ParquetType::Physical;

constexpr size_t kPageBytes = size_t{1} << 20;
constexpr size_t kPageLevels = 20'000;

// Definition levels of lists. Of other columns, 1 is a value.
constexpr uint8_t kEmptyList = 1;
constexpr uint8_t kNullElement = 2;
constexpr uint8_t kElement = 3;

enum : int32_t { kDataPage = 0, kDictionaryPage = 2 };
enum : int32_t { kPlain = 0, kRunLength = 3, kDictionaryCodes = 8 };

void AppendLevels(std::span<const uint8_t> levels, int bit_width, std::string* out) {
  const size_t begin = out->size();
  AppendLittleEndian<uint32_t>(out, 0);
  AppendHybrid(levels, bit_width, out);
  const auto byte_count = static_cast<uint32_t>(out->size() - begin - sizeof(uint32_t));
  std::memcpy(out->data() + begin, &byte_count, sizeof(byte_count));
}

// Bits of the numbers below `count`.
int CodeWidth(size_t count) { return std::max(1, static_cast<int>(std::bit_width(count - 1))); }

std::string PageHeader(int32_t kind, size_t plain_bytes, size_t packed_bytes, size_t value_count,
                       int32_t encoding) {
  std::string bytes;
  ThriftWriter header(&bytes);
  header.Int32(1, kind);
  header.Int32(2, static_cast<int32_t>(plain_bytes));
  header.Int32(3, static_cast<int32_t>(packed_bytes));
  header.BeginStruct(kind == kDataPage ? 5 : 7);
  header.Int32(1, static_cast<int32_t>(value_count));
  header.Int32(2, encoding);
  if (kind == kDataPage) {
    header.Int32(3, kRunLength);
    header.Int32(4, kRunLength);
  }
  header.EndStruct();
  header.EndStruct();
  return bytes;
}

// Packs pages and keeps count.
class PageSink {
 public:
  PageSink(ParquetCodec codec, const ParquetWriter::Emit& emit, ColumnChunk* chunk)
      : codec_(codec), emit_(emit), chunk_(chunk) {}

  Status Write(int32_t kind, const std::string& page, size_t value_count, int32_t encoding) {
    if (page.size() > INT32_MAX) {
      return Error(ErrorCode::kProgramLimitExceeded)
          .Message("a page of a Parquet file cannot have more than 2 GB");
    }
    packed_.clear();
    const bool is_packed = PackPage(codec_, page, &packed_);
    const std::string& body = is_packed ? packed_ : page;
    const std::string header = PageHeader(kind, page.size(), body.size(), value_count, encoding);
    chunk_->plain_bytes += header.size() + page.size();
    chunk_->packed_bytes += header.size() + body.size();
    HELIOS_TRY(emit_(header));
    return emit_(body);
  }

 private:
  const ParquetCodec codec_;
  const ParquetWriter::Emit& emit_;
  ColumnChunk* const chunk_;
  std::string packed_;
};

}  // namespace

ColumnWriter::ColumnWriter(const Column& column, const ParquetType& type, const TypeLookup* lookup)
    : type_(type), converter_(column.name, type_, lookup), bounds_(type_) {}

Status ColumnWriter::Add(const Vector& values, size_t row_count) {
  for (size_t row = 0; row < row_count; ++row) {
    if (values.IsNull(row)) {
      AddLevel(0);
      ++null_count_;
    } else if (type_.is_list) {
      HELIOS_TRY(AddList(values, row));
    } else {
      AddLevel(1);
      HELIOS_TRY(AddValue(values, row));
    }
  }
  const PageEnd last = pages_.empty() ? PageEnd() : pages_.back();
  if (plain_.size() - last.byte >= kPageBytes || definitions_.size() - last.level >= kPageLevels) {
    EndPage();
  }
  return Status::Ok();
}

Status ColumnWriter::AddList(const Vector& values, size_t row) {
  const ArrayReader array(values.View(row));
  if (array.dimension_count() > 1) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("an array of {} dimensions cannot be written to a Parquet file",
                 array.dimension_count())
        .Hint("Cast the column to text, or use to_jsonb().");
  }
  if (array.size() == 0) AddLevel(kEmptyList);
  Vector elements(type_.value_type, type_.value_physical);
  for (uint32_t begin = 0; begin < array.size(); begin += kVectorRowsMax) {
    const uint32_t end = std::min<uint32_t>(begin + kVectorRowsMax, array.size());
    for (uint32_t i = begin; i < end; ++i) {
      array.Load(i, &elements, i - begin);
      const uint8_t repetition = i == 0 ? 0 : 1;
      AddLevel(array.IsNull(i) ? kNullElement : kElement, repetition);
      if (!array.IsNull(i)) HELIOS_TRY(AddValue(elements, i - begin));
    }
  }
  return Status::Ok();
}

void ColumnWriter::AddLevel(uint8_t definition, uint8_t repetition) {
  definitions_.push_back(definition);
  if (type_.is_list) repetitions_.push_back(repetition);
}

Status ColumnWriter::AddValue(const Vector& values, size_t row) {
  if (!type_.has_open_scale) return Store(values, row);
  unscaled_.emplace_back(values.View(row));
  unscaled_bytes_ += sizeof(std::string) + values.View(row).size();
  return Status::Ok();
}

Status ColumnWriter::Store(const Vector& values, size_t row) {
  HELIOS_TRY(converter_.Convert(values, row));
  const std::string_view value = converter_.value();
  bounds_.Add(value);
  if (type_.physical == Physical::kBytes) {
    AppendLittleEndian(&plain_, static_cast<uint32_t>(value.size()));
  }
  plain_.append(value);
  ++value_count_;
  uint32_t code;
  if (type_.physical != Physical::kBool && dictionary_.Add(value, &code)) codes_.push_back(code);
  return Status::Ok();
}

// The largest one of the numbers so far, as far as their digits before the point leave room. Pages
// end between chunks of rows, so these numbers have one page.
Status ColumnWriter::ChooseScale() {
  int32_t integer_digits = 0;
  for (const std::string& number : unscaled_) {
    const Numeric value = Numeric::Decode(number);
    if (!value.is_finite()) continue;
    const auto digits = static_cast<int32_t>(value.CoefficientDigits().size());
    type_.scale = std::max(type_.scale, value.scale());
    integer_digits = std::max(integer_digits, digits - value.scale());
  }
  type_.scale = std::clamp(type_.precision - integer_digits, 0, type_.scale);
  type_.has_open_scale = false;
  pages_.clear();
  Vector numbers(type_.value_type);
  for (const std::string& number : std::exchange(unscaled_, {})) {
    numbers.Set(0, StringRef(number));
    HELIOS_TRY(Store(numbers, 0));
  }
  unscaled_bytes_ = 0;
  return Status::Ok();
}

size_t ColumnWriter::byte_count() const {
  return plain_.size() + definitions_.size() + repetitions_.size() +
         codes_.size() * sizeof(uint32_t) + unscaled_bytes_;
}

void ColumnWriter::EndPage() {
  const PageEnd end{definitions_.size(), value_count_, plain_.size()};
  if (pages_.empty() ? end.level > 0 : end.level > pages_.back().level) pages_.push_back(end);
}

bool ColumnWriter::UsesDictionary() const {
  if (dictionary_.is_full() || dictionary_.size() == 0) return false;
  const size_t code_bytes = value_count_ * static_cast<size_t>(CodeWidth(dictionary_.size())) / 8;
  const size_t value_bytes = plain_.size() / value_count_;  // On average.
  return code_bytes + dictionary_.size() * value_bytes < plain_.size();
}

void ColumnWriter::AppendPage(const PageEnd& begin, const PageEnd& end, bool uses_dictionary,
                              std::string* out) const {
  const size_t level_count = end.level - begin.level;
  if (type_.is_list) {
    AppendLevels(std::span(repetitions_).subspan(begin.level, level_count), 1, out);
  }
  AppendLevels(std::span(definitions_).subspan(begin.level, level_count), type_.is_list ? 2 : 1,
               out);
  if (uses_dictionary) {
    const int width = CodeWidth(dictionary_.size());
    out->push_back(static_cast<char>(width));
    AppendHybrid(std::span(codes_).subspan(begin.value, end.value - begin.value), width, out);
    return;
  }
  const std::string_view values =
      std::string_view(plain_).substr(begin.byte, end.byte - begin.byte);
  if (type_.physical != Physical::kBool) {
    out->append(values);
    return;
  }
  for (size_t i = 0; i < values.size(); ++i) {
    if (i % 8 == 0) out->push_back(0);
    out->back() = static_cast<char>(out->back() | values[i] << (i % 8));
  }
}

Result<ColumnChunk> ColumnWriter::Finish(ParquetCodec codec, uint64_t offset,
                                         const ParquetWriter::Emit& emit) {
  if (type_.has_open_scale && !unscaled_.empty()) HELIOS_TRY(ChooseScale());
  EndPage();
  ColumnChunk chunk;
  PageSink sink(codec, emit, &chunk);
  const bool uses_dictionary = UsesDictionary();
  std::string page;
  if (uses_dictionary) {
    chunk.dictionary_offset = offset;
    for (size_t code = 0; code < dictionary_.size(); ++code) {
      const std::string_view value = dictionary_.Value(code);
      if (type_.physical == Physical::kBytes) {
        AppendLittleEndian(&page, static_cast<uint32_t>(value.size()));
      }
      page.append(value);
    }
    HELIOS_TRY(sink.Write(kDictionaryPage, page, dictionary_.size(), kPlain));
  }
  chunk.data_offset = offset + chunk.packed_bytes;
  PageEnd begin;
  for (const PageEnd& end : pages_) {
    page.clear();
    AppendPage(begin, end, uses_dictionary, &page);
    HELIOS_TRY(sink.Write(kDataPage, page, end.level - begin.level,
                          uses_dictionary ? kDictionaryCodes : kPlain));
    begin = end;
  }
  chunk.value_count = definitions_.size();
  chunk.null_count = null_count_;
  if (!bounds_.is_unknown()) {
    chunk.least = bounds_.least();
    chunk.greatest = bounds_.greatest();
  }
  Clear();
  return chunk;
}

void ColumnWriter::Clear() {
  bounds_.Clear();
  definitions_.clear();
  repetitions_.clear();
  null_count_ = 0;
  plain_.clear();
  value_count_ = 0;
  dictionary_.Clear();
  codes_.clear();
  pages_.clear();
}

}  // namespace helios::files

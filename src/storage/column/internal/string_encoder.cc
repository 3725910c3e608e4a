#include "storage/column/internal/string_encoder.h"

#include <algorithm>

#include "storage/column/internal/integer_encoder.h"
#include "storage/column/internal/string_list.h"

namespace helios::column {
namespace {

// Shorter lists do not pay for a symbol table.
constexpr size_t kSymbolsBytesMin = 8192;
// How much worse than its first unit a later one may do before a new table is made.
constexpr double kWorseMax = 1.05;

std::string BytesOf(std::span<const StringRef> strings, size_t plain_bytes) {
  std::string bytes;
  bytes.reserve(plain_bytes);
  for (const StringRef& string : strings) bytes.append(string.view());
  return bytes;
}

// Everything but the bytes themselves and the table. `lengths` are those of the stored strings.
std::string EncodeHead(StringForm form, std::span<const StringRef> strings,
                       std::span<const int64_t> lengths, SectionWriter* sections) {
  std::string head(1, static_cast<char>(form));
  EncodeIntegers(lengths, sections, &head);
  for (size_t first = 0; first < strings.size(); first += kVectorRowsMax) {
    uint64_t stored_bytes = 0;
    uint64_t plain_bytes = 0;
    for (size_t index = first; index < std::min(first + kVectorRowsMax, strings.size()); ++index) {
      stored_bytes += static_cast<uint64_t>(lengths[index]);
      plain_bytes += strings[index].size();
    }
    AppendVarint(&head, stored_bytes);
    if (form == StringForm::kSymbols) AppendVarint(&head, plain_bytes);
  }
  return head;
}

}  // namespace

StringEncoder::Coded StringEncoder::EncodeWithSymbols(std::span<const StringRef> strings,
                                                      size_t plain_bytes) {
  Coded coded;
  coded.bytes.resize(2 * plain_bytes);
  coded.lengths.reserve(strings.size());
  char* to = coded.bytes.data();
  for (const StringRef& string : strings) {
    char* const end = symbols_->Encode(string.view(), to);
    coded.lengths.push_back(end - to);
    to = end;
  }
  coded.bytes.resize(static_cast<size_t>(to - coded.bytes.data()));
  return coded;
}

StringEncoder::Coded StringEncoder::TrySymbols(std::span<const StringRef> strings,
                                               size_t plain_bytes) {
  const auto ratio_of = [&](const Coded& coded) {
    return static_cast<double>(coded.bytes.size()) / static_cast<double>(plain_bytes);
  };
  if (symbols_.has_value()) {
    Coded coded = EncodeWithSymbols(strings, plain_bytes);
    if (ratio_of(coded) <= ratio_ * kWorseMax) return coded;
  }
  symbols_ = SymbolEncoder::Train(strings);
  Coded coded = EncodeWithSymbols(strings, plain_bytes);
  ratio_ = ratio_of(coded);
  return coded;
}

void StringEncoder::Encode(std::span<const StringRef> strings, SectionWriter* sections,
                           std::string* out) {
  std::vector<int64_t> lengths;
  lengths.reserve(strings.size());
  size_t plain_bytes = 0;
  for (const StringRef& string : strings) {
    lengths.push_back(string.size());
    plain_bytes += string.size();
  }
  // ZSTD finds more in plain text than in codes.
  std::string with_symbols;
  if (!sections->uses_zstd() && plain_bytes >= kSymbolsBytesMin) {
    const Coded coded = TrySymbols(strings, plain_bytes);
    // Long strings are read without a copy if they are plain: codes have to earn that.
    if (coded.bytes.size() < plain_bytes / 5 * 4) {
      with_symbols = EncodeHead(StringForm::kSymbols, strings, coded.lengths, sections);
      symbols_->AppendTo(&with_symbols);
      sections->Append(coded.bytes, &with_symbols);
      if (sections->mode() == CompressionMode::kQueryLow) {
        *out += with_symbols;
        return;
      }
    }
  }
  std::string plain = EncodeHead(StringForm::kPlain, strings, lengths, sections);
  sections->Append(BytesOf(strings, plain_bytes), &plain);
  const bool is_plain = with_symbols.empty() || plain.size() <= with_symbols.size();
  *out += is_plain ? plain : with_symbols;
}

}  // namespace helios::column

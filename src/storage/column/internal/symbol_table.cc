// Training starts from single bytes and improves the table in some generations. Each one encodes a
// sample with the present symbols, counts how often each occurs, and how often each follows each,
// and keeps the symbols and pairs of symbols that cover most bytes.
//
// The published encoder finds symbols by a hash of three bytes and keeps one symbol for each hash.
// Here a bucket holds all symbols that begin with the same two bytes. That costs some comparisons
// and finds the longest match always.

#include "storage/column/internal/symbol_table.h"

#include <algorithm>
#include <cstring>
#include <unordered_map>

#include "common/base/check.h"

namespace helios::column {
namespace {

constexpr int kGenerations = 5;
constexpr size_t kSampleBytes = 16384;
// Bytes taken of one string at most, so that a long one does not stand for all.
constexpr size_t kSampleStringBytes = 256;

uint64_t LoadTail(const char* from, size_t length) {
  uint64_t word = 0;
  std::memcpy(&word, from, length);
  return word;
}

uint64_t LoadUpTo8(const char* from, size_t length) {
  if (length < kSymbolBytesMax) return LoadTail(from, length);
  uint64_t word;
  std::memcpy(&word, from, sizeof(word));
  return word;
}

// Strings from all over the list.
std::vector<std::string_view> TakeSample(std::span<const StringRef> strings) {
  size_t byte_count = 0;
  for (const StringRef& string : strings) {
    byte_count += std::min<size_t>(string.size(), kSampleStringBytes);
  }
  const size_t step = std::max<size_t>(byte_count / kSampleBytes, 1);
  std::vector<std::string_view> sample;
  for (size_t index = 0; index < strings.size(); index += step) {
    const std::string_view text = strings[index].view().substr(0, kSampleStringBytes);
    if (!text.empty()) sample.push_back(text);
  }
  return sample;
}

}  // namespace

SymbolEncoder::SymbolEncoder(std::vector<Symbol> symbols) : symbols_(std::move(symbols)) {
  HELIOS_DCHECK(symbols_.size() <= kSymbolsMax);
  code_of_byte_.fill(kNoCode);
  std::vector<uint8_t> codes;
  for (size_t code = 0; code < symbols_.size(); ++code) {
    if (symbols_[code].length == 1) {
      code_of_byte_[symbols_[code].bytes] = static_cast<uint16_t>(code);
    } else {
      codes.push_back(static_cast<uint8_t>(code));
    }
  }
  std::sort(codes.begin(), codes.end(), [&](uint8_t left, uint8_t right) {
    const Symbol& a = symbols_[left];
    const Symbol& b = symbols_[right];
    const size_t bucket_a = BucketOf(a.bytes);
    const size_t bucket_b = BucketOf(b.bytes);
    return bucket_a != bucket_b ? bucket_a < bucket_b : a.length > b.length;
  });
  std::ranges::transform(codes, by_bucket_.begin(), [this](uint8_t code) {
    const Symbol& symbol = symbols_[code];
    return CodedSymbol{symbol.bytes, code, static_cast<uint8_t>(symbol.length),
                       static_cast<uint8_t>(64 - 8 * symbol.length)};
  });
  size_t at = 0;
  for (size_t bucket = 0; bucket <= kBucketCount; ++bucket) {
    while (at < codes.size() && BucketOf(symbols_[codes[at]].bytes) < bucket) {
      ++at;
    }
    bucket_begins_[bucket] = static_cast<uint16_t>(at);
  }
}

[[gnu::always_inline]] inline SymbolEncoder::CodedSymbol SymbolEncoder::Match(uint64_t word,
                                                                              size_t length) const {
  const size_t bucket = BucketOf(word);
  for (size_t at = bucket_begins_[bucket]; at < bucket_begins_[bucket + 1]; ++at) {
    const CodedSymbol& symbol = by_bucket_[at];
    if ((word ^ symbol.bytes) << symbol.unused_bits == 0 && symbol.length <= length) return symbol;
  }
  return {word & 0xff, code_of_byte_[word & 0xff], 1, 56};
}

char* SymbolEncoder::Encode(std::string_view text, char* out) const {
  const char* at = text.data();
  const char* const end = at + text.size();
  const size_t tail_bytes = std::min(text.size(), kSymbolBytesMax);
  const uint64_t tail = LoadUpTo8(end - tail_bytes, tail_bytes);
  while (at < end) {
    const auto rest = static_cast<size_t>(end - at);
    const CodedSymbol symbol =
        Match(rest < kSymbolBytesMax ? tail >> 8 * (tail_bytes - rest) : LoadUpTo8(at, rest), rest);
    if (symbol.code == kNoCode) {
      *out++ = static_cast<char>(kEscapeCode);
      *out++ = *at++;
      continue;
    }
    *out++ = static_cast<char>(symbol.code);
    at += symbol.length;
  }
  return out;
}

std::vector<Symbol> SymbolEncoder::NextGeneration(std::span<const std::string_view> sample) const {
  // Escaped bytes count as symbols behind the real ones.
  constexpr size_t kIds = kSymbolsMax + 256;
  std::vector<uint32_t> counts(kIds);
  std::vector<uint16_t> pair_counts(kIds * kIds);
  const auto symbol_of = [&](size_t id) {
    return id < kSymbolsMax ? symbols_[id] : Symbol{id - kSymbolsMax, 1};
  };
  for (const std::string_view text : sample) {
    size_t before = kIds;
    for (size_t at = 0; at < text.size();) {
      const uint64_t word = LoadUpTo8(text.data() + at, text.size() - at);
      const uint32_t code = Match(word, text.size() - at).code;
      const size_t id = code == kNoCode ? kSymbolsMax + (word & 0xff) : code;
      ++counts[id];
      // Its first byte may serve better alone.
      if (code != kNoCode && symbols_[code].length > 1) ++counts[kSymbolsMax + (word & 0xff)];
      if (before != kIds) ++pair_counts[before * kIds + id];
      before = id;
      at += symbol_of(id).length;
    }
  }
  struct Candidate {
    Symbol symbol;
    uint64_t gain;
  };
  std::unordered_map<uint64_t, Candidate> candidates[kSymbolBytesMax + 1];  // By length and bytes.
  const auto add = [&](Symbol symbol, uint64_t count) {
    // A byte without a symbol takes two: that weighs more than its length says.
    const uint64_t weight = symbol.length == 1 ? 4 : symbol.length;
    Candidate& candidate = candidates[symbol.length][symbol.bytes];
    candidate.symbol = symbol;
    candidate.gain += count * weight;
  };
  for (size_t id = 0; id < kIds; ++id) {
    if (counts[id] == 0) continue;
    const Symbol first = symbol_of(id);
    add(first, counts[id]);
    for (size_t next = 0; next < kIds; ++next) {
      const uint16_t count = pair_counts[id * kIds + next];
      if (count < 2) continue;
      const Symbol second = symbol_of(next);
      if (first.length + second.length > kSymbolBytesMax) continue;
      add({first.bytes | second.bytes << (8 * first.length), first.length + second.length}, count);
    }
  }
  std::vector<Candidate> ranked;
  for (const auto& of_length : candidates) {
    for (const auto& [bytes, candidate] : of_length) ranked.push_back(candidate);
  }
  // The order is total, so that equal data give equal bytes everywhere.
  std::sort(ranked.begin(), ranked.end(), [](const Candidate& left, const Candidate& right) {
    if (left.gain != right.gain) return left.gain > right.gain;
    if (left.symbol.length != right.symbol.length) return left.symbol.length > right.symbol.length;
    return left.symbol.bytes < right.symbol.bytes;
  });
  std::vector<Symbol> best;
  for (size_t index = 0; index < std::min(ranked.size(), kSymbolsMax); ++index) {
    best.push_back(ranked[index].symbol);
  }
  return best;
}

SymbolEncoder SymbolEncoder::Train(std::span<const StringRef> strings) {
  const std::vector<std::string_view> sample = TakeSample(strings);
  SymbolEncoder encoder({});
  for (int generation = 0; generation < kGenerations; ++generation) {
    encoder = SymbolEncoder(encoder.NextGeneration(sample));
  }
  return encoder;
}

void SymbolEncoder::AppendTo(std::string* out) const {
  out->push_back(static_cast<char>(symbols_.size()));
  for (const Symbol& symbol : symbols_) {
    out->push_back(static_cast<char>(symbol.length));
    out->append(reinterpret_cast<const char*>(&symbol.bytes), symbol.length);
  }
}

Result<SymbolDecoder> SymbolDecoder::Read(ByteReader* from) {
  SymbolDecoder decoder;
  HELIOS_TRY(const uint8_t count, from->LittleEndian<uint8_t>());
  for (size_t code = 0; code < count; ++code) {
    HELIOS_TRY(const uint8_t length, from->LittleEndian<uint8_t>());
    if (length == 0 || length > kSymbolBytesMax) {
      return Error(ErrorCode::kDataCorrupted).Message("column data are damaged: symbol table");
    }
    HELIOS_TRY(const std::string_view bytes, from->Bytes(length));
    decoder.lengths_[code] = length;
    decoder.bytes_[code] = LoadTail(bytes.data(), length);
  }
  return decoder;
}

char* SymbolDecoder::Decode(std::string_view codes, char* out, const char* out_end) const {
  const char* at = codes.data();
  const char* const end = at + codes.size();
  while (at < end) {
    if (out > out_end) return nullptr;
    const auto code = static_cast<uint8_t>(*at++);
    if (code == kEscapeCode) {
      if (at == end) return nullptr;
      *out++ = *at++;
      continue;
    }
    std::memcpy(out, &bytes_[code], kSymbolBytesMax);
    out += lengths_[code];
  }
  return out <= out_end ? out : nullptr;
}

char* SymbolDecoder::DecodeAll(std::string_view codes, char* out, const char* out_end,
                               uint32_t* text_offsets) const {
  constexpr size_t kStep = kSlackBytes / kSymbolBytesMax;
  constexpr uint64_t kOnes = 0x0101010101010101;
  const auto room = static_cast<size_t>(out_end - out);
  size_t offset = 0;
  const auto add_symbol = [&](size_t at, uint8_t code) {
    text_offsets[at] = static_cast<uint32_t>(offset);
    std::memcpy(out + offset, &bytes_[code], kSymbolBytesMax);
    offset += lengths_[code];
  };
  for (size_t at = 0; at < codes.size();) {
    if (offset > room) return nullptr;
    if (at + kStep <= codes.size()) {
      const auto step = LoadLittleEndian<uint64_t>(codes.data() + at);
      const bool has_escape = ((~step - kOnes) & step & kOnes << 7) != 0;
      if (!has_escape) [[likely]] {
#pragma GCC unroll 8
        for (size_t i = 0; i < kStep; ++i) add_symbol(at + i, static_cast<uint8_t>(step >> 8 * i));
        at += kStep;
        continue;
      }
    }
    for (const size_t end = std::min(at + kStep, codes.size()); at < end; ++at) {
      const auto code = static_cast<uint8_t>(codes[at]);
      add_symbol(at, code);
      if (code != kEscapeCode) continue;
      if (++at == codes.size()) return nullptr;
      text_offsets[at] = static_cast<uint32_t>(offset);
      out[offset++] = codes[at];
    }
  }
  text_offsets[codes.size()] = static_cast<uint32_t>(offset);
  return offset <= room ? out + offset : nullptr;
}

}  // namespace helios::column

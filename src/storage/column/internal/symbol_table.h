#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/codec.h"
#include "common/base/status.h"
#include "common/types/string_ref.h"

namespace helios::column {

// Strings as codes of one byte, each for a symbol of up to 8 bytes: FSST (Boncz, Neumann, Leis
// 2020). Every string can be decoded by itself.

inline constexpr size_t kSymbolsMax = 255;
inline constexpr size_t kSymbolBytesMax = 8;
// The next byte stands for itself.
inline constexpr uint8_t kEscapeCode = 255;

struct Symbol {
  uint64_t bytes = 0;  // The first one lowest, zeros behind the last one.
  uint32_t length = 0;
};

// Thread safety: readers from any thread.
class SymbolEncoder {
 public:
  // Finds the symbols that shorten these strings most. Requires: some bytes in them.
  static SymbolEncoder Train(std::span<const StringRef> strings);

  // Writes the codes of `text` to `out`, which has room for two bytes for each of it, and returns
  // the end.
  char* Encode(std::string_view text, char* out) const;

  // As SymbolDecoder reads it.
  void AppendTo(std::string* out) const;

 private:
  static constexpr size_t kBucketCount = 1024;
  static constexpr uint16_t kNoCode = 256;

  struct CodedSymbol {
    uint64_t bytes;
    uint16_t code;
    uint8_t length;
    uint8_t unused_bits;
  };

  explicit SymbolEncoder(std::vector<Symbol> symbols);
  static size_t BucketOf(uint64_t bytes) {
    return (bytes & 0xffff) * 0x9e3779b1u >> 8 & (kBucketCount - 1);
  }
  // The longest symbol that `word`, of which `length` bytes count, begins with. If there is none,
  // the first byte with kNoCode.
  CodedSymbol Match(uint64_t word, size_t length) const;
  std::vector<Symbol> NextGeneration(std::span<const std::string_view> sample) const;

  std::vector<Symbol> symbols_;  // By code.
  std::array<uint16_t, 256> code_of_byte_;
  // Symbols of two and more bytes by a hash of the first two, longer ones first.
  std::array<uint16_t, kBucketCount + 1> bucket_begins_;
  std::array<CodedSymbol, 256> by_bucket_{};
};

// Thread safety: readers from any thread.
class SymbolDecoder {
 public:
  static Result<SymbolDecoder> Read(ByteReader* from);

  // Writes the text behind `codes` to `out` and returns its end; null when the codes are damaged.
  // Writes up to kSymbolBytesMax bytes past `out_end`, and nothing further.
  char* Decode(std::string_view codes, char* out, const char* out_end) const;
  // The same for the codes of several strings, in one loop. `text_offsets` gets the place in `out`
  // for each code, and that of the end. Writes up to kSlackBytes past `out_end`.
  char* DecodeAll(std::string_view codes, char* out, const char* out_end,
                  uint32_t* text_offsets) const;
  static constexpr size_t kSlackBytes = 8 * kSymbolBytesMax;

 private:
  SymbolDecoder() = default;

  std::array<uint64_t, 256> bytes_{};
  std::array<uint8_t, 256> lengths_{};  // 0 for codes without a symbol.
};

}  // namespace helios::column

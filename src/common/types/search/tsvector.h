#pragma once

#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"

namespace helios {

// The type tsvector: a document as its lexemes, each once, with the positions where it stands.
// docs/formats/rows.md has the bytes of a value.

inline constexpr size_t kLexemeBytesMax = 2046;
inline constexpr size_t kLexemePositionsMax = 256;

// Where a lexeme stands, and how much it weighs there: from 0 (D) to 3 (A).
class LexemePosition {
 public:
  static constexpr uint32_t kPlaceMax = 16383;  // All that comes later stands there too.

  constexpr LexemePosition() = default;
  constexpr LexemePosition(uint32_t place, uint32_t weight)
      : bits_(static_cast<uint16_t>((place < kPlaceMax ? place : kPlaceMax) | weight << 14)) {}
  static constexpr LexemePosition FromBits(uint16_t bits) {
    return {bits & kPlaceMax, static_cast<uint32_t>(bits) >> 14};
  }

  constexpr uint32_t place() const { return bits_ & kPlaceMax; }
  constexpr uint32_t weight() const { return static_cast<uint32_t>(bits_) >> 14; }
  constexpr uint16_t bits() const { return bits_; }
  constexpr bool operator==(const LexemePosition&) const = default;

 private:
  uint16_t bits_ = 0;
};

struct Lexeme {
  std::string word;
  std::vector<LexemePosition> positions;  // Ascending, each place once; perhaps none.
};

// Reads a value in place. Lifetime: the bytes must outlive the reader.
class TsvectorReader {
 public:
  explicit TsvectorReader(std::string_view bytes) : bytes_(bytes) {
    std::memcpy(&count_, bytes.data(), sizeof(count_));
  }
  uint32_t size() const { return count_; }
  std::string_view word(uint32_t index) const {
    return EntryAt(index).substr(2 + 2 * size_t{position_count(index)});
  }
  uint16_t position_count(uint32_t index) const { return Load16(EntryAt(index), 0); }
  LexemePosition position(uint32_t index, uint32_t position_index) const {
    return LexemePosition::FromBits(Load16(EntryAt(index), 2 + 2 * size_t{position_index}));
  }
  Lexeme At(uint32_t index) const;
  // The first lexeme that is not below the word; size(): there is none.
  uint32_t LowerBound(std::string_view word) const;

 private:
  static uint16_t Load16(std::string_view bytes, size_t at) {
    uint16_t value;
    std::memcpy(&value, bytes.data() + at, sizeof(value));
    return value;
  }
  size_t EndOf(uint32_t index) const {
    uint32_t end;
    std::memcpy(&end, bytes_.data() + 4 + 4 * size_t{index}, sizeof(end));
    return end;
  }
  std::string_view EntryAt(uint32_t index) const {
    const size_t begin = index == 0 ? 0 : EndOf(index - 1);
    return bytes_.substr(4 + 4 * size_t{count_} + begin, EndOf(index) - begin);
  }

  const std::string_view bytes_;
  uint32_t count_;
};

// The value of these lexemes, which ascend. 54000 when they are too many.
Result<std::string> MakeTsvector(const std::vector<Lexeme>& lexemes);
// The same of lexemes in any order, perhaps repeated, with positions in any order.
Result<std::string> MakeTsvectorOfUnsorted(std::vector<Lexeme> lexemes);
std::vector<Lexeme> ReadTsvector(std::string_view value);

// 0 to 3 for D to A in either case. -1: it is no weight.
int WeightOfLetter(char letter);

Result<std::string> ParseTsvector(std::string_view text);
void FormatTsvector(std::string_view value, std::string* out);
Result<std::string> ParseTsvectorBinary(std::string_view bytes);
void FormatTsvectorBinary(std::string_view value, std::string* out);

// Order as PostgreSQL's, which begins with how long a value is there. Keys have the same order
// (docs/formats/keys.md), and none is the prefix of another.
int CompareTsvectors(std::string_view left, std::string_view right);
void AppendTsvectorKey(std::string_view value, std::string* key);
// Reads what AppendTsvectorKey wrote from the front of `*key` and removes it there; false on
// malformed bytes.
bool ReadTsvectorKey(std::string_view* key, std::string* value);

}  // namespace helios

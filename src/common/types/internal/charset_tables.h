#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

namespace helios {

// How the characters of an encoding lie in their bytes; those below 0x80 are always ASCII's.
enum class CharsetShape : uint8_t {
  kUtf8,
  kOneByte,
  kTwoBytes,  // BIG5, GBK, UHC
  kEuc,       // EUC_CN, EUC_KR: both bytes from 0xa1 on.
  kEucJp,     // The same, kana behind 0x8e, a second set behind 0x8f.
  kEucTw,     // The same, planes behind 0x8e.
  kSjis,      // Kana in one byte.
  kGb18030,   // Two bytes, or four with digits in the even places.
  kJohab,
};

struct CharsetDefinition {
  std::string_view name;     // As PostgreSQL writes it.
  int32_t number;            // PostgreSQL's.
  std::string_view aliases;  // In lower-case letters and digits, separated by blanks.
  CharsetShape shape;
  // ICU's converters, by commas. What several know is as the first has it.
  std::string_view converters;
};

// Bytes that the character at the beginning claims to have. Requires: bytes are not empty.
size_t ClaimedBytes(CharsetShape shape, std::string_view bytes);
// Whether these bytes, as many as claimed, have the form of a character.
bool IsWellFormed(CharsetShape shape, std::string_view character);

// Numbers of up to 21 bits to others; 0 stands for nothing.
class SparseTable {
 public:
  SparseTable() : pages_(kPages) {}
  uint32_t Get(uint32_t key) const {
    const auto& page = pages_[key >> 8];
    return page == nullptr ? 0 : (*page)[key & 0xff];
  }
  // Keeps what is there.
  void Add(uint32_t key, uint32_t value);

 private:
  static constexpr size_t kPages = 0x110000 >> 8;
  std::vector<std::unique_ptr<std::array<uint32_t, 256>>> pages_;
};

// Which letters the bytes of one encoding stand for. Immutable once made.
class CharsetTables {
 public:
  explicit CharsetTables(const CharsetDefinition& definition);

  // 0: none. Requires: `character` is well formed and not ASCII.
  char32_t Letter(std::string_view character) const;
  // The character's bytes as one big-endian number; 0: none. Requires: `letter` is not ASCII.
  uint32_t Bytes(char32_t letter) const;

 private:
  void AddConverter(const char* converter);
  void AddJohab();
  void Add(std::string_view character, char32_t letter, bool both_ways);

  const CharsetDefinition& definition_;
  SparseTable letters_;  // By KeyOf.
  SparseTable bytes_;    // By letter.
};

}  // namespace helios

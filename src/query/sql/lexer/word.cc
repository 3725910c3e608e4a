#include "query/sql/lexer/word.h"

#include <array>

#include "common/base/ascii.h"

namespace helios::sql::dialect {
namespace {

constexpr std::string_view kTexts[kWordCount] = {
    "",
#define HELIOS_WORD(name, text) text,
#include "query/sql/lexer/words.def"
#undef HELIOS_WORD
};

// A hash table whose collisions lie in the next free slots. It is a third full.
constexpr size_t kSlotCount = 2048;
static_assert(kWordCount < kSlotCount / 2);

constexpr uint32_t HashOf(std::string_view text) {
  uint32_t hash = 0;
  for (const char c : text) hash = AddToWordHash(hash, c);
  return hash;
}
constexpr size_t SlotOf(uint32_t hash) { return (hash ^ hash >> 15) % kSlotCount; }

constexpr std::array<uint16_t, kSlotCount> kSlots = [] {
  std::array<uint16_t, kSlotCount> slots = {};
  for (size_t word = 1; word < kWordCount; ++word) {
    size_t slot = SlotOf(HashOf(kTexts[word]));
    while (slots[slot] != 0) slot = (slot + 1) % kSlotCount;
    slots[slot] = static_cast<uint16_t>(word);
  }
  return slots;
}();

}  // namespace

std::string_view TextOf(Word word) { return kTexts[static_cast<size_t>(word)]; }

Word FindWord(std::string_view text, uint32_t hash) {
  for (size_t slot = SlotOf(hash); kSlots[slot] != 0; slot = (slot + 1) % kSlotCount) {
    if (EqualsIgnoringCase(kTexts[kSlots[slot]], text)) return static_cast<Word>(kSlots[slot]);
  }
  return Word::kNoWord;
}

Word FindWord(std::string_view text) { return FindWord(text, HashOf(text)); }

}  // namespace helios::sql::dialect

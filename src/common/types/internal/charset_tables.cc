// The tables of encodings, from ICU's converters. ICU differs from PostgreSQL in a few characters
// that stand twice in an encoding; both read either.

#include "common/types/internal/charset_tables.h"

#include <unicode/ucnv.h>

#include <algorithm>
#include <string>

namespace helios {
namespace {

using enum CharsetShape;

constexpr char32_t kAsciiEnd = 0x80;
constexpr char32_t kSurrogates = 0xd800;
constexpr char32_t kPrivateUse = 0xe000;
constexpr char32_t kPrivateUseEnd = 0xf900;
constexpr char32_t kBmpEnd = 0x10000;
// CNS 11643 has ideographs from here.
constexpr char32_t kSecondPlane = 0x20000;
constexpr char32_t kSecondPlaneEnd = 0x30000;

// ISO-8859-16, which ICU does not know, where it is not ISO-8859-1.
constexpr struct {
  uint8_t byte;
  char16_t letter;
} kLatin10[] = {
    {0xa1, 0x104}, {0xa2, 0x105}, {0xa3, 0x141},  {0xa4, 0x20ac}, {0xa5, 0x201e}, {0xa6, 0x160},
    {0xa8, 0x161}, {0xaa, 0x218}, {0xac, 0x179},  {0xae, 0x17a},  {0xaf, 0x17b},  {0xb2, 0x10c},
    {0xb3, 0x142}, {0xb4, 0x17d}, {0xb5, 0x201d}, {0xb8, 0x17e},  {0xb9, 0x10d},  {0xba, 0x219},
    {0xbc, 0x152}, {0xbd, 0x153}, {0xbe, 0x178},  {0xbf, 0x17c},  {0xc3, 0x102},  {0xc5, 0x106},
    {0xd0, 0x110}, {0xd1, 0x143}, {0xd5, 0x150},  {0xd7, 0x15a},  {0xd8, 0x170},  {0xdd, 0x118},
    {0xde, 0x21a}, {0xe3, 0x103}, {0xe5, 0x107},  {0xf0, 0x111},  {0xf1, 0x144},  {0xf5, 0x151},
    {0xf7, 0x15b}, {0xf8, 0x171}, {0xfd, 0x119},  {0xfe, 0x21b},
};

uint8_t ByteAt(std::string_view text, size_t index) { return static_cast<uint8_t>(text[index]); }

uint32_t Number(std::string_view bytes) {
  uint32_t number = 0;
  for (size_t i = 0; i < bytes.size(); ++i) number = number << 8 | ByteAt(bytes, i);
  return number;
}

// GB18030's characters of four bytes, counted from 0x81308130 on.
constexpr uint32_t kGbSecondPlanes = 189000;  // U+10000, from where on they ascend with Unicode.
uint32_t GbIndex(std::string_view character) {
  return ((ByteAt(character, 0) - 0x81u) * 10 + (ByteAt(character, 1) - 0x30u)) * 1260 +
         (ByteAt(character, 2) - 0x81u) * 10 + (ByteAt(character, 3) - 0x30u);
}
uint32_t GbBytes(uint32_t index) {
  return (index / 12600 + 0x81) << 24 | (index / 1260 % 10 + 0x30) << 16 |
         (index / 10 % 126 + 0x81) << 8 | (index % 10 + 0x30);
}

// Where a character stands in the table of letters.
uint32_t KeyOf(CharsetShape shape, std::string_view character) {
  switch (character.size()) {
    case 3:
      return 0x10000 | Number(character.substr(1));
    case 4:
      if (shape == kGb18030) return 0x10000 + GbIndex(character);
      return (ByteAt(character, 1) - 0xa0u) << 16 | Number(character.substr(2));
    default:
      return Number(character);
  }
}

class Converter {
 public:
  explicit Converter(const char* name) {
    UErrorCode code = U_ZERO_ERROR;
    converter_ = ucnv_open(name, &code);
    if (U_FAILURE(code) != 0) return;
    ucnv_setFallback(converter_, false);
    ucnv_setToUCallBack(converter_, UCNV_TO_U_CALLBACK_STOP, nullptr, nullptr, nullptr, &code);
    ucnv_setFromUCallBack(converter_, UCNV_FROM_U_CALLBACK_STOP, nullptr, nullptr, nullptr, &code);
    is_usable_ = U_SUCCESS(code) != 0;
  }
  ~Converter() {
    if (converter_ != nullptr) ucnv_close(converter_);
  }
  Converter(const Converter&) = delete;
  Converter& operator=(const Converter&) = delete;

  bool is_usable() const { return is_usable_; }

  // 0: none, or more than one.
  char32_t Letter(std::string_view character) {
    UChar units[4];
    UErrorCode code = U_ZERO_ERROR;
    const int32_t count = ucnv_toUChars(converter_, units, 4, character.data(),
                                        static_cast<int32_t>(character.size()), &code);
    if (U_FAILURE(code) != 0) return 0;
    if (count == 1) return units[0];
    return count == 2 && U16_IS_LEAD(units[0]) ? U16_GET_SUPPLEMENTARY(units[0], units[1]) : 0;
  }

  // Empty: none. Valid until the next call.
  std::string_view Bytes(char32_t letter) {
    UChar units[2];
    int32_t count = 0;
    U16_APPEND_UNSAFE(units, count, letter);
    UErrorCode code = U_ZERO_ERROR;
    const int32_t length = ucnv_fromUChars(converter_, bytes_, sizeof(bytes_), units, count, &code);
    return U_FAILURE(code) != 0 ? "" : std::string_view(bytes_, static_cast<size_t>(length));
  }

 private:
  UConverter* converter_ = nullptr;
  bool is_usable_ = false;
  char bytes_[16];
};

// JOHAB puts a syllable together from five bits for each of its letters.
uint32_t JohabSyllable(uint32_t first, uint32_t vowel, uint32_t last) {
  return 0x8000 | first << 10 | vowel << 5 | last;
}
constexpr uint32_t kJohabVowels[] = {3,  4,  5,  6,  7,  10, 11, 12, 13, 14, 15,
                                     18, 19, 20, 21, 22, 23, 26, 27, 28, 29};
constexpr uint32_t kNoFirst = 1, kNoVowel = 2, kNoLast = 1;
uint32_t JohabFirst(uint32_t index) { return index + 2; }
// From 0: no last letter.
uint32_t JohabLast(uint32_t index) { return index + (index > 16 ? 2 : 1); }

// A letter alone, U+3131 to U+3163: consonants that can begin a syllable, those that only end one
// (with their number among the last letters), vowels.
uint32_t JohabJamo(char32_t letter) {
  constexpr char32_t kFirstVowel = 0x314f;
  if (letter >= kFirstVowel) {
    return JohabSyllable(kNoFirst, kJohabVowels[letter - kFirstVowel], kNoLast);
  }
  constexpr struct {
    char32_t letter;
    uint32_t last;
  } kOnlyLast[] = {{0x3133, 3},  {0x3135, 5},  {0x3136, 6},  {0x313a, 9},
                   {0x313b, 10}, {0x313c, 11}, {0x313d, 12}, {0x313e, 13},
                   {0x313f, 14}, {0x3140, 15}, {0x3144, 18}};
  uint32_t first = letter - 0x3131;
  for (const auto& only : kOnlyLast) {
    if (only.letter == letter) return JohabSyllable(kNoFirst, kNoVowel, JohabLast(only.last));
    if (only.letter < letter) --first;
  }
  return JohabSyllable(JohabFirst(first), kNoVowel, kNoLast);
}

// Signs and Chinese characters: two rows of KS X 1001 for each first byte.
uint32_t JohabSign(std::string_view euc_kr) {
  constexpr uint32_t kSignRowsEnd = 13, kChineseRows = 42;
  const uint32_t row = ByteAt(euc_kr, 0) - 0xa0u;
  const uint32_t cell = ByteAt(euc_kr, 1) - 0xa0u;
  const uint32_t offset = row < kSignRowsEnd ? row - 1 : row - kChineseRows;
  const uint32_t first = (row < kSignRowsEnd ? 0xd9 : 0xe0) + offset / 2;
  if (offset % 2 == 1) return first << 8 | (0xa0 + cell);
  constexpr uint32_t kLowCells = 78;
  return first << 8 | (cell <= kLowCells ? 0x30 + cell : 0x91 + cell - kLowCells - 1);
}

}  // namespace

size_t ClaimedBytes(CharsetShape shape, std::string_view bytes) {
  const uint8_t first = ByteAt(bytes, 0);
  if (first < 0x80 || shape == kOneByte) return 1;
  switch (shape) {
    case kEucJp:
      return first == 0x8f ? 3 : 2;
    case kEucTw:
      return first == 0x8e ? 4 : 2;
    case kSjis:
      return first >= 0xa1 && first <= 0xdf ? 1 : 2;
    case kGb18030:
      return bytes.size() > 1 && bytes[1] >= '0' && bytes[1] <= '9' ? 4 : 2;
    default:
      return 2;
  }
}

bool IsWellFormed(CharsetShape shape, std::string_view character) {
  const auto in = [&](size_t index, int low, int high) {
    return ByteAt(character, index) >= low && ByteAt(character, index) <= high;
  };
  if (character.size() == 1) return character[0] != '\0';
  switch (shape) {
    case kEucJp:
      if (in(0, 0x8e, 0x8e)) return in(1, 0xa1, 0xdf);
      if (character.size() == 3) return in(1, 0xa1, 0xfe) && in(2, 0xa1, 0xfe);
      return in(0, 0xa1, 0xfe) && in(1, 0xa1, 0xfe);
    case kEucTw:
      if (character.size() == 4) return in(1, 0xa1, 0xb0) && in(2, 0xa1, 0xfe) && in(3, 0xa1, 0xfe);
      return in(0, 0xa1, 0xfe) && in(1, 0xa1, 0xfe);
    case kEuc:
      return in(0, 0xa1, 0xfe) && in(1, 0xa1, 0xfe);
    case kSjis:
      return (in(0, 0x81, 0x9f) || in(0, 0xe0, 0xfc)) && (in(1, 0x40, 0x7e) || in(1, 0x80, 0xfc));
    case kGb18030:
      if (character.size() == 4) return in(0, 0x81, 0xfe) && in(2, 0x81, 0xfe) && in(3, '0', '9');
      return in(0, 0x81, 0xfe) && (in(1, 0x40, 0x7e) || in(1, 0x80, 0xfe));
    default:
      return character[1] != '\0';
  }
}

void SparseTable::Add(uint32_t key, uint32_t value) {
  auto& page = pages_[key >> 8];
  if (page == nullptr) page = std::make_unique<std::array<uint32_t, 256>>();
  uint32_t& place = (*page)[key & 0xff];
  if (place == 0) place = value;
}

CharsetTables::CharsetTables(const CharsetDefinition& definition) : definition_(definition) {
  if (definition.shape == kJohab) {
    AddJohab();
    return;
  }
  if (definition.name == "LATIN10") {
    for (const auto& [byte, letter] : kLatin10) {
      const char character = static_cast<char>(byte);
      Add({&character, 1}, letter, true);
    }
    for (int byte = 0x80; byte < 0x100; ++byte) {
      const char character = static_cast<char>(byte);
      Add({&character, 1}, static_cast<char32_t>(byte), letters_.Get(byte) == 0);
    }
    return;
  }
  std::string_view names = definition.converters;
  while (!names.empty()) {
    const size_t end = std::min(names.find(','), names.size());
    AddConverter(std::string(names.substr(0, end)).c_str());
    names.remove_prefix(std::min(end + 1, names.size()));
  }
}

void CharsetTables::Add(std::string_view character, char32_t letter, bool both_ways) {
  letters_.Add(KeyOf(definition_.shape, character), letter);
  if (both_ways) bytes_.Add(letter, Number(character));
}

void CharsetTables::AddConverter(const char* name) {
  Converter converter(name);
  if (!converter.is_usable()) return;  // No letters but those of ASCII.
  const CharsetShape shape = definition_.shape;
  const auto add = [&](std::string_view character, char32_t letter, bool both_ways) {
    if (character.empty() || ByteAt(character, 0) < kAsciiEnd || letter < kAsciiEnd) return;
    if (ClaimedBytes(shape, character) != character.size() || !IsWellFormed(shape, character)) {
      return;
    }
    // What ICU puts into the gaps of code pages.
    const bool is_private = letter >= kPrivateUse && letter < kPrivateUseEnd;
    if (is_private && shape != kGb18030) return;
    const bool is_control = letter < 0xa0;
    if (is_control && (definition_.name.starts_with("WIN") || shape == kSjis)) return;
    // The second place of characters that EUC_JP has elsewhere.
    const bool is_second_place =
        shape == kEucJp && character.size() == 2 && ByteAt(character, 0) >= 0xf5;
    Add(character, letter, both_ways && !is_second_place);
  };
  for (char32_t letter = kAsciiEnd; letter < kBmpEnd; ++letter) {
    if (letter == kSurrogates) letter = kPrivateUse;
    add(converter.Bytes(letter), letter, true);
  }
  if (shape == kEucTw) {
    for (char32_t letter = kSecondPlane; letter < kSecondPlaneEnd; ++letter) {
      add(converter.Bytes(letter), letter, true);
    }
  }
  // Characters that are only read.
  for (int first = 0x80; first < 0x100; ++first) {
    const char one = static_cast<char>(first);
    if (ClaimedBytes(shape, {&one, 1}) == 1) {
      add({&one, 1}, converter.Letter({&one, 1}), false);
      continue;
    }
    for (int second = 0x40; second < 0xff; ++second) {
      const char two[] = {one, static_cast<char>(second)};
      if (ClaimedBytes(shape, {two, 2}) == 2) add({two, 2}, converter.Letter({two, 2}), false);
    }
  }
}

void CharsetTables::AddJohab() {
  constexpr char32_t kSyllables = 0xac00, kSyllablesEnd = 0xd7a4, kJamo = 0x3131, kJamoEnd = 0x3164;
  const auto add = [this](char32_t letter, uint32_t bytes) {
    letters_.Add(bytes, letter);
    bytes_.Add(letter, bytes);
  };
  for (char32_t letter = kSyllables; letter < kSyllablesEnd; ++letter) {
    const uint32_t index = letter - kSyllables;
    add(letter, JohabSyllable(JohabFirst(index / 588), kJohabVowels[index % 588 / 28],
                              JohabLast(index % 28)));
  }
  for (char32_t letter = kJamo; letter < kJamoEnd; ++letter) add(letter, JohabJamo(letter));
  Converter converter(std::string(definition_.converters).c_str());
  if (!converter.is_usable()) return;
  for (char32_t letter = kAsciiEnd; letter < kBmpEnd; ++letter) {
    if (letter == kJamo) letter = kJamoEnd;
    if (letter == kSyllables) letter = kPrivateUseEnd;
    const std::string_view bytes = converter.Bytes(letter);
    if (bytes.size() == 2 && IsWellFormed(kEuc, bytes)) add(letter, JohabSign(bytes));
  }
}

char32_t CharsetTables::Letter(std::string_view character) const {
  if (definition_.shape == kGb18030 && character.size() == 4) {
    const uint32_t index = GbIndex(character);
    if (index >= kGbSecondPlanes) {
      const char32_t letter = kBmpEnd + index - kGbSecondPlanes;
      return letter < 0x110000 ? letter : 0;
    }
    if (index >= kBmpEnd) return 0;
  }
  return letters_.Get(KeyOf(definition_.shape, character));
}

uint32_t CharsetTables::Bytes(char32_t letter) const {
  if (definition_.shape == kGb18030 && letter >= kBmpEnd) {
    return GbBytes(letter - kBmpEnd + kGbSecondPlanes);
  }
  return letter < 0x110000 ? bytes_.Get(letter) : 0;
}

}  // namespace helios

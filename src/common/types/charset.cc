#include "common/types/charset.h"

#include <algorithm>
#include <deque>
#include <mutex>

#include "common/base/ascii.h"
#include "common/types/internal/charset_tables.h"
#include "common/types/text.h"

namespace helios {
namespace {

using enum CharsetShape;

constexpr CharsetDefinition kDefinitions[] = {
    {"SQL_ASCII", 0, "", kUtf8, ""},
    {"EUC_JP", 1, "", kEucJp, "euc-jp-2007,ibm-954_P101-2007"},
    {"EUC_CN", 2, "", kEuc, "windows-936-2000,ibm-1383_P110-1999"},
    {"EUC_KR", 3, "", kEuc, "windows-949-2000"},
    {"EUC_TW", 4, "", kEucTw, "euc-tw-2014"},
    {"UTF8", 6, "unicode", kUtf8, ""},
    {"LATIN1", 8, "iso88591", kOneByte, "ISO-8859-1"},
    {"LATIN2", 9, "iso88592", kOneByte, "ISO-8859-2"},
    {"LATIN3", 10, "iso88593", kOneByte, "ISO-8859-3"},
    {"LATIN4", 11, "iso88594", kOneByte, "ISO-8859-4"},
    {"LATIN5", 12, "iso88599", kOneByte, "ISO-8859-9"},
    {"LATIN6", 13, "iso885910", kOneByte, "ISO-8859-10"},
    {"LATIN7", 14, "iso885913", kOneByte, "ISO-8859-13"},
    {"LATIN8", 15, "iso885914", kOneByte, "ISO-8859-14"},
    {"LATIN9", 16, "iso885915", kOneByte, "ISO-8859-15"},
    {"LATIN10", 17, "iso885916", kOneByte, "ISO-8859-16"},
    {"WIN1256", 18, "windows1256", kOneByte, "windows-1256"},
    {"WIN1258", 19, "abc tcvn tcvn5712 vscii windows1258", kOneByte, "windows-1258"},
    {"WIN866", 20, "alt windows866", kOneByte, "IBM866"},
    {"WIN874", 21, "windows874", kOneByte, "windows-874"},
    {"KOI8R", 22, "koi8", kOneByte, "KOI8-R"},
    {"WIN1251", 23, "win windows1251", kOneByte, "windows-1251"},
    {"WIN1252", 24, "windows1252", kOneByte, "windows-1252"},
    {"ISO_8859_5", 25, "", kOneByte, "ISO-8859-5"},
    {"ISO_8859_6", 26, "", kOneByte, "ISO-8859-6"},
    {"ISO_8859_7", 27, "", kOneByte, "ISO-8859-7"},
    {"ISO_8859_8", 28, "", kOneByte, "ISO-8859-8"},
    {"WIN1250", 29, "windows1250", kOneByte, "windows-1250"},
    {"WIN1253", 30, "windows1253", kOneByte, "windows-1253"},
    {"WIN1254", 31, "windows1254", kOneByte, "windows-1254"},
    {"WIN1255", 32, "windows1255", kOneByte, "windows-1255"},
    {"WIN1257", 33, "windows1257", kOneByte, "windows-1257"},
    {"KOI8U", 34, "", kOneByte, "KOI8-U"},
    {"SJIS", 35, "mskanji shiftjis win932 windows932", kSjis,
     "ibm-943_P15A-2003,ibm-943_P130-1999"},
    {"BIG5", 36, "win950 windows950", kTwoBytes, "windows-950-2000,ibm-1375_P100-2008"},
    {"GBK", 37, "win936 windows936", kTwoBytes, "windows-936-2000"},
    {"UHC", 38, "win949 windows949", kTwoBytes, "windows-949-2000"},
    {"GB18030", 39, "", kGb18030, "gb18030"},
    {"JOHAB", 40, "", kJohab, "windows-949-2000"},
};

std::string Plain(std::string_view name) {
  std::string plain;
  for (const char c : name) {
    const char lower = AsciiLower(c);
    if ((lower >= 'a' && lower <= 'z') || (lower >= '0' && lower <= '9')) plain.push_back(lower);
  }
  return plain;
}

bool HasWord(std::string_view words, std::string_view word) {
  while (!words.empty()) {
    const size_t end = std::min(words.find(' '), words.size());
    if (words.substr(0, end) == word) return true;
    words.remove_prefix(std::min(end + 1, words.size()));
  }
  return false;
}

// In the order of kDefinitions.
const std::deque<Charset>& AllCharsets() {
  static const auto* const charsets =
      new std::deque<Charset>(std::begin(kDefinitions), std::end(kDefinitions));
  return *charsets;
}

std::string Hexadecimal(std::string_view bytes) {
  std::string text;
  for (const char c : bytes) {
    text += fmt::format("{}0x{:02x}", text.empty() ? "" : " ", static_cast<unsigned char>(c));
  }
  return text;
}

Status InvalidBytes(std::string_view bytes, std::string_view encoding) {
  return Error(ErrorCode::kCharacterNotInRepertoire)
      .Message("invalid byte sequence for encoding \"{}\": {}", encoding, Hexadecimal(bytes));
}

Status NoEquivalent(std::string_view character, std::string_view from, std::string_view to) {
  return Error(ErrorCode::kUntranslatableCharacter)
      .Message(
          "character with byte sequence {} in encoding \"{}\" has no equivalent in encoding "
          "\"{}\"",
          Hexadecimal(character), from, to);
}

size_t AsciiEnd(std::string_view text, size_t at) {
  while (at < text.size() && static_cast<unsigned char>(text[at]) - 1u < 0x7f) ++at;
  return at;
}

void AppendUtf8(char32_t letter, std::string* out) {
  const auto tail = [&](int shift) {
    out->push_back(static_cast<char>(0x80 | ((letter >> shift) & 0x3f)));
  };
  if (letter < 0x800) {
    out->push_back(static_cast<char>(0xc0 | (letter >> 6)));
  } else if (letter < 0x10000) {
    out->push_back(static_cast<char>(0xe0 | (letter >> 12)));
    tail(6);
  } else {
    out->push_back(static_cast<char>(0xf0 | (letter >> 18)));
    tail(12);
    tail(6);
  }
  tail(0);
}

char32_t LetterOfUtf8(std::string_view character) {
  constexpr unsigned char kFirstBits[] = {0, 0x7f, 0x1f, 0x0f, 0x07};
  char32_t letter = static_cast<unsigned char>(character[0]) & kFirstBits[character.size()];
  for (size_t i = 1; i < character.size(); ++i) {
    letter = letter << 6 | (static_cast<unsigned char>(character[i]) & 0x3f);
  }
  return letter;
}

size_t ClaimedUtf8Bytes(unsigned char first) {
  return (first >= 0x80 && first < 0xc0) || first >= 0xf8 ? 1 : Utf8CharBytes(first);
}

}  // namespace

const Charset* Charset::Find(std::string_view name) {
  const std::string wanted = Plain(name);
  if (wanted.empty()) return nullptr;
  for (const Charset& charset : AllCharsets()) {
    if (wanted == Plain(charset.name()) || HasWord(charset.definition_.aliases, wanted)) {
      return &charset;
    }
  }
  return nullptr;
}

const Charset* Charset::Find(int32_t number) {
  for (const Charset& charset : AllCharsets()) {
    if (charset.number() == number) return &charset;
  }
  return nullptr;
}

std::string_view Charset::name() const { return definition_.name; }
int32_t Charset::number() const { return definition_.number; }
bool Charset::is_utf8() const { return definition_.shape == kUtf8; }

// Made when the encoding is first used, and kept.
const CharsetTables& Charset::Tables() const {
  static std::array<std::once_flag, std::size(kDefinitions)> made;
  static std::array<const CharsetTables*, std::size(kDefinitions)> tables;
  const auto index = static_cast<size_t>(&definition_ - kDefinitions);
  std::call_once(made[index], [&] { tables[index] = new CharsetTables(definition_); });
  return *tables[index];
}

Status Charset::DecodeUtf8(std::string_view bytes, std::string* out, size_t* rest) const {
  // Bytes at the end that begin a character.
  size_t cut = 0;
  for (size_t back = 1; rest != nullptr && back <= std::min<size_t>(3, bytes.size()); ++back) {
    const auto byte = static_cast<unsigned char>(bytes[bytes.size() - back]);
    if ((byte & 0xc0) == 0x80) continue;
    if (byte >= 0xc0 && ClaimedUtf8Bytes(byte) > back) cut = back;
    break;
  }
  std::string_view whole = bytes.substr(0, bytes.size() - cut);
  Status status = ValidateUtf8(whole);
  if (!status.ok()) {
    size_t good = 0;
    size_t length = 0;
    do {
      good += length;
      length = ClaimedUtf8Bytes(static_cast<unsigned char>(whole[good]));
    } while (ValidateUtf8(whole.substr(good, length)).ok());
    whole = whole.substr(0, good);
    // The message shows as many bytes however the stream is cut.
    const bool is_cut = rest != nullptr && good + length > bytes.size();
    status = is_cut ? Status::Ok() : ValidateUtf8(bytes.substr(good));
  }
  out->append(whole);
  if (rest != nullptr) *rest = bytes.size() - whole.size();
  return status;
}

Status Charset::Decode(std::string_view bytes, std::string* out, size_t* rest) const {
  const CharsetShape shape = definition_.shape;
  if (shape == kUtf8) return DecodeUtf8(bytes, out, rest);
  const CharsetTables& tables = Tables();
  if (rest != nullptr) *rest = 0;
  for (size_t at = 0; at < bytes.size();) {
    const size_t ascii_end = AsciiEnd(bytes, at);
    out->append(bytes.substr(at, ascii_end - at));
    at = ascii_end;
    if (at == bytes.size()) break;
    const std::string_view left = bytes.substr(at);
    const size_t length = ClaimedBytes(shape, left);
    if (length > left.size() && rest != nullptr) {
      *rest = left.size();
      return Status::Ok();
    }
    const std::string_view character = left.substr(0, length);
    if (character.size() < length || !IsWellFormed(shape, character)) {
      return InvalidBytes(character, name());
    }
    const char32_t letter = tables.Letter(character);
    if (letter == 0) return NoEquivalent(character, name(), "UTF8");
    AppendUtf8(letter, out);
    at += length;
  }
  return Status::Ok();
}

size_t Charset::EncodeKnown(std::string_view text, std::string* out) const {
  const CharsetTables& tables = Tables();
  for (size_t at = 0; at < text.size();) {
    const size_t ascii_end = AsciiEnd(text, at);
    out->append(text.substr(at, ascii_end - at));
    at = ascii_end;
    if (at == text.size()) break;
    const size_t length = Utf8CharBytes(static_cast<unsigned char>(text[at]));
    const uint32_t bytes = tables.Bytes(LetterOfUtf8(text.substr(at, length)));
    if (bytes == 0) return at;
    for (int shift = 24; shift >= 0; shift -= 8) {
      if (bytes >> shift != 0) out->push_back(static_cast<char>(bytes >> shift));
    }
    at += length;
  }
  return text.size();
}

Status Charset::Encode(std::string_view text, std::string* out) const {
  if (is_utf8()) {
    out->append(text);
    return Status::Ok();
  }
  const size_t end = EncodeKnown(text, out);
  if (end == text.size()) return Status::Ok();
  const size_t length = Utf8CharBytes(static_cast<unsigned char>(text[end]));
  return NoEquivalent(text.substr(end, length), "UTF8", name());
}

std::string Charset::EncodeLossy(std::string_view text) const {
  if (is_utf8()) return std::string(text);
  std::string out;
  while (true) {
    const size_t end = EncodeKnown(text, &out);
    if (end == text.size()) return out;
    out.push_back('?');
    const size_t length = Utf8CharBytes(static_cast<unsigned char>(text[end]));
    text.remove_prefix(std::min(end + length, text.size()));
  }
}

}  // namespace helios

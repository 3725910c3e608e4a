#include "common/types/search/tsvector.h"

#include <algorithm>

#include "common/base/codec.h"
#include "common/types/search/internal/lexeme_scanner.h"
#include "common/types/text.h"

namespace helios {
namespace {

constexpr size_t kPgBytesMax = (1 << 20) - 1;  // Of words and positions.

// How long the words and positions of a value are in PostgreSQL, where each list of positions
// begins at an even place.
size_t PgBytesOf(const std::vector<Lexeme>& lexemes) {
  size_t bytes = 0;
  for (const Lexeme& lexeme : lexemes) {
    bytes += lexeme.word.size();
    if (!lexeme.positions.empty()) {
      bytes += bytes % 2;
      bytes += 2 + 2 * lexeme.positions.size();
    }
  }
  return bytes;
}

// Ascending, each place once. Of several weights at one place the highest stays.
void SortPositions(std::vector<LexemePosition>* positions) {
  std::ranges::sort(*positions, [](LexemePosition a, LexemePosition b) {
    return a.place() != b.place() ? a.place() < b.place() : a.weight() > b.weight();
  });
  const auto repeated = std::ranges::unique(*positions, {}, &LexemePosition::place);
  positions->erase(repeated.begin(), repeated.end());
  if (positions->size() > kLexemePositionsMax) positions->resize(kLexemePositionsMax);
}

Status Malformed() {
  return Error(ErrorCode::kInvalidBinaryRepresentation).Message("invalid tsvector");
}

// A word and the zero byte behind it.
Result<std::string> TakeWord(ByteReader* reader) {
  const std::string_view rest = reader->rest();
  const size_t length = rest.find('\0');
  if (length == std::string_view::npos || length > kLexemeBytesMax) return Malformed();
  std::string word(rest.substr(0, length));
  HELIOS_TRY(ValidateUtf8(word));
  *reader = ByteReader(rest.substr(length + 1));
  return word;
}

}  // namespace

Lexeme TsvectorReader::At(uint32_t index) const {
  Lexeme lexeme;
  lexeme.word = word(index);
  const uint16_t count = position_count(index);
  lexeme.positions.reserve(count);
  for (uint32_t i = 0; i < count; ++i) lexeme.positions.push_back(position(index, i));
  return lexeme;
}

uint32_t TsvectorReader::LowerBound(std::string_view word) const {
  uint32_t low = 0;
  uint32_t high = count_;
  while (low < high) {
    const uint32_t middle = low + (high - low) / 2;
    if (this->word(middle) < word) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low;
}

Result<std::string> MakeTsvector(const std::vector<Lexeme>& lexemes) {
  const size_t pg_bytes = PgBytesOf(lexemes);
  if (pg_bytes > kPgBytesMax) {
    return Error(ErrorCode::kProgramLimitExceeded)
        .Message("string is too long for tsvector ({} bytes, max {} bytes)", pg_bytes, kPgBytesMax);
  }
  std::string value;
  AppendLittleEndian(&value, static_cast<uint32_t>(lexemes.size()));
  uint32_t end = 0;
  for (const Lexeme& lexeme : lexemes) {
    end += static_cast<uint32_t>(2 + 2 * lexeme.positions.size() + lexeme.word.size());
    AppendLittleEndian(&value, end);
  }
  value.reserve(value.size() + end);
  for (const Lexeme& lexeme : lexemes) {
    AppendLittleEndian(&value, static_cast<uint16_t>(lexeme.positions.size()));
    for (const LexemePosition position : lexeme.positions) {
      AppendLittleEndian(&value, position.bits());
    }
    value += lexeme.word;
  }
  return value;
}

Result<std::string> MakeTsvectorOfUnsorted(std::vector<Lexeme> lexemes) {
  std::ranges::stable_sort(lexemes, {}, &Lexeme::word);
  std::vector<Lexeme> merged;
  for (Lexeme& lexeme : lexemes) {
    if (merged.empty() || merged.back().word != lexeme.word) {
      merged.push_back(std::move(lexeme));
    } else {
      std::vector<LexemePosition>& positions = merged.back().positions;
      positions.insert(positions.end(), lexeme.positions.begin(), lexeme.positions.end());
    }
  }
  for (Lexeme& lexeme : merged) SortPositions(&lexeme.positions);
  return MakeTsvector(merged);
}

std::vector<Lexeme> ReadTsvector(std::string_view value) {
  const TsvectorReader reader(value);
  std::vector<Lexeme> lexemes;
  lexemes.reserve(reader.size());
  for (uint32_t i = 0; i < reader.size(); ++i) lexemes.push_back(reader.At(i));
  return lexemes;
}

int WeightOfLetter(char letter) {
  const char lower = static_cast<char>(letter | 0x20);
  return lower >= 'a' && lower <= 'd' ? 'd' - lower : -1;
}

Result<std::string> ParseTsvector(std::string_view text) {
  LexemeScanner scanner(text, LexemeScanner::Kind::kVector);
  std::vector<Lexeme> lexemes;
  size_t bytes = 0;
  for (Lexeme lexeme;;) {
    HELIOS_TRY(const bool is_found, scanner.Next(&lexeme));
    if (!is_found) break;
    if (lexeme.word.size() > kLexemeBytesMax) {
      return Error(ErrorCode::kProgramLimitExceeded)
          .Message("word is too long ({} bytes, max {} bytes)", lexeme.word.size(),
                   kLexemeBytesMax);
    }
    if (bytes > kPgBytesMax) {
      return Error(ErrorCode::kProgramLimitExceeded)
          .Message("string is too long for tsvector ({} bytes, max {} bytes)", bytes, kPgBytesMax);
    }
    bytes += lexeme.word.size();
    lexemes.push_back(std::move(lexeme));
    lexeme = {};
  }
  return MakeTsvectorOfUnsorted(std::move(lexemes));
}

void FormatTsvector(std::string_view value, std::string* out) {
  const TsvectorReader reader(value);
  for (uint32_t i = 0; i < reader.size(); ++i) {
    if (i > 0) out->push_back(' ');
    AppendQuotedLexeme(reader.word(i), out);
    const uint16_t count = reader.position_count(i);
    for (uint32_t j = 0; j < count; ++j) {
      const LexemePosition position = reader.position(i, j);
      out->push_back(j == 0 ? ':' : ',');
      out->append(std::to_string(position.place()));
      if (position.weight() > 0) out->push_back("DCBA"[position.weight()]);
    }
  }
}

Result<std::string> ParseTsvectorBinary(std::string_view bytes) {
  ByteReader reader(bytes);
  const Result<uint32_t> count = reader.BigEndian<uint32_t>();
  if (!count.ok()) return Malformed();
  std::vector<Lexeme> lexemes;
  for (uint32_t i = 0; i < *count; ++i) {
    Lexeme lexeme;
    HELIOS_TRY(lexeme.word, TakeWord(&reader));
    const Result<uint16_t> position_count = reader.BigEndian<uint16_t>();
    if (!position_count.ok() || *position_count > kLexemePositionsMax) return Malformed();
    for (uint16_t j = 0; j < *position_count; ++j) {
      const Result<uint16_t> bits = reader.BigEndian<uint16_t>();
      if (!bits.ok()) return Malformed();
      const LexemePosition position = LexemePosition::FromBits(*bits);
      if (j > 0 && position.place() <= lexeme.positions.back().place()) {
        return Error(ErrorCode::kInvalidBinaryRepresentation)
            .Message("position information is misordered");
      }
      lexeme.positions.push_back(position);
    }
    lexemes.push_back(std::move(lexeme));
  }
  if (!reader.empty()) return Malformed();
  return MakeTsvectorOfUnsorted(std::move(lexemes));
}

void FormatTsvectorBinary(std::string_view value, std::string* out) {
  const TsvectorReader reader(value);
  AppendBigEndian(out, reader.size());
  for (uint32_t i = 0; i < reader.size(); ++i) {
    out->append(reader.word(i));
    out->push_back('\0');
    const uint16_t count = reader.position_count(i);
    AppendBigEndian(out, count);
    for (uint32_t j = 0; j < count; ++j) AppendBigEndian(out, reader.position(i, j).bits());
  }
}

int CompareTsvectors(std::string_view left, std::string_view right) {
  std::string left_key;
  std::string right_key;
  AppendTsvectorKey(left, &left_key);
  AppendTsvectorKey(right, &right_key);
  return left_key.compare(right_key);
}

// Lexemes with positions come before those without, and later positions before earlier ones.
void AppendTsvectorKey(std::string_view value, std::string* key) {
  const std::vector<Lexeme> lexemes = ReadTsvector(value);
  AppendBigEndian(key, static_cast<uint32_t>(PgBytesOf(lexemes) + 4 * lexemes.size()));
  AppendBigEndian(key, static_cast<uint32_t>(lexemes.size()));
  for (const Lexeme& lexeme : lexemes) {
    const auto count = static_cast<uint16_t>(lexeme.positions.size());
    key->push_back(count > 0 ? 0 : 1);
    key->append(lexeme.word);
    key->push_back('\0');
    if (count == 0) continue;
    AppendBigEndian(key, static_cast<uint16_t>(~count));
    for (const LexemePosition position : lexeme.positions) {
      const uint32_t bits = position.place() << 2 | position.weight();
      AppendBigEndian(key, static_cast<uint16_t>(~bits));
    }
  }
}

bool ReadTsvectorKey(std::string_view* key, std::string* value) {
  ByteReader reader(*key);
  const Result<uint32_t> bytes = reader.BigEndian<uint32_t>();
  const Result<uint32_t> count = reader.BigEndian<uint32_t>();
  if (!bytes.ok() || !count.ok()) return false;
  std::vector<Lexeme> lexemes;
  for (uint32_t i = 0; i < *count; ++i) {
    const Result<uint8_t> has_none = reader.BigEndian<uint8_t>();
    if (!has_none.ok() || *has_none > 1) return false;
    Result<std::string> word = TakeWord(&reader);
    if (!word.ok() || (i > 0 && *word <= lexemes.back().word)) return false;
    Lexeme& lexeme = lexemes.emplace_back();
    lexeme.word = std::move(*word);
    if (*has_none == 1) continue;
    const Result<uint16_t> inverted_count = reader.BigEndian<uint16_t>();
    if (!inverted_count.ok()) return false;
    const auto position_count = static_cast<uint16_t>(~*inverted_count);
    if (position_count == 0 || position_count > kLexemePositionsMax) return false;
    for (uint16_t j = 0; j < position_count; ++j) {
      const Result<uint16_t> inverted = reader.BigEndian<uint16_t>();
      if (!inverted.ok()) return false;
      const auto bits = static_cast<uint16_t>(~*inverted);
      lexeme.positions.emplace_back(bits >> 2, bits & 3);
    }
  }
  Result<std::string> made = MakeTsvector(lexemes);
  if (!made.ok()) return false;
  *value = std::move(*made);
  *key = reader.rest();
  return true;
}

}  // namespace helios

#include "common/types/search/internal/lexeme_scanner.h"

#include <algorithm>

#include "common/types/search/characters.h"

namespace helios {

Status LexemeScanner::SyntaxError() const {
  return Error(ErrorCode::kSyntaxError)
      .Message("syntax error in {}: \"{}\"", kind_ == Kind::kVector ? "tsvector" : "tsquery",
               text_);
}

void LexemeScanner::SkipSpaces() {
  for (DecodedCharacter next; (next = CharacterAt(text_, at_)).bytes > 0; at_ += next.bytes) {
    if (!IsSpaceCode(next.code)) return;
  }
}

bool LexemeScanner::IsAtWordEnd() const {
  const DecodedCharacter next = CharacterAt(text_, at_);
  if (next.bytes == 0 || IsSpaceCode(next.code) || next.code == ':') return true;
  if (kind_ == Kind::kVector) return false;
  return IsQueryOperator(text_[at_]) || (kind_ == Kind::kWebSearch && next.code == '"');
}

void LexemeScanner::TakeCharacter(std::string* word) {
  const size_t bytes = CharacterAt(text_, at_).bytes;
  word->append(text_.substr(at_, bytes));
  at_ += bytes;
}

Status LexemeScanner::TakeEscaped(std::string* word) {
  ++at_;
  if (at_ >= text_.size()) {
    return Error(ErrorCode::kSyntaxError).Message("there is no escaped character: \"{}\"", text_);
  }
  TakeCharacter(word);
  return Status::Ok();
}

Status LexemeScanner::TakeQuoted(std::string* word) {
  ++at_;
  while (true) {
    if (at_ >= text_.size()) return SyntaxError();
    if (Peek() == '\\') {
      HELIOS_TRY(TakeEscaped(word));
      continue;
    }
    if (Peek() == '\'') {
      ++at_;
      if (Peek() != '\'') break;
    }
    TakeCharacter(word);
  }
  return word->empty() ? SyntaxError() : Status::Ok();
}

// After the colon: 1A,7
Status LexemeScanner::TakePositions(std::vector<LexemePosition>* positions) {
  while (true) {
    if (!IsAsciiDigitCode(static_cast<unsigned char>(Peek()))) return SyntaxError();
    uint32_t place = 0;
    for (; IsAsciiDigitCode(static_cast<unsigned char>(Peek())); ++at_) {
      place = std::min<uint32_t>(place * 10 + static_cast<uint32_t>(Peek() - '0'),
                                 LexemePosition::kPlaceMax);
    }
    if (place == 0) {
      return Error(ErrorCode::kSyntaxError)
          .Message("wrong position info in tsvector: \"{}\"", text_);
    }
    uint32_t weight = 0;
    for (;; ++at_) {
      const char c = Peek();
      const int letter = c == '*' ? 3 : WeightOfLetter(c);
      if (letter >= 0) {
        if (weight != 0) return SyntaxError();
        weight = static_cast<uint32_t>(letter);
      } else if (!IsAsciiDigitCode(static_cast<unsigned char>(c))) {
        break;
      }
    }
    positions->emplace_back(place, weight);
    if (Peek() != ',') break;
    ++at_;
  }
  const DecodedCharacter next = CharacterAt(text_, at_);
  return next.bytes == 0 || IsSpaceCode(next.code) ? Status::Ok() : SyntaxError();
}

Result<bool> LexemeScanner::Next(Lexeme* lexeme) {
  SkipSpaces();
  if (at_ >= text_.size()) return false;
  const bool has_quotes = kind_ != Kind::kWebSearch;
  if (has_quotes && Peek() == '\'') {
    HELIOS_TRY(TakeQuoted(&lexeme->word));
  } else {
    if (kind_ != Kind::kVector && IsQueryOperator(Peek())) return SyntaxError();
    // Whatever the first character is, it belongs to the word.
    for (bool is_first = true; is_first || !IsAtWordEnd(); is_first = false) {
      if (has_quotes && Peek() == '\\') {
        HELIOS_TRY(TakeEscaped(&lexeme->word));
      } else {
        TakeCharacter(&lexeme->word);
      }
    }
  }
  if (kind_ == Kind::kVector && Peek() == ':') {
    ++at_;
    HELIOS_TRY(TakePositions(&lexeme->positions));
  }
  return true;
}

void AppendQuotedLexeme(std::string_view word, std::string* out) {
  out->push_back('\'');
  for (const char c : word) {
    if (c == '\'' || c == '\\') out->push_back(c);
    out->push_back(c);
  }
  out->push_back('\'');
}

}  // namespace helios

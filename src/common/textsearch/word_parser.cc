// A token is matched by trying what it may be, the longer kinds first: "fox.example" is a host,
// "fox.txt/" a file, and "fox." a word. Whoever tries a kind says where the token would end, or
// that it is none. Each loop goes forward only, and remembers the last place where the token may
// end if the rest turns out to be something else.
#include "common/textsearch/word_parser.h"

#include <algorithm>

#include "common/base/ascii.h"
#include "common/types/search/characters.h"

namespace helios::textsearch {
namespace {

using enum TokenType;

bool IsUrlCharacter(char c) {
  constexpr std::string_view kExcluded = "\"<>\\^`{|}";
  return c > ' ' && c < '\x7f' && kExcluded.find(c) == std::string_view::npos;
}

}  // namespace

const TokenTypeInfo& InfoOf(TokenType type) {
  static constexpr TokenTypeInfo kInfos[] = {
      {"asciiword", "Word, all ASCII"},
      {"word", "Word, all letters"},
      {"numword", "Word, letters and digits"},
      {"email", "Email address"},
      {"url", "URL"},
      {"host", "Host"},
      {"sfloat", "Scientific notation"},
      {"version", "Version number"},
      {"hword_numpart", "Hyphenated word part, letters and digits"},
      {"hword_part", "Hyphenated word part, all letters"},
      {"hword_asciipart", "Hyphenated word part, all ASCII"},
      {"blank", "Space symbols"},
      {"tag", "XML tag"},
      {"protocol", "Protocol head"},
      {"numhword", "Hyphenated word, letters and digits"},
      {"asciihword", "Hyphenated word, all ASCII"},
      {"hword", "Hyphenated word, all letters"},
      {"url_path", "URL path"},
      {"file", "File or path name"},
      {"float", "Decimal notation"},
      {"int", "Signed integer"},
      {"uint", "Unsigned integer"},
      {"entity", "XML entity"},
  };
  static_assert(std::size(kInfos) == kTokenTypeCount);
  return kInfos[static_cast<size_t>(type) - 1];
}

bool WordParser::Next(Token* token) {
  if (at_ >= text_.size()) return false;
  Match match;
  repeats_ = false;
  if (mode_ == Mode::kUrlPath) {
    mode_ = Mode::kAnything;
    match = MatchUrlPath();
  } else if (mode_ != Mode::kHyphenParts || !MatchHyphenPart(&match)) {
    mode_ = Mode::kAnything;
    match = MatchAnything();
  }
  *token = {match.type, text_.substr(at_, match.end - at_)};
  if (!repeats_) at_ = match.end;
  return true;
}

bool WordParser::IsLetterAt(size_t at) const { return IsAsciiLetter(At(at)); }
bool WordParser::IsDigitAt(size_t at) const { return At(at) >= '0' && At(at) <= '9'; }
bool WordParser::IsFileCharacterAt(size_t at) const {
  return IsLetterAt(at) || IsDigitAt(at) || At(at) == '_';
}
// Whether a letter stands there, or a mark that belongs to one.
bool WordParser::ContinuesWordAt(size_t at, size_t* bytes) const {
  const DecodedCharacter next = CharacterAt(text_, at);
  *bytes = next.bytes;
  return next.bytes > 0 && (IsLetterCode(next.code) || IsCombiningCode(next.code));
}
size_t WordParser::SkipDigits(size_t at) const {
  while (IsDigitAt(at)) ++at;
  return at;
}

WordParser::Match WordParser::MatchAnything() {
  Match match;
  const char first = text_[at_];
  if (first == '<' && MatchTag(&match)) return match;
  if (is_in_script_) return MatchBlank(at_ + 1);
  if (IsLetterAt(at_)) return MatchAsciiWord();
  if (IsDigitAt(at_)) return MatchUnsigned();
  const DecodedCharacter character = CharacterAt(text_, at_);
  if (IsLetterCode(character.code)) return MatchWord(at_ + character.bytes);
  if ((first == '-' || first == '+') && IsDigitAt(at_ + 1)) return MatchSigned();
  if (first == '&' && MatchEntity(&match)) return match;
  if (first == '/' && MatchFile(at_ + 1, &match)) return match;
  const char second = At(at_ + 1);
  // A dot or a tilde begins a file where it is a folder: ../a, ./a and ~/a, but also ~a.
  const bool may_be_file = (first == '~' && (second == '/' || IsFileCharacterAt(at_ + 1))) ||
                           (first == '.' && (second == '.' || second == '/'));
  if (may_be_file && MatchFile(at_, &match)) return match;
  return MatchBlank(at_ + character.bytes);
}

// Up to what may begin a token.
WordParser::Match WordParser::MatchBlank(size_t at) const {
  for (DecodedCharacter next; (next = CharacterAt(text_, at)).bytes > 0; at += next.bytes) {
    if (next.code == '<') break;
    if (is_in_script_) continue;
    if (next.code == '-' || next.code == '+' || next.code == '&' || next.code == '/' ||
        IsLetterOrDigitCode(next.code)) {
      break;
    }
  }
  return {kBlank, at};
}

WordParser::Match WordParser::MatchUrlPath() const {
  size_t end = at_ + 1;
  while (end < text_.size() && IsUrlCharacter(text_[end])) ++end;
  return {kUrlPath, end};
}

// --- words

WordParser::Match WordParser::MatchAsciiWord() {
  size_t at = at_;
  while (IsLetterAt(at)) ++at;
  Match match;
  switch (At(at)) {
    case '.':
      if (MatchHost(at, &match)) return match;
      if (IsFileCharacterAt(at + 1) && MatchFile(at + 1, &match)) return match;
      break;
    case '-':
      if (MatchHost(at, &match)) return match;
      if (MatchHyphenated(at, kAsciiHyphenated, &match)) return match;
      break;
    case '_':
      if (MatchHost(at, &match)) return match;
      break;
    case '@':
      if (MatchEmail(at + 1, &match)) return match;
      break;
    case ':':
      if (At(at + 1) == '/' && At(at + 2) == '/') return {kProtocol, at + 3};
      break;
    case '/':
      if (MatchFile(at + 1, &match)) return match;
      break;
    default:
      if (IsDigitAt(at)) return MatchHost(at, &match) ? match : MatchNumericWord(at + 1);
      if (size_t bytes; ContinuesWordAt(at, &bytes)) return MatchWord(at + bytes);
      break;
  }
  return {kAsciiWord, at};
}

WordParser::Match WordParser::MatchWord(size_t at) {
  for (size_t bytes; ContinuesWordAt(at, &bytes); at += bytes) {
  }
  if (IsDigitAt(at)) return MatchNumericWord(at + 1);
  Match match;
  if (At(at) == '-' && MatchHyphenated(at, kHyphenated, &match)) return match;
  return {kWord, at};
}

WordParser::Match WordParser::MatchNumericWord(size_t at) {
  for (size_t bytes = 1; IsDigitAt(at) || ContinuesWordAt(at, &bytes); at += bytes, bytes = 1) {
  }
  Match match;
  const char next = At(at);
  if (next == '@' && MatchEmail(at + 1, &match)) return match;
  if (next == '/' && MatchFile(at + 1, &match)) return match;
  if (next == '.' && IsFileCharacterAt(at + 1) && MatchFile(at + 1, &match)) return match;
  if (next == '-' && MatchHyphenated(at, kNumericHyphenated, &match)) return match;
  return {kNumericWord, at};
}

// From the first hyphen on. A part may begin with digits, but must have a letter.
bool WordParser::MatchHyphenated(size_t at, TokenType type, Match* match) {
  bool is_found = false;
  while (At(at) == '-') {
    const size_t letter_at = SkipDigits(at + 1);
    const DecodedCharacter letter = CharacterAt(text_, letter_at);
    const bool has_digits = letter_at > at + 1;
    if (letter.bytes == 0 ||
        !(IsLetterCode(letter.code) || (has_digits && IsCombiningCode(letter.code)))) {
      break;
    }
    if (has_digits) type = kNumericHyphenated;
    is_found = true;
    at = letter_at;
    for (size_t bytes = 1; IsDigitAt(at) || ContinuesWordAt(at, &bytes); at += bytes, bytes = 1) {
      if (IsDigitAt(at)) {
        type = kNumericHyphenated;
      } else if (type == kAsciiHyphenated && !IsLetterAt(at)) {
        type = kHyphenated;
      }
    }
  }
  if (!is_found) return false;
  *match = {type, at};
  mode_ = Mode::kHyphenParts;
  repeats_ = true;
  return true;
}

// False: the parts have ended.
bool WordParser::MatchHyphenPart(Match* match) {
  size_t bytes = 1;
  if (text_[at_] == '-') {
    const bool goes_on = IsDigitAt(at_ + 1) || ContinuesWordAt(at_ + 1, &bytes);
    *match = {kBlank, at_ + 1};
    return goes_on;
  }
  const size_t letter_at = SkipDigits(at_);
  if (!ContinuesWordAt(letter_at, &bytes) ||
      (letter_at == at_ && !IsLetterCode(CharacterAt(text_, at_).code))) {
    return false;
  }
  TokenType type = letter_at > at_ ? kNumericPart : kAsciiPart;
  size_t at = letter_at;
  for (bytes = 1; IsDigitAt(at) || ContinuesWordAt(at, &bytes); at += bytes, bytes = 1) {
    if (IsDigitAt(at)) {
      type = kNumericPart;
    } else if (type == kAsciiPart && !IsLetterAt(at)) {
      type = kWordPart;
    }
  }
  *match = {type, at};
  return true;
}

// --- numbers

WordParser::Match WordParser::MatchUnsigned() {
  const size_t at = SkipDigits(at_);
  Match match;
  const char next = At(at);
  if ((next == '.' || next == '-' || next == '_') && MatchHost(at, &match)) return match;
  if (next == '.' && IsDigitAt(at + 1)) return MatchVersion(at + 1);
  if (MatchExponent(at, &match)) return match;
  if (next == '@' && MatchEmail(at + 1, &match)) return match;
  if (IsLetterAt(at) && MatchHost(at, &match)) return match;
  if (size_t bytes; ContinuesWordAt(at, &bytes)) return MatchNumericWord(at + bytes);
  if (next == '/' && MatchFile(at + 1, &match)) return match;
  return {kUnsigned, at};
}

// From behind the first dot on.
WordParser::Match WordParser::MatchVersion(size_t at) const {
  at = SkipDigits(at);
  Match match;
  if (At(at) != '.' || !IsDigitAt(at + 1)) {
    return MatchExponent(at, &match) ? match : Match{kDecimal, at};
  }
  while (At(at) == '.' && IsDigitAt(at + 1)) at = SkipDigits(at + 1);
  return {kVersion, at};
}

WordParser::Match WordParser::MatchSigned() const {
  size_t at = SkipDigits(at_ + 1);
  TokenType type = kInteger;
  if (At(at) == '.' && IsDigitAt(at + 1)) {
    type = kDecimal;
    at = SkipDigits(at + 1);
    // A version has no sign.
    if (At(at) == '.' && IsDigitAt(at + 1)) return {kBlank, at_ + 1};
  }
  Match match;
  return MatchExponent(at, &match) ? match : Match{type, at};
}

bool WordParser::MatchExponent(size_t at, Match* match) const {
  if (AsciiLower(At(at)) != 'e') return false;
  const bool has_sign = At(at + 1) == '+' || At(at + 1) == '-';
  const size_t digits_at = at + (has_sign ? 2 : 1);
  if (!IsDigitAt(digits_at)) return false;
  *match = {kScientific, SkipDigits(digits_at)};
  return true;
}

// --- hosts, addresses and files

// From behind the first name on. A host has a dot, and behind it a domain that begins with two
// letters: so "example.com" is one, and "1.5" is none.
bool WordParser::MatchHost(size_t at, Match* match) {
  if (at < host_dead_end_) return false;
  // How much of a domain has been read: what begins behind a dot with one letter, or with more.
  enum class Domain : uint8_t { kNone, kBegun, kFound };
  Domain domain = Domain::kNone;
  size_t end = 0;  // Where the host may end, if what follows is no part of it.
  for (;; ++at) {
    const char c = At(at);
    if (IsLetterAt(at)) {
      if (domain == Domain::kBegun) domain = Domain::kFound;
      continue;
    }
    if (IsDigitAt(at)) {
      domain = Domain::kNone;
      continue;
    }
    if (domain == Domain::kFound) {
      end = at;
      if (c == ':' && IsDigitAt(at + 1)) {
        end = SkipDigits(at + 1);
        break;
      }
    }
    if (c == '@' && MatchEmail(at + 1, match)) return true;
    const bool joins = c == '.' || c == '-' || c == '_';
    if (!joins || !(IsLetterAt(at + 1) || IsDigitAt(at + 1))) break;
    domain = c == '.' && IsLetterAt(at + 1) ? Domain::kBegun : Domain::kNone;
    ++at;
  }
  if (end > 0) return MatchHostEnd(end, match);
  host_dead_end_ = at;
  return false;
}

// A host with a path behind it is a URL first, and then both again.
bool WordParser::MatchHostEnd(size_t at, Match* match) {
  *match = {kHost, at};
  if (at >= text_.size()) return true;
  if (wants_host_) {
    wants_host_ = false;
    mode_ = Mode::kUrlPath;
    return true;
  }
  if (text_[at] != '/' || at + 1 >= text_.size() || !IsUrlCharacter(text_[at + 1])) return true;
  size_t end = at + 1;
  while (end < text_.size() && IsUrlCharacter(text_[end])) ++end;
  *match = {kUrl, end};
  wants_host_ = true;
  repeats_ = true;
  return true;
}

// From behind the @ on.
bool WordParser::MatchEmail(size_t at, Match* match) {
  if (wants_host_) {
    wants_host_ = false;
    return false;
  }
  WordParser rest(text_.substr(at));
  rest.wants_host_ = true;
  Token token;
  if (!rest.Next(&token) || token.type != kHost) return false;
  *match = {kEmail, at + token.text.size()};
  return true;
}

// From behind a slash on, or from a dot or tilde at the beginning.
bool WordParser::MatchFile(size_t at, Match* match) {
  if (at < file_dead_end_) return false;
  size_t end = 0;  // Where the path may end, if what follows is no part of it.
  while (true) {
    if (!SkipUnnamedFolders(&at, &end)) break;
    while (IsFileCharacterAt(at) || At(at) == '-' || (At(at) == '.' && IsFileCharacterAt(at + 1))) {
      ++at;
    }
    end = at;
    if (At(at) != '/') break;
    ++at;
  }
  *match = {kFile, end};
  return end > 0;
}

// Goes on behind ./ and ../ and ~/ to the next name. False: there is none; `*end` is behind a last
// folder with two dots.
bool WordParser::SkipUnnamedFolders(size_t* at, size_t* end) {
  bool may_end = false;
  while (!IsFileCharacterAt(*at)) {
    const char c = At(*at);
    const char next = At(*at + 1);
    if (c != '.' && c != '~') break;
    if (IsFileCharacterAt(*at + 1)) {
      ++*at;
    } else if (next == '/') {
      *at += 2;
    } else if (c == '.' && next == '.') {
      const DecodedCharacter third = CharacterAt(text_, *at + 2);
      if (third.bytes > 0 && third.code != '/' && !IsSpaceCode(third.code)) break;
      may_end = true;
      *end = *at + 2;
      if (third.code != '/') return false;
      *at += 3;
    } else {
      break;
    }
  }
  if (IsFileCharacterAt(*at)) return true;
  if (!may_end) file_dead_end_ = *at;
  return false;
}

// --- markup

// &amp; &#38; &#x26;
bool WordParser::MatchEntity(Match* match) const {
  size_t at = at_ + 1;
  if (At(at) == '#') {
    ++at;
    const bool is_hex = AsciiLower(At(at)) == 'x';
    if (is_hex) ++at;
    const size_t begin = at;
    while (IsDigitAt(at) || (is_hex && AsciiLower(At(at)) >= 'a' && AsciiLower(At(at)) <= 'f')) {
      ++at;
    }
    if (at == begin) return false;
  } else {
    if (!IsLetterAt(at) && At(at) != ':' && At(at) != '_') return false;
    for (DecodedCharacter next; (next = CharacterAt(text_, at)).bytes > 0; at += next.bytes) {
      constexpr std::string_view kSigns = ":_.-";
      if (!IsLetterOrDigitCode(next.code) && kSigns.find(At(at)) == std::string_view::npos) break;
    }
  }
  if (At(at) != ';') return false;
  *match = {kEntity, at + 1};
  return true;
}

bool WordParser::MatchTag(Match* match) {
  size_t at = at_ + 1;
  const char first = At(at);
  if (first == '!') return MatchComment(match);
  if (first == '?') return At(at + 1) == 'x' && MatchTagRest(at + 2, match);
  if (first == '/') ++at;
  if (!IsLetterAt(at) && (first == '/' || (first != ':' && first != '_'))) return false;
  for (DecodedCharacter next; (next = CharacterAt(text_, at)).bytes > 0; at += next.bytes) {
    if (next.code == '/') {
      *match = {kTag, at + 2};
      return At(at + 1) == '>';
    }
    if (next.code == '>' || IsSpaceCode(next.code)) {
      NoteTagName(at);
      return MatchTagRest(at, match);
    }
    constexpr std::string_view kSigns = ":_.-";
    if (!IsLetterOrDigitCode(next.code) && kSigns.find(At(at)) == std::string_view::npos) break;
  }
  return false;
}

void WordParser::NoteTagName(size_t end) {
  const std::string_view name = text_.substr(at_, end - at_);
  if (EqualsIgnoringCase(name, "<script") || EqualsIgnoringCase(name, "<style")) {
    is_in_script_ = true;
  } else if (EqualsIgnoringCase(name, "</script") || EqualsIgnoringCase(name, "</style")) {
    is_in_script_ = false;
  }
}

bool WordParser::MatchComment(Match* match) {
  const size_t at = at_ + 2;
  if (AsciiLower(At(at)) == 'd') return MatchTagRest(at + 1, match);  // <!DOCTYPE
  if (At(at) != '-' || At(at + 1) != '-' || at < comment_dead_end_) return false;
  const size_t end = text_.find("-->", at + 2);
  if (end == std::string_view::npos) {
    comment_dead_end_ = text_.size();
    return false;
  }
  *match = {kTag, end + 3};
  return true;
}

// Attributes, up to the end of the tag.
bool WordParser::MatchTagRest(size_t at, Match* match) const {
  while (at < text_.size()) {
    const char c = text_[at];
    if (c == '>') {
      *match = {kTag, at + 1};
      return true;
    }
    if (c == '\'' || c == '"') {
      for (++at; at < text_.size() && text_[at] != c; ++at) {
        if (text_[at] == '\\') ++at;
      }
      ++at;
      continue;
    }
    const DecodedCharacter next = CharacterAt(text_, at);
    constexpr std::string_view kSigns = "=-_#/:.&?%~";
    if (!IsLetterAt(at) && !IsDigitAt(at) && kSigns.find(c) == std::string_view::npos &&
        !IsSpaceCode(next.code)) {
      return false;
    }
    at += next.bytes;
  }
  return false;
}

}  // namespace helios::textsearch

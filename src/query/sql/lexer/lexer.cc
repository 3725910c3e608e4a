#include "query/sql/lexer/lexer.h"

#include <algorithm>
#include <charconv>

#include "common/base/ascii.h"
#include "common/types/utf8.h"

namespace helios::sql::dialect {
namespace {

enum class Class : uint8_t { kOther, kLetter, kDigit, kBlank };

constexpr std::array<Class, 256> kClasses = [] {
  std::array<Class, 256> classes = {};
  for (int c = 'a'; c <= 'z'; ++c) classes[c] = classes[c - 'a' + 'A'] = Class::kLetter;
  for (int c = 128; c < 256; ++c) classes[c] = Class::kLetter;
  classes['_'] = classes['$'] = Class::kLetter;
  for (int c = '0'; c <= '9'; ++c) classes[c] = Class::kDigit;
  for (const char c : {' ', '\t', '\n', '\r', '\f', '\v'}) {
    classes[static_cast<uint8_t>(c)] = Class::kBlank;
  }
  return classes;
}();

constexpr Class ClassOf(char c) { return kClasses[static_cast<uint8_t>(c)]; }
constexpr bool IsDigit(char c) { return ClassOf(c) == Class::kDigit; }
constexpr bool IsNamePart(char c) {
  return ClassOf(c) == Class::kLetter || ClassOf(c) == Class::kDigit;
}
constexpr bool IsHexDigit(char c) {
  return IsDigit(c) || (AsciiLower(c) >= 'a' && AsciiLower(c) <= 'f');
}
constexpr bool IsBit(char c) { return c == '0' || c == '1'; }
// Only T-SQL has names in brackets. It also has $12.50, and 0x without digits.
constexpr bool HasBrackets(const Lexis& lexis) { return lexis.name_begin == '['; }
// A letter of T-SQL, where #orders is a temporary table, and of Oracle.
constexpr bool IsNumberSign(const Lexis& lexis, char c) {
  return c == '#' && (HasBrackets(lexis) || lexis.has_oracle_tokens);
}

// Oracle's q'[…]' or nq'[…]' at the start of `text`. Gives its length; 0: none is there.
size_t ReadDelimitedText(std::string_view text, Token* token) {
  constexpr std::string_view kOpening = "[({<", kClosing = "])}>";
  const size_t at = AsciiLower(text[0]) == 'n' ? 1 : 0;
  if (text.size() < at + 3 || AsciiLower(text[at]) != 'q' || text[at + 1] != '\'') return 0;
  const size_t pair = kOpening.find(text[at + 2]);
  const char closing[] = {pair == std::string_view::npos ? text[at + 2] : kClosing[pair], '\''};
  const size_t end = text.find(std::string_view(closing, 2), at + 3);
  const bool is_whole = end != std::string_view::npos && static_cast<uint8_t>(closing[0]) < 128;
  token->kind = is_whole ? TokenKind::kText : TokenKind::kBad;
  if (is_whole) token->value = text.substr(at + 3, end - at - 3);
  return is_whole ? end + 2 : text.size();
}

}  // namespace

std::string SwapCase(std::string_view name) {
  const auto has = [name](char first, char last) {
    return std::ranges::any_of(name, [=](char c) { return c >= first && c <= last; });
  };
  std::string swapped(name);
  if (has('a', 'z') && has('A', 'Z')) return swapped;
  for (char& c : swapped) {
    if (AsciiLower(c) >= 'a' && AsciiLower(c) <= 'z') c ^= 'a' ^ 'A';
  }
  return swapped;
}

void Lexer::SkipLine() { at_ = std::min(text_.find('\n', at_), text_.size()); }

// What follows the version is read as if the comment were not there.
void Lexer::EnterVersionComment() {
  constexpr size_t kDigitsMin = 5, kDigitsMax = 6;
  size_t digits = 0;
  int version = 0;
  while (digits < kDigitsMax && IsDigit(At(3 + digits))) {
    version = version * 10 + (At(3 + digits) - '0');
    ++digits;
  }
  if (digits < kDigitsMin) digits = version = 0;  // They belong to the text.
  if (version <= lexis_.version) {
    at_ += 3 + digits;
    ++version_comments_;
    return;
  }
  // It is for newer servers. Comments inside of it end for themselves.
  at_ += 3;
  int depth = 1;
  while (depth > 0 && at_ < text_.size()) {
    const bool opens = At(0) == '/' && At(1) == '*';
    const bool closes = At(0) == '*' && At(1) == '/';
    depth += opens ? 1 : closes ? -1 : 0;
    at_ += opens || closes ? 2 : 1;
  }
}

bool Lexer::SkipComment() {
  if (At(2) == '!' && lexis_.version > 0) {
    EnterVersionComment();
    return true;
  }
  size_t end = text_.find("*/", at_ + 2);
  // Each comment that opens before the end moves the end on by one.
  for (size_t at = at_ + 2; lexis_.has_nested_comments && end != text_.npos && at < end; ++at) {
    if (text_[at] == '/' && text_[at + 1] == '*') end = text_.find("*/", end + 2);
  }
  if (end == std::string_view::npos) return false;
  at_ = end + 2;
  return true;
}

bool Lexer::SkipBlanks() {
  while (at_ < text_.size()) {
    const char c = text_[at_];
    if (ClassOf(c) == Class::kBlank) {
      ++at_;
    } else if (c == '/' && At(1) == '*') {
      if (!SkipComment()) return false;
    } else if (c == '*' && At(1) == '/' && version_comments_ > 0) {
      at_ += 2;
      --version_comments_;
    } else if (c == '-' && At(1) == '-' &&
               (!lexis_.dashes_need_blank || at_ + 2 == text_.size() ||
                static_cast<uint8_t>(At(2)) <= ' ')) {
      SkipLine();
    } else if ((c == '#' && lexis_.has_hash_comments) ||
               (c == '/' && At(1) == '/' && lexis_.has_slash_comments)) {
      SkipLine();
    } else {
      break;
    }
  }
  return true;
}

void Lexer::ReadWord(Token* token) {
  const size_t begin = at_;
  uint32_t hash = 0;
  for (; at_ < text_.size() && (IsNamePart(text_[at_]) || IsNumberSign(lexis_, text_[at_]));
       ++at_) {
    hash = AddToWordHash(hash, text_[at_]);
  }
  token->kind = TokenKind::kWord;
  token->word = is_behind_dot_ ? Word::kNoWord : FindWord(text_.substr(begin, at_ - begin), hash);
}

bool Lexer::ReadDigits(Token* token) {
  const char first = AsciiLower(At(0));
  if (first != '0' && first != 'x' && first != 'b') return false;
  const char second = AsciiLower(At(1));
  const char base = first == '0' ? At(1) : first;  // 0X1F and 0B1 are names.
  const bool is_quoted = (first == 'x' || first == 'b') && second == '\'';
  const bool is_prefixed = first == '0' && (base == 'x' || base == 'b');
  if (!is_quoted && !is_prefixed) return false;
  const bool is_hex = AsciiLower(base) == 'x';
  const auto is_digit = is_hex ? IsHexDigit : IsBit;
  size_t end = at_ + 2;
  while (end < text_.size() && is_digit(text_[end])) ++end;
  const std::string_view digits = text_.substr(at_ + 2, end - at_ - 2);
  const bool ends = is_quoted ? end < text_.size() && text_[end] == '\''
                              : (!digits.empty() || HasBrackets(lexis_)) &&
                                    (end == text_.size() || !IsNamePart(text_[end]));
  if (is_prefixed && !ends) return false;
  // x'123' has half a byte too little.
  const bool is_whole = ends && (!is_quoted || !is_hex || digits.size() % 2 == 0);
  at_ = is_quoted ? std::min(end + 1, text_.size()) : end;
  token->value = digits;
  token->kind = !is_whole ? TokenKind::kBad : is_hex ? TokenKind::kHex : TokenKind::kBits;
  return true;
}

void Lexer::ReadNumber(Token* token) {
  const size_t begin = at_;
  const auto skip_digits = [this] {
    while (IsDigit(At(0))) ++at_;
  };
  skip_digits();
  token->kind = TokenKind::kInteger;
  if (At(0) == '.' && !(lexis_.has_oracle_tokens && At(1) == '.')) {
    ++at_;
    token->kind = TokenKind::kDecimal;
    skip_digits();
  }
  const size_t sign = At(1) == '+' || At(1) == '-' ? 1 : 0;
  if (AsciiLower(At(0)) == 'e' && IsDigit(At(1 + sign))) {
    at_ += 1 + sign;
    token->kind = TokenKind::kFloat;
    skip_digits();
  }
  if (lexis_.has_number_suffixes && ReadSuffix(token)) return;
  if (token->kind != TokenKind::kInteger || !IsNamePart(At(0)) || lexis_.has_oracle_tokens) return;
  at_ = begin;  // Names may begin with digits.
  ReadWord(token);
}

bool Lexer::ReadSuffix(Token* token) {
  std::string suffix;
  while (suffix.size() < 3 && IsNamePart(At(suffix.size())))
    suffix += AsciiLower(At(suffix.size()));
  const bool is_whole = suffix == "l" || suffix == "s" || suffix == "y";
  const bool is_known = is_whole ? token->kind == TokenKind::kInteger
                                 : suffix == "bd" || suffix == "d" || suffix == "f";
  if (!is_known) return false;
  at_ += suffix.size();
  token->kind = TokenKind::kSuffixedNumber;
  token->value = std::move(suffix);
  return true;
}

bool Lexer::ReadCodeEscape(std::string* value) {
  const char c = At(1);
  const bool is_snowflake = lexis_.escapes == Escapes::kSnowflake;
  const bool is_octal = c >= '0' && c <= '3';
  const size_t digits = is_octal                    ? 3
                        : c == 'u'                  ? 4
                        : c == 'x' && is_snowflake  ? 2
                        : c == 'U' && !is_snowflake ? 8
                                                    : 0;
  const size_t begin = at_ + (is_octal ? 1 : 2);
  if (digits == 0 || begin + digits > text_.size()) return false;
  const char* const end = text_.data() + begin + digits;
  uint32_t code = 0;
  if (std::from_chars(text_.data() + begin, end, code, is_octal ? 8 : 16).ptr != end) return false;
  at_ = begin + digits;
  // Two halves of UTF-16 are one character.
  uint32_t low = 0;
  if (code >> 10 == 0x36 && At(0) == '\\' && At(1) == 'u' && at_ + 6 <= text_.size() &&
      std::from_chars(end + 2, end + 6, low, 16).ptr == end + 6 && low >> 10 == 0x37) {
    code = 0x10000 + ((code & 0x3ff) << 10 | (low & 0x3ff));
    at_ += 6;
  }
  constexpr uint32_t kReplacement = 0xfffd;
  utf8::Append(code > 0x10ffff || code >> 11 == 0x1b ? kReplacement : code, value);
  return true;
}

void Lexer::ReadEscape(std::string* value) {
  if (lexis_.escapes != Escapes::kMySql && ReadCodeEscape(value)) return;
  const char c = At(1);
  at_ += 2;
  if (lexis_.escapes == Escapes::kSnowflake && (c == 'f' || c == 'Z' || c == '%' || c == '_')) {
    value->push_back(c == 'f' ? '\f' : c);
    return;
  }
  switch (c) {
    case 'n':
      value->push_back('\n');
      return;
    case 't':
      value->push_back('\t');
      return;
    case 'r':
      value->push_back('\r');
      return;
    case 'b':
      value->push_back('\b');
      return;
    case '0':
      value->push_back('\0');
      return;
    case 'Z':
      value->push_back('\x1a');
      return;
    case '%':
    case '_':
      value->push_back('\\');  // For LIKE, which reads it again.
      break;
    default:
      break;
  }
  value->push_back(c);
}

bool Lexer::ReadQuoted(char end, bool has_backslashes, std::string* value) {
  ++at_;
  while (at_ < text_.size()) {
    size_t stop = at_;
    while (stop < text_.size() && text_[stop] != end && (text_[stop] != '\\' || !has_backslashes)) {
      ++stop;
    }
    value->append(text_.substr(at_, stop - at_));
    at_ = stop;
    if (at_ == text_.size()) return false;
    if (text_[at_] != end) {
      if (at_ + 1 == text_.size()) return false;
      ReadEscape(value);
      continue;
    }
    if (At(1) != end) {
      ++at_;
      return true;
    }
    value->push_back(end);
    at_ += 2;
  }
  return false;
}

void Lexer::ReadVariable(Token* token) {
  const bool is_of_system = At(1) == '@';
  const size_t prefix = is_of_system ? 2 : 1;
  const char quote = At(prefix);
  const bool is_quoted = quote == lexis_.name_begin || quote == '\'' || quote == '"';
  if (!is_quoted && !IsNamePart(quote) && quote != '.') {
    ReadSign(token);
    return;
  }
  token->kind = is_of_system ? TokenKind::kSystemVariable : TokenKind::kVariable;
  at_ += prefix;
  if (is_quoted) {
    const char end = quote == lexis_.name_begin ? lexis_.name_end : quote;
    const bool has_backslashes = lexis_.has_backslashes && quote != lexis_.name_begin;
    if (!ReadQuoted(end, has_backslashes, &token->value)) token->kind = TokenKind::kBad;
    return;
  }
  const size_t begin = at_;
  while (IsNamePart(At(0)) || At(0) == '.') ++at_;
  token->value = text_.substr(begin, at_ - begin);
}

void Lexer::ReadLocation(Token* token) {
  const size_t begin = at_;
  bool is_quoted = false;
  for (; at_ < text_.size(); ++at_) {
    const char c = text_[at_];
    if (c == '"') is_quoted = !is_quoted;
    const bool ends = ClassOf(c) == Class::kBlank || c == ';' || c == ',' || c == '(' || c == ')';
    if (ends && !is_quoted) break;
  }
  token->value = text_.substr(begin, at_ - begin);
}

bool Lexer::ReadRareToken(Token* token) {
  if (lexis_.has_oracle_tokens) {
    const size_t length = ReadDelimitedText(text_.substr(at_), token);
    at_ += length;
    return length > 0;
  }
  const char c = At(0);
  const bool is_raw =
      lexis_.has_raw_texts && AsciiLower(c) == 'r' && (At(1) == '\'' || At(1) == '"');
  if (is_raw || (lexis_.has_dollar_texts && c == '$' && At(1) == '$')) {
    const std::string_view quote = is_raw ? text_.substr(at_ + 1, 1) : "$$";
    const size_t end = text_.find(quote, at_ + 2);
    token->kind = end == std::string_view::npos ? TokenKind::kBad : TokenKind::kText;
    token->value = text_.substr(at_ + 2, end - at_ - 2);
    at_ = end == std::string_view::npos ? text_.size() : end + quote.size();
  } else if (lexis_.has_dollar_variables && c == '$' && ClassOf(At(1)) == Class::kLetter) {
    token->kind = TokenKind::kVariable;
    for (++at_; IsNamePart(At(0)); ++at_) token->value.push_back(At(0));
  } else if (lexis_.has_stages && c == '@') {
    token->kind = TokenKind::kStage;
    ++at_;
    ReadLocation(token);
  } else if (lexis_.has_stages && EqualsIgnoringCase(text_.substr(at_, 7), "file://")) {
    token->kind = TokenKind::kText;
    ReadLocation(token);
  } else {
    return false;
  }
  return true;
}

void Lexer::ReadSign(Token* token) {
  token->kind = TokenKind::kSign;
  const auto first = static_cast<uint8_t>(text_[at_]);
  if (first < signs_.size()) {
    for (const Word sign : signs_[first]) {
      const std::string_view text = TextOf(sign);
      if (sign == Word::kNoWord || text_.substr(at_, text.size()) != text) continue;
      token->word = sign;
      at_ += text.size();
      return;
    }
  }
  token->kind = TokenKind::kBad;
  ++at_;
}

void Lexer::Next(Token* token) {
  token->value.clear();
  token->word = Word::kNoWord;
  const size_t end_of_last = at_;
  const bool is_complete = SkipBlanks();
  const size_t begin = at_;
  // Parts of a name stand side by side: t.5 is a column, and t .5 is not.
  if (begin != end_of_last) is_behind_dot_ = is_behind_name_ = false;
  token->begin = begin;
  token->location = map_.CharOffset(static_cast<int64_t>(begin));
  const char c = At(0);
  const bool holds_text = c == '\'' || (c == '"' && lexis_.double_quotes_hold_text);
  if (at_ == text_.size()) {
    token->kind = TokenKind::kEnd;
  } else if (!is_complete) {
    token->kind = TokenKind::kBad;
    at_ = text_.size();
  } else if (IsNamePart(c) && is_behind_dot_) {
    ReadWord(token);
  } else if (has_rare_tokens_ && ReadRareToken(token)) {
    // It has been read.
  } else if (HasBrackets(lexis_) && c == '$' && IsDigit(At(1))) {
    ++at_;
    ReadNumber(token);
    token->kind = TokenKind::kSuffixedNumber;  // Money: $12.50.
  } else if (holds_text || (AsciiLower(c) == 'n' && At(1) == '\'')) {
    token->kind = holds_text ? TokenKind::kText : TokenKind::kNationalText;
    if (!holds_text) ++at_;
    const char end = text_[at_];
    if (!ReadQuoted(end, lexis_.has_backslashes, &token->value)) token->kind = TokenKind::kBad;
  } else if (c == lexis_.name_begin || c == '"') {
    const char end = c == lexis_.name_begin ? lexis_.name_end : c;
    token->kind = TokenKind::kName;
    if (!ReadQuoted(end, false, &token->value)) token->kind = TokenKind::kBad;
  } else if (IsNamePart(c) && ReadDigits(token)) {
    // It is a number in another base.
  } else if (IsDigit(c) || (c == '.' && IsDigit(At(1)) && !is_behind_name_)) {
    ReadNumber(token);
  } else if (IsNamePart(c) || IsNumberSign(lexis_, c)) {
    ReadWord(token);
  } else if (c == '@') {
    ReadVariable(token);
  } else if (c == '?') {
    token->kind = TokenKind::kParameter;
    ++at_;
  } else {
    ReadSign(token);
  }
  token->text = text_.substr(begin, at_ - begin);
  if (!is_utf8_) {
    const bool may_hold_bytes = is_behind_binary_ && token->kind == TokenKind::kText;
    if (!may_hold_bytes && FindInvalidUtf8(token->text) != std::string_view::npos) {
      token->kind = TokenKind::kBad;
      token->word = Word::kNoWord;
    }
    is_behind_binary_ = EqualsIgnoringCase(token->text, "_binary");
  }
  is_behind_dot_ = is_behind_name_ && token->word == Word::kDot;
  is_behind_name_ = token->kind == TokenKind::kWord || token->kind == TokenKind::kName;
}

}  // namespace helios::sql::dialect

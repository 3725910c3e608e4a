#pragma once

#include <cstdint>
#include <string_view>

namespace helios::textsearch {

// Kinds of tokens, with the numbers that PostgreSQL's default parser gives them.
enum class TokenType : uint8_t {
  kAsciiWord = 1,
  kWord,
  kNumericWord,
  kEmail,
  kUrl,
  kHost,
  kScientific,
  kVersion,
  kNumericPart,  // Of a hyphenated word, as the next two.
  kWordPart,
  kAsciiPart,
  kBlank,
  kTag,
  kProtocol,
  kNumericHyphenated,
  kAsciiHyphenated,
  kHyphenated,
  kUrlPath,
  kFile,
  kDecimal,
  kInteger,
  kUnsigned,
  kEntity,
};
inline constexpr int kTokenTypeCount = 23;

struct TokenTypeInfo {
  std::string_view name;
  std::string_view description;
};
const TokenTypeInfo& InfoOf(TokenType type);

struct Token {
  TokenType type = TokenType::kBlank;
  std::string_view text;
};

// Cuts a text into tokens. Some are cut again: behind a hyphenated word come its parts, and behind
// a URL its host and its path.
//
// Lifetime: the text, which is valid UTF-8, must outlive the parser and its tokens.
class WordParser {
 public:
  explicit WordParser(std::string_view text) : text_(text) {}

  // False: the text has ended.
  bool Next(Token* token);

 private:
  struct Match {
    TokenType type;
    size_t end;
  };
  // What the next token is looked for as.
  enum class Mode : uint8_t { kAnything, kHyphenParts, kUrlPath };

  char At(size_t at) const { return at < text_.size() ? text_[at] : '\0'; }
  bool IsLetterAt(size_t at) const;
  bool IsDigitAt(size_t at) const;
  bool IsFileCharacterAt(size_t at) const;
  bool ContinuesWordAt(size_t at, size_t* bytes) const;
  size_t SkipDigits(size_t at) const;

  Match MatchAnything();
  Match MatchBlank(size_t at) const;
  bool MatchHyphenPart(Match* match);
  Match MatchUrlPath() const;
  Match MatchAsciiWord();
  Match MatchWord(size_t at);
  Match MatchNumericWord(size_t at);
  Match MatchUnsigned();
  Match MatchSigned() const;
  Match MatchVersion(size_t at) const;
  bool MatchExponent(size_t at, Match* match) const;
  bool MatchHyphenated(size_t at, TokenType type, Match* match);
  bool MatchHost(size_t at, Match* match);
  bool MatchHostEnd(size_t at, Match* match);
  bool MatchEmail(size_t at, Match* match);
  bool MatchFile(size_t at, Match* match);
  bool SkipUnnamedFolders(size_t* at, size_t* end);
  bool MatchEntity(Match* match) const;
  bool MatchTag(Match* match);
  bool MatchComment(Match* match);
  bool MatchTagRest(size_t at, Match* match) const;
  void NoteTagName(size_t end);

  const std::string_view text_;
  size_t at_ = 0;
  Mode mode_ = Mode::kAnything;
  bool is_in_script_ = false;  // Also in a style: all is blank up to the closing tag.
  bool wants_host_ = false;    // A host ends in front of the path, so that it is no URL.
  // What was looked for in vain, so that a long text is not walked again from each of its places.
  size_t host_dead_end_ = 0;
  size_t file_dead_end_ = 0;
  size_t comment_dead_end_ = 0;
  bool repeats_ = false;  // The token's parts come next.
};

}  // namespace helios::textsearch

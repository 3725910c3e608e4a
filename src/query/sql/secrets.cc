#include "query/sql/secrets.h"

#include <algorithm>

#include "common/base/ascii.h"

namespace helios::sql {

namespace {

bool IsAmong(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::ranges::any_of(
      words, [word](std::string_view one) { return EqualsIgnoringCase(word, one); });
}

bool EndsIn(std::string_view word, std::initializer_list<std::string_view> ends) {
  return std::ranges::any_of(ends, [word](std::string_view end) {
    return word.size() >= end.size() &&
           EqualsIgnoringCase(word.substr(word.size() - end.size()), end);
  });
}

// For text of no known dialect: behind the first word that may announce a secret, else its size.
size_t FindSecretInProse(std::string_view text) {
  const std::string lower = AsciiLower(text);
  size_t first = text.size();
  for (const std::string_view word :
       {"password", "identified", "crypt(", "postgres://", "postgresql://"}) {
    if (const size_t at = lower.find(word); at != lower.npos)
      first = std::min(first, at + word.size());
  }
  return first;
}

// Cuts a message before its first quotation that is a part of `hidden`.
void CutQuotation(std::string_view hidden, bool cuts_any, std::string* message) {
  constexpr std::string_view kQuotes = "\"'";
  for (size_t at = 0; (at = message->find_first_of(kQuotes, at)) != message->npos;) {
    const size_t end = message->find_first_of(kQuotes, ++at);
    const std::string quoted = AsciiLower(message->substr(at, end - at));
    if (cuts_any || (at < message->size() && hidden.contains(quoted))) {
      message->replace(at - 1, message->npos, "...");
      return;
    }
  }
}

}  // namespace

bool SecretWatch::Sees(Lexeme lexeme, std::string_view token) {
  if (lexeme == Lexeme::kBlank) return false;
  if (lexeme == Lexeme::kComment) return FindSecretInProse(token) < token.size();
  if (lexeme == Lexeme::kSign) {
    if (token == ";") *this = {};
    hides_all_texts_ |= token == "(" && EndsIn(last_word_, {"crypt", "crypt_bytea", "crypt_iv"});
    if (!std::string_view("=:>(&").contains(token[0])) next_ = Next::kNothing;
    return false;
  }
  if (next_ != Next::kNothing && IsAmong(token, {"by", "u", "values"})) return false;
  const Next expected = std::exchange(next_, Next::kNothing);
  if (lexeme == Lexeme::kParameter) return false;
  if (lexeme == Lexeme::kConstant) return hides_all_texts_ || expected != Next::kNothing;
  if (expected == Next::kAnyValue && !IsAmong(token, {"null", "expire", "with"})) return true;
  SeeWord(lexeme == Lexeme::kName ? token.substr(1, token.size() - 2) : token);
  return false;
}

void SecretWatch::SeeWord(std::string_view word) {
  if (EndsIn(word, {"password", "secret", "secret_key", "master_key", "_token"})) {
    next_ = defines_account_ && IsAmong(word, {"password", "old_password"}) ? Next::kAnyValue
                                                                            : Next::kText;
    hides_all_texts_ |= IsAmong(last_word_, {"set"});  // SET PASSWORD FOR ann = 'x'
  } else if (IsAmong(word, {"identified"}) ||
             (hides_all_texts_ && IsAmong(word, {"by", "replace"}))) {
    next_ = defines_ ? Next::kAnyValue : Next::kText;
    hides_all_texts_ = true;
  } else if (defines_ && IsAmong(word, {"connection"})) {
    next_ = Next::kText;
  }
  defines_account_ |= defines_ && IsAmong(word, {"user", "role", "login"}) &&
                      IsAmong(last_word_, {"create", "alter", "replace"});
  defines_ |= IsAmong(word, {"create", "alter", "grant"});
  last_word_ = word;
}

size_t FindSecret(std::string_view text, const Quoting& quoting) {
  LexemeScanner scanner(text, quoting);
  SecretWatch watch;
  size_t word_end = 0;
  for (std::string_view token; !scanner.AtEnd();) {
    const Lexeme lexeme = scanner.Next(false, &token);
    const auto begin = static_cast<size_t>(token.data() - text.data());
    if (watch.Sees(lexeme, token)) return word_end;
    if (lexeme == Lexeme::kConstant) {
      const size_t inside = FindSecretInProse(token);
      if (inside + 1 < token.size()) return begin + inside;
    }
    if (lexeme == Lexeme::kWord || lexeme == Lexeme::kName) word_end = begin + token.size();
  }
  return text.size();
}

ErrorInfo WithoutSecrets(ErrorInfo error, std::string_view statement, const Quoting& quoting) {
  std::string hidden = AsciiLower(statement.substr(FindSecret(statement, quoting)));
  if (const size_t at = FindSecretInProse(error.context); at < error.context.size()) {
    hidden += AsciiLower(error.context.substr(at));
    error.context.replace(at, error.context.npos, " ...");
  }
  if (error.code == ErrorCode::kSyntaxError)
    hidden += error.message.substr(FindSecretInProse(error.message));
  if (hidden.empty()) return error;
  error.detail.clear();  // It shows values without quotes.
  CutQuotation(hidden, error.code == ErrorCode::kSyntaxError, &error.message);
  CutQuotation(hidden, false, &error.hint);
  return error;
}

}  // namespace helios::sql

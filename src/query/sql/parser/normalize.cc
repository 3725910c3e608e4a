#include "query/sql/parser/normalize.h"

#include <algorithm>
#include <charconv>
#include <iterator>

#include "common/base/ascii.h"
#include "common/types/type.h"

namespace helios::sql {
namespace {

constexpr size_t kTextBytesMax = 4096;
constexpr size_t kConstantsMax = 200;

constexpr std::string_view kStatements[] = {"select", "insert", "update", "delete"};
// Behind these a constant is a value; behind other words it may be part of a type or a clause.
constexpr std::string_view kWordsBeforeValues[] = {"and", "between", "else", "ilike", "like", "not",
                                                   "or",  "set",     "then", "when",  "where"};
// From here on, numbers may name columns or belong to a type.
constexpr std::string_view kWordsThatEndLifting[] = {"by", "cast"};
constexpr std::string_view kSignsBeforeValues = "=<>!+-*/%|&#~^,(";

bool IsDigit(char c) { return c >= '0' && c <= '9'; }
bool IsWordStart(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_' ||
         static_cast<unsigned char>(c) >= 0x80;
}
bool IsBlank(char c) { return c == ' ' || (c >= '\t' && c <= '\r'); }

template <size_t size>
bool Has(const std::string_view (&words)[size], std::string_view word) {
  return std::find(std::begin(words), std::end(words), word) != std::end(words);
}

// The type that PostgreSQL gives to a number as it is written.
Oid TypeOfNumber(std::string_view text) {
  int64_t value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc() || end != text.data() + text.size()) return type_oid::kNumeric;
  return value <= INT32_MAX ? type_oid::kInt4 : type_oid::kInt8;
}

class Normalizer {
 public:
  explicit Normalizer(std::string_view sql) : sql_(sql) {}

  std::optional<NormalizedStatement> Run() {
    while (at_ < sql_.size()) {
      const char c = sql_[at_];
      const bool is_read = IsBlank(c)       ? ReadBlanks()
                           : IsWordStart(c) ? ReadWord()
                           : IsDigit(c)     ? ReadNumber()
                           : c == '\''      ? ReadText()
                           : c == '"'       ? ReadName()
                                            : ReadSign();
      if (!is_read) return std::nullopt;
    }
    if (!has_statement_ || result_.constants.size() > kConstantsMax) return std::nullopt;
    return std::move(result_);
  }

 private:
  // What stands before a constant.
  enum class Before : uint8_t { kValuePlace, kOther, kText };

  char Next() const { return at_ + 1 < sql_.size() ? sql_[at_ + 1] : '\0'; }
  void Keep(size_t end) {
    result_.text.append(sql_.substr(at_, end - at_));
    at_ = end;
  }
  bool ReadBlanks() {
    while (at_ < sql_.size() && IsBlank(sql_[at_])) ++at_;
    result_.text.push_back(' ');
    return true;
  }

  bool ReadWord() {
    size_t end = at_;
    while (end < sql_.size() && (IsWordStart(sql_[end]) || IsDigit(sql_[end]))) ++end;
    // E'…', $ in a name: seldom, and not plain.
    if (end < sql_.size() && (sql_[end] == '\'' || sql_[end] == '$' || sql_[end] == '"')) {
      return false;
    }
    const std::string word = AsciiLower(sql_.substr(at_, end - at_));
    if (!has_statement_ && !Has(kStatements, word)) return false;
    has_statement_ = true;
    is_lifting_ = is_lifting_ && !Has(kWordsThatEndLifting, word);
    before_ = Has(kWordsBeforeValues, word) ? Before::kValuePlace : Before::kOther;
    Keep(end);
    return true;
  }

  bool ReadName() {
    const size_t end = sql_.find('"', at_ + 1);
    if (end == std::string_view::npos || !has_statement_) return false;
    before_ = Before::kOther;
    Keep(end + 1);
    return at_ == sql_.size() || sql_[at_] != '"';
  }

  bool ReadSign() {
    const char c = sql_[at_];
    const bool is_comment = (c == '-' && Next() == '-') || (c == '/' && Next() == '*');
    if (c == '$' || is_comment || !has_statement_) return false;
    if (c == ';') {
      const std::string_view rest = sql_.substr(at_ + 1);
      at_ = sql_.size();
      return std::ranges::all_of(rest, IsBlank);
    }
    // A type follows.
    if (c == ':') is_lifting_ = false;
    before_ =
        kSignsBeforeValues.find(c) != std::string_view::npos ? Before::kValuePlace : Before::kOther;
    Keep(at_ + 1);
    return true;
  }

  bool ReadNumber() {
    size_t end = at_;
    while (end < sql_.size() && IsDigit(sql_[end])) ++end;
    if (end < sql_.size() && sql_[end] == '.') {
      ++end;
      while (end < sql_.size() && IsDigit(sql_[end])) ++end;
    }
    // 1e5, 0x1f and the like; also what is no number.
    if (end < sql_.size() && (IsWordStart(sql_[end]) || sql_[end] == '.')) return false;
    const std::string_view number = sql_.substr(at_, end - at_);
    return ReadConstant(end, std::string(number), TypeOfNumber(number));
  }

  bool ReadText() {
    std::string text;
    size_t end = at_ + 1;
    while (true) {
      const size_t quote = sql_.find('\'', end);
      if (quote == std::string_view::npos) return false;
      text.append(sql_.substr(end, quote - end));
      end = quote + 1;
      if (end == sql_.size() || sql_[end] != '\'') break;
      text.push_back('\'');
      ++end;
    }
    // Two in a row are one text if there is a line break between them.
    if (before_ == Before::kText) return false;
    const bool is_read = ReadConstant(end, std::move(text), kInvalidOid);
    before_ = Before::kText;
    return is_read;
  }

  bool ReadConstant(size_t end, std::string text, Oid type) {
    if (!has_statement_) return false;
    if (is_lifting_ && before_ == Before::kValuePlace) {
      result_.constants.push_back({std::move(text), type});
      result_.text.push_back('$');
      result_.text.append(std::to_string(result_.constants.size()));
      at_ = end;
    } else {
      Keep(end);
    }
    before_ = Before::kOther;
    return true;
  }

  const std::string_view sql_;
  size_t at_ = 0;
  NormalizedStatement result_;
  Before before_ = Before::kOther;
  bool has_statement_ = false;
  bool is_lifting_ = true;
};

}  // namespace

std::optional<NormalizedStatement> Normalize(std::string_view sql) {
  if (sql.size() > kTextBytesMax) return std::nullopt;
  return Normalizer(sql).Run();
}

}  // namespace helios::sql

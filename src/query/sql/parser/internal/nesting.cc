// Every node of the tree that lies above another needs something written for it: a bracket, CASE,
// an operator, or a word behind an operand (IS NULL, COLLATE, IN). So the depth of an expression is
// at most the number of its operators and words, however they bind, and the deepest bracket among
// its operands. Brackets and CASE open a level of their own; joins and set operations add one to
// their whole level. A new expression begins behind commas and behind reserved words that no
// expression has: clauses, and AND and OR, which the grammar makes flat lists of. Other words may
// be names.
#include "query/sql/parser/internal/nesting.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <utility>
#include <vector>

namespace helios::sql {
namespace {

bool IsWordStart(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_' ||
         static_cast<uint8_t>(c) >= 0x80;
}
bool IsDigit(char c) { return c >= '0' && c <= '9'; }
bool IsWordPart(char c) { return IsWordStart(c) || IsDigit(c) || c == '$'; }
bool IsSpace(char c) { return c == ' ' || (c >= '\t' && c <= '\r'); }
bool IsDistinct(std::string_view word) {
  return std::ranges::equal(word, std::string_view("distinct"),
                            [](char a, char b) { return (a | 0x20) == b; });
}
bool IsOperatorChar(char c) {
  return std::string_view("+-*/<>=~!@#%^&|`?:").find(c) != std::string_view::npos;
}

struct Level {
  bool is_case = false;
  bool after_operand = false;
  int operators = 0;  // Of the expression that is being read.
  int operand = 0;    // The depth of its deepest operand.
  int betweens = 0;   // How many wait for their AND.
  int deepest = 0;    // Of the expressions before it.
  int wrapped = 0;    // Joins and set operations.
  bool has_and = false, has_or = false;

  int Depth() const {
    return std::max(deepest, operators + operand) + wrapped + (has_and ? 1 : 0) + (has_or ? 1 : 0);
  }
  void EndExpression() {
    deepest = std::max(deepest, operators + operand);
    operators = operand = betweens = 0;
    after_operand = false;
  }
  void Operand(int depth) {
    operand = std::max(operand, depth);
    after_operand = true;
  }
  void Operator() {
    ++operators;
    after_operand = false;
  }
  void And() {
    if (betweens > 0) {
      --betweens;
      after_operand = false;
      return;
    }
    has_and = true;
    EndExpression();
  }
};

enum class Word : uint8_t {
  kPlain,
  kCase,
  kEnd,
  kAnd,
  kOr,
  kBetween,
  kFrom,
  kEndsExpression,
  kOperator,
  kWraps
};

Word Classify(std::string_view word) {
  constexpr size_t kLongest = 9;
  if (word.size() > kLongest) return Word::kPlain;
  std::array<char, kLongest> buffer;
  for (size_t i = 0; i < word.size(); ++i) buffer[i] = static_cast<char>(word[i] | 0x20);
  const std::string_view lower(buffer.data(), word.size());
  static constexpr std::pair<std::string_view, Word> kWords[] = {
      {"case", Word::kCase},
      {"end", Word::kEnd},
      {"and", Word::kAnd},
      {"or", Word::kOr},
      {"between", Word::kBetween},
      {"from", Word::kFrom},
      {"when", Word::kEndsExpression},
      {"then", Word::kEndsExpression},
      {"else", Word::kEndsExpression},
      {"select", Word::kEndsExpression},
      {"where", Word::kEndsExpression},
      {"group", Word::kEndsExpression},
      {"order", Word::kEndsExpression},
      {"having", Word::kEndsExpression},
      {"limit", Word::kEndsExpression},
      {"offset", Word::kEndsExpression},
      {"on", Word::kEndsExpression},
      {"window", Word::kEndsExpression},
      {"returning", Word::kEndsExpression},
      {"as", Word::kEndsExpression},
      {"using", Word::kEndsExpression},
      // These stand before their operand, where another word would be one.
      {"not", Word::kOperator},
      {"operator", Word::kOperator},
      {"union", Word::kWraps},
      {"intersect", Word::kWraps},
      {"except", Word::kWraps},
      {"join", Word::kWraps},
  };
  for (const auto& [known, kind] : kWords) {
    if (known == lower) return kind;
  }
  return Word::kPlain;
}

class Meter {
 public:
  Meter(std::string_view text, int depth_max) : text_(text), depth_max_(depth_max) {
    levels_.emplace_back();
  }

  Nesting Run() {
    while (at_ < text_.size() && result_.depth <= depth_max_) Token();
    while (levels_.size() > 1) Close();
    Check();
    return result_;
  }

 private:
  // The token before, where it changes what a word means.
  enum class Before : uint8_t { kOther, kDot, kDistinct };

  char Peek(size_t ahead) const { return at_ + ahead < text_.size() ? text_[at_ + ahead] : '\0'; }
  Level& top() { return levels_.back(); }

  // The sum of what is open is a lower bound that already tells an endless nest.
  void Check() {
    const int depth = std::max(top().Depth(), 0) + static_cast<int>(levels_.size()) - 1;
    if (depth > result_.depth) {
      result_.depth = depth;
      if (depth > depth_max_) result_.byte_offset = static_cast<int>(at_);
    }
  }

  void Open(bool is_case) {
    levels_.emplace_back();
    top().is_case = is_case;
    Check();
  }

  void Close() {
    if (levels_.size() == 1) return;
    const int depth = top().Depth() + 1;
    levels_.pop_back();
    top().Operand(depth);
    Check();
  }

  void Token() {
    const char c = text_[at_];
    if (c == '-' && Peek(1) == '-') return SkipLine();
    if (c == '/' && Peek(1) == '*') return SkipComment();
    if (IsSpace(c)) {
      ++at_;
      return;
    }
    const Before before = std::exchange(before_, c == '.' ? Before::kDot : Before::kOther);
    if (c == '\'') return SkipQuoted('\'', false);
    if (c == '"') return SkipQuoted('"', false);
    if (c == '$' && SkipDollarQuoted()) return;
    if (IsWordStart(c)) return TakeWord(before);
    if (IsDigit(c)) {
      while (at_ < text_.size() && (IsWordPart(text_[at_]) || text_[at_] == '.')) ++at_;
      return top().Operand(0);
    }
    if (IsOperatorChar(c)) return TakeOperator();
    switch (c) {
      case '(':
      case '[':
        Open(false);
        break;
      case ')':
      case ']':
        while (levels_.size() > 1 && top().is_case) Close();
        Close();
        break;
      case ',':
        top().EndExpression();
        break;
      case ';':
        if (levels_.size() > 1) break;
        top() = Level();
        if (at_ + 1 - last_cut_ >= kPieceBytesMin) {
          last_cut_ = at_ + 1;
          result_.cuts.push_back(last_cut_);
        }
        break;
      default:
        break;
    }
    ++at_;
  }

  void TakeOperator() {
    // The lexer splits a run before its last plus or minus ("=-" is two operators), so each of them
    // counts by itself, and whatever else is in the run as one.
    int operators = 0;
    bool has_others = false;
    for (; at_ < text_.size() && IsOperatorChar(text_[at_]); ++at_) {
      if (text_[at_] == '-' && Peek(1) == '-') break;
      if (text_[at_] == '/' && Peek(1) == '*') break;
      if (text_[at_] == '+' || text_[at_] == '-') {
        ++operators;
      } else {
        has_others = true;
      }
    }
    operators += has_others ? 1 : 0;
    for (int i = 0; i < operators; ++i) top().Operator();
    Check();
  }

  void TakeWord(Before before) {
    const size_t begin = at_;
    while (at_ < text_.size() && IsWordPart(text_[at_])) ++at_;
    const std::string_view word = text_.substr(begin, at_ - begin);
    if (at_ < text_.size() && text_[at_] == '\'' && (word == "e" || word == "E")) {
      return SkipQuoted('\'', true);
    }
    if (IsDistinct(word)) before_ = Before::kDistinct;
    // Behind a dot every word is a name.
    switch (before == Before::kDot ? Word::kPlain : Classify(word)) {
      case Word::kCase:
        return Open(true);
      case Word::kEnd:
        return top().is_case ? Close() : top().Operand(0);
      case Word::kAnd:
        return top().And();
      case Word::kOr:
        top().has_or = true;
        return top().EndExpression();
      case Word::kFrom:
        // IS DISTINCT FROM is an operator.
        return before == Before::kDistinct ? top().Operator() : top().EndExpression();
      case Word::kEndsExpression:
        return top().EndExpression();
      case Word::kWraps:
        top().EndExpression();
        ++top().wrapped;
        return Check();
      case Word::kOperator:
        top().Operator();
        return Check();
      case Word::kBetween:
        ++top().betweens;
        [[fallthrough]];
      case Word::kPlain:
        break;
    }
    if (top().after_operand && before != Before::kDot) {
      ++top().operators;
      return Check();
    }
    top().Operand(0);
  }

  void SkipLine() {
    while (at_ < text_.size() && text_[at_] != '\n' && text_[at_] != '\r') ++at_;
  }

  void SkipComment() {
    int open = 0;
    while (at_ < text_.size()) {
      if (text_[at_] == '/' && Peek(1) == '*') {
        ++open;
        at_ += 2;
      } else if (text_[at_] == '*' && Peek(1) == '/') {
        at_ += 2;
        if (--open == 0) return;
      } else {
        ++at_;
      }
    }
  }

  void SkipQuoted(char quote, bool backslashes) {
    for (++at_; at_ < text_.size(); ++at_) {
      if (backslashes && text_[at_] == '\\') {
        ++at_;
      } else if (text_[at_] == quote) {
        ++at_;
        break;
      }
    }
    top().Operand(0);
  }

  bool SkipDollarQuoted() {
    size_t end = at_ + 1;
    if (end < text_.size() && IsDigit(text_[end])) {  // $1
      while (end < text_.size() && IsDigit(text_[end])) ++end;
      at_ = end;
      top().Operand(0);
      return true;
    }
    while (end < text_.size() && text_[end] != '$' && IsWordPart(text_[end])) ++end;
    if (end >= text_.size() || text_[end] != '$') return false;
    const std::string_view tag = text_.substr(at_, end + 1 - at_);
    const size_t close = text_.find(tag, end + 1);
    at_ = close == std::string_view::npos ? text_.size() : close + tag.size();
    top().Operand(0);
    return true;
  }

  std::string_view text_;
  const int depth_max_;
  size_t at_ = 0;
  size_t last_cut_ = 0;
  Before before_ = Before::kOther;
  std::vector<Level> levels_;
  Nesting result_;
};

}  // namespace

Nesting MeasureNesting(std::string_view text, int depth_max) {
  return Meter(text, depth_max).Run();
}

}  // namespace helios::sql

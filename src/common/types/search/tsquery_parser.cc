// The text of queries. Operands and operators take turns; operators wait on a stack until one that
// binds less comes (Dijkstra's shunting yard).
#include <algorithm>
#include <optional>

#include "common/base/ascii.h"
#include "common/types/search/characters.h"
#include "common/types/search/internal/lexeme_scanner.h"
#include "common/types/search/tsquery.h"

namespace helios {
namespace {

using Kind = QueryNode::Kind;

int PriorityOf(Kind kind) {
  constexpr Kind kAscending[] = {Kind::kOr, Kind::kAnd, Kind::kPhrase, Kind::kNot};
  return static_cast<int>(std::ranges::find(kAscending, kind) - std::begin(kAscending));
}

class Parser {
 public:
  Parser(std::string_view text, QuerySyntax syntax, const AddQueryWord& add_word)
      : text_(text),
        scanner_(text, syntax == QuerySyntax::kWebSearch ? LexemeScanner::Kind::kWebSearch
                                                         : LexemeScanner::Kind::kQuery),
        add_word_(add_word) {}

  Result<QueryNodes> ParseOperators() {
    bool is_first = true;
    while (true) {
      HELIOS_TRY(const bool is_operand, TakeOperand(is_first));
      if (!is_operand) return QueryNodes();
      is_first = false;
      HELIOS_TRY(const bool goes_on, TakeOperator());
      if (!goes_on) break;
    }
    return Finish();
  }

  Result<QueryNodes> ParseWebSearch() {
    bool is_first = true;
    while (true) {
      HELIOS_TRY(const bool is_operand, TakeWebOperand());
      if (!is_operand && is_first && stack_.empty()) return QueryNodes();
      if (!is_operand) {
        nodes_.emplace_back().kind = Kind::kStopWord;
        break;
      }
      is_first = false;
      if (!TakeWebOperator()) break;
    }
    return Finish();
  }

 private:
  char Peek() const { return at_ < text_.size() ? text_[at_] : '\0'; }
  void SkipSpaces() {
    for (DecodedCharacter next; (next = CharacterAt(text_, at_)).bytes > 0; at_ += next.bytes) {
      if (!IsSpaceCode(next.code)) return;
    }
  }
  Result<bool> TakeLexeme(QueryNode* node) {
    scanner_.SetAt(at_);
    Lexeme lexeme;
    HELIOS_TRY(const bool is_found, scanner_.Next(&lexeme));
    at_ = scanner_.at();
    node->word = std::move(lexeme.word);
    return is_found;
  }

  void Push(Kind kind, uint16_t distance = 0) {
    if (kind != Kind::kNot) Apply(PriorityOf(kind));
    QueryNode& node = stack_.emplace_back();
    node.kind = kind;
    node.distance = distance;
  }
  // Applies the operators that bind at least as much, up to an open parenthesis.
  void Apply(int priority) {
    while (!stack_.empty() && stack_.back().is_operator() &&
           PriorityOf(stack_.back().kind) >= priority) {
      nodes_.push_back(std::move(stack_.back()));
      stack_.pop_back();
    }
  }
  QueryNodes Finish() {
    Apply(0);
    return std::move(nodes_);
  }

  // Signs in front of an operand, and the operand. False: the text has none at all.
  Result<bool> TakeOperand(bool is_first) {
    while (true) {
      SkipSpaces();
      const char c = Peek();
      if (c == '!') {
        Push(Kind::kNot);
      } else if (c == '(') {
        stack_.emplace_back().kind = kParenthesis;
        ++depth_;
      } else {
        break;
      }
      ++at_;
      is_first = false;
    }
    if (Peek() == ':') return scanner_.SyntaxError();
    QueryNode node;
    HELIOS_TRY(const bool is_found, TakeLexeme(&node));
    if (!is_found) {
      if (is_first) return false;
      return Error(ErrorCode::kSyntaxError).Message("no operand in tsquery: \"{}\"", text_);
    }
    TakeModifiers(&node);
    HELIOS_TRY(add_word_(node, &nodes_));
    return true;
  }
  // :*AB
  void TakeModifiers(QueryNode* node) {
    if (Peek() != ':') return;
    for (++at_;; ++at_) {
      const int weight = WeightOfLetter(Peek());
      if (weight >= 0) {
        node->weights = static_cast<uint8_t>(node->weights | 1 << weight);
      } else if (Peek() == '*') {
        node->is_prefix = true;
      } else {
        return;
      }
    }
  }

  // Closed parentheses and the operator behind them. False: the text has ended.
  Result<bool> TakeOperator() {
    while (true) {
      SkipSpaces();
      const char c = Peek();
      if (at_ >= text_.size()) return depth_ == 0 ? Result<bool>(false) : scanner_.SyntaxError();
      if (c == ')') {
        if (depth_-- == 0) return scanner_.SyntaxError();
        Apply(0);
        stack_.pop_back();
        ++at_;
        continue;
      }
      if (c == '&' || c == '|') {
        Push(c == '&' ? Kind::kAnd : Kind::kOr);
        ++at_;
        return true;
      }
      HELIOS_TRY(const std::optional<uint16_t> distance, TakeDistance());
      if (!distance.has_value()) return scanner_.SyntaxError();
      Push(Kind::kPhrase, *distance);
      return true;
    }
  }
  // <-> or <5>
  Result<std::optional<uint16_t>> TakeDistance() {
    size_t at = at_;
    const auto take = [&](char c) { return at < text_.size() && text_[at] == c && ++at > 0; };
    if (!take('<')) return std::optional<uint16_t>();
    uint32_t distance = 1;
    if (!take('-')) {
      const size_t begin = at;
      distance = 0;
      for (; at < text_.size() && text_[at] >= '0' && text_[at] <= '9'; ++at) {
        distance = std::min<uint32_t>(distance * 10 + static_cast<uint32_t>(text_[at] - '0'),
                                      kPhraseDistanceMax + 1);
      }
      if (at == begin) return std::optional<uint16_t>();
      if (distance > kPhraseDistanceMax) {
        return Error(ErrorCode::kInvalidParameterValue)
            .Message(
                "distance in phrase operator must be an integer value between zero and {} "
                "inclusive",
                kPhraseDistanceMax);
      }
    }
    if (!take('>') || at == text_.size()) return std::optional<uint16_t>();
    at_ = at;
    return std::optional<uint16_t>(static_cast<uint16_t>(distance));
  }

  // False: there is none.
  Result<bool> TakeWebOperand() {
    while (true) {
      SkipSpaces();
      const char c = Peek();
      if (c == '-') {
        Push(Kind::kNot);
      } else if (!IsQueryOperator(c)) {
        break;
      }
      ++at_;
    }
    QueryNode node;
    if (Peek() == '"') {
      const size_t begin = at_ + 1;
      const size_t end = std::min(text_.find('"', begin), text_.size());
      at_ = std::min(end + 1, text_.size());
      node.word = text_.substr(begin, end - begin);
      HELIOS_TRY(add_word_(node, &nodes_));
      return true;
    }
    HELIOS_TRY(const bool is_found, TakeLexeme(&node));
    if (is_found) HELIOS_TRY(add_word_(node, &nodes_));
    return is_found;
  }
  // False: the text has ended.
  bool TakeWebOperator() {
    while (true) {
      SkipSpaces();
      if (at_ >= text_.size()) return false;
      if (TakeOr()) {
        Push(Kind::kOr);
        return true;
      }
      if (!IsQueryOperator(Peek())) {
        Push(Kind::kAnd);
        return true;
      }
      ++at_;
    }
  }
  // The word "or" is an operator where something follows that may be an operand.
  bool TakeOr() {
    if (text_.size() - at_ < 3 || AsciiLower(text_[at_]) != 'o' ||
        AsciiLower(text_[at_ + 1]) != 'r') {
      return false;
    }
    size_t at = at_ + 2;
    DecodedCharacter next = CharacterAt(text_, at);
    if (next.code == '-' || next.code == '_' || IsLetterOrDigitCode(next.code)) return false;
    do {
      at += next.bytes;
      next = CharacterAt(text_, at);
      if (next.bytes == 0) return false;
    } while (IsSpaceCode(next.code));
    at_ += 2;
    return true;
  }

  // Marks an open parenthesis among the operators that wait.
  static constexpr Kind kParenthesis = Kind::kStopWord;

  const std::string_view text_;
  LexemeScanner scanner_;
  const AddQueryWord& add_word_;
  size_t at_ = 0;
  size_t depth_ = 0;
  std::vector<QueryNode> stack_;
  QueryNodes nodes_;
};

}  // namespace

Result<QueryNodes> ParseQueryNodes(std::string_view text, QuerySyntax syntax,
                                   const AddQueryWord& add_word) {
  if (syntax == QuerySyntax::kPlain) {
    QueryNodes nodes;
    QueryNode whole;
    whole.word = text;
    if (!text.empty()) HELIOS_TRY(add_word(whole, &nodes));
    return nodes;
  }
  Parser parser(text, syntax, add_word);
  return syntax == QuerySyntax::kOperators ? parser.ParseOperators() : parser.ParseWebSearch();
}

QueryNodes WithoutStopWords(QueryNodes nodes) {
  // What is left of an expression: its nodes from `begin` on, and how far the phrases to its left
  // and right must reach beyond what was dropped.
  struct Part {
    size_t begin;
    bool is_empty;
    uint32_t left = 0;
    uint32_t right = 0;
  };
  QueryNodes kept;
  std::vector<Part> parts;
  for (QueryNode& node : nodes) {
    if (!node.is_operator()) {
      parts.push_back({kept.size(), node.kind == Kind::kStopWord});
      if (node.kind == Kind::kWord) kept.push_back(std::move(node));
      continue;
    }
    const Part right = parts.back();
    if (node.kind == Kind::kNot) {
      if (!right.is_empty) kept.push_back(std::move(node));
      continue;
    }
    parts.pop_back();
    Part& left = parts.back();
    const bool is_phrase = node.kind == Kind::kPhrase;
    const uint32_t distance = is_phrase ? node.distance : 0;
    if (left.is_empty && right.is_empty) {
      left.left = is_phrase ? left.left + distance + right.left : std::max(left.left, right.left);
      left.right = left.left;
    } else if (left.is_empty) {
      left = {left.begin, false, right.left + (is_phrase ? left.left + distance : 0), right.right};
    } else if (right.is_empty) {
      left.right += is_phrase ? distance + right.right : 0;
    } else {
      if (is_phrase) {
        node.distance =
            static_cast<uint16_t>(std::min(distance + left.right + right.left, kPhraseDistanceMax));
      }
      left.left = is_phrase ? left.left : 0;
      left.right = is_phrase ? right.right : 0;
      kept.push_back(std::move(node));
    }
  }
  return kept;
}

}  // namespace helios

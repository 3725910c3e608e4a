// Queries for labels anywhere in a path. Operators wait on a stack until one that binds less
// tightly follows. Nothing here recurses, so queries may nest as deeply as their text allows.

#include <algorithm>
#include <optional>

#include "common/types/internal/tree_label.h"
#include "common/types/ltree.h"
#include "common/types/text.h"

namespace helios {
namespace {

using Kind = LtxtqueryNode::Kind;

// What PostgreSQL's values have room for.
constexpr size_t kWordBytesMax = 0xff;
constexpr size_t kWordsBytesMax = 0xffff;  // Of the words before another one, with an end for each.
constexpr size_t kNodesMax = 1 << 20;

Status TooLong(std::string_view what) {
  return Error(ErrorCode::kInvalidParameterValue).Message("{}", what);
}

class LtxtqueryReader {
 public:
  explicit LtxtqueryReader(std::string_view text) : text_(text) {}

  Result<Ltxtquery> Run() {
    do {
      HELIOS_TRY(ReadOperand());
      HELIOS_TRY(CloseParentheses());
    } while (at_ < text_.size());
    HELIOS_TRY(Apply(kOr));
    if (!waiting_.empty()) return Malformed("syntax error");
    return std::move(nodes_);
  }

 private:
  // Operators by how tightly they bind, and the parenthesis that nothing goes past.
  enum Waiting : char { kParenthesis, kOr, kAnd, kNot };

  static Status Malformed(std::string_view what) {
    return Error(ErrorCode::kSyntaxError).Message("{}", what);
  }

  // Signs and opening parentheses, and the word behind them.
  Status ReadOperand() {
    for (; at_ < text_.size(); ++at_) {
      const char c = text_[at_];
      if (c == '!' || c == '(') {
        waiting_.push_back(c == '!' ? kNot : kParenthesis);
      } else if (!IsSpace(c)) {
        break;
      }
    }
    LtxtqueryNode node;
    bool has_marks = false;
    for (; at_ < text_.size(); ++at_) {
      const DecodedCharacter character = CharacterAt(text_, at_);
      if (IsLabelCode(character.code)) {
        if (has_marks) return Malformed("modifiers syntax error");
        node.label.text.append(EncodeLabels(text_.substr(at_, character.bytes)));
        at_ += character.bytes - 1;
      } else if (!node.label.text.empty() && node.label.AddMark(text_[at_])) {
        has_marks = true;
      } else {
        break;
      }
    }
    const size_t bytes = node.label.text.size();
    if (bytes == 0) return Malformed("operand syntax error");
    if (bytes > kWordsBytesMax) return TooLong("word is too long");
    if (words_bytes_ > kWordsBytesMax) return TooLong("value is too big");
    if (bytes > kWordBytesMax) return TooLong("operand is too long");
    words_bytes_ += bytes + 1;
    return Add(std::move(node));
  }

  // Closing parentheses, and the operator behind them if the text goes on.
  Status CloseParentheses() {
    for (; at_ < text_.size(); ++at_) {
      const char c = text_[at_];
      if (c == ' ') continue;
      if (c == '&' || c == '|') {
        const Waiting op = c == '&' ? kAnd : kOr;
        HELIOS_TRY(Apply(op));
        waiting_.push_back(op);
        ++at_;
        return at_ < text_.size() ? Status::Ok() : Malformed("operand syntax error");
      }
      HELIOS_TRY(Apply(kOr));
      if (c != ')' || waiting_.empty()) return Malformed("syntax error");
      waiting_.pop_back();
    }
    return Status::Ok();
  }

  // The operators that bind at least as tightly as this one have all their operands.
  Status Apply(Waiting least) {
    for (; !waiting_.empty() && waiting_.back() >= least; waiting_.pop_back()) {
      LtxtqueryNode node;
      node.kind = waiting_.back() == kNot   ? Kind::kNot
                  : waiting_.back() == kAnd ? Kind::kAnd
                                            : Kind::kOr;
      HELIOS_TRY(Add(std::move(node)));
    }
    return Status::Ok();
  }

  Status Add(LtxtqueryNode node) {
    if (nodes_.size() == kNodesMax) {
      return Error(ErrorCode::kProgramLimitExceeded).Message("ltxtquery is too large");
    }
    nodes_.push_back(std::move(node));
    return Status::Ok();
  }

  const std::string_view text_;
  size_t at_ = 0;
  std::vector<Waiting> waiting_;
  size_t words_bytes_ = 0;
  Ltxtquery nodes_;
};

// Where the operand that ends with each node begins.
std::vector<size_t> BeginsOf(const Ltxtquery& query) {
  std::vector<size_t> begins;
  for (size_t i = 0; i < query.size(); ++i) {
    if (query[i].kind == Kind::kLabel) {
      begins.push_back(i);
    } else {
      const size_t last = begins[i - 1];
      begins.push_back(query[i].kind == Kind::kNot ? last : begins[last - 1]);
    }
  }
  return begins;
}

// Text that is still to be written: a sign, or the operand that ends with a node.
struct Part {
  std::string_view sign;
  std::optional<size_t> node;
  bool is_whole = false;  // Of an operand: it stands alone, so that | needs no parentheses.
};

}  // namespace

Result<Ltxtquery> ParseLtxtquery(std::string_view text) { return LtxtqueryReader(text).Run(); }

std::string FormatLtxtquery(const Ltxtquery& query) {
  const std::vector<size_t> begins = BeginsOf(query);
  std::string text;
  std::vector<Part> parts = {{"", query.size() - 1, true}};
  while (!parts.empty()) {
    const Part part = parts.back();
    parts.pop_back();
    if (!part.node.has_value()) {
      text += part.sign;
      continue;
    }
    const size_t at = *part.node;
    const Kind kind = query[at].kind;
    if (kind == Kind::kLabel) {
      query[at].label.AppendTo(&text);
      continue;
    }
    const bool is_not = kind == Kind::kNot;
    const bool in_parentheses =
        is_not ? query[at - 1].kind != Kind::kLabel : kind == Kind::kOr && !part.is_whole;
    if (is_not) text.push_back('!');
    if (in_parentheses) {
      text += "( ";
      parts.push_back({" )", std::nullopt});
    }
    parts.push_back({"", at - 1, is_not});
    if (is_not) continue;
    parts.push_back({kind == Kind::kOr ? " | " : " & ", std::nullopt});
    parts.push_back({"", begins[at - 1] - 1});
  }
  return text;
}

bool MatchesLtxtquery(const Ltxtquery& query, std::string_view path) {
  const std::vector<std::string_view> labels = LtreeLabels(path);
  std::vector<bool> results;
  for (const LtxtqueryNode& node : query) {
    if (node.kind == Kind::kLabel) {
      results.push_back(std::ranges::any_of(
          labels, [&node](std::string_view label) { return node.label.Matches(label); }));
      continue;
    }
    const bool last = results.back();
    if (node.kind == Kind::kNot) {
      results.back() = !last;
      continue;
    }
    results.pop_back();
    results.back() = node.kind == Kind::kAnd ? results.back() && last : results.back() || last;
  }
  return results.back();
}

}  // namespace helios

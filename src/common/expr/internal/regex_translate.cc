#include "common/expr/internal/regex_translate.h"

#include <re2/re2.h>

#include <algorithm>

#include "common/base/error_reasons.h"
#include "common/expr/internal/regex_classes.h"
#include "common/types/text.h"

namespace helios::expr {
namespace {

Status Invalid(std::string_view what, ErrorReason reason = ErrorReason::kNone) {
  return Error(ErrorCode::kInvalidRegularExpression, reason)
      .Message("invalid regular expression: {}", what);
}

bool IsDigit(char c) { return c >= '0' && c <= '9'; }

class Translator {
 public:
  Translator(std::string_view pattern, bool goes_back, RegexFlags* flags,
             RegexQuantifiers quantifiers)
      : rest_(pattern), goes_back_(goes_back), flags_(flags), quantifiers_(quantifiers) {}

  Result<RegexTranslation> Run() {
    HELIOS_TRY(Translate());
    return std::move(result_);
  }

 private:
  Status Translate() {
    if (rest_.starts_with("***:")) {
      rest_.remove_prefix(4);
    } else if (rest_.starts_with("***=")) {
      rest_.remove_prefix(4);
      flags_->literal = true;
    } else if (rest_.starts_with("***")) {
      return Invalid("quantifier operand invalid");
    }
    if (flags_->literal) {
      out_ = RE2::QuoteMeta(re2::StringPiece(rest_.data(), rest_.size()));
      return Status::Ok();
    }
    HELIOS_TRY(EmbeddedOptions());
    while (!rest_.empty()) HELIOS_TRY(Next());
    return Status::Ok();
  }
  char Take() {
    const char c = rest_[0];
    rest_.remove_prefix(1);
    return c;
  }

  // (?ix) at the very start.
  Status EmbeddedOptions() {
    if (!rest_.starts_with("(?") || rest_.size() < 3) return Status::Ok();
    if (rest_[2] < 'a' || rest_[2] > 'z') return Status::Ok();
    const size_t end = rest_.find(')');
    if (end == std::string_view::npos) return Invalid("invalid embedded option");
    for (const char c : rest_.substr(2, end - 2)) {
      switch (c) {
        case 'i':
          flags_->ignore_case = true;
          break;
        case 'c':
          flags_->ignore_case = false;
          break;
        case 'x':
          flags_->expanded = true;
          break;
        case 't':
          flags_->expanded = false;
          break;
        case 'n':
        case 'm':
          flags_->dot_excludes_newline = flags_->anchors_match_lines = true;
          break;
        case 's':
          flags_->dot_excludes_newline = flags_->anchors_match_lines = false;
          break;
        case 'p':
          flags_->dot_excludes_newline = true;
          break;
        case 'w':
          flags_->anchors_match_lines = true;
          break;
        case 'q':
          flags_->literal = true;
          break;
        case 'b':
        case 'e':
          break;
        default:
          return Invalid("invalid embedded option");
      }
    }
    rest_.remove_prefix(end + 1);
    if (!flags_->literal) return Status::Ok();
    out_ = RE2::QuoteMeta(re2::StringPiece(rest_.data(), rest_.size()));
    rest_ = {};
    return Status::Ok();
  }

  Status Next() {
    const char c = Take();
    if (c != '*' && c != '+' && c != '?' && c != '{') result_.preference.Atom();
    switch (c) {
      case ')':
        result_.preference.Close();
        if (!groups_.empty()) groups_.pop_back();
        break;
      case '|':
        result_.preference.Branch();
        break;
      case '\\':
        return Escape(false);
      case '[':
        return Bracket();
      case '(':
        return Group();
      case '*':
      case '+':
      case '?':
        out_.push_back(c);
        return Laziness();
      case '{':
        if (!rest_.empty() && IsDigit(rest_[0])) return Bounds();
        out_.append("\\{");
        return Status::Ok();
      case '}':
        out_.append("\\}");
        return Status::Ok();
      case '$':  // ICU's own would match before a newline at the end too.
        out_.append(goes_back_ && !flags_->anchors_match_lines ? "\\z" : "$");
        return Status::Ok();
      case ']':
        out_.append("\\]");
        return Status::Ok();
      default:
        break;
    }
    if (flags_->expanded && IsSpace(c)) return Status::Ok();
    if (flags_->expanded && c == '#') {
      const size_t end = rest_.find('\n');
      rest_.remove_prefix(end == std::string_view::npos ? rest_.size() : end + 1);
      return Status::Ok();
    }
    out_.push_back(c);
    return Status::Ok();
  }

  Status Laziness() {
    const bool lazy = rest_.starts_with("?");
    if (lazy) rest_.remove_prefix(1);
    result_.preference.Quantifier(lazy);
    const bool written = quantifiers_ == RegexQuantifiers::kAsGiven
                             ? lazy
                             : quantifiers_ == RegexQuantifiers::kAllLazy;
    if (written) out_.push_back('?');
    return Status::Ok();
  }
  Status Bounds() {
    const size_t end = rest_.find('}');
    if (end == std::string_view::npos) return Invalid("braces {} not balanced");
    int64_t low = 0;
    int64_t high = -1;
    bool second = false;
    for (const char c : rest_.substr(0, end)) {
      if (c == ',' && !second) {
        second = true;
        continue;
      }
      if (!IsDigit(c)) return Invalid("invalid repetition count(s)");
      int64_t& bound = second ? high : low;
      bound = std::max<int64_t>(bound, 0) * 10 + (c - '0');
      if (bound > 255) return Invalid("invalid repetition count(s)");
    }
    if (second && high >= 0 && high < low) return Invalid("invalid repetition count(s)");
    out_.append("{").append(rest_.substr(0, end + 1));
    rest_.remove_prefix(end + 1);
    if (second) return Laziness();
    if (rest_.starts_with("?")) rest_.remove_prefix(1);  // So many, greedy or not.
    return Status::Ok();
  }
  Status Group() {
    const bool is_around = IsAround();
    if (!rest_.starts_with("?") || rest_.starts_with("?:")) {
      const bool captures = !rest_.starts_with("?") && !is_around;
      if (rest_.starts_with("?")) rest_.remove_prefix(2);
      group_count_ += captures ? 1 : 0;
      out_.append(captures ? "(" : "(?:");
      Open(is_around);
      return Status::Ok();
    }
    if (rest_.starts_with("?=") || rest_.starts_with("?!") || rest_.starts_with("?<")) {
      result_.must_go_back = true;
      const size_t size = rest_[1] == '<' ? 3 : 2;
      if (size == 3 && (rest_.size() < 3 || (rest_[2] != '=' && rest_[2] != '!'))) {
        return Invalid("quantifier operand invalid");
      }
      out_.append("(").append(rest_.substr(0, size));
      rest_.remove_prefix(size);
      Open(true);
      return Status::Ok();
    }
    if (rest_.starts_with("?#")) {
      const size_t end = rest_.find(')');
      if (end == std::string_view::npos) {
        return Invalid("parentheses () not balanced", ErrorReason::kUnbalancedParentheses);
      }
      rest_.remove_prefix(end + 1);
      return Status::Ok();
    }
    return Invalid("quantifier operand invalid");
  }

  // Whether the place is inside a look at what stands around, where parentheses capture nothing.
  bool IsAround() const { return !groups_.empty() && groups_.back(); }
  void Open(bool is_around) {
    groups_.push_back(is_around);
    result_.preference.Open();
  }

  void Literal(uint32_t code) { fmt::format_to(std::back_inserter(out_), "\\x{{{:x}}}", code); }
  Status HexEscape(size_t digits_min, size_t digits_max) {
    uint32_t code = 0;
    size_t count = 0;
    while (count < digits_max && !rest_.empty() &&
           std::isxdigit(static_cast<unsigned char>(rest_[0]))) {
      const char c = Take();
      code = code * 16 + static_cast<uint32_t>(IsDigit(c) ? c - '0' : (c | 0x20) - 'a' + 10);
      ++count;
    }
    if (count < digits_min || code > 0x10ffff) return Invalid("invalid escape \\ sequence");
    Literal(code);
    return Status::Ok();
  }

  // A place in the text; false if the letter stands for none.
  bool ConstraintEscape(char c) {
    switch (c) {
      case 'A':
        out_.append("\\A");
        return true;
      case 'Z':
        out_.append("\\z");
        return true;
      case 'y':
      case 'Y':
      case 'm':
      case 'M':
        WordEnd(c);
        return true;
      default:
        return false;
    }
  }
  // "y": the begin or the end of a word, "m": its begin, "M": its end, "Y": any other place.
  void WordEnd(char which) {
    result_.has_word_end = true;
    if (!goes_back_) {
      // Mostly a letter beside it says which end is meant. Where none can, RE2 will not do.
      const bool is_open = out_.empty() || out_.back() == '(' || out_.back() == '|';
      const bool is_followed = !rest_.empty() && rest_[0] != '.' && rest_[0] != '|' &&
                               rest_[0] != ')' && !rest_.starts_with("[^");
      if ((which == 'm' && !is_followed) || (which == 'M' && is_open)) result_.must_go_back = true;
      out_.append(which == 'Y' ? "\\B" : "\\b");
      return;
    }
    static constexpr std::string_view kBegin = "(?<![\\p{word}])(?=[\\p{word}])";
    static constexpr std::string_view kEnd = "(?<=[\\p{word}])(?![\\p{word}])";
    if (which == 'm') {
      out_.append(kBegin);
    } else if (which == 'M') {
      out_.append(kEnd);
    } else {
      out_.append(which == 'y' ? "(?:" : "(?!").append(kBegin).append("|").append(kEnd).append(")");
    }
  }

  Status BackReference(char digit) {
    if (digit - '0' > group_count_ || IsAround()) return Invalid("invalid backreference number");
    result_.must_go_back = true;
    out_.append("(?:\\").push_back(digit);  // What follows may be a digit.
    out_.push_back(')');
    return Status::Ok();
  }

  // After a backslash.
  Status Escape(bool in_bracket) {
    if (rest_.empty()) return Invalid("invalid escape \\ sequence");
    const char c = Take();
    const std::string_view open = in_bracket ? "" : "[";
    const std::string_view close = in_bracket ? "" : "]";
    switch (c) {
      case 'd':
      case 's':
      case 'w':
      case 'D':
      case 'S':
      case 'W': {
        result_.has_class = true;
        const bool is_upper = c < 'a';
        const char lower = static_cast<char>(c | 0x20);
        out_.append(open).append(is_upper ? "\\P{" : "\\p{");
        out_.append(lower == 'd' ? "digit" : (lower == 's' ? "space" : "word")).append("}");
        out_.append(close);
        return Status::Ok();
      }
      case 'a':
        Literal(7);
        return Status::Ok();
      case 'b':
        Literal(8);
        return Status::Ok();
      case 'B':
        out_.append("\\\\");
        return Status::Ok();
      case 'e':
        Literal(27);
        return Status::Ok();
      case 'f':
      case 'n':
      case 'r':
      case 't':
      case 'v':
        out_.append("\\").push_back(c);
        return Status::Ok();
      case 'c':
        if (rest_.empty()) return Invalid("invalid escape \\ sequence");
        Literal(static_cast<uint32_t>(Take()) & 31);
        return Status::Ok();
      case 'x':
        return HexEscape(1, 255);
      case 'u':
        return HexEscape(4, 4);
      case 'U':
        return HexEscape(8, 8);
      case '0':
        Literal(0);
        return Status::Ok();
      default:
        break;
    }
    if (!in_bracket) {
      if (ConstraintEscape(c)) return Status::Ok();
      if (c >= '1' && c <= '9') return BackReference(c);
    }
    if (std::isalnum(static_cast<unsigned char>(c))) return Invalid("invalid escape \\ sequence");
    if (c >= 0) out_.push_back('\\');
    out_.push_back(c);
    return Status::Ok();
  }

  // After "[": [:alpha:]
  Status CharacterClass() {
    const size_t end = rest_.find(":]");
    if (end == std::string_view::npos) return Invalid("brackets [] not balanced");
    std::string_view name = rest_.substr(1, end - 1);
    rest_.remove_prefix(end + 2);
    if (!IsRegexClass(name)) return Invalid("invalid character class");
    if (flags_->ignore_case && (name == "lower" || name == "upper")) name = "alpha";
    result_.has_class = true;
    out_.append("\\p{").append(name).append("}");
    return Status::Ok();
  }

  // One character of a bracket; in ICU's sets more of them mean something than in RE2's.
  void SetMember(char c) {
    const bool is_word = c == '_' || std::isalnum(static_cast<unsigned char>(c)) != 0;
    if (c >= 0 && !is_word) out_.push_back('\\');
    out_.push_back(c);
  }

  // A member of a bracket after its first character. Sets `is_class` for one of many characters.
  Status Member(char c, bool* is_class) {
    *is_class = false;
    if (c == '\\') {
      *is_class = !rest_.empty() && std::string_view("dswDSW").find(rest_[0]) != std::string::npos;
      return Escape(true);
    }
    if (c != '[' || rest_.empty()) {
      SetMember(c);
      return Status::Ok();
    }
    if (rest_[0] == ':') {
      *is_class = true;
      return CharacterClass();
    }
    if (rest_[0] != '.' && rest_[0] != '=') {
      SetMember(c);
      return Status::Ok();
    }
    const std::string close = {rest_[0], ']'};
    const size_t end = rest_.find(close, 1);
    if (end == std::string_view::npos) return Invalid("brackets [] not balanced");
    const std::string_view element = rest_.substr(1, end - 1);
    if (element.size() != 1) return Invalid("invalid collating element");
    SetMember(element[0]);
    rest_.remove_prefix(end + 2);
    return Status::Ok();
  }

  Status Bracket() {
    if (rest_.starts_with("[:<:]]") || rest_.starts_with("[:>:]]")) {
      const char which = rest_[2] == '<' ? 'm' : 'M';
      rest_.remove_prefix(6);
      WordEnd(which);
      return Status::Ok();
    }
    out_.push_back('[');
    if (rest_.starts_with("^")) {
      out_.push_back(Take());
      if (flags_->dot_excludes_newline) out_.append("\\n");
    }
    bool is_class = false;
    for (bool first = true;; first = false) {
      if (rest_.empty()) return Invalid("brackets [] not balanced");
      const char c = Take();
      if (c == ']' && !first) break;
      HELIOS_TRY(Member(c, &is_class));
      // A hyphen that makes no range stands for itself.
      if (is_class || rest_.size() < 2 || rest_[0] != '-' || rest_[1] == ']') continue;
      out_.push_back(Take());
      HELIOS_TRY(Member(Take(), &is_class));
      // The rest of a character of several bytes.
      while (!rest_.empty() && (static_cast<unsigned char>(rest_[0]) & 0xc0) == 0x80) {
        out_.push_back(Take());
      }
      if (is_class) return Invalid("invalid character range");
      if (rest_.size() > 1 && rest_[0] == '-') SetMember(Take());
    }
    out_.push_back(']');
    return Status::Ok();
  }

  std::string_view rest_;
  bool goes_back_;
  RegexFlags* flags_;
  RegexQuantifiers quantifiers_;
  RegexTranslation result_;
  std::string& out_ = result_.pattern;
  int group_count_ = 0;
  std::vector<bool> groups_;  // The open ones: whether they are, or lie in, a look around.
};

}  // namespace

Result<RegexTranslation> TranslateRegex(std::string_view pattern, bool goes_back, RegexFlags* flags,
                                        RegexQuantifiers quantifiers) {
  return Translator(pattern, goes_back, flags, quantifiers).Run();
}

}  // namespace helios::expr

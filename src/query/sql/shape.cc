// A scanner divides the text into tokens. A writer appends each token to two texts: the key, which
// is hashed, and the one that people read. When an element of a list turns out to have the key of
// the element before it, the writer takes it back from both.

#include "query/sql/shape.h"

#include <algorithm>
#include <charconv>
#include <vector>

#include "common/base/ascii.h"
#include "common/base/hash.h"
#include "common/base/utf8.h"
#include "query/sql/lexemes.h"
#include "query/sql/secrets.h"

namespace helios::sql {
namespace {

// Stands for a constant in both texts. The scanner takes this byte for a blank.
constexpr char kConstantMark = '\0';
constexpr std::string_view kRepetitionNote = " /*, ... */";
// Lists below so many brackets keep their repetitions.
constexpr size_t kLevelCountMax = 64;

bool IsOneOf(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::ranges::any_of(
      words, [word](std::string_view each) { return EqualsIgnoringCase(word, each); });
}

class ShapeWriter {
 public:
  explicit ShapeWriter(const ShapeOptions& options) : options_(options) {}

  bool expects_value() const { return expects_value_; }

  void Add(Lexeme lexeme, std::string_view token) {
    if (secrets_.Sees(lexeme, token)) {
      if (lexeme == Lexeme::kComment) return AddSpace(" ");
      lexeme = Lexeme::kConstant;
    }
    if (lexeme == Lexeme::kBlank || lexeme == Lexeme::kComment) return AddSpace(token);
    if (lexeme == Lexeme::kSign) return AddSign(token[0]);
    if (NamesSavepoint(token)) lexeme = Lexeme::kConstant;
    if (lexeme == Lexeme::kWord && !StandsForValue(token)) return AddWord(token);
    if (lexeme == Lexeme::kName || IsPartOfSyntax(token)) {
      key_ += token;
      Show(token);
    } else {
      key_ += kConstantMark;
      Show(lexeme == Lexeme::kParameter ? token : std::string_view(&kConstantMark, 1));
    }
    if (lexeme == Lexeme::kParameter) {
      uint32_t number = 0;
      std::from_chars(token.data() + 1, token.data() + token.size(), number);
      last_number_ = std::max<uint64_t>(last_number_, number);
    }
    last_word_ = {};
    expects_value_ = false;
  }

  Shape Finish() {
    EndList();
    Shape shape{.id = std::max<uint64_t>(HashBytes(key_), 1)};
    const bool is_cut = shown_.size() > options_.text_bytes_max;
    size_t end = std::min(shown_.size(), options_.text_bytes_max);
    // Not inside a character.
    while (is_cut && end > 0 && IsUtf8Continuation(shown_[end])) --end;
    while (end > 0 && shown_[end - 1] != kConstantMark && IsBlankOrControl(shown_[end - 1])) --end;
    for (const char c : std::string_view(shown_).substr(0, end)) {
      if (c == kConstantMark) {
        shape.text += '$';
        shape.text += std::to_string(++last_number_);
      } else {
        shape.text += c;
      }
    }
    if (is_cut) shape.text += " ...";
    return shape;
  }

 private:
  // Between two brackets, or outside all.
  struct Level {
    bool is_list = false;
    bool is_in_list = false;    // This level or one around it.
    bool ends_at_word = false;  // The rows of VALUES have no brackets around them.
    bool has_note = false;
    bool has_positions = false;            // In GROUP BY or ORDER BY.
    bool has_lengths = false;              // Behind the name of a type.
    size_t previous_begin = 0, begin = 0;  // Of two elements in the key; equal: there is one.
    size_t previous_shown_end = 0;
  };

  void Show(std::string_view token) {
    const size_t room =
        options_.text_bytes_max + 1 - std::min(shown_.size(), options_.text_bytes_max + 1);
    shown_ += token.substr(0, room);
  }

  void AddSpace(std::string_view token) {
    if (options_.keeps_comments && token.find(kConstantMark) == std::string_view::npos) {
      if (!shown_.empty() || !IsBlankOrControl(token[0])) Show(token);
    } else if (!shown_.empty() && shown_.back() != ' ') {
      Show(" ");
    }
  }

  // The 2 of ORDER BY 2 and of numeric(10,2) is no value.
  bool IsPartOfSyntax(std::string_view token) const {
    const Level& level = levels_.back();
    const bool is_position = level.has_positions && (key_.ends_with("by ") || key_.ends_with(','));
    return (is_position || level.has_lengths) && std::ranges::all_of(token, IsDecimalDigit);
  }
  // Frameworks give each savepoint another name.
  bool NamesSavepoint(std::string_view token) const {
    constexpr std::string_view kBefore[] = {"savepoint ", "release ", "release savepoint ",
                                            "rollback to ", "rollback to savepoint "};
    return std::ranges::count(kBefore, key_) > 0 && !EqualsIgnoringCase(token, "savepoint");
  }
  bool StandsForValue(std::string_view word) const {
    return levels_.back().is_in_list &&
           (EqualsIgnoringCase(word, "null") || EqualsIgnoringCase(word, "true") ||
            EqualsIgnoringCase(word, "false"));
  }

  void AddWord(std::string_view word) {
    if (levels_.back().ends_at_word) EndList();
    for (const char c : word) key_ += AsciiLower(c);
    key_ += ' ';
    Show(word);
    Level& level = levels_.back();
    if (IsOneOf(word, {"by"})) level.has_positions = IsOneOf(last_word_, {"group", "order"});
    if (IsOneOf(word, {"limit", "select", "update", "returning"})) level.has_positions = false;
    last_word_ = word;
    expects_value_ =
        IsOneOf(word, {"and", "between", "else", "limit", "or", "select", "then", "when", "where"});
    if (EqualsIgnoringCase(word, "values") && !levels_.back().is_list) {
      BeginList();
      levels_.back().ends_at_word = true;
    }
  }

  void AddSign(char sign) {
    if (sign == ';') return;
    const bool closes = sign == ')' || sign == ']';
    if (closes && deeper_count_ > 0) {
      --deeper_count_;
    } else if (closes && levels_.size() > 1) {
      EndList();
      levels_.pop_back();
    }
    Level& level = levels_.back();
    const bool divides = sign == ',' && level.is_list && deeper_count_ == 0;
    if (divides && !DropRepetition()) level.previous_begin = level.begin;
    if (divides) level.previous_shown_end = shown_.size();
    key_ += sign;
    if (divides) level.begin = key_.size();
    Show({&sign, 1});
    if (sign == '(' || sign == '[') OpenLevel();
    last_word_ = {};
    expects_value_ = !closes;
  }

  void OpenLevel() {
    if (levels_.size() == kLevelCountMax) {
      ++deeper_count_;
      return;
    }
    levels_.push_back(
        {.is_in_list = levels_.back().is_in_list,
         .has_lengths = IsOneOf(last_word_, {"bit", "character", "decimal", "numeric", "timestamp",
                                             "timestamptz", "varchar", "varying", "vector"})});
    if (EqualsIgnoringCase(last_word_, "in") || EqualsIgnoringCase(last_word_, "array"))
      BeginList();
  }

  void BeginList() {
    levels_.back() = {
        .is_list = true, .is_in_list = true, .previous_begin = key_.size(), .begin = key_.size()};
  }
  void EndList() {
    const bool had_space = shown_.ends_with(' ') || shown_.ends_with('\n');
    if (levels_.back().is_list && DropRepetition() && had_space) Show(" ");
    levels_.back() = {};
  }

  // Takes back the element that has just ended, with its comma, if the one before it is the same.
  bool DropRepetition() {
    Level& level = levels_.back();
    if (level.begin == level.previous_begin) return false;
    const std::string_view key = key_;
    const size_t comma = level.begin - 1;
    if (key.substr(level.previous_begin, comma - level.previous_begin) != key.substr(level.begin)) {
      level.has_note = false;
      return false;
    }
    key_.resize(comma);
    shown_.resize(level.previous_shown_end);
    if (!std::exchange(level.has_note, true)) Show(kRepetitionNote);
    return true;
  }

  const ShapeOptions& options_;
  SecretWatch secrets_;
  std::string key_;
  std::string shown_;  // One byte more than is allowed says that it is cut.
  std::vector<Level> levels_{1};
  size_t deeper_count_ = 0;     // Open brackets without a level.
  std::string_view last_word_;  // Empty: the last token was none.
  bool expects_value_ = true;
  uint64_t last_number_ = 0;  // Of a parameter.
};

}  // namespace

Shape ShapeOf(std::string_view text, const Quoting& quoting, const ShapeOptions& options) {
  LexemeScanner scanner(text, quoting);
  ShapeWriter writer(options);
  while (!scanner.AtEnd()) {
    std::string_view token;
    const Lexeme lexeme = scanner.Next(writer.expects_value(), &token);
    writer.Add(lexeme, token);
  }
  return writer.Finish();
}

}  // namespace helios::sql

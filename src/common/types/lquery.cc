// Patterns of paths. A query is matched without going back: after each item, we know how many
// labels the items so far may stand for.

#include <algorithm>

#include "common/types/internal/tree_label.h"
#include "common/types/ltree.h"

namespace helios {
namespace {

class LqueryReader {
 public:
  explicit LqueryReader(std::string_view text) : text_(text) {}

  Result<Lquery> Run() {
    const size_t count = static_cast<size_t>(std::ranges::count(text_, '.')) + 1;
    if (count > kLtreeLevelsMax) {
      return Error(ErrorCode::kProgramLimitExceeded)
          .Message("number of lquery items ({}) exceeds the maximum allowed ({})", count,
                   kLtreeLevelsMax);
    }
    Lquery query;
    do {
      HELIOS_TRY(ReadItem(&query.emplace_back()));
    } while (Take('.'));
    if (at_ < text_.size()) return Unexpected();
    return query;
  }

 private:
  char Next() const { return at_ < text_.size() ? text_[at_] : '\0'; }
  void Skip(size_t bytes) {
    at_ += bytes;
    ++position_;
  }
  bool IsAtDigit() const { return IsAsciiDigitCode(static_cast<unsigned char>(Next())); }
  bool Take(char wanted) {
    if (Next() != wanted) return false;
    Skip(1);
    return true;
  }

  Error SyntaxError() const { return Error(ErrorCode::kSyntaxError); }
  Status Unexpected() const {
    if (at_ >= text_.size()) {
      return SyntaxError().Message("lquery syntax error").Detail("Unexpected end of input.");
    }
    return SyntaxError().Message("lquery syntax error at character {}", position_);
  }

  Status ReadItem(LqueryItem* item) {
    if (Take('*')) {
      item->count_min = 0;
      item->count_max = kLtreeLevelsMax;
    } else {
      item->is_negated = Take('!');
      // Behind the mark, a missing label is one that is empty.
      if (!item->is_negated && !IsAtLabel()) return Unexpected();
      HELIOS_TRY(ReadLabel(&item->labels.emplace_back()));
      while (Take('|')) {
        if (!IsAtLabel()) return Unexpected();
        HELIOS_TRY(ReadLabel(&item->labels.emplace_back()));
      }
    }
    if (!Take('{')) return Status::Ok();
    item->has_count = true;
    return ReadCount(item);
  }

  bool IsAtLabel() const { return IsLabelCode(CharacterAt(text_, at_).code); }

  Status ReadLabel(LabelPattern* label) {
    size_t length = 0;
    size_t mark_count = 0;
    for (; at_ < text_.size(); Skip(CharacterAt(text_, at_).bytes)) {
      const char c = text_[at_];
      if (c == '.' || c == '|' || c == '{') break;
      if (label->AddMark(c)) {
        ++mark_count;
        continue;
      }
      if (!IsAtLabel() || mark_count > 0) return Unexpected();
      label->text.append(EncodeLabels(text_.substr(at_, CharacterAt(text_, at_).bytes)));
      ++length;
    }
    const size_t end = position_ - mark_count;
    if (length == 0) {
      return SyntaxError()
          .Message("lquery syntax error at character {}", end)
          .Detail("Empty labels are not allowed.");
    }
    if (length > kLtreeLabelLengthMax) {
      return Error(ErrorCode::kNameTooLong)
          .Message("label string is too long")
          .Detail("Label length is {}, must be at most {}, at character {}.", length,
                  kLtreeLabelLengthMax, end);
    }
    return Status::Ok();
  }

  // {n}, {n,}, {n,m} or {,m}, behind the brace.
  Status ReadCount(LqueryItem* item) {
    item->count_min = 0;
    if (Next() != ',') {
      HELIOS_TRY(item->count_min, ReadNumber("Low"));
      item->count_max = item->count_min;
    }
    if (Take(',')) {
      item->count_max = kLtreeLevelsMax;
      const size_t position = position_;
      if (Next() != '}') {
        HELIOS_TRY(item->count_max, ReadNumber("High"));
      }
      if (item->count_min > item->count_max) {
        return SyntaxError()
            .Message("lquery syntax error")
            .Detail("Low limit ({}) is greater than high limit ({}), at character {}.",
                    item->count_min, item->count_max, position);
      }
    }
    return Take('}') ? Status::Ok() : Unexpected();
  }

  Result<size_t> ReadNumber(std::string_view name) {
    constexpr size_t kEnoughDigits = 1 << 30;  // Larger ones are all alike.
    if (!IsAtDigit()) return Unexpected();
    const size_t position = position_;
    size_t number = 0;
    for (; IsAtDigit(); Skip(1)) {
      number = std::min(number * 10 + static_cast<size_t>(Next() - '0'), kEnoughDigits);
    }
    if (number <= kLtreeLevelsMax) return number;
    return Error(ErrorCode::kProgramLimitExceeded)
        .Message("lquery syntax error")
        .Detail("{} limit ({}) exceeds the maximum allowed ({}), at character {}.", name, number,
                kLtreeLevelsMax, position);
  }

  const std::string_view text_;
  size_t at_ = 0;
  size_t position_ = 1;  // In characters, as errors name it.
};

std::string FormatCount(const LqueryItem& item) {
  const bool is_open = item.count_max == kLtreeLevelsMax;
  if (item.count_min == item.count_max) return fmt::format("{{{}}}", item.count_min);
  if (item.count_min == 0 && is_open) return item.labels.empty() ? "" : "{,}";
  return fmt::format("{{{},{}}}", item.count_min == 0 ? "" : std::to_string(item.count_min),
                     is_open ? "" : std::to_string(item.count_max));
}

// Of the numbers of labels that the items before this one may stand for, those with it. Both lists
// ascend.
std::vector<size_t> EndsBehind(const LqueryItem& item, const std::vector<std::string_view>& labels,
                               const std::vector<size_t>& begins) {
  std::vector<size_t> ends;
  size_t usable_count = 0;  // Of `begins`: they leave room for as many labels as there must be.
  size_t run_begin = begins.front();  // All labels from here on match the item.
  const size_t end_max = std::min(labels.size(), begins.back() + item.count_max);
  for (size_t end = begins.front(); end <= end_max; ++end) {
    if (end > begins.front() && !item.Matches(labels[end - 1])) run_begin = end;
    if (run_begin > begins.back()) break;
    while (usable_count < begins.size() && begins[usable_count] + item.count_min <= end) {
      ++usable_count;
    }
    if (usable_count == 0) continue;
    const size_t begin = begins[usable_count - 1];
    if (begin >= run_begin && end - begin <= item.count_max) ends.push_back(end);
  }
  return ends;
}

}  // namespace

bool LqueryItem::Matches(std::string_view label) const {
  if (labels.empty()) return true;
  const bool is_found = std::ranges::any_of(
      labels, [label](const LabelPattern& pattern) { return pattern.Matches(label); });
  return is_found != is_negated;
}

Result<Lquery> ParseLquery(std::string_view text) { return LqueryReader(text).Run(); }

std::string FormatLquery(const Lquery& query) {
  std::string text;
  for (const LqueryItem& item : query) {
    if (&item != &query.front()) text.push_back('.');
    if (item.is_negated) text.push_back('!');
    if (item.labels.empty()) text.push_back('*');
    for (const LabelPattern& label : item.labels) {
      if (&label != &item.labels.front()) text.push_back('|');
      label.AppendTo(&text);
    }
    if (item.has_count || item.labels.empty()) text += FormatCount(item);
  }
  return text;
}

bool MatchesLquery(const Lquery& query, std::string_view path) {
  const std::vector<std::string_view> labels = LtreeLabels(path);
  std::vector<size_t> ends = {0};
  for (const LqueryItem& item : query) {
    ends = EndsBehind(item, labels, ends);
    if (ends.empty()) return false;
  }
  return ends.back() == labels.size();
}

std::string LqueryAncestor(const Lquery& query) {
  std::string path;
  for (const LqueryItem& item : query) {
    if (item.labels.size() != 1 || item.is_negated || item.has_count) break;
    const LabelPattern& label = item.labels.front();
    if (label.is_prefix || label.ignores_case || label.has_words) break;
    if (!path.empty()) path.push_back('.');
    path += label.text;
  }
  return path;
}

}  // namespace helios

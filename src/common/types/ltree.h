#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/types/type.h"

namespace helios {

// The types of the extension ltree. All texts here are valid UTF-8.

// ltree is a path of labels, the outermost first. A value is its text: the labels with dots between
// them, and a slash for each hyphen. A dot is then smaller than all bytes of labels, so values
// compare bytewise as the paths do.
inline constexpr size_t kLtreeLevelsMax = 65535;
inline constexpr size_t kLtreeLabelLengthMax = 1000;  // In characters.

// 42601 for a malformed path, 42622 for a long label, 54000 for too many.
Result<std::string> ParseLtree(std::string_view text);
std::string FormatLtree(std::string_view path);
// Labels with their hyphens as values have them.
std::string EncodeLabels(std::string_view text);
size_t LtreeLevels(std::string_view path);
std::vector<std::string_view> LtreeLabels(std::string_view path);
// The labels from number `begin` (from 0) to before `end`. Requires: begin <= end <= levels.
std::string_view LtreePart(std::string_view path, size_t begin, size_t end);
// Whether `path` is `ancestor` or lies below it.
bool IsLtreeBelow(std::string_view path, std::string_view ancestor);
// What all paths below this one are smaller than, while those behind them are not.
std::string LtreeEnd(std::string_view path);

// What a query says of one label.
struct LabelPattern {
  std::string text;           // As EncodeLabels gives it.
  bool is_prefix = false;     // '*': labels that begin so.
  bool ignores_case = false;  // '@'
  bool has_words = false;     // '%': labels with all these words, which stand between underscores.

  bool Matches(std::string_view label) const;
  // Whether the character is one of the marks, which the pattern then has.
  bool AddMark(char mark);
  // As queries have it, with its marks.
  void AppendTo(std::string* out) const;
};

// lquery is a pattern of whole paths: `a.*{1,2}.!b|c@`. A value is its text as FormatLquery has it.
struct LqueryItem {
  std::vector<LabelPattern> labels;  // Alternatives; none: every label matches.
  bool is_negated = false;
  bool has_count = false;  // Written out; otherwise a label stands for one, `*` for any number.
  size_t count_min = 1;
  size_t count_max = 1;

  bool Matches(std::string_view label) const;
};
using Lquery = std::vector<LqueryItem>;

// 42601 for malformed text, 42622 for a long label, 54000 for large numbers.
Result<Lquery> ParseLquery(std::string_view text);
std::string FormatLquery(const Lquery& query);
bool MatchesLquery(const Lquery& query, std::string_view path);
// The path that all matching ones are or lie below.
std::string LqueryAncestor(const Lquery& query);

// ltxtquery asks which labels a path has, wherever they stand: `a & !(b* | c@)`. A value is its
// text as FormatLtxtquery has it.
struct LtxtqueryNode {
  enum class Kind : uint8_t { kLabel, kNot, kAnd, kOr };
  Kind kind = Kind::kLabel;
  LabelPattern label;
};
// An operator stands behind its operands, the left one first. Never empty.
using Ltxtquery = std::vector<LtxtqueryNode>;

// 42601 for malformed text, 22023 and 54000 for long ones.
Result<Ltxtquery> ParseLtxtquery(std::string_view text);
std::string FormatLtxtquery(const Ltxtquery& query);
bool MatchesLtxtquery(const Ltxtquery& query, std::string_view path);

// The value of ltree, lquery or ltxtquery that the text stands for.
Result<std::string> ParseTreeType(Oid type, std::string_view text);

}  // namespace helios

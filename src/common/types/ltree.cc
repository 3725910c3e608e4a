#include "common/types/ltree.h"

#include <algorithm>

#include "common/types/case_folding.h"
#include "common/types/internal/tree_label.h"
#include "common/types/text.h"

namespace helios {
namespace {

Status CheckLength(size_t length, size_t position) {
  if (length <= kLtreeLabelLengthMax) return Status::Ok();
  return Error(ErrorCode::kNameTooLong)
      .Message("label string is too long")
      .Detail("Label length is {}, must be at most {}, at character {}.", length,
              kLtreeLabelLengthMax, position);
}

// Where label `index` begins; behind the last one, where the next would.
size_t OffsetOf(std::string_view path, size_t index) {
  size_t offset = 0;
  for (; index > 0; --index) {
    const size_t dot = path.find('.', offset);
    if (dot == std::string_view::npos) return path.size() + 1;
    offset = dot + 1;
  }
  return offset;
}

bool MatchesPart(const LabelPattern& pattern, std::string_view wanted, std::string_view found) {
  if (found.size() < wanted.size()) return false;
  if (found.size() > wanted.size() && !pattern.is_prefix) return false;
  if (!pattern.ignores_case) return found.starts_with(wanted);
  const bool cuts_character =
      found.size() > wanted.size() && (static_cast<unsigned char>(found[wanted.size()]) >> 6) == 2;
  return !cuts_character && CompareLowerTexts(wanted, found.substr(0, wanted.size())) == 0;
}

// Takes the first word off the text; empty: there is none left.
std::string_view TakeWord(std::string_view* text) {
  text->remove_prefix(std::min(text->find_first_not_of('_'), text->size()));
  const std::string_view word = text->substr(0, text->find('_'));
  text->remove_prefix(word.size());
  return word;
}

bool HasWord(const LabelPattern& pattern, std::string_view wanted, std::string_view label) {
  for (std::string_view word = TakeWord(&label); !word.empty(); word = TakeWord(&label)) {
    if (MatchesPart(pattern, wanted, word)) return true;
  }
  return false;
}

Status CheckLtree(std::string_view text) {
  const size_t levels = static_cast<size_t>(std::ranges::count(text, '.')) + 1;
  if (levels > kLtreeLevelsMax) {
    return Error(ErrorCode::kProgramLimitExceeded)
        .Message("number of ltree labels ({}) exceeds the maximum allowed ({})", levels,
                 kLtreeLevelsMax);
  }
  size_t length = 0;    // Of the label, in characters.
  size_t position = 1;  // In characters, as errors name it.
  for (size_t at = 0; at < text.size(); ++position) {
    const DecodedCharacter character = CharacterAt(text, at);
    if (character.code == '.' && length > 0) {
      HELIOS_TRY(CheckLength(length, position));
      length = 0;
    } else if (IsLabelCode(character.code)) {
      ++length;
    } else {
      return Error(ErrorCode::kSyntaxError).Message("ltree syntax error at character {}", position);
    }
    at += character.bytes;
  }
  if (length > 0 || text.empty()) return CheckLength(length, position);
  return Error(ErrorCode::kSyntaxError)
      .Message("ltree syntax error")
      .Detail("Unexpected end of input.");
}

}  // namespace

Result<std::string> ParseLtree(std::string_view text) {
  HELIOS_TRY(CheckLtree(text));
  return EncodeLabels(text);
}

std::string EncodeLabels(std::string_view text) {
  std::string path(text);
  std::ranges::replace(path, '-', '/');
  return path;
}

std::string FormatLtree(std::string_view path) {
  std::string text(path);
  std::ranges::replace(text, '/', '-');
  return text;
}

size_t LtreeLevels(std::string_view path) {
  return path.empty() ? 0 : static_cast<size_t>(std::ranges::count(path, '.')) + 1;
}

std::vector<std::string_view> LtreeLabels(std::string_view path) {
  std::vector<std::string_view> labels;
  while (!path.empty()) {
    const std::string_view label = path.substr(0, path.find('.'));
    labels.push_back(label);
    path.remove_prefix(std::min(label.size() + 1, path.size()));
  }
  return labels;
}

std::string_view LtreePart(std::string_view path, size_t begin, size_t end) {
  if (begin == end) return {};
  const size_t from = OffsetOf(path, begin);
  const std::string_view rest = path.substr(from);
  return rest.substr(0, OffsetOf(rest, end - begin) - 1);
}

bool IsLtreeBelow(std::string_view path, std::string_view ancestor) {
  return ancestor.empty() || (path.starts_with(ancestor) &&
                              (path.size() == ancestor.size() || path[ancestor.size()] == '.'));
}

std::string LtreeEnd(std::string_view path) {
  // UTF-8 has no such byte.
  if (path.empty()) return "\xff";
  // The byte behind the dot.
  return std::string(path) + '/';
}

bool LabelPattern::Matches(std::string_view label) const {
  if (!has_words) return MatchesPart(*this, text, label);
  std::string_view rest = text;
  for (std::string_view word = TakeWord(&rest); !word.empty(); word = TakeWord(&rest)) {
    if (!HasWord(*this, word, label)) return false;
  }
  return true;
}

bool LabelPattern::AddMark(char mark) {
  switch (mark) {
    case '*':
      is_prefix = true;
      return true;
    case '@':
      ignores_case = true;
      return true;
    case '%':
      has_words = true;
      return true;
    default:
      return false;
  }
}

void LabelPattern::AppendTo(std::string* out) const {
  *out += FormatLtree(text);
  if (has_words) out->push_back('%');
  if (ignores_case) out->push_back('@');
  if (is_prefix) out->push_back('*');
}

Result<std::string> ParseTreeType(Oid type, std::string_view text) {
  HELIOS_TRY(ValidateUtf8(text));
  if (type == type_oid::kLquery) {
    HELIOS_TRY(const Lquery query, ParseLquery(text));
    return FormatLquery(query);
  }
  if (type == type_oid::kLtxtquery) {
    HELIOS_TRY(const Ltxtquery query, ParseLtxtquery(text));
    return FormatLtxtquery(query);
  }
  return ParseLtree(text);
}

}  // namespace helios

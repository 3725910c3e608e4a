// Options of tables whose values are lists of columns.
#pragma once

#include <string>
#include <string_view>

#include "common/base/ascii.h"
#include "common/types/text.h"

namespace helios::sql {

// Splits the text into names, words and commas.
class NameScanner {
 public:
  explicit NameScanner(std::string_view text) : text_(text) {}

  bool AtEnd() {
    SkipSpaces();
    return at_ == text_.size();
  }
  bool TakeComma() {
    if (AtEnd() || text_[at_] != ',') return false;
    ++at_;
    return true;
  }
  // A name, folded unless it is quoted. Empty: there is none.
  std::string TakeName() {
    if (AtEnd()) return "";
    if (text_[at_] != '"') return AsciiLower(TakeBare());
    std::string name;
    while (++at_ < text_.size()) {
      if (text_[at_] == '"' && (++at_ == text_.size() || text_[at_] != '"')) return name;
      name += text_[at_];
    }
    return "";  // The quote stays open.
  }
  bool TakeWord(std::string_view word) {
    SkipSpaces();
    const size_t begin = at_;
    if (EqualsIgnoringCase(TakeBare(), word)) return true;
    at_ = begin;
    return false;
  }

 private:
  void SkipSpaces() {
    while (at_ < text_.size() && IsSpace(text_[at_])) ++at_;
  }
  std::string_view TakeBare() {
    const size_t begin = at_;
    while (at_ < text_.size() && !IsSpace(text_[at_]) && text_[at_] != ',' && text_[at_] != '"') {
      ++at_;
    }
    return text_.substr(begin, at_ - begin);
  }

  const std::string_view text_;
  size_t at_ = 0;
};

}  // namespace helios::sql

#include <algorithm>
#include <utility>
#include <vector>

#include "common/base/ascii.h"
#include "common/textsearch/headline.h"
#include "common/types/io.h"
#include "common/types/text.h"

namespace helios::textsearch {
namespace {

using Setting = std::pair<std::string, std::string>;

// Reads `name = value` pairs. A value ends at a comma or a blank, unless it has quotes.
class SettingReader {
 public:
  explicit SettingReader(std::string_view text) : text_(text) {}

  // False: the text has ended.
  Result<bool> Next(Setting* setting) {
    while (at_ < text_.size() && (IsSpace(text_[at_]) || text_[at_] == ',')) ++at_;
    if (at_ == text_.size()) return false;
    setting->first = text_[at_] == '"' ? TakeQuoted()
                                       : TakeWhile([](char c) { return !IsSpace(c) && c != '='; });
    SkipSpaces();
    if (Peek() != '=') return Malformed();
    ++at_;
    SkipSpaces();
    if (at_ == text_.size()) return Malformed();
    if (AsciiLower(Peek()) == 'e' && at_ + 1 < text_.size() && text_[at_ + 1] == '\'') ++at_;
    if (Peek() == '\'' || Peek() == '"') {
      setting->second = TakeQuoted();
      if (!is_closed_) return Malformed();
    } else {
      setting->second = TakeWhile([](char c) { return !IsSpace(c) && c != ','; });
    }
    return true;
  }

 private:
  char Peek() const { return at_ < text_.size() ? text_[at_] : '\0'; }
  void SkipSpaces() {
    while (at_ < text_.size() && IsSpace(text_[at_])) ++at_;
  }
  template <typename Belongs>
  std::string TakeWhile(Belongs belongs) {
    const size_t begin = at_;
    while (at_ < text_.size() && belongs(text_[at_])) ++at_;
    return std::string(text_.substr(begin, at_ - begin));
  }
  // A quote or a backslash that stands twice is meant once.
  std::string TakeQuoted() {
    const char quote = text_[at_++];
    std::string taken;
    is_closed_ = false;
    for (; at_ < text_.size(); ++at_) {
      const char c = text_[at_];
      const bool is_double = at_ + 1 < text_.size() && text_[at_ + 1] == c;
      if (c == quote && !is_double) {
        is_closed_ = true;
        ++at_;
        break;
      }
      if (is_double && (c == quote || (c == '\\' && quote == '\''))) ++at_;
      taken.push_back(c);
    }
    return taken;
  }
  Status Malformed() const {
    return Error(ErrorCode::kSyntaxError).Message("invalid parameter list format: \"{}\"", text_);
  }

  const std::string_view text_;
  size_t at_ = 0;
  bool is_closed_ = true;
};

Status Apply(const Setting& setting, HeadlineOptions* options) {
  const auto& [name, value] = setting;
  constexpr std::pair<std::string_view, int32_t HeadlineOptions::*> kNumbers[] = {
      {"maxwords", &HeadlineOptions::words_max},
      {"minwords", &HeadlineOptions::words_min},
      {"shortword", &HeadlineOptions::short_word},
      {"maxfragments", &HeadlineOptions::fragments_max},
  };
  constexpr std::pair<std::string_view, std::string HeadlineOptions::*> kTexts[] = {
      {"startsel", &HeadlineOptions::start},
      {"stopsel", &HeadlineOptions::stop},
      {"fragmentdelimiter", &HeadlineOptions::delimiter},
  };
  for (const auto& [known, member] : kNumbers) {
    if (!EqualsIgnoringCase(name, known)) continue;
    HELIOS_TRY(options->*member, ParseInt32(value));
    return Status::Ok();
  }
  for (const auto& [known, member] : kTexts) {
    if (!EqualsIgnoringCase(name, known)) continue;
    options->*member = value;
    return Status::Ok();
  }
  if (EqualsIgnoringCase(name, "highlightall")) {
    constexpr std::string_view kYes[] = {"1", "on", "true", "t", "y", "yes"};
    options->whole_text = std::ranges::any_of(
        kYes, [&value](std::string_view yes) { return EqualsIgnoringCase(value, yes); });
    return Status::Ok();
  }
  return Error(ErrorCode::kInvalidParameterValue)
      .Message("unrecognized headline parameter: \"{}\"", name);
}

Status Check(const HeadlineOptions& options) {
  const auto refuse = [](std::string_view message) {
    return Error(ErrorCode::kInvalidParameterValue).Message("{}", message).ToStatus();
  };
  if (options.whole_text) return Status::Ok();
  if (options.words_min >= options.words_max) {
    return refuse("MinWords should be less than MaxWords");
  }
  if (options.words_min <= 0) return refuse("MinWords should be positive");
  if (options.short_word < 0) return refuse("ShortWord should be >= 0");
  if (options.fragments_max < 0) return refuse("MaxFragments should be >= 0");
  return Status::Ok();
}

}  // namespace

Result<HeadlineOptions> ParseHeadlineOptions(std::string_view text) {
  HeadlineOptions options;
  SettingReader reader(text);
  for (Setting setting;;) {
    HELIOS_TRY(const bool is_found, reader.Next(&setting));
    if (!is_found) break;
    HELIOS_TRY(Apply(setting, &options));
  }
  HELIOS_TRY(Check(options));
  return options;
}

}  // namespace helios::textsearch

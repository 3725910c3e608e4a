#include "common/expr/kernel/regex.h"

#include <re2/re2.h>

#include <algorithm>
#include <mutex>

#include "common/base/bounded_work.h"
#include "common/base/error_reasons.h"
#include "common/expr/internal/regex_backtrack.h"
#include "common/expr/internal/regex_classes.h"
#include "common/expr/internal/regex_dissect.h"
#include "common/expr/internal/regex_translate.h"
#include "common/types/text.h"

namespace helios::expr {
namespace {

Status Invalid(std::string_view what, ErrorReason reason = ErrorReason::kNone) {
  return Error(ErrorCode::kInvalidRegularExpression, reason)
      .Message("invalid regular expression: {}", what);
}

// What a search takes besides reading the text.
constexpr size_t kSearchSteps = 200;

bool IsAscii(std::string_view text) {
  // Without a way out of the loop, so that it takes many bytes at once.
  char all = 0;
  for (const char c : text) all = static_cast<char>(all | c);
  return all >= 0;
}

std::string_view Explain(RE2::ErrorCode code) {
  switch (code) {
    case RE2::ErrorMissingParen:
    case RE2::ErrorUnexpectedParen:
      return "parentheses () not balanced";
    case RE2::ErrorMissingBracket:
      return "brackets [] not balanced";
    case RE2::ErrorRepeatArgument:
    case RE2::ErrorRepeatOp:
      return "quantifier operand invalid";
    case RE2::ErrorRepeatSize:
      return "invalid repetition count(s)";
    case RE2::ErrorBadEscape:
    case RE2::ErrorTrailingBackslash:
      return "invalid escape \\ sequence";
    case RE2::ErrorBadCharRange:
      return "invalid character range";
    case RE2::ErrorBadCharClass:
      return "invalid character class";
    case RE2::ErrorPatternTooLarge:
      return "regular expression is too complex";
    default:
      return "invalid regexp (reg version 0.8)";
  }
}

Status Refused(RE2::ErrorCode code) {
  const bool is_unbalanced = code == RE2::ErrorMissingParen || code == RE2::ErrorUnexpectedParen;
  return Invalid(Explain(code),
                 is_unbalanced ? ErrorReason::kUnbalancedParentheses : ErrorReason::kNone);
}

Result<std::unique_ptr<BacktrackRegex>> CompileBacktrack(std::string_view pattern,
                                                         RegexFlags flags) {
  HELIOS_TRY(const RegexTranslation translated, TranslateRegex(pattern, true, &flags));
  auto compiled = BacktrackRegex::Compile(WithClassRanges(translated.pattern, false), flags);
  if (compiled == nullptr) return Invalid("invalid regexp (reg version 0.8)");
  return compiled;
}

// ICU reads Java's patterns, but its classes reach beyond ASCII.
std::string WithAsciiClasses(std::string_view pattern) {
  static constexpr std::pair<std::string_view, std::string_view> kClasses[] = {
      {"\\d", "[0-9]"},
      {"\\D", "[^0-9]"},
      {"\\w", "[0-9A-Z_a-z]"},
      {"\\W", "[^0-9A-Z_a-z]"},
      {"\\s", R"([\t-\r\x20])"},
      {"\\S", R"([^\t-\r\x20])"},
      {"\\p{Alpha}", "[A-Za-z]"},
      {"\\p{Alnum}", "[0-9A-Za-z]"},
      {"\\p{Digit}", "[0-9]"},
      {"\\p{Lower}", "[a-z]"},
      {"\\p{Upper}", "[A-Z]"},
      {"\\p{Punct}", R"([\x21-\x2f\x3a-\x40\x5b-\x60\x7b-\x7e])"},
      {"[:", "[\\:"}};
  std::string out;
  while (!pattern.empty()) {
    const auto* const known = std::ranges::find_if(
        kClasses, [&](const auto& one) { return pattern.starts_with(one.first); });
    std::string_view taken = pattern.substr(0, pattern.starts_with("\\Q") ? pattern.find("\\E")
                                               : pattern[0] == '\\'       ? 2
                                                                          : 1);
    if (known != std::end(kClasses)) taken = known->first;
    out += known != std::end(kClasses) ? known->second : taken;
    pattern.remove_prefix(taken.size());
  }
  return out;
}

// Only ICU knows sets within sets, and their intersection.
bool MayNestSets(std::string_view pattern) {
  for (size_t at = pattern.find('['); at != std::string_view::npos;
       at = pattern.find('[', at + 1)) {
    if (pattern.find('[', at + 1) < pattern.find(']', at + 1)) return true;
  }
  return pattern.contains("&&");
}

// A pattern compiled for one of the two engines: `re` with what belongs to it, or `backtrack`.
struct Engine {
  std::unique_ptr<RE2> re;
  std::unique_ptr<RE2> whole;  // Finds where the match ends, where `re` alone would not.
  std::unique_ptr<RegexDissector> dissector;  // Where the groups of `re` are not PostgreSQL's.
  std::unique_ptr<BacktrackRegex> backtrack;
  bool is_for_all = true;  // Else for texts of ASCII.

  Result<bool> Match(std::string_view text, size_t from, std::vector<RegexSpan>* spans) const;
};

Result<std::unique_ptr<Engine>> BuildEngine(std::string_view pattern, const RegexFlags& given,
                                            bool for_ascii) {
  RegexFlags flags = given;
  HELIOS_TRY(RegexTranslation translation, TranslateRegex(pattern, false, &flags));
  auto engine = std::make_unique<Engine>();
  if (translation.must_go_back || (translation.has_word_end && !for_ascii)) {
    HELIOS_TRY(engine->backtrack, CompileBacktrack(pattern, given));
    return engine;
  }
  const auto compile = [&](const std::string& translated, bool is_longest) {
    RE2::Options options;
    options.set_log_errors(false);
    options.set_case_sensitive(!flags.ignore_case);
    options.set_dot_nl(!flags.dot_excludes_newline);
    options.set_longest_match(is_longest);
    options.set_max_mem(64 << 20);
    const std::string body = WithClassRanges(translated, for_ascii);
    return std::make_unique<RE2>(flags.anchors_match_lines ? "(?m:" + body + ")" : body, options);
  };
  RegexPreference& preference = translation.preference;
  engine->re = compile(translation.pattern, !preference.has_lazy());
  const RE2::ErrorCode problem = engine->re->error_code();
  if (problem == RE2::ErrorRepeatSize || problem == RE2::ErrorPatternTooLarge) {
    // RE2 writes repetitions out, and refuses those that multiply to too many.
    engine->re = nullptr;
    HELIOS_TRY(engine->backtrack, CompileBacktrack(pattern, given));
    return engine;
  }
  if (!engine->re->ok()) return Refused(problem);
  engine->is_for_all = !for_ascii || (!translation.has_class && !translation.has_word_end);
  engine->dissector = RegexDissector::Compile(translation.pattern, flags, for_ascii);
  const bool shortest = preference.Whole() == RegexPreference::Kind::kShortest;
  const bool lazy_alone = shortest && !preference.is_mixed();
  if (preference.has_lazy() && !lazy_alone) {
    RegexFlags again = given;
    const auto quantifiers = shortest ? RegexQuantifiers::kAllLazy : RegexQuantifiers::kAllGreedy;
    HELIOS_TRY(const RegexTranslation whole, TranslateRegex(pattern, false, &again, quantifiers));
    engine->whole = compile(whole.pattern, !shortest);
    if (!engine->whole->ok()) return Refused(engine->whole->error_code());
  }
  return engine;
}

Result<bool> Engine::Match(std::string_view text, size_t from,
                           std::vector<RegexSpan>* spans) const {
  CountSteps(kSearchSteps);
  if (backtrack != nullptr) return backtrack->Match(text, from, spans);
  std::vector<re2::StringPiece> groups(static_cast<size_t>(re->NumberOfCapturingGroups()) + 1);
  const re2::StringPiece input(text.data(), text.size());
  size_t end = text.size();
  RE2::Anchor anchor = RE2::UNANCHORED;
  if (whole != nullptr) {
    re2::StringPiece match;
    if (!whole->Match(input, from, end, anchor, &match, 1)) return false;
    from = static_cast<size_t>(match.data() - text.data());
    end = from + match.size();
    anchor = RE2::ANCHOR_BOTH;
  }
  if (!re->Match(input, from, end, anchor, groups.data(), static_cast<int>(groups.size()))) {
    return false;
  }
  CountSteps(static_cast<size_t>(groups[0].end() - text.data()) - from);
  spans->resize(groups.size());
  for (size_t i = 0; i < groups.size(); ++i) {
    if (groups[i].data() == nullptr) {
      (*spans)[i] = RegexSpan();
    } else {
      const int64_t begin = groups[i].data() - text.data();
      (*spans)[i] = {begin, begin + static_cast<int64_t>(groups[i].size())};
    }
  }
  if (dissector != nullptr) dissector->Dissect(text, spans);
  return true;
}

}  // namespace

// Classes of characters have hundreds of ranges, which take milliseconds to compile. So a pattern
// that has some is compiled for ASCII first, and for other texts when one comes.
struct Regex::Impl {
  std::string pattern;
  RegexFlags flags;
  std::unique_ptr<Engine> first;
  std::once_flag once;
  std::unique_ptr<Engine> others;  // Null: `failure` says why.
  Status failure = Status::Ok();
  bool is_java = false;  // Then `others` is there from the start, and `first` may be null.

  Result<const Engine*> EngineFor(std::string_view text) {
    if (is_java) {
      // RE2 differs from Java in what ends a line, a word or the text.
      const bool is_plain = IsAscii(text) && !text.ends_with('\n') &&
                            text.find_first_of("\r\v") == std::string_view::npos;
      return is_plain && first != nullptr ? first.get() : others.get();
    }
    if (first->is_for_all || IsAscii(text)) return first.get();
    std::call_once(once, [this] {
      auto built = BuildEngine(pattern, flags, false);
      if (built.ok()) {
        others = std::move(built).value();
      } else {
        failure = std::move(built).status();
      }
    });
    if (others == nullptr) return failure;
    return others.get();
  }
};

Regex::Regex(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
Regex::~Regex() = default;

Result<std::unique_ptr<Regex>> Regex::Compile(std::string_view pattern, RegexFlags flags) {
  auto impl = std::make_unique<Impl>();
  impl->pattern = pattern;
  impl->flags = flags;
  HELIOS_TRY(impl->first, BuildEngine(pattern, flags, true));
  return std::unique_ptr<Regex>(new Regex(std::move(impl)));
}

Result<std::unique_ptr<Regex>> Regex::CompileJava(std::string_view pattern) {
  auto impl = std::make_unique<Impl>();
  impl->is_java = true;
  impl->others = std::make_unique<Engine>();
  impl->others->backtrack =
      BacktrackRegex::Compile("(?-d)" + WithAsciiClasses(pattern), {.dot_excludes_newline = true});
  if (impl->others->backtrack == nullptr) return Invalid(pattern);
  auto linear = std::make_unique<RE2>(std::string(pattern), RE2::Quiet);
  if (linear->ok() && !MayNestSets(pattern)) {
    impl->first = std::make_unique<Engine>();
    impl->first->re = std::move(linear);
  }
  return std::unique_ptr<Regex>(new Regex(std::move(impl)));
}

size_t Regex::group_count() const {
  if (impl_->is_java) return impl_->others->backtrack->group_count();
  const Engine& engine = *impl_->first;
  if (engine.re == nullptr) return engine.backtrack->group_count();
  return static_cast<size_t>(engine.re->NumberOfCapturingGroups());
}

Result<bool> Regex::Match(std::string_view text, size_t from, std::vector<RegexSpan>* spans) const {
  HELIOS_TRY(const Engine* engine, impl_->EngineFor(text));
  return engine->Match(text, from, spans);
}

Result<bool> Regex::Matches(std::string_view text) const {
  CountSteps(kSearchSteps + text.size());
  HELIOS_TRY(const Engine* engine, impl_->EngineFor(text));
  if (engine->backtrack != nullptr) return engine->backtrack->Match(text, 0, nullptr);
  return engine->re->Match(re2::StringPiece(text.data(), text.size()), 0, text.size(),
                           RE2::UNANCHORED, nullptr, 0);
}

Result<const Regex*> RegexCache::Get(std::string_view pattern, RegexFlags flags) {
  std::string key(pattern);
  key.push_back(static_cast<char>(flags.ignore_case | flags.expanded << 1 | flags.literal << 2 |
                                  flags.dot_excludes_newline << 3 |
                                  flags.anchors_match_lines << 4));
  if (last_ != nullptr && key == last_key_) return last_;
  auto found = patterns_.find(key);
  if (found == patterns_.end()) {
    HELIOS_TRY(std::unique_ptr<Regex> regex, Regex::Compile(pattern, flags));
    if (patterns_.size() >= kPatternsMax) patterns_.clear();
    found = patterns_.emplace(key, std::move(regex)).first;
  }
  last_key_ = std::move(key);
  last_ = found->second.get();
  return last_;
}

}  // namespace helios::expr

// Snowflake's and Java's patterns for dates as PostgreSQL's templates, and reading by a template
// that may give NULL.
#include "common/base/ascii.h"
#include "common/expr/kernel/datetime_call.h"
#include "common/types/format.h"
#include "dialect/common/functions/kernels/families.h"
#include "dialect/common/functions/kernels/read_datetime.h"

namespace helios::expr {
namespace {

using PatternPart = std::pair<std::string_view, std::string_view>;

// Letters stand in quotes, so that a template does not take them for its own.
void AppendPlainCharacter(char c, std::string* out) {
  if (c == '"' || c == '\\') {
    *out += {'"', '\\', c, '"'};
  } else if (IsAsciiLetter(c)) {
    *out += {'"', c, '"'};
  } else {
    out->push_back(c);
  }
}

Result<std::string> TemplateOfSnowflake(std::string_view pattern) {
  if (EqualsIgnoringCase(pattern, "auto"))
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("the format AUTO is only supported as a constant")
        .Hint("Leave the format out, which means the same.");
  // Of parts that begin alike, the longer one comes first.
  static constexpr PatternPart kParts[] = {
      {"yyyy", "YYYY"}, {"yy", "YY"},   {"mmmm", "FMMonth"}, {"mon", "Mon"},   {"mm", "MM"},
      {"dd", "DD"},     {"dy", "Dy"},   {"hh24", "HH24"},    {"hh12", "HH12"}, {"hh", "HH24"},
      {"am", "AM"},     {"pm", "AM"},   {"mi", "MI"},        {"ss", "SS"},     {"ff0", ""},
      {"ff1", "FF1"},   {"ff2", "FF2"}, {"ff3", "FF3"},      {"ff4", "FF4"},   {"ff5", "FF5"},
      {"ff6", "US"},    {"ff7", "US0"}, {"ff8", "US00"},     {"ff9", "US000"}, {"ff", "US000"},
      {"tzh", "TZH"},   {"tzm", "TZM"},
  };
  std::string result;
  bool is_quoted = false;
  while (!pattern.empty()) {
    const auto* const part = std::ranges::find_if(kParts, [&](const PatternPart& one) {
      return !is_quoted && EqualsIgnoringCase(pattern.substr(0, one.first.size()), one.first);
    });
    if (part != std::end(kParts)) {
      result += part->second;
    } else if (pattern[0] == '"') {
      is_quoted = !is_quoted;
    } else {
      AppendPlainCharacter(pattern[0], &result);
    }
    pattern.remove_prefix(part != std::end(kParts) ? part->first.size() : 1);
  }
  return result;
}

Result<std::string> TemplateOfJavaAt(std::string_view pattern, bool is_utc) {
  static constexpr PatternPart kRuns[] = {
      {"y", "FMYYYY"},
      {"yy", "YY"},
      {"yyy", "YYYY"},
      {"yyyy", "YYYY"},
      {"M", "FMMM"},
      {"MM", "MM"},
      {"MMM", "Mon"},
      {"MMMM", "FMMonth"},
      {"d", "FMDD"},
      {"dd", "DD"},
      {"D", "FMDDD"},
      {"DDD", "DDD"},
      {"E", "Dy"},
      {"EE", "Dy"},
      {"EEE", "Dy"},
      {"EEEE", "FMDay"},
      {"H", "FMHH24"},
      {"HH", "HH24"},
      {"h", "FMHH12"},
      {"hh", "HH12"},
      {"m", "FMMI"},
      {"mm", "MI"},
      {"s", "FMSS"},
      {"ss", "SS"},
      {"S", "FF1"},
      {"SS", "FF2"},
      {"SSS", "FF3"},
      {"SSSS", "FF4"},
      {"SSSSS", "FF5"},
      {"SSSSSS", "US"},
      {"a", "AM"},
      {"Q", "Q"},
      {"q", "Q"},
      {"G", "AD"},
      {"z", "TZ"},
      {"Z", "TZHTZM"},
      {"X", "TZH"},
      {"XX", "TZHTZM"},
      {"XXX", "TZH:TZM"},
      {"xxx", "TZH:TZM"},
      {"SSSSSSSSS", "US000"},
  };
  std::string result;
  bool is_quoted = false;
  while (!pattern.empty()) {
    size_t length = 1;
    if (pattern.starts_with("''")) {
      result += '\'';
      length = 2;
    } else if (pattern[0] == '\'') {
      is_quoted = !is_quoted;
    } else if (is_quoted || !IsAsciiLetter(pattern[0])) {
      AppendPlainCharacter(pattern[0], &result);
    } else {
      const std::string_view run = pattern.substr(0, pattern.find_first_not_of(pattern[0]));
      const auto* const known = std::ranges::find(kRuns, run, &PatternPart::first);
      if (known == std::end(kRuns)) {
        return Error(ErrorCode::kFeatureNotSupported)
            .Message("\"{}\" in the pattern of a date is not supported", run);
      }
      result += is_utc && run[0] == 'X' ? "\"Z\"" : known->second;
      length = run.size();
    }
    pattern.remove_prefix(length);
  }
  return result;
}

Result<std::string> TemplateOfJava(std::string_view pattern) {
  return TemplateOfJavaAt(pattern, /*is_utc=*/false);
}

// For formulas that know only some formats.
Result<std::string_view> RequireSupported(std::string_view format, bool is_supported) {
  if (is_supported) return format;
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("the format \"{}\" is not supported", format);
}

template <bool kIsJava>
Result<std::optional<int64_t>> ReadZonedDateTime(FunctionCall& call, std::string_view text,
                                                 std::string_view format, bool is_try) {
  return NullIfTried(ReadDateTime(text, format, &ZoneOf(call), kIsJava), is_try);
}

Result<std::optional<int64_t>> ReadLocalDateTime(std::string_view text, std::string_view format,
                                                 bool is_try) {
  return NullIfTried(ReadDateTime(text, format, nullptr, /*is_java=*/false), is_try);
}

// The format says which signs may stand among the digits. Their places do not count.
Result<std::optional<Numeric>> ReadFormattedNumber(std::string_view text, std::string_view format,
                                                   bool is_try) {
  if (format.find_first_not_of("09.,$DGSdgs") != std::string_view::npos) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("the format \"{}\" of a number is not supported", format);
  }
  const bool has_groups = format.find_first_of(",Gg") != std::string_view::npos;
  const bool has_currency = format.find('$') != std::string_view::npos;
  std::string digits(text);
  std::erase_if(digits,
                [&](char c) { return (c == ',' && has_groups) || (c == '$' && has_currency); });
  return NullIfTried(Numeric::Parse(digits), is_try);
}

}  // namespace

std::span<const KernelEntry> WarehouseFormatKernels() {
  static constexpr KernelEntry kKernels[] = {
      {"warehouse_snowflake_format", Map<TemplateOfSnowflake>},
      {"warehouse_java_format", Map<TemplateOfJava>},
      {"warehouse_read_moment", Map<ReadZonedDateTime<false>>},
      {"warehouse_read_java", Map<ReadZonedDateTime<true>>},
      {"warehouse_java_format_at", Map<TemplateOfJavaAt>},
      {"warehouse_require", Map<RequireSupported>},
      {"warehouse_read_local", Map<ReadLocalDateTime>},
      {"warehouse_read_number", Map<ReadFormattedNumber>},
  };
  return kKernels;
}

}  // namespace helios::expr

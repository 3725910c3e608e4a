// regexp_matches, regexp_split_to_table, string_to_table: text to rows.

#include "common/expr/internal/text_rows.h"

#include "common/expr/kernel/families.h"
#include "common/expr/kernel/regex.h"

namespace helios::expr {
namespace {

using StateResult = Result<std::unique_ptr<TableFunctionState>>;

// A lateral function starts again for each row, so each thread keeps the last pattern that it has
// compiled. The result is valid until the thread's next call.
Result<const Regex*> CompileOnce(std::string_view pattern, std::string_view options) {
  struct Compiled {
    std::string pattern;
    std::string options;
    std::unique_ptr<Regex> regex;
  };
  thread_local Compiled last;
  if (last.regex == nullptr || last.pattern != pattern || last.options != options) {
    HELIOS_TRY(const RegexFlags flags, ParseRegexFlags(options));
    HELIOS_TRY(std::unique_ptr<Regex> regex, Regex::Compile(pattern, flags));
    last = Compiled{std::string(pattern), std::string(options), std::move(regex)};
  }
  return last.regex.get();
}

StateResult StartMatches(EvalContext&, Arguments arguments, size_t row, std::span<const SqlType>) {
  const std::string_view text = arguments[0]->View(row);
  const std::string_view options = arguments.size() > 2 ? arguments[2]->View(row) : "";
  HELIOS_TRY(const RegexFlags flags, ParseRegexFlags(options));
  HELIOS_TRY(const Regex* const regex, CompileOnce(arguments[1]->View(row), options));
  auto state = std::make_unique<TextRows>();
  HELIOS_TRY(const auto matches, FindRegexMatches(*regex, text, 0, flags.global, false));
  for (const auto& spans : matches) {
    state->Add({RegexMatchArray(text, spans)});
  }
  return state;
}

StateResult StartSplit(EvalContext&, Arguments arguments, size_t row, std::span<const SqlType>) {
  const std::string_view options = arguments.size() > 2 ? arguments[2]->View(row) : "";
  HELIOS_TRY(const RegexFlags flags, ParseRegexFlags(options));
  if (flags.global) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("regexp_split_to_table() does not support the \"global\" option");
  }
  HELIOS_TRY(const Regex* const regex, CompileOnce(arguments[1]->View(row), options));
  auto state = std::make_unique<TextRows>();
  HELIOS_TRY(const auto parts, SplitByRegex(*regex, arguments[0]->View(row)));
  for (const std::string_view part : parts) {
    state->Add({part});
  }
  return state;
}

StateResult StartStringToTable(EvalContext&, Arguments arguments, size_t row,
                               std::span<const SqlType>) {
  auto state = std::make_unique<TextRows>();
  if (arguments[0]->IsNull(row)) return state;
  std::optional<std::string_view> delimiter;
  if (!arguments[1]->IsNull(row)) delimiter = arguments[1]->View(row);
  const bool has_null_text = arguments.size() > 2 && !arguments[2]->IsNull(row);
  for (const std::string_view part : SplitText(arguments[0]->View(row), delimiter)) {
    if (has_null_text && part == arguments[2]->View(row)) {
      state->Add({std::nullopt});
    } else {
      state->Add({part});
    }
  }
  return state;
}

constexpr TableKernelEntry kKernels[] = {
    {"regexp_matches", StartMatches},      {"regexp_matches_no_flags", StartMatches},
    {"regexp_split_to_table", StartSplit}, {"regexp_split_to_table_no_flags", StartSplit},
    {"text_to_table", StartStringToTable}, {"text_to_table_null", StartStringToTable},
};

}  // namespace

std::span<const TableKernelEntry> TextRowFunctions() { return kKernels; }

}  // namespace helios::expr

// The extension citext: texts that are equal when they differ in case alone. What it has beside
// comparisons are functions of text that match without regard to case.

#include <array>

#include "common/base/ascii.h"
#include "common/expr/function_registry.h"
#include "common/expr/internal/extension_families.h"
#include "common/expr/kernel/regex.h"
#include "common/types/case_folding.h"
#include "common/types/text.h"

namespace helios::expr {
namespace {

template <typename Test>
bool Compare(std::string_view left, std::string_view right) {
  return Test()(CompareLowerTexts(left, right), 0);
}
int32_t Order(std::string_view left, std::string_view right) {
  return CompareLowerTexts(left, right);
}
std::string_view Smaller(std::string_view left, std::string_view right) {
  return CompareLowerTexts(left, right) < 0 ? left : right;
}
std::string_view Larger(std::string_view left, std::string_view right) {
  return CompareLowerTexts(left, right) > 0 ? left : right;
}

int32_t Position(std::string_view text, std::string_view part) {
  const std::string lower = LowerText(text);
  const size_t found = lower.find(LowerText(part));
  if (found == std::string::npos) return 0;
  return static_cast<int32_t>(Utf8Length(std::string_view(lower).substr(0, found))) + 1;
}

// The function of this name whose arguments are all text.
const ScalarFunction& TextFunction(std::string_view name, size_t argument_count) {
  const std::vector<Oid> types(argument_count, type_oid::kText);
  const ScalarFunction* const function = FindFunction(name, types);
  HELIOS_CHECK(function != nullptr);
  return *function;
}
Status CallText(FunctionCall& call, std::string_view name, Arguments arguments, size_t row_count,
                Vector* out) {
  return TextFunction(name, arguments.size()).kernel(call, arguments, row_count, out);
}

// A text for each row that holds a value in `out`.
template <typename Make>
Vector MakeTexts(size_t row_count, const Vector& out, Make make) {
  Vector texts{SqlType{type_oid::kText}};
  for (size_t row = 0; row < row_count; ++row) {
    if (out.validity().IsValid(row)) texts.SetString(row, make(row));
  }
  return texts;
}

// Options of regular expressions: case counts only where they say so.
std::string IgnoringCase(std::string_view options) {
  std::string own(options);
  if (own.find('c') == std::string::npos) own.push_back('i');
  return own;
}

enum class Function : uint8_t { kMatch, kReplace, kSplit };
constexpr std::string_view NameOf(Function function) {
  if (function == Function::kMatch) return "regexp_match";
  return function == Function::kReplace ? "regexp_replace" : "regexp_split_to_array";
}

template <Function kFunction, bool kHasOptions>
Status CallRegexp(FunctionCall& call, Arguments arguments, size_t row_count, Vector* out) {
  const Vector options = MakeTexts(row_count, *out, [&](size_t row) {
    return IgnoringCase(kHasOptions ? arguments.back()->View(row) : "");
  });
  std::vector<const Vector*> all(arguments.begin(), arguments.end() - (kHasOptions ? 1 : 0));
  all.push_back(&options);
  return CallText(call, NameOf(kFunction), all, row_count, out);
}

// A pattern that matches the text itself.
std::string Quoted(std::string_view text) {
  std::string pattern;
  for (const char c : text) {
    const bool is_plain = IsAsciiLetter(c) || (c >= '0' && c <= '9') || c == '_' ||
                          static_cast<unsigned char>(c) >= 0x80;
    if (!is_plain) pattern.push_back('\\');
    pattern.push_back(c);
  }
  return pattern;
}

Status Replace(FunctionCall& call, Arguments arguments, size_t row_count, Vector* out) {
  const Vector patterns =
      MakeTexts(row_count, *out, [&](size_t row) { return Quoted(arguments[1]->View(row)); });
  const Vector options = Value::Text("gi").ToConstant();
  const Vector* const all[] = {arguments[0], &patterns, arguments[2], &options};
  return CallText(call, "regexp_replace", all, row_count, out);
}

Result<std::optional<std::string>> SplitPart(FunctionCall& call, std::string_view text,
                                             std::string_view delimiter, int32_t number) {
  RegexFlags flags;
  flags.ignore_case = true;
  HELIOS_TRY(const Regex* regex, CallState<RegexCache>(call).Get(Quoted(delimiter), flags));
  HELIOS_TRY(const std::vector<std::string_view> parts, SplitByRegex(*regex, text));
  if (number < 1 || static_cast<size_t>(number) > parts.size()) return std::optional<std::string>();
  return std::optional<std::string>(parts[static_cast<size_t>(number) - 1]);
}

// First the small letters are exchanged, then the capital ones.
Status Translate(FunctionCall& call, Arguments arguments, size_t row_count, Vector* out) {
  Vector text = *arguments[0];
  for (const std::string_view change_case : {"lower", "upper"}) {
    Vector from{SqlType{type_oid::kText}};
    from.validity() = out->validity();
    const Vector* const one[] = {arguments[1]};
    HELIOS_TRY(CallText(call, change_case, one, row_count, &from));
    Vector changed{SqlType{type_oid::kText}};
    changed.validity() = out->validity();
    const Vector* const all[] = {&text, &from, arguments[2]};
    HELIOS_TRY(CallText(call, "translate", all, row_count, &changed));
    text = std::move(changed);
  }
  for (size_t row = 0; row < row_count; ++row) {
    if (out->validity().IsValid(row)) out->SetString(row, text.View(row));
  }
  return Status::Ok();
}

// Of the functions that return sets, as of those above.
template <bool kMatches, bool kHasOptions>
Result<std::unique_ptr<TableFunctionState>> StartRegexp(EvalContext& context, Arguments arguments,
                                                        size_t row,
                                                        std::span<const SqlType> types) {
  const Vector options =
      Value::Text(IgnoringCase(kHasOptions ? arguments[2]->View(row) : "")).ToConstant();
  const std::array<const Vector*, 3> all = {arguments[0], arguments[1], &options};
  constexpr std::string_view kName = kMatches ? "regexp_matches" : "regexp_split_to_table";
  for (const TableFunction* function : TableFunctionsNamed(kName)) {
    if (function->arguments.size() == 3) return function->start(context, all, row, types);
  }
  return Error(ErrorCode::kInternal).Message("no function {}", kName);
}

constexpr KernelEntry kKernels[] = {
    {"citext_eq", Map<Compare<std::equal_to<>>>},
    {"citext_ne", Map<Compare<std::not_equal_to<>>>},
    {"citext_lt", Map<Compare<std::less<>>>},
    {"citext_le", Map<Compare<std::less_equal<>>>},
    {"citext_gt", Map<Compare<std::greater<>>>},
    {"citext_ge", Map<Compare<std::greater_equal<>>>},
    {"citext_cmp", Map<Order>},
    {"citext_smaller", Map<Smaller>},
    {"citext_larger", Map<Larger>},
    {"citext_regexp_match", CallRegexp<Function::kMatch, false>},
    {"citext_regexp_match_options", CallRegexp<Function::kMatch, true>},
    {"citext_regexp_replace", CallRegexp<Function::kReplace, false>},
    {"citext_regexp_replace_options", CallRegexp<Function::kReplace, true>},
    {"citext_regexp_split", CallRegexp<Function::kSplit, false>},
    {"citext_regexp_split_options", CallRegexp<Function::kSplit, true>},
    {"citext_strpos", Map<Position>},
    {"citext_replace", Replace},
    {"citext_split_part", Map<SplitPart>},
    {"citext_translate", Translate},
};

constexpr TableKernelEntry kTableKernels[] = {
    {"citext_regexp_matches", StartRegexp<true, false>},
    {"citext_regexp_matches_options", StartRegexp<true, true>},
    {"citext_regexp_split_to_table", StartRegexp<false, false>},
    {"citext_regexp_split_to_table_options", StartRegexp<false, true>},
};

}  // namespace

std::span<const KernelEntry> CitextKernels() { return kKernels; }
std::span<const TableKernelEntry> CitextFunctions() { return kTableKernels; }

}  // namespace helios::expr

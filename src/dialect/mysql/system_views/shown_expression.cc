#include "dialect/mysql/system_views/shown_expression.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <span>

#include "dialect/mysql/system_views/shown_table.h"
#include "query/sql/ast/expr_forms.h"
#include "query/sql/deparse/deparse.h"
#include "query/sql/parser/parser.h"

namespace helios::sql::mysql {

namespace {

using ast::As;
using ast::ExprKind;

struct Spelling {
  std::string_view stored, shown;
};
constexpr Spelling kOperators[] = {{"~~", "like"},       {"!~~", "not like"},   {"~~*", "like"},
                                   {"!~~*", "not like"}, {"~", "regexp"},       {"~*", "regexp"},
                                   {"!~", "not regexp"}, {"!~*", "not regexp"}, {"#", "^"}};
constexpr Spelling kFunctions[] = {{"statement_timestamp", "now"}, {"btrim", "trim"},
                                   {"octet_length", "length"},     {"length", "char_length"},
                                   {"gen_random_uuid", "uuid"},    {"random", "rand"}};
// Casts to others are those that MySQL makes unasked.
constexpr Spelling kCasts[] = {{"date", "date"}, {"int8", "signed"}, {"jsonb", "json"}};

// How a call that the parser makes is written. $0 is its first argument, #0 that as a bare word.
struct CallForm {
  std::string_view name;
  size_t argument_count;
  std::string_view pattern;
};
constexpr CallForm kCallForms[] = {
    {"_as_json_value", 1, "$0"},
    {"_bit_and", 2, "($0 & $1)"},
    {"_bit_not", 1, "~($0)"},
    {"_bit_or", 2, "($0 | $1)"},
    {"_bit_xor", 2, "($0 ^ $1)"},
    {"_date_add", 3, "($0 + interval $1 #2)"},
    {"_date_sub", 3, "($0 - interval $1 #2)"},
    {"_member_of", 2, "($0 member of ($1))"},
    {"_own", 1, "$0"},
    {"_shift_left", 2, "($0 << $1)"},
    {"_shift_right", 2, "($0 >> $1)"},
    {"_uuid", 0, "uuid()"},
    {"div", 2, "($0 div $1)"},
    {"extract", 2, "extract(#0 from $1)"},
    {"get_format", 2, "get_format(#0,$1)"},
    {"int8_of", 1, "$0"},
    {"ltrim", 2, "trim(leading $1 from $0)"},
    {"rtrim", 2, "trim(trailing $1 from $0)"},
    {"timestampdiff", 3, "timestampdiff(#0,$1,$2)"},
    {"trim", 2, "trim($1 from $0)"},
};
// Of conversions, the type.
constexpr CallForm kCastForms[] = {
    {"_as_binary", 1, "binary"},
    {"_as_binary", 2, "binary($1)"},
    {"_as_char", 1, "char"},
    {"_as_char", 2, "char($1)"},
    {"_as_datetime", 2, "datetime($1)"},
    {"_as_decimal", 3, "decimal($1,$2)"},
    {"_as_double", 1, "double"},
    {"_as_float", 1, "float"},
    {"_as_json", 1, "json"},
    {"_as_signed", 1, "signed"},
    {"_as_time", 2, "time($1)"},
    {"_as_unsigned", 1, "unsigned"},
    {"_as_year", 1, "year"},
    {"date", 1, "date"},
};

// The functions that tell the time: a cast of one of PostgreSQL's.
struct ClockForm {
  std::string_view source, type, shown;
};
constexpr ClockForm kClockForms[] = {
    {"statement_timestamp", "timestamp", "now"},
    {"statement_timestamp", "date", "curdate"},
    {"statement_timestamp", "time", "curtime"},
    {"timezone", "timestamp", "utc_timestamp"},
    {"timezone", "date", "utc_date"},
    {"timezone", "time", "utc_time"},
    {"clock_timestamp", "timestamp", "sysdate"},
};

std::string_view Spell(std::span<const Spelling> spellings, std::string_view stored,
                       std::string_view otherwise) {
  const auto found = std::ranges::find(spellings, stored, &Spelling::stored);
  return found == spellings.end() ? otherwise : found->shown;
}

std::string Show(const ast::Expr& expr);

std::string ShowList(const ast::ExprList& list, std::string_view separator = ",") {
  std::string text;
  for (const ast::ExprPtr& item : list)
    text.append(text.empty() ? "" : separator).append(Show(*item));
  return text;
}

const char* Not(bool is_negated) { return is_negated ? "not " : ""; }

// Null: it is something else.
const ast::FunctionCall* AsCallOf(const ast::Expr& expr, std::string_view name,
                                  size_t argument_count) {
  const auto* const call = ast::TryAs<ast::FunctionCall>(&expr);
  const bool fits =
      call != nullptr && call->name.back() == name && call->args.size() == argument_count;
  return fits ? call : nullptr;
}

std::optional<std::string> ShowClock(const ast::Cast& cast) {
  const ast::Expr* source = cast.operand.get();
  if (const auto* const cut = AsCallOf(*source, "cut_time", 2)) source = cut->args[0].get();
  if (const auto* const inner = ast::TryAs<ast::Cast>(source);
      inner != nullptr && inner->type.names.back() == "timestamp") {
    source = inner->operand.get();
  }
  const auto* const call = ast::TryAs<ast::FunctionCall>(source);
  if (call == nullptr) return std::nullopt;
  const bool is_utc = call->args.size() == 2 &&
                      AsCallOf(*call->args[1], "statement_timestamp", 0) != nullptr &&
                      Show(*call->args[0]) == "'UTC'";
  if (!call->args.empty() && !is_utc) return std::nullopt;
  for (const ClockForm& form : kClockForms) {
    if (form.source != call->name.back() || form.type != cast.type.names.back()) continue;
    const std::string digits = ShowList(cast.type.modifiers);
    return fmt::format("{}({})", form.shown, digits == "0" ? "" : digits);
  }
  return std::nullopt;
}

std::string ShowCast(const ast::Cast& cast) {
  if (std::optional<std::string> clock = ShowClock(cast)) return std::move(*clock);
  const std::string_view type = Spell(kCasts, cast.type.names.back(), "");
  if (const auto* const constant = ast::TryAs<ast::Constant>(cast.operand.get())) {
    constexpr std::string_view kNumbers[] = {"int2", "int4", "int8", "numeric", "float4", "float8"};
    const bool is_number = std::ranges::count(kNumbers, cast.type.names.back()) != 0;
    if (is_number && constant->constant_kind == ast::ConstantKind::kString) return constant->text;
    if (cast.type.names.back() == "bytea" && constant->text.starts_with("\\x")) {
      return fmt::format("x'{}'", constant->text.substr(2));
    }
    const bool is_date = type == "date" && constant->constant_kind == ast::ConstantKind::kString &&
                         !constant->text.ends_with("infinity");
    return (is_date ? "DATE" : "") + Show(*constant);
  }
  if (type.empty() || type == "signed") return Show(*cast.operand);
  return fmt::format("cast({} as {})", Show(*cast.operand), type);
}

// Nothing: the call has none of the forms.
std::optional<std::string> ShowByForm(std::span<const CallForm> forms,
                                      const ast::FunctionCall& call) {
  const auto form = std::ranges::find_if(forms, [&call](const CallForm& one) {
    return AsCallOf(call, one.name, one.argument_count) != nullptr;
  });
  if (form == forms.end()) return std::nullopt;
  std::string text;
  for (size_t i = 0; i < form->pattern.size(); ++i) {
    const char sign = form->pattern[i];
    if (sign != '$' && sign != '#') {
      text += sign;
      continue;
    }
    std::string argument = Show(*call.args[form->pattern[++i] - '0']);
    if (sign == '#')
      std::erase_if(argument, [](char c) { return c != '_' && (c < 'a' || c > 'z'); });
    text += argument;
  }
  return text;
}

// JSON_VALUE is the conversion of what a path finds, or else of a default.
std::string ShowConversion(const ast::Expr& operand, std::string_view type) {
  if (const auto* const scalar = AsCallOf(operand, "_json_scalar", 1)) {
    const auto* const choice = ast::TryAs<ast::Coalesce>(scalar->args[0].get());
    const ast::Expr& found = choice != nullptr ? *choice->args.front() : *scalar->args[0];
    if (const auto* const extract = AsCallOf(found, "json_extract", 2)) {
      // Without a length MySQL takes it for a TEXT, which no key can have.
      return fmt::format(
          "json_value({}{}{})", ShowList(extract->args),
          type == "char" ? "" : fmt::format(" returning {}", type),
          choice == nullptr ? "" : fmt::format(" default {} on empty", Show(*choice->args.back())));
    }
  }
  return fmt::format("cast({} as {})", Show(operand), type);
}

// No call is left out: a dump that does not load is better than one that means something else.
std::string ShowCall(const ast::FunctionCall& call) {
  const std::string& name = call.name.back();
  if (call.name.size() != 2 || call.name[0] != "mysql") {
    return fmt::format("{}({})", Spell(kFunctions, name, name), ShowList(call.args));
  }
  if (std::optional<std::string> shown = ShowByForm(kCallForms, call)) return std::move(*shown);
  if (const auto type = ShowByForm(kCastForms, call)) return ShowConversion(*call.args[0], *type);
  return fmt::format("{}({})", name, ShowList(call.args));
}

// BINARY makes a text of any value first.
std::string ShowCollate(const ast::Collate& collate) {
  const std::string operand = Show(*collate.operand);
  const bool is_cast = collate.operand->kind == ExprKind::kCast;
  return fmt::format("({} collate {})",
                     is_cast ? fmt::format("cast({} as char)", operand) : operand,
                     ShowCollation(collate.collation.back()));
}

std::string ShowCase(const ast::Case& choice) {
  std::string text = choice.operand == nullptr ? "(case" : "(case " + Show(*choice.operand);
  for (const ast::CaseWhen& when : choice.whens) {
    text += fmt::format(" when {} then {}", Show(*when.condition), Show(*when.result));
  }
  if (choice.else_result != nullptr) text += " else " + Show(*choice.else_result);
  return text + " end)";
}

// a = ANY (ARRAY[1, 2]) is how the catalog has IN.
std::string ShowQuantified(const ast::Quantified& test) {
  const ast::Expr* right = test.right.get();
  while (right->kind == ExprKind::kCast) right = As<ast::Cast>(*right).operand.get();
  if (right->kind != ExprKind::kArray || test.op.back() != (test.all ? "<>" : "=")) {
    return Deparse(test);
  }
  return fmt::format("({} {}in ({}))", Show(*test.left), Not(test.all),
                     ShowList(As<ast::Array>(*right).elements));
}

std::string ShowPredicate(const ast::Expr& expr) {
  if (const auto* const test = ast::TryAs<ast::NullTest>(&expr)) {
    return fmt::format("({} is {}null)", Show(*test->operand), Not(test->negated));
  }
  if (const auto* const test = ast::TryAs<ast::BooleanTest>(&expr)) {
    constexpr std::string_view kTests[] = {"true",      "not true", "false",
                                           "not false", "unknown",  "not unknown"};
    return fmt::format("({} is {})", Show(*test->operand), kTests[static_cast<size_t>(test->test)]);
  }
  if (const auto* const in = ast::TryAs<ast::In>(&expr)) {
    return fmt::format("({} {}in ({}))", Show(*in->operand), Not(in->negated), ShowList(in->items));
  }
  if (const auto* const like = ast::TryAs<ast::Like>(&expr)) {
    return fmt::format("({} {}like {}{})", Show(*like->operand), Not(like->negated),
                       Show(*like->pattern),
                       like->escape == nullptr ? "" : " escape " + Show(*like->escape));
  }
  if (const auto* const range = ast::TryAs<ast::Between>(&expr)) {
    return fmt::format("({} {}between {} and {})", Show(*range->operand), Not(range->negated),
                       Show(*range->low), Show(*range->high));
  }
  if (const auto* const test = ast::TryAs<ast::IsDistinct>(&expr)) {
    return fmt::format("({}({} <=> {}))", Not(!test->negated), Show(*test->left),
                       Show(*test->right));
  }
  if (const auto* const boolean = ast::TryAs<ast::Boolean>(&expr)) {
    return fmt::format(
        "({}{})", Not(boolean->op == ast::BooleanOp::kNot),
        ShowList(boolean->args, boolean->op == ast::BooleanOp::kAnd ? " and " : " or "));
  }
  return Deparse(expr);
}

std::string Show(const ast::Expr& expr) {
  switch (expr.kind) {
    case ExprKind::kConstant: {
      const auto& constant = As<ast::Constant>(expr);
      return constant.constant_kind == ast::ConstantKind::kString ? ShowText(constant.text)
                                                                  : Deparse(expr);
    }
    case ExprKind::kColumnRef:
      if (As<ast::ColumnRef>(expr).star) return Deparse(expr);
      return ShowName(As<ast::ColumnRef>(expr).names.back());
    case ExprKind::kOperator: {
      const auto& op = As<ast::Operator>(expr);
      if (op.left == nullptr) return fmt::format("{}({})", op.op.back(), Show(*op.right));
      if (op.op.back() == "||")
        return fmt::format("concat({},{})", Show(*op.left), Show(*op.right));
      return fmt::format("({} {} {})", Show(*op.left),
                         Spell(kOperators, op.op.back(), op.op.back()), Show(*op.right));
    }
    case ExprKind::kCast:
      return ShowCast(As<ast::Cast>(expr));
    case ExprKind::kCollate:
      return ShowCollate(As<ast::Collate>(expr));
    case ExprKind::kNullIf:
      return fmt::format("nullif({},{})", Show(*As<ast::NullIf>(expr).left),
                         Show(*As<ast::NullIf>(expr).right));
    case ExprKind::kFunctionCall:
      return ShowCall(As<ast::FunctionCall>(expr));
    case ExprKind::kCoalesce:
      return fmt::format("coalesce({})", ShowList(As<ast::Coalesce>(expr).args));
    case ExprKind::kMinMax:
      return fmt::format("{}({})", As<ast::MinMax>(expr).greatest ? "greatest" : "least",
                         ShowList(As<ast::MinMax>(expr).args));
    case ExprKind::kCase:
      return ShowCase(As<ast::Case>(expr));
    case ExprKind::kQuantified:
      return ShowQuantified(As<ast::Quantified>(expr));
    default:
      return ShowPredicate(expr);
  }
}

}  // namespace

std::string ShowName(std::string_view name) {
  std::string shown = "`";
  for (const char c : name) shown.append(c == '`' ? 2 : 1, c);
  return shown + '`';
}

std::string ShowText(std::string_view text) {
  std::string shown = "'";
  for (const char c : text) {
    if (c == '\n' || c == '\r') {
      shown += c == '\n' ? "\\n" : "\\r";
    } else {
      shown.append(c == '\'' || c == '\\' ? 2 : 1, c);
    }
  }
  return shown + '\'';
}

std::string ShowExpression(std::string_view stored) {
  const Result<ast::ExprPtr> expr = ParseExpression(stored);
  return expr.ok() ? Show(**expr) : std::string(stored);
}

}  // namespace helios::sql::mysql

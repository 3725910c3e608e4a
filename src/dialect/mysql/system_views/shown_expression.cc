#include "dialect/mysql/system_views/shown_expression.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>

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

std::string ShowCast(const ast::Cast& cast) {
  const std::string_view type = Spell(kCasts, cast.type.names.back(), "");
  if (const auto* const constant = ast::TryAs<ast::Constant>(cast.operand.get())) {
    constexpr std::string_view kNumbers[] = {"int2", "int4", "int8", "numeric", "float4", "float8"};
    const bool is_number = std::ranges::count(kNumbers, cast.type.names.back()) != 0;
    if (is_number && constant->constant_kind == ast::ConstantKind::kString) return constant->text;
    if (cast.type.names.back() == "bytea" && constant->text.starts_with("\\x")) {
      return fmt::format("x'{}'", constant->text.substr(2));
    }
    return Show(*constant);
  }
  if (type.empty() || type == "signed") return Show(*cast.operand);
  return fmt::format("cast({} as {})", Show(*cast.operand), type);
}

std::string ShowCall(const ast::FunctionCall& call) {
  const std::string& name = call.name.back();
  const bool is_own = call.name.size() == 2 && call.name[0] == "mysql" && !call.args.empty();
  if (is_own && name.starts_with("_as_")) {
    return fmt::format("cast({} as {})", Show(*call.args[0]), name.substr(4));
  }
  // Conversions that the parser has put in.
  if (is_own && (name.starts_with('_') || name.ends_with("_of") || name == "cut_time")) {
    return Show(*call.args[0]);
  }
  if (is_own && name == "div") return "(" + ShowList(call.args, " div ") + ")";
  return fmt::format("{}({})", is_own ? std::string_view(name) : Spell(kFunctions, name, name),
                     ShowList(call.args));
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
  if (const auto* const in = ast::TryAs<ast::In>(&expr)) {
    return fmt::format("({} {}in ({}))", Show(*in->operand), Not(in->negated), ShowList(in->items));
  }
  if (const auto* const like = ast::TryAs<ast::Like>(&expr)) {
    return fmt::format("({} {}like {})", Show(*like->operand), Not(like->negated),
                       Show(*like->pattern));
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
      return Show(*As<ast::Collate>(expr).operand);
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

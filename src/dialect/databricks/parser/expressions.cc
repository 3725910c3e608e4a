// Operands and operators that Databricks has alone, and the names of result columns.
#include "common/base/ascii.h"
#include "dialect/databricks/parser/query_readers.h"
#include "dialect/databricks/parser/types.h"

namespace helios::sql::dialect::databricks {

namespace {

using warehouse::MakeOwn;

// [0] or ['a b'], behind the bracket.
std::string ReadPathIndex(Parser& parser) {
  if (parser.Is(Word::kStar)) parser.Refuse("[*] in a path");
  std::string index;
  if (parser.Is(TokenKind::kText)) {
    const std::string key = parser.ReadText();
    const char quote = key.find('\'') == std::string::npos ? '\'' : '"';
    index = quote + key + quote;
  } else {
    index = std::to_string(parser.ReadWholeNumber());
  }
  parser.Expect(Word::kRightBracket);
  return "[" + index + "]";
}

// The last name in a path, or empty.
std::string LastKeyOf(std::string_view path) {
  const bool is_quoted = path.ends_with("']");
  if (!is_quoted && path.ends_with(']')) return "";
  const size_t begin = is_quoted ? path.rfind("['") + 2 : path.rfind('.') + 1;
  return std::string(path.substr(begin, path.size() - begin - (is_quoted ? 2 : 0)));
}

// What Databricks calls an expression without an alias, for the forms that clients rely on.
std::string NameOfResult(const ast::Expr& expr, std::string_view text) {
  if (const auto* const column = ast::TryAs<ast::ColumnRef>(&expr)) return column->names.back();
  const auto* const constant = ast::TryAs<ast::Constant>(&expr);
  if (constant != nullptr && constant->constant_kind == ast::ConstantKind::kString)
    return constant->text;
  const auto* const call = ast::TryAs<ast::FunctionCall>(&expr);
  const std::string name = call == nullptr ? "" : call->name.back();
  if (name == "count" && call->star && call->over == nullptr && call->filter == nullptr)
    return "count(1)";
  const bool has_two = call != nullptr && call->args.size() == 2;
  const auto* const key = has_two ? ast::TryAs<ast::Constant>(call->args[1].get()) : nullptr;
  if (key != nullptr && name == "_field") return key->text;
  if (key != nullptr && name == "_path" && !LastKeyOf(key->text).empty())
    return LastKeyOf(key->text);
  if (has_two && (name == "_cast" || name == "_try_cast") &&
      call->args[0]->kind != ast::ExprKind::kConstant) {
    std::string inner = NameOfResult(*call->args[0], "");
    if (!inner.empty()) return inner;
  }
  if (expr.kind == ast::ExprKind::kSqlValue && !text.empty()) {
    return AsciiLower(text) + (text.ends_with(')') ? "" : "()");
  }
  const bool is_operator = expr.kind == ast::ExprKind::kOperator ||
                           expr.kind == ast::ExprKind::kBoolean || name == "_divide";
  if (is_operator && !text.empty()) return fmt::format("({})", text);
  const size_t name_end = text.find_first_of("( '\"");
  if (name_end == std::string_view::npos || text[name_end] != '(') return std::string(text);
  return AsciiLower(text.substr(0, name_end)) + std::string(text.substr(name_end));
}

}  // namespace

ast::ExprPtr ReadCastType(Parser& parser, ast::ExprPtr value, bool is_try, int location) {
  const size_t begin = parser.token().begin;
  const bool is_variant = parser.Is("variant");
  ast::TypeName type = ReadType(parser);
  const bool has_parts = !is_variant && !type.names.empty() && type.names.back() == "jsonb";
  value = warehouse::MakeOwnCast(parser, std::move(value), std::move(type), is_try, location);
  if (!has_parts) return value;
  parser.AddHeight();
  return MakeOwn(parser, "_declared", location, std::move(value),
                 MakeText(std::string(parser.TextSince(begin)), -1));
}

ast::ExprPtr ReadJsonPath(Parser& parser, ast::ExprPtr left, const Infix&, int location) {
  std::string path;
  for (bool is_first = true;; is_first = false) {
    if (parser.Take(Word::kLeftBracket)) {
      path += ReadPathIndex(parser);
    } else if (is_first || parser.Take(Word::kDot)) {
      const std::string key = warehouse::ReadKey(parser);
      path += key.find_first_of(".:[]") == std::string::npos ? "." + key : "['" + key + "']";
    } else {
      return MakeOwn(parser, "_path", location, std::move(left), MakeText(std::move(path), -1));
    }
  }
}

ast::ExprPtr ReadNullSafeEquals(Parser& parser, ast::ExprPtr left, const Infix& infix,
                                int location) {
  return warehouse::MakeIsSame(std::move(left), ReadExpr(parser, infix.power + 1), location);
}

ast::ExprPtr ReadNamedMarker(Parser& parser, const Prefix&) {
  const int location = parser.location();
  parser.Advance();
  return warehouse::MakeParameter(parser.NumberOfParameter(parser.ReadLabel()), location);
}

ast::ExprPtr ReadExistsOrCall(Parser& parser, const Prefix&) {
  auto subquery = Make<ast::Subquery>(parser.location());
  parser.Advance();
  parser.Expect(Word::kLeftParen);
  if (!BeginsQuery(parser) && !parser.Is(Word::kLeftParen)) {
    return warehouse::ReadFunctionCall(parser, {"exists"}, subquery->location);
  }
  subquery->subquery_kind = ast::SubqueryKind::kExists;
  subquery->query = ReadQuery(parser);
  parser.Expect(Word::kRightParen);
  return subquery;
}

ast::ExprPtr ReadSpecialToken(Parser& parser) {
  if (!parser.Is(TokenKind::kSuffixedNumber)) return warehouse::ReadSharedSpecial(parser);
  const Token& token = parser.token();
  const char* const type = token.value == "l"    ? "int8"
                           : token.value == "bd" ? "numeric"
                           : token.value == "d"  ? "float8"
                           : token.value == "f"  ? "float4"
                                                 : "int2";
  const std::string digits(token.text.substr(0, token.text.size() - token.value.size()));
  ast::ExprPtr number = MakeCast(MakeText(digits, token.location), type, token.location);
  parser.Advance();
  return number;
}

void ReadSelectItem(Parser& parser, ast::SelectStatement* select) {
  std::string_view text;
  if (!warehouse::ReadItemOrStar(parser, select, &text)) return;
  ast::TargetItem& item = select->targets.back();
  ast::NameList names =
      item.name.empty() ? parser.ReadOptionalNameList() : ast::NameList{item.name};
  if (parser.has_failed()) return;
  std::vector<GeneratedColumn> columns = ColumnsOfGenerator(parser, *item.expr, names);
  if (columns.empty()) {
    if (item.name.empty() && !names.empty()) parser.FailBefore();
    if (item.name.empty()) item.name = NameOfResult(*item.expr, text);
    return;
  }
  const int location = item.location;
  select->targets.pop_back();
  for (GeneratedColumn& column : columns) {
    select->targets.push_back({std::move(column.call), std::move(column.name), location});
  }
}

}  // namespace helios::sql::dialect::databricks

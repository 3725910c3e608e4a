#include "query/sql/optimizer/internal/remote_sql.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/expr/function.h"
#include "common/types/io.h"
#include "query/sql/deparse/deparse.h"

namespace helios::sql::optimizer {

namespace {

// Functions above it are not PostgreSQL's own.
constexpr Oid kLastPostgresFunction = 6999;
// No text holds it.
constexpr char kRemoteMark = '\0';
// More would come close to what the protocol allows in one statement.
constexpr size_t kRemoteMarksMax = 30000;

enum class RemoteFamily : uint8_t { kNumber, kString, kDay, kOrdered, kUnordered };

struct RemoteType {
  Oid oid;
  std::string_view name;
  RemoteFamily family;
};

constexpr RemoteType kRemoteTypes[] = {
    {type_oid::kInt2, "smallint", RemoteFamily::kNumber},
    {type_oid::kInt4, "integer", RemoteFamily::kNumber},
    {type_oid::kInt8, "bigint", RemoteFamily::kNumber},
    {type_oid::kFloat4, "real", RemoteFamily::kNumber},
    {type_oid::kFloat8, "float8", RemoteFamily::kNumber},
    {type_oid::kNumeric, "numeric", RemoteFamily::kNumber},
    {type_oid::kText, "text", RemoteFamily::kString},
    {type_oid::kVarchar, "varchar", RemoteFamily::kString},
    {type_oid::kBpchar, "bpchar", RemoteFamily::kString},
    {type_oid::kDate, "date", RemoteFamily::kDay},
    {type_oid::kTimestamp, "timestamp", RemoteFamily::kDay},
    {type_oid::kTimestamptz, "timestamptz", RemoteFamily::kOrdered},
    {type_oid::kTime, "time", RemoteFamily::kOrdered},
    {type_oid::kInterval, "interval", RemoteFamily::kOrdered},
    {type_oid::kBool, "boolean", RemoteFamily::kOrdered},
    {type_oid::kUuid, "uuid", RemoteFamily::kOrdered},
    {type_oid::kBytea, "bytea", RemoteFamily::kOrdered},
    {type_oid::kInet, "inet", RemoteFamily::kOrdered},
    // The order of its strings is that of the database's collation.
    {type_oid::kJsonb, "jsonb", RemoteFamily::kUnordered},
};

// None of these asks a locale: so no lower(), ILIKE or regular expression is among them.
constexpr std::string_view kRemoteOrders[] = {"<", "<=", ">", ">="};
constexpr std::string_view kRemoteOperators[] = {"=",  "<>",  "+",   "-",  "*",  "/",  "%",
                                                 "||", "~~",  "!~~", "&",  "|",  "->", "->>",
                                                 "#>", "#>>", "@>",  "<@", "&&", "?"};
constexpr std::string_view kRemoteFunctions[] = {
    "abs",   "btrim",  "ceil",  "ceiling", "char_length", "date_trunc",   "floor",   "jsonb_typeof",
    "left",  "length", "ltrim", "md5",     "mod",         "octet_length", "replace", "reverse",
    "right", "round",  "rtrim", "sign",    "starts_with", "strpos",       "substr",  "trunc"};
constexpr std::string_view kRemoteAggregates[] = {
    "avg", "bit_and", "bit_or",     "bool_and",    "bool_or", "count",   "every",    "max",
    "min", "stddev",  "stddev_pop", "stddev_samp", "sum",     "var_pop", "var_samp", "variance"};

bool IsListed(std::span<const std::string_view> list, std::string_view name) {
  return std::ranges::find(list, name) != list.end();
}

const RemoteType* FindRemoteType(Oid oid) {
  const auto* const found = std::ranges::find(kRemoteTypes, oid, &RemoteType::oid);
  return found == std::end(kRemoteTypes) ? nullptr : found;
}

// Empty: values of the type are only fetched.
std::string RemoteTypeName(Oid oid) {
  if (const RemoteType* const type = FindRemoteType(oid)) return std::string(type->name);
  const TypeInfo* const info = FindType(oid);
  if (info == nullptr || info->category != TypeCategory::kArray) return "";
  const RemoteType* const element = FindRemoteType(info->element);
  return element == nullptr ? "" : fmt::format("{}[]", element->name);
}

bool IsTheSameThere(const expr::ScalarFunction* function) {
  return function != nullptr && function->oid != kInvalidOid &&
         function->oid <= kLastPostgresFunction && !function->needs_session &&
         function->volatility == expr::Volatility::kImmutable;
}

// Between numbers, between strings, and between dates and timestamps without a zone.
bool IsPlainCast(const expr::CastExpr& cast) {
  using Method = expr::CastExpr::Method;
  const RemoteType* const from = FindRemoteType(cast.children[0]->type.oid);
  const RemoteType* const to = FindRemoteType(cast.type.oid);
  return from != nullptr && to != nullptr && from->family == to->family &&
         (from == to || from->family <= RemoteFamily::kDay) &&
         (cast.method == Method::kBinary || cast.method == Method::kLength ||
          (cast.method == Method::kFunction && IsTheSameThere(cast.function)));
}

RemoteSql::Text WriteConstant(const Value& value, SqlType type) {
  const std::string name = RemoteTypeName(type.oid);
  if (value.is_null()) return "NULL::" + name;
  const Result<std::string> text = FormatTextValue(value, TextFormat());
  if (!text.ok() || text->contains(kRemoteMark)) return std::nullopt;
  if (type.oid == type_oid::kInt4 && !text->starts_with('-')) return *text;
  if (type.oid == type_oid::kBool) return *text == "t" ? "true" : "false";
  return QuoteLiteral(*text) + "::" + name;
}

bool IsKnownAtOpen(const expr::Expr& expr) {
  return !HasColumns(expr) && !expr::ContainsVolatile(expr) && !expr::ContainsSubplan(expr);
}

RemoteSql::Text Between(std::string_view before, const RemoteSql::Text& text,
                        std::string_view after) {
  if (!text.has_value()) return std::nullopt;
  return fmt::format("{}{}{}", before, *text, after);
}

}  // namespace

bool HasColumns(const expr::Expr& expr) {
  bool has_columns = false;
  expr::Walk(expr, [&has_columns](const expr::Expr& node) {
    has_columns = has_columns || node.kind == expr::ExprKind::kColumn;
    return !has_columns;
  });
  return has_columns;
}

std::string RemoteSql::Mark(const expr::Expr& value, bool is_shared) {
  const auto is_equal = [&](const Marked& other) {
    return is_shared && other.is_shared && expr::Equal(*other.value, value);
  };
  const auto index = static_cast<size_t>(std::ranges::find_if(marked_, is_equal) - marked_.begin());
  if (index == marked_.size()) marked_.push_back({value.Clone(), is_shared});
  return kRemoteMark + std::to_string(index) + kRemoteMark;
}

std::string RemoteSql::Finish(const std::string& sql,
                              std::vector<expr::ExprPtr>* parameters) const {
  std::vector<size_t> numbers(marked_.size());
  std::string finished;
  size_t at = 0;
  for (size_t begin = sql.find(kRemoteMark); begin != std::string::npos;
       begin = sql.find(kRemoteMark, at)) {
    const size_t end = sql.find(kRemoteMark, begin + 1);
    const size_t index = std::stoul(sql.substr(begin + 1, end - begin - 1));
    if (numbers[index] == 0) {
      parameters->push_back(marked_[index].value->Clone());
      numbers[index] = parameters->size();
    }
    finished += fmt::format("{}${}", std::string_view(sql).substr(at, begin - at), numbers[index]);
    at = end + 1;
  }
  return finished + sql.substr(at);
}

RemoteSql::Text RemoteSql::Write(const expr::Expr& expr, Columns columns) {
  const std::string type = RemoteTypeName(expr.type.oid);
  if (type.empty()) return std::nullopt;
  if (expr.kind == expr::ExprKind::kColumn)
    return columns[expr::As<expr::ColumnExpr>(expr).index].sql;
  if (expr.kind == expr::ExprKind::kConstant) {
    return WriteConstant(expr::As<expr::ConstantExpr>(expr).value, expr.type);
  }
  if (expr.kind == expr::ExprKind::kParameter || (!is_conditional_ && IsKnownAtOpen(expr))) {
    if (marked_.size() >= kRemoteMarksMax) return std::nullopt;
    return Mark(expr, /*is_shared=*/true) + "::" + type;
  }
  const bool chooses = expr.kind == expr::ExprKind::kCase || expr.kind == expr::ExprKind::kCoalesce;
  const bool was_conditional = std::exchange(is_conditional_, is_conditional_ || chooses);
  Text text = WriteForm(expr, columns);
  is_conditional_ = was_conditional;
  return text;
}

RemoteSql::Text RemoteSql::WriteOrdered(const expr::Expr& expr, Columns columns) {
  const RemoteType* const type = FindRemoteType(expr.type.oid);
  if (type == nullptr || type->family == RemoteFamily::kUnordered) return std::nullopt;
  // Texts sort by code points here. Those of other collations come as calls for their keys.
  if (type->family != RemoteFamily::kString) return Write(expr, columns);
  return Between("(", Write(expr, columns), " COLLATE \"C\")");
}

RemoteSql::Text RemoteSql::WriteCompared(const expr::Expr& expr, Columns columns) {
  return HasColumns(expr) ? Write(expr, columns) : std::nullopt;
}

RemoteSql::Text RemoteSql::WriteAssigned(const expr::Expr& expr, Columns columns) {
  if (expr.kind == expr::ExprKind::kConstant && !RemoteTypeName(expr.type.oid).empty()) {
    // Without a type it suits a remote column of another one too, such as an enum.
    const Value& value = expr::As<expr::ConstantExpr>(expr).value;
    const Result<std::string> text =
        value.is_null() ? Result<std::string>(std::string()) : FormatTextValue(value, TextFormat());
    if (!text.ok() || text->contains(kRemoteMark)) return std::nullopt;
    return value.is_null() ? "NULL" : QuoteLiteral(*text);
  }
  if (IsKnownAtOpen(expr)) {
    return Mark(expr, /*is_shared=*/false);  // The column gives it a type.
  }
  const expr::Expr* value = &expr;
  while (value->kind == expr::ExprKind::kCast && !expr::As<expr::CastExpr>(*value).is_explicit &&
         IsPlainCast(expr::As<expr::CastExpr>(*value))) {
    value = value->children[0].get();
  }
  return Write(*value, columns);
}

RemoteSql::Text RemoteSql::WriteAggregate(const plan::AggregateNode::Call& call,
                                          std::span<const expr::ExprPtr> arguments,
                                          const expr::Expr* filter, Columns columns) {
  const std::string_view name = call.function->name;
  if (call.function->oid > kLastPostgresFunction || !IsListed(kRemoteAggregates, name) ||
      !call.order_by.empty() || arguments.size() > 1 || RemoteTypeName(call.type.oid).empty()) {
    return std::nullopt;
  }
  Text argument = "*";
  if (!arguments.empty()) {
    // With FILTER, no row may need the value.
    is_conditional_ = filter != nullptr;
    argument = name == "min" || name == "max" ? WriteOrdered(*arguments[0], columns)
                                              : Write(*arguments[0], columns);
    is_conditional_ = false;
  }
  const Text rows =
      filter == nullptr ? ")" : Between(") FILTER (WHERE ", Write(*filter, columns), ")");
  if (!rows.has_value()) return std::nullopt;
  return Between(fmt::format("{}({}", name, call.distinct ? "DISTINCT " : ""), argument, *rows);
}

RemoteSql::Text RemoteSql::WriteList(std::span<const expr::ExprPtr> exprs,
                                     std::string_view separator, Columns columns) {
  std::string list;
  for (const expr::ExprPtr& expr : exprs) {
    const Text text = Write(*expr, columns);
    if (!text.has_value()) return std::nullopt;
    if (!list.empty()) list += separator;
    list += *text;
  }
  return list;
}

RemoteSql::Text RemoteSql::WriteForm(const expr::Expr& expr, Columns columns) {
  switch (expr.kind) {
    case expr::ExprKind::kFunction:
      return WriteCall(expr::As<expr::FunctionExpr>(expr), columns);
    case expr::ExprKind::kAnd:
      return Between("(", WriteList(expr.children, " AND ", columns), ")");
    case expr::ExprKind::kOr:
      return Between("(", WriteList(expr.children, " OR ", columns), ")");
    case expr::ExprKind::kNot:
      return Between("(NOT ", Write(*expr.children[0], columns), ")");
    case expr::ExprKind::kCase:
      return WriteCase(expr, columns);
    case expr::ExprKind::kCoalesce:
      return Between("COALESCE(", WriteList(expr.children, ", ", columns), ")");
    case expr::ExprKind::kNullIf:
      if (!IsTheSameThere(expr::As<expr::NullIfExpr>(expr).equality)) return std::nullopt;
      return Between("NULLIF(", WriteList(expr.children, ", ", columns), ")");
    case expr::ExprKind::kCast:
      if (expr.type.typmod >= 0 || !IsPlainCast(expr::As<expr::CastExpr>(expr)))
        return std::nullopt;
      return Between("", Write(*expr.children[0], columns), "::" + RemoteTypeName(expr.type.oid));
    case expr::ExprKind::kScalarArrayOp: {
      const auto& any = expr::As<expr::ScalarArrayOpExpr>(expr);
      if (!IsTheSameThere(any.function)) return std::nullopt;
      return WriteOperator(any.operator_name, expr, any.all ? "ALL" : "ANY", columns);
    }
    default:
      return WriteTest(expr, columns);
  }
}

RemoteSql::Text RemoteSql::WriteTest(const expr::Expr& expr, Columns columns) {
  const auto negation = [](bool negated) { return negated ? " NOT" : ""; };
  Text test;
  if (expr.kind == expr::ExprKind::kIsNull) {
    test = fmt::format(" IS{} NULL)", negation(expr::As<expr::IsNullExpr>(expr).negated));
  } else if (expr.kind == expr::ExprKind::kIsBool) {
    constexpr std::string_view kWords[] = {"TRUE", "FALSE", "UNKNOWN"};
    const auto& is = expr::As<expr::IsBoolExpr>(expr);
    test = fmt::format(" IS{} {})", negation(is.negated), kWords[static_cast<size_t>(is.test)]);
  } else if (expr.kind == expr::ExprKind::kIsDistinct) {
    const auto& is = expr::As<expr::IsDistinctExpr>(expr);
    if (!IsTheSameThere(is.equality)) return std::nullopt;
    test = Between(fmt::format(" IS{} DISTINCT FROM ", negation(is.negated)),
                   Write(*expr.children[1], columns), ")");
  } else if (expr.kind == expr::ExprKind::kInList) {
    const auto& in = expr::As<expr::InListExpr>(expr);
    if (!IsTheSameThere(in.equality) || expr.children.size() < 2) return std::nullopt;
    test = Between(fmt::format("{} IN (", negation(in.negated)),
                   WriteList(std::span(expr.children).subspan(1), ", ", columns), "))");
  }
  if (!test.has_value()) return std::nullopt;
  return Between("(", Write(*expr.children[0], columns), *test);
}

RemoteSql::Text RemoteSql::WriteCall(const expr::FunctionExpr& call, Columns columns) {
  if (!IsTheSameThere(call.function)) return std::nullopt;
  if (call.operator_name == "-" && call.children.size() == 1) {
    return Between("(- ", Write(*call.children[0], columns), ")");
  }
  if (!call.operator_name.empty()) return WriteOperator(call.operator_name, call, "", columns);
  if (!IsListed(kRemoteFunctions, call.function->name)) return std::nullopt;
  return Between(fmt::format("{}(", call.function->name), WriteList(call.children, ", ", columns),
                 ")");
}

RemoteSql::Text RemoteSql::WriteOperator(std::string_view name, const expr::Expr& expr,
                                         std::string_view quantifier, Columns columns) {
  const bool orders = IsListed(kRemoteOrders, name);
  if (expr.children.size() != 2 || (!orders && !IsListed(kRemoteOperators, name))) {
    return std::nullopt;
  }
  const Text right = Write(*expr.children[1], columns);
  if (!right.has_value()) return std::nullopt;
  return Between(
      "(", orders ? WriteOrdered(*expr.children[0], columns) : Write(*expr.children[0], columns),
      quantifier.empty() ? fmt::format(" {} {})", name, *right)
                         : fmt::format(" {} {} ({}))", name, quantifier, *right));
}

RemoteSql::Text RemoteSql::WriteCase(const expr::Expr& expr, Columns columns) {
  std::string sql = "(CASE";
  for (size_t i = 0; i < expr.children.size(); ++i) {
    const Text text = Write(*expr.children[i], columns);
    if (!text.has_value()) return std::nullopt;
    sql += i % 2 == 1 ? " THEN " : (i + 1 == expr.children.size() ? " ELSE " : " WHEN ");
    sql += *text;
  }
  return sql + " END)";
}

}  // namespace helios::sql::optimizer

#include "dialect/tsql/functions/text_bytes.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>

#include "common/base/status.h"
#include "common/expr/expr.h"
#include "dialect/tsql/functions/kernels/conversions.h"
#include "dialect/tsql/parser/readers.h"
#include "dialect/tsql/rules/data_type.h"
#include "dialect/tsql/tsql.h"
#include "query/sql/ast/expr.h"
#include "query/sql/ast/expr_forms.h"
#include "query/sql/ast/util.h"

namespace helios::sql::dialect::tsql {

namespace {

// _text_bytes(value, encoding, column...): the encoding that all but the columns call for.
constexpr char kTextBytes[] = "_text_bytes";
constexpr size_t kFirstColumnArgument = 2;

// The greatest of an expression's parts counts. Stored definitions hold these numbers.
enum class Encoding : uint8_t { kCodePage = 0, kUnknown = 1, kUtf16 = 2 };

class EncodingFinder {
 public:
  explicit EncodingFinder(Reader& reader) : reader_(reader) {}

  void Visit(const ast::Expr& value) {
    if (const auto* const constant = ast::TryAs<ast::Constant>(&value)) {
      if (constant->is_national) Raise(Encoding::kUtf16);
    } else if (const auto* const parameter = ast::TryAs<ast::Parameter>(&value)) {
      VisitVariable(reader_.parameter_names()[parameter->number - 1]);
    } else if (value.kind == ast::ExprKind::kColumnRef) {
      columns_.push_back(ast::Clone(value));
    } else if (const auto* const cast = ast::TryAs<ast::Cast>(&value)) {
      Visit(*cast->operand);
    } else if (const auto* const collated = ast::TryAs<ast::Collate>(&value)) {
      Visit(*collated->operand);
    } else if (const auto* const choice = ast::TryAs<ast::Case>(&value)) {
      for (const ast::CaseWhen& branch : choice->whens) Visit(*branch.result);
      if (choice->else_result != nullptr) Visit(*choice->else_result);
    } else if (const auto* const first = ast::TryAs<ast::Coalesce>(&value)) {
      for (const ast::ExprPtr& argument : first->args) Visit(*argument);
    } else if (const auto* const call = ast::TryAs<ast::FunctionCall>(&value);
               call != nullptr && call->name[0] == kFormulaSchema) {
      VisitCall(call->name.back(), call->args);
    } else {
      Raise(Encoding::kUnknown);
    }
  }

  Encoding encoding() const { return encoding_; }
  ast::ExprList TakeColumns() { return std::move(columns_); }

 private:
  void Raise(Encoding encoding) { encoding_ = std::max(encoding_, encoding); }

  void VisitVariable(const std::string& name) {
    const auto declared = reader_.program.variables.find(name);
    const DataType type = declared != reader_.program.variables.end()
                              ? declared->second
                              : TypeOfSessionValue(name).value_or(DataType());
    if (type.is_national()) Raise(Encoding::kUtf16);
  }

  void VisitCall(std::string_view name, const ast::ExprList& arguments) {
    const auto is = [name](std::initializer_list<std::string_view> names) {
      return std::ranges::count(names, name) > 0;
    };
    if (name == "_cast" && arguments.size() > 1) {
      Visit(*arguments[1]);
    } else if (is({"_add", "concat", "concat_ws", "replace"})) {
      for (const ast::ExprPtr& argument : arguments) Visit(*argument);
    } else if (!arguments.empty() && is({"isnull", "left", "lower", "ltrim", "replicate", "reverse",
                                         "right", "rtrim", "substring", "translate", "upper"})) {
      Visit(*arguments[0]);
    } else if (!arguments.empty() && name == "trim") {
      Visit(*arguments.back());
    } else if (is({"datename", "json_query", "json_value", "nchar", "quotename"})) {
      Raise(Encoding::kUtf16);
    } else if (!is({"char", "getdate", "len", "newid", "space", "str"})) {
      Raise(Encoding::kUnknown);
    }
  }

  Reader& reader_;
  Encoding encoding_ = Encoding::kCodePage;
  ast::ExprList columns_;
};

Encoding EncodingOfColumn(binder::FormulaBinder& binder, const expr::Expr& column) {
  if (KindOf(binder.types(), column) != Kind::kText) return Encoding::kCodePage;
  const std::string declared = binder.DeclaredType(column);
  if (declared.empty() && !binder.HasWrittenType(column)) return Encoding::kUnknown;
  return DataTypeOf(column.type, declared).is_national() ? Encoding::kUtf16 : Encoding::kCodePage;
}

}  // namespace

ast::ExprPtr MakeTextBytes(Parser& parser, ast::ExprPtr value) {
  EncodingFinder finder(ReaderOf(parser));
  finder.Visit(*value);
  const int location = value->location;
  ast::ExprPtr call = MakeOwn(kTextBytes, location, std::move(value),
                              MakeInteger(static_cast<int32_t>(finder.encoding()), -1));
  for (ast::ExprPtr& column : finder.TakeColumns()) {
    ast::As<ast::FunctionCall>(*call).args.push_back(std::move(column));
  }
  parser.AddHeight();
  return call;
}

void SettleTextBytes(ast::Expr& expression,
                     const std::function<bool(const std::string& column)>& is_national) {
  auto* const call = ast::TryAs<ast::FunctionCall>(&expression);
  if (call == nullptr || call->name != ast::NameList{kFormulaSchema, kTextBytes}) return;
  for (; call->args.size() > kFirstColumnArgument; call->args.pop_back()) {
    const auto* const column = ast::TryAs<ast::ColumnRef>(call->args.back().get());
    if (column != nullptr && !column->star && is_national(column->names.back())) {
      call->args[1] = MakeInteger(static_cast<int32_t>(Encoding::kUtf16), -1);
    }
  }
}

Result<expr::ExprPtr> BindTextBytes(binder::FormulaBinder& binder, Operands arguments) {
  if (KindOf(binder.types(), *arguments[0]) != Kind::kText) return std::move(arguments[0]);
  auto encoding = static_cast<Encoding>(
      KnownNumber(*arguments[1]).value_or(static_cast<int32_t>(Encoding::kUnknown)));
  for (size_t i = kFirstColumnArgument; i < arguments.size(); ++i) {
    encoding = std::max(encoding, EncodingOfColumn(binder, *arguments[i]));
  }
  if (encoding == Encoding::kUnknown) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message(
            "taking the bytes of this expression without a CAST to varchar or nvarchar is not "
            "supported");
  }
  return Convert(binder.types(), std::move(arguments[0]), {type_oid::kBytea},
                 encoding == Encoding::kUtf16 ? expr::kTSqlUtf16 : expr::kTSqlCodePage);
}

}  // namespace helios::sql::dialect::tsql

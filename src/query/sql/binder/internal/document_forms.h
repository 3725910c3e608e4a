// The forms of SQL/JSON and SQL/XML become calls of the functions in syntax_functions.def.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "common/expr/expr.h"
#include "query/sql/ast/json.h"
#include "query/sql/ast/xml.h"
#include "query/sql/binder/internal/binder.h"
#include "query/sql/binder/internal/calls.h"
#include "query/sql/plan/source_nodes.h"

namespace helios::sql::binder {

Result<ExprPtr> BindJson(BindContext& context, const ast::JsonCall& json, QueryScope& scope);
Result<ExprPtr> BindXml(BindContext& context, const ast::XmlCall& xml, QueryScope& scope);

// At version 15, `json_value(a, b)` and its like call a user's function of that name. Null: there
// is none, or the form has clauses. The result lives as long as the context.
const ast::FunctionCall* AsUserCall(BindContext& context, const ast::JsonCall& json);

// JSON_TABLE and XMLTABLE.
bool IsDocumentTable(const ast::FromFunction& item);
Result<NodePtr> BindDocumentTable(BindContext& context, const ast::FromFunction& item,
                                  QueryScope& scope);

// A function that gives the rows of such a table, and its columns as expressions over these.
struct DocumentTable {
  plan::TableFunctionNode::Call call;
  std::vector<uint32_t> ids;
  std::vector<std::pair<std::string, ExprPtr>> columns;

  // Gives the function one more column.
  ExprPtr AddInput(BindContext& context, Oid type);
};
Result<DocumentTable> BindJsonTable(BindContext& context, const ast::JsonCall& json,
                                    QueryScope& scope);
Result<DocumentTable> BindXmlTable(BindContext& context, const ast::XmlCall& xml,
                                   QueryScope& scope);

// What the binders of both kinds work with. Their casts are not shown in the text of definitions.
class FormBinder {
 public:
  FormBinder(BindContext& context, QueryScope& scope)
      : context_(context), types_(context.types()), scope_(scope) {}

 protected:
  static ExprPtr Literal(Value value) {
    return std::make_unique<expr::ConstantExpr>(std::move(value));
  }
  template <typename... Values>
  Result<ExprPtr> Call(const std::string& function, Values... values) {
    std::vector<ExprPtr> arguments;
    (arguments.push_back(std::move(values)), ...);
    return CallWith(function, std::move(arguments));
  }
  Result<ExprPtr> CallWith(const std::string& function, std::vector<ExprPtr> arguments);
  // 42846 unless there is such a cast.
  Result<ExprPtr> Convert(ExprPtr value, SqlType type, CastContext how = CastContext::kExplicit);
  // An untyped literal or parameter becomes text, and a domain its base type.
  Result<ExprPtr> BindPlain(const ast::Expr& value);
  bool IsText(Oid type) const { return types_.Category(type) == TypeCategory::kString; }

  BindContext& context_;
  TypeRules& types_;
  QueryScope& scope_;
};

}  // namespace helios::sql::binder

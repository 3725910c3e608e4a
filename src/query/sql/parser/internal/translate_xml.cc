// The forms of SQL/XML.
#include "query/sql/parser/internal/translator.h"

namespace helios::sql {

using namespace ast;  // NOLINT: every line here builds nodes of the tree.

ExprList Translator::XmlNamed(Nodes nodes, bool needs_names) {
  ExprList list;
  for (const Node* node : nodes) {
    const ::ResTarget& source = *pg::As<::ResTarget>(node);
    auto named = std::make_unique<NamedArgument>();
    named->name = pg::Str(source.name);
    named->value = Expression(source.val);
    const auto* column = TryAs<ColumnRef>(named->value.get());
    if (named->name.empty() && !needs_names) {
      Unsupported("DEFAULT namespace", source.location);
    } else if (named->name.empty() && column != nullptr && !column->star) {
      named->name = column->names.back();
    } else if (named->name.empty()) {
      Fail(Error(ErrorCode::kSyntaxError).Message("unnamed XML value must be a column reference"),
           source.location);
    }
    list.push_back(std::move(named));
  }
  return list;
}

ExprPtr Translator::XmlOf(const ::XmlExpr& node) {
  auto xml = std::make_unique<XmlCall>();
  xml->location = At(node.location);
  xml->form = static_cast<XmlForm>(node.op);
  xml->name = pg::Str(node.name);
  xml->named = XmlNamed(node.named_args, /*needs_names=*/true);
  xml->args = Expressions(node.args);
  if (node.op == IS_XMLPARSE) {
    xml->is_document = node.xmloption == XMLOPTION_DOCUMENT;
    xml->args.resize(1);  // The text is kept as it is, whatever is said of its white space.
  }
  return xml;
}

ExprPtr Translator::XmlSerializeOf(const ::XmlSerialize& node) {
  if (node.indent) Unsupported("XMLSERIALIZE with INDENT", node.location);
  auto xml = std::make_unique<XmlCall>();
  xml->location = At(node.location);
  xml->form = XmlForm::kSerialize;
  xml->is_document = node.xmloption == XMLOPTION_DOCUMENT;
  xml->args.push_back(Expression(node.expr));
  xml->type = TypeOrNull(node.typeName);
  return xml;
}

FromPtr Translator::XmlTableOf(const ::RangeTableFunc& node) {
  auto xml = std::make_unique<XmlCall>();
  xml->location = At(node.location);
  xml->form = XmlForm::kTable;
  xml->named = XmlNamed(node.namespaces, /*needs_names=*/false);
  xml->args.push_back(Expression(node.rowexpr));
  xml->args.push_back(Expression(node.docexpr));
  for (const Node* item : Nodes(node.columns)) {
    const auto& column = *pg::As<::RangeTableFuncCol>(item);
    xml->columns.push_back({column.colname, TypeOrNull(column.typeName), Expression(column.colexpr),
                            Expression(column.coldefexpr), column.is_not_null});
  }
  return FromCall(std::move(xml), node.alias, node.lateral);
}

}  // namespace helios::sql

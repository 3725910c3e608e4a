// The forms of SQL/XML.
#include <set>

#include "common/expr/sql_xml.h"
#include "query/sql/binder/internal/document_forms.h"

namespace helios::sql::binder {

namespace {

namespace t = type_oid;
using ast::XmlForm;

class XmlBinder : FormBinder {
 public:
  using FormBinder::FormBinder;

  Result<ExprPtr> Bind(const ast::XmlCall& xml) {
    switch (xml.form) {
      case XmlForm::kConcat:
      case XmlForm::kForest:
        return BindContent(xml);
      case XmlForm::kElement:
        return BindElement(xml);
      case XmlForm::kParse: {
        HELIOS_TRY(ExprPtr text, BindAs(*xml.args[0], t::kText));
        return Call("syntax.xml_parse", std::move(text), Literal(Value::Bool(xml.is_document)));
      }
      case XmlForm::kInstruction: {
        ExprPtr text = Literal(Value::Text(""));
        if (!xml.args.empty()) {
          HELIOS_TRY(text, BindAs(*xml.args[0], t::kText));
        }
        return Call("syntax.xml_instruction", Literal(Value::Text(xml.name)), std::move(text),
                    Literal(Value::Bool(!xml.args.empty())));
      }
      default:
        break;
    }
    HELIOS_TRY(ExprPtr value, BindAs(*xml.args[0], t::kXml));
    if (xml.form == XmlForm::kIsDocument) return Call("syntax.xml_is_document", std::move(value));
    if (xml.form == XmlForm::kRoot) {
      HELIOS_TRY(ExprPtr version, BindAs(*xml.args[1], t::kText));
      HELIOS_TRY(ExprPtr standalone, BindAs(*xml.args[2], t::kInt4));
      return Call("syntax.xml_root", std::move(value), std::move(version), std::move(standalone));
    }
    HELIOS_TRY(const SqlType type, context_.ResolveType(*xml.type));
    HELIOS_TRY(value, Call("syntax.xml_serialize", std::move(value),
                           Literal(Value::Bool(xml.is_document))));
    return Convert(std::move(value), type, CastContext::kImplicit);
  }

  Result<DocumentTable> BindTable(const ast::XmlCall& xml) {
    DocumentTable table;
    table.call.function = expr::XmlTableFunction();
    HELIOS_TRY(table.call.arguments.emplace_back(), BindAs(*xml.args[0], t::kText));
    HELIOS_TRY(table.call.arguments.emplace_back(), BindAs(*xml.args[1], t::kXml));
    auto namespaces = std::make_unique<expr::ArrayExpr>(SqlType{t::kTextArray}, t::kText);
    for (const ast::ExprPtr& named : xml.named) {
      namespaces->children.push_back(NameOf(*named));
      HELIOS_TRY(namespaces->children.emplace_back(), BindAs(*named, t::kText));
    }
    table.call.arguments.push_back(std::move(namespaces));
    const ExprPtr number = table.AddInput(context_, t::kInt4);
    for (const ast::XmlColumn& column : xml.columns) {
      ExprPtr value = number->Clone();
      if (column.type != nullptr) {
        HELIOS_TRY(value, BindColumn(column, &table));
      }
      table.columns.emplace_back(column.name, std::move(value));
    }
    return table;
  }

 private:
  static ExprPtr NameOf(const ast::Expr& named) {
    return Literal(Value::Text(ast::As<ast::NamedArgument>(named).name));
  }

  Result<ExprPtr> BindAs(const ast::Expr& written, Oid type) {
    HELIOS_TRY(ExprPtr value, BindExpr(context_, written, scope_));
    if (!types_.CanCoerce(value->type.oid, type, CastContext::kAssignment)) {
      return Error(ErrorCode::kDatatypeMismatch)
          .Message("argument must be type {}, not type {}", types_.Name(type),
                   types_.Name(value->type.oid))
          .Position(PositionOf(written.location));
    }
    return Convert(std::move(value), {type});
  }

  // NULL if all parts are.
  Result<ExprPtr> BindContent(const ast::XmlCall& xml) {
    std::vector<ExprPtr> parts;
    parts.push_back(Literal(Value::Null({t::kXml})));
    for (const ast::ExprPtr& written : xml.form == XmlForm::kForest ? xml.named : xml.args) {
      HELIOS_TRY(ExprPtr part,
                 xml.form == XmlForm::kConcat ? BindAs(*written, t::kXml) : BindPlain(*written));
      if (part->type.oid != t::kXml) {
        HELIOS_TRY(part, Call("syntax.xml_content", std::move(part)));
      }
      if (xml.form == XmlForm::kForest) {
        HELIOS_TRY(part, Call("syntax.xml_tree", NameOf(*written), std::move(part)));
      }
      parts.push_back(std::move(part));
    }
    return Concatenate(parts);
  }

  // By halves, so that a long list makes no deep tree.
  Result<ExprPtr> Concatenate(std::span<ExprPtr> parts) {
    if (parts.size() == 1) return std::move(parts[0]);
    HELIOS_TRY(ExprPtr left, Concatenate(parts.first(parts.size() / 2)));
    HELIOS_TRY(ExprPtr right, Concatenate(parts.subspan(parts.size() / 2)));
    return Call("syntax.xml_append", std::move(left), std::move(right));
  }

  Result<ExprPtr> BindElement(const ast::XmlCall& xml) {
    std::vector<ExprPtr> attributes;
    attributes.push_back(Literal(Value::Text("")));
    std::set<std::string_view> names;
    for (const ast::ExprPtr& named : xml.named) {
      if (const std::string& name = ast::As<ast::NamedArgument>(*named).name;
          !names.insert(name).second) {
        return Error(ErrorCode::kSyntaxError)
            .Message("XML attribute name \"{}\" appears more than once", name);
      }
      HELIOS_TRY(ExprPtr value, BindPlain(*named));
      HELIOS_TRY(attributes.emplace_back(),
                 Call("syntax.xml_attribute", NameOf(*named), std::move(value)));
    }
    HELIOS_TRY(ExprPtr joined, CallWith("concat", std::move(attributes)));
    HELIOS_TRY(ExprPtr content, BindContent(xml));
    return Call("syntax.xml_element", Literal(Value::Text(xml.name)), std::move(joined),
                std::move(content));
  }

  Result<ExprPtr> BindColumn(const ast::XmlColumn& column, DocumentTable* table) {
    HELIOS_TRY(const SqlType declared, context_.ResolveType(*column.type));
    const Oid type = types_.BaseType(declared.oid);
    ExprPtr& path = table->call.arguments.emplace_back(Literal(Value::Text(column.name)));
    if (column.path != nullptr) {
      HELIOS_TRY(path, BindAs(*column.path, t::kText));
    }
    HELIOS_TRY(ExprPtr value,
               Convert(table->AddInput(context_, type == t::kXml ? t::kXml : t::kText), {type}));
    if (column.default_value != nullptr) {
      auto either = std::make_unique<expr::CoalesceExpr>(SqlType{type});
      either->children.push_back(std::move(value));
      HELIOS_TRY(either->children.emplace_back(), BindAs(*column.default_value, type));
      value = types_.Typed(std::move(either));
    }
    if (column.not_null) {
      HELIOS_TRY(value,
                 Call("syntax.xml_not_null", std::move(value), Literal(Value::Text(column.name))));
    }
    return Convert(std::move(value), declared, CastContext::kAssignment);
  }
};

}  // namespace

Result<ExprPtr> BindXml(BindContext& context, const ast::XmlCall& xml, QueryScope& scope) {
  return XmlBinder(context, scope).Bind(xml);
}

Result<DocumentTable> BindXmlTable(BindContext& context, const ast::XmlCall& xml,
                                   QueryScope& scope) {
  return XmlBinder(context, scope).BindTable(xml);
}

}  // namespace helios::sql::binder

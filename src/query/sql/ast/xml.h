// The functions and predicates of SQL/XML.
#pragma once

#include "query/sql/ast/expr.h"

namespace helios::sql::ast {

enum class XmlForm : uint8_t {
  kConcat,
  kElement,
  kForest,
  kParse,
  kInstruction,
  kRoot,  // The value, the version, and 0 to 3 for STANDALONE YES, NO, NO VALUE or none.
  kSerialize,
  kIsDocument,
  kTable,  // XMLTABLE, in a FromFunction: the path of the rows, and the document.
};

struct XmlColumn {
  std::string name;
  std::unique_ptr<TypeName> type;  // Null: FOR ORDINALITY.
  ExprPtr path;                    // Null: its name.
  ExprPtr default_value;
  bool not_null = false;

  HELIOS_AST_FIELDS(XmlColumn, name, type, path, default_value, not_null)
};

struct XmlCall : ExprOf<ExprKind::kXmlCall> {
  XmlForm form = XmlForm::kConcat;
  std::string name;  // kElement, kInstruction
  ExprList named;    // Attributes, elements of a forest or namespaces: each a NamedArgument.
  ExprList args;
  bool is_document = false;        // kParse, kSerialize; else CONTENT.
  std::unique_ptr<TypeName> type;  // kSerialize
  std::vector<XmlColumn> columns;

  HELIOS_AST_FIELDS(XmlCall, form, name, named, args, is_document, type, columns)
};

// The function's keyword, in lower case; empty: the form has none.
constexpr std::string_view KeywordOf(XmlForm form) {
  constexpr std::string_view kKeywords[] = {"xmlconcat",    "xmlelement", "xmlforest",
                                            "xmlparse",     "xmlpi",      "xmlroot",
                                            "xmlserialize", "",           "xmltable"};
  const auto index = static_cast<size_t>(form);
  return index < std::size(kKeywords) ? kKeywords[index] : "";
}

}  // namespace helios::sql::ast

// The forms of SQL/XML as text.
#include "common/base/ascii.h"
#include "common/types/text.h"
#include "query/sql/internal/printer.h"

namespace helios::sql {

using namespace ast;  // NOLINT: every line here reads nodes of the tree.

void Printer::PutXmlTable(const XmlCall& xml) {
  const auto put_clause = [this](std::string_view words, const ExprPtr& value) {
    if (value == nullptr) return;
    Put(words);
    Put("(");
    Print(*value);
    Put(")");
  };
  if (!xml.named.empty()) {
    Put("XMLNAMESPACES (");
    PutLabeled(xml.named);
    Put("), ");
  }
  put_clause("", xml.args[0]);
  put_clause(" PASSING ", xml.args[1]);
  Put(" COLUMNS ");
  Separated(xml.columns, [&](const XmlColumn& column) {
    Put(QuoteIdentifier(column.name) + " ");
    if (column.type == nullptr) return Put("FOR ORDINALITY");
    Print(*column.type);
    put_clause(" DEFAULT ", column.default_value);
    put_clause(" PATH ", column.path);
    if (column.not_null) Put(" NOT NULL");
  });
}

void Printer::PutXml(const XmlCall& xml) {
  Put(AsciiUpper(KeywordOf(xml.form)) + "(");
  switch (xml.form) {
    case XmlForm::kElement:
    case XmlForm::kInstruction:
      Put("NAME " + QuoteIdentifier(xml.name));
      if (!xml.named.empty()) {
        Put(", XMLATTRIBUTES(");
        PutLabeled(xml.named);
        Put(")");
      }
      if (!xml.args.empty()) Put(", ");
      [[fallthrough]];
    case XmlForm::kConcat:
      PutList(xml.args);
      break;
    case XmlForm::kForest:
      PutLabeled(xml.named);
      break;
    case XmlForm::kParse:
    case XmlForm::kSerialize:
      Put(xml.is_document ? "DOCUMENT " : "CONTENT ");
      Print(*xml.args[0]);
      Put(xml.type == nullptr ? " STRIP WHITESPACE" : " AS ");
      if (xml.type != nullptr) Print(*xml.type);
      break;
    case XmlForm::kRoot: {
      constexpr std::string_view kStandalone[] = {", STANDALONE YES", ", STANDALONE NO",
                                                  ", STANDALONE NO VALUE", ""};
      Print(*xml.args[0]);
      Put(", VERSION ");
      Print(*xml.args[1]);
      Put(kStandalone[As<Constant>(*xml.args[2]).int_value]);
      break;
    }
    case XmlForm::kIsDocument:
      PutOperand(*xml.args[0], xml);
      Put(" IS DOCUMENT");
      break;
    case XmlForm::kTable:
      PutXmlTable(xml);
      break;
  }
  Put(")");
}

}  // namespace helios::sql

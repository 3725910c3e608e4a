// The forms of SQL/JSON as text.
#include "common/base/ascii.h"
#include "common/types/text.h"
#include "query/sql/internal/printer.h"

namespace helios::sql {

using namespace ast;  // NOLINT: every line here reads nodes of the tree.

void Printer::PutLabeled(const ExprList& named) {
  Separated(named, [this](const ExprPtr& item) {
    Print(*As<NamedArgument>(*item).value);
    Put(" AS ");
    PutName(As<NamedArgument>(*item).name);
  });
}

void Printer::PutJsonClauses(const JsonCall& json) {
  constexpr std::string_view kWrappers[] = {"", " WITHOUT WRAPPER", " WITH CONDITIONAL WRAPPER",
                                            " WITH UNCONDITIONAL WRAPPER"};
  constexpr std::string_view kQuotes[] = {"", " KEEP QUOTES", " OMIT QUOTES"};
  constexpr std::string_view kOutcomes[] = {"",         " NULL",    " ERROR",       " TRUE",
                                            " FALSE",   " UNKNOWN", " EMPTY ARRAY", " EMPTY OBJECT",
                                            " DEFAULT "};
  if (json.form == JsonForm::kTable) {
    Put(" COLUMNS (");
    Separated(json.columns,
              [this](const ExprPtr& column) { PutJsonColumn(As<JsonCall>(*column)); });
    Put(")");
  }
  Put(kWrappers[static_cast<size_t>(json.wrapping)]);
  Put(kQuotes[static_cast<size_t>(json.quoting)]);
  for (const JsonFallback* fallback : {&json.on_empty, &json.on_error}) {
    if (fallback->outcome == JsonOutcome::kNotGiven) continue;
    Put(kOutcomes[static_cast<size_t>(fallback->outcome)]);
    if (fallback->value != nullptr) Print(*fallback->value);
    Put(fallback == &json.on_empty ? " ON EMPTY" : " ON ERROR");
  }
}

void Printer::PutJsonColumn(const JsonCall& column) {
  const bool is_nested = column.form == JsonForm::kTable;
  Put(is_nested ? "NESTED" : QuoteIdentifier(column.name) + " ");
  if (column.form == JsonForm::kOrdinality) return Put("FOR ORDINALITY");
  if (column.returning != nullptr) Print(*column.returning);
  if (column.returns_format) Put(" FORMAT JSON");
  if (column.form == JsonForm::kExists) Put(" EXISTS");
  if (column.path != nullptr) {
    Put(" PATH ");
    Print(*column.path);
  }
  if (is_nested && !column.name.empty()) Put(" AS " + QuoteIdentifier(column.name));
  PutJsonClauses(column);
}

void Printer::PutJsonConstructor(const JsonCall& json) {
  const bool is_object = json.form == JsonForm::kObject || json.form == JsonForm::kObjectAggregate;
  const bool is_array = json.form == JsonForm::kArray || json.form == JsonForm::kArrayAggregate;
  const FunctionCall* const aggregate = AggregateOf(json);
  const ExprList& args = aggregate != nullptr ? aggregate->args : json.args;
  for (size_t i = 0; i < args.size(); ++i) {
    if (i > 0) Put(is_object && i % 2 == 1 ? " : " : ", ");
    Print(*args[i]);
  }
  if (aggregate != nullptr && !aggregate->order_by.empty()) {
    Put(" ORDER BY ");
    Separated(aggregate->order_by, [this](const SortItem& item) { PutSort(item); });
  }
  if (is_object && json.absent_on_null) Put(" ABSENT ON NULL");
  if (is_array && !json.absent_on_null) Put(" NULL ON NULL");
  if (json.unique_keys) Put(" WITH UNIQUE KEYS");
}

void Printer::PutJson(const JsonCall& json) {
  if (json.form == JsonForm::kArrayOfQuery) return Print(*json.args[0]);
  if (json.form == JsonForm::kFormatted) {
    Print(*json.args[0]);
    return Put(" FORMAT JSON");
  }
  if (json.form == JsonForm::kIsJson) {
    constexpr std::string_view kItems[] = {"", " OBJECT", " ARRAY", " SCALAR"};
    Put("(");
    PutOperand(*json.args[0], json);
    Put(" IS JSON");
    Put(kItems[static_cast<size_t>(json.item)]);
    return Put(json.unique_keys ? " WITH UNIQUE KEYS)" : ")");
  }
  Put(AsciiUpper(KeywordOf(json.form)) + "(");
  PutJsonConstructor(json);
  if (json.path != nullptr) {
    Put(", ");
    Print(*json.path);
  }
  if (!json.name.empty()) Put(" AS " + QuoteIdentifier(json.name));
  if (!json.passing.empty()) Put(" PASSING ");
  PutLabeled(json.passing);
  if (json.returning != nullptr) {
    Put(" RETURNING ");
    Print(*json.returning);
  }
  if (json.returns_format) Put(" FORMAT JSON");
  PutJsonClauses(json);
  Put(")");
  if (const FunctionCall* aggregate = AggregateOf(json)) PutFilterAndWindow(*aggregate);
}

}  // namespace helios::sql

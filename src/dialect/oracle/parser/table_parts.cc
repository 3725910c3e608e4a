#include "dialect/oracle/parser/table_parts.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <optional>
#include <utility>

#include "common/catalog/index_methods.h"
#include "common/types/text.h"
#include "dialect/common/system_views/catalog_queries.h"
#include "dialect/oracle/parser/readers.h"
#include "dialect/oracle/parser/types.h"
#include "query/sql/deparse/deparse.h"

namespace helios::sql::dialect::oracle {
namespace {

using warehouse::TakeWords;

bool TakeAnyOf(Parser& parser, std::initializer_list<std::string_view> words) {
  return std::ranges::any_of(words, [&parser](std::string_view word) { return parser.Take(word); });
}

// LOB (a) STORE AS SECUREFILE name (…), behind its first word.
void SkipLobStorage(Parser& parser) {
  warehouse::SkipParentheses(parser);
  parser.Expect("store");
  parser.Expect(Word::kAs);
  TakeAnyOf(parser, {"securefile", "basicfile"});
  if (parser.Is(TokenKind::kName) ||
      (parser.IsName() && parser.IsAhead(Word::kLeftParen) && !parser.Is("lob"))) {
    parser.Advance();
  }
  if (parser.Is(Word::kLeftParen)) warehouse::SkipParentheses(parser);
}

// Oracle's bounds have 28 digits. No sequence gets that far, so they become those of a bigint.
int64_t ReadSequenceBound(Parser& parser) {
  const bool is_negative = parser.Take(Word::kMinus);
  const std::string_view digits = parser.token().text;
  int64_t bound = INT64_MAX;
  if (!parser.Is(TokenKind::kInteger)) parser.Fail();
  std::from_chars(digits.data(), digits.data() + digits.size(), bound);
  parser.Advance();
  return is_negative ? -bound : bound;
}

// DEFERRABLE, USING INDEX, ENABLE and the like.
std::string ReadConstraintState(Parser& parser, bool may_skip_rows) {
  std::string text;
  while (true) {
    if (parser.Take("deferrable")) {
      text += " DEFERRABLE";
    } else if (TakeWords(parser, "initially", "deferred")) {
      text += " INITIALLY DEFERRED";
    } else if (parser.Take(Word::kUsing, Word::kIndex)) {
      SkipStorageOptions(parser);
      const bool ends = parser.Is(Word::kEnable) || parser.Is(Word::kComma) ||
                        parser.Is(Word::kRightParen) || warehouse::AtStatementEnd(parser);
      if (!ends) parser.Refuse("USING INDEX with an index of its own");
    } else if (parser.Is(Word::kDisable) || (parser.Is("novalidate") && !may_skip_rows)) {
      warehouse::RefuseWord(parser, "this constraint with");
    } else if (parser.Take("novalidate")) {
      text += " NOT VALID";
    } else if (!TakeWords(parser, "not", "deferrable") &&
               !TakeWords(parser, "initially", "immediate") &&
               !TakeAnyOf(parser, {"enable", "validate", "rely", "norely"})) {
      return text;
    }
  }
}

// Behind CONSTRAINT and its name. Empty: no key and no check is here.
std::string ReadConstraintBody(Parser& parser, bool is_of_table) {
  std::string text;
  const bool is_primary = parser.Take(Word::kPrimary, Word::kKey);
  if (is_primary || parser.Take(Word::kUnique)) {
    const ast::NameList columns = parser.ReadOptionalNameList();
    text = is_primary ? " PRIMARY KEY" : " UNIQUE";
    if (!columns.empty()) text += " (" + ListOf(columns, QuoteIdentifier) + ")";
    if (!is_primary) text += UniqueKeyOptions(columns.size());
    return text + ReadConstraintState(parser, /*may_skip_rows=*/false);
  }
  if (parser.Is(Word::kCheck) && parser.IsAhead(Word::kLeftParen)) {
    parser.Advance();
    text = " CHECK " + TextOfExpr(parser, *ReadExpr(parser, power::kOperand));
    return text + ReadConstraintState(parser, is_of_table);
  }
  if (is_of_table) {
    if (!parser.Take(Word::kForeign, Word::kKey)) return "";
    text = " FOREIGN KEY" + ReadColumnListText(parser);
  } else if (!parser.Is(Word::kReferences)) {
    return "";
  }
  parser.Expect(Word::kReferences);
  text += " REFERENCES " + QuoteQualifiedName(parser.ReadNames());
  text += ReadColumnListText(parser);
  if (parser.Take(Word::kOn, Word::kDelete)) {
    const bool cascades = parser.Take(Word::kCascade);
    if (!cascades) parser.Expect(Word::kSet, Word::kNull);
    text += cascades ? " ON DELETE CASCADE" : " ON DELETE SET NULL";
  }
  return text + ReadConstraintState(parser, is_of_table);
}

std::string ReadConstraintName(Parser& parser) {
  return parser.Take(Word::kConstraint) ? " CONSTRAINT " + QuoteIdentifier(parser.ReadName()) : "";
}

// What may follow the name and the type of a column, each part in PostgreSQL's words.
struct ColumnClauses {
  std::optional<DataType> type;
  std::string fallback;   // Of DEFAULT.
  std::string generated;  // An identity or a computed column.
  std::optional<bool> is_nullable;
  bool replaces_null = false;
  std::vector<std::string> constraints;
};

bool TakeOnNull(Parser& parser, ColumnClauses* column) {
  if (!parser.Take(Word::kOn, Word::kNull)) return false;
  column->replaces_null = true;
  column->is_nullable = false;
  return true;
}

// Stored text follows PostgreSQL's rules, so Oracle's conversions are written out.
std::string ReadDefaultValue(Parser& parser, const std::optional<DataType>& type) {
  ast::ExprPtr value = ReadExpr(parser, power::kTerm);
  const auto* const literal = ast::TryAs<ast::Constant>(value.get());
  const bool is_text = literal != nullptr && literal->constant_kind == ast::ConstantKind::kString;
  const auto is = [&type](std::string_view name) {
    return type.has_value() && type->text.find(name) != std::string::npos;
  };
  const bool is_converted =
      is("char") ? literal == nullptr : is_text && (is("time") || is("bytea"));
  if (is_converted) {
    value = MakeFormula("_convert", -1, std::move(value),
                        warehouse::MakeExpression(parser, "NULL::" + type->text));
  }
  return TextOfExpr(parser, *value);
}

// At GENERATED or AS.
void ReadGeneration(Parser& parser, ColumnClauses* column) {
  const bool is_default = parser.Take(Word::kGenerated) && parser.Take(Word::kBy, Word::kDefault);
  if (is_default) {
    TakeOnNull(parser, column);
  } else {
    parser.Take(Word::kAlways);
  }
  parser.Expect(Word::kAs);
  if (!parser.Take("identity")) {
    const std::string value = TextOfExpr(parser, *ReadExpr(parser, power::kOperand));
    parser.Take(Word::kVirtual);
    column->generated = " GENERATED ALWAYS AS " + value + " STORED";
    return;
  }
  const bool has_parentheses = parser.Take(Word::kLeftParen);
  const std::string options = ReadSequenceOptions(parser);
  if (has_parentheses) parser.Expect(Word::kRightParen);
  column->generated =
      fmt::format(" GENERATED {} AS IDENTITY{}", is_default ? "BY DEFAULT" : "ALWAYS",
                  options.empty() ? "" : " (" + options + ")");
}

bool BeginsColumnType(const Parser& parser) {
  constexpr Word kOthers[] = {Word::kDefault, Word::kNot,       Word::kNull,  Word::kConstraint,
                              Word::kPrimary, Word::kUnique,    Word::kCheck, Word::kReferences,
                              Word::kAs,      Word::kGenerated, Word::kDrop};
  return parser.Is(TokenKind::kWord) && std::ranges::count(kOthers, parser.token().word) == 0;
}

ColumnClauses ReadColumnClauses(Parser& parser) {
  ColumnClauses column;
  if (BeginsColumnType(parser)) column.type = ReadDataType(parser, /*needs_length=*/true);
  while (true) {
    if (parser.Take(Word::kDefault)) {
      TakeOnNull(parser, &column);
      column.fallback = ReadDefaultValue(parser, column.type);
    } else if (parser.Is(Word::kGenerated) || parser.Is(Word::kAs)) {
      ReadGeneration(parser, &column);
    } else if (parser.Is(Word::kInvisible) || parser.Is("encrypt") || parser.Is(Word::kDrop) ||
               (parser.Is(Word::kCollate) && !TakeWords(parser, "collate", "using_nls_comp"))) {
      warehouse::RefuseWord(parser, "a column with");
    } else if (const std::string name = ReadConstraintName(parser);
               parser.Is(Word::kNull) || parser.Is(Word::kNot)) {
      column.is_nullable = !parser.Take(Word::kNot);
      parser.Expect(Word::kNull);
      if (!ReadConstraintState(parser, /*may_skip_rows=*/false).empty()) {
        parser.Refuse("a deferred NOT NULL");
      }
    } else if (const std::string body = ReadConstraintBody(parser, /*is_of_table=*/false);
               !body.empty()) {
      column.constraints.push_back(name + body);
    } else {
      if (!name.empty()) parser.Fail();
      return column;
    }
  }
}

void NoteDeclaredType(const std::string& name, const ColumnClauses& column, ColumnNotes* notes) {
  std::string declared = column.type.has_value() ? column.type->declared : "";
  if (column.replaces_null) declared += (declared.empty() ? "" : " ") + std::string(kOnNullMark);
  if (!declared.empty()) notes->push_back({name, std::move(declared), std::nullopt});
}

// A constraint of a column as one of its table.
std::string ConstraintOfTable(std::string text, const std::string& column) {
  // The name of the constraint may hold any words, but is in quotes then.
  const size_t begin = text.starts_with(" CONSTRAINT \"") ? text.find("\" ", 13) : 0;
  size_t first = std::string::npos;
  for (const std::string_view word : {" PRIMARY KEY", " UNIQUE", " REFERENCES ", " CHECK "}) {
    first = std::min(first, text.find(word, begin));
  }
  if (first == std::string::npos) return text;
  const std::string_view rest = std::string_view(text).substr(first);
  if (rest.starts_with(" REFERENCES")) return text.insert(first, " FOREIGN KEY (" + column + ")");
  if (rest.starts_with(" CHECK")) return text;
  return text.insert(first + (rest.starts_with(" UNIQUE") ? 7 : 12), " (" + column + ")");
}

}  // namespace

std::string ReadColumnListText(Parser& parser) {
  if (!parser.Is(Word::kLeftParen)) return "";
  return " (" + ListOf(parser.ReadNameList(), QuoteIdentifier) + ")";
}

std::string UniqueKeyOptions(size_t column_count) {
  return column_count > 1 ? fmt::format(" WITH ({} = off)", catalog::kPartialNullsDistinctOption)
                          : "";
}

std::string TextOfExpr(const Parser& parser, const ast::Expr& expr) {
  return parser.has_failed() ? "" : "(" + Deparse(expr) + ")";
}

void SkipStorageOptions(Parser& parser) {
  while (true) {
    if (parser.Take(Word::kTablespace) || TakeWords(parser, "segment", "creation") ||
        TakeWords(parser, "compress", "for")) {
      parser.ReadLabel();
    } else if (TakeAnyOf(parser, {"pctfree", "pctused", "initrans", "maxtrans", "pctthreshold",
                                  "parallel", "compress"})) {
      if (parser.Is(TokenKind::kInteger) || parser.Is("basic")) parser.Advance();
    } else if (parser.Take(Word::kStorage)) {
      warehouse::SkipParentheses(parser);
    } else if (parser.Take("lob")) {
      SkipLobStorage(parser);
    } else if (TakeWords(parser, "enable", "row") || TakeWords(parser, "disable", "row")) {
      parser.Expect("movement");
    } else if (!TakeWords(parser, "organization", "heap") &&
               !TakeWords(parser, "organization", "index") &&
               !TakeWords(parser, "compute", "statistics") &&
               !TakeAnyOf(parser, {"logging", "nologging", "nocompress", "cache", "nocache",
                                   "noparallel", "monitoring", "online", "reverse", "visible"})) {
      return;
    }
  }
}

std::string ReadSequenceOptions(Parser& parser) {
  std::string text;
  while (true) {
    if (parser.Take("restart")) {
      text += " RESTART";
      if (TakeWords(parser, "start", "with")) text += fmt::format(" {}", ReadSequenceBound(parser));
    } else if (TakeWords(parser, "start", "with")) {
      text += fmt::format(" START {}", warehouse::ReadSignedNumber(parser));
    } else if (TakeWords(parser, "increment", "by")) {
      text += fmt::format(" INCREMENT {}", warehouse::ReadSignedNumber(parser));
    } else if (parser.Is("minvalue") || parser.Is("maxvalue")) {
      text += " " + parser.ReadLabel();
      text += fmt::format(" {}", ReadSequenceBound(parser));
    } else if (parser.Is("nominvalue") || parser.Is("nomaxvalue") || parser.Is("nocycle")) {
      text += " NO " + parser.ReadLabel().substr(2);
    } else if (parser.Take("cycle")) {
      text += " CYCLE";
    } else if (parser.Take(Word::kCache)) {
      // Oracle's sessions share their cache. A cache for each would give numbers out of order.
      parser.ReadWholeNumber();
    } else if (!TakeAnyOf(parser, {"nocache", "order", "noorder", "nokeep", "noscale", "global"})) {
      return text;
    }
  }
}

std::string ReadTableElement(Parser& parser, ColumnNotes* notes) {
  const std::string constraint_name = ReadConstraintName(parser);
  const std::string constraint = ReadConstraintBody(parser, /*is_of_table=*/true);
  if (!constraint.empty()) return constraint_name + constraint;
  if (!constraint_name.empty()) parser.Fail();
  const int location = parser.location();
  const std::string name = parser.ReadName();
  const ColumnClauses column = ReadColumnClauses(parser);
  if (!column.type.has_value()) {
    parser.Refuse("a column without a type", location);
    return "";
  }
  NoteDeclaredType(name, column, notes);
  std::string text =
      fmt::format("{} {}{}", QuoteIdentifier(name), column.type->text, column.generated);
  if (!column.fallback.empty()) text += " DEFAULT " + column.fallback;
  if (!column.is_nullable.value_or(true)) text += " NOT NULL";
  for (const std::string& one : column.constraints) text += one;
  return text;
}

void ReadModifiedColumn(Parser& parser, std::vector<std::string>* commands, ColumnNotes* notes) {
  const int location = parser.location();
  const std::string name = parser.ReadName(), quoted = QuoteIdentifier(name);
  const ColumnClauses column = ReadColumnClauses(parser);
  if (!column.generated.empty()) parser.Refuse("MODIFY with GENERATED", location);
  if (column.replaces_null && !column.type.has_value()) {
    parser.Refuse("MODIFY with DEFAULT ON NULL and without the type", location);
  }
  NoteDeclaredType(name, column, notes);
  const auto add = [&](const std::string& change) {
    commands->push_back(fmt::format("ALTER {} {}", quoted, change));
  };
  if (column.type.has_value()) {
    // A text that is too long fails by itself. Other values must not be rounded.
    const std::string& type = column.type->text;
    const bool is_text = type.find("char") != std::string::npos || type.ends_with("text");
    add(is_text ? "TYPE " + type
                : fmt::format("TYPE {0} USING pg_oracle._unchanged({1}, NULL::{0})", type, quoted));
  }
  if (!column.fallback.empty()) add("SET DEFAULT " + column.fallback);
  if (column.is_nullable.has_value()) add(*column.is_nullable ? "DROP NOT NULL" : "SET NOT NULL");
  for (const std::string& one : column.constraints) {
    commands->push_back("ADD" + ConstraintOfTable(one, quoted));
  }
}

}  // namespace helios::sql::dialect::oracle

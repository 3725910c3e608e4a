#include "dialect/oracle/parser/table_parts.h"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <iterator>
#include <optional>
#include <utility>

#include "common/catalog/index_methods.h"
#include "dialect/common/parser/statement_nodes.h"
#include "dialect/common/system_views/catalog_queries.h"
#include "dialect/oracle/parser/readers.h"
#include "dialect/oracle/parser/types.h"
#include "query/sql/parser/parser.h"

namespace helios::sql::dialect::oracle {
namespace {

using ast::AlterAction;
using ast::ConstraintKind;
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
void ReadConstraintState(Parser& parser, bool may_skip_rows, ast::Constraint* constraint) {
  const bool may_be_off = constraint->constraint == ast::ConstraintKind::kCheck ||
                          constraint->constraint == ast::ConstraintKind::kForeignKey;
  while (true) {
    if (parser.Take("deferrable")) {
      constraint->deferrable = true;
    } else if (TakeWords(parser, "initially", "deferred")) {
      constraint->deferrable = constraint->initially_deferred = true;
    } else if (parser.Take(Word::kUsing, Word::kIndex)) {
      SkipStorageOptions(parser);
      const bool ends = parser.Is(Word::kEnable) || parser.Is(Word::kComma) ||
                        parser.Is(Word::kRightParen) || warehouse::AtStatementEnd(parser);
      if (!ends) parser.Refuse("USING INDEX with an index of its own");
    } else if (may_be_off && parser.Take(Word::kDisable)) {
      if (parser.Is("validate")) parser.Refuse("DISABLE VALIDATE");
      parser.Take("novalidate");
      constraint->not_enforced = true;
    } else if (parser.Is(Word::kDisable) || (parser.Is("novalidate") && !may_skip_rows)) {
      warehouse::RefuseWord(parser, "this constraint with");
    } else if (parser.Take("novalidate")) {
      constraint->not_valid = true;
    } else if (!TakeWords(parser, "not", "deferrable") &&
               !TakeWords(parser, "initially", "immediate") &&
               !TakeAnyOf(parser, {"enable", "validate", "rely", "norely"})) {
      return;
    }
  }
}

void ReadReferences(Parser& parser, ast::Constraint* key) {
  parser.Expect(Word::kReferences);
  key->constraint = ConstraintKind::kForeignKey;
  key->referenced = parser.ReadRelation();
  key->referenced_columns = parser.ReadOptionalNameList();
  if (!parser.Take(Word::kOn, Word::kDelete)) return;
  const bool cascades = parser.Take(Word::kCascade);
  if (!cascades) parser.Expect(Word::kSet, Word::kNull);
  key->on_delete = cascades ? ast::ForeignKeyAction::kCascade : ast::ForeignKeyAction::kSetNull;
}

// Behind CONSTRAINT and its name. Nothing: no key and no check is here.
std::optional<ast::Constraint> ReadConstraintBody(Parser& parser, const std::string& name,
                                                  bool is_of_table) {
  ast::Constraint constraint{.name = name, .location = parser.location()};
  const bool is_primary = parser.Take(Word::kPrimary, Word::kKey);
  const bool is_key = is_primary || parser.Take(Word::kUnique);
  if (is_key) {
    constraint.constraint = is_primary ? ConstraintKind::kPrimaryKey : ConstraintKind::kUnique;
    if (is_of_table) constraint.columns = parser.ReadNameList();
    if (!is_primary) constraint.options = UniqueKeyOptions(constraint.columns.size());
  } else if (parser.Is(Word::kCheck) && parser.IsAhead(Word::kLeftParen)) {
    parser.Advance();
    constraint.constraint = ConstraintKind::kCheck;
    constraint.expr = WithRulesOf(kFormulaSchema, ReadExpr(parser, power::kOperand));
  } else if (is_of_table ? parser.Take(Word::kForeign, Word::kKey) : parser.Is(Word::kReferences)) {
    if (is_of_table) constraint.columns = parser.ReadNameList();
    ReadReferences(parser, &constraint);
  } else {
    if (!name.empty()) parser.Fail();
    return std::nullopt;
  }
  ReadConstraintState(parser, /*may_skip_rows=*/is_of_table && !is_key, &constraint);
  if (constraint.expr != nullptr && constraint.deferrable) parser.Refuse("a deferred CHECK");
  return constraint;
}

std::string ReadConstraintName(Parser& parser) {
  return parser.Take(Word::kConstraint) ? parser.ReadName() : "";
}

// What may follow the name of a column.
struct ColumnClauses {
  std::optional<DataType> type;
  ast::ExprPtr fallback;                     // Of DEFAULT.
  std::optional<ast::Constraint> generated;  // An identity or a computed column.
  std::optional<bool> is_nullable;
  bool replaces_null = false;
  std::vector<ast::Constraint> constraints;
};

bool TakeOnNull(Parser& parser, ColumnClauses* column) {
  if (!parser.Take(Word::kOn, Word::kNull)) return false;
  column->replaces_null = true;
  column->is_nullable = false;
  return true;
}

// Stored text follows PostgreSQL's rules, so Oracle's conversions are written out.
ast::ExprPtr ReadDefaultValue(Parser& parser, const std::optional<DataType>& type) {
  ast::ExprPtr value = ReadExpr(parser, power::kTerm);
  const auto* const literal = ast::TryAs<ast::Constant>(value.get());
  const bool is_text = literal != nullptr && literal->constant_kind == ast::ConstantKind::kString;
  const auto is = [&type](std::string_view name) {
    return type.has_value() && type->text.find(name) != std::string::npos;
  };
  const bool is_converted =
      is("char") ? literal == nullptr : is_text && (is("time") || is("bytea"));
  if (is_converted && type->declared == kWholeSeconds) {
    value = MakeFormula("_whole_seconds", -1, std::move(value));
  } else if (is_converted) {
    value = MakeFormula("_convert", -1, std::move(value),
                        warehouse::MakeExpression(parser, "NULL::" + type->text));
  }
  return value;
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
    column->generated = {.constraint = ConstraintKind::kGenerated,
                         .expr = WithRulesOf(kFormulaSchema, ReadExpr(parser, power::kOperand))};
    parser.Take(Word::kVirtual);
    return;
  }
  const bool has_parentheses = parser.Take(Word::kLeftParen);
  column->generated = {.constraint = ConstraintKind::kIdentity,
                       .identity_always = !is_default,
                       .options = ReadSequenceOptions(parser)};
  if (has_parentheses) parser.Expect(Word::kRightParen);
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
      ast::Constraint state;
      ReadConstraintState(parser, /*may_skip_rows=*/false, &state);
      if (state.deferrable) parser.Refuse("a deferred NOT NULL");
    } else if (auto constraint = ReadConstraintBody(parser, name, /*is_of_table=*/false)) {
      column.constraints.push_back(std::move(*constraint));
    } else {
      return column;
    }
  }
}

void NoteDeclaredType(const std::string& name, const ColumnClauses& column, ColumnNotes* notes) {
  std::string declared = column.type.has_value() ? column.type->declared : "";
  if (column.replaces_null) declared += (declared.empty() ? "" : " ") + std::string(kOnNullMark);
  if (!declared.empty()) notes->push_back({name, std::move(declared), std::nullopt});
}

std::unique_ptr<ast::ColumnDefinition> MakeDefinition(Parser& parser, const DataType& type) {
  auto column = std::make_unique<ast::ColumnDefinition>();
  Result<ast::TypeName> name = ParseTypeName(type.text);
  if (!name.ok()) parser.Fail(name.status());
  column->type = std::make_unique<ast::TypeName>(name.ok() ? std::move(*name) : ast::TypeName());
  return column;
}

ast::AlterCommand Adding(ast::Constraint constraint) {
  return {.action = AlterAction::kAddConstraint,
          .constraint = std::make_unique<ast::Constraint>(std::move(constraint))};
}

}  // namespace

std::vector<ast::Option> UniqueKeyOptions(size_t column_count) {
  if (column_count <= 1) return {};
  return {MakeOption(std::string(catalog::kPartialNullsDistinctOption), "off")};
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

std::vector<ast::Option> ReadSequenceOptions(Parser& parser) {
  std::vector<ast::Option> options;
  while (true) {
    if (parser.Take("restart")) {
      options.push_back(TakeWords(parser, "start", "with")
                            ? MakeNumberOption("restart", ReadSequenceBound(parser))
                            : ast::Option{.name = "restart"});
    } else if (TakeWords(parser, "start", "with")) {
      options.push_back(MakeNumberOption("start", warehouse::ReadSignedNumber(parser)));
    } else if (TakeWords(parser, "increment", "by")) {
      options.push_back(MakeNumberOption("increment", warehouse::ReadSignedNumber(parser)));
    } else if (parser.Is("minvalue") || parser.Is("maxvalue")) {
      std::string name = parser.ReadLabel();
      options.push_back(MakeNumberOption(std::move(name), ReadSequenceBound(parser)));
    } else if (parser.Is("nominvalue") || parser.Is("nomaxvalue")) {
      options.push_back({.name = parser.ReadLabel().substr(2)});
    } else if (parser.Is("cycle") || parser.Is("nocycle")) {
      options.push_back(MakeFlagOption("cycle", parser.ReadLabel() == "cycle"));
    } else if (parser.Take(Word::kCache)) {
      // Oracle's sessions share their cache. A cache for each would give numbers out of order.
      parser.ReadWholeNumber();
    } else if (!TakeAnyOf(parser, {"nocache", "order", "noorder", "nokeep", "noscale", "global"})) {
      return options;
    }
  }
}

ast::AlterCommand ReadTableElement(Parser& parser, ColumnNotes* notes) {
  const std::string constraint_name = ReadConstraintName(parser);
  if (auto constraint = ReadConstraintBody(parser, constraint_name, /*is_of_table=*/true)) {
    return Adding(std::move(*constraint));
  }
  const int location = parser.location();
  const std::string name = parser.ReadName();
  ColumnClauses clauses = ReadColumnClauses(parser);
  if (!clauses.type.has_value()) parser.Refuse("a column without a type", location);
  NoteDeclaredType(name, clauses, notes);
  auto column = MakeDefinition(parser, clauses.type.value_or(DataType{"text"}));
  column->name = name;
  column->location = location;
  std::vector<ast::Constraint>& constraints = column->constraints;
  if (clauses.generated.has_value()) constraints.push_back(std::move(*clauses.generated));
  if (clauses.fallback != nullptr) {
    constraints.push_back(
        {.constraint = ConstraintKind::kDefault, .expr = std::move(clauses.fallback)});
  }
  if (!clauses.is_nullable.value_or(true)) {
    constraints.push_back({.constraint = ConstraintKind::kNotNull});
  }
  std::ranges::move(clauses.constraints, std::back_inserter(constraints));
  return {.action = AlterAction::kAddColumn, .column = std::move(column)};
}

void ReadModifiedColumn(Parser& parser, std::vector<ast::AlterCommand>* commands,
                        ColumnNotes* notes) {
  const int location = parser.location();
  const std::string name = parser.ReadName();
  ColumnClauses column = ReadColumnClauses(parser);
  if (column.generated.has_value()) parser.Refuse("MODIFY with GENERATED", location);
  if (column.replaces_null && !column.type.has_value()) {
    parser.Refuse("MODIFY with DEFAULT ON NULL and without the type", location);
  }
  NoteDeclaredType(name, column, notes);
  const auto add = [&](AlterAction action) -> ast::AlterCommand& {
    return commands->emplace_back(ast::AlterCommand{.action = action, .name = name});
  };
  if (column.type.has_value()) {
    ast::AlterCommand& change = add(AlterAction::kAlterType);
    change.column = MakeDefinition(parser, *column.type);
    // A text that is too long fails by itself. Other values must not be rounded.
    const std::string& type = column.type->text;
    if (!type.contains("char") && !type.ends_with("text")) {
      change.expr = MakeFormula("_unchanged", location, MakeColumn({name}, location),
                                warehouse::MakeExpression(parser, "NULL::" + type));
    }
  }
  if (column.fallback != nullptr) add(AlterAction::kSetDefault).expr = std::move(column.fallback);
  if (column.is_nullable.has_value()) {
    add(*column.is_nullable ? AlterAction::kDropNotNull : AlterAction::kSetNotNull);
  }
  for (ast::Constraint& constraint : column.constraints) {
    if (constraint.constraint != ConstraintKind::kCheck) constraint.columns = {name};
    commands->push_back(Adding(std::move(constraint)));
  }
}

}  // namespace helios::sql::dialect::oracle

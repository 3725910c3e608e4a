// Definitions of columns, and constraints.
#include <algorithm>
#include <limits>

#include "common/base/ascii.h"
#include "common/types/text.h"
#include "dialect/common/parser/expressions.h"
#include "dialect/common/parser/statement_nodes.h"
#include "dialect/common/statements/definitions.h"
#include "query/sql/deparse/deparse.h"
#include "query/sql/stored/warehouse_tables.h"

namespace helios::sql::dialect::warehouse {

namespace {

using ast::ConstraintKind;

// What a key would do if it were enforced, and what an optimizer may take from it.
bool SkipKeyProperty(Parser& parser) {
  if (parser.Take(Word::kOn)) {
    if (!parser.Take(Word::kUpdate)) parser.Expect(Word::kDelete);
    if (!parser.Take(Word::kSet)) parser.Take(Word::kNo);
  } else if (!parser.Take("match") && !parser.Take("initially")) {
    constexpr std::string_view kWords[] = {"deferrable", "enable", "disable", "validate",
                                           "novalidate", "rely",   "norely"};
    if (parser.Is("enforced")) parser.Refuse("a key that is ENFORCED");
    return TakeWords(parser, "not", "enforced") || TakeWords(parser, "not", "deferrable") ||
           std::ranges::any_of(kWords, [&](std::string_view word) { return parser.Take(word); });
  }
  parser.ReadLabel();
  return true;
}

// `column`: the one that it stands behind; null: it names its columns. False: none is here.
bool ReadKeyOrCheck(Parser& parser, const System& system, const std::string* column,
                    TableParts* parts) {
  DeclaredKey key;
  const bool is_named = parser.Take(Word::kConstraint);
  if (is_named) key.name = ReadDatabaseName(parser, system);
  if (parser.Is(Word::kCheck) && parser.IsAhead(Word::kLeftParen)) {
    ast::Constraint& check = parts->checks.emplace_back();
    check.constraint = ConstraintKind::kCheck;
    check.name = std::move(key.name);
    parser.Expect(Word::kCheck, Word::kLeftParen);
    check.expr = WithRulesOf(system.rules_schema, ReadExpr(parser));
    parser.Expect(Word::kRightParen);
    parser.Take("enforced");
    return true;
  }
  if (parser.Take(Word::kPrimary, Word::kKey)) {
    key.kind = "PRIMARY KEY";
  } else if (parser.Take(Word::kForeign, Word::kKey) ||
             (column != nullptr && parser.Is(Word::kReferences))) {
    key.kind = "FOREIGN KEY";
  } else if (parser.Take(Word::kUnique)) {
    key.kind = "UNIQUE";
  } else {
    if (is_named) parser.Fail();
    return false;
  }
  key.columns = column != nullptr ? ast::NameList{*column} : parser.ReadNameList();
  if (key.kind == "FOREIGN KEY") {
    parser.Expect(Word::kReferences);
    key.parent = ReadObjectName(parser, system);
    key.parent_columns = parser.ReadOptionalNameList();
  }
  while (SkipKeyProperty(parser)) {
  }
  parts->keys.push_back(std::move(key));
  return true;
}

// Behind IDENTITY or AUTOINCREMENT.
void ReadIdentity(Parser& parser, bool is_always, ast::ColumnDefinition* column) {
  Numbering numbering;
  const bool has_parenthesis = parser.Take(Word::kLeftParen);
  if (has_parenthesis && !parser.Is(TokenKind::kWord)) {
    numbering.start = ReadSignedNumber(parser);
    parser.Expect(Word::kComma);
    numbering.increment = ReadSignedNumber(parser);
    parser.Expect(Word::kRightParen);
    if (!parser.Take(Word::kOrder)) parser.Take("noorder");
  } else {
    while (ReadNumberingOption(parser, &numbering)) {
    }
    if (has_parenthesis) parser.Expect(Word::kRightParen);
  }
  ast::Constraint& identity = column->constraints.emplace_back();
  identity.constraint = ConstraintKind::kIdentity;
  identity.identity_always = is_always;
  identity.options = OptionsOf(numbering);
  if (column->type != nullptr && column->type->names.back() == "numeric") {
    *column->type = MakeType("int8", column->location);
  }
}

void AddColumnConstraint(ConstraintKind kind, ast::ExprPtr expr, ast::ColumnDefinition* column) {
  column->constraints.emplace_back().constraint = kind;
  column->constraints.back().expr = std::move(expr);
}

// Where the column's values come from. False: nothing of that is here.
bool ReadValueSource(Parser& parser, const System& system, ast::ColumnDefinition* column) {
  if (parser.Take(Word::kDefault)) {
    // Not so loosely that it takes the NOT of NOT NULL.
    AddColumnConstraint(ConstraintKind::kDefault, ReadExpr(parser, power::kTerm), column);
    return true;
  }
  if (parser.Take("autoincrement") || parser.Take("identity")) {
    ReadIdentity(parser, /*is_always=*/false, column);
    return true;
  }
  bool is_always = true;
  if (parser.Take("generated")) {
    is_always = !parser.Take(Word::kBy, Word::kDefault);
    if (is_always) parser.Expect("always");
    parser.Expect(Word::kAs);
  } else if (!parser.Take(Word::kAs)) {
    return false;
  }
  if (parser.Take("identity")) {
    ReadIdentity(parser, is_always, column);
  } else {
    AddColumnConstraint(ConstraintKind::kGenerated,
                        WithRulesOf(system.rules_schema, ReadExpr(parser, power::kTerm)), column);
  }
  return true;
}

// As PostgreSQL names keys, within the 63 bytes of a name.
std::string NameKey(const DeclaredKey& key, const std::string& table) {
  constexpr size_t kStemBytesMax = 56;
  std::string stem = table;
  for (const std::string& column : key.columns) {
    if (!key.is_primary()) stem += "_" + column;
  }
  if (stem.size() > kStemBytesMax) stem = fmt::format("key_{:x}", std::hash<std::string>()(stem));
  return stem + (key.is_primary() ? "_pkey" : key.kind == "UNIQUE" ? "_key" : "_fkey");
}

}  // namespace

void ReadColumn(Parser& parser, const System& system, TableParts* parts) {
  ast::ColumnDefinition column;
  column.location = parser.location();
  column.name = parser.ReadName();
  ColumnNote note{column.name, "", std::nullopt};
  if (!parser.Is(Word::kComma) && !parser.Is(Word::kRightParen) && !parser.Is(Word::kComment)) {
    ColumnType type = system.read_type(parser);
    column.type = std::make_unique<ast::TypeName>(std::move(type.type));
    note.declared_type = std::move(type.declared);
  }
  while (true) {
    if (parser.Take(Word::kNot, Word::kNull)) {
      AddColumnConstraint(ConstraintKind::kNotNull, nullptr, &column);
    } else if (parser.Take(Word::kComment)) {
      note.comment = ReadString(parser);
    } else if (parser.Is(Word::kCollate)) {
      column.collation = ReadColumnCollation(parser);
    } else if (!parser.Take(Word::kNull) && !ReadValueSource(parser, system, &column) &&
               !ReadKeyOrCheck(parser, system, &column.name, parts)) {
      break;
    }
  }
  parser.Take(Word::kWith);
  if (parser.Is(TokenKind::kWord)) {
    constexpr std::string_view kRefused[] = {"mask", "masking", "projection",
                                             "tag",  "first",   "after"};
    if (std::ranges::any_of(kRefused, [&](std::string_view word) { return parser.Is(word); })) {
      RefuseWord(parser, "a column with");
    }
  }
  parts->columns.push_back(std::move(column));
  parts->notes.push_back(std::move(note));
}

bool ReadTableConstraint(Parser& parser, const System& system, TableParts* parts) {
  // Else it is a column of that name.
  if (parser.Is(Word::kUnique) && !parser.IsAhead(Word::kLeftParen)) return false;
  return ReadKeyOrCheck(parser, system, nullptr, parts);
}

ast::NameList ReadColumnCollation(Parser& parser) {
  constexpr std::pair<std::string_view, std::string_view> kCollations[] = {
      {"", "C"},
      {"utf8", "C"},
      {"utf8_binary", "C"},
      {"en", "und-x-icu"},
      {"en-cs", "und-x-icu"},
      {"unicode", "und-x-icu"},
      {"en-ci", "utf8mb4_0900_as_ci"},
      {"unicode_ci", "utf8mb4_0900_as_ci"},
      {"en-ci-ai", "utf8mb4_0900_ai_ci"},
      {"unicode_ci_ai", "utf8mb4_0900_ai_ci"}};
  const int location = parser.location();
  if (!parser.Take(Word::kCollate)) return {};
  const std::string name = AsciiLower(parser.ReadText());
  for (const auto& [written, stored] : kCollations) {
    if (name == written) return {"pg_catalog", std::string(stored)};
  }
  parser.Refuse(fmt::format("the collation '{}'", name), location);
  return {};
}

ast::Constraint MakeKeyCheck(const DeclaredKey& key, const std::string& table) {
  auto row = Make<ast::Row>(-1);
  row->explicit_row = true;
  for (const std::string& column : key.columns) row->fields.push_back(MakeColumn({column}, -1));
  row->fields.push_back(MakeText(key.kind, -1));
  if (!key.parent.name.empty()) {
    row->fields.push_back(MakeText(key.parent.schema, -1));
    row->fields.push_back(MakeText(key.parent.name, -1));
    for (const std::string& column : key.parent_columns)
      row->fields.push_back(MakeText(column, -1));
  }
  auto test = Make<ast::NullTest>(-1);
  test->operand = std::move(row);
  ast::Constraint check;
  check.constraint = ConstraintKind::kCheck;
  check.name = key.name.empty() ? NameKey(key, table) : key.name;
  check.expr = MakeBoolean(ast::BooleanOp::kOr, MakeTruth(true, -1), std::move(test), -1);
  return check;
}

void AddNotes(const std::vector<ColumnNote>& notes, const ast::RelationName& table,
              Series* series) {
  auto types = Make<ast::AlterTableStatement>(table.location);
  types->relation = table;
  for (const ColumnNote& note : notes) {
    if (note.comment.has_value()) {
      ast::NameList names = NamesOf(table);
      names.push_back(note.column);
      series->Add(MakeComment(ast::ObjectType::kColumn, std::move(names), *note.comment, -1));
    }
    if (note.declared_type.empty()) continue;
    ast::AlterCommand& command = types->commands.emplace_back();
    command.action = ast::AlterAction::kSetColumnOptions;
    command.name = note.column;
    command.options.push_back(MakeOption(kDeclaredTypeOption, note.declared_type));
  }
  if (!types->commands.empty()) series->Add(std::move(types));
}

bool ReadNumberingOption(Parser& parser, Numbering* numbering) {
  const bool is_start = parser.Take(Word::kStart);
  // Numbers always come in their order here, which NOORDER allows too.
  if (!is_start && !parser.Take("increment")) {
    return parser.Take(Word::kOrder) || parser.Take("noorder");
  }
  parser.Take(is_start ? Word::kWith : Word::kBy);
  parser.Take(Word::kEquals);
  (is_start ? numbering->start : numbering->increment) = ReadSignedNumber(parser);
  return true;
}

std::vector<ast::Option> OptionsOf(const Numbering& numbering) {
  // PostgreSQL's numbers begin at 1, or at -1 if they fall.
  return {MakeNumberOption("start", numbering.start),
          MakeNumberOption("increment", numbering.increment),
          MakeNumberOption(numbering.increment < 0 ? "maxvalue" : "minvalue", numbering.start)};
}

}  // namespace helios::sql::dialect::warehouse

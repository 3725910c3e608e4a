// Keys, foreign keys and checks of CREATE TABLE and ALTER TABLE, and CREATE INDEX.
#include <algorithm>

#include "dialect/common/parser/statement_nodes.h"
#include "dialect/mysql/mysql.h"
#include "dialect/mysql/parser/definitions.h"
#include "dialect/mysql/parser/derived.h"
#include "dialect/mysql/parser/text_search.h"
#include "query/sql/ast/util.h"

namespace helios::sql::mysql {

namespace {

struct KeyPart {
  ast::IndexElement element;
  int64_t length = 0;  // Of the prefix that counts; 0: all of it.
};

// (a, b(10) DESC, (lower(c)))
std::vector<KeyPart> ReadParts(Parser& parser) {
  std::vector<KeyPart> parts;
  dialect::ReadListInParentheses(parser, [&] {
    KeyPart& part = parts.emplace_back();
    ast::IndexElement& element = part.element;
    if (parser.Is(Word::kLeftParen)) {
      element.expr = dialect::ReadExpr(parser, dialect::power::kOperand);
      TranslateValue(*element.expr);
      // These two say which column, and in which order.
      if (element.expr->kind != ast::ExprKind::kColumnRef &&
          element.expr->kind != ast::ExprKind::kCollate) {
        element.expr = dialect::WithRulesOf(kSchema, std::move(element.expr));
      }
    } else {
      element.column = parser.ReadName();
      if (parser.Take(Word::kLeftParen)) {
        part.length = parser.ReadWholeNumber();
        parser.Expect(Word::kRightParen);
      }
    }
    // NULL comes before all values.
    element.nulls = ast::NullsOrder::kFirst;
    if (parser.Take(Word::kDesc)) {
      element.direction = ast::SortDirection::kDescending;
      element.nulls = ast::NullsOrder::kLast;
    } else {
      parser.Take(Word::kAsc);
    }
  });
  return parts;
}

// Whether a constraint can say it, which names columns alone.
bool IsPlain(const std::vector<KeyPart>& parts) {
  return std::ranges::all_of(parts, [](const KeyPart& part) {
    return part.element.expr == nullptr && part.length == 0 &&
           part.element.direction == ast::SortDirection::kDefault;
  });
}

std::string FirstColumn(const std::vector<KeyPart>& parts) {
  return parts.empty() || parts[0].element.column.empty() ? "functional_index"
                                                          : parts[0].element.column;
}

// USING BTREE, in one of two places.
void TakeMethod(Parser& parser) {
  if (!parser.Take(Word::kUsing) && !parser.Take(Word::kType)) return;
  // HASH is what InnoDB reads as BTREE.
  if (!parser.Take(Word::kBtree)) parser.Expect(Word::kHash);
}

void ReadKeyOptions(Parser& parser) {
  while (true) {
    if (parser.Is(Word::kUsing)) {
      TakeMethod(parser);
    } else if (parser.Take(Word::kKeyBlockSize)) {
      parser.Take(Word::kEquals);
      parser.ReadWholeNumber();
    } else if (parser.Take(Word::kComment)) {
      parser.ReadText();
    } else if (parser.Take(Word::kWith, Word::kParser)) {
      parser.Refuse("WITH PARSER");
    } else if (!parser.Take(Word::kVisible)) {
      // An index that no query may use would only cost.
      if (parser.Is(Word::kInvisible)) parser.Refuse("INVISIBLE");
      return;
    }
  }
}

ast::StatementPtr MakeIndex(const ast::RelationName& table, const ast::LocalName& key,
                            bool is_unique, std::vector<KeyPart> parts) {
  auto index = Make<ast::CreateIndexStatement>(table.location);
  index->local_name = key;
  index->relation = table;
  index->unique = is_unique;
  index->access_method = "btree";
  for (KeyPart& part : parts) {
    index->prefix_lengths.push_back(static_cast<int32_t>(part.length));
    // Only a unique key has to know where the prefix ends. Others serve more queries in full.
    if (is_unique && part.length > 0) {
      auto column = Make<ast::ColumnRef>(table.location);
      column->names = {std::move(part.element.column)};
      part.element.column.clear();
      part.element.expr = dialect::MakeCall(
          {"pg_catalog", "substr"}, table.location, ast::ExprPtr(std::move(column)),
          dialect::MakeInteger(1, table.location),
          dialect::MakeInteger(static_cast<int32_t>(part.length), table.location));
    }
    index->elements.push_back(std::move(part.element));
  }
  return index;
}

ast::StatementPtr MakeSearchIndex(const ast::RelationName& table, const ast::LocalName& key,
                                  const std::vector<KeyPart>& parts) {
  ast::ExprList columns;
  for (const KeyPart& part : parts) {
    auto column = Make<ast::ColumnRef>(table.location);
    column->names = {part.element.column};
    columns.push_back(std::move(column));
  }
  ast::StatementPtr statement = MakeIndex(table, key, /*is_unique=*/false, {});
  if (columns.empty()) return statement;  // The parser has failed.
  auto& index = ast::As<ast::CreateIndexStatement>(*statement);
  index.access_method = "gin";
  index.elements.emplace_back().expr = MakeSearchedWords(std::move(columns), table.location);
  return statement;
}

void ReadPrimaryKey(Parser& parser, int location, std::vector<ast::Constraint>* constraints,
                    Definition& definition) {
  if (!parser.Is(Word::kUsing) && !parser.Is(Word::kLeftParen)) parser.ReadName();
  TakeMethod(parser);
  std::vector<KeyPart> parts = ReadParts(parser);
  ReadKeyOptions(parser);
  const bool has_prefix =
      std::ranges::any_of(parts, [](const KeyPart& part) { return part.length > 0; });

  ast::Constraint& key = constraints->emplace_back();
  key.constraint = ast::ConstraintKind::kPrimaryKey;
  key.location = location;
  key.local_name = definition.NameKey("PRIMARY");
  for (const KeyPart& part : parts) key.columns.push_back(part.element.column);
  if (!has_prefix) return;
  // Rows are found by the whole columns. A second index keeps their prefixes unique.
  definition.AddAfter(MakeIndex(definition.table(), definition.NameKey(kPrimaryPrefixKey),
                                /*is_unique=*/true, std::move(parts)));
}

// UNIQUE and others, up to the options. `name`: what CONSTRAINT says.
void ReadIndex(Parser& parser, std::string name, bool is_unique, int location,
               std::vector<ast::Constraint>* constraints, Definition* definition) {
  if (parser.IsName() && !parser.Is(Word::kUsing) &&
      !(parser.Is(Word::kType) && (parser.IsAhead(Word::kBtree) || parser.IsAhead(Word::kHash)))) {
    name = parser.ReadName();
  }
  TakeMethod(parser);
  std::vector<KeyPart> parts = ReadParts(parser);
  ReadKeyOptions(parser);
  const ast::LocalName local = definition->NameKey(name, FirstColumn(parts));
  if (!is_unique || !IsPlain(parts)) {
    definition->AddAfter(MakeIndex(definition->table(), local, is_unique, std::move(parts)));
    return;
  }
  ast::Constraint& key = constraints->emplace_back();
  key.constraint = ast::ConstraintKind::kUnique;
  key.location = location;
  key.local_name = local;
  for (KeyPart& part : parts) key.columns.push_back(std::move(part.element.column));
}

ast::ForeignKeyAction ReadAction(Parser& parser) {
  if (parser.Take(Word::kCascade)) return ast::ForeignKeyAction::kCascade;
  if (parser.Take(Word::kRestrict)) return ast::ForeignKeyAction::kRestrict;
  if (parser.Take(Word::kNo)) {
    parser.Expect(Word::kAction);
    return ast::ForeignKeyAction::kNoAction;
  }
  parser.Expect(Word::kSet);
  if (parser.Take(Word::kDefault)) return ast::ForeignKeyAction::kSetDefault;
  parser.Expect(Word::kNull);
  return ast::ForeignKeyAction::kSetNull;
}

void ReadForeignKey(Parser& parser, std::string name, int location,
                    std::vector<ast::Constraint>* constraints) {
  if (parser.IsName()) {
    std::string index = parser.ReadName();
    if (name.empty()) name = std::move(index);
  }
  ast::Constraint key;
  key.constraint = ast::ConstraintKind::kForeignKey;
  key.location = location;
  key.name = std::move(name);
  key.columns = parser.ReadNameList();
  ReadReferences(parser, &key);
  constraints->push_back(std::move(key));
}

}  // namespace

ast::Constraint ReadCheck(Parser& parser, std::string name) {
  ast::Constraint check{.constraint = ast::ConstraintKind::kCheck, .name = std::move(name)};
  check.location = parser.location();
  parser.Expect(Word::kLeftParen);
  check.expr = dialect::ReadExpr(parser);
  TranslateCondition(check.expr);
  check.expr = dialect::WithRulesOf(kSchema, std::move(check.expr));
  parser.Expect(Word::kRightParen);
  check.not_enforced = !parser.Take(Word::kEnforced) && parser.Take(Word::kNot, Word::kEnforced);
  return check;
}

void ReadReferences(Parser& parser, ast::Constraint* key) {
  parser.Expect(Word::kReferences);
  key->referenced = parser.ReadRelation();
  key->referenced_columns = parser.ReadOptionalNameList();
  if (parser.Take(Word::kMatch)) {
    if (parser.Take(Word::kFull)) {
      key->match = ast::ForeignKeyMatch::kFull;
    } else {
      parser.Expect(Word::kSimple);
    }
  }
  while (parser.Take(Word::kOn)) {
    if (parser.Take(Word::kDelete)) {
      key->on_delete = ReadAction(parser);
    } else {
      parser.Expect(Word::kUpdate);
      key->on_update = ReadAction(parser);
    }
  }
}

// As MySQL does: a foreign key has an index over its own columns.
static void IndexForeignKeys(const std::vector<ast::Constraint>& constraints,
                             Definition* definition) {
  for (const ast::Constraint& key : constraints) {
    if (key.constraint != ast::ConstraintKind::kForeignKey) continue;
    ast::AlterCommand& index = definition->AlterAfter(ast::AlterAction::kIndexColumns);
    index.columns = key.columns;
    index.local_name = {.name = key.name.empty() ? key.columns[0] : key.name,
                        .may_number = true,
                        .begins_with_table = true};
  }
}

void AddForeignKeys(std::vector<ast::Constraint>* constraints, Definition* definition) {
  IndexForeignKeys(*constraints, definition);
  for (const ast::Constraint& key : *constraints) {
    if (key.constraint != ast::ConstraintKind::kForeignKey) continue;
    definition->AddAfter(MakeAddForeignKey(definition->table(), ast::Clone(key)));
  }
  std::erase_if(*constraints, [](const ast::Constraint& constraint) {
    return constraint.constraint == ast::ConstraintKind::kForeignKey;
  });
}

bool ReadKey(Parser& parser, std::vector<ast::Constraint>* constraints, Definition* definition) {
  const int location = parser.location();
  const bool is_constraint = parser.Take(Word::kConstraint);
  std::string name;
  if (is_constraint && parser.IsName()) name = parser.ReadName();
  if (parser.Take(Word::kPrimary)) {
    parser.Expect(Word::kKey);
    ReadPrimaryKey(parser, location, constraints, *definition);
  } else if (parser.Take(Word::kUnique)) {
    if (!parser.Take(Word::kKey)) parser.Take(Word::kIndex);
    ReadIndex(parser, std::move(name), /*is_unique=*/true, location, constraints, definition);
  } else if (parser.Take(Word::kForeign)) {
    parser.Expect(Word::kKey);
    ReadForeignKey(parser, std::move(name), location, constraints);
  } else if (parser.Take(Word::kCheck)) {
    constraints->push_back(ReadCheck(parser, std::move(name)));
  } else if (is_constraint) {
    parser.Fail();
  } else if (parser.Take(Word::kKey) || parser.Take(Word::kIndex)) {
    ReadIndex(parser, "", /*is_unique=*/false, location, constraints, definition);
  } else if (parser.Take(Word::kFulltext)) {
    if (!parser.Take(Word::kKey)) parser.Take(Word::kIndex);
    if (parser.IsName()) name = parser.ReadName();
    const std::vector<KeyPart> parts = ReadParts(parser);
    ReadKeyOptions(parser);
    const ast::LocalName local = definition->NameKey(name, FirstColumn(parts));
    definition->AddAfter(MakeSearchIndex(definition->table(), local, parts));
  } else if (parser.Take(Word::kSpatial)) {
    if (!parser.Take(Word::kKey)) parser.Take(Word::kIndex);
    if (parser.IsName()) parser.ReadName();
    definition->Warn("no SPATIAL key is made over column '" + FirstColumn(ReadParts(parser)) + "'");
    ReadKeyOptions(parser);
  } else {
    return false;
  }
  return true;
}

// CREATE [UNIQUE] INDEX a USING BTREE ON t (b, c(10))
ast::StatementPtr ReadCreateIndex(Parser& parser) {
  const int location = parser.location();
  if (parser.Is(Word::kSpatial)) parser.Refuse("SPATIAL");
  const bool is_of_words = parser.Take(Word::kFulltext);
  const bool is_unique = !is_of_words && parser.Take(Word::kUnique);
  parser.Expect(Word::kIndex);
  const ast::LocalName name = {.name = parser.ReadName(), .begins_with_table = true};
  TakeMethod(parser);
  parser.Expect(Word::kOn);
  Definition definition(parser.ReadRelation());
  std::vector<KeyPart> parts = ReadParts(parser);
  ReadKeyOptions(parser);
  SkipAlgorithm(parser);
  ast::StatementPtr index = is_of_words
                                ? MakeSearchIndex(definition.table(), name, parts)
                                : MakeIndex(definition.table(), name, is_unique, std::move(parts));
  index->location = location;
  return definition.Take(std::move(index));
}

}  // namespace helios::sql::mysql

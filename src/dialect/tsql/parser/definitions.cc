// CREATE, ALTER, DROP, TRUNCATE, GRANT and REVOKE. Words about files and pages are passed over.
#include "common/base/ascii.h"
#include "common/types/text.h"
#include "dialect/common/parser/statement_nodes.h"
#include "dialect/tsql/parser/readers.h"
#include "dialect/tsql/tsql.h"

namespace helios::sql::dialect::tsql {

namespace {

using DefinitionKind = Definition::Kind;
using KeyKind = KeySpec::Kind;

struct ObjectWord {
  std::string_view word;
  ast::ObjectType type;
};
constexpr ObjectWord kObjectWords[] = {
    {"table", ast::ObjectType::kTable},       {"view", ast::ObjectType::kView},
    {"index", ast::ObjectType::kIndex},       {"procedure", ast::ObjectType::kProcedure},
    {"proc", ast::ObjectType::kProcedure},    {"function", ast::ObjectType::kFunction},
    {"sequence", ast::ObjectType::kSequence}, {"schema", ast::ObjectType::kSchema},
    {"database", ast::ObjectType::kDatabase},
};

// kNone: no such word is here.
ast::ObjectType TakeObjectWord(Parser& parser) {
  for (const auto& [word, type] : kObjectWords) {
    if (parser.Take(word)) return type;
  }
  return ast::ObjectType::kNone;
}

StoredExpr ReadStored(Parser& parser, uint8_t power) {
  const size_t begin = parser.token().begin;
  const bool was_stored = std::exchange(ReaderOf(parser).is_stored, true);
  StoredExpr stored{ReadExpr(parser, power)};
  ReaderOf(parser).is_stored = was_stored;
  stored.text = parser.TextSince(begin);
  if (!parser.parameter_names().empty()) parser.Refuse("a variable in a definition");
  return stored;
}

// WITH (FILLFACTOR = 80) ON [PRIMARY]
void SkipStorage(Parser& parser) {
  if (parser.Take(Word::kWith, Word::kLeftParen)) {
    ReadList(parser, [&] {
      const int location = parser.location();
      const bool changes_meaning = IsAnyOf(parser, {"ignore_dup_key", "drop_existing", "ledger",
                                                    "system_versioning", "memory_optimized"});
      const std::string option = AsciiUpper(parser.ReadLabel());
      parser.Expect(Word::kEquals);
      if (changes_meaning && !parser.Is("off")) parser.Refuse("the option " + option, location);
      parser.Advance();
    });
    parser.Expect(Word::kRightParen);
  }
  while (
      (parser.Is(Word::kOn) && !parser.IsAhead(Word::kDelete) && !parser.IsAhead(Word::kUpdate)) ||
      parser.Is("textimage_on")) {
    parser.Advance();
    parser.ReadLabel();
    if (parser.Is(Word::kLeftParen)) parser.Refuse("a partition scheme");
  }
}

void SkipClustering(Parser& parser) {
  if (!parser.Take("clustered")) parser.Take("nonclustered");
}

void ReadKeyColumns(Parser& parser, KeySpec* key) {
  ReadListInParentheses(parser, [&] {
    key->columns.push_back(parser.ReadName());
    key->is_descending.push_back(!parser.Take(Word::kAsc) && parser.Take(Word::kDesc));
  });
}

void ReadIndexRest(Parser& parser, KeySpec* index) {
  ReadKeyColumns(parser, index);
  if (parser.Take("include")) index->included = parser.ReadNameList();
  if (parser.Take(Word::kWhere)) index->expr = ReadStored(parser, power::kAny);
  SkipStorage(parser);
}

void ReadReference(Parser& parser, KeySpec* key) {
  key->kind = KeyKind::kForeign;
  parser.Expect(Word::kReferences);
  key->referenced = ReadTableName(parser);
  key->referenced_columns = parser.ReadOptionalNameList();
  while (parser.Take(Word::kOn)) {
    using enum ast::ForeignKeyAction;
    ast::ForeignKeyAction& action = parser.Is(Word::kDelete) ? key->on_delete : key->on_update;
    if (!parser.Take(Word::kDelete)) parser.Expect(Word::kUpdate);
    if (parser.Take(Word::kCascade)) {
      action = kCascade;
    } else if (parser.Take(Word::kNo, Word::kAction)) {
      action = kNoAction;
    } else {
      parser.Expect(Word::kSet);
      action = parser.Is(Word::kNull) ? kSetNull : kSetDefault;
      if (!parser.Take(Word::kNull)) parser.Expect(Word::kDefault);
    }
  }
}

bool BeginsKey(const Parser& parser) {
  return IsAnyOf(parser, {"constraint", "primary", "unique", "foreign", "references", "check",
                          "default", "index"});
}

// `column`: the one that it stands behind, or empty.
KeySpec ReadKey(Parser& parser, const std::string& column) {
  KeySpec key;
  if (parser.Take(Word::kConstraint)) key.name = parser.ReadName();
  if (parser.Take(Word::kCheck)) {
    key.kind = KeyKind::kCheck;
    key.expr = ReadStored(parser, power::kOperand);
  } else if (parser.Take(Word::kDefault)) {
    key.kind = KeyKind::kDefault;
    key.expr = ReadStored(parser, power::kTerm);
    if (column.empty()) parser.Expect(Word::kFor);
    if (column.empty()) key.columns = {parser.ReadName()};
  } else if (parser.Is(Word::kReferences) || parser.Take(Word::kForeign, Word::kKey)) {
    key.columns = parser.ReadOptionalNameList();
    ReadReference(parser, &key);
  } else {
    if (parser.Take(Word::kIndex)) {
      key.name = parser.ReadName();
      key.kind = parser.Take(Word::kUnique) ? KeyKind::kUniqueIndex : KeyKind::kIndex;
    } else {
      key.kind = parser.Take(Word::kPrimary, Word::kKey) ? KeyKind::kPrimary : KeyKind::kUnique;
      if (key.kind == KeyKind::kUnique) parser.Expect(Word::kUnique);
    }
    SkipClustering(parser);
    column.empty() || parser.Is(Word::kLeftParen) ? ReadIndexRest(parser, &key)
                                                  : SkipStorage(parser);
  }
  if (key.columns.empty() && !column.empty()) key.columns = {column};
  key.is_descending.resize(key.columns.size());
  return key;
}

void ReadIdentity(Parser& parser, ColumnSpec* column) {
  column->is_identity = true;
  if (!parser.Take(Word::kLeftParen)) return;
  column->seed = ReadSignedNumber(parser);
  parser.Expect(Word::kComma);
  column->increment = ReadSignedNumber(parser);
  parser.Expect(Word::kRightParen);
}

void ReadColumn(Parser& parser, Definition* table) {
  ColumnSpec column;
  column.name = parser.ReadName();
  if (parser.Take(Word::kAs)) {
    column.value = ReadStored(parser, power::kTerm);
    parser.Take("persisted");
  } else {
    column.is_called_numeric =
        parser.Is("numeric") || EqualsIgnoringCase(parser.token().value, "numeric");
    column.type = ReadDataType(parser, 1);
  }
  while (!parser.AtEnd()) {
    if (parser.Take(Word::kCollate)) {
      column.collation = ReadCollationName(parser);
    } else if (parser.Take(Word::kNull)) {
      column.is_nullable = true;
    } else if (parser.Take(Word::kNot, Word::kNull)) {
      column.is_nullable = false;
    } else if (parser.Take("identity")) {
      ReadIdentity(parser, &column);
    } else if (parser.Take(Word::kWith, Word::kValues)) {
      column.fills_rows = true;
    } else if (BeginsKey(parser)) {
      KeySpec key = ReadKey(parser, column.name);
      if (key.kind == KeyKind::kDefault) {
        column.value = std::move(key.expr);
        column.default_name = std::move(key.name);
      } else {
        table->keys.push_back(std::move(key));
      }
    } else if (parser.Take(Word::kNot, Word::kFor)) {
      parser.Expect("replication");
    } else if (!parser.Take("rowguidcol") && !parser.Take("sparse")) {
      break;
    }
  }
  table->columns.push_back(std::move(column));
}

void ReadTableParts(Parser& parser, Definition* table) {
  ReadList(parser, [&] {
    if (BeginsKey(parser)) {
      table->keys.push_back(ReadKey(parser, ""));
    } else if (table->columns.empty() || !parser.Is(Word::kRightParen)) {
      ReadColumn(parser, table);
    }
  });
}

// --- CREATE and ALTER

Definition ReadCreateIndex(Parser& parser) {
  Definition definition{.kind = DefinitionKind::kAddParts};
  KeySpec& index = definition.keys.emplace_back();
  if (parser.Take(Word::kUnique)) index.kind = KeyKind::kUniqueIndex;
  SkipClustering(parser);
  if (!parser.Take(Word::kIndex)) RefuseWord(parser, "an index that is");
  index.name = parser.ReadName();
  parser.Expect(Word::kOn);
  definition.name = ReadTableName(parser);
  ReadIndexRest(parser, &index);
  return definition;
}

void ReadView(Parser& parser, size_t begin, Definition* view) {
  auto create = std::make_unique<ast::CreateViewStatement>();
  view->object = ast::ObjectType::kView;
  view->kind = DefinitionKind::kCreateView;
  view->name = ReadTableName(parser);
  create->columns = parser.ReadOptionalNameList();
  if (parser.Take(Word::kWith)) RefuseWord(parser, "a view WITH");
  parser.Expect(Word::kAs);
  ReaderOf(parser).is_stored = true;
  std::unique_ptr<ast::SelectStatement> query = ReadQuery(parser);
  ReaderOf(parser).is_stored = false;
  if (create->columns.empty() &&
      std::ranges::count(query->targets, kNoColumnName, &ast::TargetItem::name) > 0) {
    FailWith(parser, 4511, "A view needs a name for each column.", query->location);
  }
  if (parser.Is(Word::kWith) && parser.IsAhead(Word::kCheck)) parser.Refuse("WITH CHECK OPTION");
  if (!parser.parameter_names().empty()) parser.Refuse("a variable in a definition");
  create->query = std::move(query);
  create->options = {MakeOption(kViewOption, std::string(parser.TextSince(begin)))};
  view->statement = std::move(create);
}

ast::StatementPtr ReadSequenceOptions(Parser& parser) {
  auto create = std::make_unique<ast::CreateSequenceStatement>();
  std::vector<ast::Option>& options = create->options;
  if (parser.Take(Word::kAs)) {
    options.push_back(MakeOption("as", StoredTypeName(ReadDataType(parser, 1)).names.back()));
  }
  while (IsAnyOf(parser, {"start", "increment", "minvalue", "maxvalue", "no", "cycle", "cache"})) {
    const bool is_negated = parser.Take(Word::kNo);
    const std::string word = ReadLowerWord(parser);
    if (!parser.Take(Word::kWith)) parser.Take(Word::kBy);
    if (word == "cycle") {
      options.push_back(MakeFlagOption(word, !is_negated));
    } else if (word == "cache") {
      if (parser.Is(TokenKind::kInteger)) parser.Advance();
    } else if (!is_negated) {
      options.push_back(MakeNumberOption(word, ReadSignedNumber(parser)));
    }
  }
  return create;
}

std::vector<Definition> ReadAlterTable(Parser& parser) {
  std::vector<Definition> list(1);
  Definition& table = list[0];
  table.name = ReadTableName(parser);
  const bool has_with = parser.Take(Word::kWith);
  if (has_with && !parser.Take(Word::kCheck)) {
    parser.Expect("nocheck");
    table.checks_rows = false;
  }
  if (parser.Take(Word::kAdd)) {
    table.kind = DefinitionKind::kAddParts;
    ReadTableParts(parser, &table);
  } else if (parser.Take(Word::kAlter, Word::kColumn)) {
    table.kind = DefinitionKind::kAlterColumn;
    ReadColumn(parser, &table);
    const ColumnSpec& column = table.columns[0];
    if (!table.keys.empty() || column.value.tree != nullptr || column.is_identity) {
      parser.FailBefore();
    }
  } else if (parser.Take(Word::kDrop)) {
    const bool drops_columns = parser.Take(Word::kColumn);
    if (!drops_columns) parser.Take(Word::kConstraint);
    table.kind = drops_columns ? DefinitionKind::kDropColumns : DefinitionKind::kDropConstraints;
    table.if_exists = parser.Take(Word::kIf, Word::kExists);
    ReadList(parser, [&] { table.parts.push_back(parser.ReadName()); });
  } else if (IsAnyOf(parser, {"check", "nocheck"})) {
    table.kind = parser.Is(Word::kCheck) ? DefinitionKind::kEnableConstraints
                                         : DefinitionKind::kDisableConstraints;
    table.checks_rows &= has_with;
    parser.Advance();
    parser.Expect(Word::kConstraint);
    if (!parser.Take(Word::kAll)) {
      ReadList(parser, [&] { table.parts.push_back(parser.ReadName()); });
    }
  } else {
    RefuseWord(parser, "ALTER TABLE");
  }
  return list;
}

Definition ReadCreate(Parser& parser, Definition::Creation creation, size_t begin) {
  const bool creates = creation == Definition::Creation::kCreate;
  Definition made{.creation = creation};
  if (creates && parser.Take(Word::kTable)) {
    return ReadTableDefinition(parser, ReadTableName(parser));
  }
  if (creates && IsAnyOf(parser, {"index", "unique", "clustered", "nonclustered"})) {
    return ReadCreateIndex(parser);
  }
  if (parser.Take(Word::kView)) {
    ReadView(parser, begin, &made);
  } else if (IsAnyOf(parser, {"proc", "procedure", "function"})) {
    ReadRoutine(parser, begin, &made);
  } else if (creates && IsAnyOf(parser, {"schema", "database", "sequence"})) {
    made.kind = DefinitionKind::kCreateObject;
    made.object = TakeObjectWord(parser);
    made.name = ReadTableName(parser);
    if (made.object == ast::ObjectType::kSequence) {
      made.name.name = AsciiLower(TruncateName(made.name.name));
      made.statement = ReadSequenceOptions(parser);
    } else if (parser.Take("authorization") && !EqualsIgnoringCase(parser.ReadName(), "dbo")) {
      parser.Refuse("CREATE SCHEMA for another owner");
    }
  } else {
    RefuseWord(parser, creation == Definition::Creation::kAlter ? "ALTER" : "CREATE");
  }
  return made;
}

// --- DROP and GRANT

std::vector<Definition> ReadDrop(Parser& parser) {
  const ast::ObjectType object = TakeObjectWord(parser);
  if (object == ast::ObjectType::kNone) RefuseWord(parser, "DROP");
  const bool if_exists = parser.Take(Word::kIf, Word::kExists);
  std::vector<Definition> list;
  ReadList(parser, [&] {
    Definition& drop = list.emplace_back();
    drop.kind = object == ast::ObjectType::kIndex ? DefinitionKind::kDropIndex
                                                  : DefinitionKind::kDropObject;
    drop.object = object;
    drop.if_exists = if_exists;
    drop.name = ReadTableName(parser);
    if (object != ast::ObjectType::kIndex) return;
    drop.parts = {drop.name.name};
    if (drop.name.schema.empty()) {
      parser.Expect(Word::kOn);
      drop.name = ReadTableName(parser);
    } else {
      drop.name.name = std::exchange(drop.name.schema, "");
    }
  });
  return list;
}

Definition ReadGrant(Parser& parser) {
  auto statement = std::make_unique<ast::GrantStatement>();
  statement->grant = parser.Is(Word::kGrant);
  parser.Advance();
  Definition grant{.kind = DefinitionKind::kGrant};
  ReadList(parser, [&] {
    if (!IsAnyOf(parser, {"select", "insert", "update", "delete", "references", "execute"})) {
      RefuseWord(parser, "the permission");
    }
    statement->privileges.push_back({ReadLowerWord(parser)});
  });
  if (!parser.Take(Word::kOn)) parser.Refuse("a permission that is not on one object");
  if (parser.IsAhead(Word::kColonColon)) {
    if (!parser.Take("object")) RefuseWord(parser, "a permission on a");
    parser.Advance();
  }
  grant.name = ReadTableName(parser);
  if (!parser.Take(Word::kTo)) parser.Expect(Word::kFrom);
  ReadList(parser, [&] {
    const std::string role = parser.ReadName();
    statement->grantees.push_back(RoleNamed(EqualsIgnoringCase(role, "public") ? "public" : role));
  });
  if (statement->grant && parser.Take(Word::kWith, Word::kGrant)) {
    parser.Expect(Word::kOption);
    statement->grant_option = true;
  }
  grant.statement = std::move(statement);
  return grant;
}

}  // namespace

Definition ReadTableDefinition(Parser& parser, ast::RelationName name) {
  Definition table{.kind = DefinitionKind::kCreateTable, .name = std::move(name)};
  parser.Expect(Word::kLeftParen);
  ReadTableParts(parser, &table);
  parser.Expect(Word::kRightParen);
  SkipStorage(parser);
  SkipStorage(parser);  // WITH may also follow ON.
  return table;
}

std::vector<Definition> ReadDefinitions(Parser& parser) {
  using enum Definition::Creation;
  const size_t begin = parser.token().begin;
  if (parser.Take(Word::kDrop)) return ReadDrop(parser);
  if (parser.Take(Word::kAlter, Word::kTable)) return ReadAlterTable(parser);
  std::vector<Definition> list;
  if (parser.Take(Word::kTruncate)) {
    parser.Expect(Word::kTable);
    list.push_back({.kind = DefinitionKind::kTruncate, .name = ReadTableName(parser)});
  } else if (parser.Take(Word::kAlter)) {
    list.push_back(ReadCreate(parser, kAlter, begin));
  } else if (parser.Take(Word::kCreate)) {
    list.push_back(
        ReadCreate(parser, parser.Take(Word::kOr, Word::kAlter) ? kEither : kCreate, begin));
  } else {
    list.push_back(ReadGrant(parser));
  }
  return list;
}

std::string_view WordOf(ast::ObjectType type) {
  return std::ranges::find(kObjectWords, type, &ObjectWord::type)->word;
}

}  // namespace helios::sql::dialect::tsql

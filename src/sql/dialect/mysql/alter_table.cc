#include "sql/ast/util.h"
#include "sql/deparse/deparse.h"
#include "sql/dialect/mysql/definitions.h"
#include "sql/dialect/mysql/scripts.h"

namespace helios::sql::mysql {

namespace {

using ast::AlterAction;

// ALTER TABLE of MySQL changes several things at once. What PostgreSQL's cannot say are statements
// between its commands.
class Changes {
 public:
  Changes(Parser& parser, const ast::RelationName& table) : parser_(parser), table_(table) {}

  ast::AlterCommand& Add(AlterAction action, std::string name = "") {
    if (parts_.empty() || parts_.back()->kind != ast::StatementKind::kAlterTable) Begin();
    ast::AlterCommand& command =
        ast::As<ast::AlterTableStatement>(*parts_.back()).commands.emplace_back();
    command.action = action;
    command.name = std::move(name);
    return command;
  }
  // Commands from now on see what those before have done.
  void Begin() {
    auto alter = Make<ast::AlterTableStatement>(table_.location);
    alter->relation = table_;
    parts_.push_back(std::move(alter));
  }
  void Add(ast::StatementPtr part) { parts_.push_back(std::move(part)); }
  void Run(const std::string& script) { AppendScript(parser_, script, &parts_); }
  std::vector<ast::StatementPtr> Take() { return std::move(parts_); }

 private:
  Parser& parser_;
  const ast::RelationName& table_;
  std::vector<ast::StatementPtr> parts_;
};

struct Alter {
  Parser& parser;
  Definition& definition;
  Changes& changes;
};

void AddConstraints(std::vector<ast::Constraint> constraints, Changes* changes) {
  for (ast::Constraint& constraint : constraints) {
    changes->Add(AlterAction::kAddConstraint).constraint =
        std::make_unique<ast::Constraint>(std::move(constraint));
  }
}

// New columns stand behind all others: rows and statements without names count on their order.
void ReadPlace(Parser& parser) {
  if (parser.Is(Word::kFirst) || parser.Is(Word::kAfter)) parser.Refuse("a place for the column");
}

void AddColumn(const Alter& alter) {
  ColumnRead read = ReadColumn(alter.parser, &alter.definition);
  ReadPlace(alter.parser);
  std::vector<ast::Constraint> constraints = std::move(read.constraints);
  ast::AlterCommand& command = alter.changes.Add(AlterAction::kAddColumn);
  command.column =
      std::make_unique<ast::ColumnDefinition>(FinishColumn(std::move(read), alter.definition));
  AddConstraints(std::move(constraints), &alter.changes);
}

void AddPart(const Alter& alter) {
  Parser& parser = alter.parser;
  std::vector<ast::Constraint> constraints;
  if (ReadKey(parser, &constraints, &alter.definition)) {
    IndexForeignKeys(constraints, &alter.definition);
    AddConstraints(std::move(constraints), &alter.changes);
    return;
  }
  if (parser.Is(Word::kPartition)) parser.Refuse("ADD PARTITION");
  parser.Take(Word::kColumn);
  if (parser.Is(Word::kLeftParen)) {
    dialect::ReadListInParentheses(parser, [&] { AddColumn(alter); });
  } else {
    AddColumn(alter);
  }
}

void DropPart(const Alter& alter) {
  Parser& parser = alter.parser;
  const std::string table = alter.definition.QuotedTable();
  if (parser.Take(Word::kPrimary)) {
    parser.Expect(Word::kKey);
    alter.changes.Run(DropPrimaryKeyScript(table));
  } else if (parser.Take(Word::kIndex) || parser.Take(Word::kKey)) {
    alter.changes.Run(DropKeyScript(table, parser.ReadName()));
  } else if (parser.Take(Word::kForeign)) {
    parser.Expect(Word::kKey);
    alter.changes.Add(AlterAction::kDropConstraint, parser.ReadName());
  } else if (parser.Take(Word::kCheck) || parser.Take(Word::kConstraint)) {
    alter.changes.Run(DropConstraintScript(table, parser.ReadName()));
  } else if (parser.Is(Word::kPartition)) {
    parser.Refuse("DROP PARTITION");
  } else {
    parser.Take(Word::kColumn);
    alter.changes.Add(AlterAction::kDropColumn, parser.ReadName());
  }
}

// MODIFY and CHANGE say all of the column anew.
void ChangeColumn(const Alter& alter) {
  ColumnRead read = ReadColumn(alter.parser, &alter.definition);
  ReadPlace(alter.parser);
  const std::string name = read.column.name;
  const int location = read.column.location;
  if (!read.column.constraints.empty()) alter.parser.Refuse("a change to GENERATED", location);
  const bool is_not_null = read.is_not_null, counts = read.counts;
  ast::ExprPtr default_value = std::move(read.default_value);
  std::vector<ast::Constraint> constraints = std::move(read.constraints);
  Changes& changes = alter.changes;
  changes.Add(AlterAction::kDropIdentity, name).if_exists = true;
  changes.Begin();
  changes.Add(AlterAction::kDropDefault, name);
  ast::AlterCommand& type = changes.Add(AlterAction::kAlterType, name);
  auto column = Make<ast::ColumnRef>(location);
  column->names = {name};
  auto cast = Make<ast::Cast>(location);
  cast->operand = std::move(column);
  cast->type = ast::Clone(*read.column.type);
  type.expr = std::move(cast);
  type.column =
      std::make_unique<ast::ColumnDefinition>(FinishColumn(std::move(read), alter.definition));
  type.column->constraints.clear();
  changes.Begin();
  changes.Add(is_not_null || counts ? AlterAction::kSetNotNull : AlterAction::kDropNotNull, name);
  if (default_value != nullptr) {
    changes.Add(AlterAction::kSetDefault, name).expr = std::move(default_value);
  }
  AddConstraints(std::move(constraints), &changes);
  if (!counts) return;
  changes.Begin();
  auto identity = std::make_unique<ast::Constraint>();
  identity->constraint = ast::ConstraintKind::kIdentity;
  changes.Add(AlterAction::kAddIdentity, name).constraint = std::move(identity);
  changes.Run(SetNextNumberScript(alter.definition.QuotedTable(), 1));
}

ast::StatementPtr MakeRename(const ast::RelationName& table, const std::string& column,
                             std::string new_name) {
  auto rename = Make<ast::RenameStatement>(table.location);
  rename->object_type = ast::ObjectType::kColumn;
  rename->relation_type = ast::ObjectType::kTable;
  rename->relation = table;
  rename->part = column;
  rename->new_name = std::move(new_name);
  return rename;
}

void ChangePart(const Alter& alter) {
  alter.parser.Take(Word::kColumn);
  const std::string old_name = alter.parser.ReadName();
  const std::string new_name(alter.parser.token().kind == TokenKind::kName
                                 ? std::string_view(alter.parser.token().value)
                                 : alter.parser.token().text);
  if (old_name != new_name) {
    alter.changes.Add(MakeRename(alter.definition.table(), old_name, new_name));
  }
  ChangeColumn(alter);
}

void AlterColumn(const Alter& alter) {
  Parser& parser = alter.parser;
  if (parser.Is(Word::kIndex) || parser.Is(Word::kCheck) || parser.Is(Word::kConstraint)) {
    parser.Refuse("a change of how keys and checks are used");
  }
  parser.Take(Word::kColumn);
  std::string name = parser.ReadName();
  if (parser.Take(Word::kDrop)) {
    parser.Expect(Word::kDefault);
    alter.changes.Add(AlterAction::kDropDefault, std::move(name));
    return;
  }
  parser.Expect(Word::kSet);
  parser.Expect(Word::kDefault);
  ast::ExprPtr value = dialect::ReadExpr(parser);
  WriteOutValue(*value);
  alter.changes.Add(AlterAction::kSetDefault, std::move(name)).expr = std::move(value);
}

// The table's own new name comes last: what is behind the changes still uses the old one.
void RenamePart(const Alter& alter, ast::RelationName* new_name) {
  Parser& parser = alter.parser;
  if (parser.Take(Word::kColumn)) {
    const std::string column = parser.ReadName();
    parser.Expect(Word::kTo);
    alter.changes.Add(MakeRename(alter.definition.table(), column, parser.ReadName()));
  } else if (parser.Take(Word::kIndex) || parser.Take(Word::kKey)) {
    const std::string key = parser.ReadName();
    parser.Expect(Word::kTo);
    alter.changes.Run(RenameKeyScript(alter.definition.QuotedTable(), key, parser.ReadName()));
  } else {
    if (!parser.Take(Word::kTo)) parser.Take(Word::kAs);
    *new_name = parser.ReadRelation();
  }
}

void ConvertTexts(const Alter& alter) {
  Parser& parser = alter.parser;
  parser.Expect(Word::kTo);
  if (!parser.Take(Word::kCharset)) parser.Expect(Word::kCharacter, Word::kSet);
  if (!parser.Take(Word::kBinary)) parser.ReadText();
  const std::string collation = parser.Take(Word::kCollate) ? parser.ReadText() : kDefaultCollation;
  alter.changes.Run(SetCollationScript(alter.definition.QuotedTable(),
                                       QuoteQualifiedName(CollationOf(collation))));
}

void ReadChangeOfTable(const Alter& alter, ast::RelationName* new_name) {
  Parser& parser = alter.parser;
  if (parser.Take(Word::kAdd)) {
    AddPart(alter);
  } else if (parser.Take(Word::kDrop)) {
    DropPart(alter);
  } else if (parser.Take(Word::kModify)) {
    parser.Take(Word::kColumn);
    ChangeColumn(alter);
  } else if (parser.Take(Word::kChange)) {
    ChangePart(alter);
  } else if (parser.Take(Word::kAlter)) {
    AlterColumn(alter);
  } else if (parser.Take(Word::kRename)) {
    RenamePart(alter, new_name);
  } else if (parser.Take(Word::kConvert)) {
    ConvertTexts(alter);
  } else if (parser.Take(Word::kEnable) || parser.Take(Word::kDisable)) {
    parser.Expect(Word::kKeys);  // Of MyISAM alone.
  } else if (parser.Is(Word::kAlgorithm) || parser.Is(Word::kLock)) {
    SkipAlgorithm(parser);
  } else if (!parser.Take(Word::kForce)) {
    const int location = parser.location();
    ReadTableOptions(parser, &alter.definition);
    if (parser.location() == location) parser.Fail();
  }
}

}  // namespace

void AddTableRename(const ast::RelationName& table, const ast::RelationName& new_name,
                    Definition* definition) {
  auto rename = Make<ast::RenameStatement>(table.location);
  rename->object_type = ast::ObjectType::kTable;
  rename->relation = table;
  rename->new_name = new_name.name;
  ast::NameList names = {new_name.name};
  if (!table.schema.empty()) names.insert(names.begin(), table.schema);
  if (new_name.name != table.name) definition->AddAfter(std::move(rename));
  if (!new_name.schema.empty() && new_name.schema != table.schema) {
    auto move = Make<ast::AlterObjectSchemaStatement>(table.location);
    move->relation = table;
    move->relation.name = new_name.name;
    move->new_schema = new_name.schema;
    definition->AddAfter(std::move(move));
    names = {new_name.schema, new_name.name};
  }
  definition->AddAfter(RenameKeysScript(QuoteQualifiedName(names), new_name.name));
}

ast::StatementPtr ReadAlterTable(Parser& parser) {
  Definition definition(parser, parser.ReadRelation());
  definition.is_alter = true;
  Changes changes(parser, definition.table());
  const Alter alter{parser, definition, changes};
  ast::RelationName new_name;
  if (!parser.AtEnd() && !parser.Is(Word::kSemicolon)) {
    dialect::ReadList(parser, [&] { ReadChangeOfTable(alter, &new_name); });
  }
  if (definition.next_number > 0) {
    definition.AddAfter(SetNextNumberScript(definition.QuotedTable(), definition.next_number));
  }
  if (!new_name.name.empty()) AddTableRename(definition.table(), new_name, &definition);
  std::vector<ast::StatementPtr> statements = changes.Take();
  if (statements.empty() && definition.after().empty()) {
    changes.Begin();  // It says whether the table is there.
    statements = changes.Take();
  }
  return definition.Take(std::move(statements));
}

}  // namespace helios::sql::mysql

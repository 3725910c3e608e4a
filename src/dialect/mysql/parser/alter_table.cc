#include "dialect/mysql/modes.h"
#include "dialect/mysql/parser/definitions.h"
#include "dialect/mysql/parser/derived.h"
#include "dialect/mysql/parser/partitioning.h"
#include "query/sql/ast/util.h"

namespace helios::sql::mysql {

namespace {

using ast::AlterAction;

// ALTER TABLE of MySQL changes several things at once. What PostgreSQL's cannot say are statements
// between its commands.
class Changes {
 public:
  explicit Changes(const ast::RelationName& table) : table_(table) {}

  ast::AlterCommand& Add(AlterAction action, std::string name = "") {
    if (open_ == nullptr) Begin();
    ast::AlterCommand& command = open_->commands.emplace_back();
    command.action = action;
    command.name = std::move(name);
    return command;
  }
  // Commands from now on see what those before have done.
  void Begin() {
    auto alter = Make<ast::AlterTableStatement>(table_.location);
    alter->relation = table_;
    open_ = alter.get();
    parts_.push_back(std::move(alter));
  }
  // In a statement of its own.
  ast::AlterCommand& AddAlone(AlterAction action, std::string name = "") {
    Add(MakeAlter(table_, action, std::move(name)));
    return ast::As<ast::AlterTableStatement>(*parts_.back()).commands[0];
  }
  void Add(ast::StatementPtr part) {
    parts_.push_back(std::move(part));
    open_ = nullptr;
  }
  // Before all others, wherever the statement says it.
  void AddFirst(ast::StatementPtr part) { first_.push_back(std::move(part)); }
  void NoteDropped(std::string column) {
    if (dropped_.empty()) first_drop_ = std::ssize(parts_);
    dropped_.push_back(std::move(column));
    open_ = nullptr;
  }
  std::vector<ast::StatementPtr> Take() {
    // Keys lose all dropped columns at once: one that loses all of them need not be unique on the
    // way.
    if (!dropped_.empty()) {
      auto shrink = MakeAlter(table_, AlterAction::kShrinkKeys);
      shrink->commands[0].columns = std::move(dropped_);
      parts_.insert(parts_.begin() + first_drop_, std::move(shrink));
    }
    std::ranges::move(parts_, std::back_inserter(first_));
    return std::move(first_);
  }

 private:
  const ast::RelationName& table_;
  std::vector<ast::StatementPtr> first_, parts_;
  ast::AlterTableStatement* open_ = nullptr;  // The last part, if it takes more commands.
  ast::NameList dropped_;
  ptrdiff_t first_drop_ = 0;  // In parts_.
};

struct Alter {
  Parser& parser;
  Definition& definition;
  Changes& changes;
};

void AddConstraints(std::vector<ast::Constraint> constraints, const Alter& alter) {
  AddForeignKeys(&constraints, &alter.definition);
  for (ast::Constraint& constraint : constraints) {
    const bool is_primary = constraint.constraint == ast::ConstraintKind::kPrimaryKey;
    // That one moves the rows, which must have their new values by then.
    ast::AlterCommand& command = is_primary ? alter.changes.AddAlone(AlterAction::kAddConstraint)
                                            : alter.changes.Add(AlterAction::kAddConstraint);
    command.constraint = std::make_unique<ast::Constraint>(std::move(constraint));
  }
}

// FIRST, AFTER other
void ReadPlace(const Alter& alter, const std::string& column) {
  const bool is_first = alter.parser.Take(Word::kFirst);
  if (!is_first && !alter.parser.Take(Word::kAfter)) return;
  alter.changes.Begin();
  alter.changes.Add(AlterAction::kMoveColumn, column).word =
      is_first ? "" : alter.parser.ReadName();
}

void AddColumn(const Alter& alter) {
  ColumnRead read = ReadColumn(alter.parser, &alter.definition);
  const std::string name = read.column.name;
  std::vector<ast::Constraint> constraints = std::move(read.constraints);
  const bool fills_rows = read.is_not_null && read.default_value == nullptr && !read.counts &&
                          read.column.constraints.empty() &&
                          read.column.type->names.back() != "vector";
  if (fills_rows) read.default_value = dialect::MakeText(read.implicit_default, -1);
  ast::AlterCommand& command = alter.changes.Add(AlterAction::kAddColumn);
  command.column = std::make_unique<ast::ColumnDefinition>(FinishColumn(std::move(read)));
  if (fills_rows) {
    alter.changes.Begin();
    alter.changes.Add(AlterAction::kDropDefault, name);
  }
  ReadPlace(alter, name);
  AddConstraints(std::move(constraints), alter);
}

void AddPart(const Alter& alter) {
  Parser& parser = alter.parser;
  std::vector<ast::Constraint> constraints;
  if (ReadKey(parser, &constraints, &alter.definition)) {
    AddConstraints(std::move(constraints), alter);
    return;
  }

  parser.Take(Word::kColumn);
  if (parser.Is(Word::kLeftParen)) {
    dialect::ReadListInParentheses(parser, [&] { AddColumn(alter); });
  } else {
    AddColumn(alter);
  }
}

void DropPart(const Alter& alter) {
  Parser& parser = alter.parser;
  const ast::RelationName& table = alter.definition.table();
  if (parser.Take(Word::kPrimary)) {
    parser.Expect(Word::kKey);
    alter.changes.Add(MakeDropKey(table, "PRIMARY"));
  } else if (parser.Take(Word::kIndex) || parser.Take(Word::kKey)) {
    alter.changes.AddFirst(MakeDropKey(table, parser.ReadName()));
  } else if (parser.Take(Word::kForeign)) {
    parser.Expect(Word::kKey);
    alter.changes.AddFirst(MakeAlter(table, AlterAction::kDropConstraint, parser.ReadName()));
  } else if (parser.Take(Word::kCheck) || parser.Take(Word::kConstraint)) {
    alter.changes.AddFirst(MakeDropConstraint(table, parser.ReadName()));

  } else {
    parser.Take(Word::kColumn);
    const std::string column = parser.ReadName();
    alter.changes.NoteDropped(column);
    alter.definition.AddAfter(MakePartitionKeyCheck(table));
    alter.changes.Add(AlterAction::kDropColumn, column);
  }
}

// The values of the column as INSERT would store them under its new type.
ast::ExprPtr MakeConverted(const ast::ColumnDefinition& column, Modes modes) {
  const int location = column.location;
  return dialect::MakeCall({kSchema, "_store"}, location,
                           dialect::MakeColumn({column.name}, location),
                           dialect::MakeText(column.name, location),
                           dialect::MakeInteger(IsStrict(modes) ? 1 : 0, location),
                           dialect::MakeInteger(Has(modes, Mode::kNoZeroDate) ? 0 : 1, location));
}

// MODIFY and CHANGE say all of the column anew.
void ChangeColumn(const Alter& alter) {
  ColumnRead read = ReadColumn(alter.parser, &alter.definition);
  if (alter.parser.has_failed()) return;
  const std::string name = read.column.name;
  const int location = read.column.location;
  if (!read.column.constraints.empty()) alter.parser.Refuse("a change to GENERATED", location);
  const bool is_not_null = read.is_not_null, counts = read.counts;
  ast::ExprPtr default_value = std::move(read.default_value);
  std::vector<ast::Constraint> constraints = std::move(read.constraints);
  Changes& changes = alter.changes;
  changes.AddAlone(AlterAction::kResetColumn, name);
  if (!counts) {
    changes.Add(AlterAction::kDropIdentity, name).if_exists = true;
    changes.Begin();
    changes.Add(AlterAction::kDropDefault, name);
  }
  ast::AlterCommand& type = changes.Add(AlterAction::kAlterType, name);
  type.expr = MakeConverted(read.column, {alter.parser.lexis().modes});
  type.passes_type = true;
  type.column = std::make_unique<ast::ColumnDefinition>(FinishColumn(std::move(read)));
  type.column->constraints.clear();
  changes.Begin();
  if (is_not_null || counts) {
    changes.Add(AlterAction::kSetNotNull, name);
  } else {
    changes.AddAlone(AlterAction::kAllowNull, name);
  }
  if (default_value != nullptr) {
    changes.Add(AlterAction::kSetDefault, name).expr = std::move(default_value);
  }
  ReadPlace(alter, name);
  AddConstraints(std::move(constraints), alter);
  if (counts) changes.AddAlone(AlterAction::kEnsureIdentity, name);
}

void ChangePart(const Alter& alter) {
  alter.parser.Take(Word::kColumn);
  const std::string old_name = alter.parser.ReadName();
  const std::string new_name(alter.parser.token().kind == TokenKind::kName
                                 ? std::string_view(alter.parser.token().value)
                                 : alter.parser.token().text);
  if (old_name != new_name) {
    alter.changes.Add(dialect::MakeRenamePart(ast::ObjectType::kColumn, alter.definition.table(),
                                              old_name, new_name));
    alter.changes.Add(MakePartitionKeyCheck(alter.definition.table()));
  }
  ChangeColumn(alter);
}

void AlterColumn(const Alter& alter) {
  Parser& parser = alter.parser;
  if (parser.Is(Word::kIndex)) parser.Refuse("ALTER INDEX");
  if (parser.Take(Word::kCheck) || parser.Take(Word::kConstraint)) {
    const std::string check = parser.ReadName();
    const bool is_enforced = !parser.Take(Word::kNot);
    parser.Expect(Word::kEnforced);
    alter.changes.Add(
        is_enforced ? AlterAction::kEnableConstraint : AlterAction::kDisableConstraint, check);
    if (is_enforced) alter.changes.Add(AlterAction::kValidateConstraint, check);
    return;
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
  TranslateValue(*value);
  alter.changes.Add(AlterAction::kSetDefault, std::move(name)).expr =
      AsStoredDefault(std::move(value));
}

// The table's own new name comes last: what is behind the changes still uses the old one.
void RenamePart(const Alter& alter, ast::RelationName* new_name) {
  Parser& parser = alter.parser;
  if (parser.Take(Word::kColumn)) {
    const std::string column = parser.ReadName();
    parser.Expect(Word::kTo);
    alter.changes.Add(dialect::MakeRenamePart(ast::ObjectType::kColumn, alter.definition.table(),
                                              column, parser.ReadName()));
    alter.changes.Add(MakePartitionKeyCheck(alter.definition.table()));
  } else if (parser.Take(Word::kIndex) || parser.Take(Word::kKey)) {
    const std::string key = parser.ReadName();
    parser.Expect(Word::kTo);
    alter.changes.Add(MakeRenameKey(alter.definition.table(), key, parser.ReadName()));
  } else {
    if (!parser.Take(Word::kTo)) parser.Take(Word::kAs);
    *new_name = parser.ReadRelation();
  }
}

void ConvertTexts(const Alter& alter) {
  Parser& parser = alter.parser;
  parser.Expect(Word::kTo);
  std::string& collation = alter.definition.collation;
  if (!ReadDefaultCollation(parser, &collation)) parser.Fail();
  ReadDefaultCollation(parser, &collation);
  ast::AlterCommand& command = alter.changes.AddAlone(AlterAction::kSetCollation);
  command.column = std::make_unique<ast::ColumnDefinition>();
  command.column->collation = {"pg_catalog", collation};
}

void ReadChangeOfTable(const Alter& alter, ast::RelationName* new_name) {
  Parser& parser = alter.parser;
  if (ReadPartitionChange(parser, &alter.definition)) return;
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
  if (new_name.name != table.name) definition->AddAfter(std::move(rename));
  definition->AddAfter(MakeKeysFollow({.schema = table.schema, .name = new_name.name}));
  if (!new_name.schema.empty() && new_name.schema != table.schema) {
    auto move = Make<ast::AlterObjectSchemaStatement>(table.location);
    move->relation = table;
    move->relation.name = new_name.name;
    move->new_schema = new_name.schema;
    definition->AddAfter(std::move(move));
  }
}

ast::StatementPtr ReadAlterTable(Parser& parser) {
  Definition definition(parser.ReadRelation());
  definition.is_alter = true;
  Changes changes(definition.table());
  const Alter alter{parser, definition, changes};
  ast::RelationName new_name;
  if (!parser.AtEnd() && !parser.Is(Word::kSemicolon)) {
    dialect::ReadList(parser, [&] { ReadChangeOfTable(alter, &new_name); });
    ReadPartitionChange(parser, &definition);
  }
  if (!definition.collation.empty()) {
    auto set = MakeAlter(definition.table(), AlterAction::kSetOptions);
    set->commands[0].options = {MakeCollationOption(definition.collation)};
    changes.AddFirst(std::move(set));
  }
  if (definition.next_number > 0) {
    definition.AlterAfter(AlterAction::kContinueIdentity).number = definition.next_number;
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

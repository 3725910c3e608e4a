// ALTER TABLE and ALTER VIEW.
#include <algorithm>

#include "common/types/text.h"
#include "dialect/common/parser/expressions.h"
#include "dialect/common/statements/definitions.h"
#include "query/sql/ast/util.h"
#include "query/sql/definition/load.h"
#include "query/sql/derivation.h"

namespace helios::sql::dialect::warehouse {

namespace {

using ast::AlterAction;

// What one ALTER says. PostgreSQL's ALTER TABLE has the commands, and the rest follows it.
struct Alteration {
  std::unique_ptr<ast::AlterTableStatement> statement;
  std::vector<ColumnNote> notes;
  std::optional<std::string> comment;
  ast::StatementPtr derived;  // May be null.

  ast::AlterCommand& Add(AlterAction action, std::string name = "") const {
    ast::AlterCommand& command = statement->commands.emplace_back();
    command.action = action;
    command.name = std::move(name);
    return command;
  }
};

// A list with or without parentheses.
template <typename Read>
void ReadLooseList(Parser& parser, const Read& read) {
  const bool has_parenthesis = parser.Take(Word::kLeftParen);
  ReadList(parser, read);
  if (has_parenthesis) parser.Expect(Word::kRightParen);
}

bool TakeColumnWord(Parser& parser) {
  return parser.Take(Word::kColumn) || parser.Take(Word::kColumns);
}

void ReadAdd(Parser& parser, const System& system, Alteration* change) {
  TableParts parts;
  if (parser.Is(Word::kPartition) || parser.Is("row") || parser.Is("search")) {
    RefuseWord(parser, "ALTER TABLE with ADD");
  }
  if (!ReadTableConstraint(parser, system, &parts)) {
    bool if_not_exists = false;
    TakeColumnWord(parser);
    ReadLooseList(parser, [&] {
      parser.Take(Word::kColumn);
      if_not_exists |= TakeIfNotExists(parser);
      ReadColumn(parser, system, &parts);
      if (parts.columns.back().type == nullptr) parser.Fail();
      ast::AlterCommand& add = change->Add(AlterAction::kAddColumn);
      add.if_not_exists = if_not_exists;
      add.column = std::make_unique<ast::ColumnDefinition>(std::move(parts.columns.back()));
    });
  }
  for (const DeclaredKey& key : parts.keys) {
    parts.checks.push_back(MakeKeyCheck(key, change->statement->relation.name));
    for (const std::string& column : key.columns) {
      if (key.is_primary()) change->Add(AlterAction::kSetNotNull, column);
    }
  }
  for (ast::Constraint& check : parts.checks) {
    change->Add(AlterAction::kAddConstraint).constraint =
        std::make_unique<ast::Constraint>(std::move(check));
  }
  change->notes = std::move(parts.notes);
}

// Of a check that MakeKeyCheck has made: true OR ROW(columns, 'PRIMARY KEY') IS NULL.
bool DeclaresPrimaryKey(const ast::Expr& check) {
  const auto* const either = ast::TryAs<ast::Boolean>(&check);
  if (either == nullptr || either->args.size() != 2 ||
      !ast::Equal(*either->args[0], *MakeTruth(true, -1))) {
    return false;
  }
  bool is_primary = false;
  ast::WalkExprs(std::as_const(*either->args[1]), [&is_primary](const ast::Expr& part) {
    const auto* const kind = ast::TryAs<ast::Constant>(&part);
    if (kind == nullptr) return ast::WalkStep::kDescend;
    is_primary = kind->text == "PRIMARY KEY";
    return ast::WalkStep::kStop;
  });
  return is_primary;
}

ast::StatementPtr MakeDropPrimaryKey(const ast::RelationName& name, bool if_exists) {
  return MakeDerived("ALTER TABLE", [=](DerivationHost& host) -> Status {
    HELIOS_TRY(const catalog::Table* const table, host.LockTable(name));
    for (const catalog::Constraint& key : table->constraints) {
      bool is_primary = key.kind == catalog::ConstraintKind::kPrimary;
      if (key.kind == catalog::ConstraintKind::kCheck) {
        HELIOS_TRY(const ast::ExprPtr check,
                   LoadExpression(key.check_sql, host.ShareSnapshot(), table));
        is_primary = DeclaresPrimaryKey(*check);
      }
      if (is_primary) return host.Run(MakeAlter(name, AlterAction::kDropConstraint, key.name));
    }
    if (if_exists) return Status::Ok();
    return Error(ErrorCode::kUndefinedObject).Message("the table has no primary key");
  });
}

void ReadDropPart(Parser& parser, const System& system, Alteration* change) {
  if (TakeWords(parser, "clustering", "key")) return;
  if (parser.Take(Word::kConstraint)) {
    const bool if_exists = TakeIfExists(parser);
    change->Add(AlterAction::kDropConstraint, ReadDatabaseName(parser, system)).if_exists =
        if_exists;
  } else if (parser.Take(Word::kPrimary, Word::kKey)) {
    change->derived = MakeDropPrimaryKey(change->statement->relation, TakeIfExists(parser));
  } else if (parser.Is(Word::kForeign) || parser.Is(Word::kUnique) || parser.Is(Word::kPartition)) {
    RefuseWord(parser, "ALTER TABLE with DROP");
  } else {
    TakeColumnWord(parser);
    const bool if_exists = TakeIfExists(parser);
    ReadLooseList(parser, [&] {
      change->Add(AlterAction::kDropColumn, parser.ReadName()).if_exists = if_exists;
    });
  }
  // They are about keys that point here, and no key depends on another.
  if (!parser.Take(Word::kCascade)) parser.Take(Word::kRestrict);
}

void ReadNewType(Parser& parser, const System& system, const std::string& column,
                 Alteration* change) {
  ColumnType type = system.read_type(parser);
  auto definition = std::make_unique<ast::ColumnDefinition>();
  definition->name = column;
  definition->type = std::make_unique<ast::TypeName>(std::move(type.type));
  definition->collation = ReadColumnCollation(parser);
  ast::AlterCommand& command = change->Add(AlterAction::kAlterType, column);
  command.column = std::move(definition);
  command.keeps_scale = true;
  change->notes.push_back({column, std::move(type.declared), std::nullopt});
}

void ReadColumnChange(Parser& parser, const System& system, Alteration* change) {
  parser.Take(Word::kColumn);
  const std::string column = parser.ReadName();
  if (parser.Take(Word::kComment)) {
    change->notes.push_back({column, "", ReadString(parser)});
  } else if (TakeWords(parser, "unset", "comment")) {
    change->notes.push_back({column, "", ""});
  } else if (parser.Take(Word::kDrop, Word::kDefault)) {
    change->Add(AlterAction::kDropDefault, column);
  } else if (parser.Take(Word::kSet, Word::kDefault)) {
    change->Add(AlterAction::kSetDefault, column).expr = ReadExpr(parser);
  } else if (parser.Take(Word::kDrop, Word::kNot)) {
    parser.Expect(Word::kNull);
    change->Add(AlterAction::kDropNotNull, column);
  } else if (parser.Take(Word::kSet, Word::kNot) || parser.Take(Word::kNot)) {
    parser.Expect(Word::kNull);
    change->Add(AlterAction::kSetNotNull, column);
  } else if (parser.Take(Word::kSet) && !parser.Take("data")) {
    RefuseWord(parser, "ALTER COLUMN with SET");
  } else if (parser.Is(Word::kDrop) || parser.Is("unset") || parser.Is(Word::kFirst) ||
             parser.Is("after") || parser.Is("sync")) {
    RefuseWord(parser, "ALTER COLUMN with");
  } else {
    parser.Take("type");
    ReadNewType(parser, system, column, change);
  }
}

void ReadSetPart(Parser& parser, Alteration* change) {
  if (parser.Take("secure")) {
    change->Add(AlterAction::kSetOptions).options = {MakeOption("security_barrier", "true")};
    return;
  }
  ObjectOptions options;
  if (!ReadObjectOption(parser, &options)) RefuseWord(parser, "ALTER with SET");
  do {
    parser.Take(Word::kComma);
  } while (ReadObjectOption(parser, &options));
  change->comment = std::move(options.comment);
  change->Add(AlterAction::kSetOptions).options = std::move(options.properties);
}

void ReadUnsetPart(Parser& parser, Alteration* change) {
  ReadList(parser, [&] {
    if (parser.Take("tblproperties")) {
      TakeIfExists(parser);
      change->Add(AlterAction::kResetOptions).options =
          ReadProperties(parser, /*has_values=*/false);
    } else if (parser.Take("secure")) {
      change->Add(AlterAction::kResetOptions).options = {MakeOption("security_barrier", "")};
    } else if (parser.Take(Word::kComment)) {
      change->comment = "";
    } else if (IsHintParameter(parser)) {
      parser.Advance();
    } else {
      RefuseWord(parser, "ALTER with UNSET");
    }
  });
}

// False: the words here begin no change.
bool ReadChange(Parser& parser, const System& system, Alteration* change) {
  if (parser.Take(Word::kAdd)) {
    ReadAdd(parser, system, change);
  } else if (parser.Take(Word::kDrop)) {
    ReadDropPart(parser, system, change);
  } else if (parser.Take(Word::kAlter) || parser.Take("modify") || parser.Take("change")) {
    ReadLooseList(parser, [&] { ReadColumnChange(parser, system, change); });
  } else if (TakeWords(parser, "owner", "to") || TakeWords(parser, "set", "owner")) {
    parser.Take(Word::kTo);
    auto owner = std::make_unique<ast::RoleName>();
    owner->name = parser.ReadName();
    change->Add(AlterAction::kOwnerTo).owner = std::move(owner);
  } else if (parser.Take(Word::kSet)) {
    ReadSetPart(parser, change);
  } else if (parser.Take("unset")) {
    ReadUnsetPart(parser, change);
  } else if (parser.Is("cluster")) {
    ObjectOptions hints;
    return ReadObjectOption(parser, &hints);
  } else {
    return TakeWords(parser, "suspend", "recluster") || TakeWords(parser, "resume", "recluster");
  }
  return true;
}

// The first step becomes the main part of the series.
void AddRename(ast::ObjectType kind, const ast::RelationName& from, const ast::RelationName& to,
               bool if_exists, Series* series) {
  series->RequireDatabase(to.catalog);
  // Its old name may be taken in the new schema, and its new name in the old one.
  ast::RelationName interim = InterimNameOf(from);
  auto rename = MakeRename(kind, from, from.schema == to.schema ? to.name : interim.name);
  rename->if_exists = if_exists;
  series->AddMain(std::move(rename));
  if (from.schema == to.schema) return;
  auto move = Make<ast::AlterObjectSchemaStatement>(from.location);
  move->object_type = kind;
  move->relation = interim;
  move->new_schema = to.schema;
  series->Add(std::move(move));
  interim.catalog = to.catalog;
  interim.schema = to.schema;
  series->Add(MakeRename(kind, interim, to.name));
}

// Behind SWAP WITH.
ast::StatementPtr ReadSwap(Parser& parser, const System& system, const ast::RelationName& table,
                           bool if_exists) {
  const ast::RelationName other = ReadObjectName(parser, system);
  ast::RelationName aside = InterimNameOf(InterimNameOf(table));
  Series series(parser);
  auto rename = MakeRename(ast::ObjectType::kTable, table, aside.name);
  rename->if_exists = if_exists;
  series.AddMain(std::move(rename));
  series.set_may_end_early(if_exists);
  const auto add = [&](const ast::RelationName& from, const ast::RelationName& to) {
    Series step(parser);
    AddRename(ast::ObjectType::kTable, from, to, /*if_exists=*/false, &step);
    series.Add(step.Take(/*commits=*/false));
  };
  add(other, table);
  add(aside, other);
  return series.Take();
}

// Behind RENAME: of a column or a constraint.
ast::StatementPtr ReadRenamePart(Parser& parser, const ast::RelationName& table, bool if_exists) {
  const bool is_constraint = parser.Take(Word::kConstraint);
  if (!is_constraint) parser.Expect(Word::kColumn);
  const std::string old_name = parser.ReadName();
  parser.Expect(Word::kTo);
  Series series(parser);
  const auto type = is_constraint ? ast::ObjectType::kTableConstraint : ast::ObjectType::kColumn;
  auto rename = MakeRenamePart(type, table, old_name, parser.ReadName());
  rename->if_exists = if_exists;
  series.Add(std::move(rename));
  return series.Take();
}

}  // namespace

ast::StatementPtr ReadRename(Parser& parser, const System& system, ast::ObjectType kind,
                             const ast::RelationName& old_name, bool if_exists) {
  ast::RelationName new_name = ReadObjectName(parser, system);
  // To Snowflake a name without a schema is one of the current schema, here as anywhere.
  if (!system.is_snowflake && new_name.schema.empty()) new_name.schema = old_name.schema;
  Series series(parser);
  AddRename(kind, old_name, new_name, if_exists, &series);
  series.set_may_end_early(if_exists);
  return series.Take();
}

ast::StatementPtr ReadAlterRelation(Parser& parser, const System& system, ast::ObjectType kind) {
  Alteration change;
  change.statement = Make<ast::AlterTableStatement>(parser.location());
  const bool is_view = kind == ast::ObjectType::kView;
  const bool if_exists = TakeIfExists(parser);
  const ast::RelationName table = ReadObjectName(parser, system);
  if (parser.Take(Word::kRename, Word::kTo))
    return ReadRename(parser, system, kind, table, if_exists);
  if (parser.Take(Word::kRename)) return ReadRenamePart(parser, table, if_exists);
  if (!is_view && TakeWords(parser, "swap", "with"))
    return ReadSwap(parser, system, table, if_exists);
  if (is_view && parser.Take(Word::kAs)) return ReadNewViewQuery(parser, system, table);
  change.statement->object_type = kind;
  change.statement->relation = table;
  change.statement->if_exists = if_exists;
  if (!ReadChange(parser, system, &change)) {
    return RefuseWord(parser, is_view ? "ALTER VIEW with" : "ALTER TABLE with");
  }
  // Also a hint asks whether the table is there, and whether the client owns it.
  if (change.statement->commands.empty()) change.Add(AlterAction::kResetOptions);
  Series series(parser);
  series.AddMain(std::move(change.statement));
  series.set_may_end_early(if_exists);
  AddNotes(change.notes, table, &series);
  AddComment(kind, ObjectNamed(NamesOf(table)), change.comment, &series);
  if (change.derived != nullptr) series.Add(std::move(change.derived));
  return series.Take();
}

}  // namespace helios::sql::dialect::warehouse

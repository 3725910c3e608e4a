#include <algorithm>
#include <charconv>
#include <map>
#include <set>

#include "common/base/ascii.h"
#include "common/base/sqlstate.h"
#include "common/catalog/mysql_collations.h"
#include "common/types/integer_range.h"
#include "common/types/sized_types.h"
#include "dialect/common/parser/statement_nodes.h"
#include "dialect/mysql/parser/derived.h"
#include "dialect/mysql/parser/readers.h"
#include "dialect/mysql/registration.h"
#include "query/ddl/partitions/partition_parts.h"
#include "query/sql/ast/util.h"
#include "query/sql/definition/load.h"
#include "query/sql/derivation.h"

namespace helios::sql::mysql {

namespace {

using dialect::MakeAlter;
using dialect::NameOfObject;

bool AreChecksOff(DerivationHost& host) {
  return host.Setting("mysql.foreign_key_checks") == "OFF";
}

// Unlike a cancellation, a deadlock or a full disk, it comes from what the statement says.
bool IsOfDefinition(const Status& error) {
  constexpr std::string_view kClasses[] = {"0A", "22", "23", "3F", "42"};
  return std::ranges::count(kClasses, SqlState(error.code()).substr(0, 2)) != 0;
}

bool IsDone(const Status& made) {
  return made.ok() || made.Is(ErrorCode::kDuplicateObject) || made.Is(ErrorCode::kDuplicateTable);
}

ast::StatementPtr MakeAddConstraint(const ast::RelationName& table, ast::Constraint key) {
  auto alter = MakeAlter(table, ast::AlterAction::kAddConstraint);
  alter->commands[0].constraint = std::make_unique<ast::Constraint>(std::move(key));
  return alter;
}

// As InnoDB counts: behind the greatest number that a key of the table has.
std::string NameForeignKey(DerivationHost& host, const catalog::Table& table) {
  constexpr std::string_view kInfix = "_ibfk_";
  uint16_t greatest = 0;
  for (const catalog::Constraint& key : table.constraints) {
    const size_t infix = key.name.rfind(kInfix);
    if (infix == std::string::npos) continue;
    uint16_t number = 0;
    std::from_chars(key.name.data() + infix + kInfix.size(), key.name.data() + key.name.size(),
                    number);
    greatest = std::max(greatest, number);
  }
  return fmt::format("{}{}{}", table.name, kInfix,
                     greatest + host.CountDeferred({.table = table.oid}) + 1);
}

// The same words may have given the parent another collation in an earlier release.
Status TakeOlderCollation(DerivationHost& host, const catalog::Table& table,
                          const catalog::Column& own, const catalog::Column& parent) {
  if (catalog::IsCollationOfFormat5(parent.collation) ||
      !catalog::IsCollationOfFormat5(own.collation) ||
      !catalog::YieldsTo(own.collation, parent.collation))
    return Status::Ok();
  auto alter =
      MakeAlter(NameOfObject(host.snapshot(), table), ast::AlterAction::kAlterType, own.name);
  const catalog::MySqlCollation& older = *catalog::FindMySqlCollation(parent.collation);
  alter->commands[0].column = std::make_unique<ast::ColumnDefinition>();
  alter->commands[0].column->collation = {"pg_catalog", std::string(older.name)};
  host.Warn(fmt::format("column '{}' takes the collation {} of the column that it references",
                        own.name, older.shown()));
  return host.Run(std::move(alter));
}

// BIGINT UNSIGNED is a numeric, but a bigint where it counts. A key has to be like its parent.
Status NarrowKeyColumns(DerivationHost& host, const catalog::Table& table,
                        const ast::Constraint& key) {
  HELIOS_TRY(const catalog::Table* const parent, host.FindTable(key.referenced));
  for (size_t i = 0; i < key.columns.size(); ++i) {
    const catalog::Column* const own = table.FindColumn(key.columns[i]);
    const catalog::Column* const other = parent == nullptr || i >= key.referenced_columns.size()
                                             ? nullptr
                                             : parent->FindColumn(key.referenced_columns[i]);
    if (own != nullptr && other != nullptr)
      HELIOS_TRY(TakeOlderCollation(host, table, *own, *other));
    if (own == nullptr || own->type != kUnsigned64) continue;
    if (other != nullptr && other->type.oid == type_oid::kNumeric) continue;
    auto column = std::make_unique<ast::ColumnDefinition>();
    column->type = std::make_unique<ast::TypeName>();
    column->type->names = {kSchema, "bigint_unsigned"};
    auto alter =
        MakeAlter(NameOfObject(host.snapshot(), table), ast::AlterAction::kAlterType, own->name);
    alter->commands[0].column = std::move(column);
    HELIOS_TRY(host.Run(std::move(alter)));
  }
  return Status::Ok();
}

void SpellAsIn(const catalog::Table& table, ast::NameList* names) {
  for (std::string& name : *names) {
    for (const catalog::Column& column : table.columns) {
      if (!column.dropped && table.FindColumn(name) == nullptr &&
          EqualsIgnoringCase(column.name, name))
        name = column.name;
    }
  }
}

Status AddForeignKey(DerivationHost& host, const ast::RelationName& written, ast::Constraint key) {
  HELIOS_TRY(const catalog::Table* const table, host.LockTable(written));
  const ast::RelationName name = NameOfObject(host.snapshot(), *table);
  if (key.name.empty()) key.name = NameForeignKey(host, *table);
  // MySQL looks for the parent in the child's database.
  if (key.referenced.schema.empty() && !table->temporary) key.referenced.schema = name.schema;
  HELIOS_TRY(const catalog::Table* const parent, host.FindTable(key.referenced));
  if (parent != nullptr) SpellAsIn(*parent, &key.referenced_columns);
  SpellAsIn(*table, &key.columns);
  HELIOS_TRY(NarrowKeyColumns(host, *table, key));
  if (!AreChecksOff(host)) return host.Run(MakeAddConstraint(name, std::move(key)));
  key.not_valid = true;
  DeferredKey waiting{table->oid, key.referenced.name};
  ast::StatementPtr add = MakeAddConstraint(name, std::move(key));
  Status added = host.Try(*add);
  using enum ErrorCode;
  const bool lacks_parent = added.Is(kUndefinedTable) || added.Is(kInvalidForeignKey) ||
                            added.Is(kUndefinedColumn) || added.Is(kInvalidSchemaName);
  return lacks_parent ? host.Defer(std::move(waiting), std::move(add)) : std::move(added);
}

Status DeferForeignKeys(DerivationHost& host, const std::set<Oid>& dropped) {
  const catalog::Snapshot& snapshot = host.snapshot();
  std::set<Oid> children;
  for (const Oid oid : dropped) {
    const catalog::Table* const parent = snapshot.FindTable(oid);
    if (parent == nullptr) continue;
    for (const Oid child : parent->referenced_by) {
      if (!dropped.contains(child) && snapshot.FindTable(child) != nullptr) children.insert(child);
    }
  }
  for (const Oid oid : children) {
    const catalog::Table& child = *snapshot.FindTable(oid);
    const ast::RelationName name = NameOfObject(snapshot, child);
    for (const catalog::Constraint& key : child.constraints) {
      if (!dropped.contains(key.referenced_table)) continue;
      ast::Constraint again = compute::KeyAsWritten(snapshot, child, key);
      again.not_valid = true;
      DeferredKey waiting{oid, again.referenced.name};
      HELIOS_TRY(host.Run(MakeAlter(name, ast::AlterAction::kDropConstraint, key.name)));
      HELIOS_TRY(host.Defer(std::move(waiting), MakeAddConstraint(name, std::move(again))));
    }
  }
  return Status::Ok();
}

// The views that read the relations, directly or not. Each comes behind those that it reads.
std::vector<const catalog::Table*> ViewsAbove(const catalog::Snapshot& snapshot,
                                              const std::set<Oid>& relations) {
  std::map<Oid, size_t> heights;
  std::set<Oid> level = relations;
  // Views that read each other would have no end.
  for (size_t height = 0; !level.empty() && height <= heights.size(); ++height) {
    for (const Oid oid : std::exchange(level, {})) {
      for (const catalog::Object* const user : snapshot.UsersOf(oid)) {
        const catalog::Table* const view = snapshot.FindTable(user->oid);
        if (view == nullptr || view->table_kind != catalog::TableKind::kView ||
            relations.contains(view->oid)) {
          continue;
        }
        heights[view->oid] = height;
        level.insert(view->oid);
      }
    }
  }
  std::vector<const catalog::Table*> views;
  views.reserve(heights.size());
  for (const auto& [oid, height] : heights) views.push_back(snapshot.FindTable(oid));
  std::ranges::stable_sort(views, {},
                           [&heights](const catalog::Table* view) { return heights[view->oid]; });
  return views;
}

// With the names that its tables have now.
Result<std::unique_ptr<ast::CreateViewStatement>> MakeCreateView(DerivationHost& host,
                                                                 const catalog::Table& view) {
  auto create = std::make_unique<ast::CreateViewStatement>();
  create->relation = NameOfObject(host.snapshot(), view);
  HELIOS_TRY(create->query, LoadQuery(view.view_sql, host.ShareSnapshot()));
  for (const catalog::Column& column : view.columns) create->columns.push_back(column.name);
  for (const auto& [name, value] : view.options) {
    create->options.push_back(dialect::MakeOption(name, value));
  }
  return create;
}

Result<ast::StatementPtr> MakeViewAgain(DerivationHost& host, const catalog::Table& view) {
  HELIOS_TRY(auto create, MakeCreateView(host, view));
  ast::ObjectName name = dialect::ObjectNamed(dialect::NamesOf(create->relation));
  auto series = std::make_unique<ast::SeriesStatement>();
  series->parts.push_back(std::move(create));
  series->parts.push_back(
      dialect::MakeChangeOwner(ast::ObjectType::kTable, std::move(name),
                               {.name = host.snapshot().FindRole(view.owner)->name}));
  return ast::StatementPtr(std::move(series));
}

Status DeferViews(DerivationHost& host, const std::set<Oid>& dropped) {
  auto drop = std::make_unique<ast::DropStatement>();
  drop->object_type = ast::ObjectType::kView;
  drop->behavior = ast::DropBehavior::kCascade;
  for (const catalog::Table* const view : ViewsAbove(host.snapshot(), dropped)) {
    HELIOS_TRY(ast::StatementPtr again, MakeViewAgain(host, *view));
    HELIOS_TRY(host.Defer({}, std::move(again)));
    drop->objects.push_back(
        dialect::ObjectNamed(dialect::NamesOf(NameOfObject(host.snapshot(), *view))));
  }
  return drop->objects.empty() ? Status::Ok() : host.Run(std::move(drop));
}

Status DropRelations(DerivationHost& host, const ast::DropStatement& written) {
  ast::StatementPtr copy = ast::Clone(written);
  auto& drop = ast::As<ast::DropStatement>(*copy);
  const bool skips_views = drop.if_exists && drop.object_type == ast::ObjectType::kTable;
  std::set<Oid> dropped;
  for (ast::ObjectName& name : std::exchange(drop.objects, {})) {
    HELIOS_TRY(const catalog::Table* const table,
               host.FindTable(dialect::RelationNamed(name.names)));
    if (table != nullptr && skips_views && table->table_kind == catalog::TableKind::kView) continue;
    if (table != nullptr) dropped.insert(table->oid);
    drop.objects.push_back(std::move(name));
  }
  if (AreChecksOff(host)) {
    HELIOS_TRY(DeferForeignKeys(host, dropped));
    HELIOS_TRY(DeferViews(host, dropped));
  }
  return drop.objects.empty() ? Status::Ok() : host.Run(std::move(copy));
}

Status RunRenames(DerivationHost& host, const ast::Statement& renames,
                  const std::vector<ast::RelationName>& new_names) {
  std::map<Oid, std::unique_ptr<ast::CreateViewStatement>> views;
  for (const ast::RelationName& name : new_names) {
    HELIOS_TRY(const catalog::Table* const replaced, host.FindTable(name));
    if (replaced == nullptr) continue;
    for (const catalog::Object* const user : host.snapshot().UsersOf(replaced->oid)) {
      const catalog::Table* const view = host.snapshot().FindTable(user->oid);
      if (view == nullptr || view->view_dialect != kMarks.dialect) continue;
      HELIOS_TRY(views[view->oid], MakeCreateView(host, *view));
    }
  }
  HELIOS_TRY(host.Run(ast::Clone(renames)));
  for (auto& [oid, create] : views) {
    const catalog::Table* const view = host.snapshot().FindTable(oid);
    if (view == nullptr) continue;
    create->relation = NameOfObject(host.snapshot(), *view);
    create->or_replace = create->may_change_columns = true;
    HELIOS_TRY(host.Run(std::move(create)));
  }
  return Status::Ok();
}

}  // namespace

ast::StatementPtr MakeAddForeignKey(const ast::RelationName& table, ast::Constraint key) {
  return MakeDerived("ALTER TABLE", [table, key = std::move(key)](DerivationHost& host) {
    return AddForeignKey(host, table, ast::Clone(key));
  });
}

ast::StatementPtr MakeKeysWaitingFor(const std::string& parent) {
  return MakeDerived("ALTER TABLE", [parent](DerivationHost& host) -> Status {
    while (ast::StatementPtr add = host.TakeDeferred({.parent = parent})) {
      Status added = host.Try(*add);
      if (IsDone(added)) continue;
      if (!IsOfDefinition(added)) return added;
      // The parent may get its key by a later statement.
      HELIOS_TRY(host.Defer({}, std::move(add)));
    }
    return Status::Ok();
  });
}

ast::StatementPtr MakeAllWaiting() {
  return MakeDerived("SET", [](DerivationHost& host) -> Status {
    if (AreChecksOff(host)) return Status::Ok();
    while (const ast::StatementPtr waiting = host.TakeDeferred({})) {
      Status made = host.Try(*waiting);
      if (IsDone(made) || made.Is(ErrorCode::kUndefinedTable)) continue;
      if (!IsOfDefinition(made)) return made;
      const auto* const alter = ast::TryAs<ast::AlterTableStatement>(waiting.get());
      host.Warn(fmt::format(
          "{} is not created: {}",
          alter == nullptr ? "a view" : "foreign key " + alter->commands[0].constraint->name,
          made.info().message));
    }
    return Status::Ok();
  });
}

ast::StatementPtr MakeDropRelations(std::unique_ptr<ast::DropStatement> drop) {
  const char* const name =
      drop->object_type == ast::ObjectType::kTable ? "DROP TABLE" : "DROP VIEW";
  return MakeDerived(
      name, [drop = std::move(drop)](DerivationHost& host) { return DropRelations(host, *drop); });
}

ast::StatementPtr MakeRenames(ast::StatementPtr renames, std::vector<ast::RelationName> new_names) {
  return MakeDerived("ALTER TABLE",
                     [renames = std::move(renames), new_names = std::move(new_names)](
                         DerivationHost& host) { return RunRenames(host, *renames, new_names); });
}

}  // namespace helios::sql::mysql

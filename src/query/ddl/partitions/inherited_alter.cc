// ALTER TABLE on a table that others inherit from. A statement changes the table first, then each
// table below it, once, behind those that it inherits from. What a table has from several parents
// stays until the last of them loses it.

#include <algorithm>
#include <set>
#include <utility>

#include "common/catalog/inheritance.h"
#include "query/ddl/partitions/inheritance.h"
#include "query/ddl/partitions/partitions.h"
#include "query/ddl/tables/alter_order.h"
#include "query/ddl/tables/alter_rules.h"
#include "query/ddl/tables/alter_table.h"
#include "query/session/access/name_resolution.h"
#include "query/sql/ast/util.h"
#include "query/sql/definition/load.h"

namespace helios::compute {

namespace ast = sql::ast;

namespace {

using ast::AlterAction;

Error BadTable() { return Error(ErrorCode::kInvalidTableDefinition); }

bool IsCheckForChildren(const ast::Constraint& constraint) {
  return constraint.constraint == ast::ConstraintKind::kCheck && !constraint.no_inherit;
}

// Whether the command changes child tables too.
bool ReachesChildren(const ast::AlterCommand& command, bool only) {
  switch (command.action) {
    case AlterAction::kDropColumn:
    case AlterAction::kDropConstraint:
      return true;  // With ONLY, they keep what goes here.
    case AlterAction::kAddConstraint:
      return !only && IsCheckForChildren(*command.constraint);
    case AlterAction::kAddColumn:
    case AlterAction::kValidateConstraint:
      return !only;
    default:
      return !only && ChangesColumnsBelow(command.action);
  }
}

bool ReachesChildren(const ast::AlterTableStatement& statement) {
  return std::ranges::any_of(statement.commands, [&statement](const ast::AlterCommand& command) {
    return ReachesChildren(command, statement.relation.only);
  });
}

}  // namespace

Status LockChildTables(SessionCatalog& catalog, Oid table_oid, hidb::TableLockMode mode) {
  // Once a table is locked, nobody can make another child of it.
  std::set<Oid> locked = {table_oid};
  while (true) {
    const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
    const std::vector<const catalog::Table*> tree =
        catalog::InheritanceTree(*snapshot, *snapshot->FindTable(table_oid));
    const auto next = std::ranges::find_if(
        tree, [&locked](const catalog::Table* one) { return !locked.contains(one->oid); });
    if (next == tree.end()) return Status::Ok();
    const catalog::Table& child = **next;
    locked.insert(child.oid);
    HELIOS_TRY(catalog.RequireUnused(child.oid, child.name));
    HELIOS_TRY(catalog.LockTable(child.oid, mode, child.name));
    HELIOS_TRY(catalog.Rebase());
  }
}

Status LockRelatives(SessionCatalog& catalog, Oid table,
                     const ast::AlterTableStatement& statement) {
  for (const ast::AlterCommand& command : statement.commands) {
    if (command.action != AlterAction::kInherit) continue;
    HELIOS_TRY(LockParent(catalog, command.relation).status());
  }
  return ReachesChildren(statement) ? LockChildTables(catalog, table, LockModeOf(statement))
                                    : Status::Ok();
}

namespace {

// One statement on its way through the tables below the one that it names.
class ChildAlteration {
 public:
  ChildAlteration(QueryRunner& runner, const ast::AlterTableStatement& statement,
                  const catalog::Table& before)
      : runner_(runner), statement_(statement), before_(before) {}

  Status Run() {
    const std::shared_ptr<const catalog::Snapshot> snapshot = runner_.catalog().Current();
    const catalog::Table& table = *snapshot->FindTable(before_.oid);
    for (const catalog::Table* one : catalog::InheritanceTree(*snapshot, table)) {
      tree_.push_back(one->oid);
    }
    if (tree_.size() == 1) return Status::Ok();
    if (!statement_.relation.only) {
      NoteChanges(table);
      for (size_t i = 1; i < tree_.size(); ++i) HELIOS_TRY(Alter(tree_[i]));
    }
    return Settle();
  }

 private:
  using Parts = std::set<std::pair<Oid, std::string>>;  // By table.

  // What the statement has taken from the table itself, and given to it: perhaps a new part of the
  // same name.
  void NoteChanges(const catalog::Table& table) {
    for (const ast::AlterCommand& command : statement_.commands) {
      if (command.action == AlterAction::kDropColumn) {
        dropped_columns_.emplace(table.oid, command.name);
      } else if (command.action == AlterAction::kDropConstraint) {
        dropped_checks_.emplace(table.oid, command.name);
      } else if (command.action == AlterAction::kAddColumn) {
        gained_columns_.emplace(table.oid, command.column->name);
      }
    }
    for (const catalog::Constraint& check : table.constraints) {
      const bool is_new = std::ranges::find(before_.constraints, check.oid,
                                            &catalog::Constraint::oid) == before_.constraints.end();
      if (is_new && catalog::FindInheritedCheck(table, check.name) == &check) {
        added_checks_.push_back(check);
        gained_checks_.emplace(table.oid, check.name);
      }
    }
  }

  std::vector<const catalog::Table*> ParentsOf(const catalog::Table& table) const {
    return catalog::ParentsOf(*runner_.catalog().Current(), table);
  }
  // How many parents have got the part by this statement. One that had it before hands nothing on.
  int64_t CountGaining(const catalog::Table& table, const std::string& name,
                       const Parts& gained) const {
    return std::ranges::count_if(ParentsOf(table), [&](const catalog::Table* parent) {
      return gained.contains({parent->oid, name});
    });
  }
  // Whether some parent has the part and has not lost it.
  template <typename Has>
  bool IsKept(const catalog::Table& table, const std::string& name, const Parts& dropped,
              const Has& has) const {
    return std::ranges::any_of(ParentsOf(table), [&](const catalog::Table* parent) {
      return has(*parent) && !dropped.contains({parent->oid, name});
    });
  }
  // Whether the table has the column from one that the statement does not change.
  bool HasFromElsewhere(const catalog::Table& table, const std::string& column) const {
    return std::ranges::any_of(ParentsOf(table), [&](const catalog::Table* parent) {
      return parent->FindColumn(column) != nullptr &&
             std::ranges::find(tree_, parent->oid) == tree_.end();
    });
  }

  void SendMerging(int64_t count, const std::string& what) {
    for (; count > 0; --count) {
      runner_.state().SendNotice(Notice::Severity::kNotice, "00000", "merging " + what);
    }
  }

  Status Alter(Oid oid) {
    added_columns_.clear();
    new_checks_.clear();
    const std::shared_ptr<const catalog::Snapshot> snapshot = runner_.catalog().Current();
    const catalog::Table& table = *snapshot->FindTable(oid);
    const ast::StatementPtr copy = ast::Clone(statement_);
    std::vector<ast::AlterCommand> commands;
    for (ast::AlterCommand& command : ast::As<ast::AlterTableStatement>(*copy).commands) {
      HELIOS_TRY(const bool applies, Adapt(table, &command));
      if (!applies) continue;
      // Whoever validates a check changes nothing.
      if (command.action != AlterAction::kValidateConstraint) {
        HELIOS_TRY(RequireOwner(runner_.catalog(), table));
      }
      commands.push_back(std::move(command));
    }
    for (const catalog::Constraint& check : added_checks_) {
      HELIOS_TRY(const bool is_missing, LacksCheck(table, check));
      if (!is_missing) continue;
      ast::AlterCommand& command = commands.emplace_back();
      command.action = AlterAction::kAddConstraint;
      command.constraint = std::make_unique<ast::Constraint>();
      command.constraint->constraint = ast::ConstraintKind::kCheck;
      command.constraint->name = check.name;
      command.constraint->not_valid = !check.validated;
      HELIOS_TRY(command.constraint->expr,
                 sql::LoadExpression(check.check_sql, runner_.catalog().Current()));
    }
    if (commands.empty()) return Status::Ok();
    HELIOS_TRY(AlterAlone(runner_, oid, commands).status());
    if (!added_columns_.empty() || !new_checks_.empty()) MarkInherited(oid);
    return Status::Ok();
  }

  // Makes the command one for the child table. False: there is nothing to do there.
  Result<bool> Adapt(const catalog::Table& table, ast::AlterCommand* command) {
    switch (command->action) {
      case AlterAction::kAddColumn:
        return AdaptAddColumn(table, command);
      case AlterAction::kDropColumn: {
        const catalog::Column* const own = table.FindColumn(command->name);
        const auto has = [&](const catalog::Table& parent) {
          return parent.FindColumn(command->name) != nullptr;
        };
        const bool goes = own != nullptr && !own->is_local && has(before_) &&
                          !IsKept(table, command->name, dropped_columns_, has);
        if (goes) dropped_columns_.emplace(table.oid, command->name);
        return goes;
      }
      case AlterAction::kDropConstraint: {
        const catalog::Constraint* const own = catalog::FindInheritedCheck(table, command->name);
        const auto has = [&](const catalog::Table& parent) {
          return catalog::FindInheritedCheck(parent, command->name) != nullptr;
        };
        const bool goes = own != nullptr && !own->is_local && has(before_) &&
                          !IsKept(table, command->name, dropped_checks_, has);
        if (goes) dropped_checks_.emplace(table.oid, command->name);
        return goes;
      }
      case AlterAction::kValidateConstraint: {
        const catalog::Constraint* const own = catalog::FindInheritedCheck(table, command->name);
        return own != nullptr && !own->validated &&
               catalog::FindInheritedCheck(before_, command->name) != nullptr;
      }
      case AlterAction::kAlterType:
        if (HasFromElsewhere(table, command->name)) {
          return BadTable().Message("cannot alter inherited column \"{}\" of relation \"{}\"",
                                    command->name, table.name);
        }
        return true;
      default:
        return ChangesColumnsBelow(command->action);
    }
  }

  Result<bool> AdaptAddColumn(const catalog::Table& table, ast::AlterCommand* command) {
    const std::string name = command->column->name;
    if (command->if_not_exists && before_.FindColumn(name) != nullptr) return false;
    const std::shared_ptr<const catalog::Snapshot> snapshot = runner_.catalog().Current();
    const catalog::Table& above = *snapshot->FindTable(before_.oid);
    const catalog::Column* own = table.FindColumn(name);
    if (own != nullptr && dropped_columns_.contains({table.oid, name})) own = nullptr;
    const int64_t parent_count = CountGaining(table, name, gained_columns_);
    if (parent_count == 0) return false;
    HELIOS_TRY(RequireOwner(runner_.catalog(), table));
    SendMerging(own == nullptr ? parent_count - 1 : parent_count,
                fmt::format("definition of column \"{}\" for child \"{}\"", name, table.name));
    if (own != nullptr) {
      catalog::Column wanted = *above.FindColumn(name);
      wanted.not_null = wanted.generated = false;  // The child keeps its own answer.
      HELIOS_TRY(CheckChildColumn(runner_.catalog(), table, wanted));
      return false;
    }
    HELIOS_TRY(AdaptColumn(above, command->column.get()));
    command->if_not_exists = false;
    added_columns_.insert(name);
    gained_columns_.emplace(table.oid, name);
    return true;
  }

  Result<bool> LacksCheck(const catalog::Table& table, const catalog::Constraint& check) {
    const catalog::Constraint* own = table.FindConstraint(check.name);
    if (own != nullptr && dropped_checks_.contains({table.oid, check.name})) own = nullptr;
    const int64_t parent_count = CountGaining(table, check.name, gained_checks_);
    if (parent_count == 0) return false;
    HELIOS_TRY(RequireOwner(runner_.catalog(), table));
    const std::string merged =
        fmt::format("constraint \"{}\" with inherited definition", check.name);
    if (own == nullptr) {
      SendMerging(parent_count - 1, merged);
      new_checks_.insert(check.name);
      gained_checks_.emplace(table.oid, check.name);
      return true;
    }
    if (own->kind != check.kind || own->check_sql != check.check_sql) {
      return Error(ErrorCode::kDuplicateObject)
          .Message("constraint \"{}\" for relation \"{}\" already exists", check.name, table.name);
    }
    if (own->no_inherit || (check.validated && !own->validated)) {
      return Error(ErrorCode::kInvalidObjectDefinition)
          .Message("constraint \"{}\" conflicts with {} constraint on relation \"{}\"", check.name,
                   own->no_inherit ? "non-inherited" : "NOT VALID", table.name);
    }
    SendMerging(parent_count, merged);
    return false;
  }

  void MarkInherited(Oid oid) {
    DdlEditor editor(runner_.catalog());
    auto table = editor.Copy<catalog::Table>(oid);
    for (catalog::Column& column : table->columns) {
      if (!column.dropped && added_columns_.contains(column.name)) column.is_local = false;
    }
    for (catalog::Constraint& check : table->constraints) {
      if (new_checks_.contains(check.name)) check.is_local = false;
    }
    editor.Put(std::move(table));
    editor.Save();
  }

  Status Settle() {
    DdlEditor editor(runner_.catalog());
    bool has_changed = false;
    for (size_t i = 1; i < tree_.size(); ++i) {
      auto table = editor.Copy<catalog::Table>(tree_[i]);
      if (!TakeOver(editor.current(), table.get())) continue;
      editor.Put(std::move(table));
      has_changed = true;
    }
    if (has_changed) editor.Save();
    return Status::Ok();
  }

  QueryRunner& runner_;
  const ast::AlterTableStatement& statement_;
  const catalog::Table& before_;
  std::vector<Oid> tree_;  // The table itself first.
  std::vector<catalog::Constraint> added_checks_;
  Parts dropped_columns_, dropped_checks_, gained_columns_, gained_checks_;
  // What the child table that is being changed gets.
  std::set<std::string> added_columns_, new_checks_;
};

}  // namespace

Status AlterChildTables(QueryRunner& runner, const ast::AlterTableStatement& statement,
                        const catalog::Table& before) {
  if (before.table_kind != catalog::TableKind::kTable || !ReachesChildren(statement)) {
    return Status::Ok();
  }
  return ChildAlteration(runner, statement, before).Run();
}

Result<std::vector<Oid>> FindRenamedTables(const catalog::Snapshot& snapshot,
                                           const catalog::Table& table, const std::string& column) {
  const std::vector<const catalog::Table*> tree = catalog::InheritanceTree(snapshot, table);
  std::vector<Oid> tables;
  for (const catalog::Table* one : tree) {
    for (const catalog::Table* parent : catalog::ParentsOf(snapshot, *one)) {
      // The table itself may be a changed copy of the snapshot's.
      const bool is_renamed =
          std::ranges::find(tree, parent->oid, &catalog::Table::oid) != tree.end();
      if (parent->FindColumn(column) == nullptr || is_renamed) continue;
      return BadTable().Message("cannot rename inherited column \"{}\"", column);
    }
    tables.push_back(one->oid);
  }
  return tables;
}

}  // namespace helios::compute

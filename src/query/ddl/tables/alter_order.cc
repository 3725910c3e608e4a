#include "query/ddl/tables/alter_order.h"

#include <algorithm>

namespace helios::compute {

namespace ast = sql::ast;

namespace {

using ast::AlterAction;

// The commands of one statement run in PostgreSQL's order, not in theirs: what goes, then types,
// new columns, and what may name them.
int PassOf(const ast::AlterCommand& command) {
  switch (command.action) {
    case AlterAction::kDropColumn:
    case AlterAction::kDropConstraint:
    case AlterAction::kDropDefault:
    case AlterAction::kDropNotNull:
    case AlterAction::kDropExpression:
    case AlterAction::kDropIdentity:
      return 0;
    case AlterAction::kAlterType:
      return 1;
    case AlterAction::kAddColumn:
      return 2;
    case AlterAction::kSetExpression:
    case AlterAction::kSetNotNull:
    case AlterAction::kSetIdentity:
      return 3;
    case AlterAction::kAddConstraint: {
      const ast::ConstraintKind kind = command.constraint->constraint;
      const bool is_key = kind == ast::ConstraintKind::kPrimaryKey ||
                          kind == ast::ConstraintKind::kUnique ||
                          kind == ast::ConstraintKind::kExclusion;
      return is_key ? 4 : 5;
    }
    case AlterAction::kSetDefault:
    case AlterAction::kAddIdentity:
      return 5;
    default:
      return 6;
  }
}

// Other options may move rows, or change what readers are shown.
bool IsTuningOption(const ast::Option& option) {
  constexpr std::string_view kBeginnings[] = {"autovacuum_",      "vacuum_",
                                              "log_autovacuum_",  "fillfactor",
                                              "parallel_workers", "toast_tuple_target"};
  return std::ranges::any_of(kBeginnings,
                             [&](std::string_view one) { return option.name.starts_with(one); });
}

hidb::TableLockMode LockModeOfCommand(const ast::AlterCommand& command) {
  using enum hidb::TableLockMode;
  switch (command.action) {
    case AlterAction::kValidateConstraint:
    case AlterAction::kSetStatistics:
    case AlterAction::kSetColumnOptions:
    case AlterAction::kResetColumnOptions:
    case AlterAction::kClusterOn:
    case AlterAction::kSetWithoutCluster:
      return kShareUpdateExclusive;
    case AlterAction::kSetOptions:
    case AlterAction::kResetOptions:
      return std::ranges::all_of(command.options, IsTuningOption) ? kShareUpdateExclusive
                                                                  : kAccessExclusive;
    case AlterAction::kEnableTrigger:
    case AlterAction::kDisableTrigger:
      return kShareRowExclusive;
    case AlterAction::kAddConstraint:
      return command.constraint->constraint == ast::ConstraintKind::kForeignKey ? kShareRowExclusive
                                                                                : kAccessExclusive;
    default:
      return kAccessExclusive;
  }
}

}  // namespace

std::vector<const ast::AlterCommand*> InPasses(const std::vector<ast::AlterCommand>& commands) {
  std::vector<const ast::AlterCommand*> ordered;
  ordered.reserve(commands.size());
  for (const ast::AlterCommand& command : commands) ordered.push_back(&command);
  std::stable_sort(ordered.begin(), ordered.end(),
                   [](const auto* a, const auto* b) { return PassOf(*a) < PassOf(*b); });
  return ordered;
}

bool FollowsConstraints(const ast::AlterCommand& command) { return PassOf(command) > 4; }

hidb::TableLockMode LockModeOf(const ast::AlterTableStatement& statement) {
  auto mode = hidb::TableLockMode::kShareUpdateExclusive;
  for (const ast::AlterCommand& command : statement.commands)
    mode = std::max(mode, LockModeOfCommand(command));
  return mode;
}

}  // namespace helios::compute

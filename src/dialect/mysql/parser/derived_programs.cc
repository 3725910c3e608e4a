#include <algorithm>
#include <charconv>
#include <ranges>

#include "common/base/error_reasons.h"
#include "common/catalog/routine.h"
#include "common/catalog/trigger.h"
#include "dialect/common/parser/statement_nodes.h"
#include "dialect/mysql/errors/errors.h"
#include "dialect/mysql/parser/derived.h"
#include "query/sql/ast/util.h"
#include "query/sql/derivation.h"

namespace helios::sql::mysql {

namespace {

// Triggers fire in the order of their names, in a dump too. So `audit` is `001.audit` there.
struct NumberedTrigger {
  int number = 0;
  std::string name;

  std::string StoredName() const { return fmt::format("{:03}.{}", number, name); }
};

std::vector<NumberedTrigger> NumberedTriggersOf(const catalog::Table& table) {
  constexpr size_t kDigits = 3;
  std::vector<NumberedTrigger> triggers;
  for (const catalog::Trigger& trigger : table.triggers) {
    const std::string& name = trigger.name;
    if (name.find_first_not_of("0123456789") != kDigits || name[kDigits] != '.') continue;
    triggers.push_back({.name = name.substr(kDigits + 1)});
    std::from_chars(name.data(), name.data() + kDigits, triggers.back().number);
  }
  return triggers;
}

// The schema, table and name of the trigger that runs the function. Empty: there is none.
Result<ast::NameList> FindTriggerOf(DerivationHost& host, const ast::NameList& function) {
  const catalog::Snapshot& snapshot = host.snapshot();
  const catalog::Schema* schema = snapshot.FindSchema(function.front());
  if (function.size() == 1) {
    HELIOS_TRY(schema, host.CurrentSchema());
  }
  if (schema == nullptr) return ast::NameList();
  for (const catalog::Routine* const routine :
       snapshot.FindRoutines(schema->oid, function.back())) {
    for (const catalog::Object* const user : snapshot.UsersOf(routine->oid)) {
      const catalog::Table* const table = snapshot.FindTable(user->oid);
      if (table == nullptr) continue;
      const auto trigger =
          std::ranges::find(table->triggers, routine->oid, &catalog::Trigger::function);
      if (trigger == table->triggers.end()) continue;
      return ast::NameList{snapshot.FindSchema(table->schema)->name, table->name, trigger->name};
    }
  }
  return ast::NameList();
}

Status CreateTriggerAt(DerivationHost& host, const ast::CreateTriggerStatement& trigger,
                       const TriggerPlace& place) {
  HELIOS_TRY(const catalog::Table* const table, host.FindTable(trigger.relation));
  std::vector<NumberedTrigger> others;
  if (table != nullptr) others = NumberedTriggersOf(*table);
  int number = others.empty() ? 1 : others.back().number + 1;
  if (table != nullptr && !place.other.empty()) {
    const auto other = std::ranges::find(others, place.other, &NumberedTrigger::name);
    if (other == others.end()) {
      return Signaled(
          "HY000", 3011,
          fmt::format(
              "Referenced trigger '{}' for the given action time and event type does not exist.",
              place.other));
    }
    number = other->number + (place.precedes ? 0 : 1);
  }
  for (const NumberedTrigger& later : std::views::reverse(others)) {
    if (later.number < number) break;
    HELIOS_TRY(host.Run(
        dialect::MakeRenamePart(ast::ObjectType::kTrigger, trigger.relation, later.StoredName(),
                                NumberedTrigger{later.number + 1, later.name}.StoredName())));
  }
  ast::StatementPtr create = ast::Clone(trigger);
  ast::As<ast::CreateTriggerStatement>(*create).name =
      NumberedTrigger{number, trigger.name}.StoredName();
  return host.Run(std::move(create));
}

}  // namespace

ast::StatementPtr MakeRequireNoTrigger(const ast::NameList& function, bool if_not_exists) {
  return MakeDerived("CREATE TRIGGER", [=](DerivationHost& host) -> Status {
    HELIOS_TRY(const ast::NameList trigger, FindTriggerOf(host, function));
    if (trigger.empty()) return Status::Ok();
    // A series skips only errors that have the SQLSTATE of a duplicate.
    return Signaled(if_not_exists ? "42710" : "HY000", 1359, "Trigger already exists");
  });
}

ast::StatementPtr MakePlacedTrigger(std::unique_ptr<ast::CreateTriggerStatement> trigger,
                                    const TriggerPlace& place) {
  return MakeDerived("CREATE TRIGGER", [trigger = std::move(trigger), place](DerivationHost& host) {
    return CreateTriggerAt(host, *trigger, place);
  });
}

ast::StatementPtr MakeDropTrigger(const ast::NameList& function, bool if_exists) {
  return MakeDerived("DROP TRIGGER", [=](DerivationHost& host) -> Status {
    HELIOS_TRY(const ast::NameList trigger, FindTriggerOf(host, function));
    if (trigger.empty()) {
      Status missing = Error(ErrorCode::kUndefinedObject, ErrorReason::kUnknownTrigger)
                           .Message("trigger \"{}\" does not exist", function.back());
      if (!if_exists) return missing;
      host.Skip(missing);
      return Status::Ok();
    }
    HELIOS_TRY(host.Run(
        dialect::MakeDrop(ast::ObjectType::kTrigger, dialect::ObjectNamed(trigger), if_exists)));
    return host.Run(
        dialect::MakeDrop(ast::ObjectType::kFunction, dialect::ObjectNamed(function), if_exists));
  });
}

ast::StatementPtr MakeSetDefiner(ast::ObjectType type, const ast::NameList& name,
                                 const std::string& definer) {
  return MakeDerived("ALTER", [=](DerivationHost& host) -> Status {
    HELIOS_TRY(const catalog::Role* const own,
               host.FindRole({.role = ast::RoleKind::kCurrentUser}));
    if (own->name == definer) return Status::Ok();
    if (host.snapshot().FindRole(definer) != nullptr) {
      return host.Run(
          dialect::MakeChangeOwner(type, dialect::ObjectNamed(name), {.name = definer}));
    }
    host.Warn(fmt::format("the definer {} does not exist: {} runs with the rights of {}", definer,
                          name.back(), own->name));
    return Status::Ok();
  });
}

}  // namespace helios::sql::mysql

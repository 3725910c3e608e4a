#include "common/catalog/record_format.h"

#include <algorithm>

#include "common/catalog/event_trigger.h"
#include "common/catalog/index_methods.h"
#include "common/catalog/mysql_collations.h"
#include "common/catalog/routine.h"
#include "common/catalog/subscription.h"

namespace helios::catalog {

namespace {

bool HasDialectRules(const Definition& definition) {
  return definition.tree != nullptr && definition.tree->has_dialect_rules;
}

bool IsNewIndex(const Index& index) {
  return index.has_cells || index.method == "spgist" || index.options.contains(kOnDiskOption) ||
         HasDialectRules(index.predicate_sql) ||
         std::ranges::any_of(index.keys, HasDialectRules, &IndexKey::expression_sql);
}

bool IsNewColumn(const Column& column) {
  return column.refuses_new_nulls || IsCollationOfFormat5(column.collation) ||
         HasDialectRules(column.default_sql);
}

bool IsNewConstraint(const Constraint& constraint) {
  return !constraint.enforced || constraint.temporal_key.has_value() || constraint.has_period ||
         HasDialectRules(constraint.check_sql);
}

}  // namespace

bool NeedsFormat5(const Object& object) {
  switch (object.kind()) {
    case ObjectKind::kRule:
    case ObjectKind::kSearchConfiguration:
    case ObjectKind::kSearchDictionary:
      return true;
    case ObjectKind::kEventTrigger:
      return static_cast<const EventTrigger&>(object).event == "login";
    case ObjectKind::kRole: {
      const auto& role = static_cast<const Role&>(object);
      return !role.cannot_set.empty() || !role.inherits_from.empty();
    }
    case ObjectKind::kDatabase:
      return !static_cast<const Database&>(object).locale.empty();
    case ObjectKind::kExtension:
      return !static_cast<const Extension&>(object).version.empty() || object.name == "cube" ||
             object.name == "s3" || object.name == "pg_textsearch";
    case ObjectKind::kIndex:
      return IsNewIndex(static_cast<const Index&>(object));
    case ObjectKind::kRoutine:
      return static_cast<const Routine&>(object).binds_late;
    case ObjectKind::kSubscription:
      return static_cast<const Subscription&>(object).ddl_log != kInvalidOid;
    case ObjectKind::kTable: {
      const auto& table = static_cast<const Table&>(object);
      return std::ranges::any_of(table.columns, IsNewColumn) ||
             std::ranges::any_of(table.constraints, IsNewConstraint);
    }
    default:
      return false;
  }
}

Status RefuseFormat5(const Object& object, std::string_view who) {
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("\"{}\" needs data format 5, which {} cannot read", object.name, who)
      .Hint("Finish the rolling upgrade first.");
}

}  // namespace helios::catalog

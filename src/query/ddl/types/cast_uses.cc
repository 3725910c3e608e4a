#include "query/ddl/types/cast_uses.h"

#include <functional>

#include "common/catalog/trigger.h"
#include "query/ddl/ddl_editor.h"
#include "query/ddl/types/casts.h"
#include "query/sql/definition/load.h"
#include "query/sql/planner.h"
#include "query/sql/stored/stored_expressions.h"

namespace helios::compute {

namespace {

using catalog::ObjectKind;

// A catalog in which stored text, whose names are qualified, is bound.
class Binding {
 public:
  explicit Binding(const std::shared_ptr<const catalog::Snapshot>& snapshot)
      : lookup_(snapshot, {}) {
    format_.lookup = &lookup_;
    context_.snapshot = snapshot;
    context_.lookup = &lookup_;
    context_.format = &format_;
  }
  Binding(const Binding&) = delete;

  // Whether all text of the object has a meaning.
  bool Binds(const catalog::Object& object) {
    if (object.kind() == ObjectKind::kStatistics) {
      return BindsStatistics(static_cast<const catalog::StatisticsObject&>(object));
    }
    switch (object.kind()) {
      case ObjectKind::kTable:
        return BindsTable(static_cast<const catalog::Table&>(object));
      case ObjectKind::kIndex:
        return BindsIndex(static_cast<const catalog::Index&>(object));
      case ObjectKind::kType:
        return sql::binder::BoundConditions(static_cast<const catalog::UserType&>(object), context_)
            .ok();
      default:
        return true;
    }
  }

 private:
  bool BindsTable(const catalog::Table& table) {
    if (!table.view_sql.empty()) {
      const auto query = sql::LoadQuery(table.view_sql, context_.snapshot);
      return query.ok() && sql::AnalyzeView(**query, {}, context_).ok();
    }
    bool binds = true;
    for (const catalog::Column& column : table.columns) {
      if (column.dropped || column.default_sql.empty()) continue;
      binds &= column.generated ? sql::binder::BoundGenerated(table, column, context_).ok()
                                : sql::binder::BoundDefault(table, column, context_).ok();
    }
    for (const catalog::Constraint& constraint : table.constraints) {
      if (constraint.kind != catalog::ConstraintKind::kCheck) continue;
      binds &= sql::binder::BoundCheck(table, constraint, context_).ok();
    }
    for (const catalog::Trigger& trigger : table.triggers) {
      if (trigger.when_sql.empty()) continue;
      binds &= sql::binder::BoundWhen(table, trigger, context_).ok();
    }
    return binds;
  }

  bool BindsStatistics(const catalog::StatisticsObject& object) {
    const catalog::Table& table = *context_.snapshot->FindTable(object.table);
    bool binds = true;
    for (const catalog::StatisticsObject::Expression& expression : object.expressions) {
      binds &= sql::binder::BoundStatistics(table, object, expression, context_).ok();
    }
    return binds;
  }

  bool BindsIndex(const catalog::Index& index) {
    const catalog::Table& table = *context_.snapshot->FindTable(index.table);
    bool binds =
        index.predicate_sql.empty() || sql::binder::BoundPredicate(table, index, context_).ok();
    for (const catalog::IndexKey& key : index.keys) {
      if (key.column != 0) continue;
      binds &= sql::binder::BoundIndexPart(table, index, key, context_).ok();
    }
    return binds;
  }

  const catalog::CatalogTypeLookup lookup_;
  TextFormat format_;
  sql::PlannerContext context_;
};

}  // namespace

Status CheckUnused(SessionCatalog& catalog, const catalog::Cast& cast) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  catalog::Editor editor(snapshot);
  editor.Remove(cast.oid);
  Binding with(snapshot);
  Binding without(editor.Finish(0));
  for (const auto& [oid, object] : snapshot->objects()) {
    if (without.Binds(*object) || !with.Binds(*object)) continue;
    const std::string what = DescribeCast(catalog, cast.source, cast.target);
    return Error(ErrorCode::kDependentObjectsStillExist)
        .Message("cannot drop {} because other objects depend on it", what)
        .Detail("{} depends on {}", DescribeObject(catalog, *object), what);
  }
  return Status::Ok();
}

}  // namespace helios::compute

// The part of QueryRunner that makes plans, and keeps those of prepared statements current.

#include <algorithm>
#include <optional>
#include <utility>

#include "common/base/bounded_work.h"
#include "common/base/error_reasons.h"
#include "common/catalog/partition_tree.h"
#include "common/types/io.h"
#include "query/session/access/row_security.h"
#include "query/session/access/schema_usage.h"
#include "query/session/monitoring/statement_run.h"
#include "query/session/queries/fields.h"
#include "query/session/queries/query_runner.h"
#include "query/session/snapshot_catalog.h"
#include "query/sql/estimate_planner.h"
#include "query/sql/plan/file_scan_node.h"
#include "query/sql/planner.h"

namespace helios::compute {
namespace {

// How often a statement is planned again because DDL committed while it waited for its locks.
constexpr int kPlansMax = 20;

// Whether files below the node still have the columns that the plan knows.
bool FilesAreCurrent(const sql::plan::Node& node) {
  const sql::plan::FileScanNode* const scan = sql::plan::AsFileScan(node);
  if (scan != nullptr) return scan->file->IsCurrent();
  return std::ranges::all_of(node.children,
                             [](const auto& child) { return FilesAreCurrent(*child); });
}

bool FilesAreCurrent(const sql::plan::Plan& plan) {
  if (plan.point.has_value()) return true;
  return FilesAreCurrent(*plan.root) && std::ranges::all_of(plan.subplans, [](const auto& subplan) {
           return FilesAreCurrent(*subplan);
         });
}

// Who may not look into a schema is told that, not what is missing there.
Status RefuseClosedSchema(SessionCatalog& catalog, Status status) {
  const std::string schema_name = std::exchange(status.mutable_info().schema, "");
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  const catalog::Schema* schema = snapshot->FindSchema(schema_name);
  if (schema == nullptr || schema->oid == catalog.temporary_schema() ||
      MayUse(*snapshot, catalog.role(), *schema)) {
    return status;
  }
  Status refused = PermissionDenied(*schema);
  refused.mutable_info().position = status.info().position;
  return refused;
}

bool SameFields(const std::optional<std::vector<FieldDescription>>& a,
                const std::optional<std::vector<FieldDescription>>& b) {
  if (!a.has_value() || !b.has_value()) return a.has_value() == b.has_value();
  return std::ranges::equal(*a, *b, [](const FieldDescription& x, const FieldDescription& y) {
    return x.type == y.type && x.name == y.name;
  });
}

// Whether the statement would ask another server for a snapshot of its own.
bool TakesRemoteSnapshot(SessionState& state) {
  if (!state.core().catalog.is_remote() || state.txn().isolation != Isolation::kReadCommitted)
    return false;
  const RoutineFrame* const routine = state.frames().routine();
  return routine == nullptr || !routine->is_read_only;
}

}  // namespace

Result<QueryRunner::PlanPtr> QueryRunner::MakePlan(const sql::ast::Statement& query,
                                                   const std::vector<Oid>& types,
                                                   bool keeps_row_keys) {
  sql::PlannerContext context = catalog_.MakePlannerContext();
  context.rules = &state_.rules();
  context.parameter_types = types;
  context.keep_row_keys = keeps_row_keys;
  return MakePlan(query, context);
}

Result<QueryRunner::PlanPtr> QueryRunner::MakePlan(const sql::ast::Statement& query,
                                                   sql::PlannerContext& context) {
  const TraceSpan span(state_, "plan");
  if (context.keep_row_keys) {
    HELIOS_TRY(context.settings.cursor_tuple_fraction,
               ParseFloat64(state_.settings().Raw("cursor_tuple_fraction")));
  }
  // Planning computes what is constant.
  const DefaultLimitsScope limits({.canceled = &state_.canceled(), .memory = &memory()});
  return TakePlan(sql::PlanStatement(query, context), context.role);
}

Result<QueryRunner::PlanPtr> QueryRunner::MakeEstimatePlan(const sql::ast::Statement& query,
                                                           double confidence) {
  const TraceSpan span(state_, "plan");
  sql::PlannerContext context = catalog_.MakePlannerContext();
  const DefaultLimitsScope limits({.canceled = &state_.canceled(), .memory = &memory()});
  return TakePlan(sql::PlanEstimate(query, confidence, context), context.role);
}

Result<QueryRunner::PlanPtr> QueryRunner::TakePlan(Result<std::unique_ptr<sql::plan::Plan>> plan,
                                                   Oid role) {
  if (plan.ok()) {
    HELIOS_TRY(CheckRowSecurity(catalog_, **plan, role));
    return PlanPtr(std::move(*plan));
  }
  const ErrorCode code = plan.status().code();
  const bool is_missing = code == ErrorCode::kUndefinedTable ||
                          code == ErrorCode::kUndefinedObject ||
                          code == ErrorCode::kUndefinedFunction;
  if (!is_missing || plan.status().info().schema.empty()) return plan.status();
  return RefuseClosedSchema(catalog_, std::move(plan).status());
}

Result<QueryRunner::PlanPtr> QueryRunner::MakePlan(const PreparedStatement& prepared,
                                                   std::span<const Value> values) {
  sql::PlannerContext context = catalog_.MakePlannerContext();
  context.rules = prepared.rules;
  context.parameter_types =
      prepared.described ? prepared.description.parameter_types : prepared.declared_types;
  context.keep_row_keys = prepared.is_cursor;
  context.variables = prepared.variables.get();
  context.result_types = prepared.result_types;
  context.assigned_part = prepared.assigned_part.get();
  context.assigned_variable = prepared.assigned_variable;
  context.parameter_values = values;
  return MakePlan(*prepared.statement, context);
}

Result<QueryRunner::PlanPtr> QueryRunner::PlanForValues(const PreparedStatement& prepared,
                                                        PlanPtr generic,
                                                        const std::vector<Value>& values) {
  if (values.empty() || generic->point.has_value()) return generic;
  const std::string& mode = state_.settings().Raw("plan_cache_mode");
  const bool wants_values = mode == "auto" ? generic->wants_values : mode == "force_custom_plan";
  // Locks and rights were checked for the generic plan, and hold for all plans of its catalog.
  return wants_values && IsCurrent(prepared) ? MakePlan(prepared, values) : std::move(generic);
}

bool QueryRunner::IsCurrent(const PreparedStatement& prepared) {
  return prepared.plan != nullptr && prepared.plan_snapshot.get() == &catalog_.Glance() &&
         prepared.plan_settings_generation == state_.settings().generation() &&
         prepared.plan_variables_generation == state_.user_variables().generation() &&
         prepared.plan_role == state_.role() &&
         (prepared.plan->point.has_value() || FilesAreCurrent(*prepared.plan));
}

Status QueryRunner::EnsurePlan(PreparedStatement& prepared, bool may_change_result) {
  if (IsCurrent(prepared)) {
    catalog_.Lookup();
    return Status::Ok();
  }
  HELIOS_TRY(catalog_.CatchUpIfDeferred());
  if (prepared.is_known) {
    return Error(ErrorCode::kStalePlan).Message("the plan of a known statement is out of date");
  }
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog_.Current();
  const uint64_t generation = state_.settings().generation();
  HELIOS_TRY(PlanPtr plan, MakePlan(prepared, {}));
  if (prepared.described) {
    std::optional<std::vector<FieldDescription>> fields;
    if (plan->returns_rows) fields = FieldsOf(*plan, &catalog_.Lookup());
    if (may_change_result) {
      prepared.description.fields = std::move(fields);
    } else if (!SameFields(fields, prepared.description.fields)) {
      return Error(ErrorCode::kFeatureNotSupported, ErrorReason::kResultTypeChanged)
          .Message("cached plan must not change result type");
    }
  }
  prepared.usage = state_.core().usage.Of(*plan, *snapshot);
  prepared.plan = std::move(plan);
  prepared.plan_snapshot = snapshot;
  prepared.plan_settings_generation = generation;
  prepared.plan_variables_generation = state_.user_variables().generation();
  prepared.plan_role = state_.role();
  prepared.is_allowed = false;
  return Status::Ok();
}

Result<QueryRunner::PlanPtr> QueryRunner::PlanLocked(const std::function<Result<PlanPtr>()>& make,
                                                     PreparedStatement* prepared) {
  HELIOS_TRY(TakeSnapshotOfCatalog(state_));
  for (int round = 0; round < kPlansMax; ++round) {
    const catalog::Snapshot* const before = &catalog_.Glance();
    HELIOS_TRY(PlanPtr plan, make());
    if (prepared != nullptr && TakesRemoteSnapshot(state_)) {
      HELIOS_TRY(catalog_.LockWithSnapshot(*plan));
    } else {
      for (const sql::plan::TableLockNeed& need : plan->locks) {
        HELIOS_TRY(catalog_.LockTable(need.object, need.mode, need.name));
      }
    }
    HELIOS_TRY(catalog_.CatchUpIfDeferred());
    HELIOS_TRY(catalog_.Rebase());
    const catalog::Snapshot* const now = &catalog_.Glance();
    // Any DDL gives a new catalog, so that a session that keeps making tables would starve this
    // statement. The locked tables cannot change any more: a plan that knows them as they are now
    // will do, once it has been made anew for what it does not lock (types, views' definitions).
    const auto is_same = [&](const sql::plan::TableLockNeed& need) {
      return catalog::IsSameTree(*before, *now, need.object);
    };
    if (now != before && (round == 0 || !std::ranges::all_of(plan->locks, is_same))) continue;
    // What a role may do changes with the catalog alone.
    const bool is_unchanged = prepared != nullptr && now == before;
    if (!is_unchanged || !prepared->is_allowed) {
      HELIOS_TRY(catalog_.CheckPrivileges(plan->privileges));
    }
    if (is_unchanged && catalog_.chain_owner() == kInvalidOid) prepared->is_allowed = true;
    if (const std::optional<Timestamp> kept = state_.txn().kept_timestamp()) {
      for (const sql::plan::TableLockNeed& need : plan->locks)
        HELIOS_TRY(state_.core().catalog.CheckHasRowsAt(*now, need.object, *kept));
    }
    if (plan->shows_open_transactions) ListOpenTransactions();
    return plan;
  }
  return Error(ErrorCode::kStalePlan)
      .Message("the catalog keeps changing under the statement")
      .Hint("Run the statement again.");
}

Result<QueryRunner::PlanPtr> QueryRunner::PlanLocked(const sql::ast::Statement& query,
                                                     const std::vector<Oid>& types) {
  return PlanLocked([&] { return MakePlan(query, types); });
}

}  // namespace helios::compute

// From a syntax tree and a catalog snapshot to a plan. No I/O.
#pragma once

#include <functional>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "common/catalog/definition.h"
#include "common/catalog/snapshot.h"
#include "common/catalog/type_lookup.h"
#include "common/expr/expr.h"
#include "common/types/text_format.h"
#include "query/sql/ast/expr.h"
#include "query/sql/plan/plan.h"
#include "query/sql/resolve/rules.h"
#include "query/sql/variables.h"

namespace helios::sql::ast {
struct AssignmentTarget;
}

namespace helios::sql {

// What a session may switch off; the names are PostgreSQL's settings where it has them.
struct PlannerSettings {
  bool enable_hashjoin = true;
  bool enable_nestloop_index = true;  // Index look-ups for each row of a small outer side.
  bool enable_indexscan = true;
  bool enable_seqscan = true;     // Off: an index that helps is taken whatever it costs.
  bool enable_bitmapscan = true;  // An OR may become several ranges, or several scans.
  bool enable_skipscan = true;
  bool enable_first_rows = true;
  bool enable_incremental_sort = true;
  double cursor_tuple_fraction = 0.1;
  // Of tables in data groups: how rows may come to a join. The last way remains where no other is.
  bool enable_broadcast = true;
  bool enable_repartition = true;
  bool enable_gathered_join = true;
  bool enable_foreign_pushdown = true;  // Off: foreign servers send whole tables.
  bool enable_optimizer = true;         // Off: the plan as bound, only made runnable.
  int join_collapse_limit = 10;         // Relations joined by exhaustive search; more: greedily.
  int postgresql_version = 15;
  bool is_replica = false;  // session_replication_role, which decides what rules apply.
};

// Thread safety: none; one statement at a time.
struct PlannerContext {
  std::shared_ptr<const catalog::Snapshot> snapshot;
  // Over the same snapshot, with the session's search path (the temporary schema included).
  const catalog::CatalogTypeLookup* lookup = nullptr;
  Oid role = kInvalidOid;
  const TextFormat* format = nullptr;
  // Row counts; may be empty: a default guess then.
  std::function<uint64_t(hidb::SpaceId)> row_count;
  PlannerSettings settings;
  bool is_bounded = false;     // Set by planning: it runs inside RunBounded.
  bool is_of_server = false;   // As ast::Statement::is_of_server.
  bool is_in_routine = false;  // The statement is not the client's own.
  // What a client's statement means: those of its dialect. What is not the statement's own text,
  // and all that is going to be stored, is bound under PostgreSQL's. Never null; not owned.
  const binder::Rules* rules = &binder::PostgreSqlRules();
  // Those of the view whose query is analysed (query/sql/stored/view_rules.h). Never null; not
  // owned.
  const binder::Rules* view_rules = &binder::PostgreSqlRules();
  // The type that a variable of the session has now. May be empty: all are texts.
  std::function<Oid(std::string_view name)> user_variable_type;
  // The value of a setting of the session, for rules that depend on one. May be empty.
  std::function<std::string(std::string_view name)> setting;
  // Types given for $1, $2, ...; kInvalidOid or unknown: to be inferred.
  std::vector<Oid> parameter_types;
  // Their values, for a plan that runs once. Empty: the plan is for any values.
  std::span<const Value> parameter_values;
  // DECLARE CURSOR: rows of the result bring the keys of the table rows that they come from, for
  // WHERE CURRENT OF. Fills Plan::row_sources.
  bool keep_row_keys = false;
  // Set by planning, for Plan::shows_open_transactions: also by what the table's defaults call.
  bool shows_open_transactions = false;
  // The same for Plan::calls_routines.
  bool calls_routines = false;
  // Names that are no columns, and mean parameters. Null: there are none. Not owned.
  const VariableNames* variables = nullptr;
  // Of a function's last query: the types to which its columns are converted as an assignment does.
  // Empty: they stay as they are.
  std::vector<SqlType> result_types;
  // The statement's one value is set as a part of this variable's, and the result is all of that:
  // `a[i].f := value`. Null: it stands for itself. Not owned.
  const ast::AssignmentTarget* assigned_part = nullptr;
  Variable assigned_variable;
  // The functions whose bodies stand in place of their calls around what is being bound.
  std::vector<Oid> inlined;
};

// Plans SELECT, VALUES, INSERT, UPDATE, DELETE and MERGE, and the query inside EXPLAIN, CREATE
// TABLE AS, DECLARE CURSOR, COPY (query) and PREPARE. Plan::slot_types has the parameters' types.
// Errors carry positions in the statement's text.
Result<std::unique_ptr<plan::Plan>> PlanStatement(const ast::Statement& statement,
                                                  PlannerContext& context);

// A type as written, resolved through the search path. 42704 for an unknown name.
Result<SqlType> ResolveTypeName(const ast::TypeName& type, const PlannerContext& context);

// --- for DDL

enum class ExpressionPurpose : uint8_t {
  kCheck,
  kDefault,
  kGenerated,
  kIndexExpression,
  kIndexPredicate,
  kDomainCheck,  // Column 0 is VALUE: kDomainValueName.
  kAlterUsing,   // ALTER COLUMN TYPE ... USING
  kPolicy,
  kTriggerWhen,  // Columns are those of the old row, then those of the new one.
  kStatistics,   // Of extended statistics.
  kRowFilter,    // Of a table in a publication.
};

// What a domain's conditions call the value.
inline constexpr char kDomainValueName[] = "value";

// A column that an expression of a table may name: position i of the list is ColumnExpr index i.
struct TableColumn {
  std::string name;
  SqlType type;
  bool generated = false;
  std::string declared_type = {};  // As catalog::Column::declared_type.
};
// Those that are not dropped, in their order.
std::vector<TableColumn> LiveColumnsOf(const catalog::Table& table);

struct BoundTableExpression {
  expr::ExprPtr expr;       // Of `expected` type when one was given.
  bool is_mutable = false;  // It may give another value in another session, or later.
  catalog::Definition sql;
  std::vector<uint32_t> columns;  // Positions used, ascending.
};

// Binds an expression of a table definition under PostgreSQL's restrictions for `purpose` (0A000,
// 42803, 42P10, 42P17, 42804 as it has them). `table_name` is what qualified references may use.
// `expected` invalid: any type.
Result<BoundTableExpression> BindTableExpression(const ast::Expr& expr,
                                                 const std::string& table_name,
                                                 const std::vector<TableColumn>& columns,
                                                 ExpressionPurpose purpose, SqlType expected,
                                                 const std::string& expected_column,
                                                 PlannerContext& context);

std::shared_ptr<const hidb::TableLayout> BuildTableLayout(const catalog::Table& table,
                                                          const PlannerContext& context);
std::shared_ptr<const hidb::IndexLayout> BuildIndexLayout(const catalog::Index& index,
                                                          const catalog::Table& table,
                                                          const PlannerContext& context);

// Appends the target for `table` to `plan.write_targets`, and returns it. The same table is not
// built twice. Updates and deletes need FollowForeignKeys too (query/sql/stored/referenced_keys.h).
Result<const plan::WriteTarget*> BuildWriteTarget(const catalog::Table& table, plan::Plan& plan,
                                                  PlannerContext& context);
// The expression of each layout column's default (null: NULL), of the column's type, for COPY and
// INSERT; nextval for identity columns.
Result<std::vector<expr::ExprPtr>> BindColumnDefaults(const catalog::Table& table,
                                                      PlannerContext& context);

// For values that reach the table otherwise than through expressions of its columns' types: for
// each layout column of a domain with conditions, column i cast to it, else null.
Result<std::vector<expr::ExprPtr>> BindDomainChecks(const catalog::Table& table,
                                                    PlannerContext& context);

struct ViewDefinition {
  std::vector<plan::OutputColumn> columns;
  catalog::Definition sql;
  std::vector<Oid> depends_on;  // What it names; if it binds late, also the relations of today.
  std::vector<plan::PrivilegeNeed> privileges;
};
struct ViewOptions {
  bool binds_late = false;  // As BindsLate (query/sql/stored/warehouse_tables.h).
};
// Analyses the query of CREATE VIEW; `column_names` rename the first columns.
Result<ViewDefinition> AnalyzeView(const ast::Statement& query,
                                   const std::vector<std::string>& column_names,
                                   PlannerContext& context, ViewOptions options = {});

}  // namespace helios::sql

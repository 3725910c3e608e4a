#include "query/sql/stored/stored_expressions.h"

#include <algorithm>

#include "common/catalog/derived_data.h"
#include "common/catalog/trigger.h"
#include "common/expr/routine_call.h"
#include "query/sql/binder/internal/binder.h"
#include "query/sql/binder/internal/collations.h"
#include "query/sql/binder/internal/guard.h"
#include "query/sql/binder/internal/own_rules.h"
#include "query/sql/definition/load.h"
#include "query/sql/plan/walk.h"
#include "query/sql/stored/partitions.h"
#include "query/sql/stored/table_expr.h"

namespace helios::sql::binder {

namespace {

// An expression in an object of the catalog.
struct StoredText {
  const void* place;  // The member of the object that it belongs to.
  const catalog::Definition& definition;
  SqlType type;                  // Of the value that is wanted.
  std::string_view column = "";  // Named in errors.
  // What its columns may be: of a table, or VALUE of a domain. Null: it has none.
  const catalog::Table* table = nullptr;
  const catalog::UserType* domain = nullptr;
  bool is_trigger = false;  // The table's columns twice: the old row's and the new one's.
  // Of a part of an index, which may keep keys in place of texts.
  const catalog::Index* index = nullptr;
  Oid index_collation = kInvalidOid;
};

std::vector<TableColumn> ColumnsOf(const StoredText& text) {
  if (text.domain != nullptr) return {{kDomainValueName, text.domain->base}};
  return text.table == nullptr ? std::vector<TableColumn>() : LiveColumnsOf(*text.table);
}

bool HasOwnCollations(const StoredText& text, const catalog::Snapshot& snapshot) {
  return text.table != nullptr &&
         std::ranges::any_of(text.table->columns, [&snapshot](const catalog::Column& column) {
           return HasOwnCollation(snapshot, column);
         });
}

// Lets collations have their say.
Status Collate(const StoredText& text, BindContext& binding, ExprPtr* expr) {
  if (!binding.has_collate() && text.index_collation == kInvalidOid) return Status::Ok();
  HELIOS_TRY(const Collated collated, ApplyCollations(binding, text.table, expr));
  if (text.index == nullptr) return Status::Ok();
  const Oid collation =
      text.index_collation != kInvalidOid ? text.index_collation : collated.collation;
  if (const auto* keys = KeyCollation(binding.snapshot(), *text.index, collation)) {
    *expr = MakeCollationKey(std::move(*expr), *keys);
  }
  return Status::Ok();
}

// `literals`: where to note those that depend on the session.
Result<ExprPtr> Bind(const StoredText& text, PlannerContext& context, SessionLiterals* literals) {
  HELIOS_TRY(ast::ExprPtr tree, LoadExpression(text.definition, context.snapshot, text.table));
  plan::Plan scratch;
  const Temporarily variables(context.variables, static_cast<const VariableNames*>(nullptr));
  BindContext binding(context, &scratch);
  TypeRules& types = binding.types();
  types.names_are_granted() = true;
  types.session_literals() = literals;
  binding.has_collate() |= HasOwnCollations(text, binding.snapshot());
  QueryScope scope;
  if (text.is_trigger) {
    AddTriggerRows(binding, scope, ColumnsOf(text));
  } else {
    AddDefinitionRelation(binding, scope, text.table == nullptr ? "" : text.table->name,
                          ColumnsOf(text));
  }
  auto bound = BindExpr(binding, *tree, scope);
  if (bound.ok() && !text.column.empty()) {
    bound = ForOwnColumn(binding, *tree, std::move(bound).value(), text.type, text.column);
  }
  if (bound.ok()) {
    bound = types.CoerceAssignment(std::move(bound).value(), text.type, text.column, -1);
  }
  if (bound.ok()) {
    if (Status status = Collate(text, binding, &bound.value()); !status.ok()) {
      bound = std::move(status);
    }
  }
  if (bound.ok()) {
    // A cast of a user may call one.
    context.calls_routines |= expr::CallsRoutines(**bound);
    return Guard(binding, std::move(bound).value());
  }
  // The position is in the stored text, which the client never saw.
  Status status = std::move(bound).status();
  status.mutable_info().position = 0;
  return status;
}

struct KeptExpression : catalog::DerivedData::Item {
  SharedExpr expr;  // Null: it is another for each session, or has an error.
  bool shows_open_transactions = false;
  bool calls_routines = false;
};

std::shared_ptr<const KeptExpression> BindForAll(
    const StoredText& text, std::shared_ptr<const catalog::Snapshot> snapshot) {
  const catalog::CatalogTypeLookup lookup(snapshot, {});
  TextFormat format;
  format.lookup = &lookup;
  PlannerContext context;
  context.snapshot = std::move(snapshot);
  context.lookup = &lookup;
  context.format = &format;
  SessionLiterals literals;
  auto bound = Bind(text, context, &literals);
  auto kept = std::make_shared<KeptExpression>();
  if (bound.ok() && literals.empty()) kept->expr = std::move(bound).value();
  kept->shows_open_transactions = context.shows_open_transactions;
  kept->calls_routines = context.calls_routines;
  return kept;
}

// Whether the object is the one of this OID in the snapshot: ALTER TABLE binds what it is about to
// store, and a session may see an index otherwise than the others.
bool IsCurrent(const catalog::Object& object, const PlannerContext& context) {
  return context.snapshot->Find(object.oid) == &object &&
         &context.lookup->snapshot() == context.snapshot.get();
}

// `is_kept`: the text, and the columns that it names, are those of the snapshot. `literals`: see
// Bind.
Result<SharedExpr> BindOnce(const StoredText& text, bool is_kept, PlannerContext& context,
                            SessionLiterals* literals = nullptr) {
  catalog::DerivedData* derived = is_kept ? catalog::DerivedOf(context.snapshot) : nullptr;
  if (derived != nullptr) {
    auto kept = std::static_pointer_cast<const KeptExpression>(derived->Find(text.place));
    if (kept == nullptr) {
      kept = BindForAll(text, context.snapshot);
      derived->Keep(text.place, kept);
    }
    if (kept->expr != nullptr) {
      context.shows_open_transactions |= kept->shows_open_transactions;
      context.calls_routines |= kept->calls_routines;
      return kept->expr;
    }
  }
  HELIOS_TRY(ExprPtr bound, Bind(text, context, literals));
  return SharedExpr(std::move(bound));
}

// The domain of this OID; null when the type is another.
const catalog::UserType* FindDomain(Oid oid, const PlannerContext& context) {
  const catalog::UserType* type = context.snapshot->FindUserType(oid);
  const bool is_domain = type != nullptr && type->oid == oid &&
                         type->type_kind == catalog::UserType::TypeKind::kDomain;
  return is_domain ? type : nullptr;
}
}  // namespace

Result<SharedExpr> BoundCheck(const catalog::Table& table, const catalog::Constraint& check,
                              PlannerContext& context) {
  const StoredText text{&check.check_sql, check.check_sql, {type_oid::kBool, -1}, "", &table};
  return BindOnce(text, IsCurrent(table, context), context);
}

Result<SharedExpr> BoundWhen(const catalog::Table& table, const catalog::Trigger& trigger,
                             PlannerContext& context) {
  StoredText text{&trigger.when_sql, trigger.when_sql, {type_oid::kBool, -1}, "", &table};
  text.is_trigger = true;
  return BindOnce(text, IsCurrent(table, context), context);
}

Result<SharedExpr> BoundGenerated(const catalog::Table& table, const catalog::Column& column,
                                  PlannerContext& context) {
  const StoredText text{&column.default_sql, column.default_sql, column.type, column.name, &table};
  return BindOnce(text, IsCurrent(table, context), context);
}

namespace {

// What an index keeps of a column under a collation of ICU.
SharedExpr KeyOfColumn(const catalog::Table& table, const catalog::Index& index,
                       const catalog::IndexKey& key, const PlannerContext& context) {
  uint32_t position = 0;
  const catalog::Column* found = nullptr;
  for (const catalog::Column& column : table.columns) {
    if (column.number == key.column) found = &column;
    if (found != nullptr) break;
    position += column.dropped ? 0 : 1;
  }
  const catalog::Collation* collation = KeyCollation(*context.snapshot, table, index, key);
  HELIOS_CHECK(found != nullptr && collation != nullptr);
  auto column = std::make_unique<expr::ColumnExpr>(
      position, plan::WithoutDomains(found->type, *context.lookup));
  column->name = found->name;
  return SharedExpr(MakeCollationKey(std::move(column), *collation));
}

}  // namespace

Result<SharedExpr> BoundIndexPart(const catalog::Table& table, const catalog::Index& index,
                                  const catalog::IndexKey& key, PlannerContext& context) {
  if (key.column != 0) return KeyOfColumn(table, index, key, context);
  StoredText text{&key.expression_sql, key.expression_sql, key.type, "", &table};
  text.index = &index;
  text.index_collation = key.collation;
  return BindOnce(text, IsCurrent(table, context) && IsCurrent(index, context), context);
}

Result<SharedExpr> BoundPredicate(const catalog::Table& table, const catalog::Index& index,
                                  PlannerContext& context) {
  const StoredText text{
      &index.predicate_sql, index.predicate_sql, {type_oid::kBool, -1}, "", &table};
  return BindOnce(text, IsCurrent(table, context) && IsCurrent(index, context), context);
}

Result<SharedExpr> BoundStatistics(const catalog::Table& table,
                                   const catalog::StatisticsObject& object,
                                   const catalog::StatisticsObject::Expression& expression,
                                   PlannerContext& context) {
  const StoredText text{&expression.sql, expression.sql, expression.type, "", &table};
  return BindOnce(text, IsCurrent(table, context) && IsCurrent(object, context), context);
}

Result<SharedExpr> BoundPartitionKey(const catalog::Table& table,
                                     const catalog::PartitionKey::Part& part,
                                     PlannerContext& context) {
  const StoredText text{&part.expression_sql, part.expression_sql, part.type, "", &table};
  return BindOnce(text, IsCurrent(table, context), context);
}

Result<SharedExpr> BoundPartitionCheck(const catalog::Table& partition, PlannerContext& context) {
  // The text of a default partition names all others: it is made only to be bound.
  const void* const place = &partition.partition_bound;
  const bool is_kept = IsCurrent(partition, context);
  catalog::DerivedData* derived = is_kept ? catalog::DerivedOf(context.snapshot) : nullptr;
  if (derived != nullptr) {
    const auto kept = std::static_pointer_cast<const KeptExpression>(derived->Find(place));
    if (kept != nullptr && kept->expr != nullptr) return kept->expr;
  }
  const catalog::Definition sql{PartitionCondition(partition, *partition.partition_bound,
                                                   *context.snapshot, *context.lookup)};
  const StoredText text{place, sql, {type_oid::kBool, -1}, "", &partition};
  return BindOnce(text, is_kept, context);
}

Result<SharedExpr> BoundDefault(const catalog::Table& table, const catalog::Column& column,
                                PlannerContext& context) {
  if (column.identity != catalog::Identity::kNone) {
    HELIOS_TRY(ExprPtr next, NextValueOf(column, context));
    return SharedExpr(std::move(next));
  }
  if (column.generated) return SharedExpr();
  const catalog::Table* above = context.snapshot->FindTable(table.partition_of);
  // A partition takes its numbers from the identity column of a table above it.
  for (; above != nullptr && column.default_sql.empty();
       above = context.snapshot->FindTable(above->partition_of)) {
    const catalog::Column* const same = above->FindColumn(column.name);
    if (same != nullptr && same->identity != catalog::Identity::kNone)
      return BoundDefault(*above, *same, context);
  }
  const bool is_kept = IsCurrent(table, context);
  if (!column.default_sql.empty()) {
    const StoredText text{&column.default_sql, column.default_sql, column.type, column.name};
    return BindOnce(text, is_kept, context);
  }
  const catalog::UserType* domain = FindDomain(column.type.oid, context);
  if (domain == nullptr) return SharedExpr();
  // A domain may have a default of its own, or one below it; if none has, NULL must pass.
  while (domain != nullptr && domain->default_sql.empty()) {
    domain = FindDomain(domain->base.oid, context);
  }
  static const catalog::Definition kNull{"NULL"};
  const StoredText text{&column.default_sql, domain == nullptr ? kNull : domain->default_sql,
                        column.type, column.name};
  HELIOS_TRY(SharedExpr value, BindOnce(text, is_kept, context));
  if (domain == nullptr && expr::As<expr::CastExpr>(*value).conditions.empty()) return SharedExpr();
  return value;
}

Result<DomainConditions> BoundConditions(const catalog::UserType& domain, PlannerContext& context) {
  DomainConditions conditions;
  SessionLiterals literals;
  if (domain.not_null) conditions.list.push_back({"", nullptr});
  for (const catalog::Constraint& check : domain.checks) {
    const StoredText text{&check.check_sql, check.check_sql, {type_oid::kBool, -1}, "",
                          nullptr,          &domain};
    HELIOS_TRY(SharedExpr condition,
               BindOnce(text, IsCurrent(domain, context), context, &literals));
    conditions.list.push_back({check.name, std::move(condition)});
  }
  conditions.has_session_literals = !literals.empty();
  // As a table's checks, in the order of their names.
  std::ranges::sort(conditions.list, {}, &expr::CastExpr::DomainCondition::constraint);
  return conditions;
}

}  // namespace helios::sql::binder

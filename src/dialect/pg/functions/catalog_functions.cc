// Visibility, comments, sizes and properties of objects of the catalog; names to OIDs.
#include <algorithm>

#include "common/base/error_reasons.h"
#include "common/catalog/collation.h"
#include "common/catalog/index_methods.h"
#include "common/catalog/index_names.h"
#include "common/catalog/names.h"
#include "common/catalog/object_kinds.h"
#include "common/catalog/policy.h"
#include "common/catalog/publication.h"
#include "common/catalog/routine.h"
#include "common/catalog/text_search.h"
#include "common/catalog/vector_opclasses.h"
#include "common/catalog/view_triggers.h"
#include "common/expr/collation.h"
#include "common/types/array.h"
#include "common/types/io.h"
#include "common/types/text.h"
#include "dialect/pg/functions/session_call.h"
#include "dialect/pg/system_views/system_catalog.h"
#include "dialect/pg/system_views/text_search.h"
#include "query/ddl/triggers/triggers.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/privileges.h"
#include "query/session/known_tablespaces.h"
#include "query/session/large_objects/large_objects.h"
#include "query/session/session_catalog.h"
#include "query/sql/definition/load.h"
#include "query/sql/deparse/deparse.h"
#include "query/sql/parser/parser.h"
#include "query/sql/planner.h"
#include "query/sql/stored/foreign_table.h"
#include "query/sql/stored/updatable_view.h"

namespace helios::compute {
namespace {

using catalog::ObjectKind;

// --- visibility

Status RelationIsVisible(SessionCall& call) {
  const Oid oid = call.AsOid(0);
  const std::shared_ptr<const catalog::Snapshot> snapshot = call.catalog.Current();
  if (const catalog::SystemTable* system = snapshot->FindSystemTable(oid)) {
    if (system->schema == catalog::kPgCatalogSchema) return call.ReturnBool(true);
    for (const Oid schema : call.catalog.SearchPath()) {
      if (schema == system->schema) return call.ReturnBool(true);
    }
    return call.ReturnBool(false);
  }
  const catalog::Object* object = snapshot->Find(oid);
  if (object == nullptr) return call.ReturnNull();
  return call.ReturnBool(call.catalog.Lookup().IsVisible(*object));
}

Status TypeIsVisible(SessionCall& call) {
  const Oid oid = call.AsOid(0);
  if (const TypeInfo* known = FindType(oid)) {
    const auto& lookup = call.catalog.Lookup();
    return call.ReturnBool(known->extension.empty() ||
                           lookup.ResolveExtensionType({std::string(known->name)}) == known);
  }
  const std::shared_ptr<const catalog::Snapshot> snapshot = call.catalog.Current();
  if (const catalog::UserType* type = snapshot->FindUserType(oid)) {
    return call.ReturnBool(call.catalog.Lookup().IsVisible(*type));
  }
  return RelationIsVisible(call);  // A table's row type has the table's visibility.
}

// Built-in ones are in pg_catalog.
Status FunctionIsVisible(SessionCall& call) {
  const catalog::Routine* routine = call.catalog.Current()->FindRoutine(call.AsOid(0));
  return call.ReturnBool(routine == nullptr || call.catalog.Lookup().IsVisible(*routine));
}

// Operators and the like are all in pg_catalog.
Status AlwaysVisible(SessionCall& call) { return call.ReturnBool(true); }

// --- names to OIDs: NULL where ::regclass would be an error

template <Oid kRegType>
Status ToReg(SessionCall& call) {
  const Result<Oid> oid = call.catalog.Lookup().ResolveName(kRegType, call.Text(0));
  if (oid.ok()) return call.ReturnOid(*oid);
  switch (oid.status().code()) {
    case ErrorCode::kUndefinedTable:
    case ErrorCode::kUndefinedObject:
    case ErrorCode::kUndefinedFunction:
    case ErrorCode::kAmbiguousFunction:
    case ErrorCode::kInvalidSchemaName:
      return call.ReturnNull();
    default:
      return oid.status();
  }
}

// --- comments

Status ReturnComment(SessionCall& call, const catalog::Object* object, int32_t sub_object) {
  if (object == nullptr) return call.ReturnNull();
  const auto found = object->comments.find(sub_object);
  return found == object->comments.end() ? call.ReturnNull() : call.ReturnText(found->second);
}

Status ConstraintComment(SessionCall& call, const catalog::Snapshot& snapshot, Oid oid) {
  for (const catalog::Object* owner : snapshot.UsersOf(oid)) {
    const std::vector<catalog::Constraint>* constraints = ConstraintsOf(*owner);
    if (constraints == nullptr) continue;
    for (const catalog::Constraint& constraint : *constraints) {
      if (constraint.oid == oid && !constraint.comment.empty()) {
        return call.ReturnText(constraint.comment);
      }
    }
  }
  return call.ReturnNull();
}

Status PolicyComment(SessionCall& call, const catalog::Snapshot& snapshot, Oid oid) {
  for (const catalog::Object* owner : snapshot.UsersOf(oid)) {
    if (owner->kind() != ObjectKind::kTable) continue;
    for (const catalog::Policy& policy : static_cast<const catalog::Table&>(*owner).policies) {
      if (policy.oid == oid && !policy.comment.empty()) return call.ReturnText(policy.comment);
    }
  }
  return call.ReturnNull();
}

Status LargeObjectComment(SessionCall& call, Oid oid) {
  LargeObjects objects(call.state);
  HELIOS_TRY(const LargeObjectView view, objects.StatementView());
  HELIOS_TRY(const std::optional<LargeObject> object, objects.Find(oid, view));
  if (!object.has_value() || object->comment.empty()) return call.ReturnNull();
  return call.ReturnText(object->comment);
}

Status ObjectDescription(SessionCall& call) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = call.catalog.Current();
  const Oid oid = call.AsOid(0);
  const catalog::Object* object = snapshot->Find(oid);
  if (call.argument_count() > 1) {
    const std::string catalog_name = call.Text(1);
    if (catalog_name == "pg_constraint") return ConstraintComment(call, *snapshot, oid);
    if (catalog_name == "pg_policy") return PolicyComment(call, *snapshot, oid);
    if (catalog_name == "pg_trigger") {
      const FoundTrigger found = FindTrigger(*snapshot, oid);
      if (found.trigger == nullptr || found.trigger->comment.empty()) return call.ReturnNull();
      return call.ReturnText(found.trigger->comment);
    }
    if (catalog_name == "pg_largeobject") return LargeObjectComment(call, oid);
    if (catalog_name.starts_with("pg_ts_")) {
      const std::string comment = TextSearchComment(catalog_name, oid);
      return comment.empty() ? call.ReturnNull() : call.ReturnText(comment);
    }
    if (object == nullptr || catalog::TraitsOf(object->kind()).catalog_name != catalog_name) {
      return call.ReturnNull();
    }
  }
  return ReturnComment(call, object, 0);
}

Status ColumnDescription(SessionCall& call) {
  const int32_t number = call.As<int32_t>(1);
  if (number == 0) return call.ReturnNull();
  return ReturnComment(call, call.catalog.Current()->FindTable(call.AsOid(0)), number);
}

// --- sizes

int64_t SpaceBytes(SessionCall& call, uint32_t space) {
  if (space == 0) return 0;
  return static_cast<int64_t>(call.state.storage().Statistics(space).total_bytes);
}

int64_t IndexBytes(SessionCall& call, const catalog::Snapshot& snapshot,
                   const catalog::Table& table) {
  int64_t bytes = 0;
  for (const Oid oid : table.indexes) {
    const catalog::Index* index = snapshot.FindIndex(oid);
    if (index != nullptr) bytes += SpaceBytes(call, index->storage_id);
  }
  return bytes;
}

enum class Size : uint8_t { kMain, kIndexes, kTotal };

template <Size kSize>
Status RelationSize(SessionCall& call) {
  const Oid oid = call.AsOid(0);
  const std::shared_ptr<const catalog::Snapshot> snapshot = call.catalog.Current();
  // Only the main fork has bytes here.
  if (kSize == Size::kMain && call.argument_count() > 1) {
    const std::string fork = call.Text(1);
    if (fork != "main" && fork != "fsm" && fork != "vm" && fork != "init") {
      return Error(ErrorCode::kInvalidParameterValue)
          .Message("invalid fork name")
          .Hint("Valid fork names are \"main\", \"fsm\", \"vm\", and \"init\".");
    }
    if (fork != "main") return call.ReturnInt8(0);
  }
  if (const catalog::Table* table = snapshot->FindTable(oid)) {
    const int64_t main = SpaceBytes(call, table->storage_id);
    if (kSize == Size::kMain) return call.ReturnInt8(main);
    const int64_t indexes = IndexBytes(call, *snapshot, *table);
    return call.ReturnInt8(kSize == Size::kIndexes ? indexes : main + indexes);
  }
  if (const catalog::Index* index = snapshot->FindIndex(oid)) {
    return call.ReturnInt8(kSize == Size::kIndexes ? 0 : SpaceBytes(call, index->storage_id));
  }
  if (snapshot->FindSequence(oid) != nullptr || snapshot->FindSystemTable(oid) != nullptr) {
    return call.ReturnInt8(0);
  }
  return call.ReturnNull();
}

// Of all tables that lie in one tablespace, or in any.
int64_t DataBytes(SessionCall& call, const catalog::Snapshot& snapshot,
                  std::optional<Oid> tablespace = std::nullopt) {
  const EngineOptions& options = call.state.core().options;
  int64_t bytes = 0;
  for (const auto& [unused, object] : snapshot.objects()) {
    if (object->kind() != ObjectKind::kTable) continue;
    const auto& table = static_cast<const catalog::Table&>(*object);
    if (tablespace.has_value() && TablespaceOf(options, table.group).oid != *tablespace) continue;
    bytes += SpaceBytes(call, table.storage_id) + IndexBytes(call, snapshot, table);
  }
  return bytes;
}

Status DatabaseSize(SessionCall& call) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = call.catalog.Current();
  const catalog::Database* database = nullptr;
  if (IsStringType(call.TypeOf(0).oid)) {
    database = snapshot->FindDatabase(call.Text(0));
    if (database == nullptr) {
      return Error(ErrorCode::kInvalidCatalogName, ErrorReason::kUnknownDatabase)
          .Message("database \"{}\" does not exist", call.Text(0));
    }
  } else {
    database = snapshot->FindDatabase(call.AsOid(0));
    if (database == nullptr) return call.ReturnNull();
  }
  if (database->oid == snapshot->database()) return call.ReturnInt8(DataBytes(call, *snapshot));
  const std::shared_ptr<const catalog::Snapshot> other =
      call.state.core().catalog.Current(database->oid);
  return call.ReturnInt8(other == nullptr ? 0 : DataBytes(call, *other));
}

Status TablespaceSize(SessionCall& call) {
  Oid oid = kInvalidOid;
  if (IsStringType(call.TypeOf(0).oid)) {
    const std::string name = call.Text(0);
    const std::optional<Tablespace> found = FindTablespace(call.state.core().options, name);
    if (!found.has_value()) {
      return Error(ErrorCode::kUndefinedObject).Message("tablespace \"{}\" does not exist", name);
    }
    oid = found->oid;
  } else {
    oid = call.AsOid(0);
  }
  int64_t bytes = 0;
  const std::shared_ptr<const Catalogs> catalogs = call.state.core().catalog.Newest();
  for (const auto& [database, snapshot] : catalogs->databases) {
    bytes += DataBytes(call, *snapshot, oid);
  }
  return call.ReturnInt8(bytes);
}

Status TablespaceLocation(SessionCall& call) { return call.ReturnText(""); }

// --- relations

Status RelationFilenode(SessionCall& call) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = call.catalog.Current();
  const catalog::Table* table = snapshot->FindTable(call.AsOid(0));
  if (table != nullptr && table->table_kind == catalog::TableKind::kView) return call.ReturnNull();
  if (sql::IsForeign(table)) return call.ReturnNull();
  if (table == nullptr && snapshot->FindIndex(call.AsOid(0)) == nullptr) return call.ReturnNull();
  return call.ReturnOid(call.AsOid(0));
}

constexpr int32_t kUpdate = 1 << 2, kInsert = 1 << 3, kDelete = 1 << 4;

// Which events write through the relation, as bits by PostgreSQL's numbers of commands. `column`:
// the one that is to be written; null: any. `above`: the views that lead to it.
int32_t WritableEvents(SessionCatalog& catalog, const catalog::Table& table, bool with_triggers,
                       const catalog::Column* column, std::vector<Oid> above) {
  constexpr int32_t kAll = kUpdate | kInsert | kDelete;
  if (table.table_kind == catalog::TableKind::kMaterializedView) return 0;
  if (sql::IsForeign(&table)) {
    return sql::CheckForeignChange(*catalog.Current(), table, sql::ForeignChange::kUpdate).ok()
               ? kAll
               : 0;
  }
  if (table.table_kind != catalog::TableKind::kView) return kAll;
  int32_t events = 0;
  if (with_triggers) {
    if (catalog::HasInsteadOf(table, catalog::Trigger::kUpdate)) events |= kUpdate;
    if (catalog::HasInsteadOf(table, catalog::Trigger::kInsert)) events |= kInsert;
    if (catalog::HasInsteadOf(table, catalog::Trigger::kDelete)) events |= kDelete;
  }
  const auto loaded = sql::LoadQuery(table.view_sql, catalog.Current());
  if (!loaded.ok() || std::ranges::count(above, table.oid) > 0) return events;
  const auto* query = sql::ast::TryAs<sql::ast::SelectStatement>(loaded->get());
  if (query == nullptr || sql::WhyNotUpdatable(*query, *catalog.Current()) != nullptr)
    return events;
  const auto& from = sql::ast::As<sql::ast::FromTable>(*query->from[0]);
  // Whoever asks need not be allowed to name what the view reads.
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  const catalog::Schema* schema = snapshot->FindSchema(from.relation.schema);
  const catalog::Object* base =
      schema == nullptr ? nullptr : snapshot->FindRelation(schema->oid, from.relation.name);
  if (base == nullptr || base->kind() != ObjectKind::kTable) return events;
  const auto& below = static_cast<const catalog::Table&>(*base);
  above.push_back(table.oid);
  const catalog::Column* shown = nullptr;
  bool shows_columns = false;
  size_t position = 0;
  for (const catalog::Column& own : table.columns) {
    if (own.dropped || position >= query->targets.size()) continue;
    const auto* ref = sql::ast::TryAs<sql::ast::ColumnRef>(query->targets[position++].expr.get());
    shows_columns |= ref != nullptr;
    if (&own == column && ref != nullptr) shown = below.FindColumn(ref->names.back());
  }
  if (column != nullptr && shown == nullptr) return events;
  return events | (WritableEvents(catalog, below, with_triggers, shown, std::move(above)) &
                   (shows_columns ? kAll : kDelete));
}

Status IsUpdatable(SessionCall& call) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = call.catalog.Current();
  const catalog::Table* table = snapshot->FindTable(call.AsOid(0));
  if (table == nullptr) return call.ReturnInt4(0);
  return call.ReturnInt4(WritableEvents(call.catalog, *table, call.AsBool(1), nullptr, {}));
}

Status IsColumnUpdatable(SessionCall& call) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = call.catalog.Current();
  const catalog::Table* table = snapshot->FindTable(call.AsOid(0));
  const auto number = call.As<int16_t>(1);
  if (table == nullptr || number <= 0) return call.ReturnBool(false);
  const catalog::Column* column = table->FindColumn(number);
  const catalog::Column missing;  // Views show none such, and tables are not asked.
  const int32_t events = WritableEvents(call.catalog, *table, call.AsBool(2),
                                        column == nullptr ? &missing : column, {});
  return call.ReturnBool((events & kUpdate) != 0 && (events & kDelete) != 0);
}

Status IsPublishable(SessionCall& call) {
  const catalog::Table* table = call.catalog.Current()->FindTable(call.AsOid(0));
  if (table == nullptr) return call.ReturnNull();
  return call.ReturnBool(catalog::IsPublishable(*table));
}

Status MyTempSchema(SessionCall& call) { return call.ReturnOid(call.catalog.temporary_schema()); }

Status IsOtherTempSchema(SessionCall& call) {
  const catalog::Schema* schema = call.catalog.Current()->FindSchema(call.AsOid(0));
  return call.ReturnBool(schema != nullptr && schema->oid != call.catalog.temporary_schema() &&
                         schema->name.starts_with("pg_temp_"));
}

// --- indexes

Status AccessMethodProperty(SessionCall& call) {
  const std::string property = call.Text(1);
  const catalog::IndexMethod* const method = catalog::FindIndexMethod(call.AsOid(0));
  if (method == nullptr) return call.ReturnNull();
  if (property == "can_order") return call.ReturnBool(method->is_ordered);
  if (property == "can_unique") return call.ReturnBool(method->has_unique);
  if (property == "can_multi_col") return call.ReturnBool(method->has_many_columns);
  if (property == "can_include") return call.ReturnBool(method->has_included_columns);
  if (property == "can_exclude") {
    return call.ReturnBool(method->exclusion != catalog::IndexMethod::Exclusion::kNone);
  }
  return call.ReturnNull();
}

Status IndexProperty(SessionCall& call) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = call.catalog.Current();
  const catalog::Index* const index = snapshot->FindIndex(call.AsOid(0));
  if (index == nullptr) return call.ReturnNull();
  const std::string property = call.Text(1);
  const catalog::IndexMethod& method = catalog::MethodOf(*index);
  if (property == "clusterable") return call.ReturnBool(method.is_clustering);
  if (property == "bitmap_scan") return call.ReturnBool(true);
  if (property == "index_scan" || property == "backward_scan") {
    // The entries of a row are many, and have no order that a reader could want.
    return call.ReturnBool(method.kind != catalog::IndexKind::kInverted);
  }
  return call.ReturnNull();
}

Status LocalIndexName(SessionCall& call) {
  const catalog::Index* const index = call.catalog.Glance().FindIndex(call.AsOid(0));
  return index == nullptr ? call.ReturnNull() : call.ReturnText(catalog::LocalNameOf(*index));
}

// Of the table and its constraint.
Status IsConstraintEnforced(SessionCall& call) {
  const catalog::Table* const table = call.catalog.Glance().FindTable(call.AsOid(0));
  if (table == nullptr) return call.ReturnNull();
  const auto found =
      std::ranges::find(table->constraints, call.AsOid(1), &catalog::Constraint::oid);
  return found == table->constraints.end() ? call.ReturnNull() : call.ReturnBool(found->enforced);
}

Status IndexColumnProperty(SessionCall& call) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = call.catalog.Current();
  const catalog::Index* index = snapshot->FindIndex(call.AsOid(0));
  const int32_t number = call.As<int32_t>(1);
  if (index == nullptr || number < 1) return call.ReturnNull();
  const size_t position = static_cast<size_t>(number) - 1;
  if (position >= index->keys.size() + index->included.size()) return call.ReturnNull();
  const std::string property = call.Text(2);
  const catalog::IndexMethod& method = catalog::MethodOf(*index);
  if (method.is_vector()) {
    return property == "orderable" ? call.ReturnBool(false) : call.ReturnNull();
  }
  if (method.kind == catalog::IndexKind::kInverted) {
    constexpr std::string_view kProperties[] = {
        "asc",        "desc",         "nulls_first",  "nulls_last",        "orderable",
        "returnable", "search_array", "search_nulls", "distance_orderable"};
    const bool is_known = std::ranges::find(kProperties, property) != std::end(kProperties);
    return is_known ? call.ReturnBool(false) : call.ReturnNull();
  }
  const bool is_key = position < index->keys.size();
  if (property == "returnable") return call.ReturnBool(true);
  if (property == "distance_orderable") return call.ReturnBool(false);
  if (property == "orderable") return call.ReturnBool(is_key);
  if (!is_key) return call.ReturnNull();
  if (property == "search_array" || property == "search_nulls") return call.ReturnBool(true);
  const catalog::IndexKey& key = index->keys[position];
  if (property == "asc") return call.ReturnBool(!key.descending);
  if (property == "desc") return call.ReturnBool(key.descending);
  if (property == "nulls_first") return call.ReturnBool(key.nulls_first);
  if (property == "nulls_last") return call.ReturnBool(!key.nulls_first);
  return call.ReturnNull();
}

// Where in the index's key the column stands, from 1.
Status IndexPosition(SessionCall& call) {
  const catalog::Index* index = call.catalog.Current()->FindIndex(call.AsOid(0));
  if (index == nullptr) return call.ReturnNull();
  for (size_t i = 0; i < index->keys.size(); ++i) {
    if (index->keys[i].column == call.As<int16_t>(1)) {
      return call.ReturnInt4(static_cast<int32_t>(i) + 1);
    }
  }
  return call.ReturnNull();
}

// --- the rest

Status CollationActualVersion(SessionCall& call) {
  const catalog::Collation* collation =
      catalog::FindCollation(*call.catalog.Current(), call.AsOid(0));
  if (collation == nullptr) {
    return Error(ErrorCode::kUndefinedObject)
        .Message("collation with OID {} does not exist", call.AsOid(0));
  }
  if (!catalog::IsLinguistic(*collation)) return call.ReturnNull();
  HELIOS_TRY(const std::string version, expr::CollationVersion(collation->locale));
  return call.ReturnText(version);
}

Status CollationIsVisible(SessionCall& call) {
  const auto name = call.catalog.Lookup().NameOf(type_oid::kRegcollation, call.AsOid(0));
  if (!name.has_value()) return call.ReturnNull();
  const auto parts = catalog::ParseQualifiedName(*name);
  return call.ReturnBool(parts.ok() && parts->size() == 1);
}

// Of an operand that the binder knows nothing more about than its type.
Status CollationFor(SessionCall& call) {
  const Oid type = call.TypeOf(0).oid;
  if (!IsStringType(type) || type == type_oid::kChar) {
    return Error(ErrorCode::kDatatypeMismatch)
        .Message("collations are not supported by type {}",
                 FormatType(SqlType{type}, &call.catalog.Lookup()));
  }
  return call.ReturnText(type == type_oid::kName ? "\"C\"" : "\"default\"");
}

Status ZeroInt8(SessionCall& call) { return call.ReturnInt8(0); }
Status Null(SessionCall& call) { return call.ReturnNull(); }

template <catalog::ObjectKind kKind>
Status SearchObjectIsVisible(SessionCall& call) {
  const auto names = catalog::NameOfSearchObject(call.catalog.Lookup(), kKind, call.AsOid(0));
  return names.empty() ? call.ReturnNull() : call.ReturnBool(names.size() == 1);
}

}  // namespace

void AddCatalogFunctions(SessionFunctionTable* table) {
  table->insert(
      {{"pg_table_is_visible", RelationIsVisible},
       {"pg_type_is_visible", TypeIsVisible},
       {"pg_function_is_visible", FunctionIsVisible},
       {"to_regclass", ToReg<type_oid::kRegclass>},
       {"to_regcollation", ToReg<type_oid::kRegcollation>},
       {"to_regnamespace", ToReg<type_oid::kRegnamespace>},
       {"to_regoper", ToReg<type_oid::kRegoper>},
       {"to_regoperator", ToReg<type_oid::kRegoperator>},
       {"to_regproc", ToReg<type_oid::kRegproc>},
       {"to_regprocedure", ToReg<type_oid::kRegprocedure>},
       {"to_regrole", ToReg<type_oid::kRegrole>},
       {"to_regtype", ToReg<type_oid::kRegtype>},
       {"obj_description", ObjectDescription},
       {"shobj_description", ObjectDescription},
       {"col_description", ColumnDescription},
       {"pg_relation_size", RelationSize<Size::kMain>},
       {"pg_table_size", RelationSize<Size::kMain>},
       {"pg_indexes_size", RelationSize<Size::kIndexes>},
       {"pg_total_relation_size", RelationSize<Size::kTotal>},
       {"pg_database_size", DatabaseSize},
       {"pg_tablespace_size", TablespaceSize},
       {"pg_tablespace_location", TablespaceLocation},
       {"pg_relation_filenode", RelationFilenode},
       {"pg_relation_filepath", Null},
       {"pg_relation_is_updatable", IsUpdatable},
       {"pg_column_is_updatable", IsColumnUpdatable},
       {"pg_relation_is_publishable", IsPublishable},
       {"pg_my_temp_schema", MyTempSchema},
       {"pg_is_other_temp_schema", IsOtherTempSchema},
       {"pg_indexam_has_property", AccessMethodProperty},
       {"pg_index_has_property", IndexProperty},
       {"helios_index_name", LocalIndexName},
       {"helios_constraint_is_enforced", IsConstraintEnforced},
       {"pg_index_column_has_property", IndexColumnProperty},
       {"information_schema._pg_index_position", IndexPosition},
       {"pg_collation_actual_version", CollationActualVersion},
       {"pg_collation_for", CollationFor},
       {"pg_collation_is_visible", CollationIsVisible},
       {"pg_ts_config_is_visible",
        SearchObjectIsVisible<catalog::ObjectKind::kSearchConfiguration>},
       {"pg_ts_dict_is_visible", SearchObjectIsVisible<catalog::ObjectKind::kSearchDictionary>},
       {"pg_stat_get_numscans", ZeroInt8}});
  for (const char* name :
       {"pg_conversion_is_visible", "pg_opclass_is_visible", "pg_operator_is_visible",
        "pg_opfamily_is_visible", "pg_ts_parser_is_visible", "pg_ts_template_is_visible"}) {
    table->insert({name, AlwaysVisible});
  }
}

}  // namespace helios::compute

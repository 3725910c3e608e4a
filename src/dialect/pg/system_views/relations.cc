// pg_class, pg_attribute and pg_attrdef.

#include "common/catalog/field_options.h"
#include "common/catalog/index_methods.h"
#include "common/catalog/inheritance.h"
#include "common/catalog/names.h"
#include "common/catalog/rule.h"
#include "common/catalog/vector_opclasses.h"
#include "common/types/sized_types.h"
#include "dialect/pg/functions/stored_text.h"
#include "dialect/pg/system_views/old_dumps.h"
#include "dialect/pg/system_views/system_catalog.h"
#include "query/ddl/tables/cluster.h"
#include "query/session/access/privileges.h"
#include "query/session/known_tablespaces.h"
#include "query/session/settings/postgresql_version.h"
#include "query/sql/stored/collation_keys.h"
#include "query/sql/stored/column_order.h"
#include "query/sql/stored/partitions.h"
#include "query/sql/stored/shard_key.h"
#include "query/sql/stored/sort_key.h"
#include "query/sql/stored/warehouse_tables.h"

namespace helios::compute {

namespace {

using catalog::ObjectKind;

constexpr Oid kHeapMethod = 2;

struct ClassRow {
  Oid oid = 0;
  std::string name;
  Oid schema = 0;
  Oid owner = 0;
  Oid method = 0;
  Oid storage = 0;
  Oid tablespace = 0;  // 0: the database's own.
  double row_count = -1;
  uint64_t bytes = 0;
  bool has_index = false;
  char persistence = 'p';
  char kind = 'r';
  char replica_identity = 'n';
  int16_t column_count = 0;
  int16_t check_count = 0;
  bool has_rules = false;
  bool has_triggers = false;
  bool populated = true;
  bool has_row_security = false;
  bool forces_row_security = false;
  bool has_partitions = false;
  bool is_partition = false;
  std::string partition_bound;
  Oid row_type = 0;
  const catalog::Object* object = nullptr;
  catalog::Options options;
  std::string sort_key;  // How users write that option.
  std::string shard_key;
};

void AddClass(const catalog::Snapshot& snapshot, const ClassRow& row, SystemRowBuilder& rows) {
  if (!rows.Wants("oid", row.oid) || !rows.Wants("relnamespace", row.schema)) return;
  rows.Set("oid", row.oid);
  rows.Set("relname", row.name);
  rows.Set("relnamespace", row.schema);
  rows.Set("reltype", row.row_type);
  rows.Set("relowner", row.owner);
  rows.Set("relam", row.method);
  rows.Set("relfilenode", row.storage);
  rows.Set("reltablespace", row.tablespace);
  rows.Set("relpages", static_cast<int32_t>((row.bytes + 8191) / 8192));
  rows.Set("reltuples", static_cast<float>(row.row_count));
  rows.Set("relhasindex", row.has_index);
  rows.Set("relpersistence", row.persistence);
  rows.Set("relkind", row.kind);
  rows.Set("relnatts", row.column_count);
  rows.Set("relchecks", row.check_count);
  rows.Set("relallfrozen", 0);
  rows.Set("relhasrules", row.has_rules);
  rows.Set("relhastriggers", row.has_triggers);
  rows.Set("relispopulated", row.populated);
  rows.Set("relrowsecurity", row.has_row_security);
  rows.Set("relforcerowsecurity", row.forces_row_security);
  rows.Set("relreplident", row.replica_identity);
  rows.Set("relhassubclass", row.has_partitions);
  rows.Set("relispartition", row.is_partition);
  rows.SetOrNull("relpartbound", row.partition_bound);
  if (row.object != nullptr && row.object->acl.has_value()) {
    rows.Set("relacl", AclItems(snapshot, *row.object->acl));
  }
  std::vector<std::string> options;
  for (const auto& [name, value] : row.options) {
    const std::string& shown = name == sql::kSortKeyOption    ? row.sort_key
                               : name == sql::kShardKeyOption ? row.shard_key
                                                              : value;
    // A list is empty when its columns are gone.
    const bool is_hidden = name == sql::kOrderVersionsOption || name == kClusteredOption ||
                           name == sql::kColumnOrderOption || shown.empty();
    if (!is_hidden) options.push_back(name + "=" + shown);
  }
  if (!options.empty()) rows.Set("reloptions", options);
  rows.End();
}

struct AttributeRow {
  Oid relation = 0;
  std::string name;
  SqlType type;
  int16_t number = 0;
  bool not_null = false;
  bool has_default = false;
  bool has_missing = false;
  char identity = 0;
  char generated = 0;
  bool dropped = false;
  bool is_local = true;
  int16_t inherited_count = 0;
  Oid collation = 0;
  char storage = 0;
  const catalog::Column* column = nullptr;  // Of a table.
  const std::vector<std::string>* foreign_options = nullptr;
  const std::optional<catalog::Acl>* acl = nullptr;
};

// The declared type comes first, where the catalogs of the dialects look for it.
std::vector<std::string> OptionsOf(const catalog::Column& column) {
  std::vector<std::string> options;
  if (!column.declared_type.empty()) {
    // pg_dump writes the option as it stands here, and raw(4) is no word.
    std::string quoted = "'";
    for (const char c : column.declared_type) quoted.append(c == '\'' ? 2 : 1, c);
    options.push_back(fmt::format("{}={}'", sql::kDeclaredTypeOption, quoted));
  }
  for (const auto& [name, value] : column.options) {
    options.push_back(fmt::format("{}={}", name, value));
  }
  return options;
}

void AddAttribute(const catalog::Snapshot& snapshot, const AttributeRow& row,
                  SystemRowBuilder& rows) {
  const TypeInfo* info = FindType(row.type.oid);
  int16_t length = info != nullptr ? info->length : -1;
  bool by_value = info != nullptr && info->by_value;
  char align = info != nullptr ? info->align : 'i';
  char storage = row.storage != 0 ? row.storage : (info != nullptr ? info->storage : 'x');
  if (info == nullptr) {
    const catalog::UserType* user = snapshot.FindUserType(row.type.oid);
    if (user != nullptr && user->oid == row.type.oid &&
        user->type_kind == catalog::UserType::TypeKind::kEnum) {
      length = 4;
      by_value = true;
      storage = 'p';
    }
  }
  const bool is_array = info != nullptr
                            ? info->category == TypeCategory::kArray
                            : (snapshot.FindUserType(row.type.oid) != nullptr &&
                               snapshot.FindUserType(row.type.oid)->array_oid == row.type.oid);
  const Oid collation =
      row.collation != 0 ? row.collation : catalog::CollationOf(snapshot, row.type.oid);
  rows.Set("attrelid", row.relation);
  rows.Set("attname", row.name);
  rows.Set("atttypid", row.dropped ? 0 : row.type.oid);
  const int32_t target = row.column == nullptr ? -1 : row.column->statistics_target;
  rows.Set("attstattarget", row.number > 0 ? target : 0);
  if (rows.is_version_18 && target < 0) rows.SetNull("attstattarget");
  rows.Set("attlen", length);
  rows.Set("attnum", row.number);
  rows.Set("attndims", is_array ? 1 : 0);
  rows.Set("attcacheoff", -1);
  rows.Set("atttypmod", PostgreSqlTypmod(row.type));
  rows.Set("attbyval", by_value);
  rows.Set("attalign", align);
  rows.Set("attstorage", storage);
  rows.Set("attnotnull", row.not_null);
  rows.Set("atthasdef", row.has_default);
  rows.Set("atthasmissing", row.has_missing);
  rows.Set("attidentity", row.identity);
  rows.Set("attgenerated", row.generated);
  rows.Set("attisdropped", row.dropped);
  rows.Set("attislocal", row.is_local);
  rows.Set("attinhcount", row.inherited_count);
  rows.Set("attcollation", collation);
  if (row.foreign_options != nullptr) rows.SetOrNull("attfdwoptions", *row.foreign_options);
  if (row.column != nullptr) rows.SetOrNull("attoptions", OptionsOf(*row.column));
  if (row.acl != nullptr && row.acl->has_value()) {
    rows.Set("attacl", AclItems(snapshot, **row.acl));
  }
  rows.End();
}

constexpr struct {
  const char* name;
  Oid type;
  int16_t number;
} kSystemColumns[] = {{"ctid", type_oid::kTid, -1}, {"xmin", type_oid::kXid, -2},
                      {"cmin", type_oid::kCid, -3}, {"xmax", type_oid::kXid, -4},
                      {"cmax", type_oid::kCid, -5}, {"tableoid", type_oid::kOid, -6}};

// Those that every table has.
void AddSystemAttributes(const catalog::Snapshot& snapshot, Oid relation, SystemRowBuilder& rows) {
  for (const auto& system : kSystemColumns) {
    AttributeRow row;
    row.relation = relation;
    row.name = system.name;
    row.type = {system.type};
    row.number = system.number;
    row.not_null = true;
    AddAttribute(snapshot, row, rows);
  }
}

// A composite type has a row in pg_class too, under the type's own OID.
bool IsComposite(const catalog::Object& object) {
  return object.kind() == ObjectKind::kType &&
         static_cast<const catalog::UserType&>(object).type_kind ==
             catalog::UserType::TypeKind::kComposite;
}

void AddSystemClass(const catalog::Snapshot& snapshot, const catalog::SystemTable& table,
                    SystemRowBuilder& rows) {
  ClassRow row;
  row.oid = table.oid;
  row.name = table.name;
  row.schema = table.schema;
  row.owner = catalog::kBootstrapRole;
  row.kind = table.is_view ? 'v' : 'r';
  row.row_type = catalog::RowTypeOf(table.oid);
  row.method = table.is_view ? 0 : kHeapMethod;
  for (const catalog::SystemColumn& column : table.columns)
    row.column_count =
        std::max(row.column_count, rows.is_version_18 ? column.place_in_18 : column.place_in_15);
  row.has_rules = table.is_view;
  AddClass(snapshot, row, rows);
}

// Of a table, and of its indexes.
Oid ShownTablespace(SessionCatalog& catalog, const catalog::Table* table) {
  if (table == nullptr || table->group == 0) return 0;
  const Oid oid = TablespaceOf(catalog.state().core().options, table->group).oid;
  return oid == kDefaultTablespace ? 0 : oid;
}

void DescribeTable(SessionCatalog& catalog, const catalog::Table& table, SystemRowBuilder& rows,
                   ClassRow* row) {
  row->kind = static_cast<char>(table.table_kind);
  row->row_type = catalog::RowTypeOf(table.oid);
  row->method = row->kind == 'v' || row->kind == 'p' || row->kind == 'f' ? 0 : kHeapMethod;
  row->storage = table.storage_id;
  if (row->kind == 'f' && table.analyzed_rows > 0)
    row->row_count = static_cast<double>(table.analyzed_rows);
  row->tablespace = ShownTablespace(catalog, &table);
  row->has_index = !table.indexes.empty();
  row->column_count = static_cast<int16_t>(table.columns.size());
  row->has_rules =
      !table.view_sql.empty() || !catalog::RulesOf(*catalog.Current(), table.oid).empty();
  row->has_partitions =
      !table.partitions.empty() ||
      (rows.Reads("relhassubclass") && !catalog::ChildrenOf(*catalog.Current(), table).empty());
  row->is_partition = table.partition_of != kInvalidOid;
  if (row->is_partition && rows.Reads("relpartbound")) {
    const catalog::Table& above = *catalog.Current()->FindTable(table.partition_of);
    const TextFormat format = catalog.state().settings().text_format();
    const Result<std::string> bound =
        sql::ShowPartitionBound(*above.partition_key, *table.partition_bound, format);
    if (bound.ok()) row->partition_bound = *bound;
  }
  if (rows.Reads("reloptions")) {
    row->options = catalog::ShownOptions(table);
    // There the constraints say NOT ENFORCED themselves.
    if (IsVersion18(catalog.state().settings()))
      row->options.erase(catalog::kDisabledConstraintsOption);
  }
  row->sort_key = sql::ShowSortKey(table);
  row->shard_key = sql::ShowShardKey(table);
  row->populated = row->kind != 'm' || table.storage_id != 0;
  if (row->kind == 'r' || row->kind == 'm' || row->kind == 'p') {
    row->replica_identity = static_cast<char>(table.replica_identity);
  }
  row->has_row_security = table.has_row_security;
  row->forces_row_security = table.forces_row_security;
  for (const catalog::Constraint& constraint : table.constraints) {
    row->check_count += constraint.kind == catalog::ConstraintKind::kCheck ? 1 : 0;
    row->has_triggers |= constraint.kind == catalog::ConstraintKind::kForeignKey;
  }
  row->has_triggers |= !table.referenced_by.empty() || !table.triggers.empty();
  if (table.storage_id != 0 && (rows.Reads("reltuples") || rows.Reads("relpages"))) {
    const hidb::SpaceStatistics statistics = catalog.state().storage().Statistics(table.storage_id);
    row->row_count = static_cast<double>(statistics.row_count);
    row->bytes = statistics.total_bytes;
  }
}

void AddObjectClass(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                    const catalog::Object& object, SystemRowBuilder& rows) {
  ClassRow row;
  row.oid = object.oid;
  row.name = object.name;
  row.schema = object.schema;
  row.owner = object.owner;
  row.object = &object;
  if (catalog.temporary_schema() != kInvalidOid && object.schema == catalog.temporary_schema()) {
    row.persistence = 't';
  }
  if (object.kind() == ObjectKind::kTable) {
    const auto& table = static_cast<const catalog::Table&>(object);
    if (table.unlogged) row.persistence = 'u';
    DescribeTable(catalog, table, rows, &row);
  } else if (object.kind() == ObjectKind::kIndex) {
    const auto& index = static_cast<const catalog::Index&>(object);
    const catalog::Table* table = snapshot.FindTable(index.table);
    const bool is_partitioned =
        table != nullptr && table->table_kind == catalog::TableKind::kPartitioned;
    row.kind = is_partitioned ? 'I' : 'i';
    if (table != nullptr && table->unlogged) row.persistence = 'u';
    row.has_partitions = is_partitioned && !table->partitions.empty();
    row.is_partition = index.partition_of != kInvalidOid;
    row.method = catalog::MethodOf(index).oid;
    row.storage = is_partitioned ? 0 : index.storage_id;
    row.tablespace = ShownTablespace(catalog, table);
    if (row.storage != 0 && rows.Reads("relpages")) {
      row.bytes = catalog.state().storage().Statistics(row.storage).total_bytes;
    }
    row.column_count = static_cast<int16_t>(index.keys.size() + index.included.size());
    if (rows.Reads("reloptions")) row.options = catalog::ShownOptions(snapshot, index);
    row.row_count = 0;
  } else if (object.kind() == ObjectKind::kSequence) {
    row.kind = 'S';
    row.storage = static_cast<const catalog::Sequence&>(object).storage_id;
    row.column_count = 3;
    row.row_count = 1;
  } else if (IsComposite(object)) {
    row.kind = 'c';
    row.row_type = object.oid;
    const auto& fields = static_cast<const catalog::UserType&>(object).fields;
    row.column_count = static_cast<int16_t>(fields.size());
  } else {
    return;
  }
  AddClass(snapshot, row, rows);
}

}  // namespace

Status FillPgClass(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  const std::optional<std::string_view> name = rows.WantedName("relname");
  std::optional<Oid> oid = rows.Wanted("oid");
  if (const catalog::UserType* const type =
          snapshot->FindUserType(rows.Wanted("reltype").value_or(kInvalidOid))) {
    oid = type->relation == kInvalidOid ? type->oid : type->relation;
  }
  for (const catalog::SystemTable* table : snapshot->system_tables()) {
    if (oid.value_or(table->oid) != table->oid) continue;
    if (name.has_value() && table->name != *name) continue;
    AddSystemClass(*snapshot, *table, rows);
  }
  if (name.has_value()) {
    for (const catalog::Object* object : snapshot->Named(*name)) {
      AddObjectClass(catalog, *snapshot, *object, rows);
    }
    return Status::Ok();
  }
  ForEachObject(*snapshot, oid, [&](const catalog::Object& object) {
    AddObjectClass(catalog, *snapshot, object, rows);
  });
  return Status::Ok();
}

namespace {

// Columns of a table or view, and the system columns of a table.
void AddTableAttributes(const catalog::Snapshot& snapshot, const catalog::Table& table,
                        SystemRowBuilder& rows) {
  for (const catalog::Column& column : table.columns) {
    AttributeRow row;
    row.relation = table.oid;
    row.name = column.name;
    row.type = column.type;
    row.number = column.number;
    row.not_null = column.not_null || (rows.is_version_18 && column.refuses_new_nulls);
    row.has_default = !column.default_sql.empty();
    row.has_missing = column.missing_text.has_value();
    row.column = &column;
    if (!column.dropped) row.foreign_options = &column.foreign_options;
    row.identity = column.identity == catalog::Identity::kAlways      ? 'a'
                   : column.identity == catalog::Identity::kByDefault ? 'd'
                                                                      : 0;
    row.generated = column.generated ? 's' : 0;
    if (column.generated && column.is_virtual && rows.is_version_18) row.generated = 'v';
    row.dropped = column.dropped;
    const bool is_of_partition = table.partition_of != kInvalidOid && !column.dropped;
    if (!column.dropped && (rows.Reads("attinhcount") || rows.Reads("attislocal"))) {
      row.inherited_count =
          is_of_partition ? int16_t{1} : catalog::InheritedCount(snapshot, table, column);
    }
    row.is_local = row.inherited_count == 0 || (!is_of_partition && column.is_local);
    row.collation = column.collation;
    row.storage = column.storage;
    row.acl = &column.acl;
    AddAttribute(snapshot, row, rows);
  }
  if (table.table_kind != catalog::TableKind::kView) AddSystemAttributes(snapshot, table.oid, rows);
}

void AddIndexAttributes(const catalog::Snapshot& snapshot, const catalog::Index& index,
                        SystemRowBuilder& rows) {
  const catalog::Table* table = snapshot.FindTable(index.table);
  int16_t number = 0;
  for (const catalog::IndexKey& key : index.keys) {
    AttributeRow row;
    row.relation = index.oid;
    row.type = key.type;
    row.collation = key.collation;
    row.number = ++number;
    const catalog::Column* column = table == nullptr ? nullptr : table->FindColumn(key.column);
    row.name = column == nullptr ? fmt::format("expr{}", number == 1 ? "" : std::to_string(number))
                                 : column->name;
    AddAttribute(snapshot, row, rows);
  }
  for (const int16_t included : index.included) {
    const catalog::Column* column = table->FindColumn(included);
    AttributeRow row;
    row.relation = index.oid;
    row.type = column->type;
    row.number = ++number;
    row.name = column->name;
    AddAttribute(snapshot, row, rows);
  }
}

void AddSystemTableAttributes(const catalog::Snapshot& snapshot, const catalog::SystemTable& table,
                              SystemRowBuilder& rows) {
  const size_t never_null_count = NeverNullCount(table);
  int16_t number = 0;
  for (const catalog::SystemColumn& column : table.columns) {
    AttributeRow row;
    row.relation = table.oid;
    row.name = column.name;
    row.type = column.type;
    row.not_null = static_cast<size_t>(number) < never_null_count;
    ++number;
    row.number = rows.is_version_18 ? column.place_in_18 : column.place_in_15;
    if (row.number > 0) AddAttribute(snapshot, row, rows);
  }
  if (!table.is_view) AddSystemAttributes(snapshot, table.oid, rows);
}

void AddFieldAttributes(const catalog::Snapshot& snapshot, const catalog::UserType& type,
                        SystemRowBuilder& rows) {
  for (const catalog::Column& field : type.fields) {
    AttributeRow row;
    row.relation = type.oid;
    row.name = field.name;
    row.type = field.type;
    row.number = field.number;
    row.dropped = field.dropped;
    row.collation = field.collation;
    AddAttribute(snapshot, row, rows);
  }
}

void AddSequenceAttributes(const catalog::Snapshot& snapshot, Oid sequence,
                           SystemRowBuilder& rows) {
  int16_t number = 0;
  for (const auto& [name, type] :
       {std::pair("last_value", type_oid::kInt8), std::pair("log_cnt", type_oid::kInt8),
        std::pair("is_called", type_oid::kBool)}) {
    AttributeRow row;
    row.relation = sequence;
    row.name = name;
    row.type = {type};
    row.number = ++number;
    row.not_null = true;
    AddAttribute(snapshot, row, rows);
  }
  AddSystemAttributes(snapshot, sequence, rows);
}

}  // namespace

Status FillPgAttribute(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  const std::optional<Oid> wanted = rows.Wanted("attrelid");
  for (const catalog::SystemTable* table : snapshot->system_tables()) {
    if (wanted.value_or(table->oid) == table->oid)
      AddSystemTableAttributes(*snapshot, *table, rows);
  }
  bool has_newer_constraint = false;
  ForEachObject(*snapshot, wanted, [&](const catalog::Object& object) {
    if (object.kind() == ObjectKind::kTable) {
      AddTableAttributes(*snapshot, static_cast<const catalog::Table&>(object), rows);
      has_newer_constraint |= std::ranges::any_of(
          static_cast<const catalog::Table&>(object).columns,
          [](const catalog::Column& one) { return !one.dropped && one.refuses_new_nulls; });
    } else if (object.kind() == ObjectKind::kIndex) {
      AddIndexAttributes(*snapshot, static_cast<const catalog::Index&>(object), rows);
    } else if (IsComposite(object)) {
      AddFieldAttributes(*snapshot, static_cast<const catalog::UserType&>(object), rows);
    } else if (object.kind() == ObjectKind::kSequence) {
      AddSequenceAttributes(*snapshot, object.oid, rows);
    }
  });
  return has_newer_constraint ? RefuseInOldDump(catalog, "NOT NULL ... NOT VALID") : Status::Ok();
}

const catalog::Column* ColumnWithDefault(const catalog::Table& table, std::string_view sql) {
  const catalog::Column* found = nullptr;
  for (const catalog::Column& column : table.columns) {
    if (column.dropped || column.default_sql.text != sql) continue;
    if (found != nullptr && !(found->type == column.type)) return nullptr;
    found = &column;
  }
  return found;
}

Status FillPgAttrdef(SessionCatalog& catalog, SystemRowBuilder& rows) {
  ForEachTable(*catalog.Current(), rows.Wanted("adrelid"), [&](const catalog::Table& table) {
    for (const catalog::Column& column : table.columns) {
      if (column.dropped || column.default_sql.empty()) continue;
      rows.Set("oid", DefaultOid(table.oid, column.number));
      rows.Set("adrelid", table.oid);
      rows.Set("adnum", column.number);
      // pg_get_expr shows it: what nobody looks at need not be bound. It tells the column, and with
      // it the type, by the text.
      if (rows.Reads("adbin") && ColumnWithDefault(table, column.default_sql.text) == nullptr) {
        rows.Set("adbin",
                 ShowExpression(catalog, column.default_sql.text, &table, column.type, false));
      } else {
        rows.Set("adbin", column.default_sql.text);
      }
      rows.End();
    }
  });
  return Status::Ok();
}

}  // namespace helios::compute

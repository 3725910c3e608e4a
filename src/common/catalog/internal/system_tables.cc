#include "common/catalog/internal/system_tables.h"

#include <set>

#include "common/base/check.h"
#include "common/catalog/objects.h"

namespace helios::catalog::internal {

namespace {

// One line of system_relation_columns.def: a table (a null column name) or a column of the table
// before it. Plain data, since a function that builds a thousand strings one by one takes minutes
// to compile.
struct Line {
  const char* table;
  Oid oid;  // Of the table, or of the column's type.
  int32_t typmod;
  bool is_view;
  const char* column;
};

constexpr Line kLines[] = {
#define HELIOS_SYSTEM_TABLE(oid, name, is_view) {name, oid, 0, is_view, nullptr},
#define HELIOS_SYSTEM_COLUMN(name, type, typmod) {nullptr, type, typmod, false, name},
#include "common/catalog/internal/system_relation_columns.def"
#undef HELIOS_SYSTEM_TABLE
#undef HELIOS_SYSTEM_COLUMN
};

// Tables that have rows for each object, and the columns by which compute finds rows.
struct KeyColumn {
  std::string_view table;
  std::string_view column;
  bool grows = true;
};
constexpr KeyColumn kKeyColumns[] = {{"pg_attrdef", "adrelid"},
                                     {"pg_attribute", "attrelid"},
                                     {"pg_class", "oid"},
                                     {"pg_class", "relname"},
                                     {"pg_constraint", "conindid"},
                                     {"pg_constraint", "conrelid"},
                                     {"pg_constraint", "confrelid"},
                                     {"pg_constraint", "contypid"},
                                     {"pg_constraint", "oid"},
                                     {"pg_depend", "objid"},
                                     {"pg_depend", "refobjid"},
                                     {"pg_description", "objoid"},
                                     {"pg_enum", "enumtypid", false},
                                     {"pg_index", "indexrelid"},
                                     {"pg_index", "indrelid"},
                                     {"pg_largeobject", "loid"},
                                     {"pg_largeobject_metadata", "oid"},
                                     {"pg_rewrite", "ev_class"},
                                     {"pg_sequence", "seqrelid"},
                                     {"pg_type", "oid"},
                                     {"pg_type", "typname"},
                                     {"pg_type", "typrelid"}};

void MarkKeys(SystemTable* table) {
  for (const KeyColumn& key : kKeyColumns) {
    if (key.table != table->name) continue;
    table->grows = key.grows;
    for (size_t i = 0; i < table->columns.size(); ++i) {
      if (table->columns[i].name == key.column) table->key_columns |= uint64_t{1} << i;
    }
  }
}

struct ColumnOf18 {
  std::string_view table;
  const char* name;
  Oid type;
  int16_t place;
};
constexpr ColumnOf18 kColumnsOf18[] = {
#define HELIOS_COLUMN_OF_18(table, name, type, place) {table, name, type, place},
#include "common/catalog/internal/system_columns_of_18.def"
#undef HELIOS_COLUMN_OF_18
};

// A table has the columns of both versions, those of 15 first.
void AddColumnsOf18(SystemTable* table) {
  const size_t count = table->columns.size();
  std::set<int16_t> taken;
  std::set<std::string_view> gone;
  for (const ColumnOf18& column : kColumnsOf18) {
    if (column.table != table->name) continue;
    if (column.place == 0) {
      gone.insert(column.name);
      continue;
    }
    taken.insert(column.place);
    table->columns.push_back({column.name, {column.type}, 0, column.place});
  }
  int16_t next = 1;
  for (size_t i = 0; i < count; ++i) {
    SystemColumn& column = table->columns[i];
    column.place_in_15 = static_cast<int16_t>(i + 1);
    while (taken.contains(next)) ++next;
    if (!gone.contains(column.name)) column.place_in_18 = next++;
  }
}

// Of a range that PostgreSQL leaves to developers.
constexpr Oid kSequenceStateOid = 9990;

std::vector<SystemTable> PgCatalogTables() {
  std::vector<SystemTable> tables;
  for (const Line& line : kLines) {
    if (line.column == nullptr) {
      SystemTable& table = tables.emplace_back();
      table.oid = line.oid;
      table.name = line.table;
      table.is_view = line.is_view;
      if (const char* sql = CatalogViewSql(table.name)) table.view_sql = sql;
    } else {
      tables.back().columns.push_back({line.column, SqlType{line.oid, line.typmod}});
    }
  }
  return tables;
}

}  // namespace

SystemTableIndex::SystemTableIndex() {
  for (SystemTable& table : PgCatalogTables()) {
    MarkKeys(&table);
    Add(std::move(table));
  }
  // What a sequence shows when it is read as a table.
  SystemTable sequences;
  sequences.oid = kSequenceStateOid;
  sequences.name = "helios_sequence_state";
  sequences.columns = {{"seqrelid", {type_oid::kOid}},
                       {"last_value", {type_oid::kInt8}},
                       {"log_cnt", {type_oid::kInt8}},
                       {"is_called", {type_oid::kBool}}};
  Add(std::move(sequences));
  for (SystemTable& view : InformationSchemaViews()) Add(std::move(view));
}

void SystemTableIndex::Add(SystemTable table) {
  AddColumnsOf18(&table);
  tables_.push_back(std::make_unique<SystemTable>(std::move(table)));
  const SystemTable* added = tables_.back().get();
  all_.push_back(added);
  const bool fresh = by_oid_.emplace(added->oid, added).second &&
                     by_name_.emplace(std::pair(added->schema, added->name), added).second;
  HELIOS_CHECK(fresh);
  auto type = std::make_unique<UserType>();
  type->oid = RowTypeOf(added->oid);
  type->array_oid = kRowArrayTypeBase | added->oid;
  type->name = added->name;
  type->schema = added->schema;
  type->owner = kBootstrapRole;
  type->type_kind = UserType::TypeKind::kComposite;
  type->relation = added->oid;
  for (const SystemColumn& column : added->columns) {
    if (column.place_in_15 == 0) continue;
    Column& field = type->fields.emplace_back();
    field.number = static_cast<int16_t>(type->fields.size());
    field.name = column.name;
    field.type = column.type;
  }
  row_types_.emplace(added->oid, std::move(type));
}

const UserType* SystemTableIndex::FindRowType(Oid table) const {
  const auto found = row_types_.find(table);
  return found == row_types_.end() ? nullptr : found->second.get();
}

const SystemTable* SystemTableIndex::Find(Oid oid) const {
  const auto found = by_oid_.find(oid);
  return found == by_oid_.end() ? nullptr : found->second;
}

const SystemTable* SystemTableIndex::Find(Oid schema, std::string_view name) const {
  const auto found = by_name_.find(std::pair(schema, std::string(name)));
  return found == by_name_.end() ? nullptr : found->second;
}

const SystemTableIndex& SystemTables() {
  static const SystemTableIndex index;
  return index;
}

}  // namespace helios::catalog::internal

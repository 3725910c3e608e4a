#include "dialect/tsql/procedural/internal/objects.h"

#include <algorithm>

#include "common/catalog/index_names.h"
#include "common/catalog/primary_key.h"
#include "common/catalog/routine.h"
#include "common/types/text.h"
#include "dialect/tsql/rules/names.h"
#include "dialect/tsql/tsql.h"

namespace helios::tsql {

namespace {

template <typename Part>
const Part* FindWritten(const std::vector<Part>& parts, std::string_view written) {
  auto found = std::ranges::find(parts, written, &Part::name);
  if (found == parts.end()) {
    found = std::ranges::find_if(
        parts, [written](const Part& part) { return syntax::IsSameName(written, part.name); });
  }
  return found == parts.end() ? nullptr : &*found;
}

Result<std::string> FindContainer(EngineSession& engine_session, catalog::ObjectKind kind,
                                  const std::string& written) {
  std::string name;
  HELIOS_TRY(engine_session.ReadCatalog([&](sql::DerivationHost& host) {
    const catalog::Object* const found =
        syntax::FindWrittenContainer(kind, written, host.snapshot());
    if (found != nullptr) name = found->name;
    return Status::Ok();
  }));
  return name;
}

StoredObject DescribeObject(sql::DerivationHost& host, const catalog::Object& object) {
  using enum ast::ObjectType;
  const catalog::Snapshot& snapshot = host.snapshot();
  const catalog::Schema& schema = *snapshot.FindSchema(object.schema);
  StoredObject stored{.schema = schema.name, .name = object.name, .kind = kSequence};
  if (const catalog::Table* const table = snapshot.FindTable(object.oid)) {
    stored.kind = table->table_kind == catalog::TableKind::kView ? kView : kTable;
  } else if (const catalog::Routine* const routine = snapshot.FindRoutine(object.oid)) {
    stored.kind = routine->is_procedure() ? kProcedure : kFunction;
    stored.body = routine->body;
    stored.owner = routine->owner;
    stored.chains_ownership = routine->chains_ownership;
    stored.may_execute = host.HasPrivilege(*routine, catalog::Privilege::kExecute) &&
                         host.HasPrivilege(schema, catalog::Privilege::kUsage);
  }
  return stored;
}

bool IsRangeCheck(const catalog::Constraint& check) {
  return check.columns.size() == 1 && check.name.starts_with(syntax::kRangeCheckPrefix);
}

void DescribeParts(const catalog::Snapshot& snapshot, const catalog::Table& table,
                   StoredTable* stored) {
  for (const catalog::Column& column : table.columns) {
    if (column.dropped) continue;
    StoredColumn own{
        .name = column.name,
        .type = column.type,
        .is_identity = column.identity != catalog::Identity::kNone,
        .is_national = IsStringType(column.type.oid) &&
                       syntax::DataTypeOf(column.type, column.declared_type).is_national(),
        .default_name = column.default_name,
        .declared_type = column.declared_type};
    if (own.default_name.empty() && !column.default_sql.empty()) {
      own.default_name = stored->MakeDefaultName(column.name);
    }
    own.has_default = !column.default_sql.empty();
    for (const catalog::Constraint& check : table.constraints) {
      if (IsRangeCheck(check) && check.columns[0] == column.number) own.range_check = check.name;
    }
    stored->columns.push_back(std::move(own));
  }
  for (const catalog::Constraint& one : table.constraints) {
    using enum catalog::ConstraintKind;
    const bool may_be_disabled =
        one.kind == kForeignKey || (one.kind == kCheck && !IsRangeCheck(one));
    stored->constraints.push_back({one.name, one.name, may_be_disabled});
  }
  for (const Oid oid : table.indexes) {
    const catalog::Index& index = *snapshot.FindIndex(oid);
    stored->indexes.push_back({catalog::LocalNameOf(index), index.name});
  }
  for (const int16_t number : catalog::PrimaryKeyColumns(table)) {
    stored->primary_key.push_back(table.FindColumn(number)->name);
  }
}

}  // namespace

const StoredColumn* StoredTable::FindColumn(std::string_view written) const {
  return FindWritten(columns, written);
}

const StoredPart* StoredTable::FindConstraint(std::string_view written) const {
  return FindWritten(constraints, written);
}

const StoredPart* StoredTable::FindIndex(std::string_view written) const {
  return FindWritten(indexes, written);
}

std::string StoredTable::MakeDefaultName(const std::string& column) const {
  return std::string(TruncateName(fmt::format("DF__{}__{}", name, column)));
}

Result<std::optional<StoredObject>> FindObject(EngineSession& engine_session,
                                               const ast::RelationName& name) {
  std::optional<StoredObject> stored;
  HELIOS_TRY(engine_session.ReadCatalog([&](sql::DerivationHost& host) {
    const catalog::Object* const found = syntax::FindWrittenObject(name, host.lookup());
    if (found != nullptr) stored = DescribeObject(host, *found);
    return Status::Ok();
  }));
  return stored;
}

Result<StoredTable> FindTable(EngineSession& engine_session, const ast::RelationName& name) {
  StoredTable stored;
  HELIOS_TRY(engine_session.ReadCatalog([&](sql::DerivationHost& host) {
    const catalog::CatalogTypeLookup& lookup = host.lookup();
    const catalog::Object* const found = syntax::FindWrittenObject(name, lookup);
    if (found != nullptr && found->kind() == catalog::ObjectKind::kTable) {
      stored = {DescribeObject(host, *found)};
      DescribeParts(lookup.snapshot(), *lookup.snapshot().FindTable(found->oid), &stored);
    }
    return Status::Ok();
  }));
  if (stored.kind != ast::ObjectType::kNone) return stored;
  return syntax::Numbered(208, fmt::format("Invalid object name '{}'.", name.name));
}

Result<std::string> FindSchema(EngineSession& engine_session, const std::string& written) {
  return FindContainer(engine_session, catalog::ObjectKind::kSchema, written);
}

Result<std::string> FindDatabase(EngineSession& engine_session, const std::string& written) {
  return FindContainer(engine_session, catalog::ObjectKind::kDatabase, written);
}

}  // namespace helios::tsql

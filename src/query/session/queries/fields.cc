#include "query/session/queries/fields.h"

#include <algorithm>

#include "common/catalog/collation.h"
#include "common/catalog/primary_key.h"
#include "common/types/type_lookup.h"

namespace helios::compute {

std::vector<FieldDescription> FieldsOf(const sql::plan::Plan& plan, const TypeLookup* lookup) {
  std::vector<FieldDescription> fields;
  for (const sql::plan::OutputColumn& column : plan.output) {
    fields.push_back(MakeField(column.name, column.type, lookup));
    fields.back().table = column.table;
    fields.back().column_number = column.column_number;
    fields.back().declared_type = column.declared_type;
  }
  return fields;
}

FieldDescription MakeField(std::string name, SqlType type, const TypeLookup* lookup) {
  const TypeLookup::UserType* user =
      lookup == nullptr || FindType(type.oid) != nullptr ? nullptr : lookup->FindUserType(type.oid);
  // Clients are shown a domain as the type below it.
  if (user != nullptr && user->kind == TypeLookup::UserKind::kDomain) {
    return MakeField(std::move(name), user->base, lookup);
  }
  FieldDescription field;
  field.name = std::move(name);
  field.type = type;
  field.physical = PhysicalTypeOf(type.oid, lookup);
  return field;
}

std::optional<FieldOrigin> OriginOf(const catalog::Snapshot& snapshot,
                                    const FieldDescription& field) {
  const catalog::Table* const table = snapshot.FindTable(field.table);
  const catalog::Column* const column =
      table == nullptr ? nullptr : table->FindColumn(field.column_number);
  if (column == nullptr) return std::nullopt;
  FieldOrigin origin{.table = table->name, .column = column->name};
  if (const catalog::Schema* const schema = snapshot.FindSchema(table->schema)) {
    origin.schema = schema->name;
  }
  const Oid collation = catalog::CollationOf(snapshot, *column);
  if (const catalog::Collation* const found = catalog::FindCollation(snapshot, collation)) {
    origin.collation = found->name;
  }
  origin.is_not_null = column->not_null;
  origin.is_in_primary_key = catalog::IsInPrimaryKey(*table, column->number);
  origin.is_in_unique_key = std::ranges::any_of(table->indexes, [&](Oid oid) {
    const catalog::Index* const index = snapshot.FindIndex(oid);
    return index != nullptr && index->unique && !index->primary &&
           std::ranges::find(index->keys, column->number, &catalog::IndexKey::column) !=
               index->keys.end();
  });
  origin.is_identity = column->sequence != kInvalidOid;
  return origin;
}

}  // namespace helios::compute

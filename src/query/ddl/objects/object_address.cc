#include "query/ddl/objects/object_address.h"

#include "common/catalog/objects.h"

namespace helios::compute {

// Objects' OIDs start at 16384 and stay far below these.
Oid DefaultOid(Oid table, int16_t column) {
  return 0x80000000u | ((table * 2048u + static_cast<uint16_t>(column)) & 0x3fffffffu);
}
Oid RuleOid(Oid view) { return 0xc0000000u | (view & 0x3fffffffu); }
Oid ViewOfRule(Oid rule) { return rule >= 0xc0000000u ? rule & 0x3fffffffu : kInvalidOid; }

std::pair<Oid, int16_t> ColumnOfDefault(const catalog::Snapshot& snapshot, Oid value,
                                        bool (*is_meant)(const catalog::Column&)) {
  if (value < 0x80000000u || value >= 0xc0000000u) return {kInvalidOid, 0};
  const auto number = static_cast<int16_t>(value % 2048);
  // The highest bits of the table's OID are lost.
  for (Oid table = (value & 0x3fffffffu) / 2048; table < catalog::kRowTypeBase; table += 1u << 19) {
    const catalog::Table* found = snapshot.FindTable(table);
    const catalog::Column* column = found == nullptr ? nullptr : found->FindColumn(number);
    if (column != nullptr &&
        (is_meant != nullptr ? is_meant(*column) : !column->default_sql.empty()))
      return {table, number};
  }
  return {kInvalidOid, 0};
}

}  // namespace helios::compute

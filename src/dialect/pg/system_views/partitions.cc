// pg_partitioned_table and pg_inherits.

#include <algorithm>

#include "common/catalog/collation.h"
#include "common/catalog/partition.h"
#include "dialect/pg/system_views/system_catalog.h"

namespace helios::compute {

Status FillPgPartitionedTable(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  ForEachTable(*snapshot, rows.Wanted("partrelid"), [&](const catalog::Table& table) {
    if (!table.partition_key.has_value()) return;
    std::vector<int16_t> columns;
    std::vector<Oid> classes, collations;
    std::string expressions;
    for (const catalog::PartitionKey::Part& part : table.partition_key->parts) {
      columns.push_back(part.column);
      classes.push_back(0x70000000u | (part.type.oid & 0xffffffu));
      collations.push_back(part.collation != kInvalidOid
                               ? part.collation
                               : catalog::CollationOf(*snapshot, part.type.oid));
      if (part.column == 0)
        expressions += (expressions.empty() ? "" : ", ") + part.expression_sql.text;
    }
    const auto default_partition = std::ranges::find_if(table.partitions, [&](Oid partition) {
      return snapshot->FindTable(partition)->partition_bound->is_default;
    });
    rows.Set("partrelid", table.oid);
    rows.Set("partstrat", static_cast<char>(table.partition_key->strategy));
    rows.Set("partnatts", static_cast<int16_t>(columns.size()));
    rows.Set("partdefid", default_partition == table.partitions.end() ? 0 : *default_partition);
    rows.Set("partattrs", columns);
    rows.Set("partclass", classes);
    rows.Set("partcollation", collations);
    rows.SetOrNull("partexprs", expressions);
    rows.End();
  });
  return Status::Ok();
}

Status FillPgInherits(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const auto add = [&rows](Oid child, Oid parent, size_t number) {
    if (parent == kInvalidOid) return;
    rows.Set("inhrelid", child);
    rows.Set("inhparent", parent);
    rows.Set("inhseqno", static_cast<int32_t>(number));
    rows.End();
  };
  ForEachObject(*catalog.Current(), rows.Wanted("inhrelid"), [&](const catalog::Object& object) {
    if (object.kind() == catalog::ObjectKind::kTable) {
      const auto& table = static_cast<const catalog::Table&>(object);
      add(object.oid, table.partition_of, 1);
      for (size_t i = 0; i < table.inherits.size(); ++i) add(object.oid, table.inherits[i], i + 1);
    } else if (object.kind() == catalog::ObjectKind::kIndex) {
      add(object.oid, static_cast<const catalog::Index&>(object).partition_of, 1);
    }
  });
  return Status::Ok();
}

}  // namespace helios::compute

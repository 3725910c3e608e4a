// pg_stats and pg_statistic: what ANALYZE has found out about columns.

#include "common/catalog/column_statistics.h"

#include <span>

#include "common/catalog/row_security.h"
#include "common/types/array.h"
#include "dialect/pg/system_views/extended_statistics.h"
#include "dialect/pg/system_views/system_catalog.h"
#include "query/session/access/privileges.h"

namespace helios::compute {
namespace {

// Kinds of slots in pg_statistic.
constexpr int16_t kCommonValuesSlot = 1, kBoundsSlot = 2, kCorrelationSlot = 3;

template <typename Visit>
void ForEachAnalyzedColumn(SessionCatalog& catalog, std::optional<Oid> wanted, Visit visit) {
  ForEachTable(*catalog.Current(), wanted, [&](const catalog::Table& table) {
    for (const catalog::Column& column : table.columns) {
      if (column.statistics != nullptr && !column.dropped) visit(table, column);
    }
  });
}

std::string ValuesOf(SessionCatalog& catalog, const catalog::Column& column,
                     const std::vector<std::string>& keys) {
  return ArrayOfKeys(catalog, column.type, keys);
}

std::string NumbersOf(std::span<const double> numbers) {
  ArrayBuilder array(type_oid::kFloat4);
  for (const double number : numbers) array.AddFixed(static_cast<float>(number));
  return array.Finish();
}

int32_t WidthOf(const catalog::ColumnStatistics& known) {
  return static_cast<int32_t>(known.width_bytes + 0.5);
}

}  // namespace

Status FillPgStats(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  const auto add = [&](const catalog::Table& table, const catalog::Column& column) {
    // They show values, which policies may hide.
    if (!HasColumnPrivilege(*snapshot, catalog.role(), table, column.number,
                            catalog::Privilege::kSelect) ||
        catalog::IsRestricted(*snapshot, table, catalog.role())) {
      return;
    }
    const catalog::ColumnStatistics& known = *column.statistics;
    if (const catalog::Schema* schema = snapshot->FindSchema(table.schema)) {
      rows.Set("schemaname", schema->name);
    }
    rows.Set("tablename", table.name);
    rows.Set("attname", column.name);
    rows.Set("inherited", false);
    rows.Set("null_frac", known.null_fraction);
    rows.Set("avg_width", WidthOf(known));
    rows.Set("n_distinct", known.distinct);
    rows.Set("correlation", known.correlation);
    if (!known.common_values.empty()) {
      rows.SetOrNull("most_common_vals", ValuesOf(catalog, column, known.common_values));
      rows.Set("most_common_freqs", NumbersOf(known.common_fractions));
    }
    if (!known.bounds.empty()) {
      rows.SetOrNull("histogram_bounds", ValuesOf(catalog, column, known.bounds));
    }
    rows.End();
  };
  ForEachAnalyzedColumn(catalog, {}, add);
  return Status::Ok();
}

// Each of the first three slots is for one kind of knowledge, if there is any.
Status FillPgStatistic(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const auto add = [&](const catalog::Table& table, const catalog::Column& column) {
    const catalog::ColumnStatistics& known = *column.statistics;
    rows.Set("starelid", table.oid);
    rows.Set("staattnum", column.number);
    rows.Set("stanullfrac", known.null_fraction);
    rows.Set("stawidth", WidthOf(known));
    rows.Set("stadistinct", known.distinct);
    if (!known.common_values.empty()) {
      rows.Set("stakind1", kCommonValuesSlot);
      rows.Set("stanumbers1", NumbersOf(known.common_fractions));
      rows.SetOrNull("stavalues1", ValuesOf(catalog, column, known.common_values));
    }
    if (!known.bounds.empty()) {
      rows.Set("stakind2", kBoundsSlot);
      rows.SetOrNull("stavalues2", ValuesOf(catalog, column, known.bounds));
    }
    const double correlation[] = {known.correlation};
    rows.Set("stakind3", kCorrelationSlot);
    rows.Set("stanumbers3", NumbersOf(correlation));
    rows.End();
  };
  ForEachAnalyzedColumn(catalog, rows.Wanted("starelid"), add);
  return Status::Ok();
}

}  // namespace helios::compute

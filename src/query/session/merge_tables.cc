#include "query/session/merge_tables.h"

#include <algorithm>
#include <array>

namespace helios::compute {

namespace {

using catalog::Table;

void TakePrivileges(const Table& from, Table* to) {
  to->acl = from.acl;
  for (catalog::Column& column : to->columns) {
    const catalog::Column* const other = from.FindColumn(column.number);
    column.acl = other == nullptr || column.dropped ? std::nullopt : other->acl;
  }
}

void TakeStatistics(const Table& from, Table* to) {
  to->analyzed_rows = from.analyzed_rows;
  for (catalog::Column& column : to->columns) {
    const catalog::Column* const other = from.FindColumn(column.number);
    column.statistics =
        other == nullptr || other->type != column.type ? nullptr : other->statistics;
  }
}

void TakeComments(const Table& from, Table* to) { to->comments = from.comments; }

// The parts that are merged as wholes.
constexpr std::array kTableParts = {TakePrivileges, TakeStatistics, TakeComments};

std::string EncodeRest(Table table) {
  table.indexes.clear();
  for (const auto take : kTableParts) take(Table(), &table);
  return catalog::EncodeObject(table);
}

}  // namespace

std::shared_ptr<const catalog::Object> MergeTables(const catalog::Object& mine,
                                                   const catalog::Object* before,
                                                   const catalog::Object* now) {
  if (mine.kind() != catalog::ObjectKind::kTable || before == nullptr || now == nullptr)
    return nullptr;
  const auto& old = static_cast<const Table&>(*before);
  // The side that has changed the rest is kept, and gets the parts that the other has changed.
  const auto* kept = static_cast<const Table*>(&mine);
  const auto* other = static_cast<const Table*>(now);
  const std::string rest = EncodeRest(old);
  if (EncodeRest(*other) != rest) std::swap(kept, other);
  if (EncodeRest(*other) != rest || kept->owner != old.owner) return nullptr;
  auto merged = std::make_shared<Table>(*kept);
  for (const auto take : kTableParts) {
    const auto has_changed = [&](const Table& side) {
      Table undone = side;
      take(old, &undone);
      return catalog::EncodeObject(undone) != catalog::EncodeObject(side);
    };
    if (!has_changed(*other)) continue;
    if (has_changed(*kept)) return nullptr;
    take(*other, merged.get());
  }
  const auto has = [](const Table& table, Oid index) {
    return std::ranges::count(table.indexes, index) > 0;
  };
  if (other->indexes != old.indexes && EncodeRest(*kept) != rest) return nullptr;
  std::erase_if(merged->indexes, [&](Oid index) { return has(old, index) && !has(*other, index); });
  std::ranges::copy_if(other->indexes, std::back_inserter(merged->indexes),
                       [&](Oid index) { return !has(old, index); });
  return merged;
}

}  // namespace helios::compute

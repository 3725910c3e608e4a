// Foreign tables as statements see them: their remote names, and what may be done to them.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "common/base/status.h"
#include "common/catalog/objects.h"
#include "common/catalog/snapshot.h"

namespace helios::sql {

namespace plan {
struct ForeignTarget;
}

inline bool IsForeign(const catalog::Table* table) {
  return table != nullptr && table->table_kind == catalog::TableKind::kForeign;
}

// Quoted; the table's with its schema.
std::string RemoteName(const catalog::Snapshot& snapshot, const catalog::Table& table);
std::string RemoteName(const catalog::Column& column);

// 55000 if the table's wrapper has no handler.
Status RequireHandler(const catalog::Snapshot& snapshot, const catalog::Table& table);

enum class ForeignChange : uint8_t { kInsert, kUpdate, kDelete, kTruncate };
// 0A000 for a file, 55000 where an option forbids it.
Status CheckForeignChange(const catalog::Snapshot& snapshot, const catalog::Table& table,
                          ForeignChange change);

std::shared_ptr<const plan::ForeignTarget> MakeForeignTarget(const catalog::Snapshot& snapshot,
                                                             const catalog::Table& table);

// 0A000 "`what` is not supported for foreign tables" if the table is one. It may be null.
Status RefuseForeign(const catalog::Table* table, std::string_view what);

}  // namespace helios::sql

#include "query/exec/internal/exchange/splitter.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "storage_api/row_slots.h"
#include "storage_api/shards.h"

namespace helios::exec {

Splitter::Splitter(const sql::plan::ExchangeNode& node, expr::EvalContext& context, Shelf& shelf)
    : node_(node), keys_(node.keys, context), chosen_(node.keys.empty() ? 1 : node.groups.size()) {
  for (const expr::ExprPtr& key : node.keys) {
    key_columns_.emplace_back(key->type, key->physical, SortOrder{});
  }
  for (size_t list = 0; list < chosen_.size(); ++list) {
    packers_.emplace_back(node,
                          [&shelf, list](Chunk rows) { return shelf.Add(list, std::move(rows)); });
  }
}

uint16_t Splitter::FindList(uint16_t slot) {
  uint16_t& known = lists_[slot];
  if (known == 0) {
    const uint32_t group =
        node_.shards[hidb::ShardOfSlot(slot, static_cast<uint32_t>(node_.shards.size()))];
    known = static_cast<uint16_t>(std::ranges::lower_bound(node_.groups, group) -
                                  node_.groups.begin() + 1);
  }
  return static_cast<uint16_t>(known - 1);
}

Status Splitter::Add(const Chunk& rows) {
  if (packers_.size() == 1) return packers_[0].AddAll(rows);
  lists_.resize(size_t{std::numeric_limits<hidb::Slot>::max()} + 1);
  Chunk keys;
  HELIOS_TRY(keys_.Evaluate(rows, &keys));
  hidb::Slot slots[kVectorRowsMax];
  HELIOS_TRY(hidb::FindSlots(key_columns_, keys, slots));
  for (Selection& chosen : chosen_) chosen.clear();
  for (size_t row = 0; row < rows.row_count(); ++row) {
    chosen_[FindList(slots[row])].push_back(static_cast<SelectionIndex>(row));
  }
  for (size_t list = 0; list < packers_.size(); ++list) {
    HELIOS_TRY(packers_[list].Add(rows, chosen_[list]));
  }
  return Status::Ok();
}

Status Splitter::Flush() {
  for (Packer& packer : packers_) HELIOS_TRY(packer.Flush());
  return Status::Ok();
}

}  // namespace helios::exec

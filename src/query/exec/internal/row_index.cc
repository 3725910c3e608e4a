#include "query/exec/internal/row_index.h"

#include <algorithm>
#include <bit>
#include <memory>

#include "common/expr/function_registry.h"

namespace helios::exec {
namespace {

struct IndexLink {
  uint64_t hash;
  const char* next;  // In the same bucket.
};

const IndexLink& LinkOf(const char* row) { return *reinterpret_cast<const IndexLink*>(row); }
IndexLink& LinkOf(char* row) { return *reinterpret_cast<IndexLink*>(row); }

const char* SkipOtherHashes(const char* row, uint64_t hash) {
  while (row != nullptr && LinkOf(row).hash != hash) row = LinkOf(row).next;
  return row;
}

bool IsShortInteger(Oid type) { return type == type_oid::kInt2 || type == type_oid::kInt4; }

Vector AsBigint(const Vector& integers, size_t count) {
  Vector wide({type_oid::kInt8}, PhysicalType::kInt64, count);
  const bool is_smallint = integers.type().oid == type_oid::kInt2;
  for (size_t row = 0; row < count; ++row) {
    if (integers.IsNull(row)) {
      wide.SetNull(row);
    } else {
      wide.Set<int64_t>(row, is_smallint ? integers.At<int16_t>(row) : integers.At<int32_t>(row));
    }
  }
  return wide;
}

}  // namespace

bool IsHashableEquality(const expr::Expr& condition) {
  if (condition.kind != expr::ExprKind::kFunction || condition.children.size() != 2) return false;
  const auto& call = expr::As<expr::FunctionExpr>(condition);
  if (call.operator_name != "=" || call.function->oid >= kFirstUserOid) return false;
  const Oid left = call.children[0]->type.oid;
  const Oid right = call.children[1]->type.oid;
  const auto is_integer = [](Oid type) { return IsShortInteger(type) || type == type_oid::kInt8; };
  return left == right ? expr::EqualityOperator(left) != nullptr
                       : is_integer(left) && is_integer(right);
}

bool HasNull(const Chunk& keys, size_t row) {
  return std::ranges::any_of(keys.columns(), [row](const Vector& key) { return key.IsNull(row); });
}

RowIndex::RowIndex(QueryState& query, const plan::Node& node)
    : bytes_max_(query.context.operator_memory_bytes),
      memory_(query.memory()),
      store_(std::make_shared<RowLayout>(node.types, PhysicalsOf(node), sizeof(IndexLink),
                                         /*tail=*/0),
             memory_),
      bucket_memory_(memory_) {}

std::vector<uint64_t> RowIndex::Hash(const Chunk& keys) {
  const size_t count = keys.row_count();
  std::vector<uint64_t> hashes(count);
  for (size_t i = 0; i < keys.column_count(); ++i) {
    const Vector& key = keys.column(i);
    HashVector(IsShortInteger(key.type().oid) ? AsBigint(key, count) : key, count, hashes.data(),
               /*combine=*/i > 0);
  }
  return hashes;
}

bool RowIndex::Add(const Chunk& rows, const Chunk& keys) {
  Selection known;
  for (size_t row = 0; row < rows.row_count(); ++row) {
    if (!HasNull(keys, row)) known.push_back(static_cast<SelectionIndex>(row));
  }
  std::vector<char*> stored(known.size());
  store_.Append(ColumnPointers(rows), known.data(), known.size(), stored.data());
  const std::vector<uint64_t> hashes = Hash(keys);
  for (size_t i = 0; i < known.size(); ++i) LinkOf(stored[i]).hash = hashes[known[i]];
  // As much again stays free for operators that cannot do without their memory.
  return bytes() <= bytes_max_ && !memory_->WouldExceed(bytes()) && store_.Account().ok() &&
         bucket_memory_.Resize(std::bit_ceil(store_.row_count()) * sizeof(char*)).ok();
}

void RowIndex::Finish() {
  buckets_.assign(std::bit_ceil(store_.row_count()), nullptr);
  const size_t width = store_.layout().width;
  for (auto block = store_.blocks().rbegin(); block != store_.blocks().rend(); ++block) {
    for (size_t i = block->row_count; i-- > 0;) {
      char* const row = block->bytes.get() + i * width;
      IndexLink& link = LinkOf(row);
      link.next = std::exchange(buckets_[link.hash & (buckets_.size() - 1)], row);
    }
  }
}

const char* RowIndex::FindFirst(uint64_t hash) const {
  return SkipOtherHashes(buckets_[hash & (buckets_.size() - 1)], hash);
}

std::vector<const char*> RowIndex::FindFirst(const std::vector<uint64_t>& hashes) const {
  std::vector<const char*> rows(hashes.size());
  Selection open(hashes.size());
  size_t open_count = 0;
  for (size_t i = 0; i < hashes.size(); ++i) rows[i] = buckets_[hashes[i] & (buckets_.size() - 1)];
  for (size_t i = 0; i < hashes.size(); ++i) {
    open[open_count] = static_cast<SelectionIndex>(i);
    open_count += rows[i] != nullptr ? 1 : 0;
  }
  while (open_count > 0) {
    const std::span<const SelectionIndex> round(open.data(), std::exchange(open_count, 0));
    for (const SelectionIndex i : round) __builtin_prefetch(rows[i]);
    for (const SelectionIndex i : round) {
      if (LinkOf(rows[i]).hash == hashes[i]) continue;
      rows[i] = LinkOf(rows[i]).next;
      open[open_count] = i;
      open_count += rows[i] != nullptr ? 1 : 0;
    }
  }
  return rows;
}

const char* RowIndex::FindNext(const char* row) {
  return SkipOtherHashes(LinkOf(row).next, LinkOf(row).hash);
}

Chunk RowIndex::Gather(const std::vector<const char*>& rows) const {
  Chunk chunk;
  for (size_t column = 0; column < store_.layout().columns.size(); ++column) {
    chunk.AddColumn(
        GatherColumn(store_.layout(), column, rows.data(), rows.size(), store_.heaps()));
  }
  chunk.SetRowCount(rows.size());
  return chunk;
}

}  // namespace helios::exec

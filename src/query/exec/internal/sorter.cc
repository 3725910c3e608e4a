#include "query/exec/internal/sorter.h"

#include <algorithm>
#include <bit>

#include "common/base/codec.h"
#include "common/types/reg_type.h"

namespace helios::exec {
namespace {

bool IsUnsignedInt(Oid type) {
  return type == type_oid::kOid || type == type_oid::kXid || type == type_oid::kCid ||
         IsRegType(type);
}

// Bytes of a key in the prefix without its null byte; 0: as many as there is room for.
size_t PrefixWidth(PhysicalType physical) {
  switch (physical) {
    case PhysicalType::kBool:
      return 1;
    case PhysicalType::kInt16:
      return 2;
    case PhysicalType::kInt32:
    case PhysicalType::kFloat32:
      return 4;
    case PhysicalType::kInt64:
    case PhysicalType::kFloat64:
      return 8;
    case PhysicalType::kFixed16:
    case PhysicalType::kVarlen:
      return 0;
  }
  return 0;
}

// A float's bits in the order of SQL: -0 is 0 and NaN is above all.
uint64_t OrderedFloat(double value) {
  if (value != value) return ~uint64_t{0};
  if (value == 0) value = 0;
  const uint64_t bits = std::bit_cast<uint64_t>(value);
  return (bits >> 63) != 0 ? ~bits : bits | (uint64_t{1} << 63);
}
uint32_t OrderedFloat(float value) {
  if (value != value) return ~uint32_t{0};
  if (value == 0) value = 0;
  const uint32_t bits = std::bit_cast<uint32_t>(value);
  return (bits >> 31) != 0 ? ~bits : bits | (uint32_t{1} << 31);
}

// Bytes of a prefix that count, and how far apart prefixes lie: room for one key past the end.
constexpr size_t kPrefixBytes = 16;
constexpr size_t kPrefixStride = 32;
// So many runs are merged at once; each holds a chunk in memory, and all of them so many bytes.
constexpr size_t kMergeRunsMax = 64;
constexpr size_t kMergeBytesMax = size_t{32} << 20;
constexpr size_t kPrefetchedRows = 16;
// Chunks of spill files have fewer rows when these are large, and so have those that are given out.
constexpr size_t kRunChunkBytes = size_t{256} << 10;
constexpr size_t kGivenChunkBytes = size_t{4} << 20;
// Top-N: what is kept beyond the rows that are asked for.
constexpr size_t kSurplusRowsMax = 8192;
constexpr size_t kSurplusBytesMax = size_t{16} << 20;

// Writes one byte for NULL or not, then `write(position, to)` where it is not; turned round for
// DESC. `width` bytes follow the first in either case.
template <typename Write>
void AddFixedPrefixes(const Vector& from, SortOrder order, size_t width, size_t count,
                      unsigned char* to, Write write) {
  const bool all_valid = from.validity().AllValid();
  const unsigned char flip = order.descending ? 0xff : 0;
  for (size_t row = 0; row < count; ++row, to += kPrefixStride) {
    const size_t position = from.Position(row);
    const bool null = !all_valid && !from.validity().IsValid(position);
    to[0] = null == order.nulls_first ? 0 : 1;
    if (null) continue;
    write(position, to + 1);
    for (size_t i = 1; i <= width; ++i) to[i] ^= flip;
  }
}

}  // namespace

// A sorted piece: chunks of a spill file of which one is loaded.
struct Sorter::Run {
  std::unique_ptr<RowStore> store;
  std::vector<Entry> entries;
  size_t next = 0;
  std::unique_ptr<SpillFile> file;
  struct Extent {
    uint64_t offset;
    size_t bytes;
  };
  std::vector<Extent> extents;
  size_t next_extent = 0;
  size_t level = 0;  // How often its rows were merged.
  size_t order = 0;  // Position among the runs being merged.
};

Sorter::Sorter(QueryState& query, std::span<const SqlType> types,
               std::span<const PhysicalType> physicals, std::vector<Key> keys)
    : query_(query),
      layout_(std::make_shared<RowLayout>(types, physicals, 0, 0)),
      entries_reservation_(query.memory()) {
  size_t prefix_bytes = 0;
  exact_ = true;
  for (const Key& key : keys) {
    const RowLayout::Column& column = layout_->columns[key.column];
    keys_.push_back({key.column, column.offset, column.physical, column.type, key.order,
                     CompareFunctionOf(column.type.oid, column.physical),
                     IsUnsignedInt(column.type.oid), IsKeyType(column.type.oid, column.physical)});
    const size_t width = PrefixWidth(column.physical);
    prefix_bytes += 1 + width;
    exact_ &= width > 0 && prefix_bytes <= 16;
  }
  sort_keys_ = std::move(keys);
  store_ = std::make_unique<RowStore>(layout_, query.memory());
}

Sorter::~Sorter() = default;

Sorter::Entry Sorter::EntryOf(size_t prefix, const char* row) const {
  const unsigned char* bytes = prefixes_.data() + prefix * kPrefixStride;
  return {LoadBigEndian<uint64_t>(bytes), LoadBigEndian<uint64_t>(bytes + 8), row};
}

// As many bytes as fit, of the string itself where it compares bytewise, else of its form as a key.
Status Sorter::AddVarlenPrefixes(const KeyInfo& key, const Vector& from, size_t at, size_t count) {
  const Oid type = key.type.oid;
  const bool is_bytes = key.physical == PhysicalType::kVarlen &&
                        (type == type_oid::kText || type == type_oid::kVarchar ||
                         type == type_oid::kName || type == type_oid::kBytea);
  const KeyColumn column(key.type, key.physical, SortOrder{});
  const bool all_valid = from.validity().AllValid();
  unsigned char* to = prefixes_.data() + at;
  for (size_t row = 0; row < count; ++row, to += kPrefixStride) {
    const size_t position = from.Position(row);
    const bool null = !all_valid && !from.validity().IsValid(position);
    to[0] = null == key.order.nulls_first ? 0 : 1;
    if (null) continue;
    std::string_view bytes;
    if (is_bytes) {
      bytes = from.Data<StringRef>()[position].view();
    } else if (key.has_key_form) {
      scratch_.clear();
      HELIOS_TRY(AppendKey(column, from, row, &scratch_));
      bytes = scratch_;
    }
    const size_t room = kPrefixBytes - at - 1;
    std::copy_n(bytes.data(), std::min(bytes.size(), room), to + 1);
    if (!key.order.descending) continue;
    for (size_t i = 1; i <= room; ++i) to[i] = static_cast<unsigned char>(~to[i]);
  }
  return Status::Ok();
}

Status Sorter::MakePrefixes(const Chunk& rows) {
  const size_t count = rows.row_count();
  prefixes_.assign(count * kPrefixStride, 0);
  size_t at = 0;
  for (const KeyInfo& key : keys_) {
    if (at >= kPrefixBytes) break;
    const Vector& from = rows.column(key.column);
    const size_t width = PrefixWidth(key.physical);
    const auto add = [&](auto write) {
      AddFixedPrefixes(from, key.order, width, count, prefixes_.data() + at, write);
    };
    switch (key.physical) {
      case PhysicalType::kBool:
        add([data = from.Data<uint8_t>()](size_t i, unsigned char* to) { *to = data[i]; });
        break;
      case PhysicalType::kInt16:
        add([data = from.Data<uint16_t>()](size_t i, unsigned char* to) {
          StoreBigEndian<uint16_t>(to, static_cast<uint16_t>(data[i] ^ 0x8000));
        });
        break;
      case PhysicalType::kInt32:
        add([data = from.Data<uint32_t>(), sign = key.is_unsigned ? 0 : 0x80000000u](
                size_t i, unsigned char* to) { StoreBigEndian<uint32_t>(to, data[i] ^ sign); });
        break;
      case PhysicalType::kInt64:
        add([data = from.Data<uint64_t>()](size_t i, unsigned char* to) {
          StoreBigEndian<uint64_t>(to, data[i] ^ (uint64_t{1} << 63));
        });
        break;
      case PhysicalType::kFloat32:
        add([data = from.Data<float>()](size_t i, unsigned char* to) {
          StoreBigEndian<uint32_t>(to, OrderedFloat(data[i]));
        });
        break;
      case PhysicalType::kFloat64:
        add([data = from.Data<double>()](size_t i, unsigned char* to) {
          StoreBigEndian<uint64_t>(to, OrderedFloat(data[i]));
        });
        break;
      case PhysicalType::kFixed16:
      case PhysicalType::kVarlen:
        // Takes all the room that is left.
        return AddVarlenPrefixes(key, from, at, count);
    }
    at += 1 + width;
  }
  return Status::Ok();
}

int Sorter::CompareKey(const KeyInfo& key, const char* a, const char* b) const {
  const bool a_null = layout_->IsNull(a, key.column);
  const bool b_null = layout_->IsNull(b, key.column);
  if (a_null && b_null) return 0;
  if (a_null || b_null) return a_null == key.order.nulls_first ? -1 : 1;
  const int order = key.compare(a + key.offset, b + key.offset);
  return key.order.descending ? -order : order;
}

int Sorter::CompareRows(const char* a, const char* b) const {
  for (const KeyInfo& key : keys_) {
    if (const int order = CompareKey(key, a, b); order != 0) return order;
  }
  return 0;
}

Status Sorter::Add(const Chunk& rows) {
  const size_t count = rows.row_count();
  row_count_ += count;
  if (has_cutoff_) {
    HELIOS_TRY(MakePrefixes(rows));
    HELIOS_TRY(AddBelowCutoff(rows));
  } else {
    char* to[kVectorRowsMax];
    store_->Append(ColumnPointers(rows), nullptr, count, to);
    for (size_t i = 0; i < count; ++i) entries_.push_back({0, to[i]});
  }
  const bool has_surplus = store_->row_count() > 2 * keep_ + kSurplusRowsMax ||
                           (store_->row_count() > 2 * keep_ && store_->bytes() > kSurplusBytesMax);
  if (keep_ > 0 && has_surplus) HELIOS_TRY(Cut());
  peak_bytes_ = std::max(peak_bytes_, store_->bytes() + EntryBytes());
  if (query_.context.spill != nullptr && IsFull()) return SpillRun();
  HELIOS_TRY(store_->Account());
  return entries_reservation_.Resize(EntryBytes());
}

bool Sorter::IsFull() const {
  const size_t bytes = store_->bytes() + EntryBytes();
  size_t more = store_->UncountedBytes();
  if (EntryBytes() > entries_reservation_.bytes()) {
    more += EntryBytes() - entries_reservation_.bytes();
  }
  return bytes > query_.context.operator_memory_bytes ||
         query_.memory()->WouldExceed(std::max(more, bytes / 8));
}

size_t Sorter::RowBytes(const char* row) const {
  size_t bytes = layout_->width;
  if (!layout_->has_varlen) return bytes;
  for (const RowLayout::Column& column : layout_->columns) {
    if (column.physical != PhysicalType::kVarlen) continue;
    StringRef value;
    std::memcpy(&value, row + column.offset, sizeof(value));
    if (!value.is_inline()) bytes += value.size();
  }
  return bytes;
}

// The entries and what sorting them takes beside them.
size_t Sorter::EntryBytes() const { return entries_.capacity() * sizeof(SortItem) * 2; }

// Top-N: of the rows only those that come before the worst of the best so far.
Status Sorter::AddBelowCutoff(const Chunk& rows) {
  SelectionIndex selection[kVectorRowsMax];
  size_t count = 0;
  for (size_t i = 0; i < rows.row_count(); ++i) {
    const Entry entry = EntryOf(i, nullptr);
    const bool before = entry.high != cutoff_.high
                            ? entry.high < cutoff_.high
                            : (exact_ ? entry.low < cutoff_.low : entry.low <= cutoff_.low);
    selection[count] = static_cast<SelectionIndex>(i);
    count += before ? 1 : 0;
  }
  if (count == 0) return Status::Ok();
  char* to[kVectorRowsMax];
  store_->Append(ColumnPointers(rows), selection, count, to);
  for (size_t i = 0; i < count; ++i) {
    const Entry entry = EntryOf(selection[i], to[i]);
    if (Less(entry, cutoff_)) entries_.push_back({0, to[i]});
  }
  return Status::Ok();
}

Chunk Sorter::Gather(std::span<const char* const> rows, size_t column_count,
                     const std::vector<std::shared_ptr<Arena>>& heaps) const {
  Chunk chunk;
  for (size_t c = 0; c < column_count; ++c) {
    chunk.AddColumn(GatherColumn(*layout_, c, rows.data(), rows.size(), heaps));
  }
  chunk.SetRowCount(rows.size());
  return chunk;
}

// Top-N: keeps the best rows and remembers the worst of them, which later rows must beat.
Status Sorter::Cut() {
  SortEntries();
  auto kept = std::make_unique<RowStore>(layout_, query_.memory());
  std::vector<const char*> rows;
  for (size_t first = 0; first < entries_.size(); first += kVectorRowsMax) {
    const size_t count = std::min(kVectorRowsMax, entries_.size() - first);
    rows.clear();
    for (size_t i = 0; i < count; ++i) rows.push_back(entries_[first + i].row);
    const Chunk chunk = Gather(rows, layout_->columns.size(), store_->heaps());
    char* to[kVectorRowsMax];
    kept->Append(ColumnPointers(chunk), nullptr, count, to);
    for (size_t i = 0; i < count; ++i) entries_[first + i].row = to[i];
  }
  store_ = std::move(kept);
  has_cutoff_ = entries_.size() == keep_;
  if (!has_cutoff_) return Status::Ok();
  HELIOS_TRY(
      MakePrefixes(Gather({&entries_.back().row, 1}, layout_->columns.size(), store_->heaps())));
  cutoff_ = EntryOf(0, entries_.back().row);
  return Status::Ok();
}

void Sorter::SortEntries() {
  WorkerPool* const workers = query_.context.workers;
  const bool is_worth_help =
      workers != nullptr && workers->worker_count() > 1 &&
      static_cast<double>(entries_.size()) >= query_.context.parallel_rows_min;
  SortRows(*layout_, sort_keys_, entries_, is_worth_help ? workers : nullptr);
  if (keep_ > 0 && entries_.size() > keep_) entries_.resize(keep_);
}

Status Sorter::AppendToRun(const Chunk& chunk, Run* run) {
  bytes_.clear();
  SerializeChunk(chunk, &bytes_);
  run->extents.push_back({run->file->size(), bytes_.size()});
  spilled_bytes_ += bytes_.size();
  extent_bytes_max_ = std::max(extent_bytes_max_, bytes_.size());
  return run->file->Append(bytes_);
}

Status Sorter::SpillRun() {
  if (entries_.empty()) return Status::Ok();
  SortEntries();
  auto run = std::make_unique<Run>();
  HELIOS_TRY(run->file, query_.context.spill->Create());
  std::vector<const char*> rows;
  for (size_t next = 0; next < entries_.size();) {
    HELIOS_TRY(query_.CheckCanceled());
    rows.clear();
    for (size_t bytes = 0;
         next < entries_.size() && rows.size() < query_.vector_rows && bytes < kRunChunkBytes;
         ++next) {
      rows.push_back(entries_[next].row);
      bytes += RowBytes(rows.back());
    }
    HELIOS_TRY(AppendToRun(Gather(rows, layout_->columns.size(), store_->heaps()), run.get()));
  }
  runs_.push_back(std::move(run));
  entries_ = std::vector<SortItem>();
  entries_reservation_.ReleaseAll();
  store_ = std::make_unique<RowStore>(layout_, query_.memory());
  has_cutoff_ = false;
  return MergeRuns(MergeWidth());
}

// How many runs are merged at once.
size_t Sorter::MergeWidth() const {
  const size_t fitting = kMergeBytesMax / std::max<size_t>(extent_bytes_max_, 1);
  return std::clamp<size_t>(fitting, 2, kMergeRunsMax);
}

// Once there are `width` runs of a level at the end, makes one of the next level of them: what is
// read at the end stays few, and each row is merged once a level.
Status Sorter::MergeRuns(size_t width) {
  while (runs_.size() >= width) {
    const size_t first = runs_.size() - width;
    if (runs_[first]->level != runs_.back()->level) return Status::Ok();
    HELIOS_TRY(MergeLast(first));
  }
  return Status::Ok();
}

// Makes one run of those from `first` on.
Status Sorter::MergeLast(size_t first) {
  auto merged = std::make_unique<Run>();
  HELIOS_TRY(merged->file, query_.context.spill->Create());
  merged->level = runs_[first]->level + 1;
  HELIOS_TRY(StartMerge(std::span(runs_).subspan(first)));
  const uint64_t keep = keep_ > 0 ? keep_ : UINT64_MAX;
  for (uint64_t done = 0; done < keep && !heap_.empty();) {
    HELIOS_TRY(query_.CheckCanceled());
    Chunk chunk;
    HELIOS_TRY(PopMerged(std::min<uint64_t>(query_.vector_rows, keep - done), kRunChunkBytes,
                         layout_->columns.size(), &chunk));
    done += chunk.row_count();
    HELIOS_TRY(AppendToRun(chunk, merged.get()));
  }
  heap_.clear();
  retired_.clear();
  runs_.resize(first);
  runs_.push_back(std::move(merged));
  return Status::Ok();
}

Status Sorter::Finish() {
  if (runs_.empty()) {
    SortEntries();
    // What sorting took beside them is free again.
    return entries_reservation_.Resize(entries_.capacity() * sizeof(SortItem));
  }
  HELIOS_TRY(SpillRun());
  while (runs_.size() > 1 && runs_.size() > MergeWidth()) {
    HELIOS_TRY(MergeLast(runs_.size() - MergeWidth()));
  }
  return Status::Ok();
}

Result<bool> Sorter::LoadChunk(Run* run) {
  if (run->next_extent == run->extents.size()) return false;
  const Run::Extent& extent = run->extents[run->next_extent++];
  HELIOS_TRY(run->file->Read(extent.offset, extent.bytes, &bytes_));
  Chunk chunk;
  HELIOS_TRY(DeserializeChunk(bytes_, &chunk));
  HELIOS_TRY(MakePrefixes(chunk));
  if (run->store != nullptr) retired_.push_back(std::move(run->store));
  run->store = std::make_unique<RowStore>(layout_, nullptr);
  char* rows[kVectorRowsMax];
  run->store->Append(ColumnPointers(chunk), nullptr, chunk.row_count(), rows);
  run->entries.clear();
  run->next = 0;
  for (size_t i = 0; i < chunk.row_count(); ++i) run->entries.push_back(EntryOf(i, rows[i]));
  return true;
}

// Whether run `a` gives its next row later than `b`.
inline bool Sorter::After(const Run* a, const Run* b) const {
  const int order = Compare(a->entries[a->next], b->entries[b->next]);
  return order != 0 ? order > 0 : a->order > b->order;
}

Status Sorter::StartMerge(std::span<const std::unique_ptr<Run>> runs) {
  heap_.clear();
  for (const std::unique_ptr<Run>& run : runs) {
    run->order = heap_.size();
    if (run->entries.empty()) HELIOS_TRY(LoadChunk(run.get()).status());
    if (!run->entries.empty()) heap_.push_back(run.get());
  }
  std::make_heap(heap_.begin(), heap_.end(),
                 [this](const Run* a, const Run* b) { return After(a, b); });
  return Status::Ok();
}

// Takes the smallest rows of all runs in the heap, until they have `bytes_max` bytes.
Status Sorter::PopMerged(size_t rows_max, size_t bytes_max, size_t column_count, Chunk* out) {
  retired_.clear();
  std::vector<const char*> rows;
  rows.reserve(rows_max);
  std::vector<Run*> seen = heap_;
  size_t bytes = 0;
  while (rows.size() < rows_max && bytes < bytes_max && !heap_.empty()) {
    Run* const run = heap_.front();
    rows.push_back(run->entries[run->next++].row);
    bytes += RowBytes(rows.back());
    if (run->next == run->entries.size()) {
      HELIOS_TRY(bool more, LoadChunk(run));
      if (!more) {
        heap_.front() = heap_.back();
        heap_.pop_back();
      }
    }
    for (size_t parent = 0, child = 1; child < heap_.size();
         parent = child, child = 2 * child + 1) {
      if (child + 1 < heap_.size()) child += After(heap_[child], heap_[child + 1]) ? 1 : 0;
      if (!After(heap_[parent], heap_[child])) break;
      std::swap(heap_[parent], heap_[child]);
    }
  }
  std::vector<std::shared_ptr<Arena>> heaps;
  if (layout_->has_varlen) {
    const auto add = [&](const RowStore& store) {
      heaps.insert(heaps.end(), store.heaps().begin(), store.heaps().end());
    };
    for (const Run* run : seen) add(*run->store);
    for (const std::unique_ptr<RowStore>& store : retired_) add(*store);
  }
  *out = Gather(rows, column_count, heaps);
  return Status::Ok();
}

Chunk Sorter::TakeSorted(size_t rows_max, size_t column_count) {
  const char* rows[kVectorRowsMax];
  const size_t end = std::min<size_t>(given_ + rows_max, entries_.size());
  const bool has_long = store_->heap().allocated_bytes() > kGivenChunkBytes / kVectorRowsMax;
  size_t count = 0;
  for (size_t bytes = 0, next = given_; next < end && bytes < kGivenChunkBytes; ++next) {
    const char* const ahead = entries_[std::min(next + kPrefetchedRows, end - 1)].row;
    __builtin_prefetch(ahead);
    __builtin_prefetch(ahead + layout_->null_offset);
    rows[count++] = entries_[next].row;
    bytes += has_long ? RowBytes(entries_[next].row) : layout_->width;
  }
  given_ += count;
  return count == 0 ? Chunk() : Gather({rows, count}, column_count, store_->heaps());
}

Status Sorter::Next(size_t column_count, size_t rows_max, Chunk* out) {
  *out = Chunk();
  if (runs_.empty()) {
    *out = TakeSorted(rows_max, column_count);
    return Status::Ok();
  }
  if (!merging_) {
    merging_ = true;
    HELIOS_TRY(StartMerge(runs_));
  }
  if (keep_ > 0) rows_max = std::min<uint64_t>(rows_max, keep_ - given_);
  if (rows_max == 0 || heap_.empty()) return Status::Ok();
  HELIOS_TRY(PopMerged(rows_max, kGivenChunkBytes, column_count, out));
  given_ += out->row_count();
  return Status::Ok();
}

}  // namespace helios::exec

#include "query/exec/backfill.h"

#include <algorithm>
#include <functional>
#include <optional>

#include "common/base/codec.h"
#include "common/base/error_reasons.h"
#include "common/sys/mutex.h"
#include "query/exec/internal/operator.h"
#include "query/exec/internal/write/exclusion.h"
#include "query/exec/internal/write/foreign_keys.h"
#include "query/exec/internal/write/merged_parts.h"
#include "query/exec/internal/write/posting_builder.h"
#include "query/exec/internal/write/sorted_entries.h"
#include "query/exec/internal/write/table_writer.h"
#include "query/exec/internal/write/violations.h"
#include "query/exec/worker_pool.h"
#include "query/sql/plan/plan.h"
#include "query/sql/plan/read_columns.h"
#include "storage_api/index_fill.h"
#include "storage_api/outside_values.h"

namespace helios::exec {
namespace {

// An index while it is filled from a part of the table. Entries of a vector index are its rows,
// which come in order.
struct Filling {
  std::unique_ptr<IndexEncoder> encoder;
  std::unique_ptr<SortedEntries> sorted;
  std::unique_ptr<PostingBuilder> postings;  // Of an inverted index, instead.
  IndexEncoder::Entries entries;
};

Status Duplicate(QueryState& query, const plan::WriteTarget& target, const plan::IndexTarget& index,
                 const Chunk& values, size_t row) {
  Status status = UniqueViolation(query, target, index, values, row);
  ErrorInfo& info = status.mutable_info();
  info.message = fmt::format("could not create unique index \"{}\"", index.name);
  info.reason = ErrorReason::kDuplicateKeyInNewIndex;
  const size_t end = info.detail.rfind(" already exists.");
  info.detail = end == std::string::npos ? "Duplicate keys exist."
                                         : info.detail.substr(0, end) + " is duplicated.";
  return status;
}

// 23505 that names the key of a row which another has as well.
Status DuplicateOf(QueryState& query, const plan::WriteTarget& target, Filling& filling,
                   TableWriter& writer, std::string_view row_key) {
  std::vector<std::string> keys = {std::string(row_key)};
  Chunk row;
  HELIOS_TRY(writer.FetchNewest(&keys, &row));
  HELIOS_CHECK(row.row_count() == 1);  // The table is locked.
  HELIOS_TRY(filling.encoder->Encode(row, &filling.entries));
  return Duplicate(query, target, filling.encoder->target(), filling.entries.values, 0);
}

// Writes the entries of a new index in their order: as a bulk load if they are many and storage
// takes one, else into the write set.
//
// Thread safety: none.
class EntryWriter {
 public:
  EntryWriter(QueryState& query, hidb::SpaceId space, uint64_t entry_count)
      : query_(query), space_(space), is_large_(entry_count >= kLoadRowsMin) {}

  // `slot`: of the entry's row.
  Status Put(std::string_view key, std::string_view value, hidb::Slot slot) {
    if (is_large_ && entry_count_ == 0) HELIOS_TRY(BeginLoad(key));
    ++entry_count_;
    if (load_ != nullptr) return load_->AddEntry(key, value);
    HELIOS_TRY(
        query_.context.writes->Put(space_, key, value, query_.context.write_command(), slot));
    return entry_count_ % kVectorRowsMax == 0 ? query_.StageIfLarge() : Status::Ok();
  }
  Status Finish() { return load_ == nullptr ? Status::Ok() : load_->Finish(); }

 private:
  // Nobody else knows of the index.
  Status BeginLoad(std::string_view first_key) {
    hidb::BulkLoader* const loader = hidb::FindBulkLoader(*query_.context.storage);
    if (loader == nullptr) return Status::Ok();
    HELIOS_TRY(load_, loader->BeginBulkLoad({.txn = query_.context.txn,
                                             .writes = query_.context.writes,
                                             .command = query_.context.write_command(),
                                             .space = space_,
                                             .table = nullptr,
                                             .first_key = std::string(first_key),
                                             .memory = query_.memory()}));
    return Status::Ok();
  }

  QueryState& query_;
  const hidb::SpaceId space_;
  const bool is_large_;
  uint64_t entry_count_ = 0;
  std::unique_ptr<hidb::BulkLoad> load_;
};

// `parts`: of one index.
Status WriteEntries(QueryState& query, const plan::WriteTarget& target,
                    std::span<Filling* const> parts, TableWriter& writer) {
  std::vector<SortedEntries*> sorted;
  uint64_t entry_count = 0;
  for (Filling* const part : parts) {
    sorted.push_back(part->sorted.get());
    entry_count += part->sorted->entry_count();
  }
  EntryWriter entries(query, parts[0]->encoder->target().layout->space, entry_count);
  std::string last;  // The parts of the entry before.
  bool has_last = false;
  std::string value;
  HELIOS_TRY(ForEachMerged<SortedEntries>(sorted, [&](const SortedEntries::Entry& entry) -> Status {
    if (entry.is_exclusive) {
      if (has_last && last == entry.parts()) {
        return DuplicateOf(query, target, *parts[0], writer, entry.row_key());
      }
      last.assign(entry.parts());
      has_last = true;
    }
    // As IndexEncoder::MakeEntry has it. The key has been put together for sorting.
    value.clear();
    AppendVarint(&value, entry.parts_bytes);
    return entries.Put(entry.key, value, hidb::SlotOfRow(target.layout->shards, entry.row_key()));
  }));
  return entries.Finish();
}

// The same for an inverted index.
Status WriteLists(QueryState& query, const plan::WriteTarget& target,
                  std::span<Filling* const> parts) {
  std::vector<PostingBuilder*> postings;
  for (Filling* const part : parts) postings.push_back(part->postings.get());
  const hidb::SpaceId space = hidb::OutsideSpace(parts[0]->encoder->target().layout->space);
  size_t list_count = 0;
  const auto write = [&](const PostingBuilder::Entry& list, hidb::Slot slot) -> Status {
    HELIOS_TRY(query.context.writes->Put(space, list.key, list.value, query.context.write_command(),
                                         slot));
    return ++list_count % kVectorRowsMax == 0 ? query.StageIfLarge() : Status::Ok();
  };
  return WritePostings(postings, target.layout->shards.get(), write);
}

// Reads every row of the context's view, and of its columns those that some of the indexes are made
// from.
//
// Thread safety: none.
class IndexedColumns {
 public:
  IndexedColumns(QueryState& query, const plan::WriteTarget& target,
                 std::span<const size_t> indexes)
      : query_(query), layout_(target.layout), is_read_(target.layout->columns.size(), false) {
    for (size_t index : indexes) plan::AddColumnsOf(target.indexes[index], &is_read_);
    for (const hidb::ColumnLayout& column : layout_->columns) {
      nulls_.push_back(Vector::ConstantNull(column.type, column.physical));
    }
  }

  hidb::ScanRequest Request(hidb::KeyRange range = {}) const {
    hidb::ScanRequest request;
    request.table = layout_;
    request.ranges.push_back(std::move(range));
    for (uint32_t i = 0; i < is_read_.size(); ++i) {
      if (is_read_[i]) request.columns.push_back(i);
    }
    request.view = query_.StatementView();
    request.context = &query_.eval;
    return request;
  }
  // Brings a chunk of the scan to the table's columns. Nothing looks at the others: they are NULL.
  Chunk Spread(const Chunk& read) const {
    Chunk rows;
    size_t next = 0;
    for (size_t i = 0; i < is_read_.size(); ++i) {
      rows.AddColumn(is_read_[i] ? read.column(next++) : nulls_[i]);
    }
    rows.SetRowCount(read.row_count());
    return rows;
  }

 private:
  QueryState& query_;
  const std::shared_ptr<const hidb::TableLayout> layout_;
  std::vector<bool> is_read_;
  std::vector<Vector> nulls_;
};

// Makes at most `count_max` ranges of many that lie side by side: each gets sorted by itself, and
// all are merged at once.
std::vector<hidb::KeyRange> JoinNeighbours(const std::vector<hidb::KeyRange>& ranges,
                                           size_t count_max) {
  std::vector<hidb::KeyRange> joined;
  const size_t count = std::min(ranges.size(), count_max);
  for (size_t i = 0; i < count; ++i) {
    const size_t first = i * ranges.size() / count;
    const size_t last = (i + 1) * ranges.size() / count - 1;
    joined.push_back({ranges[first].begin, ranges[last].end});
  }
  return joined;
}

// Fills new indexes from the rows of one table.
//
// Thread safety: ReadPart from several threads, once for each part.
class Backfill {
 public:
  Backfill(QueryState& query, const plan::WriteTarget& target, std::span<const size_t> indexes)
      : query_(query),
        target_(target),
        indexes_(indexes),
        columns_(query, target, indexes),
        writer_(query, target) {}

  Status Run() {
    HELIOS_TRY(MakeParts());
    if (parts_.size() == 1) {
      HELIOS_TRY(ReadPart(0));
    } else {
      HELIOS_TRY(query_.context.workers->Run(parts_.size(),
                                             [this](size_t part) { return ReadPart(part); }));
    }
    for (size_t i = 0; i < indexes_.size(); ++i) {
      std::vector<Filling*> fillings;
      fillings.reserve(parts_.size());
      for (Part& part : parts_) fillings.push_back(&part.fillings[i]);
      if (parts_[0].fillings[i].postings != nullptr) {
        HELIOS_TRY(WriteLists(query_, target_, fillings));
        for (Filling* const filling : fillings) filling->postings.reset();
      }
      if (parts_[0].fillings[i].sorted == nullptr) continue;
      HELIOS_TRY(WriteEntries(query_, target_, fillings, writer_));
      HELIOS_TRY(CheckAllExclusions(query_, target_, target_.indexes[indexes_[i]]));
      for (Filling* const filling : fillings) filling->sorted.reset();
    }
    return Status::Ok();
  }

 private:
  struct Part {
    hidb::KeyRange range;
    std::vector<Filling> fillings;  // By index.
  };

  // Expressions may call functions of the session's thread, and vectors are written as they come.
  bool IsParallelSafe() const {
    return std::ranges::all_of(indexes_, [this](size_t position) {
      const plan::IndexTarget& index = target_.indexes[position];
      return !index.layout->vector.has_value() && index.predicate == nullptr &&
             std::ranges::all_of(index.layout->parts,
                                 [](const hidb::IndexPart& part) { return part.column >= 0; });
    });
  }

  Status MakeParts() {
    std::vector<hidb::KeyRange> ranges(1);
    const hidb::SpaceId table = target_.layout->space;
    const WorkerPool* const workers = query_.context.workers;
    const auto row_count = static_cast<double>(query_.context.storage->EstimateRows(table));
    if (workers != nullptr && workers->worker_count() > 1 &&
        row_count >= query_.context.parallel_rows_min && IsParallelSafe()) {
      HELIOS_TRY(ranges, query_.context.storage->SplitRange(table, {}, workers->worker_count()));
      ranges = JoinNeighbours(ranges, workers->worker_count());
    }
    for (hidb::KeyRange& range : ranges) {
      parts_.push_back({std::move(range), {}});
      Part& part = parts_.back();
      for (const size_t position : indexes_) {
        const plan::IndexTarget& index = target_.indexes[position];
        Filling& filling = part.fillings.emplace_back();
        filling.encoder = std::make_unique<IndexEncoder>(index, query_.eval);
        if (index.layout->inverted) {
          filling.postings = std::make_unique<PostingBuilder>(query_);
        } else if (!index.layout->vector.has_value()) {
          filling.sorted = std::make_unique<SortedEntries>(query_);
        }
      }
    }
    return Status::Ok();
  }

  Status ReadPart(size_t number) {
    Part& part = parts_[number];
    hidb::ScanRequest request = columns_.Request(part.range);
    request.with_row_key = true;
    HELIOS_TRY(const std::unique_ptr<hidb::ScanStream> stream,
               query_.context.storage->Scan(std::move(request)));
    Chunk read;
    while (true) {
      HELIOS_TRY(query_.CheckCanceled());
      HELIOS_TRY(stream->Next(&read));
      if (read.row_count() == 0) break;
      const Vector row_keys = read.column(read.column_count() - 1);
      const Chunk rows = columns_.Spread(read);
      for (Filling& filling : part.fillings) HELIOS_TRY(Add(rows, row_keys, filling));
      NoteRows(read.row_count());
    }
    // Sorts what is in memory.
    for (Filling& filling : part.fillings) {
      if (filling.sorted != nullptr) HELIOS_TRY(filling.sorted->Finish());
      if (filling.postings != nullptr) HELIOS_TRY(filling.postings->Finish());
    }
    return Status::Ok();
  }

  Status Add(const Chunk& rows, const Vector& row_keys, Filling& filling) {
    IndexEncoder::Entries& entries = filling.entries;
    HELIOS_TRY(filling.encoder->Encode(rows, &entries));
    if (filling.postings != nullptr) {
      return filling.postings->Add(*filling.encoder, entries, row_keys);
    }
    if (filling.sorted != nullptr) {
      return filling.sorted->Add(*filling.encoder, entries, row_keys, nullptr);
    }
    for (size_t row = 0; row < rows.row_count(); ++row) {
      if (!entries.Has(row)) continue;
      HELIOS_TRY(
          writer_.PutEntry(*filling.encoder, entries.parts[row], std::string(row_keys.View(row))));
    }
    return query_.StageIfLarge();
  }

  void NoteRows(size_t row_count) {
    const sys::MutexLock lock(mutex_);
    rows_done_ += row_count;
    if (query_.context.note_rows) query_.context.note_rows(rows_done_);
  }

  QueryState& query_;
  const plan::WriteTarget& target_;
  const std::span<const size_t> indexes_;
  const IndexedColumns columns_;
  TableWriter writer_;
  std::vector<Part> parts_;
  sys::Mutex mutex_;
  uint64_t rows_done_ HELIOS_GUARDED_BY(mutex_) = 0;
};

Status PrepareLookups(QueryState& query, const plan::WriteTarget& target) {
  hidb::BulkLoader* const loader = hidb::FindBulkLoader(*query.context.storage);
  if (loader == nullptr) return Status::Ok();
  return loader->MaterializeRows(target.layout->space,
                                 [&query] { return !query.CheckCanceled().ok(); });
}

}  // namespace

Status BackfillIndexes(std::shared_ptr<const plan::Plan> owner, const plan::WriteTarget& target,
                       std::span<const size_t> indexes, ExecutionContext context) {
  QueryState query(std::move(owner), std::move(context));
  HELIOS_TRY(PrepareLookups(query, target));
  return Backfill(query, target, indexes).Run();
}

namespace {

// Entries of an index that is filled beside writers, on their way to storage.
//
// Thread safety: none.
class OnlineBatch {
 public:
  OnlineBatch(QueryState& query, hidb::SpaceId space) : query_(query), space_(space) {}

  hidb::IndexEntry& Add() { return entries_.emplace_back(); }
  Status Flush() {
    if (entries_.empty()) return Status::Ok();
    HELIOS_TRY(query_.context.storage->FillIndex(space_, entries_));
    entries_.clear();
    return Status::Ok();
  }
  Status FlushIfFull() { return entries_.size() < kVectorRowsMax ? Status::Ok() : Flush(); }

 private:
  QueryState& query_;
  const hidb::SpaceId space_;
  std::vector<hidb::IndexEntry> entries_;
};

Status FillSorted(QueryState& query, const plan::WriteTarget& target, const IndexEncoder& encoder,
                  SortedEntries* sorted) {
  HELIOS_TRY(sorted->Finish());
  OnlineBatch batch(query, encoder.target().layout->space);
  while (true) {
    HELIOS_TRY(const std::span<const SortedEntries::Entry> next, sorted->Next());
    if (next.empty()) return Status::Ok();
    for (const SortedEntries::Entry& from : next) {
      hidb::IndexEntry& entry = batch.Add();
      encoder.MakeEntry(std::string(from.parts()), from.row_key(), &entry.key, &entry.value);
      entry.version = from.version;
      entry.slot = hidb::SlotOfRow(target.layout->shards, from.row_key());
    }
    HELIOS_TRY(batch.Flush());
  }
}

// Lists hold rows as of the snapshot. All that writers do later stands above them.
Status FillPostings(QueryState& query, const plan::WriteTarget& target, const IndexEncoder& encoder,
                    PostingBuilder* postings) {
  HELIOS_TRY(postings->Finish());
  OnlineBatch batch(query, hidb::OutsideSpace(encoder.target().layout->space));
  const auto write = [&](const PostingBuilder::Entry& list, hidb::Slot slot) {
    batch.Add() = {std::string(list.key), std::string(list.value), query.context.snapshot, slot};
    return batch.FlushIfFull();
  };
  HELIOS_TRY(WritePostings({&postings, 1}, target.layout->shards.get(), write));
  return batch.Flush();
}

}  // namespace

Status FillIndexOnline(std::shared_ptr<const plan::Plan> owner, const plan::WriteTarget& target,
                       size_t index, ExecutionContext context) {
  QueryState query(std::move(owner), std::move(context));
  HELIOS_TRY(PrepareLookups(query, target));
  IndexEncoder encoder(target.indexes[index], query.eval);
  const IndexedColumns columns(query, target, {&index, 1});
  hidb::ScanRequest request = columns.Request();
  request.with_row_key = true;
  request.with_version = true;
  HELIOS_TRY(std::unique_ptr<hidb::ScanStream> stream,
             query.context.storage->Scan(std::move(request)));
  const hidb::IndexLayout& layout = *encoder.target().layout;
  if (!layout.vector.has_value()) {
    const hidb::IndexEntry begin = hidb::BeginFill(query.context.snapshot);
    HELIOS_TRY(query.context.storage->FillIndex(layout.space, {&begin, 1}));
  }
  OnlineBatch vectors(query, layout.space);
  SortedEntries sorted(query);
  PostingBuilder postings(query);
  Chunk read;
  IndexEncoder::Entries entries;
  uint64_t rows_done = 0;
  while (true) {
    HELIOS_TRY(query.CheckCanceled());
    HELIOS_TRY(stream->Next(&read));
    if (read.row_count() == 0) break;
    rows_done += read.row_count();
    if (query.context.note_rows) query.context.note_rows(rows_done);
    const Vector versions = read.column(read.column_count() - 1);
    const Vector row_keys = read.column(read.column_count() - 2);
    const Chunk rows = columns.Spread(read);
    HELIOS_TRY(encoder.Encode(rows, &entries));
    if (layout.inverted) {
      HELIOS_TRY(postings.Add(encoder, entries, row_keys));
      continue;
    }
    if (!layout.vector.has_value()) {
      HELIOS_TRY(sorted.Add(encoder, entries, row_keys, &versions));
      continue;
    }
    for (size_t row = 0; row < rows.row_count(); ++row) {
      if (!entries.Has(row)) continue;
      hidb::IndexEntry& entry = vectors.Add();
      encoder.MakeEntry(entries.parts[row], row_keys.View(row), &entry.key, &entry.value);
      entry.version = static_cast<Timestamp>(versions.At<int64_t>(row));
      entry.slot = hidb::SlotOfRow(target.layout->shards, row_keys.View(row));
    }
    HELIOS_TRY(vectors.Flush());
  }
  return layout.inverted ? FillPostings(query, target, encoder, &postings)
                         : FillSorted(query, target, encoder, &sorted);
}

Status CheckIndexUnique(std::shared_ptr<const plan::Plan> owner, const plan::WriteTarget& target,
                        size_t index, ExecutionContext context) {
  QueryState query(std::move(owner), std::move(context));
  IndexEncoder encoder(target.indexes[index], query.eval);
  const IndexedColumns columns(query, target, {&index, 1});
  hidb::ScanRequest request = columns.Request();
  request.index = encoder.target().layout;
  HELIOS_TRY(std::unique_ptr<hidb::ScanStream> stream,
             query.context.storage->Scan(std::move(request)));
  Chunk read;
  IndexEncoder::Entries entries;
  std::optional<std::string> last;  // The key of the entry before: equal ones are neighbours.
  while (true) {
    HELIOS_TRY(query.CheckCanceled());
    HELIOS_TRY(stream->Next(&read));
    if (read.row_count() == 0) return Status::Ok();
    const Chunk rows = columns.Spread(read);
    HELIOS_TRY(encoder.Encode(rows, &entries));
    for (size_t row = 0; row < rows.row_count(); ++row) {
      if (!encoder.IsExclusive(entries, row)) continue;
      if (last == entries.parts[row]) {
        return Duplicate(query, target, encoder.target(), entries.values, row);
      }
      last = entries.parts[row];
    }
  }
}

}  // namespace helios::exec

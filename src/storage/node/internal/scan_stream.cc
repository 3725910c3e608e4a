#include "storage/node/internal/scan_stream.h"

#include <algorithm>
#include <optional>

#include "common/base/canceled.h"
#include "common/base/codec.h"
#include "common/types/codec/key_codec.h"
#include "common/types/codec/row_shapes.h"
#include "storage/node/internal/entry_cursor.h"
#include "storage/node/internal/key_format.h"
#include "storage/node/internal/key_row_decoder.h"
#include "storage/node/internal/leaping_cursor.h"
#include "storage/node/internal/merge_cursor.h"
#include "storage/node/internal/outside_reader.h"
#include "storage/node/internal/row_keys.h"
#include "storage/node/internal/row_reader.h"
#include "storage/node/segments/stub_reader.h"
#include "storage_api/partial_work.h"

namespace helios::storage {
namespace {

// The first chunk is small, so that a query that wants few rows does not pay for many.
constexpr size_t kFirstBatchRows = 64;
// A chunk has fewer rows when their values are large.
constexpr size_t kBatchBytesMax = 4 << 20;
// More rows by key than this are part of a large query, which should not fill the row cache.
constexpr size_t kLookupsMax = 1024;

// Which of the output's columns the expression looks at.
std::vector<bool> ColumnsOf(const expr::Expr& expression, size_t column_count) {
  std::vector<bool> used(column_count, false);
  expr::Walk(expression, [&](const expr::Expr& part) {
    if (part.kind == expr::ExprKind::kColumn) {
      const uint32_t index = expr::As<expr::ColumnExpr>(part).index;
      if (index < column_count) used[index] = true;
    }
    return true;
  });
  return used;
}

// What all kinds of scan share: batches that grow, the filter, the limit and cancellation.
class Scan : public hidb::ScanStream {
 public:
  // `looks_up`: the ranges are single keys, and no cursor goes through them.
  Scan(const ScanEnvironment& environment, hidb::ScanRequest request, bool looks_up = false)
      : environment_(environment),
        request_(std::move(request)),
        // Who asks for keys locks the rows, and looks at them again.
        read_point_(request_.view, environment.snapshots, environment.staged,
                    /*shows_rows=*/!request_.with_row_key),
        scanned_space_(request_.index != nullptr ? request_.index->space : request_.table->space),
        decoder_(WantedColumns(*request_.table, request_.columns, request_.unread_columns)),
        outside_(environment.store, environment.outside_reads, *request_.table, request_.columns,
                 read_point_, request_.view,
                 request_.index != nullptr || request_.reverse || looks_up
                     ? OutsideReader::Order::kByKey
                     : OutsideReader::Order::kScan),
        stubs_(environment.store, environment.segments, request_.table->space,
               {.columns = &decoder_.columns(), .memory = MemoryOf(request_)}),
        needs_rows_(!request_.columns.empty() || WantsRowKeys(request_) ||
                    request_.filter != nullptr),
        orders_by_row_key_(request_.with_order_key &&
                           (request_.index == nullptr || request_.entries != nullptr)) {
    HELIOS_CHECK(!request_.with_version || (!request_.reverse && request_.view.writes == nullptr));
    if (request_.entries == nullptr && !looks_up) {
      cursor_.emplace(environment.store, scanned_space_, read_point_, request_.view,
                      request_.ranges, request_.reverse, environment.gaps.get());
    }
    if (request_.view.reads != nullptr) {
      for (const hidb::KeyRange& range : request_.ranges) {
        request_.view.reads->AddRange(scanned_space_, range);
      }
    }
    if (request_.first_rows != 0)
      batch_rows_ = std::min<uint64_t>(request_.first_rows, kVectorRowsMax);
    if (request_.filter == nullptr) return;
    filter_.emplace(*request_.filter,
                    request_.context != nullptr ? *request_.context : no_context_);
    filter_columns_ = ColumnsOf(*request_.filter, request_.columns.size());
  }
  ~Scan() override {
    if (cursor_.has_value()) {
      environment_.note_dead(scanned_space_, cursor_->dead_count(), live_count_);
    }
  }

  Status Next(Chunk* out) override {
    *out = Chunk();
    if (ended_) return Status::Ok();
    while (true) {
      if (request_.context != nullptr && request_.context->IsCanceled()) return End(Canceled());
      const size_t rows_max = NextBatchRows();
      bool more = true;
      if (Status status = Fill(rows_max, out, &more); !status.ok()) return End(std::move(status));
      live_count_ += out->row_count();
      if (!more) ended_ = true;
      if (out->row_count() > 0) {
        Status status = filter_.has_value() ? Filter(out) : outside_.Read({}, nullptr, out);
        if (!status.ok()) return End(std::move(status));
        if (request_.work != nullptr) hidb::DropRows(*request_.work, out);
      }
      returned_ += out->row_count();
      if (request_.limit != 0 && returned_ >= request_.limit) ended_ = true;
      if (out->row_count() == 0 && !ended_) continue;
      Status status = read_point_.AwaitDurable();
      return status.ok() ? status : End(std::move(status));
    }
  }

  hidb::SegmentReport segment_report() const override {
    return {.fetched_count = live_count_, .removed_count = removed_count_};
  }

 protected:
  // Reads up to `rows_max` entries into `*out`; `*more` is false once the cursor is at its end.
  virtual Status Fill(size_t rows_max, Chunk* out, bool* more) = 0;

  // Makes `*out` ready to Emit so many rows: room for a whole chunk would be wasted on a few.
  void StartChunk(size_t rows_max, Chunk* out) {
    *out = MakeOutput(*request_.table, request_.columns, request_.with_row_key, rows_max);
    if (request_.with_version) out->AddColumn(Vector(SqlType{type_oid::kInt8}));
    if (request_.with_order_key) {
      out->AddColumn(Vector({type_oid::kBytea}, PhysicalType::kVarlen, rows_max));
    }
    columns_.clear();
    for (size_t index = 0; index < request_.columns.size(); ++index) {
      columns_.push_back(&out->column(index));
    }
  }
  // Writes a row into row `row` of the chunk.
  Status Emit(std::string_view row_key, std::string_view value, Chunk* out, size_t row) {
    if (!columns_.empty()) {
      HELIOS_TRY(decoder_.Decode(value, columns_, row));
      if (!decoder_.outside().empty()) outside_.Note(row_key, row, decoder_.outside());
    }
    EmitKeys(row_key, out, row);
    return Status::Ok();
  }

  // The same where the key has all of the columns.
  Status EmitKey(KeyRowDecoder& keys, std::string_view row_key, Chunk* out, size_t row) {
    HELIOS_TRY(keys.Decode(row_key, columns_, row));
    EmitKeys(row_key, out, row);
    return Status::Ok();
  }

  // Batches that do not know before what they will hold go by the one before.
  void NoteBatch(size_t row_count, size_t byte_count) {
    const size_t fitting = kBatchBytesMax * row_count / std::max<size_t>(byte_count, 1);
    fitting_rows_ = std::clamp<size_t>(fitting, 1, kVectorRowsMax);
  }

  const ScanEnvironment& environment_;
  const hidb::ScanRequest request_;
  const ReadPoint read_point_;
  std::optional<MergeCursor> cursor_;  // Nothing: by what an inverted index finds, or by key.
  const hidb::SpaceId scanned_space_;
  RowDecoder decoder_;
  OutsideReader outside_;
  StubReader stubs_;
  const bool needs_rows_;         // False: only their number counts.
  const bool orders_by_row_key_;  // And gives the order keys.

 private:
  void EmitKeys(std::string_view row_key, Chunk* out, size_t row) const {
    if (request_.with_row_key) out->column(request_.columns.size()).SetString(row, row_key);
    if (orders_by_row_key_) out->columns().back().SetString(row, row_key);
  }
  size_t NextBatchRows() {
    size_t rows = std::min(batch_rows_, fitting_rows_);
    batch_rows_ = std::min(batch_rows_ * 4, kVectorRowsMax);
    if (!needs_rows_ && request_.first_rows == 0) rows = kVectorRowsMax;
    if (request_.limit != 0 && request_.filter == nullptr) {
      rows = std::min<uint64_t>(rows, request_.limit - returned_);
    }
    return rows;
  }
  Status End(Status status) {
    ended_ = true;
    return status;
  }
  // What lies outside the rows is read for those that pass, but for what the filter looks at.
  Status Filter(Chunk* out) {
    auto selection = std::make_shared<Selection>();
    HELIOS_TRY(outside_.Read(filter_columns_, nullptr, out));
    HELIOS_TRY(filter_->Select(*out, selection.get()));
    removed_count_ += out->row_count() - selection->size();
    if (request_.limit != 0 && selection->size() > request_.limit - returned_) {
      selection->resize(request_.limit - returned_);
    }
    HELIOS_TRY(outside_.Read({}, selection.get(), out));
    if (selection->size() == out->row_count()) return Status::Ok();
    if (selection->empty()) {
      *out = Chunk();
    } else {
      out->Slice(std::move(selection));
    }
    return Status::Ok();
  }

  expr::EvalContext no_context_;
  std::optional<expr::Evaluator> filter_;
  std::vector<bool> filter_columns_;  // That it looks at, by position in the output.
  std::vector<Vector*> columns_;
  size_t batch_rows_ = kFirstBatchRows;
  size_t fitting_rows_ = kVectorRowsMax;
  uint64_t returned_ = 0;
  uint64_t live_count_ = 0;
  uint64_t removed_count_ = 0;
  bool ended_ = false;
};

class RowScan final : public Scan {
 public:
  RowScan(const ScanEnvironment& environment, hidb::ScanRequest request, RowShapes* shapes)
      : Scan(environment, std::move(request)), shapes_(shapes) {
    if (shapes_ != nullptr) stubs_.ReadWholeRows();
    if (!request_.reverse && !request_.with_version) cursor_->UseCache(environment.row_cache);
  }

 private:
  Status Fill(size_t rows_max, Chunk* out, bool* more) override {
    StartChunk(rows_max, out);
    size_t row = 0;
    size_t row_bytes = 0;
    for (; row < rows_max && row_bytes + outside_.noted_bytes() < kBatchBytesMax; ++row) {
      if (!cursor_->Next()) {
        *more = false;
        HELIOS_TRY(cursor_->status());
        break;
      }
      std::string_view value = cursor_->value();
      if (IsStub(value) && !request_.columns.empty()) {
        HELIOS_TRY(value, stubs_.Read(cursor_->key(), cursor_->version()));
      }
      row_bytes += value.size();
      if (shapes_ != nullptr) HELIOS_TRY(shapes_->Add(value));
      if (needs_rows_) HELIOS_TRY(Emit(cursor_->key(), value, out, row));
      if (request_.with_version) {
        Vector& versions = out->column(request_.columns.size() + (request_.with_row_key ? 1 : 0));
        versions.Data<int64_t>()[row] = static_cast<int64_t>(cursor_->version());
      }
    }
    out->SetRowCount(row);
    return Status::Ok();
  }

  RowShapes* const shapes_;
};

// Rows by their whole keys. Those that were read or changed lately are in the row cache.
class KeyScan final : public Scan {
 public:
  KeyScan(const ScanEnvironment& environment, hidb::ScanRequest request)
      : Scan(environment, std::move(request), /*looks_up=*/true),
        rows_({environment.store, environment.row_cache, nullptr,
               request_.columns.empty() ? nullptr : environment.segments, MemoryOf(request_)},
              request_.table->space, read_point_, request_.view) {}

 private:
  Status Fill(size_t rows_max, Chunk* out, bool* more) override {
    const std::vector<hidb::KeyRange>& keys = request_.ranges;
    StartChunk(std::min(rows_max, keys.size() - next_key_), out);
    size_t row = 0;
    size_t row_bytes = 0;
    while (next_key_ < keys.size() && row < rows_max &&
           row_bytes + outside_.noted_bytes() < kBatchBytesMax) {
      const size_t index = request_.reverse ? keys.size() - 1 - next_key_ : next_key_;
      ++next_key_;
      std::string_view value;
      HELIOS_TRY(const bool exists, rows_.Find(keys[index].begin, &value));
      if (!exists) continue;
      row_bytes += value.size();
      if (needs_rows_) HELIOS_TRY(Emit(keys[index].begin, value, out, row));
      ++row;
    }
    out->SetRowCount(row);
    *more = next_key_ < keys.size();
    return Status::Ok();
  }

  RowReader rows_;
  size_t next_key_ = 0;  // In the order of reading.
};

// Rows that an index leads to. Entries are versioned as their rows are, so an entry that is visible
// has a visible row.
class LookupScan : public Scan {
 public:
  LookupScan(const ScanEnvironment& environment, hidb::ScanRequest request)
      : Scan(environment, std::move(request)),
        rows_({environment.store, environment.row_cache, nullptr, environment.segments,
               MemoryOf(request_)},
              request_.table->space, read_point_, request_.view),
        keys_(*request_.table, request_.columns),
        needs_values_(!request_.columns.empty() && !keys_.has_all()) {}

 protected:
  // The key of the next row; nothing at the end. Empty where only the number of rows counts.
  virtual Result<std::optional<std::string_view>> NextRowKey() = 0;
  // Of the entry that has led to this row, where rows come in the order of entries.
  virtual std::string_view EntryKey() const { return {}; }
  // Whether the row is visible; `value` is valid until the next call.
  virtual Result<bool> FindRow(std::string_view row_key, std::string_view* value) {
    return rows_.Find(row_key, value);
  }

 private:
  Status Fill(size_t rows_max, Chunk* out, bool* more) override {
    StartChunk(rows_max, out);
    size_t count = 0;
    row_keys_.clear();
    for (; count < rows_max; ++count) {
      HELIOS_TRY(const std::optional<std::string_view> row_key, NextRowKey());
      if (!row_key.has_value()) {
        *more = false;
        break;
      }
      if (!needs_rows_) continue;
      if (request_.with_order_key && !orders_by_row_key_) {
        out->columns().back().SetString(count, EntryKey());
      }
      if (needs_values_) {
        row_keys_.emplace_back(*row_key, count);
      } else if (keys_.has_all()) {
        HELIOS_TRY(EmitKey(keys_, *row_key, out, count));
      } else {
        HELIOS_TRY(Emit(*row_key, {}, out, count));
      }
    }
    out->SetRowCount(count);
    return FetchRows(out);
  }

  // In the order of the rows: neighbours lie in the same blocks, which are then found and read
  // once.
  Status FetchRows(Chunk* out) {
    if (!std::ranges::is_sorted(row_keys_)) std::ranges::sort(row_keys_);
    size_t row_bytes = 0;
    for (const auto& [row_key, row] : row_keys_) {
      if (request_.view.reads != nullptr) {
        request_.view.reads->AddKey(request_.table->space, row_key);
      }
      std::string_view value;
      HELIOS_TRY(const bool found, FindRow(row_key, &value));
      if (!found) return MissingRow();
      HELIOS_TRY(Emit(row_key, value, out, row));
      row_bytes += value.size();
    }
    NoteBatch(out->row_count(), row_bytes + outside_.noted_bytes());
    return Status::Ok();
  }

 protected:
  Status MissingRow() const {
    return Error(ErrorCode::kIndexCorrupted)
        .Message("entry of index {} has no row in table {}", request_.index->space,
                 request_.table->space)
        .Hint("Rebuild the index with REINDEX.");
  }

 private:
  RowReader rows_;
  KeyRowDecoder keys_;
  const bool needs_values_;                               // That lie in the rows alone.
  std::vector<std::pair<std::string, size_t>> row_keys_;  // Of a batch, with their places in it.
};

class IndexScan final : public LookupScan {
 public:
  using LookupScan::LookupScan;

 private:
  Result<std::optional<std::string_view>> NextRowKey() override {
    if (!cursor_->Next()) {
      HELIOS_TRY(cursor_->status());
      return std::optional<std::string_view>();
    }
    if (!needs_rows_) return std::optional<std::string_view>("");
    ByteReader reader(cursor_->value());
    HELIOS_TRY(uint64_t parts_bytes, reader.Varint());
    if (parts_bytes > cursor_->key().size()) return MissingRow();
    return std::optional<std::string_view>(cursor_->key().substr(parts_bytes));
  }
  std::string_view EntryKey() const override { return cursor_->key(); }
};

// By an inverted index.
class EntryScan final : public LookupScan {
 public:
  EntryScan(const ScanEnvironment& environment, hidb::ScanRequest request)
      : LookupScan(environment, std::move(request)),
        entries_(MakeEntryCursor({environment, scanned_space_, read_point_, request_.view},
                                 *request_.entries)) {
    if (request_.view.reads != nullptr) NoteReads(*request_.entries);
  }
  ~EntryScan() override {
    const EntryCounts counts = entries_->counts();
    environment_.note_dead(scanned_space_, counts.dead_count, found_count_);
    environment_.note_entries(scanned_space_, counts.entry_count);
  }

 private:
  void NoteReads(const hidb::EntryQuery& query) {
    if (query.kind == hidb::EntryQuery::Kind::kWord) {
      request_.view.reads->AddRange(scanned_space_, {query.word, KeyPrefixEnd(query.word)});
    }
    for (const hidb::KeyRange& range : query.ranges) {
      request_.view.reads->AddRange(scanned_space_, range);
    }
    for (const hidb::EntryQuery& part : query.parts) NoteReads(part);
  }

  Result<std::optional<std::string_view>> NextRowKey() override {
    if (!entries_->Next()) {
      HELIOS_TRY(entries_->status());
      return std::optional<std::string_view>();
    }
    ++found_count_;
    return std::optional<std::string_view>(entries_->row_key());
  }

  // The keys ascend. Where they lead to much of the table, it is read as a scan reads it.
  Result<bool> FindRow(std::string_view row_key, std::string_view* value) override {
    if (found_count_ < kWalkRowsMin) return LookupScan::FindRow(row_key, value);
    if (!walk_.has_value()) {
      walk_.emplace(environment_.store, request_.table->space, read_point_, request_.view,
                    hidb::KeyRange{std::string(row_key), ""}, /*gaps=*/nullptr);
    }
    if (!walk_->walks()) return LookupScan::FindRow(row_key, value);
    if (!walk_->SkipTo(row_key)) {
      HELIOS_TRY(walk_->status());
      return false;
    }
    if (walk_->key() != row_key) return false;
    *value = walk_->value();
    if (IsStub(*value)) {
      HELIOS_TRY(*value, stubs_.Read(row_key, walk_->version()));
    }
    return true;
  }

  // Fewer are sooner looked up one by one, mostly in the row cache.
  static constexpr uint64_t kWalkRowsMin = 1000;

  const std::unique_ptr<EntryCursor> entries_;
  std::optional<LeapingCursor> walk_;  // Through the table.
  uint64_t found_count_ = 0;
};

}  // namespace

std::vector<RowColumn> WantedColumns(const hidb::TableLayout& table,
                                     const std::vector<uint32_t>& columns,
                                     const std::vector<uint32_t>& unread) {
  std::vector<RowColumn> wanted;
  wanted.reserve(columns.size());
  for (uint32_t position : columns) {
    RowColumn& one = wanted.emplace_back();
    if (position == hidb::kWriterColumn) {
      one.id = kWriterColumnId;
      one.type = {type_oid::kXid};
      continue;
    }
    HELIOS_CHECK(position < table.columns.size());
    const hidb::ColumnLayout& column = table.columns[position];
    one.id = column.id;
    one.type = column.type;
    one.physical = column.physical;
    if (column.missing.has_value()) one.missing_value = *column.missing;
    one.as_stored = std::find(unread.begin(), unread.end(), position) != unread.end();
  }
  return wanted;
}

MemoryTracker* MemoryOf(const hidb::ScanRequest& request) {
  return request.context == nullptr ? nullptr : request.context->memory;
}

Chunk MakeOutput(const hidb::TableLayout& table, const std::vector<uint32_t>& columns,
                 bool with_row_key, size_t row_count_max) {
  Chunk chunk;
  chunk.columns().reserve(columns.size() + 1);  // Who asked for one row adds its key.
  for (uint32_t position : columns) {
    if (position == hidb::kWriterColumn) {
      chunk.AddColumn(Vector({type_oid::kXid}, PhysicalTypeOf(type_oid::kXid), row_count_max));
      continue;
    }
    const hidb::ColumnLayout& column = table.columns[position];
    chunk.AddColumn(Vector(column.type, column.physical, row_count_max));
  }
  if (with_row_key)
    chunk.AddColumn(Vector({type_oid::kBytea}, PhysicalType::kVarlen, row_count_max));
  return chunk;
}

void RepeatRowKeys(const hidb::ScanRequest& request, Chunk* rows) {
  if (!request.with_row_key || !request.with_order_key || rows->row_count() == 0) return;
  rows->AddColumn(Vector(rows->columns().back()));
}

std::unique_ptr<hidb::ScanStream> MakeScanStream(const ScanEnvironment& environment,
                                                 hidb::ScanRequest request, RowShapes* shapes) {
  HELIOS_CHECK(shapes == nullptr || request.index == nullptr);
  if (request.entries != nullptr) {
    return std::make_unique<EntryScan>(environment, std::move(request));
  }
  if (request.index != nullptr) {
    return std::make_unique<IndexScan>(environment, std::move(request));
  }
  // A look-up by key would find the own write of a moving row in both of its groups.
  const bool shares_writes = request.view.part.shards != nullptr &&
                             request.view.writes != nullptr && !request.view.writes->empty();
  if (shapes == nullptr && !request.with_version && !shares_writes &&
      request.ranges.size() <= kLookupsMax && AreRowKeys(*request.table, request.ranges)) {
    return std::make_unique<KeyScan>(environment, std::move(request));
  }
  return std::make_unique<RowScan>(environment, std::move(request), shapes);
}

}  // namespace helios::storage

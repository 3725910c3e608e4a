// The file: a magic number, the pages of each row group column by column, and a footer that says
// where they lie.
#include "query/files/parquet_writer.h"

#include <algorithm>
#include <numeric>

#include "common/base/codec.h"
#include "query/files/internal/page_codecs.h"
#include "query/files/internal/parquet_column.h"
#include "query/files/internal/sql_types_note.h"
#include "query/files/internal/thrift_writer.h"

namespace helios::files {
namespace {

constexpr std::string_view kMagic = "PAR1";
// A row group ends early when it has so many.
constexpr size_t kGroupBytesMax = size_t{256} << 20;

struct RowGroup {
  uint64_t row_count = 0;
  std::vector<ColumnChunk> columns;
};

void AppendStatistics(const ColumnChunk& chunk, bool is_list, ThriftWriter* out) {
  constexpr int16_t kStatistics = 12;
  out->BeginStruct(kStatistics);
  // Whether lists count is not said.
  if (!is_list) out->Int64(3, static_cast<int64_t>(chunk.null_count));
  if (chunk.greatest.has_value()) out->Binary(5, *chunk.greatest);
  if (chunk.least.has_value()) out->Binary(6, *chunk.least);
  out->EndStruct();
}

void AppendColumnChunk(const Column& column, const ParquetType& type, const ColumnChunk& chunk,
                       ParquetCodec codec, ThriftWriter* out) {
  constexpr int32_t kPlain = 0, kRunLength = 3, kDictionaryCodes = 8;
  const bool has_dictionary = chunk.dictionary_offset.has_value();
  out->BeginElement();
  out->Int64(2, static_cast<int64_t>(chunk.dictionary_offset.value_or(chunk.data_offset)));
  out->BeginStruct(3);
  out->Int32(1, static_cast<int32_t>(type.physical));
  out->Int32s(2, has_dictionary ? std::vector{kPlain, kRunLength, kDictionaryCodes}
                                : std::vector{kPlain, kRunLength});
  out->Binaries(3, PathOf(column.name, type));
  out->Int32(4, CodecNumber(codec));
  out->Int64(5, static_cast<int64_t>(chunk.value_count));
  out->Int64(6, static_cast<int64_t>(chunk.plain_bytes));
  out->Int64(7, static_cast<int64_t>(chunk.packed_bytes));
  out->Int64(9, static_cast<int64_t>(chunk.data_offset));
  if (has_dictionary) out->Int64(11, static_cast<int64_t>(*chunk.dictionary_offset));
  AppendStatistics(chunk, type.is_list, out);
  out->EndStruct();
  out->EndStruct();
}

Chunk Part(const Chunk& rows, size_t begin, size_t count) {
  if (count == rows.row_count()) return rows;
  auto selection = std::make_shared<Selection>(count);
  std::iota(selection->begin(), selection->end(), static_cast<SelectionIndex>(begin));
  Chunk part = rows;
  part.Slice(std::move(selection));
  return part;
}

}  // namespace

struct ParquetWriter::State {
  State(std::vector<Column> columns, const ParquetOptions& options, MemoryTracker* memory,
        Emit emit)
      : columns(std::move(columns)),
        options(options),
        reservation(memory),
        has_tracker(memory != nullptr),
        emit([this, emit = std::move(emit)](std::string_view bytes) {
          offset += bytes.size();
          return emit(bytes);
        }) {}

  Status Add(const Chunk& rows);
  Status EndGroup();
  std::string Footer() const;

  const std::vector<Column> columns;
  const ParquetOptions options;
  MemoryReservation reservation;
  const bool has_tracker;
  uint64_t offset = 0;  // In the file.
  const Emit emit;
  std::vector<std::unique_ptr<ColumnWriter>> writers;
  std::vector<RowGroup> groups;
  uint64_t group_rows = 0;  // Of the one that is being collected.
  uint64_t row_count = 0;
};

Status ParquetWriter::State::Add(const Chunk& rows) {
  size_t byte_count = 0;
  for (size_t i = 0; i < writers.size(); ++i) {
    HELIOS_TRY(writers[i]->Add(rows.column(i), rows.row_count()));
    byte_count += writers[i]->byte_count();
  }
  group_rows += rows.row_count();
  row_count += rows.row_count();
  if (has_tracker) HELIOS_TRY(reservation.Resize(byte_count));
  const bool is_complete = group_rows == options.group_rows || byte_count >= kGroupBytesMax;
  return is_complete ? EndGroup() : Status::Ok();
}

Status ParquetWriter::State::EndGroup() {
  if (group_rows == 0) return Status::Ok();
  RowGroup& group = groups.emplace_back();
  group.row_count = std::exchange(group_rows, 0);
  for (const std::unique_ptr<ColumnWriter>& writer : writers) {
    HELIOS_TRY(ColumnChunk chunk, writer->Finish(options.codec, offset, emit));
    group.columns.push_back(std::move(chunk));
  }
  reservation.ReleaseAll();
  return Status::Ok();
}

std::string ParquetWriter::State::Footer() const {
  std::string bytes;
  ThriftWriter out(&bytes);
  out.Int32(1, 1);
  size_t element_count = 1;
  for (const auto& writer : writers) element_count += SchemaElementCount(writer->type());
  out.BeginStructs(2, element_count);
  out.BeginElement();
  out.Binary(4, "schema");
  out.Int32(5, static_cast<int32_t>(columns.size()));
  out.EndStruct();
  for (size_t i = 0; i < columns.size(); ++i) {
    AppendSchema(columns[i].name, writers[i]->type(), &out);
  }
  out.Int64(3, static_cast<int64_t>(row_count));
  out.BeginStructs(4, groups.size());
  for (const RowGroup& group : groups) {
    out.BeginElement();
    out.BeginStructs(1, columns.size());
    uint64_t plain_bytes = 0;
    for (size_t i = 0; i < columns.size(); ++i) {
      AppendColumnChunk(columns[i], writers[i]->type(), group.columns[i], options.codec, &out);
      plain_bytes += group.columns[i].plain_bytes;
    }
    out.Int64(2, static_cast<int64_t>(plain_bytes));
    out.Int64(3, static_cast<int64_t>(group.row_count));
    out.EndStruct();
  }
  out.BeginStructs(5, 1);
  out.BeginElement();
  out.Binary(1, kSqlTypesKey);
  out.Binary(2, DescribeSqlTypes(columns));
  out.EndStruct();
  out.Binary(6, "heliosdb");
  // Bounds are in the order of the columns' types.
  out.BeginStructs(7, columns.size());
  for (size_t i = 0; i < columns.size(); ++i) {
    out.BeginElement();
    out.EmptyStruct(1);
    out.EndStruct();
  }
  out.EndStruct();
  AppendLittleEndian(&bytes, static_cast<uint32_t>(bytes.size()));
  bytes.append(kMagic);
  return bytes;
}

ParquetWriter::ParquetWriter(std::unique_ptr<State> state) : state_(std::move(state)) {}
ParquetWriter::~ParquetWriter() = default;

Result<std::unique_ptr<ParquetWriter>> ParquetWriter::Begin(std::vector<Column> columns,
                                                            const ParquetOptions& options,
                                                            const TypeLookup* lookup,
                                                            MemoryTracker* memory, Emit emit) {
  HELIOS_CHECK(options.group_rows > 0);
  if (columns.empty()) {
    return Error(ErrorCode::kFeatureNotSupported).Message("a Parquet file needs a column");
  }
  auto state = std::make_unique<State>(std::move(columns), options, memory, std::move(emit));
  for (const Column& column : state->columns) {
    HELIOS_TRY(const ParquetType type, ParquetTypeOf(column, lookup));
    state->writers.push_back(std::make_unique<ColumnWriter>(column, type, lookup));
  }
  HELIOS_TRY(state->emit(kMagic));
  return std::unique_ptr<ParquetWriter>(new ParquetWriter(std::move(state)));
}

Status ParquetWriter::Write(const Chunk& rows) {
  HELIOS_CHECK(rows.column_count() == state_->columns.size());
  for (size_t begin = 0; begin < rows.row_count();) {
    const uint64_t room = state_->options.group_rows - state_->group_rows;
    const size_t count = std::min<uint64_t>(rows.row_count() - begin, room);
    HELIOS_TRY(state_->Add(Part(rows, begin, count)));
    begin += count;
  }
  return Status::Ok();
}

Status ParquetWriter::Finish() {
  HELIOS_TRY(state_->EndGroup());
  return state_->emit(state_->Footer());
}

uint64_t ParquetWriter::row_count() const { return state_->row_count; }

}  // namespace helios::files

#include "storage/column/segment_writer.h"

#include <algorithm>

#include "common/base/check.h"
#include "storage/column/internal/byte_section.h"
#include "storage/column/internal/column_buffer.h"
#include "storage/column/internal/column_summary.h"
#include "storage/column/internal/descriptor.h"
#include "storage/column/internal/page_encoder.h"

namespace helios::column {
namespace {

// A block takes no more pages once it has so many bytes.
constexpr size_t kBlockBytes = 65536;
// Long strings end a segment early: pages have 32-bit offsets, and a unit has to fit in memory.
constexpr size_t kUnitStringBytesMax = size_t{256} << 20;

}  // namespace

struct SegmentWriter::Impl {
  struct Column {
    explicit Column(const ColumnSpec& spec) : buffer(spec), summary(spec) {}

    ColumnBuffer buffer;
    PageEncoder encoder;
    ColumnSummary summary;
    std::vector<SegmentPage> pages;
    uint64_t plain_bytes = 0;
    uint64_t encoded_bytes = 0;
    uint8_t encodings = 0;
  };

  size_t buffered_rows() const { return row_count - unit_count * options.unit_rows; }
  bool HasTooLongStrings() const {
    return std::any_of(columns.begin(), columns.end(), [](const auto& column) {
      return column->buffer.heap_bytes() >= kUnitStringBytesMax;
    });
  }
  void EncodeUnit();
  void PlacePage(std::string page, ZoneMap zone, Column* column);

  explicit Impl(SegmentOptions with_options) : options(with_options), sections(options.mode) {}

  const SegmentOptions options;
  SectionWriter sections;
  std::vector<std::unique_ptr<Column>> columns;
  uint32_t row_count = 0;
  uint32_t unit_count = 0;  // Those that are encoded.
  std::vector<std::string> blocks;
  size_t encoded_bytes = 0;
  bool is_finished = false;
};

void SegmentWriter::Impl::PlacePage(std::string page, ZoneMap zone, Column* column) {
  const bool begins_block = column->pages.empty() ||
                            blocks[column->pages.back().block].size() + page.size() > kBlockBytes;
  if (begins_block) blocks.emplace_back();
  const auto block =
      static_cast<uint32_t>(begins_block ? blocks.size() - 1 : column->pages.back().block);
  HELIOS_CHECK(page.size() <= UINT32_MAX);
  column->pages.push_back({.zone = std::move(zone),
                           .block = block,
                           .offset = static_cast<uint32_t>(blocks[block].size()),
                           .byte_count = static_cast<uint32_t>(page.size()),
                           .checksum = PageChecksum(page)});
  column->encoded_bytes += page.size();
  column->encodings |= static_cast<uint8_t>(1 << page[0]);
  encoded_bytes += page.size();
  if (blocks[block].empty()) {
    blocks[block] = std::move(page);
  } else {
    blocks[block] += page;
  }
}

void SegmentWriter::Impl::EncodeUnit() {
  for (const std::unique_ptr<Column>& column : columns) {
    const UnitDistinct distinct = FindDistinct(column->buffer);
    ZoneMap zone = column->summary.AddUnit(column->buffer, distinct);
    column->plain_bytes += column->buffer.plain_bytes();
    std::string page = column->encoder.Encode(column->buffer, distinct, &sections);
    PlacePage(std::move(page), std::move(zone), column.get());
    column->buffer.Clear();
  }
  ++unit_count;
}

SegmentWriter::SegmentWriter(std::vector<ColumnSpec> columns, SegmentOptions options)
    : impl_(std::make_unique<Impl>(options)) {
  HELIOS_CHECK(IsUnitRows(options.unit_rows));
  for (const ColumnSpec& spec : columns) {
    impl_->columns.push_back(std::make_unique<Impl::Column>(spec));
  }
}

SegmentWriter::~SegmentWriter() = default;

size_t SegmentWriter::Append(const Chunk& chunk, size_t first_row) {
  HELIOS_CHECK(!impl_->is_finished);
  HELIOS_CHECK(chunk.column_count() == impl_->columns.size());
  HELIOS_CHECK(first_row <= chunk.row_count());
  // Rows with very long strings are taken one by one, to stop in time.
  const bool is_large = chunk.ApproximateBytes() > kUnitStringBytesMax / 4;
  size_t row = first_row;
  while (row < chunk.row_count() && !is_full()) {
    const size_t room = impl_->options.unit_rows - impl_->buffered_rows();
    const size_t count = is_large ? 1 : std::min(chunk.row_count() - row, room);
    for (size_t index = 0; index < impl_->columns.size(); ++index) {
      impl_->columns[index]->buffer.Append(chunk.column(index), row, count);
    }
    impl_->row_count += static_cast<uint32_t>(count);
    row += count;
    if (impl_->buffered_rows() == impl_->options.unit_rows) impl_->EncodeUnit();
  }
  return row - first_row;
}

uint32_t SegmentWriter::row_count() const { return impl_->row_count; }

bool SegmentWriter::is_full() const {
  return impl_->unit_count == kUnitCountMax || impl_->HasTooLongStrings();
}

size_t SegmentWriter::encoded_bytes() const { return impl_->encoded_bytes; }

EncodedSegment SegmentWriter::Finish(std::span<const ColumnId> left_out) {
  HELIOS_CHECK(!impl_->is_finished);
  HELIOS_CHECK(impl_->row_count > 0);
  if (impl_->buffered_rows() > 0) impl_->EncodeUnit();
  impl_->is_finished = true;
  SegmentContents contents{.options = impl_->options, .row_count = impl_->row_count};
  contents.block_count = static_cast<uint32_t>(impl_->blocks.size());
  for (const std::unique_ptr<Impl::Column>& column : impl_->columns) {
    SegmentColumn finished(column->summary.Finish(column->encoded_bytes));
    if (std::ranges::find(left_out, finished.spec.id) != left_out.end()) continue;
    SegmentColumn& summary = contents.columns.emplace_back(std::move(finished));
    summary.plain_bytes = column->plain_bytes;
    summary.encodings = column->encodings;
    contents.pages.push_back(std::move(column->pages));
  }
  return {EncodeDescriptor(contents), std::move(impl_->blocks)};
}

}  // namespace helios::column

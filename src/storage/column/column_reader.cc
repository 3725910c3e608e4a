#include "storage/column/column_reader.h"

#include <algorithm>

#include "common/base/check.h"
#include "storage/column/internal/page_reader.h"

namespace helios::column {

struct ColumnReader::State {
  SectionReader sections;
  // The block of the last page: the next one often lies in it too.
  uint32_t block = ~uint32_t{0};
  BlockBytes bytes;
  uint32_t unit = ~uint32_t{0};
  std::unique_ptr<PageReader> page;
};

ColumnReader::ColumnReader(const Segment& segment, size_t column, BlockSource& blocks)
    : segment_(segment), column_(column), blocks_(blocks), state_(std::make_unique<State>()) {
  HELIOS_CHECK(column < segment.column_count());
}
ColumnReader::~ColumnReader() = default;
ColumnReader::ColumnReader(ColumnReader&&) noexcept = default;

Status ColumnReader::OpenPage(uint32_t unit) {
  if (state_->unit == unit) return Status::Ok();
  const uint32_t block = segment_.block_of(column_, unit);
  if (state_->block != block) {
    HELIOS_TRY(state_->bytes, blocks_.Read(block));
    state_->block = block;
  }
  HELIOS_TRY(const std::string_view page, segment_.FindPage(column_, unit, state_->bytes.bytes));
  HELIOS_TRY(state_->page,
             PageReader::Open(segment_.column(column_).spec, segment_.zone(column_, unit).row_count,
                              page, state_->bytes.owner, &state_->sections));
  state_->unit = unit;
  return Status::Ok();
}

// Says where the damage is.
Status ColumnReader::Explain(uint32_t unit, Status status) const {
  if (!status.Is(ErrorCode::kDataCorrupted)) return status;
  status.mutable_info().message =
      fmt::format("column {} of a segment is damaged in unit {}: {}",
                  segment_.column(column_).spec.id, unit, status.info().message);
  return status;
}

template <typename Use>
Status ColumnReader::UsePage(uint32_t row, Use use) {
  HELIOS_CHECK(row < segment_.row_count());
  const uint32_t unit = row / segment_.unit_rows();
  const auto run = [&]() -> Status {
    HELIOS_TRY(OpenPage(unit));
    return use(*state_->page, row % segment_.unit_rows());
  };
  Status status = run();
  if (status.ok()) return status;
  return Explain(unit, std::move(status));
}

Status ColumnReader::Read(uint32_t first_row, size_t row_count, Vector* out) {
  HELIOS_CHECK(row_count > 0);
  HELIOS_CHECK(row_count <= segment_.row_count() - first_row);
  HELIOS_CHECK(first_row % kVectorRowsMax + row_count <= kVectorRowsMax);
  return UsePage(first_row, [&](PageReader& page, uint32_t row) {
    return page.Read({row, row_count, nullptr}, out);
  });
}

Status ColumnReader::Read(uint32_t first_row, const Selection& selection, Vector* out) {
  HELIOS_CHECK(!selection.empty());
  HELIOS_CHECK(selection.back() < segment_.row_count() - first_row);
  HELIOS_CHECK(first_row % kVectorRowsMax + selection.back() < kVectorRowsMax);
  return UsePage(first_row, [&](PageReader& page, uint32_t row) {
    return page.Read({row, selection.size(), &selection}, out);
  });
}

Status ColumnReader::ReadRow(uint32_t row, size_t out_row, Vector* out) {
  HELIOS_CHECK(out->physical() == segment_.column(column_).spec.physical);
  return UsePage(row, [&](PageReader& page, uint32_t page_row) {
    return page.ReadRow(page_row, out_row, out);
  });
}

}  // namespace helios::column

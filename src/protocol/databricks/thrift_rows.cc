// Field numbers are those of TCLIService.thrift, with Databricks' additions from 1281 on.

#include "protocol/databricks/internal/thrift_rows.h"

#include <algorithm>

#include "common/base/compression.h"

namespace helios::protocol::databricks {
namespace {

using gateway::Column;
using gateway::Page;
using gateway::PageColumn;
using gateway::WireType;

constexpr size_t kRecentPageCount = 4;
constexpr int32_t kArrowBasedSet = 0, kColumnBasedSet = 1;

void WriteColumnType(const Column& column, ThriftWriter* out) {
  out->List(1, ThriftType::kStruct, 1);  // types
  out->Struct(1);                        // primitiveEntry
  out->Int32(1, NamesOf(SparkTypeOf(column)).thrift_id);
  if (column.type == WireType::kDecimal) {
    out->Struct(2);  // typeQualifiers
    out->Map(1, ThriftType::kString, ThriftType::kStruct, 2);
    for (const auto& [name, value] :
         {std::pair("precision", column.precision), std::pair("scale", column.scale)}) {
      out->StringElement(name);
      out->Int32(1, value);
      out->End();
    }
    out->End();
  }
  out->End();
  out->End();
}

// The field of the union TColumn that holds values of the type, and their Thrift type.
std::pair<int16_t, ThriftType> PlaceOf(WireType type) {
  switch (type) {
    case WireType::kBool:
      return {1, ThriftType::kBool};
    case WireType::kInt16:
      return {3, ThriftType::kInt16};
    case WireType::kInt32:
      return {4, ThriftType::kInt32};
    case WireType::kInt64:
      return {5, ThriftType::kInt64};
    case WireType::kFloat32:
    case WireType::kFloat64:
      return {6, ThriftType::kDouble};
    case WireType::kBinary:
      return {8, ThriftType::kString};
    default:
      return {7, ThriftType::kString};
  }
}

void WriteValue(const Column& column, const PageColumn& values, size_t row, std::string* scratch,
                ThriftWriter* out) {
  switch (column.type) {
    case WireType::kBool:
      return out->NumberElement(values.At<uint8_t>(row));
    case WireType::kInt16:
      return out->NumberElement(values.At<int16_t>(row));
    case WireType::kInt32:
      return out->NumberElement(values.At<int32_t>(row));
    case WireType::kInt64:
    case WireType::kFloat64:
      return out->NumberElement(values.At<int64_t>(row));
    case WireType::kFloat32:
      return out->NumberElement(std::bit_cast<int64_t>(double{values.At<float>(row)}));
    case WireType::kBinary:
      return out->StringElement(values.View(row));
    default:
      scratch->clear();
      if (!values.IsNull(row)) AppendSparkText(column, values, row, scratch);
      return out->StringElement(*scratch);
  }
}

void WriteColumns(std::span<const Column> columns, std::span<const Page> slices, size_t row_count,
                  ThriftWriter* out) {
  out->List(3, ThriftType::kStruct, columns.size());
  std::string scratch;
  for (size_t index = 0; index < columns.size(); ++index) {
    const auto [id, element] = PlaceOf(columns[index].type);
    out->Struct(id);
    out->List(1, element, row_count);
    std::string nulls((row_count + 7) / 8, '\0');
    size_t at = 0;
    for (const Page& slice : slices) {
      const PageColumn& values = slice.columns[index];
      for (size_t row = 0; row < slice.row_count; ++row, ++at) {
        if (values.IsNull(row)) nulls[at / 8] = static_cast<char>(nulls[at / 8] | 1 << (at % 8));
        WriteValue(columns[index], values, row, &scratch, out);
      }
    }
    out->String(2, nulls);
    out->End();
    out->End();
  }
}

Status WriteBatches(std::span<const Column> columns, std::span<const Page> slices,
                    const Operation& operation, ThriftWriter* out) {
  const ArrowRows arrow(columns, operation.native);
  out->List(1281, ThriftType::kStruct, slices.size());
  for (const Page& slice : slices) {
    std::string batch;
    HELIOS_TRY(arrow.AppendBatch(slice, &batch));
    if (operation.uses_lz4) batch = CompressLz4Frame(batch);
    out->String(1, batch);
    out->Int64(2, static_cast<int64_t>(slice.row_count));
    out->End();
  }
  return Status::Ok();
}

// The rows from fetch.first_row to `end_row` at most.
Result<std::vector<Page>> ReadSlices(RecentPages& pages, const gateway::ResultPtr& result,
                                     const Fetch& fetch, uint64_t end_row) {
  using PageInfo = gateway::StoredResult::PageInfo;
  std::vector<Page> slices;
  uint64_t bytes_left = fetch.byte_count_max;
  for (uint64_t row = fetch.first_row; row < end_row;) {
    const auto info = std::ranges::upper_bound(result->pages(), row, {}, &PageInfo::first_row) - 1;
    const uint64_t row_bytes = info->byte_count / info->row_count + 1;
    const uint64_t count =
        std::min({end_row - row, info->first_row + info->row_count - row,
                  std::max<uint64_t>(bytes_left / row_bytes, slices.empty() ? 1 : 0)});
    if (count == 0) break;
    HELIOS_TRY(const auto page, pages.Read(result, info - result->pages().begin()));
    slices.push_back(Slice(result->columns(), *page, row - info->first_row, count));
    bytes_left -= std::min(bytes_left, count * row_bytes);
    row += count;
  }
  return slices;
}

}  // namespace

Result<std::shared_ptr<const Page>> RecentPages::Read(const gateway::ResultPtr& result,
                                                      size_t index) {
  {
    const std::lock_guard lock(mutex_);
    std::erase_if(entries_, [](const Entry& entry) { return entry.result.expired(); });
    for (const Entry& entry : entries_) {
      if (entry.index == index && entry.result.lock() == result) return entry.page;
    }
  }
  HELIOS_TRY(Page read, result->ReadPage(index));
  auto page = std::make_shared<const Page>(std::move(read));
  const std::lock_guard lock(mutex_);
  if (entries_.size() == kRecentPageCount) entries_.pop_back();
  entries_.push_front({result, index, page});
  return page;
}

void WriteResultMetadata(const gateway::StoredResult& result, const Operation& operation,
                         ThriftWriter* out) {
  out->Struct(2);  // schema
  out->List(1, ThriftType::kStruct, result.columns().size());
  int32_t position = 0;
  for (const Column& column : result.columns()) {
    out->String(1, column.field.name);
    out->Struct(2);
    WriteColumnType(column, out);
    out->End();
    out->Int32(3, ++position);
    out->End();
  }
  out->End();
  const bool is_arrow = operation.format == Operation::Format::kArrow;
  out->Int32(1281, is_arrow ? kArrowBasedSet : kColumnBasedSet);
  out->Bool(1282, is_arrow && operation.uses_lz4);
  if (is_arrow) {
    std::string schema;
    ArrowRows(result.columns(), operation.native).AppendSchema(&schema);
    out->String(1283, schema);
  }
  out->Bool(1287, false);  // isStagingOperation
}

Result<uint64_t> WriteRows(RecentPages& pages, const gateway::ResultPtr& result,
                           const Operation& operation, const Fetch& fetch, ThriftWriter* out) {
  const uint64_t total = std::min(result->row_count(), operation.row_count_max);
  HELIOS_TRY(
      const std::vector<Page> slices,
      ReadSlices(pages, result, fetch, std::min(total, fetch.first_row + fetch.row_count_max)));
  size_t row_count = 0;
  for (const Page& slice : slices) row_count += slice.row_count;
  out->Bool(2, fetch.first_row + row_count < total);  // hasMoreRows
  out->Struct(3);
  out->Int64(1, static_cast<int64_t>(fetch.first_row));
  out->List(2, ThriftType::kStruct, 0);  // Rows one by one, which no client takes.
  if (operation.format == Operation::Format::kArrow) {
    HELIOS_TRY(WriteBatches(result->columns(), slices, operation, out));
  } else {
    WriteColumns(result->columns(), slices, row_count, out);
  }
  out->End();
  return fetch.first_row + row_count;
}

}  // namespace helios::protocol::databricks

#include "protocol/databricks/internal/rest_rows.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/base/compression.h"
#include "common/sys/crypto.h"
#include "common/types/datetime/epoch.h"
#include "common/types/datetime/io.h"
#include "common/types/json/json.h"
#include "protocol/databricks/internal/calls.h"

namespace helios::protocol::databricks {
namespace {

using gateway::StoredResult;
using nlohmann::json;

constexpr size_t kInlineBytesMax = 25 << 20;
// What clients are told. A link holds for as long as its result is kept.
constexpr int64_t kLinkLifetimeUs = 900 * sys::kMicrosPerSecond;

// A query's result within the limits of its request.
struct Limited {
  explicit Limited(const gateway::Query& query)
      : result(*query.results().front()), operation(*query.note<Operation>()) {
    for (StoredResult::PageInfo page : result.pages()) {
      const uint64_t row_bytes = page.byte_count / page.row_count + 1;
      const size_t whole = page.row_count;
      page.row_count = std::min({page.row_count, operation.row_count_max - row_count,
                                 (operation.byte_count_max - byte_count) / row_bytes});
      if (page.row_count == 0) break;
      page.byte_count = page.row_count * row_bytes;
      row_count += page.row_count;
      byte_count += page.byte_count;
      pages.push_back(page);
      if (page.row_count < whole) break;
    }
  }

  bool is_inline() const {
    return operation.disposition == Operation::Disposition::kInline ||
           (operation.disposition == Operation::Disposition::kEither && pages.size() <= 1);
  }
  bool is_arrow() const { return operation.format == Operation::Format::kArrow; }
  size_t chunk_count() const {
    return is_inline() ? std::min<size_t>(pages.size(), 1) : pages.size();
  }

  const StoredResult& result;
  const Operation& operation;
  std::vector<StoredResult::PageInfo> pages;
  uint64_t row_count = 0;
  uint64_t byte_count = 0;
};

Result<gateway::Page> ReadLimited(const Limited& rows, size_t index) {
  HELIOS_TRY(gateway::Page page, rows.result.ReadPage(index));
  if (page.row_count == rows.pages[index].row_count) return page;
  return Slice(rows.result.columns(), page, 0, rows.pages[index].row_count);
}

void AppendCell(const gateway::Column& column, const gateway::PageColumn& values, size_t row,
                std::string* out) {
  std::string text;
  AppendSparkText(column, values, row, &text);
  const bool is_utc = column.type == gateway::WireType::kTimestampTz;
  if (is_utc || column.type == gateway::WireType::kTimestamp) text[text.find(' ')] = 'T';
  if (is_utc) text.push_back('Z');
  JsonEscape(text, out);
}

void AppendJsonRows(std::span<const gateway::Column> columns, const gateway::Page& page,
                    std::string* out) {
  for (size_t row = 0; row < page.row_count; ++row) {
    out->append(out->size() > 1 ? ",[" : "[");
    for (size_t index = 0; index < columns.size(); ++index) {
      if (index > 0) out->push_back(',');
      if (page.columns[index].IsNull(row)) {
        out->append("null");
      } else {
        AppendCell(columns[index], page.columns[index], row, out);
      }
    }
    out->push_back(']');
  }
}

// The pages from `first` to before `end`, as a JSON array or an Arrow stream.
Result<std::string> EncodePages(const Limited& rows, size_t first, size_t end) {
  const ArrowRows arrow(rows.result.columns(), rows.operation.native);
  std::string bytes = rows.is_arrow() ? "" : "[";
  if (rows.is_arrow()) arrow.AppendSchema(&bytes);
  for (size_t index = first; index < end; ++index) {
    HELIOS_TRY(const gateway::Page page, ReadLimited(rows, index));
    if (rows.is_arrow()) {
      HELIOS_TRY(arrow.AppendBatch(page, &bytes));
    } else {
      AppendJsonRows(rows.result.columns(), page, &bytes);
    }
    if (rows.is_inline() && bytes.size() > kInlineBytesMax) {
      return Error(ErrorCode::kProgramLimitExceeded)
          .Message("an inline result may have {} bytes at most", kInlineBytesMax)
          .Hint("Ask for the disposition EXTERNAL_LINKS.");
    }
  }
  if (!rows.is_arrow()) return bytes + "]";
  gateway::AppendArrowEnd(&bytes);
  return rows.operation.uses_lz4 ? CompressLz4Frame(bytes) : bytes;
}

json ChunkFacts(const Limited& rows, size_t index) {
  const bool is_all = rows.is_inline() || rows.pages.empty();
  return {{"chunk_index", index},
          {"row_offset", is_all ? 0 : rows.pages[index].first_row},
          {"row_count", is_all ? rows.row_count : rows.pages[index].row_count},
          {"byte_count", is_all ? rows.byte_count : rows.pages[index].byte_count}};
}

std::string LinkExpiration() {
  const int64_t seconds =
      (sys::SystemClock().UnixMicros() + kLinkLifetimeUs) / sys::kMicrosPerSecond;
  std::string text;
  FormatTimestamp(seconds * sys::kMicrosPerSecond - kSqlEpochUnixMicros, DateStyle::kIso,
                  DateOrder::kYmd, &text);
  text[text.find(' ')] = 'T';
  return text + "Z";
}

Status NoSuchChunk(size_t index) {
  return Error(ErrorCode::kInvalidParameterValue).Message("the result has no chunk {}", index);
}

}  // namespace

std::string DescribeResult(const gateway::Query& query) {
  const Limited rows(query);
  json columns = json::array();
  for (const gateway::Column& column : rows.result.columns()) {
    const SparkType type = SparkTypeOf(column);
    json described = {{"name", column.field.name},
                      {"position", columns.size()},
                      {"type_name", NamesOf(type).rest},
                      {"type_text", FormatSparkType(type)}};
    if (column.type == gateway::WireType::kDecimal) {
      described["type_precision"] = column.precision;
      described["type_scale"] = column.scale;
    }
    columns.push_back(std::move(described));
  }
  json chunks = json::array();
  for (size_t index = 0; index < rows.chunk_count(); ++index) {
    chunks.push_back(ChunkFacts(rows, index));
  }
  json manifest = {{"format", rows.is_arrow() ? "ARROW_STREAM" : "JSON_ARRAY"},
                   {"schema", {{"column_count", columns.size()}, {"columns", columns}}},
                   {"total_chunk_count", rows.chunk_count()},
                   {"chunks", chunks},
                   {"total_row_count", rows.row_count},
                   {"total_byte_count", rows.byte_count},
                   {"truncated", rows.row_count < rows.result.row_count()}};
  if (rows.is_arrow() && rows.operation.uses_lz4) manifest["result_compression"] = "LZ4_FRAME";
  return manifest.dump(-1, ' ', false, json::error_handler_t::replace);
}

Result<std::string> DescribeChunk(const gateway::Query& query, size_t index,
                                  std::string_view origin) {
  const Limited rows(query);
  if (index > 0 && index >= rows.chunk_count()) return NoSuchChunk(index);
  json chunk = ChunkFacts(rows, index);
  if (rows.is_inline()) {
    HELIOS_TRY(const std::string bytes, EncodePages(rows, 0, rows.pages.size()));
    std::string text = chunk.dump();
    text.pop_back();
    return rows.is_arrow()
               ? fmt::format(R"({},"attachment":"{}"}})", text, sys::Base64Encode(bytes))
               : fmt::format(R"({},"data_array":{}}})", text, bytes);
  }
  if (rows.pages.empty()) return std::string(R"({"external_links":[]})");
  chunk["external_link"] =
      fmt::format("{}{}{}/{}/{}", origin, kLinkPath, query.id(), query.secret(), index);
  chunk["expiration"] = LinkExpiration();
  if (index + 1 < rows.chunk_count()) {
    chunk["next_chunk_index"] = index + 1;
    chunk["next_chunk_internal_link"] =
        fmt::format("{}statements/{}/result/chunks/{}", kRestPath, query.id(), index + 1);
  }
  return json{{"external_links", json::array({chunk})}}.dump(-1, ' ', false,
                                                             json::error_handler_t::replace);
}

Result<std::string> EncodeChunk(const gateway::Query& query, size_t index) {
  const Limited rows(query);
  if (index >= rows.pages.size()) return NoSuchChunk(index);
  return EncodePages(rows, index, index + 1);
}

}  // namespace helios::protocol::databricks

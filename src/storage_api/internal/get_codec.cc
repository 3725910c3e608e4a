#include "storage_api/internal/get_codec.h"

#include <algorithm>
#include <utility>

#include "storage_api/internal/chunk_codec.h"
#include "storage_api/internal/layout_codec.h"
#include "storage_api/internal/value_codec.h"
#include "storage_api/outside_values.h"
#include "storage_api/scan_columns.h"

namespace helios::hidb {
namespace {

// The own writes to these rows, and to what they have outside.
void EncodeOwnWrites(const GetRequest& request, messages::View* out) {
  const SpaceId outside = OutsideSpace(request.table->space);
  std::vector<KeyRange> rows;
  std::vector<KeyRange> values;
  if (request.view.writes != nullptr) {
    const auto only = [](std::string key) {
      std::string end = key + '\0';
      return KeyRange{std::move(key), std::move(end)};
    };
    const bool has_outside = request.view.writes->Capture().buffer->HasWrites(outside);
    for (const std::string& key : request.row_keys) {
      rows.push_back(only(key));
      if (!has_outside) continue;
      for (const uint32_t position : request.columns) {
        if (position == kWriterColumn) continue;
        values.push_back(only(OutsideKey(request.table->columns[position].id, key)));
      }
    }
  }
  const WatchedRanges watched[] = {{request.table->space, rows}, {outside, values}};
  EncodeView(request.view, watched, out);
}

}  // namespace

void EncodeGet(const GetRequest& request, messages::GetRequest* out) {
  if (request.view.reads != nullptr) {
    for (const std::string& key : request.row_keys) {
      request.view.reads->AddKey(request.table->space, key);
    }
  }
  EncodeLayout(*request.table, out->mutable_table());
  for (const std::string& key : request.row_keys) out->add_row_keys(key);
  out->mutable_columns()->Add(request.columns.begin(), request.columns.end());
  out->mutable_unread_columns()->Add(request.unread_columns.begin(), request.unread_columns.end());
  EncodeOwnWrites(request, out->mutable_view());
}

Status ReceivedGet::Decode(const messages::GetRequest& from, PeerHoldings& held) {
  HELIOS_TRY(TableLayout table, DecodeLayout(from.table(), /*types=*/nullptr));
  HELIOS_TRY(DecodeColumns(table, from.columns(), from.unread_columns(), &request_.columns,
                           &request_.unread_columns));
  request_.table = std::make_shared<const TableLayout>(std::move(table));
  if (static_cast<size_t>(from.row_keys_size()) > kVectorRowsMax) return Malformed("request");
  request_.row_keys.assign(from.row_keys().begin(), from.row_keys().end());
  HELIOS_TRY(view_.Decode(from.view()));
  HELIOS_TRY(held.CheckView(view_.view().timestamp));
  request_.view = view_.view();
  return Status::Ok();
}

void EncodeFound(const Chunk& rows, const std::vector<bool>& found, messages::FoundRows* out) {
  out->mutable_found()->Add(found.begin(), found.end());
  if (rows.row_count() > 0) ChunkEncoder().Encode(rows, out->mutable_rows());
}

Status DecodeFound(const GetRequest& request, messages::FoundRows* from, Chunk* out,
                   std::vector<bool>* found) {
  if (static_cast<size_t>(from->found_size()) != request.row_keys.size()) {
    return Malformed("answer");
  }
  found->assign(from->found().begin(), from->found().end());
  ScanRequest shape;
  shape.table = request.table;
  shape.columns = request.columns;
  shape.unread_columns = request.unread_columns;
  if (from->rows().row_count() > 0) {
    HELIOS_TRY(ChunkDecoder(shape).Decode(*from->mutable_rows(), out));
  } else {
    *out = Chunk();
    for (const TypeForm& column : ColumnsOf(shape)) {
      out->AddColumn(Vector(column.type, column.physical, /*row_count_max=*/1));
    }
  }
  const auto found_count = static_cast<size_t>(std::ranges::count(*found, true));
  return out->row_count() == found_count ? Status::Ok() : Malformed("answer");
}

}  // namespace helios::hidb

#include "query/engine/foreign/remote_rows.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "common/types/io.h"
#include "common/types/text.h"
#include "query/engine/copy/field_parser.h"

namespace helios::compute {

namespace {

constexpr size_t kRemoteChunkBytes = size_t{2} << 20;

// As the link has set the server's.
TextFormat RemoteFormat(SessionCatalog& catalog) {
  TextFormat format;
  format.lookup = &catalog.Lookup();
  return format;
}

class RemoteStream : public exec::SystemTableStream {
 public:
  RemoteStream(SessionCatalog& catalog, std::shared_ptr<Link> link,
               const sql::plan::ForeignScanNode& node)
      : catalog_(catalog), link_(std::move(link)), node_(node) {}
  ~RemoteStream() override { Close(); }
  RemoteStream(const RemoteStream&) = delete;

  Status Open(std::span<const pgclient::Parameter> parameters) {
    if (node_.fetch_size != 0) {
      HELIOS_TRY(cursor_, link_->OpenCursor(node_.sql, parameters));
      return Status::Ok();
    }
    HELIOS_TRY(rows_, link_->Query(node_.sql, parameters));
    if (node_.changes_rows && node_.types.empty()) counted_rows_ = rows_.affected_count();
    return Status::Ok();
  }

  Status Next(Chunk* out) override {
    *out = Chunk();
    if (counted_rows_ > 0) {
      out->SetRowCount(std::min<uint64_t>(counted_rows_, kVectorRowsMax));
      counted_rows_ -= out->row_count();
      return Status::Ok();
    }
    if (next_ == rows_.row_count() && cursor_.has_value()) {
      HELIOS_TRY(rows_, link_->Fetch(*cursor_, node_.fetch_size));
      next_ = 0;
      if (rows_.row_count() < node_.fetch_size) Close();
    }
    if (next_ == rows_.row_count()) return Status::Ok();
    for (size_t i = 0; i < node_.types.size(); ++i) {
      out->AddColumn(Vector(node_.types[i], node_.physicals[i]));
    }
    return AppendRemoteRows(catalog_, rows_, node_.definition.name, node_.names, &next_, out);
  }

 private:
  void Close() {
    if (cursor_.has_value()) link_->CloseCursor(*cursor_);
    cursor_.reset();
  }

  SessionCatalog& catalog_;
  const std::shared_ptr<Link> link_;  // Shared with the session.
  const sql::plan::ForeignScanNode& node_;
  std::optional<uint64_t> cursor_;  // None: all rows have come.
  pgclient::Rows rows_;
  size_t next_ = 0;
  uint64_t counted_rows_ = 0;  // Changed ones that were not returned, and are still to be given.
};

}  // namespace

Result<std::vector<pgclient::Parameter>> RemoteParameters(SessionCatalog& catalog,
                                                          std::span<const Value> values) {
  const TextFormat format = RemoteFormat(catalog);
  std::vector<pgclient::Parameter> texts(values.size());
  for (size_t i = 0; i < values.size(); ++i) {
    if (values[i].is_null()) continue;
    HELIOS_TRY(texts[i], FormatTextValue(values[i], format));
    // Other dialects have such texts. They would arrive cut off.
    HELIOS_TRY(ValidateUtf8(*texts[i]));
  }
  return texts;
}

Status AppendRemoteRows(SessionCatalog& catalog, const pgclient::Rows& rows,
                        const std::string& table, std::span<const std::string> names, size_t* next,
                        Chunk* out) {
  if (rows.column_count() != std::max<size_t>(out->column_count(), 1)) {
    return Error(ErrorCode::kProtocolViolation)
        .Message("remote query result does not match the foreign table \"{}\"", table);
  }
  const TextFormat format = RemoteFormat(catalog);
  std::vector<FieldParser> parsers;
  parsers.reserve(out->column_count());
  for (const Vector& column : out->columns()) parsers.emplace_back(column.type());
  size_t row = out->row_count();
  for (size_t bytes = 0;
       *next < rows.row_count() && row < kVectorRowsMax && bytes < kRemoteChunkBytes;
       ++*next, ++row) {
    for (size_t i = 0; i < parsers.size(); ++i) {
      if (rows.IsNull(*next, i)) {
        out->column(i).SetNull(row);
        continue;
      }
      const std::string_view text = rows.Text(*next, i);
      bytes += text.size();
      Status status = ValidateUtf8(text);
      if (status.ok()) status = parsers[i].Parse(text, format, &out->column(i), row);
      if (status.ok()) continue;
      status.mutable_info().context =
          fmt::format("column \"{}\" of foreign table \"{}\"", names[i], table);
      return status;
    }
  }
  out->SetRowCount(row);
  return Status::Ok();
}

Result<std::unique_ptr<exec::SystemTableStream>> OpenRemoteRows(
    SessionCatalog& catalog, std::shared_ptr<Link> link, const sql::plan::ForeignScanNode& node,
    std::span<const Value> parameters) {
  HELIOS_TRY(const std::vector<pgclient::Parameter> texts, RemoteParameters(catalog, parameters));
  auto stream = std::make_unique<RemoteStream>(catalog, std::move(link), node);
  HELIOS_TRY(stream->Open(texts));
  return std::unique_ptr<exec::SystemTableStream>(std::move(stream));
}

}  // namespace helios::compute

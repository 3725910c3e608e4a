// COPY's binary format: a signature, flags, and rows of counted fields up to a count of -1.

#include "common/base/codec.h"
#include "query/engine/copy/copy_reader.h"

namespace helios::compute {

namespace {

constexpr std::string_view kSignature("PGCOPY\n\377\r\n\0", 11);
constexpr uint32_t kCriticalFlags = 0xffff0000;

Status BadFormat(std::string_view message) {
  return Error(ErrorCode::kBadCopyFileFormat).Message("{}", message);
}

}  // namespace

// Makes `byte_count` bytes available at `at_`.
Status CopyReader::Need(size_t byte_count) {
  if (byte_count > kRowBytesMax) return BadFormat("invalid field size");
  while (buffer_.size() - at_ < byte_count) {
    scanned_ = at_;
    HELIOS_TRY(const bool more, More());
    if (!more) return BadFormat("unexpected EOF in COPY data");
  }
  return Status::Ok();
}

Status CopyReader::ReadBinaryHeader() {
  Status status = Need(kSignature.size());
  // The client broke off, or is gone: it knows why.
  if (!status.ok() && !status.Is(ErrorCode::kBadCopyFileFormat)) return status;
  if (!status.ok() || std::string_view(buffer_).substr(at_, kSignature.size()) != kSignature) {
    return BadFormat("COPY file signature not recognized");
  }
  at_ += kSignature.size();
  if (!Need(8).ok()) return BadFormat("invalid COPY file header (missing flags)");
  const uint32_t flags = LoadBigEndian<uint32_t>(buffer_.data() + at_);
  const int32_t extension = LoadBigEndian<int32_t>(buffer_.data() + at_ + 4);
  at_ += 8;
  if ((flags & kCriticalFlags) != 0) {
    return BadFormat("unrecognized critical flags in COPY file header");
  }
  if (extension < 0) return BadFormat("invalid COPY file header (missing length)");
  if (!Need(static_cast<size_t>(extension)).ok()) {
    return BadFormat("invalid COPY file header (wrong length)");
  }
  at_ += static_cast<size_t>(extension);
  return Status::Ok();
}

Result<CopyReader::Found> CopyReader::ReadBinaryRow(Chunk* out, size_t row) {
  if (finished_) return Found::kEnd;
  if (at_ == buffer_.size()) {
    if (row > 0 && !source_done_) return Found::kLater;
    // A stream may end without the mark when it ends between rows.
    scanned_ = at_;
    HELIOS_TRY(const bool more, More());
    finished_ = !more;
    if (finished_) return Found::kEnd;
  }
  ++line_;
  HELIOS_TRY(Need(2));
  const int16_t count = LoadBigEndian<int16_t>(buffer_.data() + at_);
  at_ += 2;
  if (count == -1) {
    finished_ = true;
    while (at_ == buffer_.size()) {
      HELIOS_TRY(const bool more, More());
      if (!more) return Found::kEnd;
    }
    return BadFormat("received copy data after EOF marker");
  }
  if (count != static_cast<int64_t>(columns_.size())) {
    return BadFormat(fmt::format("row field count is {}, expected {}", count, columns_.size()));
  }
  batch_.push_back({line_, 0, 0});
  for (const CopyColumn& column : columns_) {
    Status status = ReadBinaryField(column, &out->column(column.target), row);
    if (!status.ok()) return WithColumn(std::move(status), column, nullptr);
  }
  return Found::kLine;
}

Status CopyReader::ReadBinaryField(const CopyColumn& column, Vector* out, size_t row) {
  HELIOS_TRY(Need(4));
  const int32_t size = LoadBigEndian<int32_t>(buffer_.data() + at_);
  at_ += 4;
  if (size == -1) {
    out->SetNull(row);
    return Status::Ok();
  }
  if (size < 0) return BadFormat("invalid field size");
  const auto byte_count = static_cast<size_t>(size);
  HELIOS_TRY(Need(byte_count));
  std::string_view bytes = std::string_view(buffer_).substr(at_, byte_count);
  at_ += byte_count;
  std::string recoded;
  if (!options_.charset->is_utf8()) {
    HELIOS_TRY(RecodeBinary(*options_.charset, Recoding::kDecode, column.type.oid, bytes,
                            format_.lookup, &recoded));
    bytes = recoded;
  }
  return ParseBinary(column.type, bytes, format_, out, row);
}

}  // namespace helios::compute

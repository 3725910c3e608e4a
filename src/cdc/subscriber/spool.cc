#include "cdc/subscriber/spool.h"

#include "common/base/codec.h"

namespace helios::subscriber {

Status Spool::Add(std::string_view message) {
  constexpr size_t kBlockBytes = size_t{256} << 10;
  AppendLengthPrefixed(&block_, message);
  return block_.size() < kBlockBytes ? Status::Ok() : EndPiece();
}

Status Spool::EndPiece() {
  if (block_.empty()) return Status::Ok();
  std::string length;
  AppendLittleEndian<uint64_t>(&length, block_.size());
  HELIOS_TRY(file_->Append(length));
  return file_->Append(std::exchange(block_, {}));
}

Status Spool::Replay(const std::function<Status(const Message&)>& visit) {
  HELIOS_TRY(EndPiece());
  std::string block;
  for (uint64_t offset = 0; offset < file_->size(); offset += block.size()) {
    HELIOS_TRY(file_->Read(offset, sizeof(uint64_t), &block));
    offset += sizeof(uint64_t);
    HELIOS_TRY(file_->Read(offset, LoadLittleEndian<uint64_t>(block.data()), &block));
    for (ByteReader messages(block); !messages.empty();) {
      HELIOS_TRY(const std::string_view bytes, messages.LengthPrefixed());
      HELIOS_TRY(const Message message, DecodeMessage(bytes, /*is_in_piece=*/true));
      if (!aborted_.contains(message.xid)) HELIOS_TRY(visit(message));
    }
  }
  return Status::Ok();
}

}  // namespace helios::subscriber

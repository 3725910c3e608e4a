#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/tds/channel.h"
#include "protocol/tds/internal/scripted_stream.h"
#include "protocol/tds/login_messages.h"
#include "protocol/tds/requests.h"

namespace helios::protocol::tds {
namespace {

void FuzzCalls(std::string_view message) {
  CallReader calls(message);
  while (true) {
    const auto call = calls.Next();
    if (!call.ok() || !call->has_value()) return;
  }
}

// `shape` says how many columns there are, and in which pieces the bytes come.
void FuzzBulkLoad(std::string_view message, uint8_t shape) {
  BulkRows rows(
      [&](std::string* bytes) -> Result<bool> {
        const std::string_view piece = message.substr(0, 1 + shape / 8);
        message.remove_prefix(piece.size());
        bytes->append(piece);
        return !piece.empty();
      },
      shape % 8);
  std::vector<Value> row;
  while (true) {
    const Result<bool> has_row = rows.Next(&row);
    if (!has_row.ok() || !*has_row) return;
  }
}

void FuzzPackets(std::string_view bytes, uint8_t shape) {
  Channel channel(std::make_unique<ScriptedStream>(std::string(bytes), 1 + shape / 2));
  if (shape % 2 == 0) channel.BeginSession(kPacketBytesUsual);
  while (true) {
    const auto read = channel.Read(sys::kNoDeadline);
    if (!read.ok() || read->outcome != sys::ReadOutcome::kBytes) return;
  }
}

void FuzzDecoder(uint8_t decoder, uint8_t shape, std::string_view bytes) {
  switch (decoder % 7) {
    case 0:
      return (void)DecodePrelogin(bytes).ok();
    case 1:
      return (void)DecodeLogin(bytes).ok();
    case 2:
      return (void)DecodeBatch(bytes).ok();
    case 3:
      return (void)DecodeTransactionRequest(bytes).ok();
    case 4:
      return FuzzCalls(bytes);
    case 5:
      return FuzzBulkLoad(bytes, shape);
    default:
      return FuzzPackets(bytes, shape);
  }
}

}  // namespace
}  // namespace helios::protocol::tds

// The first byte picks the decoder; whatever follows must be decoded or refused.
extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  if (size < 2) return 0;
  helios::protocol::tds::FuzzDecoder(data[0], data[1],
                                     {reinterpret_cast<const char*>(data) + 2, size - 2});
  return 0;
}

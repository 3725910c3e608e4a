// All that reads the bytes of Oracle's clients.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/check.h"
#include "protocol/oracle/calls.h"
#include "protocol/oracle/handshake.h"
#include "protocol/oracle/lobs.h"
#include "protocol/oracle/packets.h"
#include "protocol/oracle/values.h"

namespace helios::protocol::oracle {
namespace {

size_t CountPackets(std::string_view bytes, size_t piece_bytes) {
  PacketReader reader;
  size_t count = 0;
  for (size_t at = 0; at < bytes.size(); at += piece_bytes) {
    reader.Feed(bytes.substr(at, piece_bytes));
    while (true) {
      const auto packet = reader.Take();
      if (!packet.ok()) return count;
      if (!packet->has_value()) break;
      if (const auto connect = DecodeConnect((*packet)->body); connect.ok()) {
        FindInDescriptor(connect->descriptor, "SID");
      }
      reader.NoteAccepted();
      ++count;
    }
  }
  return count;
}

// What can be read can be written, or is refused.
void DecodeAndEncode(const WireFormat& format, std::string_view bytes) {
  const Result<Value> value = DecodeValue(format, bytes);
  if (!value.ok() || value->is_null()) return;
  std::string again;
  (void)EncodeValue(format, value->ToConstant(), 0, {}, &again).ok();
}

void DecodeExecution(Reader& reader, ClientForm form) {
  const StatementCall call = DecodeStatementCall(Function::kExecute, reader, form);
  if (!reader.ok()) return;
  const std::vector<bool> is_sent(call.binds.size(), true);
  const BindRows rows =
      BindRows::Decode(reader, call.binds, is_sent, call.commits, call.execution_count);
  for (size_t i = 0; reader.ok() && i < call.binds.size(); ++i) {
    DecodeAndEncode(call.binds[i], rows.At(call.execution_count - 1, i));
  }
}

void UseLobs(Reader& reader) {
  Lobs lobs(size_t{1} << 16);
  std::string out;
  for (LobCall call = DecodeLobCall(reader); reader.ok(); call = DecodeLobCall(reader)) {
    (void)lobs.Answer(call, &out).ok();
    (void)lobs.ValueOf(call.locator).ok();
    (void)lobs.AppendValue({.type = WireType::kBlob}, call.data, call.locator, &out).ok();
    out.clear();
  }
}

void DecodeAll(const std::string& bytes) {
  HELIOS_CHECK(CountPackets(bytes, std::max<size_t>(bytes.size(), 1)) == CountPackets(bytes, 7));
  FindTimeZone(bytes);
  Reader reader(bytes);
  const uint8_t choice = reader.Byte();
  const ClientForm form{.counts_texts = choice < 128};
  std::string out;
  switch (choice % 10) {
    case 0:
      return AnswerNetworkServices(reader, &out);
    case 1:
      return AnswerProtocol(reader, &out);
    case 2:
      return (void)AnswerDataTypes(reader, &out);
    case 3:
      return (void)DecodeLoginCall(reader, form).FindHex("a");
    case 4:
      return DecodeExecution(reader, form);
    case 5:
      return UseLobs(reader);
    case 6:
      return (void)DecodeCursorIds(reader);
    case 7:
      return (void)DecodeTags(reader, form);
    case 8:
      return (void)DecodeStatementCall(Function::kDescribeObject, reader, form);
    default:
      const WireFormat format{.type = static_cast<WireType>(reader.Byte()),
                              .is_national = choice > 127};
      if (BindTypeOf(format.type).valid()) DecodeAndEncode(format, reader.Bytes());
  }
}

}  // namespace
}  // namespace helios::protocol::oracle

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  helios::protocol::oracle::DecodeAll({reinterpret_cast<const char*>(data), size});
  return 0;
}

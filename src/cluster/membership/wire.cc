#include "cluster/membership/wire.h"

#include "cluster/membership/timing.h"
#include "common/base/codec.h"
#include "common/sys/clock.h"

namespace helios::cluster {
namespace {

constexpr int64_t kAnswerTimeoutUs = 5 * sys::kMicrosPerSecond;

Result<std::string> TakeText(ByteReader* reader) {
  HELIOS_TRY(const std::string_view text, reader->LengthPrefixed());
  return std::string(text);
}

}  // namespace

std::string Encode(const Handshake& handshake) {
  std::string bytes;
  AppendLengthPrefixed(&bytes, handshake.group);
  AppendVarint(&bytes, handshake.from);
  AppendVarint(&bytes, handshake.to);
  AppendLengthPrefixed(&bytes, handshake.instance);
  AppendLengthPrefixed(&bytes, handshake.membership);
  return bytes;
}

Result<Handshake> DecodeHandshake(std::string_view bytes) {
  ByteReader reader(bytes);
  Handshake handshake;
  HELIOS_TRY(handshake.group, TakeText(&reader));
  HELIOS_TRY(handshake.from, reader.Varint());
  HELIOS_TRY(handshake.to, reader.Varint());
  HELIOS_TRY(handshake.instance, TakeText(&reader));
  HELIOS_TRY(handshake.membership, TakeText(&reader));
  return handshake;
}

std::string Encode(const BootstrapView& view) {
  std::string bytes;
  AppendVarint(&bytes, view.members.size());
  for (const std::string& member : view.members) AppendLengthPrefixed(&bytes, member);
  AppendLengthPrefixed(&bytes, view.witness);
  AppendLengthPrefixed(&bytes, view.self);
  AppendLengthPrefixed(&bytes, view.group);
  AppendVarint(&bytes, view.log_end);
  bytes.push_back(view.has_data ? 1 : 0);
  return bytes;
}

Result<BootstrapView> DecodeView(std::string_view bytes) {
  ByteReader reader(bytes);
  BootstrapView view;
  HELIOS_TRY(const uint64_t count, reader.Varint());
  for (uint64_t index = 0; index < count; ++index) {
    HELIOS_TRY(std::string member, TakeText(&reader));
    view.members.push_back(std::move(member));
  }
  HELIOS_TRY(view.witness, TakeText(&reader));
  HELIOS_TRY(view.self, TakeText(&reader));
  HELIOS_TRY(view.group, TakeText(&reader));
  HELIOS_TRY(view.log_end, reader.Varint());
  HELIOS_TRY(const uint8_t has_data, reader.LittleEndian<uint8_t>());
  view.has_data = has_data != 0;
  return view;
}

std::string Encode(const raft::Message& message) {
  std::string bytes;
  bytes.reserve(message.bytes.size() + 9);
  bytes.push_back(static_cast<char>(message.kind));
  AppendLittleEndian<uint64_t>(&bytes, message.last_entry);
  bytes.append(message.bytes);
  return bytes;
}

Result<raft::Message> DecodeMessage(std::string_view bytes) {
  ByteReader reader(bytes);
  raft::Message message;
  HELIOS_TRY(const uint8_t kind, reader.LittleEndian<uint8_t>());
  if (kind > static_cast<uint8_t>(raft::MessageKind::kNote)) {
    return Error(ErrorCode::kProtocolViolation).Message("a message between members is damaged");
  }
  message.kind = static_cast<raft::MessageKind>(kind);
  HELIOS_TRY(message.last_entry, reader.LittleEndian<uint64_t>());
  message.bytes = reader.rest();
  return message;
}

void Refuse(rpc::Channel& channel, const Status& reason) {
  const ErrorInfo& info = reason.info();
  // Whether the caller may ask again.
  std::string body(1, reason.Is(ErrorCode::kConfigFileError) ? '\0' : '\1');
  AppendLengthPrefixed(&body, info.message);
  AppendLengthPrefixed(&body, info.hint);
  Answer(channel, FrameKind::kRefused, body);
}

// A caller that gets no answer asks again.
void Answer(rpc::Channel& channel, FrameKind kind, std::string_view body) {
  (void)channel.Write(static_cast<uint8_t>(kind), body, DeadlineAfter(kAnswerTimeoutUs)).ok();
}

Result<rpc::Frame> Ask(rpc::Channel& channel, FrameKind kind, std::string_view body,
                       int64_t deadline_us) {
  HELIOS_TRY(channel.Write(static_cast<uint8_t>(kind), body, deadline_us));
  HELIOS_TRY(rpc::Frame answer, channel.Read(deadline_us));
  if (answer.kind != static_cast<uint8_t>(FrameKind::kRefused)) return answer;
  ByteReader reader(answer.body);
  HELIOS_TRY(const auto is_passing, reader.LittleEndian<uint8_t>());
  HELIOS_TRY(const std::string message, TakeText(&reader));
  HELIOS_TRY(const std::string hint, TakeText(&reader));
  return Error(is_passing != 0 ? ErrorCode::kConnectionFailure : ErrorCode::kConfigFileError)
      .Message("{}", message)
      .Hint("{}", hint);
}

}  // namespace helios::cluster

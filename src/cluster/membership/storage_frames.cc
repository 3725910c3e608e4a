#include "cluster/membership/storage_frames.h"

#include <algorithm>
#include <utility>

#include "cluster/membership/timing.h"
#include "common/base/codec.h"
#include "common/sys/clock.h"

namespace helios::cluster {
namespace {

// Long messages are read and checked while the rest is on its way.
constexpr size_t kPartBytes = size_t{4} << 20;
// Protocol buffers hold no more.
constexpr size_t kMessageBytesMax = size_t{1} << 31;
constexpr int64_t kPartTimeoutUs = 10 * sys::kMicrosPerSecond;

Result<std::string> TakeText(ByteReader* reader) {
  HELIOS_TRY(const std::string_view text, reader->LengthPrefixed());
  return std::string(text);
}

Result<uint32_t> TakeGroup(ByteReader* reader) {
  HELIOS_TRY(const uint64_t group, reader->Varint());
  return static_cast<uint32_t>(group);
}

void AppendTexts(std::string* bytes, const std::vector<std::string>& texts) {
  AppendVarint(bytes, texts.size());
  for (const std::string& text : texts) AppendLengthPrefixed(bytes, text);
}

Result<std::vector<std::string>> TakeTexts(ByteReader* reader) {
  HELIOS_TRY(const uint64_t count, reader->Varint());
  std::vector<std::string> texts;
  for (uint64_t index = 0; index < count; ++index) {
    HELIOS_TRY(std::string text, TakeText(reader));
    texts.push_back(std::move(text));
  }
  return texts;
}

}  // namespace

std::string Encode(const StorageGreeting& greeting) {
  std::string bytes;
  AppendLengthPrefixed(&bytes, greeting.cluster);
  AppendVarint(&bytes, greeting.group);
  AppendLengthPrefixed(&bytes, greeting.sender);
  AppendVarint(&bytes, static_cast<uint64_t>(greeting.lease));
  if (greeting.wants_follower) AppendVarint(&bytes, 1);
  return bytes;
}

Result<StorageGreeting> DecodeStorageGreeting(std::string_view bytes) {
  ByteReader reader(bytes);
  StorageGreeting greeting;
  HELIOS_TRY(greeting.cluster, TakeText(&reader));
  HELIOS_TRY(greeting.group, TakeGroup(&reader));
  HELIOS_TRY(greeting.sender, TakeText(&reader));
  // Servers of earlier releases have nothing more to say.
  if (reader.empty()) return greeting;
  HELIOS_TRY(const uint64_t lease, reader.Varint());
  if (lease > static_cast<uint64_t>(Lease::kGoesOn)) {
    return Error(ErrorCode::kProtocolViolation).Message("a greeting has an unknown kind of lease");
  }
  greeting.lease = static_cast<Lease>(lease);
  if (reader.empty()) return greeting;
  HELIOS_TRY(const uint64_t wants_follower, reader.Varint());
  greeting.wants_follower = wants_follower != 0;
  return greeting;
}

std::string Encode(const ClusterQuestion& question) {
  std::string bytes;
  AppendLengthPrefixed(&bytes, question.cluster);
  AppendVarint(&bytes, question.group);
  AppendLengthPrefixed(&bytes, question.data);
  AppendTexts(&bytes, question.members);
  AppendLengthPrefixed(&bytes, question.lost);
  return bytes;
}

Result<ClusterQuestion> DecodeClusterQuestion(std::string_view bytes) {
  ByteReader reader(bytes);
  ClusterQuestion question;
  HELIOS_TRY(question.cluster, TakeText(&reader));
  HELIOS_TRY(question.group, TakeGroup(&reader));
  HELIOS_TRY(question.data, TakeText(&reader));
  HELIOS_TRY(question.members, TakeTexts(&reader));
  // Servers of earlier releases have nothing more to say.
  if (!reader.empty()) {
    HELIOS_TRY(question.lost, TakeText(&reader));
  }
  return question;
}

std::string Encode(const ClusterAnswer& answer) {
  std::string bytes;
  AppendLengthPrefixed(&bytes, answer.cluster);
  AppendVarint(&bytes, answer.groups.size());
  for (const auto& [group, addresses] : answer.groups) {
    AppendVarint(&bytes, group);
    AppendTexts(&bytes, addresses);
  }
  return bytes;
}

Result<ClusterAnswer> DecodeClusterAnswer(std::string_view bytes) {
  ByteReader reader(bytes);
  ClusterAnswer answer;
  HELIOS_TRY(answer.cluster, TakeText(&reader));
  HELIOS_TRY(const uint64_t count, reader.Varint());
  for (uint64_t index = 0; index < count; ++index) {
    HELIOS_TRY(const uint32_t group, TakeGroup(&reader));
    HELIOS_TRY(answer.groups[group], TakeTexts(&reader));
  }
  return answer;
}

Status WriteMessage(rpc::Channel& channel, FrameKind kind, std::string_view message,
                    int64_t deadline_us) {
  while (message.size() > kPartBytes) {
    HELIOS_TRY(channel.Write(static_cast<uint8_t>(FrameKind::kStoragePart),
                             message.substr(0, kPartBytes), deadline_us));
    message.remove_prefix(kPartBytes);
  }
  return channel.Write(static_cast<uint8_t>(kind), message, deadline_us);
}

Result<rpc::Frame> ReadMessage(rpc::Channel& channel, int64_t deadline_us) {
  HELIOS_TRY(rpc::Frame frame, channel.Read(deadline_us));
  if (frame.kind != static_cast<uint8_t>(FrameKind::kStoragePart)) return frame;
  std::string message = std::move(frame.body);
  while (true) {
    HELIOS_TRY(frame, channel.Read(DeadlineAfter(kPartTimeoutUs)));
    if (message.size() + frame.body.size() > kMessageBytesMax) {
      return Error(ErrorCode::kProtocolViolation).Message("a message to storage is too long");
    }
    message += frame.body;
    if (frame.kind != static_cast<uint8_t>(FrameKind::kStoragePart)) break;
  }
  frame.body = std::move(message);
  return frame;
}

}  // namespace helios::cluster

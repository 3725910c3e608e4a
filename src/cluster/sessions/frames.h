// The frames between the coordinator and its members (docs/formats/session-coordinator.md).
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "cluster/sessions/codec.h"
#include "common/base/status.h"
#include "common/rpc/channel.h"

namespace helios::sessions {

// Of a compute node, for as long as it is a member. The coordinator's own server has 0.
using ServerNumber = uint32_t;
inline constexpr ServerNumber kServerNumberMax = 511;

// So long after a member's last heartbeat the coordinator gives away what the member held.
inline constexpr int64_t kLeaseUs = 3'000'000;
// So long a member looks for the next coordinator.
inline constexpr int64_t kRejoinUs = 10'000'000;
// Of a call, a question or an answer.
inline constexpr size_t kMessageBytesMax = size_t{200} << 20;
inline constexpr uint32_t kVersion = 1;

// They share their numbers with the other frames between servers.
enum class FrameKind : uint8_t {
  kRedirect = 12,   // The receiver of a greeting does not lead: the leader's address, or nothing.
  kGreeting = 45,   // The first frame of each connection. Answer: kAnswer with a Welcome.
  kAnswer = 46,     // An Answer.
  kHeartbeat = 47,  // A Heartbeat. Answer: an empty kHeartbeat.
  kGoodbye = 48,    // The member has no sessions any more, and leaves.
  kCall = 49,       // A Call. Answer: kAnswer.
  kQuestions = 50,  // From the coordinator: a list of texts. Answer: a kAnswer for each.
};

// What a connection is for.
enum Line : uint8_t { kLeaseLine = 0, kQuestionLine = 1, kCallLine = 2 };

struct Welcome {
  ServerNumber server = 0;
  uint64_t token = 0;  // Random. Tells the member from an earlier one with its number.
};
auto Fields(Is<Welcome> auto& it) { return std::tie(it.server, it.token); }

struct Greeting {
  uint32_t version = kVersion;
  uint8_t line = kLeaseLine;
  Welcome member;  // On the line of the lease: the name that it had before, or zeros.
};
auto Fields(Is<Greeting> auto& it) { return std::tie(it.version, it.line, it.member); }

struct Heartbeat {
  std::vector<uint64_t> canceled;  // Numbers of calls that should end.
};
auto Fields(Is<Heartbeat> auto& it) { return std::tie(it.canceled); }

struct Call {
  uint64_t number = 0;
  std::string request;
};
auto Fields(Is<Call> auto& it) { return std::tie(it.number, it.request); }

struct Answer {
  Status status;
  std::string body;
};
auto Fields(Is<Answer> auto& it) { return std::tie(it.status, it.body); }

// 54000 for more than kMessageBytesMax.
Status CheckSize(size_t message_bytes);
// 57P01: what the sessions of a member end with when it has lost the coordinator.
Status Lost();
Answer AnswerOf(Result<std::string> result);
Result<std::string> ResultOf(Answer answer);

Status Write(rpc::Channel& channel, FrameKind kind, std::string_view body, int64_t deadline_us);
// 08P01 when the frame is of another kind.
Result<std::string> ReadBody(rpc::Channel& channel, FrameKind kind, int64_t deadline_us);
template <typename T>
Result<T> Read(rpc::Channel& channel, FrameKind kind, int64_t deadline_us) {
  HELIOS_TRY(const std::string body, ReadBody(channel, kind, deadline_us));
  return Decode<T>(body);
}

// On the monotonic clock.
int64_t NowUs();

}  // namespace helios::sessions

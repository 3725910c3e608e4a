#include "cluster/membership/leader_client.h"

#include <deque>
#include <set>

#include "cluster/membership/timing.h"
#include "cluster/placement/codec.h"
#include "common/sys/clock.h"

namespace helios::cluster {
namespace {

constexpr int64_t kAnswerTimeoutUs = 2 * sys::kMicrosPerSecond;
constexpr int64_t kConnectTimeoutUs = sys::kMicrosPerSecond;

}  // namespace

Result<placement::Orders> LeaderClient::Report(const placement::MachineReport& report) {
  HELIOS_TRY(const std::string answer,
             AskLeader(FrameKind::kMachineReport, placement::Encode(report)));
  return placement::Decode<placement::Orders>(answer);
}

Result<placement::Overview> LeaderClient::Send(const placement::Command& command) {
  HELIOS_TRY(const std::string answer,
             AskLeader(FrameKind::kClusterCommand, placement::Encode(command)));
  return placement::Decode<placement::Overview>(answer);
}

Result<std::string> LeaderClient::AskLeader(FrameKind kind, std::string_view body) {
  Status problem = Error(ErrorCode::kConnectionFailure).Message("the metadata group has no leader");
  std::deque<std::string> candidates(servers_.begin(), servers_.end());
  std::set<std::string> asked;
  while (channel_ != nullptr || !candidates.empty()) {
    std::unique_ptr<rpc::Channel> channel = std::move(channel_);
    if (channel == nullptr) {
      const std::string address = std::move(candidates.front());
      candidates.pop_front();
      if (!asked.insert(address).second) continue;
      auto connected = rpc::Channel::Connect(address, tls_, DeadlineAfter(kConnectTimeoutUs));
      if (!connected.ok()) {
        problem = connected.status();
        continue;
      }
      channel = std::move(connected).value();
    }
    Result<rpc::Frame> answer = Ask(*channel, kind, body, DeadlineAfter(kAnswerTimeoutUs));
    if (answer.status().Is(ErrorCode::kConfigFileError)) return answer.status();
    if (!answer.ok()) {
      problem = answer.status();
    } else if (answer->kind != static_cast<uint8_t>(FrameKind::kRedirect)) {
      channel_ = std::move(channel);
      return std::move(answer->body);
    } else if (!answer->body.empty()) {
      candidates.push_front(std::move(answer->body));
    }
  }
  return problem;
}

}  // namespace helios::cluster

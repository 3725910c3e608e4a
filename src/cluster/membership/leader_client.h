#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cluster/membership/wire.h"
#include "cluster/placement/messages.h"
#include "common/base/status.h"
#include "common/rpc/channel.h"
#include "common/sys/tls.h"

namespace helios::cluster {

// Talks to the coordinator, at whichever server leads group 0. It keeps its connection.
//
// Errors: F0000 when it is no use to ask again, others when nobody answers now.
//
// Thread safety: none.
class LeaderClient {
 public:
  // `servers` are those of group 0. `tls` outlives the client; null: in clear.
  LeaderClient(std::vector<std::string> servers, const sys::TlsContext* tls)
      : servers_(std::move(servers)), tls_(tls) {}

  Result<placement::Orders> Report(const placement::MachineReport& report);
  Result<placement::Overview> Send(const placement::Command& command);

 private:
  Result<std::string> AskLeader(FrameKind kind, std::string_view body);

  const std::vector<std::string> servers_;
  const sys::TlsContext* const tls_;
  std::unique_ptr<rpc::Channel> channel_;  // Null: the leader has to be found.
};

}  // namespace helios::cluster

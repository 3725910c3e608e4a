#pragma once

#include <atomic>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/membership/membership.h"
#include "cluster/membership/wire.h"
#include "common/base/status.h"
#include "common/rpc/channel.h"
#include "common/sys/mutex.h"
#include "common/sys/tls.h"

namespace helios::cluster {

// Forms a new group from the servers that --group-members lists, at their first start:
//
// 1. Each server asks all others for their view of the new group, until all have answered.
// 2. If the views agree, all servers know the founder. It is the server that has data. If there is
//    none, it is the first one that is no witness.
// 3. The founder draws the name of the group, and sends each server its membership.
//
// A server whose directory is empty cannot get into a group that has begun to write its log. It may
// be an old member that lost its disk, and with it the votes that it has cast. It has to join as a
// new member (joining.h).
//
// Thread safety: all calls, from any thread.
class Bootstrap {
 public:
  // `own` is this server's view, without the name of a group.
  Bootstrap(BootstrapView own, std::string directory, const sys::TlsContext* tls);

  // Returns when this server belongs to the group. The membership is stored in the directory then.
  // F0000: the servers disagree, or the group exists already. 57P01: `stop` has turned true.
  Result<Membership> Run(const std::atomic<bool>& stop);

  // Answers the frames kBootstrapView and kBootstrapped of another server.
  void Serve(const rpc::Frame& question, rpc::Channel& channel);

 private:
  // F0000 when another server was started for another group.
  Status CheckView(const BootstrapView& other) const;
  // Whether this server is the founder. Requires: all others have answered.
  bool IsFounder(const std::vector<BootstrapView>& others) const;
  // The views of all others; fewer, if one of them does not answer yet.
  Result<std::vector<BootstrapView>> AskAll();
  // Logs which server the group waits for, and why, once for each reason.
  void LogMissing(const std::string& address, const Status& reason);
  // None: this server is not the founder, or another one has not answered.
  Result<std::optional<Membership>> TryToFound();
  Result<std::optional<Membership>> FoundGroup(const std::vector<BootstrapView>& others);
  Result<std::optional<Membership>> TellAll(const std::vector<BootstrapView>& others);
  Membership MembershipFor(std::string_view group, std::string_view self, bool has_data) const;

  const BootstrapView own_;
  const std::string directory_;
  const sys::TlsContext* const tls_;
  std::string missing_;  // What LogMissing has logged last. Of the thread in Run.
  // The same in each attempt: a server that has not answered one may still take its name.
  std::string drawn_name_;
  sys::Mutex mutex_;
  // Names no group until this server belongs to one.
  Membership membership_ HELIOS_GUARDED_BY(mutex_);
};

}  // namespace helios::cluster

#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "cluster/membership/bootstrap.h"
#include "cluster/membership/group_options.h"
#include "cluster/membership/host.h"
#include "cluster/membership/membership.h"
#include "cluster/membership/transport.h"
#include "cluster/placement/messages.h"
#include "cluster/raft/member.h"
#include "common/base/status.h"
#include "common/rpc/acceptor.h"
#include "common/sys/mutex.h"
#include "common/sys/thread.h"
#include "common/sys/tls.h"
#include "storage/node/data_store.h"
#include "storage/node/replica.h"
#include "storage_api/replication.h"

namespace helios::cluster {

// A member counts as alive for so long after its last message.
inline constexpr int64_t kPeerTimeoutUs = 1'500'000;

// This server as a member of a group. It runs a raft::Member and connects it with the others. For
// each role that the consensus gives to this server, it has the host open an engine.
//
// Thread safety: all calls, from any thread.
class GroupNode {
 public:
  // Returns when the server belongs to its group, which may have no leader yet. `host` outlives the
  // node. F0000: directory, configuration and the other members contradict each other. 57P01:
  // `stop` has turned true.
  static Result<std::unique_ptr<GroupNode>> Open(const GroupOptions& options, Host& host,
                                                 const std::atomic<bool>& stop);
  // Hands the lead over first, if this member has it and another one can take it.
  ~GroupNode();

  bool is_witness() const { return is_witness_; }
  // JSON fields for /health, as in ,"role":"leader".
  std::string HealthFields() const;
  // Why this server takes no writes; empty: it does.
  std::string WriteObstacle() const;

  // --- of a member on a machine (group_steering.cc). Members are named by their machines.
  // Fills in what the group knows. Calls come one at a time.
  void Report(placement::CopyReport* report);
  // As raft::MemberStatus counts them, since the data were opened.
  struct Proposals {
    uint64_t count = 0;
    uint64_t us = 0;
  };
  Proposals proposals() const;
  // At the leader: takes the next step so that `add` votes and `remove` is no member. Either may be
  // empty. True: the next step is to hand the lead over. Calls come one at a time.
  Result<bool> Steer(const std::string& add, const std::string& remove);
  // Whether this member leads, and another one could at once.
  bool HasSuccessor() const;
  // True: this member leads no more. `successor` may be empty.
  bool HandOver(const std::string& successor);

 private:
  // The data, and what replicates them. All of it is opened anew when a copy replaces the data.
  struct Replication {
    std::unique_ptr<storage::DataStore> data;
    std::unique_ptr<storage::Replica> replica;  // Null on a witness.
    std::unique_ptr<raft::Member> member;
  };
  // The process of another member that is connected, or was until a moment ago.
  struct PeerProcess {
    std::string instance;
    int64_t heard_us = 0;
    int channel_count = 0;
  };

  GroupNode(const GroupOptions& options, Host& host);
  Status Start(const std::atomic<bool>& stop);
  Status Listen();
  std::string AddressOn(const std::string& machine) const;
  Status BootstrapGroup(const std::atomic<bool>& stop);
  Status OpenReplication();
  Status BeginLog(kv::KvStore& store) const;
  std::shared_ptr<Replication> replication() const;
  Membership membership() const;
  bool IsMember(raft::MemberId id) const;
  // Stores a membership that is newer than the present one, and sends it to the others. F0000: this
  // server is no longer a member.
  Status AdoptMembership(Membership membership);

  void ServeChannel(rpc::Channel& channel);
  void ServeMessages(const Handshake& handshake, rpc::Channel& channel);
  void ReceiveMessages(const Handshake& handshake, rpc::Channel& channel);
  Status Admit(const Handshake& handshake);
  void ServeCopy(const rpc::Frame& request, rpc::Channel& channel);
  bool RedirectToLeader(rpc::Channel& channel) const;
  void ServeJoin(const rpc::Frame& question, rpc::Channel& channel);
  Result<rpc::Frame> AnswerJoin(const rpc::Frame& question, raft::Member& member);
  Result<rpc::Frame> AddMember(const std::string& address, bool is_witness, raft::Member& member);
  Status AddVoter(const std::string& joined, const std::string& replaced, raft::Member& member);

  void Run();
  // Has Run look at the member's status, and copy the data of `copy_from` (0: of nobody).
  void Wake(raft::MemberId copy_from);
  void ChangeRole(const raft::MemberStatus& status);
  void AskForMembership(const raft::MemberStatus& status);
  void CloseEngine(const Status& reason);
  void CopyData(raft::MemberId leader);
  void CloseReplication();
  hidb::ReplicationState Describe() const;
  void AddMetrics();

  const GroupOptions options_;
  Host& host_;
  const std::string instance_;
  // Set before other threads need them.
  std::unique_ptr<sys::TlsContext> tls_;  // Null: no encryption.
  std::string self_;                      // This server's address.
  std::atomic<bool> is_witness_{false};

  // Locked in this order: copy_mutex_ or change_mutex_, membership_mutex_, mutex_.
  sys::Mutex change_mutex_;  // Held while the next membership is made from the present one.
  sys::Mutex copy_mutex_;    // Held while a copy is sent.
  mutable sys::Mutex membership_mutex_;
  Membership membership_ HELIOS_GUARDED_BY(membership_mutex_);
  mutable sys::Mutex mutex_;
  sys::CondVar changed_;
  std::shared_ptr<Replication> replication_ HELIOS_GUARDED_BY(mutex_);
  // Null unless a new group is being formed.
  std::shared_ptr<Bootstrap> bootstrap_ HELIOS_GUARDED_BY(mutex_);
  std::map<raft::MemberId, PeerProcess> peer_processes_ HELIOS_GUARDED_BY(mutex_);
  // The leader whose data this member needs; 0: it needs none.
  raft::MemberId copy_from_ HELIOS_GUARDED_BY(mutex_) = 0;
  // Heard from another member, and to be adopted; without a group: there is none.
  Membership newer_membership_ HELIOS_GUARDED_BY(mutex_);
  // For the receiver of a copy; 0: for none.
  int64_t log_is_kept_until_us_ HELIOS_GUARDED_BY(mutex_) = 0;
  bool has_event_ HELIOS_GUARDED_BY(mutex_) = false;  // Run has something to look at.
  bool is_stopping_ HELIOS_GUARDED_BY(mutex_) = false;

  // Clients may still get a follower's engine, though the member may have been elected meanwhile.
  std::atomic<bool> has_follower_engine_{false};

  // --- of the thread in Run
  bool has_engine_ = false;
  bool leads_ = false;  // The engine's role, and the term in which it has begun.
  uint64_t term_ = 0;
  std::string last_problem_;  // Why no engine could be opened. Each reason is logged once.
  int64_t next_broadcast_us_ = 0;
  int64_t started_us_ = 0;

  // The end of the log at the last Report, and at the last Steer: who has that has caught up.
  uint64_t reported_end_ = 0;
  uint64_t steered_end_ = 0;

  std::unique_ptr<Transport> transport_;
  std::unique_ptr<rpc::Acceptor> acceptor_;  // Null on a machine.
  sys::Thread thread_;
};

}  // namespace helios::cluster

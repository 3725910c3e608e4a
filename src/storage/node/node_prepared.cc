// Transactions between the two phases of their commit.
#include "storage/node/internal/commit_validator.h"
#include "storage/node/internal/leader_switchover.h"
#include "storage/node/internal/outcomes.h"
#include "storage/node/internal/prepared_registry.h"
#include "storage/node/internal/staged_registry.h"
#include "storage/node/internal/staging.h"
#include "storage/node/node.h"
#include "storage/txn/snapshot_registry.h"

namespace helios::storage {

hidb::PreparedTransactions& Node::prepared() { return *prepared_; }

// With the validator, which learns of them before anybody reads.
void Node::MakePrepared() {
  switchover_ = std::make_unique<LeaderSwitchover>(LeaderSwitchover::Environment{
      *store_, *log_, *locks_, *staged_, *outcomes_, is_data_group()});
  validator_ = std::make_unique<CommitValidator>([this] { return OldestSnapshot(); });
  prepared_ = std::make_unique<PreparedRegistry>(PreparedRegistry::Environment{
      .store = *store_,
      .log = *log_,
      .locks = *locks_,
      .staged = *staged_,
      .outcomes = *outcomes_,
      .decisions = *decisions_,
      .validator = *validator_,
      .clock = clock_,
      .is_follower = options_.is_follower,
      .stage = [this](TxnId txn,
                      hidb::WriteSet* writes) { return staging_->StageCommands(txn, writes); },
      .commit =
          [this](const hidb::CommitRequest& request, Timestamp timestamp) {
            return timestamp == 0 ? CommitHere(request).status() : CommitBranch(request, timestamp);
          },
      .finish = [this](TxnId txn) { return FinishUnwritten(txn); }});
}

}  // namespace helios::storage

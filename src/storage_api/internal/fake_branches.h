// For tests: the calls of FakeStorage about transactions over several groups.
#pragma once

#include <fmt/core.h>
#include <fmt/ranges.h>

#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "storage_api/groups.h"
#include "storage_api/internal/call_text.h"

namespace helios::hidb {

// Thread safety: that of `note`, which gets each call as text, and says what it returns.
class FakeBranches final : public GroupTransactions {
 public:
  explicit FakeBranches(std::function<Status(std::string call)> note) : note_(std::move(note)) {}

  Result<TimestampBlock> DrawTimestamps(const TimestampRequest& request) override {
    HELIOS_TRY(Note("draw {} {} {}", request.count, request.group, request.commits.size()));
    return TimestampBlock{26, 27, request.commits};
  }
  Result<LeaderState> AskLeader() override {
    HELIOS_TRY(Note("ask leader"));
    return LeaderState{TxnId(31), true};
  }
  Result<CatalogNews> ReadCatalog(uint64_t known_version) override {
    HELIOS_TRY(Note("read catalog {}", known_version));
    return CatalogNews{known_version + 1, false, {{32, {{"put", "value"}, {"removed", {}}}}}};
  }
  Result<std::string> RegisterData(const DataName& data) override {
    HELIOS_TRY(Note("register {} {} {}", data.group, data.name, data.lost));
    return std::string("known");
  }
  Status Join(TxnId txn, uint64_t owner) override { return Note("join {} {}", txn.value(), owner); }
  Status EndBefore(TxnId first) override { return Note("end before {}", first.value()); }
  void FailWait(TxnId txn) override { (void)Note("fail wait {}", txn.value()).ok(); }
  Status Prepare(const BranchRequest& request) override {
    return Note("branch {} {} {} [{}] {} {}", request.txn.value(), request.decider,
                fmt::join(request.branches, ","),
                request.writes == nullptr ? "none" : CallText(*request.writes),
                fmt::join(request.dropped_spaces, ","), request.dropped_columns.size());
  }
  Result<Timestamp> Decide(const CommitRequest& request,
                           const std::vector<GroupId>& branches) override {
    HELIOS_TRY(Note("decide {} [{}] {} {}", request.txn.value(), CallText(*request.writes),
                    fmt::join(request.dropped_spaces, ","), fmt::join(branches, ",")));
    return Timestamp{28};
  }
  Result<Decision> AskOutcome(TxnId txn, Timestamp reader) override {
    HELIOS_TRY(Note("ask outcome {} {}", txn.value(), reader));
    return Decision{Decision::Outcome::kCommitted, 29};
  }
  Status End(TxnId txn, const Decision& decision) override {
    return Note("end {} {} {}", txn.value(), static_cast<int>(decision.outcome),
                decision.timestamp);
  }
  Result<std::vector<InDoubtBranch>> ListBranches() override {
    HELIOS_TRY(Note("list branches"));
    return std::vector<InDoubtBranch>{{TxnId(30), 1, 2, 31}};
  }
  Result<TxnId> OldestBranch() override {
    HELIOS_TRY(Note("oldest branch"));
    return TxnId(30);
  }
  Status CheckSnapshot(Timestamp) override {
    if (keeps_snapshots) return Status::Ok();
    return Error(ErrorCode::kSerializationFailure).Message("the snapshot is lost");
  }

  bool keeps_snapshots = true;  // Those that the server which asks does not hold itself.

 private:
  template <typename... Args>
  Status Note(fmt::format_string<Args...> format, Args&&... args) {
    return note_(fmt::format(format, std::forward<Args>(args)...));
  }

  const std::function<Status(std::string call)> note_;
};

}  // namespace helios::hidb

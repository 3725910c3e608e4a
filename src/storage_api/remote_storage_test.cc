// Calls through messages ask storage for the same, and answer the same, as calls that go straight
// there.

#include "storage_api/remote_storage.h"

#include <gtest/gtest.h>

#include <atomic>
#include <functional>
#include <limits>

#include "storage_api/call_listener.h"
#include "storage_api/index_fill.h"
#include "storage_api/internal/fake_storage.h"
#include "storage_api/local_transport.h"
#include "storage_api/storage_host.h"

namespace helios::hidb {
namespace {

constexpr SpaceId kTable = 1;

ErrorInfo FullError() {
  return {.code = ErrorCode::kUniqueViolation,
          .message = "message \xff",
          .detail = "detail",
          .hint = "hint",
          .context = "context",
          .position = 5,
          .schema = "schema",
          .table = "table",
          .column = "column",
          .datatype = "datatype",
          .constraint = "constraint"};
}

std::string Describe(const Status& status) {
  if (status.ok()) return "ok";
  const ErrorInfo& info = status.info();
  return fmt::format("{}|{}|{}|{}|{}|{}|{}|{}|{}|{}|{}", static_cast<int>(info.code), info.message,
                     info.detail, info.hint, info.context, info.position, info.schema, info.table,
                     info.column, info.datatype, info.constraint);
}

template <typename T, typename Show>
std::string Describe(const Result<T>& result, Show show) {
  return result.ok() ? show(*result) : Describe(result.status());
}

std::string ShowNumber(auto number) { return std::to_string(number); }

// Each call has a name of its own.
class Names final : public CallListener {
 public:
  void OnCall(std::string_view name, int64_t waited_us) override {
    EXPECT_NE(name, "other");
    EXPECT_GE(waited_us, 0);
    ++call_count;
  }
  std::atomic<int> call_count = 0;
};

class RemoteStorageTest : public testing::Test {
 protected:
  RemoteStorageTest() {
    table_->space = kTable;
    table_->columns.push_back({1, {type_oid::kInt4}, PhysicalType::kInt32, std::nullopt});
    index_.space = 2;
    index_.vector.emplace();
    index_.vector->type = type_oid::kVector;
    index_.vector->dimension_count = 3;
    EXPECT_TRUE(writes_.Put(kTable, "k", "one", 1).ok());
    EXPECT_TRUE(writes_.Put(kTable, "other", "x", 1).ok());
    EXPECT_TRUE(writes_.Delete(kTable, "k", 2).ok());
    writes_.AddRowCount(kTable, 5, 2);
    reads_.AddKey(1, "r");
    Connect({});
  }

  void Connect(GroupName name, uint64_t term = 7) {
    remote_.reset();
    StorageHost host(storage_, {.name = name, .term = term, .memory = &memory_});
    std::unique_ptr<StoragePeer> peer = host.Admit();
    peer_ = peer.get();
    remote_ =
        RemoteStorage::Open(std::make_unique<LocalTransport>(std::move(peer)),
                            {.name = name, .listener = &calls_, .run_beside = &RunNothingBeside})
            .value();
  }

  using Call = std::function<std::string(StorageService& storage, TxnId txn)>;
  // Through messages and without them, with success and with an error.
  void ExpectSame(const Call& call) {
    for (const bool fails : {false, true}) {
      storage_.error = Status();
      const TxnId txn = remote_->BeginTransaction(9);
      if (fails) storage_.error = Status(FullError());
      const std::string direct = call(storage_, txn);
      const std::string asked = std::exchange(storage_.asked, "");
      EXPECT_EQ(call(*remote_, txn), direct);
      EXPECT_EQ(storage_.asked, asked);
      storage_.error = Status();
      remote_->Abort(txn);
    }
  }

  FakeStorage storage_;
  Names calls_;
  MemoryTracker memory_{"test", 0};
  StoragePeer* peer_ = nullptr;
  std::unique_ptr<RemoteStorage> remote_;
  const std::shared_ptr<TableLayout> table_ = std::make_shared<TableLayout>();
  IndexLayout index_;
  WriteSet writes_{&memory_};
  ReadSet reads_;
  const ReadView view_{kTimestampMax, &writes_, /*before_command=*/2};
  const LockOptions lock_options_{.wait = LockWait::kNoWait, .timeout_us = 8, .relation = "t"};
  const SequenceOptions sequence_{-1, -2, -3, 4, true, "s"};
};

// --- reads

TEST_F(RemoteStorageTest, ReadsAskForTheSame) {
  ExpectSame([&](StorageService& storage, TxnId) {
    Chunk rows;
    std::vector<bool> found;
    const Status status = storage.Get(
        {.table = table_, .row_keys = {"k", "l"}, .columns = {0}, .view = view_}, &rows, &found);
    return Describe(status) + std::to_string(found.size());
  });
  ExpectSame([&](StorageService& storage, TxnId) {
    std::string key;
    return Describe(storage.Exists(kTable, {"k", "l"}, view_, &key), ShowNumber<bool>) + key;
  });
  ExpectSame([&](StorageService& storage, TxnId) {
    const KeySearch searches[] = {{kTable, {"k", "l"}}, {2, {"a", ""}}};
    return Describe(storage.FindFirst(searches, view_),
                    [](const auto& keys) { return keys[0].value_or("") + keys[1].value_or(""); });
  });
  ExpectSame([&](StorageService& storage, TxnId) {
    return Describe(storage.SplitRange(kTable, {"a", "z"}, 4), [](const auto& parts) {
      return parts[0].begin + parts[0].end + parts[1].begin + parts[1].end;
    });
  });
  ExpectSame([&](StorageService& storage, TxnId) {
    return ShowNumber(storage.EstimateRows(kTable)) +
           ShowNumber(storage.Statistics(kTable).total_bytes);
  });
}

TEST_F(RemoteStorageTest, SegmentsAndVectorIndexesAreAskedForTheSame) {
  ExpectSame(
      [&](StorageService& storage, TxnId) { return Describe(storage.MakeSegments(table_)); });
  ExpectSame([&](StorageService& storage, TxnId) {
    const SegmentState segment = storage.ListSegments(kTable).at(0);
    return fmt::format("{} {} {} {} {} {}", segment.id, segment.row_count, segment.changed_count,
                       segment.is_read, segment.columns.at(0).encodings,
                       segment.columns.at(0).null_count);
  });
  ExpectSame([&](StorageService& storage, TxnId) {
    std::string progress;
    const Status status = storage.OpenVectorIndex(
        index_, {.progress = [&](uint64_t done_count, uint64_t total_count) {
          progress += fmt::format("{} of {}", done_count, total_count);
        }});
    return progress + Describe(status);
  });
  ExpectSame([&](StorageService& storage, TxnId) {
    return Describe(storage.CheckVectorMemory(index_, 5));
  });
}

// --- transactions

TEST_F(RemoteStorageTest, LocksAreAskedForTheSame) {
  const std::vector<std::string> keys = {"a", "b"};
  ExpectSame([&](StorageService& storage, TxnId txn) {
    const auto outcomes = storage.LockRows({.txn = txn,
                                            .space = kTable,
                                            .keys = keys,
                                            .mode = RowLockMode::kShare,
                                            .options = lock_options_,
                                            .snapshot = 4,
                                            .is_covered = true});
    return Describe(outcomes, [](const auto& locks) {
      return fmt::format("{} {} {}", locks.size(), locks[1].skipped, locks[1].changed);
    });
  });
  ExpectSame([&](StorageService& storage, TxnId txn) {
    LockedRows locked;
    const Status status = storage.LockAndGet(
        {.txn = txn, .space = kTable, .keys = keys, .options = lock_options_, .snapshot = 4},
        {.table = table_, .row_keys = keys, .columns = {0}, .view = view_}, &locked);
    return fmt::format("{} {} {}", Describe(status), locked.outcomes.size(), locked.found.size());
  });
  ExpectSame([&](StorageService& storage, TxnId txn) {
    const std::vector<std::string> own = {"k"};
    const KeyClaim claims[] = {{kTable, table_, own, false}, {2, nullptr, keys, true}};
    const auto taken =
        storage.ClaimKeys({.txn = txn, .options = lock_options_, .snapshot = 4}, claims, view_);
    return Describe(taken, [](const TakenKeys& taken) {
      return fmt::format("{} {}", taken.claim, taken.keys.size());
    });
  });
  ExpectSame([&](StorageService& storage, TxnId txn) {
    return Describe(storage.LockTable(txn, kTable, TableLockMode::kShare, lock_options_));
  });
  ExpectSame([&](StorageService& storage, TxnId txn) {
    return Describe(storage.AwaitTableHolders(txn, kTable, TableLockMode::kShare, lock_options_));
  });
  ExpectSame([&](StorageService& storage, TxnId txn) {
    (void)storage.LockTable(txn, kTable, TableLockMode::kShare, lock_options_).ok();
    storage.ReleaseLocks(txn, storage.LockMark(txn) - 1);
    return std::string();
  });
  ExpectSame([&](StorageService& storage, TxnId) {
    const LockState lock = storage.Locks(LockScope::kWaits).at(0);
    const LockParty blocker = lock.blockers.at(0);
    return fmt::format("{} {} {} {} {} {}", lock.who.txn.value(), lock.who.owner, lock.object,
                       lock.mode, blocker.txn.value(), blocker.owner);
  });
  ExpectSame([&](StorageService& storage, TxnId) {
    const OpenTransactions open = storage.ListOpenTransactions();
    return fmt::format("{} {}", open.open.at(0).value(), open.next.value());
  });
}

TEST_F(RemoteStorageTest, CommitsCarryTheSame) {
  ExpectSame([&](StorageService& storage, TxnId txn) {
    const CommitRequest request{.txn = txn,
                                .writes = &writes_,
                                .catalog = {{"a", "b"}, {"c", {}}},
                                .base_catalog_version = 4,
                                .dropped_spaces = {5, 6},
                                .temporary_spaces = {7},
                                .dropped_columns = {{8, 9}},
                                .durable = false,
                                .reads = &reads_,
                                .snapshot = 10};
    return Describe(storage.Commit(request), ShowNumber<Timestamp>);
  });
  ExpectSame([&](StorageService& storage, TxnId txn) {
    const PrepareRequest request{
        .txn = txn, .owner = 3, .gid = "g", .note = "n", .writes = &writes_, .count_max = 4};
    return Describe(storage.prepared().Prepare(request));
  });
  ExpectSame([&](StorageService& storage, TxnId) {
    return Describe(storage.prepared().List(), [](const auto& listed) {
      return fmt::format("{} {} {}", listed[0].txn.value(), listed[0].gid, listed[0].note);
    });
  });
  ExpectSame([&](StorageService& storage, TxnId) {
    return Describe(storage.prepared().Commit(TxnId(3)));
  });
  ExpectSame([&](StorageService& storage, TxnId) {
    return Describe(storage.prepared().Rollback(TxnId(3)));
  });
  ExpectSame(
      [&](StorageService& storage, TxnId txn) { return Describe(storage.KeepOutcome(txn)); });
  ExpectSame([&](StorageService& storage, TxnId) {
    return Describe(storage.OutcomeOf(TxnId(3)), [](TransactionOutcome outcome) {
      return ShowNumber(static_cast<int>(outcome));
    });
  });
  ExpectSame([&](StorageService& storage, TxnId) {
    const IndexEntry entry{"key", "value", 3, 4};
    return Describe(storage.FillIndex(2, {&entry, 1}));
  });
}

TEST_F(RemoteStorageTest, TransactionsOverSeveralGroupsAreAskedForTheSame) {
  ExpectSame([&](StorageService& storage, TxnId txn) {
    const BranchRequest request{.txn = txn,
                                .decider = 2,
                                .branches = {3, 4},
                                .writes = &writes_,
                                .dropped_spaces = {5},
                                .dropped_columns = {{6, 7}}};
    return Describe(storage.across_groups().Prepare(request));
  });
  ExpectSame([&](StorageService& storage, TxnId txn) {
    return Describe(storage.across_groups().Prepare({.txn = txn, .decider = 2, .branches = {3}}));
  });
  ExpectSame([&](StorageService& storage, TxnId txn) {
    const CommitRequest request{.txn = txn, .writes = &writes_, .dropped_spaces = {5}};
    return Describe(storage.across_groups().Decide(request, {3, 4}), ShowNumber<Timestamp>);
  });
  ExpectSame([&](StorageService& storage, TxnId) {
    return Describe(storage.across_groups().AskOutcome(TxnId(3), 4), [](const Decision& decision) {
      return fmt::format("{} {}", static_cast<int>(decision.outcome), decision.timestamp);
    });
  });
  ExpectSame([&](StorageService& storage, TxnId) {
    return Describe(storage.across_groups().End(TxnId(3), {Decision::Outcome::kCommitted, 4}));
  });
  ExpectSame([&](StorageService& storage, TxnId) {
    const TimestampRequest request{.count = 3, .group = 2, .commits = {TxnId(7)}};
    return Describe(
        storage.across_groups().DrawTimestamps(request), [](const TimestampBlock& block) {
          return fmt::format("{} {} {}", block.first, block.watermark, block.lost.at(0).value());
        });
  });
  ExpectSame([&](StorageService& storage, TxnId) {
    return Describe(storage.across_groups().AskLeader(), [](const LeaderState& leader) {
      return fmt::format("{} {}", leader.first_txn.value(), leader.keeps_only_metadata);
    });
  });
  ExpectSame([&](StorageService& storage, TxnId) {
    return Describe(storage.across_groups().ReadCatalog(5), [](const CatalogNews& news) {
      const CatalogCommit& commit = news.commits.at(0);
      return fmt::format("{} {} {} {} {}", news.version, news.is_whole, commit.timestamp,
                         commit.records.at(0).key, commit.records.at(1).value.has_value());
    });
  });
  ExpectSame([&](StorageService& storage, TxnId) {
    return Describe(storage.across_groups().RegisterData({3, "new", "old"}),
                    [](const std::string& known) { return known; });
  });
  ExpectSame([&](StorageService& storage, TxnId) {
    return Describe(storage.across_groups().EndBefore(TxnId(3)));
  });
  ExpectSame([&](StorageService& storage, TxnId) {
    storage.across_groups().FailWait(TxnId(3));
    return std::string();
  });
  ExpectSame([&](StorageService& storage, TxnId) {
    return Describe(storage.across_groups().OldestBranch(),
                    [](TxnId txn) { return ShowNumber(txn.value()); });
  });
  ExpectSame([&](StorageService& storage, TxnId) {
    return Describe(storage.across_groups().ListBranches(), [](const auto& branches) {
      const InDoubtBranch& one = branches.at(0);
      return fmt::format("{} {} {} {}", one.txn.value(), one.group, one.decider, one.age_us);
    });
  });
}

// Each command keeps a timestamp of its own, and the commit names them.
TEST_F(RemoteStorageTest, StagedWritesAreFoundAgain) {
  const TxnId txn = remote_->BeginTransaction(0);
  storage_.error = Status(FullError());
  EXPECT_EQ(Describe(remote_->StageWrites(txn, &writes_)), Describe(Status(FullError())));
  EXPECT_FALSE(writes_.has_staged());
  storage_.error = Status();
  ASSERT_TRUE(remote_->StageWrites(txn, &writes_).ok());
  ASSERT_NE(writes_.staged(), nullptr);
  EXPECT_EQ(writes_.staged()->size(), 2u);
  EXPECT_EQ(writes_.bytes(), 0u);
  ASSERT_TRUE(writes_.Put(kTable, "later", "y", 3).ok());
  const std::string text = CallText(writes_);
  ASSERT_TRUE(remote_->Commit({.txn = txn, .writes = &writes_}).ok());
  EXPECT_NE(storage_.asked.find("[" + text + "]"), std::string::npos) << storage_.asked;
}

TEST_F(RemoteStorageTest, NobodyCommitsWhatAnotherTransactionStaged) {
  ASSERT_TRUE(remote_->StageWrites(remote_->BeginTransaction(0), &writes_).ok());
  const TxnId other = remote_->BeginTransaction(0);
  EXPECT_TRUE(
      remote_->Commit({.txn = other, .writes = &writes_}).status().Is(ErrorCode::kDataCorrupted));
}

// --- identifiers, catalog, group

TEST_F(RemoteStorageTest, IdentifiersAndTheCatalogAreAskedForTheSame) {
  ExpectSame([&](StorageService& storage, TxnId) {
    return Describe(storage.AllocateRowIds(kTable, 5), ShowNumber<uint64_t>) +
           Describe(storage.AllocateOids(6), ShowNumber<uint32_t>);
  });
  ExpectSame([&](StorageService& storage, TxnId) {
    return Describe(storage.NextSequenceValue(3, sequence_), ShowNumber<int64_t>);
  });
  ExpectSame([&](StorageService& storage, TxnId) {
    return Describe(storage.ReadSequence(3, sequence_), [](const SequenceState& state) {
      return fmt::format("{} {}", state.last_value, state.is_called);
    });
  });
  ExpectSame([&](StorageService& storage, TxnId) {
    return Describe(storage.SetSequence(3, {-5, true, true}));
  });
  ExpectSame([&](StorageService& storage, TxnId) {
    return Describe(storage.LoadCatalog(), [](const std::vector<CatalogRecord>& records) {
      return fmt::format("{} {} {} {}", records.size(), records.at(0).value->size(),
                         records.at(1).value.value_or("-"), records.at(2).value.has_value());
    });
  });
  ExpectSame([&](StorageService& storage, TxnId) {
    const ReplicationState state = storage.Replication();
    return fmt::format("{} {} {} {} {} {}", state.written, state.leader, state.term,
                       state.members.at(0).address, state.members.at(0).is_connected,
                       state.members.at(0).heard_us);
  });
  EXPECT_TRUE(remote_->is_follower());
}

TEST_F(RemoteStorageTest, CallsAreCounted) {
  const int before = calls_.call_count;
  (void)remote_->EstimateRows(kTable);
  (void)remote_->Locks(LockScope::kAll);
  EXPECT_EQ(calls_.call_count, before + 2);
}

TEST_F(RemoteStorageTest, ServersHearOfANewerCatalog) {
  EXPECT_EQ(remote_->CatalogVersion(), 3u);
  storage_.catalog_version = 4;
  EXPECT_EQ(remote_->CatalogVersion(), 4u);
}

// --- what a peer holds

TEST_F(RemoteStorageTest, AScanComesInPartsAndEndsWithItsReader) {
  ScanRequest request;
  request.table = table_;
  request.columns = {0};
  request.view = {.timestamp = kTimestampMax};
  auto stream = remote_->Scan(request).value();
  Chunk rows;
  size_t message_count = 0;
  for (int32_t wanted = 1; wanted <= 1000; ++message_count) {
    ASSERT_TRUE(stream->Next(&rows).ok());
    ASSERT_GT(rows.row_count(), 0U);
    for (size_t row = 0; row < rows.row_count(); ++row) {
      ASSERT_EQ(rows.column(0).At<int32_t>(row), wanted++);
    }
  }
  EXPECT_LT(message_count, 50U);  // Small chunks are joined.
  ASSERT_TRUE(stream->Next(&rows).ok());
  EXPECT_EQ(rows.row_count(), 0u);
  EXPECT_EQ(storage_.stream_count, 0);
  stream = remote_->Scan(request).value();
  ASSERT_TRUE(stream->Next(&rows).ok());
  stream.reset();
  EXPECT_EQ(storage_.stream_count, 0);
}

TEST_F(RemoteStorageTest, AScanOfASlotTellsWhichGroupsHadItsRows) {
  storage_.chunk_count_max = 2;
  ScanRequest request;
  request.table = table_;
  request.columns = {0};
  request.slot = std::numeric_limits<Slot>::max();
  request.view = {.timestamp = kTimestampMax};
  const auto stream = remote_->Scan(request).value();
  Chunk rows;
  for (uint64_t row_count = 1; row_count <= 2; ++row_count) {
    ASSERT_TRUE(stream->Next(&rows).ok());
    const std::vector<GroupReport> reports = stream->group_reports();
    ASSERT_EQ(reports.size(), 1u);
    EXPECT_EQ(reports[0].group, 3u);
    EXPECT_EQ(reports[0].row_count, row_count);
    EXPECT_EQ(reports[0].byte_count, 4u);
    EXPECT_EQ(reports[0].call_us, 5);
  }
  EXPECT_EQ(storage_.slot, request.slot);
}

TEST_F(RemoteStorageTest, ASnapshotLivesAsLongAsItsLeaseOrThatOfAnotherServer) {
  auto& others = static_cast<FakeBranches&>(storage_.across_groups());
  others.keeps_snapshots = false;
  ScanRequest request;
  request.table = table_;
  request.columns = {0};
  request.view = {.timestamp = 100};
  Chunk rows;
  {
    const auto lease = remote_->AcquireSnapshot(SnapshotHorizon::kStored).value();
    EXPECT_EQ(lease->timestamp(), 100u);
    EXPECT_EQ(storage_.lease_count, 1);
    EXPECT_TRUE(remote_->Scan(request).value()->Next(&rows).ok());
  }
  EXPECT_EQ(storage_.lease_count, 0);
  EXPECT_TRUE(remote_->Scan(request).value()->Next(&rows).Is(ErrorCode::kSerializationFailure));
  others.keeps_snapshots = true;
  EXPECT_TRUE(remote_->Scan(request).value()->Next(&rows).ok());
}

TEST_F(RemoteStorageTest, StorageReleasesWhatAPeerHeldThatIsGone) {
  const auto lease = remote_->AcquireSnapshot(SnapshotHorizon::kDurable).value();
  const TxnId txn = remote_->BeginTransaction(0);
  ScanRequest request;
  request.table = table_;
  request.columns = {0};
  request.view = {.timestamp = 100};
  const auto stream = remote_->Scan(request).value();
  Chunk rows;
  ASSERT_TRUE(stream->Next(&rows).ok());
  peer_->Leave();
  EXPECT_EQ(storage_.lease_count, 0);
  EXPECT_EQ(storage_.stream_count, 0);
  EXPECT_EQ(storage_.aborted, std::vector{txn});
  EXPECT_TRUE(
      remote_->Commit({.txn = txn, .writes = &writes_}).status().Is(ErrorCode::kConnectionFailure));
  EXPECT_FALSE(remote_->BeginTransaction(0).valid());
}

TEST_F(RemoteStorageTest, ACanceledCallerEndsItsWaitAtStorage) {
  std::atomic<bool> canceled{true};
  storage_.waits = true;
  const std::vector<std::string> keys = {"a"};
  const auto outcomes = remote_->LockRows({.txn = remote_->BeginTransaction(0),
                                           .space = kTable,
                                           .keys = keys,
                                           .options = {.canceled = &canceled}});
  EXPECT_TRUE(outcomes.status().Is(ErrorCode::kQueryCanceled));
}

}  // namespace
}  // namespace helios::hidb

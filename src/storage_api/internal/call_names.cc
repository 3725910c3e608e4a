#include "storage_api/internal/call_names.h"

#include <array>
#include <utility>

namespace helios::hidb {
namespace {

using messages::Request;

constexpr std::pair<Request::CallCase, std::string_view> kNames[] = {
    {Request::kGreeting, "greeting"},
    {Request::kCancellation, "cancellation"},
    {Request::kRelease, "release"},
    {Request::kScan, "scan"},
    {Request::kScanContinuation, "scan_continuation"},
    {Request::kSnapshot, "snapshot"},
    {Request::kGet, "get"},
    {Request::kExists, "exists"},
    {Request::kSplit, "split"},
    {Request::kEstimateRows, "estimate_rows"},
    {Request::kStatistics, "statistics"},
    {Request::kMakeSegments, "make_segments"},
    {Request::kListSegments, "list_segments"},
    {Request::kOpenVectorIndex, "open_vector_index"},
    {Request::kCheckVectorMemory, "check_vector_memory"},
    {Request::kBegin, "begin"},
    {Request::kBeginStatement, "begin_statement"},
    {Request::kLockRows, "lock_rows"},
    {Request::kLockTable, "lock_table"},
    {Request::kAwaitTableHolders, "await_table_holders"},
    {Request::kLockMark, "lock_mark"},
    {Request::kReleaseLocks, "release_locks"},
    {Request::kListLocks, "list_locks"},
    {Request::kListOpenTransactions, "list_open_transactions"},
    {Request::kLockAndGet, "lock_and_get"},
    {Request::kClaimKeys, "claim_keys"},
    {Request::kCommit, "commit"},
    {Request::kAbort, "abort"},
    {Request::kStage, "stage"},
    {Request::kFillIndex, "fill_index"},
    {Request::kPrepare, "prepare"},
    {Request::kListPrepared, "list_prepared"},
    {Request::kCommitPrepared, "commit_prepared"},
    {Request::kRollbackPrepared, "rollback_prepared"},
    {Request::kKeepOutcome, "keep_outcome"},
    {Request::kOutcomeOf, "outcome_of"},
    {Request::kAllocateRowIds, "allocate_row_ids"},
    {Request::kAllocateOids, "allocate_oids"},
    {Request::kNextSequenceValue, "next_sequence_value"},
    {Request::kSetSequence, "set_sequence"},
    {Request::kReadSequence, "read_sequence"},
    {Request::kLoadCatalog, "load_catalog"},
    {Request::kCatalogVersionNow, "catalog_version_now"},
    {Request::kReplication, "replication"},
    {Request::kDrawTimestamps, "draw_timestamps"},
    {Request::kAskLeader, "ask_leader"},
    {Request::kReadCatalog, "read_catalog"},
    {Request::kEndBefore, "end_before"},
    {Request::kFailWait, "fail_wait"},
    {Request::kPrepareBranch, "prepare_branch"},
    {Request::kDecide, "decide"},
    {Request::kAskOutcome, "ask_outcome"},
    {Request::kEndBranch, "end_branch"},
    {Request::kOldestBranch, "oldest_branch"},
    {Request::kListBranches, "list_branches"},
    {Request::kRegisterData, "register_data"},
    {Request::kHoldBackup, "hold_backup"},
    {Request::kMarkBackup, "mark_backup"},
    {Request::kWriteBackup, "write_backup"},
    {Request::kEndBackup, "end_backup"},
};

// By the number of the call.
constexpr auto kByNumber = [] {
  std::array<std::string_view, 180> names{};
  for (const auto& [call, name] : kNames) names.at(call) = name;
  return names;
}();

}  // namespace

std::string_view CallName(Request::CallCase call) {
  const std::string_view name = kByNumber.at(call);
  return name.empty() ? "other" : name;
}

}  // namespace helios::hidb

#include "cdc/subscriber/applier.h"

#include <algorithm>
#include <utility>
#include <variant>
#include <vector>

#include "cdc/pgclient/quote.h"
#include "cdc/subscriber/ddl_replay.h"
#include "common/catalog/partition_tree.h"
#include "common/catalog/trigger.h"
#include "common/sys/log.h"
#include "common/types/datetime/epoch.h"
#include "query/ddl/replication/subscriptions.h"

namespace helios::subscriber {
namespace {

// A batch ends with the first transaction that takes it beyond one of these. They bound how long
// its locks are held and its rows stay unseen.
constexpr uint64_t kBatchChangesMax = 2'000;
constexpr int64_t kBatchMicrosMax = 100 * sys::kMicrosPerMilli;

Status WithContext(Status status, const std::string& context) {
  std::string& own = status.mutable_info().context;
  own += (own.empty() ? "" : "\n") + context;
  return status;
}

bool FiresOnTruncate(const catalog::Snapshot& snapshot, const catalog::Table& table) {
  for (const catalog::Table* part : catalog::PartitionTree(snapshot, table)) {
    for (const catalog::Trigger& trigger : part->triggers) {
      const bool fires_in_replica = trigger.enabled == 'A' || trigger.enabled == 'R';
      if (fires_in_replica && (trigger.type & catalog::Trigger::kTruncate) != 0) return true;
    }
  }
  return false;
}

}  // namespace

Applier::Applier(const Job& job, WorkerSession& local, Progress progress, uint64_t single_until_lsn)
    : job_(job),
      local_(local),
      progress_(std::move(progress)),
      single_until_lsn_(single_until_lsn),
      passed_lsn_(progress_.start_lsn()),
      durable_lsn_(passed_lsn_) {}

Status Applier::Begin(const BeginMessage& begin) {
  if (current_.has_value()) return Violation("a transaction begins inside of another");
  current_ = begin;
  return Status::Ok();
}

Status Applier::OpenBatch() {
  if (batch_.is_open) return Status::Ok();
  batch_.is_open = true;
  batch_.start_us = job_.core->clock.MonotonicMicros();
  return local_.BeginWriting();
}

Status Applier::Join() {
  if (batch_.last_commit_lsn != current_->commit_lsn) ++batch_.transaction_count;
  batch_.last_commit_lsn = current_->commit_lsn;
  return OpenBatch();
}

Status Applier::Resolve(Target* target) {
  std::shared_ptr<const catalog::Snapshot> snapshot = local_.session().catalog().Current();
  if (snapshot == target->snapshot) return Status::Ok();
  const RelationMessage& remote = target->remote;
  const catalog::Schema* const schema = snapshot->FindSchema(remote.schema);
  const catalog::Object* const relation =
      schema == nullptr ? nullptr : snapshot->FindRelation(schema->oid, remote.name);
  if (relation == nullptr) {
    return Error(ErrorCode::kObjectNotInPrerequisiteState)
        .Message("logical replication target relation \"{}.{}\" does not exist", remote.schema,
                 remote.name);
  }
  HELIOS_TRY(compute::CheckSubscriptionTarget(*snapshot, *relation));
  // It may have the names of types, too, so any change of the catalog outdates it.
  target->writer.reset();
  target->snapshot = std::move(snapshot);
  target->table = static_cast<const catalog::Table*>(relation);
  target->role = local_.WriterOf(*target->table);
  // Replayed DDL may have added tables in this batch.
  const catalog::Subscription* const subscription =
      batch_.has_ddl ? catalog::FindSubscription(*target->snapshot, job_.subscription->oid)
                     : job_.subscription.get();
  if (subscription == nullptr) return Superseded();
  const auto& tables = subscription->tables;
  const auto entry = std::ranges::find(tables, relation->oid, &catalog::SubscribedTable::table);
  target->entry = entry == tables.end() ? nullptr : &*entry;
  return Status::Ok();
}

Result<Applier::Target*> Applier::FindTarget(uint32_t relation) {
  const auto found = targets_.find(relation);
  if (found == targets_.end()) return Violation("a change names a table that was not described");
  Target* const target = &found->second;
  if (Status resolved = Resolve(target); !resolved.ok()) {
    HELIOS_TRY(Join());  // So that the transaction can be named, and skipped.
    return resolved;
  }
  // The table may just have joined. Its changes must not be passed over and confirmed.
  if (target->entry == nullptr && !job_.IsCurrent()) return Superseded();
  if (target->entry == nullptr || !progress_.Lacks(*target->entry, current_->commit_lsn)) {
    return static_cast<Target*>(nullptr);
  }
  HELIOS_TRY(Join());
  ++batch_.change_count;
  return target;
}

Status Applier::ApplyRow(const RowMessage& change) {
  HELIOS_TRY(Target* const target, FindTarget(change.relation));
  if (target == nullptr) return Status::Ok();
  HELIOS_TRY(local_.ActAs(target->role));
  if (target->writer == nullptr) {
    HELIOS_TRY(target->writer, TableWriter::Make(local_.session(), target->remote, *target->table));
  }
  if (target->table->oid == job_.subscription->ddl_log) {
    if (change.kind != RowMessage::Kind::kInsert) return Status::Ok();
    batch_.has_ddl = true;
    HELIOS_TRY(local_.ActAs(kInvalidOid));
    return ReplayDdl(job_, local_, target->remote, change, *target->writer);
  }
  HELIOS_TRY(const bool is_found, target->writer->Apply(change));
  if (!is_found) ++batch_.missing_row_count;
  return Status::Ok();
}

// Tables of several owners may need one statement, for their foreign keys. Only triggers run
// functions in it, so it runs as the role that those need.
Status Applier::ApplyTruncate(const TruncateMessage& truncate) {
  std::string tables;
  std::optional<Oid> role;
  for (const uint32_t relation : truncate.relations) {
    HELIOS_TRY(const Target* const target, FindTarget(relation));
    if (target == nullptr) continue;
    if (FiresOnTruncate(*target->snapshot, *target->table)) {
      if (role.value_or(target->role) != target->role) {
        return Error(ErrorCode::kInsufficientPrivilege)
            .Message("cannot fire TRUNCATE triggers of tables with different owners")
            .Detail("That needs a subscription with run_as_owner = true.");
      }
      role = target->role;
    }
    if (!tables.empty()) tables += ", ";
    if (target->table->table_kind != catalog::TableKind::kPartitioned) tables += "ONLY ";
    tables += pgclient::QuoteName(target->remote.schema, target->remote.name);
  }
  if (tables.empty()) return Status::Ok();
  HELIOS_TRY(local_.ActAs(role.value_or(kInvalidOid)));
  // Never CASCADE: the publisher names all tables that it has emptied.
  return local_.Run(
      fmt::format("TRUNCATE {}{}", tables, truncate.restarts_identity ? " RESTART IDENTITY" : ""));
}

std::string Applier::Describe(const Message& message) const {
  std::string what = "TRUNCATE";
  if (const auto* const change = std::get_if<RowMessage>(&message.body)) {
    what = change->kind == RowMessage::Kind::kInsert   ? "INSERT"
           : change->kind == RowMessage::Kind::kUpdate ? "UPDATE"
                                                       : "DELETE";
    if (const auto found = targets_.find(change->relation); found != targets_.end()) {
      what += fmt::format(" on \"{}.{}\"", found->second.remote.schema, found->second.remote.name);
    }
  }
  return fmt::format("applying {} of remote transaction {}, finished at {}", what, current_->xid,
                     compute::LsnToText(current_->commit_lsn));
}

Status Applier::Apply(const Message& message) {
  if (std::holds_alternative<IgnoredMessage>(message.body)) return Status::Ok();
  if (const auto* const relation = std::get_if<RelationMessage>(&message.body)) {
    targets_[relation->relation] = Target{.remote = *relation};
    return Status::Ok();
  }
  const auto* const change = std::get_if<RowMessage>(&message.body);
  const auto* const truncate = std::get_if<TruncateMessage>(&message.body);
  if (!current_.has_value() || (change == nullptr && truncate == nullptr)) {
    return Violation("a message is out of place");
  }
  if (current_->commit_lsn == job_.subscription->skip_lsn) return Status::Ok();
  Status status = change != nullptr ? ApplyRow(*change) : ApplyTruncate(*truncate);
  return status.ok() ? status : WithContext(std::move(status), Describe(message));
}

// The order to skip is used up in the commit that passes it.
Status Applier::EndSkipping(uint64_t commit_lsn) {
  const catalog::Subscription& subscription = *job_.subscription;
  HELIOS_TRY(OpenBatch());
  HELIOS_TRY(local_.ActAs(kInvalidOid));
  HELIOS_TRY(const catalog::Subscription* const now, local_.LockSubscription());
  if (now != &subscription) return Superseded();
  HELIOS_TRY(local_.Run(fmt::format("ALTER SUBSCRIPTION {} SKIP (lsn = NONE)",
                                    pgclient::QuoteName(subscription.name))));
  HELIOS_TRY(Flush());
  sys::Log(sys::LogLevel::kWarning,
           commit_lsn == subscription.skip_lsn
               ? "a subscription has skipped a transaction"
               : "a subscription has found no transaction to skip at this LSN",
           {{"subscription", subscription.name},
            {"skip_lsn", compute::LsnToText(subscription.skip_lsn)}});
  ClearFailure(job_, kInvalidOid);
  return Superseded();
}

Status Applier::Commit(const CommitMessage& commit) {
  if (!current_.has_value() || current_->commit_lsn != commit.commit_lsn ||
      commit.end_lsn <= commit.commit_lsn) {
    return Violation("a commit does not match the beginning of its transaction");
  }
  current_.reset();
  Pass(commit.end_lsn);
  const uint64_t skip_lsn = job_.subscription->skip_lsn;
  if (skip_lsn != 0 && commit.commit_lsn >= skip_lsn) return EndSkipping(commit.commit_lsn);
  if (!batch_.is_open) return Status::Ok();
  if (batch_.first_commit_us == 0) batch_.first_commit_us = commit.commit_us;
  const bool is_full = batch_.has_ddl || batch_.change_count >= kBatchChangesMax ||
                       job_.core->clock.MonotonicMicros() - batch_.start_us >= kBatchMicrosMax;
  return is_full || commit.commit_lsn <= single_until_lsn_ ? Flush() : Status::Ok();
}

void Applier::Pass(uint64_t lsn) {
  if (current_.has_value()) return;
  passed_lsn_ = std::max(passed_lsn_, lsn);
  // What changes nothing here needs no record: it would change nothing a second time either.
  if (!batch_.is_open) durable_lsn_ = passed_lsn_;
}

Status Applier::Flush() {
  if (current_.has_value()) return Status::Ok();
  if (!batch_.is_open && !progress_.ReadiesTable(passed_lsn_)) return Status::Ok();
  HELIOS_TRY(OpenBatch());
  const std::vector<Progress::Move> moves = progress_.MovesTo(passed_lsn_);
  for (const Progress::Move& move : moves) {
    HELIOS_TRY(compute::MovePosition(local_.session().state(), job_.subscription->oid, move.number,
                                     move.from, move.to));
  }
  if (!job_.IsCurrent()) return Superseded();
  Status committed = local_.ActAs(kInvalidOid);
  if (committed.ok()) committed = local_.Run("COMMIT");
  if (!committed.ok()) {
    return WithContext(std::move(committed), "committing the remote transaction finished at " +
                                                 compute::LsnToText(batch_.last_commit_lsn));
  }
  progress_.Take(moves);
  durable_lsn_ = passed_lsn_;
  const Metrics& metrics = SubscriberMetrics();
  metrics.transactions.Add(batch_.transaction_count);
  metrics.changes.Add(batch_.change_count);
  metrics.missing_rows.Add(batch_.missing_row_count);
  const int64_t now_us = job_.core->clock.UnixMicros() - kSqlEpochUnixMicros;
  if (batch_.first_commit_us > 0) {
    metrics.lag.ObserveMicros(std::max<int64_t>(now_us - batch_.first_commit_us, 0));
  }
  batch_ = {};
  // The batch may have added tables, which only the next worker knows.
  return job_.IsCurrent() ? Status::Ok() : Superseded();
}

}  // namespace helios::subscriber

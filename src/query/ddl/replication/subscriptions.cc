#include "query/ddl/replication/subscriptions.h"

#include <algorithm>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "cdc/pgclient/quote.h"
#include "common/base/canceled.h"
#include "common/catalog/subscription.h"
#include "query/ddl/ddl_editor.h"
#include "query/ddl/objects/kind_actions.h"
#include "query/ddl/replication/publisher.h"
#include "query/ddl/replication/subscription_options.h"
#include "query/session/access/name_resolution.h"
#include "query/session/compute_nodes/all_servers.h"
#include "query/session/subscriptions/board.h"
#include "query/session/subscriptions/positions.h"

namespace helios::compute {
namespace {

using catalog::Subscription;
using sql::ast::SubscriptionAction;
using sql::ast::SubscriptionStatement;

Status SaveSubscription(SessionCatalog& catalog, std::shared_ptr<Subscription> subscription) {
  DdlEditor editor(catalog);
  editor.Put(std::move(subscription));
  editor.Save();
  return Status::Ok();
}

Status ClaimSubscriptionName(SessionCatalog& catalog, const std::string& name) {
  HELIOS_TRY(catalog.LockName(catalog::kPgSubscription, name));
  if (catalog::FindSubscription(*catalog.Current(), name) == nullptr) return Status::Ok();
  return Error(ErrorCode::kDuplicateObject).Message("subscription \"{}\" already exists", name);
}

// The owner's subscription of this name, locked, to be changed.
Result<std::shared_ptr<Subscription>> TakeSubscription(SessionCatalog& catalog,
                                                       const std::string& name) {
  const Subscription* found = catalog::FindSubscription(*catalog.Current(), name);
  if (found != nullptr) {
    HELIOS_TRY(RequireOwner(catalog, *found));
    HELIOS_TRY(LockSubscription(catalog, found->oid));
    found = catalog::FindSubscription(*catalog.Current(), found->oid);
  }
  if (found == nullptr) return NoSuchObject(catalog::ObjectKind::kSubscription, name);
  return std::make_shared<Subscription>(*found);
}

Result<std::unique_ptr<pgclient::Connection>> ConnectForStatement(
    SessionState& state, const Subscription& subscription) {
  return ConnectToPublisher(
      subscription, [&state] { return state.canceled().load() ? Canceled() : Status::Ok(); });
}

Status RequireDistinctPublications(const std::vector<std::string>& names) {
  std::set<std::string_view> seen;
  for (const std::string& name : names) {
    if (seen.insert(name).second) continue;
    return Error(ErrorCode::kDuplicateObject)
        .Message("publication name \"{}\" used more than once", name);
  }
  return Status::Ok();
}

// Makes the subscription's tables those that its publications have now.
Status RefreshSubscribedTables(SessionCatalog& catalog, pgclient::Connection& publisher,
                               bool copies, Subscription* subscription) {
  HELIOS_TRY(const auto missing, FindMissingPublications(publisher, *subscription));
  for (const std::string& name : missing) {
    catalog.state().SendNotice(
        Notice::Severity::kWarning, "42704",
        fmt::format("publication \"{}\" does not exist on the publisher", name));
  }
  HELIOS_TRY(const auto published, FetchPublishedTables(publisher, *subscription));
  std::vector<catalog::SubscribedTable> former = std::exchange(subscription->tables, {});
  for (const RemoteTableName& remote : published) {
    sql::ast::RelationName name;
    name.schema = remote.schema;
    name.name = remote.name;
    HELIOS_TRY(const catalog::Object* relation, FindRelation(catalog, name));
    HELIOS_TRY(CheckSubscriptionTarget(*catalog.Current(), *relation));
    const auto known = std::ranges::find(former, relation->oid, &catalog::SubscribedTable::table);
    if (known == former.end()) {
      subscription->tables.push_back({relation->oid, ++subscription->last_table_number, copies});
    } else {
      subscription->tables.push_back(*known);
      former.erase(known);
    }
  }
  for (const catalog::SubscribedTable& gone : former) {
    HELIOS_TRY(ErasePosition(catalog.state(), subscription->oid, gone.number));
  }
  return Status::Ok();
}

void TakeSubscriptionOptions(const SubscriptionOptions& options, Subscription* subscription) {
  subscription->slot = options.slot_name.value_or(subscription->slot);
  subscription->is_enabled = options.enabled.value_or(subscription->is_enabled);
  subscription->is_binary = options.binary.value_or(subscription->is_binary);
  subscription->is_streaming = options.streaming.value_or(subscription->is_streaming);
  subscription->disables_on_error =
      options.disable_on_error.value_or(subscription->disables_on_error);
  subscription->runs_as_owner = options.run_as_owner.value_or(subscription->runs_as_owner);
  subscription->ddl_log = options.ddl_log.value_or(subscription->ddl_log);
  subscription->synchronous_commit =
      options.synchronous_commit.value_or(subscription->synchronous_commit);
}

Status CreateRemoteSlot(SessionState& state, pgclient::Connection& publisher,
                        const std::string& slot) {
  HELIOS_TRY(CheckRemoteSlotName(slot));
  const std::string command = fmt::format(
      "CREATE_REPLICATION_SLOT {} LOGICAL pgoutput NOEXPORT_SNAPSHOT", pgclient::QuoteName(slot));
  HELIOS_TRY(WithPreface(publisher.Query(command).status(),
                         fmt::format("could not create replication slot \"{}\"", slot)));
  state.SendNotice(Notice::Severity::kNotice, "00000",
                   fmt::format("created replication slot \"{}\" on publisher", slot));
  return Status::Ok();
}

Status CreateSubscription(SessionParts& session, const SubscriptionStatement& statement,
                          const SubscriptionOptions& options) {
  SessionCatalog& catalog = session.catalog();
  SessionState& state = session.state();
  // No rollback would drop the slot again.
  if (*options.create_slot) {
    HELIOS_TRY(RequireNoBlock(session, "CREATE SUBSCRIPTION ... WITH (create_slot = true)"));
  }
  if (!state.IsSuperuser()) {
    return Error(ErrorCode::kInsufficientPrivilege)
        .Message("must be superuser to create subscriptions");
  }
  HELIOS_TRY(ClaimSubscriptionName(catalog, statement.name));
  HELIOS_TRY(pgclient::ParseConninfo(statement.conninfo));
  HELIOS_TRY(RequireDistinctPublications(statement.publications));
  auto subscription = std::make_shared<Subscription>();
  subscription->name = subscription->slot = statement.name;
  subscription->conninfo = statement.conninfo;
  subscription->publications = statement.publications;
  TakeSubscriptionOptions(options, subscription.get());
  HELIOS_TRY(subscription->oid, catalog.NewOid());
  HELIOS_TRY(subscription->owner, OwnerOfNew(catalog));
  if (!*options.connect) {
    state.SendNotice(Notice::Severity::kWarning, "01000",
                     "tables were not subscribed, you will have to run ALTER SUBSCRIPTION ... "
                     "REFRESH PUBLICATION to subscribe the tables");
    return SaveSubscription(catalog, std::move(subscription));
  }
  HELIOS_TRY(const auto publisher, ConnectForStatement(state, *subscription));
  HELIOS_TRY(RefreshSubscribedTables(catalog, *publisher, *options.copy_data, subscription.get()));
  if (*options.create_slot) HELIOS_TRY(CreateRemoteSlot(state, *publisher, subscription->slot));
  return SaveSubscription(catalog, std::move(subscription));
}

// Requires: the subscription is locked, so that no other worker begins.
Status StopSubscriptionWorkers(EngineCore& core, Oid subscription) {
  HELIOS_TRY(const auto activities, ListSubscriptionActivities(core));
  for (const SubscriptionActivity& activity : activities) {
    if (activity.subscription != subscription) continue;
    for (const SubscriptionWorker& worker : activity.workers) {
      HELIOS_TRY(TerminateSession(core, worker.process_id));
    }
  }
  return Status::Ok();
}

Status DropRemoteSlot(SessionState& state, const Subscription& subscription) {
  auto publisher = ConnectForStatement(state, subscription);
  Status dropped = publisher.status();
  if (dropped.ok()) {
    const std::string slot = pgclient::QuoteName(subscription.slot);
    dropped = (*publisher)->Query(fmt::format("DROP_REPLICATION_SLOT {} WAIT", slot)).status();
  }
  if (dropped.ok()) {
    state.SendNotice(
        Notice::Severity::kNotice, "00000",
        fmt::format("dropped replication slot \"{}\" on publisher", subscription.slot));
    return dropped;
  }
  dropped.mutable_info().hint =
      "To leave the slot alone, run ALTER SUBSCRIPTION ... DISABLE and ALTER SUBSCRIPTION ... SET "
      "(slot_name = NONE) first.";
  return WithPreface(
      std::move(dropped),
      fmt::format("could not drop replication slot \"{}\" on publisher", subscription.slot));
}

Status DropSubscription(SessionParts& session, const SubscriptionStatement& statement) {
  SessionCatalog& catalog = session.catalog();
  SessionState& state = session.state();
  const auto taken = TakeSubscription(catalog, statement.name);
  if (statement.if_exists && taken.status().Is(ErrorCode::kUndefinedObject)) {
    SkipMissing(catalog, "subscription", statement.name);
    return Status::Ok();
  }
  HELIOS_TRY(taken.status());
  const Subscription& subscription = **taken;
  if (!subscription.slot.empty()) HELIOS_TRY(RequireNoBlock(session, "DROP SUBSCRIPTION"));
  HELIOS_TRY(StopSubscriptionWorkers(state.core(), subscription.oid));
  HELIOS_TRY(ErasePosition(state, subscription.oid, kStreamPosition));
  for (const catalog::SubscribedTable& entry : subscription.tables) {
    HELIOS_TRY(ErasePosition(state, subscription.oid, entry.number));
  }
  if (!subscription.slot.empty()) HELIOS_TRY(DropRemoteSlot(state, subscription));
  DdlEditor editor(catalog);
  editor.Remove(subscription.oid);
  editor.Save();
  return Status::Ok();
}

Status EditPublications(const SubscriptionStatement& statement, Subscription* subscription) {
  HELIOS_TRY(RequireDistinctPublications(statement.publications));
  std::vector<std::string>& names = subscription->publications;
  if (statement.action == SubscriptionAction::kSetPublications) names.clear();
  for (const std::string& name : statement.publications) {
    if (statement.action == SubscriptionAction::kDropPublications) {
      if (std::erase(names, name) > 0) continue;
      return Error(ErrorCode::kInvalidObjectDefinition)
          .Message("publication \"{}\" is not in subscription \"{}\"", name, statement.name);
    }
    if (std::ranges::count(names, name) > 0) {
      return Error(ErrorCode::kDuplicateObject)
          .Message("publication \"{}\" is already in subscription \"{}\"", name, statement.name);
    }
    names.push_back(name);
  }
  if (!names.empty()) return Status::Ok();
  return Error(ErrorCode::kInvalidObjectDefinition)
      .Message("cannot drop all the publications from a subscription");
}

// `what`: the statement, as errors call it.
Status RefreshSubscription(SessionParts& session, const SubscriptionOptions& options,
                           std::string_view what, Subscription* subscription) {
  if (!subscription->is_enabled) {
    return Error(ErrorCode::kObjectNotInPrerequisiteState)
        .Message("{} is not allowed for disabled subscriptions", what);
  }
  HELIOS_TRY(RequireNoBlock(session, what));
  HELIOS_TRY(const auto publisher, ConnectForStatement(session.state(), *subscription));
  return RefreshSubscribedTables(session.catalog(), *publisher, options.copy_data.value_or(true),
                                 subscription);
}

Status SetSkippedTransaction(SessionState& state, uint64_t lsn, Subscription* subscription) {
  if (!state.IsSuperuser()) {
    return Error(ErrorCode::kInsufficientPrivilege)
        .Message("must be superuser to skip transaction");
  }
  HELIOS_TRY(SubscriptionPositions positions, ReadPositions(state, subscription->oid));
  // A table that catches up may stand before the stream.
  uint64_t earliest = positions[kStreamPosition].lsn;
  for (const auto& [number, position] : positions) {
    if (!position.is_ready) earliest = std::min(earliest, position.lsn);
  }
  if (lsn != 0 && lsn < earliest) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("skip WAL location (LSN {}) must be greater than origin LSN {}", LsnToText(lsn),
                 LsnToText(earliest));
  }
  subscription->skip_lsn = lsn;
  return Status::Ok();
}

Status AlterSubscription(SessionParts& session, const SubscriptionStatement& statement,
                         const SubscriptionOptions& options, Subscription* subscription) {
  switch (statement.action) {
    case SubscriptionAction::kSetConnection:
      // The server would log in anywhere with its own files and certificates.
      if (!session.state().IsSuperuser()) {
        return Error(ErrorCode::kInsufficientPrivilege)
            .Message("must be superuser to change the connection of a subscription");
      }
      subscription->conninfo = statement.conninfo;
      return pgclient::ParseConninfo(statement.conninfo).status();
    case SubscriptionAction::kRefresh:
      return RefreshSubscription(session, options, "ALTER SUBSCRIPTION ... REFRESH", subscription);
    case SubscriptionAction::kSkip:
      return SetSkippedTransaction(session.state(), options.lsn.value_or(0), subscription);
    case SubscriptionAction::kSetOptions:
    case SubscriptionAction::kSetEnabled:
      TakeSubscriptionOptions(options, subscription);
      if (!subscription->is_enabled || !subscription->slot.empty()) return Status::Ok();
      return Error(ErrorCode::kObjectNotInPrerequisiteState)
          .Message("{}", options.enabled.has_value()
                             ? "cannot enable subscription that does not have a slot name"
                             : "cannot set slot_name = NONE for enabled subscription");
    default:
      HELIOS_TRY(EditPublications(statement, subscription));
      if (!options.refresh.value_or(true)) return Status::Ok();
      return RefreshSubscription(session, options, "ALTER SUBSCRIPTION with refresh", subscription);
  }
}

Status RenameSubscription(SessionCatalog& catalog, const sql::ast::RenameStatement& statement) {
  HELIOS_TRY(auto subscription, TakeSubscription(catalog, statement.object.names.back()));
  HELIOS_TRY(ClaimSubscriptionName(catalog, statement.new_name));
  subscription->name = statement.new_name;
  return SaveSubscription(catalog, std::move(subscription));
}

Status CheckSubscriptionOwner(const catalog::Object& subscription, const catalog::Role& owner) {
  if (owner.superuser) return Status::Ok();
  return Error(ErrorCode::kInsufficientPrivilege)
      .Message("permission denied to change owner of subscription \"{}\"", subscription.name)
      .Hint("The owner of a subscription must be a superuser.");
}

}  // namespace

Status RunSubscription(SessionParts& session, const SubscriptionStatement& statement) {
  if (statement.action == SubscriptionAction::kDrop) return DropSubscription(session, statement);
  HELIOS_TRY(const SubscriptionOptions options, ReadSubscriptionOptions(statement));
  if (statement.action == SubscriptionAction::kCreate) {
    return CreateSubscription(session, statement, options);
  }
  HELIOS_TRY(auto subscription, TakeSubscription(session.catalog(), statement.name));
  HELIOS_TRY(AlterSubscription(session, statement, options, subscription.get()));
  return SaveSubscription(session.catalog(), std::move(subscription));
}

Status SubscribeEmptyTable(SessionCatalog& catalog, const std::string& name,
                           const sql::ast::RelationName& table) {
  HELIOS_TRY(auto subscription, TakeSubscription(catalog, name));
  HELIOS_TRY(const catalog::Object* relation, FindRelation(catalog, table));
  if (std::ranges::count(subscription->tables, relation->oid, &catalog::SubscribedTable::table) >
      0) {
    return Status::Ok();
  }
  subscription->tables.push_back(
      {.table = relation->oid, .number = ++subscription->last_table_number, .copies = false});
  return SaveSubscription(catalog, std::move(subscription));
}

Status LockSubscription(SessionCatalog& catalog, Oid subscription) {
  return catalog.LockName(subscription, "subscription");
}

Status RequireNoSubscriptions(SessionCatalog& catalog, Oid database) {
  const auto snapshot = catalog.state().core().catalog.Current(database);
  const size_t count = snapshot == nullptr ? 0 : catalog::Subscriptions(*snapshot).size();
  if (count == 0) return Status::Ok();
  return Error(ErrorCode::kObjectInUse)
      .Message("database \"{}\" is being used by logical replication subscription",
               snapshot->FindDatabase(database)->name)
      .Detail("There {} {} subscription{}.", count == 1 ? "is" : "are", count,
              count == 1 ? "" : "s");
}

Status CheckSubscriptionTarget(const catalog::Snapshot& snapshot, const catalog::Object& relation) {
  if (relation.kind() == catalog::ObjectKind::kTable) {
    const char letter = static_cast<char>(static_cast<const catalog::Table&>(relation).table_kind);
    if (letter == 'r' || letter == 'p') return Status::Ok();
  }
  const catalog::Object* const schema = snapshot.Find(relation.schema);
  return Error(ErrorCode::kWrongObjectType)
      .Message("cannot use relation \"{}.{}\" as logical replication target",
               schema == nullptr ? "pg_temp" : schema->name, relation.name)
      .Detail("Only tables can be written by a subscription.");
}

constinit const KindActions kSubscriptionActions = {
    .kind = catalog::ObjectKind::kSubscription,
    .find = FindByName<catalog::ObjectKind::kSubscription>,
    .find_dropped = FindDroppedByName<catalog::ObjectKind::kSubscription>,
    .rename = RenameSubscription,
    .check_owner = CheckSubscriptionOwner,
    .require_comment_right = RequireOwner,
    .describe = DescribeByName,
    .identify = IdentifyByName,
    .find_dependents = HasNoDependents,
};

}  // namespace helios::compute

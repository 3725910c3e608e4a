#include "query/engine/events/statement_events.h"

#include <algorithm>
#include <iterator>

#include "common/catalog/event_trigger.h"
#include "query/engine/events/ddl_change.h"
#include "query/engine/events/statement_targets.h"
#include "query/engine/routines/routine_runner.h"
#include "query/engine/session_impl.h"
#include "query/session/statement_names.h"
#include "query/sql/ast/statistics.h"

namespace helios::compute {

namespace {

namespace ast = sql::ast;
using ast::StatementKind;

// Event triggers belong to a database: they see nothing of what all databases share, nor of
// themselves.
bool HasEvents(ast::ObjectType type) {
  return type != ast::ObjectType::kDatabase && type != ast::ObjectType::kRole &&
         type != ast::ObjectType::kTablespace && type != ast::ObjectType::kParameter &&
         type != ast::ObjectType::kEventTrigger;
}

bool HasEvents(const ast::Statement& statement) {
  switch (statement.kind) {
    case StatementKind::kDrop:
      return HasEvents(ast::As<ast::DropStatement>(statement).object_type);
    case StatementKind::kRename:
      return HasEvents(ast::As<ast::RenameStatement>(statement).object_type);
    case StatementKind::kAlterOwner:
      return HasEvents(ast::As<ast::AlterOwnerStatement>(statement).object_type);
    case StatementKind::kComment:
      return HasEvents(ast::As<ast::CommentStatement>(statement).object_type);
    case StatementKind::kGrant:
      return HasEvents(ast::As<ast::GrantStatement>(statement).object_type);
    case StatementKind::kSelect:  // INTO
    case StatementKind::kCreateTable:
    case StatementKind::kCreateTableAs:
    case StatementKind::kAlterTable:
    case StatementKind::kCreateIndex:
    case StatementKind::kCreateSequence:
    case StatementKind::kAlterSequence:
    case StatementKind::kCreateView:
    case StatementKind::kRefreshView:
    case StatementKind::kCreateSchema:
    case StatementKind::kCreateType:
    case StatementKind::kAlterEnum:
    case StatementKind::kCreateDomain:
    case StatementKind::kAlterDomain:
    case StatementKind::kCreateStatistics:
    case StatementKind::kCreateRule:
    case StatementKind::kTextSearch:
    case StatementKind::kAlterExtension:
    case StatementKind::kAlterStatistics:
    case StatementKind::kPublication:
    case StatementKind::kCreateFunction:
    case StatementKind::kAlterFunction:
    case StatementKind::kCreateTrigger:
    case StatementKind::kCreateCast:
    case StatementKind::kCreateCollation:
    case StatementKind::kCreateOperator:
    case StatementKind::kCreateAggregate:
    case StatementKind::kCreateExtension:
    case StatementKind::kForeignData:
    case StatementKind::kImportForeignSchema:
    case StatementKind::kCreatePolicy:
    case StatementKind::kSubscription:
    case StatementKind::kAlterDefaultPrivileges:
    case StatementKind::kAlterObjectSchema:
    case StatementKind::kDropOwned:
      return true;
    default:
      return false;
  }
}

bool AreEventTriggersOn(SessionImpl& session) {
  return session.state().settings().Raw("event_triggers") == "on";
}

Status Fire(const EventState& events, std::string_view event) {
  RoutineRunner& routines = events.session.routines();
  const std::shared_ptr<const catalog::Snapshot> snapshot = events.session.catalog().Current();
  for (const catalog::EventTrigger* trigger : catalog::EventTriggers(*snapshot)) {
    const bool has_tag = trigger->tags.empty() ||
                         std::ranges::find(trigger->tags, events.tag) != trigger->tags.end();
    if (trigger->event != event || !has_tag || !routines.Fires(trigger->enabled)) continue;
    HELIOS_TRY(routines.FireEvent(trigger->function, event, events.tag));
  }
  return Status::Ok();
}

}  // namespace

StatementEvents::~StatementEvents() {
  if (events_ != nullptr) session_.state().SetEvents(events_->outer);
}

std::shared_ptr<const catalog::Snapshot> StatementEvents::Committed() const {
  SessionState& state = session_.state();
  const bool has_own = state.has_txn() && state.txn().catalog != nullptr;
  return has_own ? state.txn().base_catalog : session_.catalog().Current();
}

Status StatementEvents::Begin() {
  if (!HasEvents(statement_)) return Status::Ok();
  const std::shared_ptr<const catalog::Snapshot> snapshot = session_.catalog().Current();
  const std::vector<const catalog::EventTrigger*> triggers = catalog::EventTriggers(*snapshot);
  if (triggers.empty() || !AreEventTriggersOn(session_)) return Status::Ok();
  SessionState& state = session_.state();
  events_ = std::make_unique<EventState>(session_, std::string(StatementName(statement_)));
  events_->outer = static_cast<EventState*>(state.SetEvents(events_.get()));
  events_->routine = state.frames().routine();
  is_part_ = events_->outer != nullptr && events_->outer->routine == events_->routine;
  if (is_part_) {
    events_->collects = events_->outer->collects;
  } else {
    events_->collects = std::ranges::any_of(triggers, [](const catalog::EventTrigger* trigger) {
      return trigger->event != "ddl_command_start" && trigger->enabled != 'D';
    });
    HELIOS_TRY(Fire(*events_, "ddl_command_start"));
  }
  if (!events_->collects) return Status::Ok();
  events_->before = session_.catalog().Current();
  committed_before_ = Committed();
  targets_ = TargetsOf(session_.catalog(), statement_);
  return Status::Ok();
}

Status StatementEvents::End() {
  if (events_ == nullptr || !events_->collects) return Status::Ok();
  const DdlChange change(statement_, events_->tag, std::move(targets_),
                         {events_->before, committed_before_},
                         {session_.catalog().Current(), Committed()});
  std::vector<DdlCommand>& commands = events_->commands;
  std::vector<DdlCommand> own = CommandsOf(change);
  // A schema stands in front of what was made in it.
  commands.insert(commands.begin(), std::make_move_iterator(own.begin()),
                  std::make_move_iterator(own.end()));
  if (is_part_) {
    std::vector<DdlCommand>& all = events_->outer->commands;
    all.insert(all.end(), std::make_move_iterator(commands.begin()),
               std::make_move_iterator(commands.end()));
    return Status::Ok();
  }
  events_->dropped = DroppedBy(change);
  if (!events_->dropped.empty()) {
    events_->is_in_drop = true;
    Status status = Fire(*events_, "sql_drop");
    events_->is_in_drop = false;
    HELIOS_TRY(std::move(status));
  }
  return Fire(*events_, "ddl_command_end");
}

Status EventState::BeforeRewrite(Oid table, int32_t reason) {
  if (reason == 0 || !collects) return Status::Ok();
  rewritten_table = table;
  rewrite_reason = reason;
  Status status = Fire(*this, "table_rewrite");
  rewritten_table = kInvalidOid;
  return status;
}

Status FireLoginTriggers(SessionImpl& session) {
  if (!catalog::HasLoginTrigger(*session.catalog().Current()) || !AreEventTriggersOn(session))
    return Status::Ok();
  session.block().EnsureTransaction();
  HELIOS_TRY(Fire(EventState(session, "LOGIN"), "login"));
  return session.block().Commit();
}

Status RequireNoRewrite(SessionState& state) {
  for (const EventState* events = EventsOf(state); events != nullptr; events = events->outer) {
    if (events->rewritten_table == kInvalidOid) continue;
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("event triggers of table_rewrite cannot change the schema");
  }
  return Status::Ok();
}

bool FiresEventTriggers(const ast::Statement& statement) {
  if (statement.kind != StatementKind::kSelect) return HasEvents(statement);
  return ast::As<ast::SelectStatement>(statement).into != nullptr;
}

}  // namespace helios::compute

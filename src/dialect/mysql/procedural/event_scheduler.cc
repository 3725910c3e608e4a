// Runs MySQL's events when they are due.
#include "common/sys/log.h"
#include "common/types/datetime/datetime.h"
#include "common/types/datetime/epoch.h"
#include "common/types/datetime/zone.h"
#include "common/types/io.h"
#include "dialect/common/parser/statement_nodes.h"
#include "dialect/mysql/functions/library.h"
#include "dialect/mysql/modes.h"
#include "dialect/mysql/mysql.h"
#include "dialect/mysql/procedural/events.h"
#include "dialect/mysql/procedural/program.h"
#include "query/engine/periodic_job.h"
#include "query/engine/routines/no_client.h"
#include "query/engine/session_impl.h"

namespace helios::compute {

namespace {

using sql::mysql::EventState;

struct EventTurn {
  bool runs = false;
  bool is_last = false;
};

// What the event does between two moments.
Result<EventTurn> FindEventTurn(const EventState& event, int64_t after, int64_t until) {
  TextFormat format;
  format.zone = TimeZone::Find(event.zone);
  if (format.zone == nullptr)
    return Error(ErrorCode::kInvalidParameterValue).Message("unknown time zone");
  HELIOS_TRY(const Value first, ParseTextValue({type_oid::kTimestamptz}, event.starts, format));
  const auto starts = first.As<int64_t>();
  if (starts > until) return EventTurn();
  // One that a dump brings from the past does not run again.
  if (event.every.empty()) return EventTurn{starts > after - 2 * sys::kMicrosPerSecond, true};
  HELIOS_TRY(const Value last,
             ParseTextValue({type_oid::kTimestamptz}, event.ends.empty() ? "infinity" : event.ends,
                            format));
  HELIOS_TRY(const Value step, ParseTextValue({type_oid::kInterval}, event.every, format));
  const auto every = step.As<Interval>();
  const int64_t end = std::min(until, last.As<int64_t>());
  // The last run up to the end, by the bits of its number.
  int64_t latest = starts;
  for (int32_t count = 0, bit = 1 << 30; bit > 0; bit >>= 1) {
    Interval sum;
    if (__builtin_mul_overflow(every.months, count | bit, &sum.months) ||
        __builtin_mul_overflow(every.days, count | bit, &sum.days) ||
        __builtin_mul_overflow(every.microseconds, count | bit, &sum.microseconds))
      continue;
    const Result<int64_t> moment = AddIntervalZoned(starts, sum, *format.zone);
    if (!moment.ok() || *moment > end) continue;
    count |= bit;
    latest = *moment;
  }
  return EventTurn{latest > after, last.As<int64_t>() <= until};
}

// Runs events one after the other, each in a session of its definer.
class EventScheduler final : public SystemLibrary::Job {
 public:
  explicit EventScheduler(EngineCore& core)
      : core_(core),
        looked_at_(Now()),
        job_(core, "events", sys::kMicrosPerSecond / 2, [this] { Run(); }) {}

 private:
  // It lags a little: a new event begins in the second that has just begun.
  int64_t Now() const {
    return core_.clock.UnixMicros() - kSqlEpochUnixMicros - 3 * sys::kMicrosPerSecond / 2;
  }

  void Run() {
    const int64_t after = std::exchange(looked_at_, std::max(looked_at_, Now()));
    const std::shared_ptr<const Catalogs> catalogs = core_.catalog.Newest();
    if (catalogs != listed_.lock()) List(catalogs);
    for (const auto& [snapshot, routine] : events_) {
      const Result<EventTurn> turn = FindEventTurn(EventState::Of(*routine), after, looked_at_);
      if (!turn.ok() || (!turn->runs && !turn->is_last) || job_.IsStopping()) continue;
      if (const Status status = RunEvent(*snapshot, *routine, *turn); !status.ok())
        sys::Log(sys::LogLevel::kWarning, "an event has failed",
                 {{"event", routine->name}, {"reason", status.info().message}});
    }
  }

  void List(const std::shared_ptr<const Catalogs>& catalogs) {
    listed_ = catalogs;
    events_.clear();
    for (const auto& [database, snapshot] : catalogs->databases) {
      for (const auto& [oid, object] : snapshot->objects()) {
        if (object->kind() != catalog::ObjectKind::kRoutine) continue;
        const catalog::Routine& routine = *snapshot->FindRoutine(oid);
        if (sql::mysql::KindOf(routine) == sql::mysql::ProgramKind::kEvent &&
            EventState::Of(routine).enabled)
          events_.emplace_back(snapshot.get(), &routine);
      }
    }
  }

  Status RunEvent(const catalog::Snapshot& snapshot, const catalog::Routine& routine,
                  EventTurn turn) {
    const EventState event = EventState::Of(routine);
    const sql::ast::NameList name = {snapshot.FindSchema(routine.schema)->name, routine.name};
    const SessionOptions options{.user = snapshot.FindRole(routine.owner)->name,
                                 .database = snapshot.FindDatabase(snapshot.database())->name,
                                 .dialect = &sql::MySql(),
                                 .settings = {{"default_transaction_isolation", "repeatable read"},
                                              {"TimeZone", event.zone}},
                                 .policy = {.implicit_end = SessionPolicy::ImplicitEnd::kStatement,
                                            .error_scope = SessionPolicy::ErrorScope::kStatement,
                                            .counts_unchanged_rows = true,
                                            .writes_see_newest = true,
                                            .schemas_own_tables = true,
                                            .dialect_modes = sql::mysql::DefaultModes().bits}};
    const auto run = [&](sql::ast::StatementPtr statement) {
      return job_.InSessionOf(options, [&](SessionImpl& session) {
        NoClient sink("an event");
        return session.ExecuteTree(std::move(statement), routine.name, sink);
      });
    };
    if (turn.is_last) HELIOS_TRY(run(sql::mysql::MakeChangeEvent(name, {.enabled = false})));
    auto call = std::make_unique<sql::ast::CallStatement>();
    call->call = sql::dialect::MakeCall(name, -1);
    if (turn.runs) HELIOS_TRY(run(std::move(call)));
    if (!turn.is_last || event.preserved) return Status::Ok();
    return run(sql::dialect::MakeDrop(sql::ast::ObjectType::kProcedure,
                                      sql::dialect::ObjectNamed(name), /*if_exists=*/true));
  }

  EngineCore& core_;
  int64_t looked_at_;
  std::weak_ptr<const Catalogs> listed_;  // What `events_` point into.
  std::vector<std::pair<const catalog::Snapshot*, const catalog::Routine*>> events_;
  PeriodicJob job_;
};

}  // namespace

std::unique_ptr<SystemLibrary::Job> MySqlLibrary::StartJob(EngineCore& core) const {
  return std::make_unique<EventScheduler>(core);
}

}  // namespace helios::compute

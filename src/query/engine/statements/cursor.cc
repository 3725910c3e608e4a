// Cursors: DECLARE, FETCH, MOVE, CLOSE. A cursor is a portal whose rows are kept as they are read,
// so that it moves both ways (in memory, on disk beyond work_mem); WITH HOLD cursors are read to
// their end when their transaction commits. A portal that a client bound by a message keeps
// nothing: it moves forward only.

#include "query/engine/statements/cursor.h"

#include <algorithm>

#include "query/engine/session_impl.h"
#include "query/engine/statements/handlers.h"
#include "query/session/queries/fields.h"
#include "query/session/queries/portal_rows.h"
#include "query/sql/ast/util.h"
#include "query/sql/plan/partition_scan_node.h"

namespace helios::compute {

namespace {

Status NoCursor(std::string_view name) {
  return Error(ErrorCode::kInvalidCursorName).Message("cursor \"{}\" does not exist", name);
}

struct Movement {
  int64_t first = 0;  // The first row to give, from 1; 0: none.
  int64_t count = 0;  // How many.
  bool backward = false;
  int64_t position = 0;  // Where the cursor stands afterwards.
};

// Where a FETCH goes from `position` in a result of `total` rows.
Movement Plan(const ast::FetchStatement& statement, int64_t position, int64_t total) {
  Movement movement;
  const auto clamp = [total](int64_t to) { return std::clamp<int64_t>(to, 0, total + 1); };
  ast::FetchDirection direction = statement.direction;
  int64_t count = statement.count;
  if (direction == ast::FetchDirection::kAbsolute || direction == ast::FetchDirection::kRelative) {
    int64_t target = count;
    if (direction == ast::FetchDirection::kRelative) {
      target = position + count;
    } else if (count < 0) {
      target = total + 1 + count;
    }
    movement.position = clamp(target);
    if (movement.position >= 1 && movement.position <= total) {
      movement.first = movement.position;
      movement.count = 1;
    }
    return movement;
  }
  bool forward = direction == ast::FetchDirection::kForward;
  if (count < 0 && count != ast::FetchStatement::kAll) {
    forward = !forward;
    count = -count;
  }
  if (count == 0) {  // The row it stands on, again.
    movement.position = position;
    if (position >= 1 && position <= total) {
      movement.first = position;
      movement.count = 1;
    }
    return movement;
  }
  const int64_t available =
      forward ? std::max<int64_t>(total - position, 0) : std::max<int64_t>(position - 1, 0);
  movement.backward = !forward;
  movement.count = std::min(count, available);
  movement.first = forward ? position + 1 : position - 1;
  if (movement.count < count) {
    movement.position = forward ? total + 1 : 0;
  } else {
    movement.position = forward ? position + count : position - count;
  }
  if (movement.count == 0) movement.first = 0;
  return movement;
}

bool MovesBack(const ast::FetchStatement& statement, int64_t position) {
  switch (statement.direction) {
    case ast::FetchDirection::kForward:
      return statement.count < 0;
    case ast::FetchDirection::kBackward:
      return statement.count > 0;
    case ast::FetchDirection::kAbsolute:
      return statement.count < 0 || statement.count <= position;
    case ast::FetchDirection::kRelative:
      return statement.count < 0;
  }
  return false;
}

// The rows from `movement.first` on, in its direction.
std::unique_ptr<RowSource> RowsOf(const Portal& cursor, const Movement& movement) {
  KeptRange range;
  range.count = static_cast<uint64_t>(movement.count);
  if (range.count > 0) range.first = static_cast<uint64_t>(movement.first) - 1;
  range.backward = movement.backward;
  range.column_count = cursor.prepared->plan->output.size();
  return std::make_unique<KeptRowsSource>(cursor.kept, range);
}

Status StartCursor(QueryRunner& runner, Portal& cursor) {
  cursor.started = true;
  HELIOS_TRY(cursor.rows, runner.Start(*cursor.prepared, cursor.parameters));
  cursor.fields = cursor.prepared->description.fields;
  if (!cursor.fields.has_value()) {
    cursor.fields = FieldsOf(*cursor.prepared->plan, &runner.catalog().Lookup());
  }
  return Status::Ok();
}

Status OnlyForward() {
  return Error(ErrorCode::kObjectNotInPrerequisiteState)
      .Message("cursor can only scan forward")
      .Hint("Declare it with SCROLL option to enable backward scan.");
}

// FETCH or MOVE on a portal that was bound by a message.
Status FetchFromPortal(QueryRunner& runner, Portal& portal, const ast::FetchStatement& statement,
                       UtilityResult* result) {
  if (MovesBack(statement, static_cast<int64_t>(portal.sent_rows))) return OnlyForward();
  if (!portal.started) HELIOS_TRY(StartCursor(runner, portal));
  uint64_t skipped = 0;
  uint64_t wanted = static_cast<uint64_t>(statement.count);
  if (statement.direction == ast::FetchDirection::kAbsolute) {
    skipped = wanted - portal.sent_rows - 1;
    wanted = 1;
  } else if (statement.direction == ast::FetchDirection::kRelative && wanted > 0) {
    skipped = wanted - 1;
    wanted = 1;
  }
  const auto drop = [](const Chunk&) { return Status::Ok(); };
  if (skipped > 0) HELIOS_TRY(PumpRows(runner, portal, skipped, drop));
  const std::shared_ptr<KeptRows> kept = runner.MakeKeptRows(MemoryOf(portal));
  uint64_t count = 0;
  if (wanted > 0) {
    const bool all = statement.count == ast::FetchStatement::kAll;
    HELIOS_TRY(count, PumpRows(runner, portal, all ? 0 : wanted, [&](const Chunk& rows) -> Status {
                 return statement.move ? Status::Ok() : kept->rows().Append(rows);
               }));
  }
  if (statement.move) {
    result->facts.affected_rows = count;
    return Status::Ok();
  }
  result->fields = portal.shown_fields();
  const KeptRange range{.count = kept->rows().row_count(), .column_count = result->fields->size()};
  result->rows = std::make_unique<KeptRowsSource>(kept, range);
  return Status::Ok();
}

// A cursor that locks rows moves forward, in its transaction.
Status CheckLocking(const ast::DeclareCursorStatement& statement) {
  const auto* select = ast::TryAs<ast::SelectStatement>(statement.query.get());
  if (select == nullptr || select->locking.empty()) return Status::Ok();
  static constexpr const char* kStrengths[] = {"FOR KEY SHARE", "FOR SHARE", "FOR NO KEY UPDATE",
                                               "FOR UPDATE"};
  const char* lock = kStrengths[static_cast<size_t>(select->locking[0].strength)];
  if (statement.with_hold) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("DECLARE CURSOR WITH HOLD ... {} is not supported", lock)
        .Detail("Holdable cursors must be READ ONLY.");
  }
  if (statement.scroll == ast::Choice::kYes) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("DECLARE SCROLL CURSOR ... {} is not supported", lock)
        .Detail("Scrollable cursors must be READ ONLY.");
  }
  if (statement.insensitive == ast::Choice::kYes) {
    return Error(ErrorCode::kInvalidCursorDefinition)
        .Message("DECLARE INSENSITIVE CURSOR ... {} is not valid", lock)
        .Detail("Insensitive cursors must be READ ONLY.");
  }
  return Status::Ok();
}

// A result whose rows are rows of one table.
bool IsOneScan(const sql::plan::Node& node) {
  switch (node.kind) {
    case sql::plan::NodeKind::kScan:
      return true;
    case sql::plan::NodeKind::kFilter:
    case sql::plan::NodeKind::kProject:
    case sql::plan::NodeKind::kLimit:
    case sql::plan::NodeKind::kSort:
    case sql::plan::NodeKind::kGather:
      return IsOneScan(*node.children[0]);
    case sql::plan::NodeKind::kSetOperation:
      return sql::plan::AsPartitionScan(node) != nullptr;
    default:
      return false;
  }
}

// Which of the plan's row sources WHERE CURRENT OF means for `table`; 24000.
Result<size_t> FindRowSource(const Portal& cursor, Oid table, std::string_view table_name) {
  const sql::plan::Plan& plan = *cursor.prepared->plan;
  const auto& sources = plan.row_sources;
  const auto refuse = [&](std::string_view what) {
    return Error(ErrorCode::kInvalidCursorState)
        .Message("cursor \"{}\" {} table \"{}\"", cursor.name, what, table_name);
  };
  const auto* select = sql::ast::TryAs<sql::ast::SelectStatement>(cursor.prepared->statement.get());
  if (select == nullptr || select->locking.empty()) {
    if (sources.size() != 1 || sources[0].table != table || !IsOneScan(*plan.root)) {
      return refuse("is not a simply updatable scan of");
    }
    return size_t{0};
  }
  size_t found = sources.size();
  for (size_t i = 0; i < sources.size(); ++i) {
    if (!sources[i].locked || sources[i].table != table) continue;
    if (found < sources.size()) return refuse("has multiple FOR UPDATE/SHARE references to");
    found = i;
  }
  if (found == sources.size()) return refuse("does not have a FOR UPDATE/SHARE reference to");
  return found;
}

// PumpRows of a cursor, whose rows are kept.
Result<uint64_t> PumpCursor(QueryRunner& runner, Portal& cursor, uint64_t max_rows,
                            const std::function<Status(const Chunk&)>& emit) {
  ast::FetchStatement forward;
  forward.count = max_rows == 0 ? ast::FetchStatement::kAll : static_cast<int64_t>(max_rows);
  HELIOS_TRY(KeepRows(runner, cursor, max_rows == 0 ? UINT64_MAX : cursor.position + max_rows));
  const Movement movement = Plan(forward, static_cast<int64_t>(cursor.position),
                                 static_cast<int64_t>(cursor.kept_rows()));
  cursor.position = static_cast<uint64_t>(movement.position);
  const std::unique_ptr<RowSource> rows = RowsOf(cursor, movement);
  while (true) {
    Chunk chunk;
    HELIOS_TRY(rows->Next(&chunk));
    if (chunk.row_count() == 0) break;
    HELIOS_TRY(emit(chunk));
  }
  cursor.finished = cursor.position > cursor.kept_rows();
  return static_cast<uint64_t>(movement.count);
}

}  // namespace

Status OpenCursor(SessionImpl& session, Portal cursor) {
  if (session.portals().Find(cursor.name) != nullptr) {
    return Error(ErrorCode::kDuplicateCursor).Message("cursor \"{}\" already exists", cursor.name);
  }
  cursor.is_cursor = true;
  cursor.created_us = session.state().NowMicros();
  cursor.created_command = session.state().txn().NextCommand();
  {
    // A function may open it. What runs in a function counts with the statement that calls that,
    // but the cursor outlives this statement. So it counts with the session.
    Frames& frames = session.state().frames();
    const RoutineFrame* const routine = frames.routine();
    RoutineFrame frame;
    std::optional<Frames::RoutineScope> opening;
    if (routine != nullptr) {
      frame.is_read_only = routine->is_read_only;
      opening.emplace(frames, frame);
    }
    HELIOS_TRY(StartCursor(session.runner(), cursor));
    HELIOS_TRY(KeepRows(session.runner(), cursor, 0));  // Says where they will be kept.
  }
  session.portals().Put(std::move(cursor));
  return Status::Ok();
}

Result<uint64_t> PumpRows(QueryRunner& runner, Portal& portal, uint64_t max_rows,
                          const std::function<Status(const Chunk&)>& emit) {
  if (portal.is_cursor) return PumpCursor(runner, portal, max_rows, emit);
  if (portal.is_running) return CannotRun(portal);
  const RunningScope running(portal);
  uint64_t sent = 0;
  while (!portal.finished) {
    if (portal.pending_row == portal.pending.row_count()) {
      portal.pending_row = 0;
      portal.pending.SetRowCount(0);
      if (portal.rows == nullptr) {
        portal.finished = true;
        break;
      }
      if (Status status = portal.rows->Next(&portal.pending); !status.ok()) {
        portal.rows.reset();
        portal.pending = Chunk();
        return status;
      }
      if (portal.pending.row_count() == 0) {
        portal.finished = true;
        break;
      }
    }
    const size_t available = portal.pending.row_count() - portal.pending_row;
    const size_t wanted =
        max_rows == 0 ? available : std::min<uint64_t>(available, max_rows - sent);
    if (wanted == portal.pending.row_count()) {
      HELIOS_TRY(emit(portal.pending));
    } else {
      auto selection = std::make_shared<Selection>();
      for (size_t row = 0; row < wanted; ++row) {
        selection->push_back(static_cast<SelectionIndex>(portal.pending_row + row));
      }
      Chunk part = portal.pending;
      part.Slice(std::move(selection));
      HELIOS_TRY(emit(part));
    }
    portal.pending_row += wanted;
    sent += wanted;
    // Whether there are more is not looked at: a portal that stops at its limit is suspended.
    if (max_rows != 0 && sent == max_rows) break;
  }
  portal.sent_rows += sent;
  return sent;
}

Result<std::optional<std::string>> CurrentRowKey(Portals& portals, const std::string& cursor_name,
                                                 Oid table, std::string_view table_name) {
  const Portal* const found = portals.Find(cursor_name);
  if (found == nullptr) return NoCursor(cursor_name);
  const Portal& cursor = *found;
  const auto refuse = [&](std::string_view what) {
    return Error(ErrorCode::kInvalidCursorState).Message("cursor \"{}\" {}", cursor_name, what);
  };
  if (!cursor.is_cursor) {  // Bound by a message: its rows are gone once they are sent.
    return refuse(fmt::format("is not a simply updatable scan of table \"{}\"", table_name));
  }
  if (cursor.is_held()) {
    return refuse("is held from a previous transaction");
  }
  HELIOS_TRY(const size_t source, FindRowSource(cursor, table, table_name));
  if (cursor.position == 0 || cursor.position > cursor.kept_rows()) {
    return refuse("is not positioned on a row");
  }
  const size_t key_column = cursor.prepared->plan->output.size() + source;
  KeptRowsSource current(
      cursor.kept, {.first = cursor.position - 1, .count = 1, .column_count = key_column + 1});
  Chunk row;
  HELIOS_TRY(current.Next(&row));
  const Vector& column = row.column(key_column);
  if (column.IsNull(0)) return std::optional<std::string>();  // The far side of an outer join.
  return std::optional<std::string>(column.View(0));
}

Status RunDeclareCursor(SessionImpl& session, const ast::DeclareCursorStatement& statement,
                        const Portal& portal) {
  const bool is_alone =
      !session.block().is_any_block() && session.state().frames().routine() == nullptr;
  if (is_alone && !statement.with_hold) {
    return Error(ErrorCode::kNoActiveSqlTransaction)
        .Message("DECLARE CURSOR can only be used in transaction blocks");
  }
  // What is left of its rows would be read at the commit, with the rights of whoever commits.
  if (statement.with_hold && session.state().bounds().keeps_session) {
    return Error(ErrorCode::kInsufficientPrivilege)
        .Message("cannot create a cursor WITH HOLD within security-restricted operation");
  }
  if (statement.name.empty()) {
    return Error(ErrorCode::kInvalidCursorName).Message("invalid cursor name: must not be empty");
  }
  HELIOS_TRY(CheckLocking(statement));
  Portal cursor;
  cursor.name = statement.name;
  const PreparedStatement& declaration = *portal.prepared;
  HELIOS_TRY(cursor.prepared, session.MakePrepared(declaration.text, ast::Clone(*statement.query),
                                                   declaration.description.parameter_types, true));
  cursor.parameters = portal.parameters;
  cursor.scroll = statement.scroll == ast::Choice::kYes;
  cursor.no_scroll = statement.scroll == ast::Choice::kNo;
  cursor.with_hold = statement.with_hold;
  cursor.binary = statement.binary;
  cursor.declaration = declaration.text;
  return OpenCursor(session, std::move(cursor));
}

Status RunFetch(SessionImpl& session, const ast::FetchStatement& statement, UtilityResult* result) {
  Portal* const found = session.portals().Find(statement.cursor);
  if (found == nullptr) return NoCursor(statement.cursor);
  Portal& cursor = *found;
  if (!cursor.is_cursor) return FetchFromPortal(session.runner(), cursor, statement, result);
  if (cursor.no_scroll && MovesBack(statement, static_cast<int64_t>(cursor.position))) {
    return OnlyForward();
  }
  // Forward moves read only what they need; all others need the number of rows.
  const bool forward = statement.direction == ast::FetchDirection::kForward && statement.count >= 0;
  uint64_t wanted = UINT64_MAX;
  if (forward && statement.count != ast::FetchStatement::kAll) {
    wanted = cursor.position + static_cast<uint64_t>(statement.count);
  } else if (statement.direction == ast::FetchDirection::kAbsolute && statement.count >= 0) {
    wanted = static_cast<uint64_t>(statement.count);
  } else if (statement.direction == ast::FetchDirection::kBackward && statement.count >= 0) {
    wanted = cursor.position;
  }
  HELIOS_TRY(KeepRows(session.runner(), cursor, wanted));
  const Movement movement = Plan(statement, static_cast<int64_t>(cursor.position),
                                 static_cast<int64_t>(cursor.kept_rows()));
  cursor.position = static_cast<uint64_t>(movement.position);
  if (statement.move) {
    result->facts.affected_rows = static_cast<uint64_t>(movement.count);
    return Status::Ok();
  }
  result->fields = cursor.fields;
  result->rows = RowsOf(cursor, movement);
  return Status::Ok();
}

Status CloseCursor(Portals& portals, std::string_view name) {
  const Portal* const found = portals.Find(name);
  if (found == nullptr) return NoCursor(name);
  if (found->is_running) {
    return Error(ErrorCode::kInvalidCursorState).Message("cannot drop active portal \"{}\"", name);
  }
  portals.Close(name);
  return Status::Ok();
}

Status RunCloseCursor(Portals& portals, const ast::CloseCursorStatement& statement) {
  if (statement.name.empty()) {
    portals.CloseCursors();
    return Status::Ok();
  }
  return CloseCursor(portals, statement.name);
}

}  // namespace helios::compute

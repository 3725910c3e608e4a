// What only MySQL's programs do: handlers that run where a statement has failed, statements that
// answer the client, and cursors that belong to one call.
#include <algorithm>

#include "common/base/sqlstate.h"
#include "query/pl/internal/frame.h"
#include "query/sql/psm.h"

namespace helios::pl {

namespace psm = sql::psm;

namespace {

// The most particular one for the condition; null: there is none.
const DeclaredHandler* FindHandler(const HandledBlock& block, const psm::Condition& condition) {
  const DeclaredHandler* best = nullptr;
  psm::ProgramCondition::Kind best_kind = {};
  for (const DeclaredHandler& handler : block.handlers) {
    for (const psm::ProgramCondition& wanted : handler.conditions) {
      if (!wanted.Matches(condition.number, condition.sqlstate)) continue;
      if (best != nullptr && best_kind <= wanted.kind) continue;
      best = &handler;
      best_kind = wanted.kind;
    }
  }
  return best;
}

Status NoData() { return psm::Signaled("02000", 1329, psm::kNoData); }

}  // namespace

// --- conditions

Status Frame::Run(const HandledBlock& statement) {
  const Block& block = statement.block;
  HELIOS_TRY(InitializeVariables(block));
  if (!statement.handlers.empty()) scopes_.push_back(&statement);
  Status status = RunAll(block.body);
  if (!statement.handlers.empty()) scopes_.pop_back();
  for (const VariableId cursor : statement.cursors) cursors_.erase(cursor);
  if (flow_ == Flow::kExit && flow_target_ == block.id) flow_ = Flow::kNext;
  return status;
}

Status Frame::Handle(Status condition, bool is_error) {
  const bool is_final = PassesHandlers(condition.code()) || condition.Is(ErrorCode::kQueryCanceled);
  if (is_error && (scopes_.empty() || is_unhandled_ || is_final)) return condition;
  const psm::Condition told = tree_.describe(condition.info());
  for (size_t depth = scopes_.size(); depth-- > 0;) {
    const HandledBlock& block = *scopes_[depth];
    const DeclaredHandler* const handler = FindHandler(block, told);
    if (handler == nullptr) continue;
    // Only the handlers of outer blocks are for what fails in this one.
    std::vector<const HandledBlock*> all = scopes_;
    scopes_.resize(depth);
    const ErrorInfo* const outer = std::exchange(handled_, &condition.info());
    phase_ = nullptr;
    Status status = RunAll(handler->body);
    handled_ = outer;
    scopes_ = std::move(all);
    is_unhandled_ = !status.ok();
    if (status.ok() && handler->exits && flow_ == Flow::kNext) {
      flow_ = Flow::kExit;
      flow_target_ = block.block.id;
    }
    return status;
  }
  if (!is_error) return host_.Report(Severity::kWarning, told.sqlstate, condition.info());
  is_unhandled_ = true;
  return condition;
}

Status Frame::Run(const Signal& statement) {
  psm::Condition told;
  if (statement.is_again) {
    if (handled_ == nullptr) {
      return psm::Signaled("0K000", 1645, "RESIGNAL when handler not active");
    }
    const bool is_same =
        statement.sqlstate.empty() && !statement.message.exists() && !statement.number.exists();
    if (is_same) return Status(*handled_);
    told = tree_.describe(*handled_);
  }
  if (!statement.sqlstate.empty()) {
    const bool is_warning = statement.sqlstate.starts_with("01");
    const bool is_missing = statement.sqlstate.starts_with("02");
    told.sqlstate = statement.sqlstate;
    told.number = is_warning ? 1642 : is_missing ? 1643 : 1644;
    if (!statement.is_again) {
      told.message = fmt::format("Unhandled user-defined {} condition", is_warning   ? "warning"
                                                                        : is_missing ? "not found"
                                                                                     : "exception");
    }
  }
  if (statement.message.exists()) {
    HELIOS_TRY(EvaluateAs(statement.message, {type_oid::kText}, &scratch_));
    if (scratch_.is_null()) {
      return psm::Signaled("42000", 1231,
                           "Variable 'MESSAGE_TEXT' can't be set to the value of 'NULL'");
    }
    told.message = scratch_.bytes();
  }
  if (statement.number.exists()) {
    HELIOS_TRY(EvaluateAs(statement.number, {type_oid::kInt4}, &scratch_));
    const int32_t number = scratch_.is_null() ? 0 : scratch_.As<int32_t>();
    if (number < 1 || number > UINT16_MAX) {
      return psm::Signaled(
          "42000", 1231,
          fmt::format("Variable 'MYSQL_ERRNO' can't be set to the value of '{}'", number));
    }
    told.number = static_cast<uint16_t>(number);
  }
  Status condition = psm::Signaled(told.sqlstate, told.number, told.message);
  if (!told.sqlstate.starts_with("01")) return condition;
  return Handle(std::move(condition), /*is_error=*/false);
}

Status Frame::Run(const ReadCondition& statement) {
  using Item = psm::Step::Item;
  const psm::Condition told = handled_ == nullptr ? psm::Condition() : tree_.describe(*handled_);
  for (const auto& [place, item] : statement.items) {
    if (handled_ == nullptr && item != Item::kCount) continue;
    scratch_ = item == Item::kCount     ? Value::Int4(handled_ == nullptr ? 0 : 1)
               : item == Item::kNumber  ? Value::Int4(told.number)
               : item == Item::kMessage ? Value::Text(told.message)
                                        : Value::Text(std::string(told.sqlstate));
    HELIOS_TRY(SetPlace(place, &scratch_));
  }
  return Status::Ok();
}

// --- SQL

Status Frame::TakeOnlyRow(const Query& query, Rows& rows, const RowTarget& target, bool* has_row) {
  if (rows.shape() == nullptr || rows.shape()->types.size() != target.places.size()) {
    return psm::WrongColumnCount();
  }
  HELIOS_TRY(const Chunk* chunk, rows.Next(1));
  *has_row = chunk != nullptr;
  if (chunk == nullptr) return Status::Ok();
  std::vector<Value> row;
  CopyRow(*chunk, 0, &row);
  for (size_t i = 0; i < row.size(); ++i) {
    HELIOS_TRY(ConvertColumn(query, i, target.places[i], &row[i]));
    HELIOS_TRY(SetPlace(target.places[i], &row[i]));
  }
  HELIOS_TRY(chunk, rows.Next(1));
  return chunk == nullptr ? Status::Ok() : psm::MoreThanOneRow();
}

Status Frame::Run(const Command& statement) {
  const QueryText& text = tree_.queries[statement.query.query];
  bool has_row = true;
  for (int i = 1;; ++i) {
    HELIOS_TRY(PreparedQuery* const prepared, Prepare(statement.query));
    const Running running(text, *prepared->query, prepared);
    std::function<Status(Rows&)> read;
    if (statement.target.exists()) {
      read = [&](Rows& rows) {
        return TakeOnlyRow(*running.query, rows, statement.target, &has_row);
      };
    } else if (running.query->command == Query::Command::kCall) {
      read = [&](Rows& rows) { return TakeOutputs(*running.query, rows); };
    }
    Status status = host_.RunCommand(*running.query, values_, !scopes_.empty(), read);
    if (status.ok()) break;
    if (!status.Is(ErrorCode::kStalePlan) || i == kPreparationsMax) {
      return InQuery(text, std::move(status));
    }
    Discard(*prepared);
  }
  return has_row ? Status::Ok() : Handle(NoData(), /*is_error=*/false);
}

Status Frame::Run(const CursorCommand& statement) {
  const auto open = cursors_.find(statement.cursor);
  if (statement.action == CursorCommand::Action::kOpen) {
    if (open != cursors_.end()) return psm::Signaled("24000", 1325, "Cursor is already open");
    HELIOS_TRY(Running running, Start(tree_.variables[statement.cursor].cursor->query));
    HELIOS_TRY(running.rows->Keep());
    cursors_.emplace(statement.cursor, std::move(running));
    return Status::Ok();
  }
  if (open == cursors_.end()) return psm::Signaled("24000", 1326, "Cursor is not open");
  if (statement.action == CursorCommand::Action::kClose) {
    cursors_.erase(open);
    return Status::Ok();
  }
  HELIOS_TRY(const Chunk* const chunk, Next(open->second, 1));
  const std::vector<Place>& places = statement.target.places;
  if (open->second.rows->shape()->types.size() != places.size()) {
    return psm::Signaled("HY000", 1328, "Incorrect number of FETCH variables");
  }
  if (chunk == nullptr) return NoData();
  std::vector<Value> row;
  CopyRow(*chunk, 0, &row);
  const Query& query = *open->second.query;
  for (size_t i = 0; i < row.size(); ++i) {
    // The rows of a cursor keep the types of columns, but not what variables have declared.
    const std::optional<SourceType> source = query.SourceOf(i, row[i].type().oid);
    if (source.has_value() && source->declared.empty()) {
      HELIOS_TRY(ConvertColumn(query, i, places[i], &row[i]));
    }
    HELIOS_TRY(SetPlace(places[i], &row[i]));
  }
  return Status::Ok();
}

}  // namespace helios::pl

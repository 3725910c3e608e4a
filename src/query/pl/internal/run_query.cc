// SQL statements, EXECUTE, and loops over rows.
#include <algorithm>

#include "common/base/sqlstate.h"
#include "common/types/io.h"
#include "query/pl/internal/conditions.h"
#include "query/pl/internal/frame.h"
#include "query/pl/internal/frame_scope.h"

namespace helios::pl {
namespace {

// Rows that a loop asks for at a time, at first and later. Not many: a query may lock or change
// something for each, and the loop may end early.
constexpr size_t kFirstRows = 10;
constexpr size_t kMoreRows = 50;

Status NothingToTake() {
  return Error(ErrorCode::kSyntaxError).Message("INTO used with a command that cannot return data");
}

}  // namespace

void CopyRow(const Chunk& chunk, size_t index, std::vector<Value>* row) {
  row->clear();
  for (const Vector& column : chunk.columns()) row->push_back(Value::FromVector(column, index));
}

Result<Running> Frame::Start(const Expression& expression) {
  const QueryText& text = tree_.queries[expression.query];
  for (int i = 1;; ++i) {
    HELIOS_TRY(PreparedQuery* const prepared, Prepare(expression));
    Running running(text, *prepared->query, prepared);
    running_sql_ = &text.text;
    auto rows = host_.Start(*running.query, values_);
    running_sql_ = nullptr;
    if (rows.ok()) {
      running.rows = std::move(rows).value();
      return running;
    }
    if (!rows.status().Is(ErrorCode::kStalePlan) || i == kPreparationsMax) {
      return InQuery(text, std::move(rows).status());
    }
    Discard(*prepared);
  }
}

Result<MadeQuery> Frame::Make(const Expression& text, const std::vector<Expression>& parameters) {
  MadeQuery made;
  HELIOS_TRY(EvaluateAs(text, {type_oid::kText}, &scratch_));
  if (scratch_.is_null()) {
    return Error(ErrorCode::kNullNotAllowed).Message("query string argument of EXECUTE is null");
  }
  made.text = made.statement = {QueryKind::kStatement, scratch_.bytes(), 0};
  HELIOS_TRY(made.parameters, EvaluateAll(parameters));
  return made;
}

Result<bool> Frame::RunFirstParts(MadeQuery& made) {
  auto parts = host_.Split(made.text);
  if (!parts.ok()) return InQuery(made.text, std::move(parts).status());
  for (size_t i = 0; i < parts->size(); ++i) {
    made.statement = std::move((*parts)[i]);
    if (i + 1 == parts->size()) break;
    HELIOS_TRY(Running running, StartMade(made));
    HELIOS_TRY(Drain(running).status());
  }
  return !parts->empty();
}

Result<Running> Frame::StartMade(MadeQuery& made) {
  for (int i = 1;; ++i) {
    auto query =
        host_.Prepare(made.statement, ParameterScope(made.parameters, tree_.sees_overloads));
    if (!query.ok()) return InQuery(made.text, std::move(query).status());
    made.query = std::move(query).value();
    Running running(made.text, *made.query, nullptr);
    running_sql_ = &made.text.text;
    auto rows = host_.Start(*made.query, made.parameters);
    running_sql_ = nullptr;
    if (rows.ok()) {
      running.rows = std::move(rows).value();
      return running;
    }
    if (!rows.status().Is(ErrorCode::kStalePlan) || i == kPreparationsMax) {
      return InQuery(made.text, std::move(rows).status());
    }
  }
}

Result<const Chunk*> Frame::Next(Running& running, size_t row_count_max) {
  running_sql_ = &running.text->text;
  auto chunk = running.rows->Next(row_count_max);
  running_sql_ = nullptr;
  if (!chunk.ok()) return InQuery(*running.text, std::move(chunk).status());
  return chunk;
}

Result<int64_t> Frame::Drain(Running& running) {
  int64_t row_count = 0;
  while (running.rows->shape() != nullptr) {
    HELIOS_TRY(host_.CheckInterrupts());
    HELIOS_TRY(const Chunk* const chunk, Next(running, kVectorRowsMax));
    if (chunk == nullptr) break;
    row_count += static_cast<int64_t>(chunk->row_count());
  }
  return running.query->command == Query::Command::kSelect ? row_count
                                                           : running.rows->affected_row_count();
}

Result<bool> Frame::TakeRow(Running& running, const RowTarget& target, const RowRule& rule) {
  const RowShapePtr shape = running.rows->shape();
  if (shape == nullptr) return NothingToTake();
  std::vector<Value> row;
  size_t row_count = 0;
  const size_t wanted = rule.must_be_one ? 2 : 1;
  while (row_count < wanted) {
    HELIOS_TRY(const Chunk* const chunk, Next(running, wanted - row_count));
    if (chunk == nullptr) break;
    if (row_count == 0 && chunk->row_count() > 0) CopyRow(*chunk, 0, &row);
    row_count += chunk->row_count();
  }
  if (row_count == 0 && rule.must_exist) {
    HELIOS_TRY(const ErrorCode code, ErrorCodeOf(kNoDataFound));
    return Error(code).Message("query returned no rows").Detail("{}", rule.detail);
  }
  if (row_count > 1 && rule.must_be_one) {
    HELIOS_TRY(const ErrorCode code, ErrorCodeOf(kTooManyRows));
    return Error(code)
        .Message("query returned more than one row")
        .Detail("{}", rule.detail)
        .Hint("{}", rule.hint);
  }
  HELIOS_TRY(SetTarget(target, shape, row_count > 0 ? &row : nullptr));
  return row_count > 0;
}

Result<std::string> Frame::ShowParameters(
    std::span<const std::pair<std::string, Value>> parameters) {
  std::string shown;
  if (!tree_.prints_strict_parameters) return shown;
  for (const auto& [name, value] : parameters) {
    shown += shown.empty() ? "parameters: " : ", ";
    shown += name + " = ";
    if (value.is_null()) {
      shown += "NULL";
      continue;
    }
    HELIOS_TRY(const std::string text, FormatTextValue(value, host_.text_format()));
    shown += '\'';
    for (const char c : text) shown.append(c == '\'' ? 2 : 1, c);
    shown += '\'';
  }
  return shown;
}

Status Frame::TakeOutputs(const Query& query, Rows& rows) {
  HELIOS_TRY(const Chunk* const chunk, rows.Next(1));
  if (chunk == nullptr) return Status::Ok();
  std::vector<Value> row;
  CopyRow(*chunk, 0, &row);
  const std::vector<Reference>& outputs = query.outputs;
  for (size_t i = 0; i < std::min(outputs.size(), row.size()); ++i) {
    const VariableDeclaration& variable = tree_.variables[outputs[i].slot];
    if (variable.is_constant) {
      return Error(ErrorCode::kErrorInAssignment)
          .Message("variable \"{}\" is declared CONSTANT", variable.name);
    }
    Place place;
    place.variable = outputs[i].slot;
    if (outputs[i].field) place.field = outputs[i].shape->names[*outputs[i].field];
    HELIOS_TRY(ConvertColumn(query, i, place, &row[i]));
    HELIOS_TRY(SetPlace(place, &row[i]));
  }
  return Status::Ok();
}

Status Frame::Run(const Sql& statement) {
  HELIOS_TRY(Running running, Start(statement.query));
  const Query::Command command = running.query->command;
  if (statement.target.exists()) {
    RowRule rule;
    rule.must_exist = statement.is_strict;
    rule.must_be_one = statement.is_strict || command == Query::Command::kModify;
    rule.hint = "Make sure the query returns a single row, or use LIMIT 1.";
    if (statement.is_strict) {
      std::vector<std::pair<std::string, Value>> parameters;
      for (const VariableId variable : running.prepared->variables) {
        parameters.emplace_back(tree_.variables[variable].name, values_[variable]);
      }
      HELIOS_TRY(rule.detail, ShowParameters(parameters));
    }
    HELIOS_TRY(row_count_, TakeRow(running, statement.target, rule));
  } else {
    if (statement.kind == StatementKind::kCall) {
      HELIOS_TRY(TakeOutputs(*running.query, *running.rows));
    } else if (statement.kind == StatementKind::kSql && running.rows->shape() != nullptr) {
      return Error(ErrorCode::kSyntaxError)
          .Message("query has no destination for result data")
          .Hint("{}", command == Query::Command::kSelect
                          ? "If you want to discard the results of a SELECT, use PERFORM instead."
                          : "");
    }
    HELIOS_TRY(row_count_, Drain(running));
  }
  if (command == Query::Command::kSelect || command == Query::Command::kModify) {
    SetFound(row_count_ > 0);
  }
  return Status::Ok();
}

// Unlike other statements, EXECUTE leaves FOUND alone, and may drop rows.
Status Frame::Run(const Execute& statement) {
  HELIOS_TRY(MadeQuery made, Make(statement.text, statement.parameters));
  HELIOS_TRY(const bool has_last, RunFirstParts(made));
  if (!has_last) {
    row_count_ = 0;
    return statement.target.exists() ? NothingToTake() : Status::Ok();
  }
  HELIOS_TRY(Running running, StartMade(made));
  if (!statement.target.exists()) {
    HELIOS_TRY(row_count_, Drain(running));
    return Status::Ok();
  }
  RowRule rule;
  rule.must_exist = rule.must_be_one = statement.is_strict;
  if (statement.is_strict) {
    std::vector<std::pair<std::string, Value>> parameters;
    for (size_t i = 0; i < made.parameters.size(); ++i) {
      parameters.emplace_back(fmt::format("${}", i + 1), made.parameters[i]);
    }
    HELIOS_TRY(rule.detail, ShowParameters(parameters));
  }
  HELIOS_TRY(row_count_, TakeRow(running, statement.target, rule));
  return Status::Ok();
}

Status Frame::LoopOver(Running& running, LabelId id, const RowTarget& target,
                       const StatementList& body) {
  const RowShapePtr shape = running.rows->shape();
  if (shape == nullptr) return NothingToTake();
  std::vector<Value> row;
  bool has_run = false;
  bool goes_on = true;
  while (goes_on) {
    HELIOS_TRY(const Chunk* const chunk, Next(running, has_run ? kMoreRows : kFirstRows));
    if (chunk == nullptr) break;
    for (size_t i = 0; goes_on && i < chunk->row_count(); ++i) {
      HELIOS_TRY(host_.CheckInterrupts());
      CopyRow(*chunk, i, &row);
      HELIOS_TRY(SetTarget(target, shape, &row));
      has_run = true;
      HELIOS_TRY(RunAll(body));
      goes_on = GoesOn(id);
    }
  }
  if (!has_run) HELIOS_TRY(SetTarget(target, shape, nullptr));
  SetFound(has_run);
  return Status::Ok();
}

Status Frame::Run(const ForQuery& statement) {
  HELIOS_TRY(Running running, Start(statement.query));
  return LoopOver(running, statement.id, statement.target, statement.body);
}

Status Frame::Run(const ForExecute& statement) {
  HELIOS_TRY(MadeQuery made, Make(statement.text, statement.parameters));
  HELIOS_TRY(Running running, StartMade(made));
  return LoopOver(running, statement.id, statement.target, statement.body);
}

Status Frame::Run(const EndTransaction& statement) {
  return host_.EndTransaction(statement.commit, statement.chain);
}

}  // namespace helios::pl

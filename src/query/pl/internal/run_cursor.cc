// Cursors. A cursor variable holds the name of a cursor of the session.
#include "query/pl/internal/frame.h"
#include "query/pl/internal/frame_scope.h"

namespace helios::pl {

Result<std::string> Frame::CursorName(VariableId cursor) const {
  if (values_[cursor].is_null()) {
    return Error(ErrorCode::kNullNotAllowed)
        .Message("cursor variable \"{}\" is null", tree_.variables[cursor].name);
  }
  return values_[cursor].bytes();
}

Status Frame::OpenQuery(VariableId cursor, std::optional<bool> scroll, Query& query,
                        std::span<const Value> values) {
  CursorOptions options;
  options.scroll = scroll;
  if (!values_[cursor].is_null()) {
    options.name = values_[cursor].bytes();
  } else if (tree_.variables[cursor].is_constant) {
    // It could not take the name that the host makes up.
    return Error(ErrorCode::kErrorInAssignment)
        .Message("variable \"{}\" is declared CONSTANT", tree_.variables[cursor].name);
  }
  HELIOS_TRY(std::string name, host_.OpenCursor(options, query, values));
  if (values_[cursor].is_null()) {
    values_[cursor] = Value::Bytes({type_oid::kRefcursor}, std::move(name));
  }
  return Status::Ok();
}

Status Frame::OpenBound(VariableId cursor, const std::vector<Expression>& arguments) {
  const CursorDeclaration& declaration = *tree_.variables[cursor].cursor;
  HELIOS_TRY(std::vector<Value> values, EvaluateAll(arguments));
  for (size_t i = 0; i < values.size(); ++i) {
    HELIOS_TRY(SetVariable(declaration.arguments[i], &values[i]));
  }
  return OpenPrepared(cursor, declaration.scroll, declaration.query);
}

Status Frame::OpenPrepared(VariableId cursor, std::optional<bool> scroll,
                           const Expression& expression) {
  for (int i = 1;; ++i) {
    HELIOS_TRY(PreparedQuery* const prepared, Prepare(expression));
    Status status = OpenQuery(cursor, scroll, *prepared->query, values_);
    if (status.ok()) return status;
    if (!status.Is(ErrorCode::kStalePlan) || i == kPreparationsMax) {
      return InQuery(tree_.queries[expression.query], std::move(status));
    }
    Discard(*prepared);
  }
}

Status Frame::Run(const Open& statement) {
  if (tree_.variables[statement.cursor].cursor != nullptr) {
    return OpenBound(statement.cursor, statement.arguments);
  }
  if (statement.query.exists()) {
    return OpenPrepared(statement.cursor, statement.scroll, statement.query);
  }
  HELIOS_TRY(MadeQuery made, Make(statement.text, statement.parameters));
  auto query = host_.Prepare(made.text, ParameterScope(made.parameters, tree_.sees_overloads));
  if (!query.ok()) return InQuery(made.text, std::move(query).status());
  Status status = OpenQuery(statement.cursor, statement.scroll, **query, made.parameters);
  return status.ok() ? status : InQuery(made.text, std::move(status));
}

Status Frame::Run(const Fetch& statement) {
  HELIOS_TRY(const std::string name, CursorName(statement.cursor));
  CursorStep step = statement.step;
  if (statement.count.exists()) {
    HELIOS_TRY(EvaluateAs(statement.count, {type_oid::kInt4}, &scratch_));
    if (scratch_.is_null()) {
      return Error(ErrorCode::kNullNotAllowed)
          .Message("relative or absolute cursor position is null");
    }
    step.count = scratch_.As<int32_t>();
  }
  if (!statement.target.exists()) {
    HELIOS_TRY(row_count_, host_.MoveCursor(name, step));
  } else {
    HELIOS_TRY(const std::unique_ptr<Rows> rows, host_.FetchCursor(name, step));
    HELIOS_TRY(const Chunk* const chunk, rows->Next(1));
    std::vector<Value> row;
    if (chunk != nullptr) CopyRow(*chunk, 0, &row);
    HELIOS_TRY(SetTarget(statement.target, rows->shape(), chunk != nullptr ? &row : nullptr));
    row_count_ = chunk != nullptr ? 1 : 0;
  }
  SetFound(row_count_ > 0);
  return Status::Ok();
}

Status Frame::Run(const Close& statement) {
  HELIOS_TRY(const std::string name, CursorName(statement.cursor));
  return host_.CloseCursor(name);
}

// Fetches single rows, so that WHERE CURRENT OF means the row of the loop.
Status Frame::Run(const ForCursor& statement) {
  const bool was_null = values_[statement.cursor].is_null();
  HELIOS_TRY(OpenBound(statement.cursor, statement.arguments));
  HELIOS_TRY(const std::string name, CursorName(statement.cursor));
  std::vector<Value> row;
  bool has_run = false;
  do {
    HELIOS_TRY(host_.CheckInterrupts());
    HELIOS_TRY(const std::unique_ptr<Rows> rows, host_.FetchCursor(name, CursorStep()));
    HELIOS_TRY(const Chunk* const chunk, rows->Next(1));
    if (chunk == nullptr) break;
    CopyRow(*chunk, 0, &row);
    HELIOS_TRY(SetRow(statement.variable, rows->shape(), &row));
    has_run = true;
    HELIOS_TRY(RunAll(statement.body));
  } while (GoesOn(statement.id));
  HELIOS_TRY(host_.CloseCursor(name));
  if (was_null) values_[statement.cursor] = routine_.type(statement.cursor).null;
  SetFound(has_run);
  return Status::Ok();
}

}  // namespace helios::pl

// SQL inside of a program: its own statements, dynamic ones, and cursors.
#include <algorithm>
#include <utility>

#include "dialect/oracle/errors/errors.h"
#include "dialect/oracle/procedural/internal/frame.h"

namespace helios::oracle {
namespace {

// Two at most, which is enough to tell whether there is exactly one.
Result<std::vector<Row>> TakeFirstRows(Rows& cursor) {
  std::vector<Row> rows;
  while (rows.size() < 2) {
    HELIOS_TRY(std::optional<Row> row, cursor.Next());
    if (!row.has_value()) break;
    rows.push_back(std::move(*row));
  }
  return rows;
}

// What RETURNING has given to the binds, as rows.
std::vector<Row> RowsOfBinds(std::span<Bind> binds) {
  std::vector<Row> rows(binds.empty() ? 0 : binds[0].returned.size());
  for (Bind& bind : binds) {
    for (size_t i = 0; i < rows.size(); ++i) rows[i].push_back(std::move(bind.returned[i]));
  }
  return rows;
}

}  // namespace

Status Frame::StoreOnlyRow(const Step& step, std::vector<Row> rows, bool is_query) {
  if (is_query) row_count_ = rows.empty() ? 0 : 1;
  if (rows.size() > 1) return plsql::ErrorOfException(1422);
  if (!rows.empty()) return StoreRow(step.targets, std::move(rows[0]));
  if (is_query) return plsql::ErrorOfException(1403);
  for (const plsql::Place& target : step.targets) HELIOS_TRY(Store(target, {}));
  return Status::Ok();
}

Status Frame::RunSql(const Step& step) {
  HELIOS_TRY(Call call, MakeCall(step.value));
  if (call.sql.kind == plsql::SqlKind::kQuery) {
    Result<std::vector<Row>> rows = engine_session_.Select(std::move(call), 2);
    if (!rows.ok()) return Checked(std::move(rows).status());
    return StoreOnlyRow(step, std::move(*rows), /*is_query=*/true);
  }
  const auto change = [&]() -> Status {
    std::vector<Row> returned;
    const Result<uint64_t> count = engine_session_.Change(std::move(call), &returned);
    row_count_ = count.ok() ? static_cast<int64_t>(*count) : 0;
    if (!count.ok()) return Checked(count.status());
    return StoreOnlyRow(step, std::move(returned), /*is_query=*/false);
  };
  return step.targets.empty() ? change() : engine_session_.transaction().Atomically(change);
}

Result<Bind> Frame::MakeBind(Datum datum) {
  if (datum.kind == Datum::Kind::kRecord) {
    return Broken("PLS-00457: expressions have to be of SQL types");
  }
  return Bind{.value = std::move(datum.value),
              .is_cursor = datum.kind == Datum::Kind::kCursor,
              .cursor = std::move(datum.rows)};
}

Status Frame::TakeOutputs(const Step& step, std::span<Bind> binds) {
  for (size_t i = 0; i < step.arguments.size(); ++i) {
    Bind& bind = binds[i];
    if (step.arguments[i].mode == plsql::Mode::kIn) {
      if (!bind.is_output && bind.returned.empty()) continue;
      return sql::dialect::oracle::Numbered(6536, "IN bind variable bound to an OUT position");
    }
    if (bind.returned.size() > 1) return plsql::ErrorOfException(1422);
    HELIOS_TRY(const plsql::Place place, PlaceOf(step.arguments[i]));
    HELIOS_TRY(Store(place, {.kind = bind.is_cursor ? Datum::Kind::kCursor : Datum::Kind::kValue,
                             .value = bind.returned.empty() ? bind.value : bind.returned[0],
                             .rows = std::static_pointer_cast<Rows>(bind.cursor)}));
  }
  if (!step.is_returning) return Status::Ok();
  return StoreOnlyRow(step, RowsOfBinds(binds.subspan(step.arguments.size())), /*is_query=*/false);
}

Status Frame::RunDynamic(const Step& step) {
  using sql::dialect::oracle::Numbered;
  HELIOS_TRY(const std::string text, EvaluateText(step.value));
  if (text.empty()) return Numbered(6535, "statement string in dynamic SQL is NULL or 0 length");
  HELIOS_TRY(const std::shared_ptr<ReadStatement> statement, runner_.ReadDynamic(text));
  const bool is_query = statement->kind() == StatementKind::kQuery;
  if (!is_query && !step.is_returning && !step.targets.empty()) {
    return Numbered(1007, "variable not in select list");
  }
  std::vector<Bind> binds;
  for (const plsql::Argument& argument : step.arguments) {
    HELIOS_TRY(Datum datum, Evaluate(argument.value));
    if (argument.mode == plsql::Mode::kOut) datum.value = Value::Null(datum.value.type());
    HELIOS_TRY(binds.emplace_back(), MakeBind(std::move(datum)));
  }
  for (size_t i = 0; step.is_returning && i < step.targets.size(); ++i) {
    HELIOS_TRY(Datum datum, Read(step.targets[i]));
    HELIOS_TRY(binds.emplace_back(), MakeBind(std::move(datum)));
  }
  Outcome outcome;
  HELIOS_TRY(runner_.Nest([&]() -> Status {
    HELIOS_TRY(outcome, runner_.Execute(*statement, binds));
    return Status::Ok();
  }));
  auto cursor = std::static_pointer_cast<Rows>(outcome.cursor);
  if (step.kind == Step::Kind::kOpenText) {
    return Store(step.targets[0], {.kind = Datum::Kind::kCursor, .rows = std::move(cursor)});
  }
  row_count_ = static_cast<int64_t>(outcome.row_count);
  if (!is_query) return TakeOutputs(step, binds);
  if (step.targets.empty()) return Status::Ok();
  HELIOS_TRY(std::vector<Row> rows, TakeFirstRows(*cursor));
  return StoreOnlyRow(step, std::move(rows), /*is_query=*/true);
}

Status Frame::OpenCursor(const Step& step) {
  const plsql::Place& place = step.targets[0];
  const plsql::Variable& variable = program_.variables[place.variable];
  plsql::SqlId query = step.value;
  if (variable.kind == plsql::Variable::Kind::kCursor) {
    if (data_[place.variable].rows != nullptr) {
      return sql::dialect::oracle::Numbered(6511, "PL/SQL: cursor already open");
    }
    HELIOS_TRY(Pass(step, *this, variable.parameters));
    query = variable.sample;
  }
  HELIOS_TRY(Call call, MakeCall(query));
  Result<std::shared_ptr<Rows>> rows = engine_session_.Open(std::move(call));
  if (!rows.ok()) return Checked(std::move(rows).status());
  return Store(place, {.kind = Datum::Kind::kCursor, .rows = std::move(*rows)});
}

Result<Rows*> Frame::FindOpen(plsql::VariableId cursor) {
  if (data_[cursor].rows == nullptr) return plsql::ErrorOfException(1001);
  return data_[cursor].rows.get();
}

Result<bool> Frame::Fetch(plsql::VariableId cursor, std::span<const plsql::Place> targets) {
  HELIOS_TRY(Rows* const rows, FindOpen(cursor));
  HELIOS_TRY(std::optional<Row> row, rows->Next());
  data_[cursor].has_found = row.has_value();
  if (row.has_value()) HELIOS_TRY(StoreRow(targets, std::move(*row)));
  return row.has_value();
}

}  // namespace helios::oracle

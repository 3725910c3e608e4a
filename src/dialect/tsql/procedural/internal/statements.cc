// The steps that run statements of the engine.
#include <algorithm>

#include "common/base/ascii.h"
#include "common/types/text.h"
#include "dialect/common/parser/statement_nodes.h"
#include "dialect/tsql/procedural/internal/interpreter.h"
#include "dialect/tsql/procedural/internal/objects.h"
#include "dialect/tsql/procedural/internal/text_size.h"
#include "query/session/program_support.h"
#include "query/sql/ast/table.h"
#include "query/sql/ast/util.h"

namespace helios::tsql {

namespace {

// Lets the statement give values for the identity column of the table.
void AllowIdentities(ast::Statement& statement, const std::string& table) {
  if (auto* const merge = ast::TryAs<ast::MergeStatement>(&statement)) {
    if (!EqualsIgnoringCase(merge->relation.name, table)) return;
    for (ast::MergeWhen& when : merge->whens) when.overriding = ast::Overriding::kSystem;
  }
  auto* const insert = ast::TryAs<ast::InsertStatement>(&statement);
  if (insert == nullptr) return;
  if (EqualsIgnoringCase(insert->relation.name, table))
    insert->overriding = ast::Overriding::kSystem;
  if (insert->with == nullptr) return;
  for (ast::CommonTable& common : insert->with->tables) AllowIdentities(*common.query, table);
}

Command CommandOf(ast::StatementKind kind) {
  using enum ast::StatementKind;
  return kind == kInsert   ? Command::kInsert
         : kind == kUpdate ? Command::kUpdate
         : kind == kDelete ? Command::kDelete
         : kind == kMerge  ? Command::kMerge
                           : Command::kSelect;
}

// Whether a column that is NOT NULL in its table is so in the result: no join or group adds NULLs.
bool KeepsNotNull(const ast::Statement* statement) {
  const auto* const select = ast::TryAs<ast::SelectStatement>(statement);
  return select != nullptr && select->with == nullptr && select->group_by.empty() &&
         select->from.size() == 1 && select->from[0]->kind == ast::FromKind::kTable;
}

// Hands on what routines of the engine tell.
class TellingSink final : public RowSink {
 public:
  using Tell = std::function<Status(const Message&)>;
  TellingSink(Take take, int32_t row_limit, Tell tell)
      : RowSink(std::move(take), row_limit), tell_(std::move(tell)) {}
  Status OnNotice(const compute::Notice& notice) override {
    return tell_({.text = notice.info.message});
  }

 private:
  const Tell tell_;
};

}  // namespace

std::string_view Interpreter::TextOfStep() const {
  const std::string_view text = frame_->program().text;
  const syntax::Step* const step = frame_->step;
  return step == nullptr ? "" : text.substr(step->begin, step->end - step->begin);
}

namespace {

ast::StatementPtr CloneForFrame(const ast::Statement& statement, const Frame& frame) {
  ast::StatementPtr copy = ast::Clone(statement);
  ast::ChangeRelations(*copy,
                       [&frame](ast::RelationName& name) { name.first_schema = frame.schema; });
  return copy;
}

}  // namespace

Result<compute::PreparedPtr> Interpreter::PrepareSql(const syntax::Sql& sql, Row* parameters) {
  constexpr size_t kPlansMax = 256;
  const compute::OwnershipChain chain(engine_session_.session(), frame_->chain_owner);
  HELIOS_TRY(transactions_.UseTableVariables(*sql.statement));
  std::vector<Oid> types;
  types.reserve(sql.parameters.size());
  for (const std::string& name : sql.parameters) {
    types.push_back(parameters->emplace_back(ValueOf(name)).type().oid);
  }
  const bool gives_identities = !options_.identity_insert.empty();
  const auto known = plans_.find({&sql, frame_->schema});
  if (known != plans_.end() && known->second.types == types && !gives_identities) {
    return known->second.prepared;
  }
  ast::StatementPtr statement = CloneForFrame(*sql.statement, *frame_);
  if (gives_identities) AllowIdentities(*statement, options_.identity_insert);
  HELIOS_TRY(
      compute::PreparedPtr prepared,
      engine_session_.session().Prepare(std::move(statement), std::string(TextOfStep()), types));
  if (plans_.size() >= kPlansMax) plans_.clear();
  if (!gives_identities && frame_->program().text.size() <= kKeptTextBytesMax) {
    plans_[{&sql, frame_->schema}] = {frame_->batch, std::move(types), prepared};
  }
  return prepared;
}

Status Interpreter::RunSql(const syntax::Sql& sql, RowSink& sink,
                           const EngineSession::Bound& bound) {
  Row parameters;
  HELIOS_TRY(const compute::PreparedPtr prepared, PrepareSql(sql, &parameters));
  const compute::OwnershipChain chain(engine_session_.session(), frame_->chain_owner);
  return engine_session_.Run(prepared, std::move(parameters), sink, bound);
}

Result<Row> Interpreter::Evaluate(const syntax::Sql& sql) {
  Row row;
  RowSink sink([&row](const Chunk& rows) {
    if (rows.row_count() > 0) row = RowAt(rows, 0);
    return Status::Ok();
  });
  HELIOS_TRY(RunSql(sql, sink));
  // A function that gives a set may give no row.
  if (row.empty()) return syntax::Numbered(512, "An expression has given no value.");
  return row;
}

std::vector<Column> Interpreter::ColumnsOf(const std::vector<compute::FieldDescription>& fields,
                                           const ast::Statement* statement) {
  std::vector<Column> columns;
  columns.reserve(fields.size());
  for (const compute::FieldDescription& field : fields) {
    const compute::FieldOrigin origin =
        engine_session_.session().FindOrigin(field).value_or(compute::FieldOrigin());
    // A text is not cut down to a code page on the server, and nvarchar loses nothing of it.
    const bool is_computed_text = IsStringType(field.type.oid) && origin.column.empty();
    columns.push_back(
        {.name = field.name == syntax::kNoColumnName ? "" : field.name,
         .type = syntax::DataTypeOf(field.type, is_computed_text ? "" : field.declared_type),
         .field = field,
         .is_nullable = !origin.is_not_null || !KeepsNotNull(statement),
         .is_identity = origin.is_identity});
  }
  return columns;
}

Status Interpreter::NoteIdentity(const compute::StatementFacts& facts) {
  if (facts.affected_rows.value_or(0) == 0) return Status::Ok();
  identity_ = facts.given_id.has_value() ? facts.given_id : facts.generated_id;
  if (facts.generated_id.has_value() && *facts.affected_rows > 1) {
    // The facts have the first number, and T-SQL tells the last. Not every role may ask for it.
    Row last;
    RowSink sink([&last](const Chunk& rows) {
      last = RowAt(rows, 0);
      return Status::Ok();
    });
    Status asked = engine_session_.session().ExecuteSimple("SELECT pg_catalog.lastval()", sink);
    if (!asked.Is(ErrorCode::kInsufficientPrivilege)) HELIOS_TRY(std::move(asked));
    identity_ = last.empty() ? std::nullopt : std::optional(last[0].As<int64_t>());
  }
  frame_->identity = identity_;
  return Status::Ok();
}

void Interpreter::NoteTable(const ast::RelationName& table) {
  const bool is_own = frame_->depth > 0 || table.name.starts_with('@');
  if (is_own && table.persistence == ast::Persistence::kTemporary)
    frame_->tables.push_back(table.name);
}

Status Interpreter::BeforeRun(const syntax::RunStep& step) {
  using enum ast::StatementKind;
  const ast::StatementKind kind = step.sql.statement->kind;
  if (options_.row_limit > 0 &&
      (CommandOf(step.kind) != Command::kSelect || kind == kCreateTableAs)) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("a write under SET ROWCOUNT is not supported");
  }
  if (!step.uses_tables) return Status::Ok();
  HELIOS_TRY(transactions_.BeforeStatement());
  return kind == kSelect ? Status::Ok() : transactions_.CheckWritable();
}

Result<Interpreter::Flow> Interpreter::Do(const syntax::RunStep& step) {
  const ast::Statement* const statement = step.sql.statement.get();
  if (options_.is_format_only) {
    Row parameters;
    HELIOS_TRY(const compute::PreparedPtr prepared, PrepareSql(step.sql, &parameters));
    const auto& fields = prepared->description.fields;
    if (fields.has_value()) HELIOS_TRY(Told(sink_->OnColumns(ColumnsOf(*fields, statement))));
    HELIOS_TRY(engine_session_.EndStatement());
    HELIOS_TRY(TellDone(CommandOf(step.kind), 0));
    return Flow::kOn;
  }
  HELIOS_TRY(BeforeRun(step));
  // The columns wait for the first rows: some drivers notice an error only if no result has begun.
  std::optional<std::vector<Column>> columns;
  const auto begin_result = [&] {
    if (!columns.has_value() || std::exchange(has_open_result_, true)) return Status::Ok();
    return Told(sink_->OnColumns(*columns));
  };
  TellingSink sink(
      [&](const Chunk& rows) -> Status {
        HELIOS_TRY(begin_result());
        const int32_t bytes_max = options_.text_bytes_max;
        const bool cuts = bytes_max > 0 && bytes_max < INT32_MAX && columns.has_value();
        Status sent =
            cuts ? sink_->OnRows(CutLongValues(rows, *columns, static_cast<size_t>(bytes_max)))
                 : sink_->OnRows(rows);
        // A value that the client's type cannot hold is an error of this statement alone.
        const bool is_of_value = !sent.ok() && SqlState(sent.code()).starts_with("22");
        return is_of_value ? std::move(sent) : Told(std::move(sent));
      },
      options_.row_limit,
      [this](const Message& message) { return Told(sink_->OnMessage(message)); });
  HELIOS_TRY(RunSql(step.sql, sink, [&](const std::vector<compute::FieldDescription>* fields) {
    if (fields != nullptr) columns = ColumnsOf(*fields, statement);
  }));
  HELIOS_TRY(begin_result());
  const compute::StatementFacts& facts = sink.facts();
  if (step.kind == ast::StatementKind::kInsert || facts.generated_id.has_value()) {
    HELIOS_TRY(NoteIdentity(facts));
  }
  if (const auto* const made = ast::TryAs<ast::CreateTableAsStatement>(statement)) {
    NoteTable(made->relation);
  }
  row_count_ = facts.affected_rows.value_or(sink.row_count());
  error_number_ = 0;
  // To drivers, a SELECT without a result has no count.
  const bool is_into = statement->kind == ast::StatementKind::kCreateTableAs;
  HELIOS_TRY(TellDone(is_into ? Command::kInsert : CommandOf(step.kind), row_count_));
  return Flow::kOn;
}

Result<Interpreter::Flow> Interpreter::Do(const syntax::AssignStep& step) {
  if (step.uses_tables) HELIOS_TRY(transactions_.BeforeStatement());
  std::vector<Row> rows;
  RowSink sink(!step.for_each_row.empty() ? Collect(&rows) : [&rows](const Chunk& chunk) {
    if (chunk.row_count() > 0) rows = {RowAt(chunk, chunk.row_count() - 1)};
    return Status::Ok();
  }, options_.row_limit);
  HELIOS_TRY(RunSql(step.sql, sink));
  if (step.needs_one_row && sink.row_count() > 1) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("a SELECT that builds up a variable over groups or sub-selects is not supported");
  }
  for (const Row& row : rows) {
    for (size_t i = 0; i < step.variables.size(); ++i) {
      Row computed;
      if (!step.for_each_row.empty()) {
        frame_->row = &row;
        HELIOS_TRY(computed, Evaluate(step.for_each_row[i]));
      }
      HELIOS_TRY(frame_->Set(step.variables[i], computed.empty() ? row[i] : computed[0]));
    }
  }
  row_count_ = sink.row_count();
  error_number_ = 0;
  return Flow::kOn;
}

Status Interpreter::Fetch(const syntax::CursorStep& step, Cursor* cursor) {
  fetch_status_ = cursor->next < cursor->rows->size() ? 0 : -1;
  if (fetch_status_ != 0) return Status::Ok();
  const Row& row = (*cursor->rows)[cursor->next++];
  if (row.size() != step.variables.size()) {
    return syntax::Numbered(16924, "FETCH needs as many variables as the cursor has columns.");
  }
  for (size_t i = 0; i < row.size(); ++i) HELIOS_TRY(frame_->Set(step.variables[i], row[i]));
  return Status::Ok();
}

// A cursor has the rows that its query gave when it was opened.
Result<Interpreter::Flow> Interpreter::Do(const syntax::CursorStep& step) {
  using Kind = syntax::CursorStep::Kind;
  constexpr size_t kCursorsMax = 32;
  error_number_ = 0;
  if (step.kind == Kind::kFetch) fetch_status_ = -1;
  auto found = cursors_.find({frame_, step.name});
  if (found == cursors_.end()) found = cursors_.find({nullptr, step.name});
  if (step.kind == Kind::kDeclare) {
    if (cursors_.size() >= kCursorsMax)
      return syntax::Numbered(16915, "Too many cursors are declared.");
    Cursor cursor{frame_->batch, &step.sql};
    for (const std::string& name : step.sql.parameters) cursor.parameters.push_back(ValueOf(name));
    cursors_[{step.is_local ? frame_ : nullptr, step.name}] = std::move(cursor);
    return Flow::kOn;
  }
  if (found == cursors_.end()) {
    return syntax::Numbered(16916,
                            fmt::format("A cursor with the name '{}' does not exist.", step.name));
  }
  Cursor& cursor = found->second;
  if (step.kind == Kind::kDeallocate) {
    cursors_.erase(found);
  } else if (step.kind == Kind::kOpen) {
    if (cursor.rows.has_value()) return syntax::Numbered(16905, "The cursor is already open.");
    // The query of a global cursor may be that of the procedure's caller.
    const compute::OwnershipChain chain(engine_session_.session(), cursor.batch == frame_->batch
                                                                       ? frame_->chain_owner
                                                                       : kInvalidOid);
    std::vector<Oid> types;
    types.reserve(cursor.parameters.size());
    for (const Value& value : cursor.parameters) types.push_back(value.type().oid);
    HELIOS_TRY(const compute::PreparedPtr query,
               engine_session_.session().Prepare(CloneForFrame(*cursor.query->statement, *frame_),
                                                 std::string(TextOfStep()), types));
    std::vector<Row> rows;
    RowSink sink(Collect(&rows), options_.row_limit);
    HELIOS_TRY(engine_session_.Run(query, cursor.parameters, sink));
    cursor.row_bytes = 0;
    for (const Row& row : rows) cursor.row_bytes += compute::BytesOfRow(row);
    cursor.rows = std::move(rows);
    cursor.next = 0;
  } else if (!cursor.rows.has_value()) {
    return syntax::Numbered(16917, "Cursor is not open.");
  } else if (step.kind == Kind::kClose) {
    cursor.rows.reset();
  } else {
    HELIOS_TRY(Fetch(step, &cursor));
  }
  return Flow::kOn;
}

Result<Interpreter::Flow> Interpreter::Do(const syntax::BulkStep& step) {
  HELIOS_TRY(
      const compute::PreparedPtr query,
      engine_session_.session().Prepare(sql::dialect::MakeSelectAll(step.table, step.columns),
                                        std::string(TextOfStep()), {}));
  bulk_ = {{ColumnsOf(*query->description.fields, nullptr)}, step};
  HELIOS_TRY(engine_session_.EndStatement());
  return Flow::kOn;
}

Result<Interpreter::Flow> Interpreter::Do(const syntax::Definition& step) {
  if (options_.is_format_only) return Flow::kOn;
  const bool is_variable = step.name.name.starts_with('@');
  if (is_variable) {
    // A loop declares its variable once. A rollback may have brought back one of an earlier batch.
    if (std::ranges::count(frame_->tables, step.name.name) > 0) return Flow::kOn;
    transactions_.ForgetTableVariable(step.name.name);
    HELIOS_TRY(DropTemporaryTable(engine_session_, step.name.name));
  } else if (step.object != ast::ObjectType::kDatabase) {
    HELIOS_TRY(transactions_.BeforeStatement());
    HELIOS_TRY(transactions_.CheckWritable());
  }
  if (step.kind == syntax::Definition::Kind::kTruncate) {
    HELIOS_TRY(const ast::RelationName table, InOwnSchema(step.name));
    HELIOS_TRY(RunDefinition(engine_session_, {.kind = step.kind, .name = table}, TextOfStep()));
  } else {
    HELIOS_TRY(RunDefinition(engine_session_, step, TextOfStep()));
  }
  if (step.kind == syntax::Definition::Kind::kCreateTable) NoteTable(step.name);
  row_count_ = error_number_ = 0;
  if (!is_variable) HELIOS_TRY(TellDone(Command::kOther, std::nullopt));
  return Flow::kOn;
}

}  // namespace helios::tsql

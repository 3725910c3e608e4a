#include "query/engine/routines/pl_query.h"

#include <algorithm>

#include "query/engine/routines/no_client.h"
#include "query/engine/routines/routine_runner.h"
#include "query/engine/routines/transition_tables.h"
#include "query/engine/session_impl.h"
#include "query/engine/statements/cursor.h"
#include "query/session/statement_names.h"
#include "query/sql/ast/util.h"
#include "query/sql/dialect_registry.h"
#include "query/sql/long_names.h"
#include "query/sql/parser/parser.h"
#include "query/sql/plan/node.h"
#include "query/sql/plan/source_nodes.h"
#include "query/sql/routines.h"

namespace helios::compute {

namespace {

namespace ast = sql::ast;

constexpr std::string_view kSelect = "SELECT ";
// Larger values are not kept until the next evaluation, which may never come.
constexpr size_t kKeptBytesMax = 64 << 10;

// Where `:=` or `=` stands outside of brackets and quotation marks.
Result<std::pair<size_t, size_t>> FindAssignment(std::string_view text) {
  int depth = 0;
  char quote = 0;
  for (size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    if (quote != 0) {
      if (c == quote) quote = 0;
    } else if (c == '\'' || c == '"') {
      quote = c;
    } else if (c == '(' || c == '[') {
      ++depth;
    } else if (c == ')' || c == ']') {
      --depth;
    } else if (depth == 0 && c == ':' && text.substr(i, 2) == ":=") {
      return std::pair{i, i + 2};
    } else if (depth == 0 && c == '=') {
      return std::pair{i, i + 1};
    }
  }
  return Error(ErrorCode::kSyntaxError).Message("syntax error in assignment");
}

sql::Variable VariableOf(const pl::Reference& reference) {
  sql::Variable variable;
  variable.slot = reference.slot;
  variable.type = reference.type;
  variable.field = reference.field;
  variable.name_count = reference.name_count;
  for (size_t i = 0; reference.shape != nullptr && i < reference.shape->names.size(); ++i) {
    variable.fields.emplace_back(reference.shape->names[i], reference.shape->types[i]);
  }
  variable.collation = reference.collation;
  variable.declared_type = reference.declared_type;
  const bool has_own = reference.field.has_value() && !reference.shape->collations.empty();
  if (has_own) variable.collation = reference.shape->collations[*reference.field];
  return variable;
}

// The expression that the plan evaluates once, without reading anything; null: it does more.
const expr::Expr* OnlyExpression(const sql::plan::Plan& plan) {
  using sql::plan::NodeKind;
  if (plan.writes || !plan.subplans.empty() || !plan.locks.empty() || plan.output.size() != 1) {
    return nullptr;
  }
  const auto one_row = [](const sql::plan::Node& node) -> const sql::plan::ValuesNode* {
    if (node.kind != NodeKind::kValues) return nullptr;
    const auto& values = static_cast<const sql::plan::ValuesNode&>(node);
    return values.rows.size() == 1 ? &values : nullptr;
  };
  if (const sql::plan::ValuesNode* values = one_row(*plan.root)) {
    return values->rows[0].size() == 1 ? values->rows[0][0].get() : nullptr;
  }
  if (plan.root->kind != NodeKind::kProject) return nullptr;
  const auto& project = static_cast<const sql::plan::ProjectNode&>(*plan.root);
  const sql::plan::ValuesNode* below = one_row(*project.children[0]);
  const bool is_plain = below != nullptr && below->rows[0].empty() && !project.shape_only &&
                        project.expressions.size() == 1;
  return is_plain ? project.expressions[0].get() : nullptr;
}

// `target := value`.
Status ParseAssignment(const std::string& text, PlQuery::Parsed* parsed) {
  HELIOS_TRY(const auto sign, FindAssignment(text));
  // The grammar knows such a target in UPDATE.
  HELIOS_TRY(std::vector<sql::RawStatement> update,
             sql::Parse("UPDATE t SET " + text.substr(0, sign.first) + " = NULL"));
  auto& assignment = ast::As<ast::UpdateStatement>(*update.at(0).statement).assignments.at(0);
  parsed->target = std::make_shared<ast::AssignmentTarget>(std::move(assignment.targets.at(0)));
  parsed->text = std::string(kSelect) + text.substr(sign.second);
  parsed->prefix_length = static_cast<int>(kSelect.size()) - static_cast<int>(sign.second);
  return Status::Ok();
}

// `routine`: the one that the text is of; null: it is PostgreSQL's.
Status ParsePiece(const pl::QueryText& text, const RoutineFrame* routine, bool cuts_names,
                  PlQuery::Parsed* parsed) {
  switch (text.kind) {
    case pl::QueryKind::kExpression:
      parsed->text = std::string(kSelect) + text.text;
      parsed->prefix_length = static_cast<int>(kSelect.size());
      break;
    case pl::QueryKind::kAssignment:
      HELIOS_TRY(ParseAssignment(text.text, parsed));
      break;
    case pl::QueryKind::kStatement:
      parsed->text = text.text;
      break;
  }
  if (routine != nullptr && routine->dialect != nullptr) {
    HELIOS_TRY(parsed->statement,
               routine->dialect->ReadOnlyStatement(parsed->text, routine->modes));
    if (parsed->statement != nullptr) return Status::Ok();
  }
  HELIOS_TRY(std::vector<sql::RawStatement> statements,
             sql::Parse(parsed->text, {.cuts_names = cuts_names}));
  if (statements.size() != 1) {
    return Error(ErrorCode::kSyntaxError).Message("exactly one statement is expected here");
  }
  parsed->statement = std::move(statements[0].statement);
  return Status::Ok();
}

// With its position in the piece.
Status Placed(Status status, int prefix_length) {
  if (status.ok()) return status;
  int& position = status.mutable_info().position;
  position = std::max(position - prefix_length, 0);
  return status;
}

pl::Query::Command CommandOf(const ast::Statement& statement) {
  switch (statement.kind) {
    case ast::StatementKind::kSelect:
      return IsPlannable(statement) ? pl::Query::Command::kSelect : pl::Query::Command::kUtility;
    case ast::StatementKind::kExecute:
    case ast::StatementKind::kFetch:
    case ast::StatementKind::kShow:
    case ast::StatementKind::kExplain:
      return pl::Query::Command::kSelect;
    case ast::StatementKind::kInsert:
    case ast::StatementKind::kUpdate:
    case ast::StatementKind::kDelete:
    case ast::StatementKind::kMerge:
      return pl::Query::Command::kModify;
    case ast::StatementKind::kCall:
      return pl::Query::Command::kCall;
    default:
      return pl::Query::Command::kUtility;
  }
}

}  // namespace

Result<std::unique_ptr<PlQuery>> PlQuery::Make(SessionImpl& session, const pl::QueryText& text,
                                               const pl::Scope& scope) {
  std::unique_ptr<PlQuery> query(new PlQuery(session));
  const auto make = [&]() -> Status {
    HELIOS_TRY(query->Parse(text));
    query->Capture(scope);
    HELIOS_TRY(query->TakeTarget(scope));
    HELIOS_TRY(query->TakeOutputs(scope));
    if (!IsPlannable(*query->prepared_->statement)) return Status::Ok();
    return query->Refresh();
  };
  HELIOS_TRY(Placed(make(), query->parsed_.prefix_length));
  return query;
}

Status PlQuery::CheckSyntax(const pl::QueryText& text) {
  Parsed parsed;
  Status status = ParsePiece(text, nullptr, /*cuts_names=*/true, &parsed);
  return Placed(std::move(status), parsed.prefix_length);
}

Status PlQuery::Parse(const pl::QueryText& text) {
  HELIOS_TRY(ParsePiece(text, session_.state().frames().routine(),
                        !sql::UsesLongName(text.text, session_.catalog().Glance()), &parsed_));
  prepared_ = std::make_shared<PreparedStatement>();
  prepared_->rules = &session_.state().rules();
  // The routine itself gives the row to the variables.
  if (auto* const perform = ast::TryAs<ast::PerformStatement>(parsed_.statement.get())) {
    parsed_.statement = std::exchange(perform->query, nullptr);
    prepared_->drops_rows = true;
  }
  prepared_->text = std::move(parsed_.text);
  command = CommandOf(*parsed_.statement);
  return Status::Ok();
}

void PlQuery::NoteRead(const pl::Reference& reference) {
  const size_t count = size_t{reference.slot} + 1;
  if (read_slots_.size() < count) {
    read_slots_.resize(count);
    prepared_->declared_types.resize(count, type_oid::kText);  // Of those that are not read.
  }
  read_slots_[reference.slot] = true;
  prepared_->declared_types[reference.slot] = reference.type.oid;
}

namespace {

// The columns that ON CONFLICT names. They are no expressions, yet may be taken for variables.
std::vector<std::string> ArbiterColumns(const ast::Statement& statement) {
  std::vector<std::string> columns;
  const auto* insert = ast::TryAs<ast::InsertStatement>(&statement);
  if (insert == nullptr || insert->on_conflict == nullptr) return columns;
  for (const ast::IndexElement& element : insert->on_conflict->elements) {
    if (!element.column.empty()) columns.push_back(element.column);
  }
  return columns;
}

}  // namespace

void PlQuery::Capture(const pl::Scope& scope) {
  auto names = std::make_shared<sql::VariableNames>();
  using Conflict = sql::VariableNames::Conflict;
  names->conflict = scope.conflict() == pl::NameConflict::kColumn     ? Conflict::kColumn
                    : scope.conflict() == pl::NameConflict::kVariable ? Conflict::kVariable
                                                                      : Conflict::kError;
  names->collation = scope.collation();
  names->sees_overloads = scope.sees_overloads();
  const auto look_up = [&](const ast::NameList& written) {
    const Result<std::optional<pl::Reference>> found = scope.Find(written);
    if (!found.ok()) {
      names->found.emplace(written, found.status());
    } else if (found->has_value()) {
      NoteRead(**found);
      names->found.emplace(written, VariableOf(**found));
    }
  };
  const auto look = [&](ast::Expr& expr) {
    if (auto* parameter = ast::TryAs<ast::Parameter>(&expr)) {
      if (const auto found = scope.FindParameter(parameter->number)) {
        NoteRead(*found);
        parameter->number = static_cast<int>(found->slot) + 1;
      }
    } else if (const auto* column = ast::TryAs<ast::ColumnRef>(&expr);
               column != nullptr && !column->names.empty()) {
      look_up(column->names);
    } else if (const auto* current = ast::TryAs<ast::CurrentOf>(&expr)) {
      look_up({current->cursor});
    }
    return ast::WalkStep::kDescend;
  };
  ast::WalkExprs(*parsed_.statement, look);
  for (const std::string& column : ArbiterColumns(*parsed_.statement)) look_up({column});
  if (const exec::TransitionCall* call = session_.routines().transitions()) {
    AddTransitionTables(*call, names.get());
  }
  prepared_->statement = std::move(parsed_.statement);
  if (parsed_.target != nullptr) {
    for (const ast::IndirectionStep& step : parsed_.target->steps) {
      for (const ast::ExprPtr* subscript : {&step.lower, &step.upper}) {
        if (*subscript != nullptr) ast::WalkExprs(**subscript, look);
      }
    }
  }
  prepared_->variables = std::move(names);
}

// The variable that an assignment is about, and the steps from there to the part.
Status PlQuery::TakeTarget(const pl::Scope& scope) {
  if (parsed_.target == nullptr) return Status::Ok();
  std::vector<std::string> names = {parsed_.target->name};
  for (const ast::IndirectionStep& step : parsed_.target->steps) {
    if (step.step != ast::IndirectionKind::kField) break;
    names.push_back(step.field);
  }
  HELIOS_TRY(const std::optional<pl::Reference> found, scope.Find(names));
  if (!found.has_value()) {
    return Error(ErrorCode::kSyntaxError)
        .Message("\"{}\" is not a known variable", parsed_.target->name);
  }
  std::vector<ast::IndirectionStep>& steps = parsed_.target->steps;
  steps.erase(steps.begin(), steps.begin() + static_cast<ptrdiff_t>(found->name_count) - 1);
  // Of the whole variable, the caller converts the value.
  if (steps.empty()) return Status::Ok();
  NoteRead(*found);
  prepared_->assigned_variable = VariableOf(*found);
  prepared_->assigned_part = std::move(parsed_.target);
  return Status::Ok();
}

Status PlQuery::TakeOutputs(const pl::Scope& scope) {
  if (command != Command::kCall) return Status::Ok();
  const auto& statement = ast::As<ast::CallStatement>(*prepared_->statement);
  sql::PlannerContext context = session_.catalog().MakePlannerContext();
  context.parameter_types = prepared_->declared_types;
  context.variables = prepared_->variables.get();
  context.rules = prepared_->rules;
  HELIOS_TRY(const sql::ProcedureCall call,
             sql::BindProcedureCall(ast::As<ast::FunctionCall>(*statement.call), context));
  if (call.procedure == nullptr) return Status::Ok();  // Built-in ones have no outputs.
  const catalog::Routine& routine = call.procedure->routine();
  for (size_t i = 0; i < routine.arguments.size(); ++i) {
    if (!routine.arguments[i].is_output()) continue;
    const ast::Expr* written = call.written[i];
    if (const auto* named = ast::TryAs<ast::NamedArgument>(written)) written = named->value.get();
    if (written != nullptr && sql::UserVariableOf(*written) != nullptr) continue;
    const auto* column = ast::TryAs<ast::ColumnRef>(written);
    std::optional<pl::Reference> found;
    if (column != nullptr) {
      HELIOS_TRY(found, scope.Find(column->names));
    }
    if (!found.has_value()) {
      return Error(ErrorCode::kSyntaxError)
          .Message(
              "procedure parameter \"{}\" is an output parameter but corresponding argument "
              "is not writable",
              routine.arguments[i].name);
    }
    output_types_.push_back({routine.arguments[i].type, routine.arguments[i].declared_type});
    outputs.push_back(*found);
  }
  return Status::Ok();
}

std::optional<pl::SourceType> PlQuery::SourceOf(size_t column, Oid given) const {
  const sql::plan::Plan* const plan = prepared_->plan.get();
  pl::SourceType source;
  if (column < output_types_.size()) {
    source = output_types_[column];
  } else if (plan != nullptr && column < plan->output.size()) {
    source = {plan->output[column].type, plan->output[column].declared_type};
  }
  if (source.type.oid == given)
    return source.declared.empty() ? std::nullopt : std::optional(source);
  // The plan may be newer than the rows of a cursor.
  const TypeLookup::UserType* const user =
      session_.catalog().Lookup().FindUserType(source.type.oid);
  const bool is_its_domain =
      user != nullptr && user->kind == TypeLookup::UserKind::kDomain && user->base.oid == given;
  return is_its_domain ? std::optional(source) : std::nullopt;
}

PlQuery::Basis PlQuery::FindBasis() {
  SessionState& state = session_.state();
  // A session whose database is gone finds that out where it plans.
  static_cast<void>(state.core().catalog.Refresh(state.database_oid(), &shared_));
  return {.shared = shared_.snapshot.get(),
          .own = state.has_txn() ? state.txn().catalog.get() : nullptr,
          .lookup = state.settings().text_format().lookup,
          .settings_generation = state.settings().generation(),
          .variables_generation = state.user_variables().generation(),
          .role = state.role()};
}

Status PlQuery::Refresh() {
  QueryRunner& runner = session_.runner();
  if (simple_ != nullptr && prepared_->plan == plan_ && FindBasis() == basis_) return Status::Ok();
  HELIOS_TRY(runner.EnsurePlan(*prepared_));
  basis_ = FindBasis();
  if (prepared_->plan == plan_) return Status::Ok();
  const expr::Expr* simple = OnlyExpression(*prepared_->plan);
  if (simple != nullptr)
    HELIOS_TRY(session_.catalog().CheckPrivileges(prepared_->plan->privileges));
  if (is_evaluating_) {
    // The running evaluation goes on with its own plan.
    simple_ = nullptr;
    return Status::Ok();
  }
  evaluation_.reset();
  plan_ = prepared_->plan;
  simple_ = simple;
  is_simple = simple != nullptr;
  return Status::Ok();
}

std::shared_ptr<const expr::Expr> PlQuery::FindExpression() {
  // An error shows when the query is evaluated.
  if (!Refresh().ok() || simple_ == nullptr) return nullptr;
  if (simple_->type.oid != plan_->output[0].type.oid) return nullptr;
  return std::shared_ptr<const expr::Expr>(plan_, simple_);
}

PlQuery::Evaluation& PlQuery::Ready(std::span<const Value> values,
                                    std::unique_ptr<Evaluation>* nested) {
  QueryRunner& runner = session_.runner();
  std::unique_ptr<Evaluation>& kept = is_evaluating_ ? *nested : evaluation_;
  if (kept == nullptr) {
    kept = std::make_unique<Evaluation>(*simple_, session_.catalog().ShareLookup(),
                                        runner.MakeEvalContext());
  }
  expr::EvalContext& context = kept->context;
  context.parameters = values;
  context.memory = &runner.memory();
  // It may have been made for an earlier statement.
  SessionState& state = session_.state();
  context.text_format = state.settings().text_format();
  context.transaction_start_us = state.txn().start_us;
  context.statement_start_us = state.statement_start_us();
  return *kept;
}

Result<bool> PlQuery::EvaluateInto(std::span<Value> values, uint32_t slot, Value* out) {
  HELIOS_TRY(Refresh());
  const bool does_more = evaluation_ != nullptr && evaluation_->has_looked_for_change &&
                         evaluation_->change == nullptr;
  // A variable of another type takes a converted value.
  if (simple_ == nullptr || does_more || simple_->type != values[slot].type()) {
    HELIOS_TRY(Evaluate(values, out));
    return false;
  }
  std::unique_ptr<Evaluation> nested;
  Evaluation& evaluation = Ready(values, &nested);
  if (!std::exchange(evaluation.has_looked_for_change, true)) {
    evaluation.change = expr::InPlaceChange::Make(*simple_, slot, evaluation.context);
  }
  if (evaluation.change == nullptr) {
    HELIOS_TRY(Evaluate(values, out));
    return false;
  }
  const bool outer = std::exchange(is_evaluating_, true);
  Result<bool> is_set = evaluation.change->Apply(&values[slot], out);
  is_evaluating_ = outer;
  if (is_set.ok() && !*is_set) out->SetType(plan_->output[0].type);
  return is_set;
}

Status PlQuery::Evaluate(std::span<const Value> values, Value* out) {
  HELIOS_TRY(Refresh());
  if (simple_ == nullptr) return EvaluateByPlan(values, out);
  if (evaluation_ != nullptr && evaluation_->numbers != nullptr &&
      evaluation_->numbers->Evaluate(values, out)) {
    out->SetType(plan_->output[0].type);
    return Status::Ok();
  }
  std::unique_ptr<Evaluation> nested;
  Evaluation& evaluation = Ready(values, &nested);
  if (evaluation.one_row != nullptr) {
    HELIOS_TRY(evaluation.one_row->Evaluate(out));
    out->SetType(prepared_->plan->output[0].type);
    return Status::Ok();
  }
  const bool outer = std::exchange(is_evaluating_, true);
  Chunk row;
  row.SetRowCount(1);
  Status status = evaluation.evaluator.Evaluate(row, &evaluation.result);
  is_evaluating_ = outer;
  HELIOS_TRY(std::move(status));
  *out = Value::FromVector(evaluation.result, 0);
  out->SetType(prepared_->plan->output[0].type);
  if (evaluation.result.physical() == PhysicalType::kVarlen &&
      out->bytes().size() > kKeptBytesMax) {
    evaluation.result = Vector();
    evaluation.evaluator.Forget();
  }
  return Status::Ok();
}

Portal PlQuery::MakePortal(std::span<const Value> values) const {
  Portal portal;
  portal.prepared = prepared_;
  portal.parameters.reserve(read_slots_.size());
  for (size_t slot = 0; slot < read_slots_.size(); ++slot) {
    portal.parameters.push_back(
        read_slots_[slot] ? values[slot] : Value::Null({prepared_->declared_types[slot], -1}));
  }
  return portal;
}

Portal PlQuery::MakeCursor(std::span<const Value> values) {
  if (cursor_ == nullptr) {
    cursor_ = std::make_shared<PreparedStatement>();
    cursor_->text = prepared_->text;
    cursor_->statement = prepared_->statement;
    cursor_->declared_types = prepared_->declared_types;
    cursor_->variables = prepared_->variables;
    cursor_->is_cursor = true;
  }
  Portal cursor = MakePortal(values);
  cursor.prepared = cursor_;
  cursor.declaration = cursor_->text;
  return cursor;
}

Status PlQuery::EvaluateByPlan(std::span<const Value> values, Value* out) {
  const std::vector<sql::plan::OutputColumn>& output = prepared_->plan->output;
  if (output.size() != 1) {
    return Error(ErrorCode::kSyntaxError).Message("query returned {} columns", output.size());
  }
  // A copy: starting the portal may plan anew, and so may a recursive call.
  const SqlType type = output[0].type;
  *out = Value::Null(type);
  out->SetPhysical(PhysicalTypeOf(type.oid, &session_.catalog().Lookup()));
  NoClient client("a function");
  Portal portal = MakePortal(values);
  HELIOS_TRY(session_.StartPortal(portal, client));
  size_t count = 0;
  HELIOS_TRY(PumpRows(session_.runner(), portal, 2, [&](const Chunk& rows) {
    if (count == 0) {
      *out = Value::FromVector(rows.column(0), 0);
      out->SetType(type);
    }
    count += rows.row_count();
    return Status::Ok();
  }));
  if (count < 2) return Status::Ok();
  return Error(ErrorCode::kCardinalityViolation).Message("query returned more than one row");
}

}  // namespace helios::compute

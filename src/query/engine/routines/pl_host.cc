#include "query/engine/routines/pl_host.h"

#include <algorithm>
#include <ranges>

#include "common/base/canceled.h"
#include "common/base/sqlstate.h"
#include "common/catalog/names.h"
#include "query/engine/routines/no_client.h"
#include "query/engine/routines/pl_query.h"
#include "query/engine/routines/pl_rows.h"
#include "query/engine/session_impl.h"
#include "query/engine/statements/cursor.h"
#include "query/engine/statements/handlers.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/routine_names.h"
#include "query/session/transactions/savepoints.h"
#include "query/sql/dialect_registry.h"
#include "query/sql/parser/parser.h"
#include "query/sql/routines.h"

namespace helios::compute {

namespace {

// The text before `suffix`, whose case does not matter; nothing: it ends otherwise.
std::optional<std::string_view> Before(std::string_view text, std::string_view suffix) {
  if (text.size() <= suffix.size()) return std::nullopt;
  const std::string_view end = text.substr(text.size() - suffix.size());
  const auto same = [](char a, char b) { return (a >= 'A' && a <= 'Z' ? a + 32 : a) == b; };
  if (!std::equal(end.begin(), end.end(), suffix.begin(), same)) return std::nullopt;
  std::string_view rest = text.substr(0, text.size() - suffix.size());
  while (!rest.empty() && rest.back() == ' ') rest.remove_suffix(1);
  return rest;
}

Notice::Severity SeverityOf(pl::Severity severity) {
  switch (severity) {
    case pl::Severity::kDebug:
      return Notice::Severity::kDebug;
    case pl::Severity::kLog:
      return Notice::Severity::kLog;
    case pl::Severity::kInfo:
      return Notice::Severity::kInfo;
    case pl::Severity::kNotice:
      return Notice::Severity::kNotice;
    case pl::Severity::kWarning:
      return Notice::Severity::kWarning;
  }
  return Notice::Severity::kNotice;
}

// A composite type has a row type as well: it is itself. `missing`: what to say if there is none.
Result<SqlType> ResolveComposite(SessionCatalog& catalog, const std::vector<std::string>& names,
                                 const Status& missing) {
  sql::ast::TypeName name;
  name.names = names;
  const Result<SqlType> type = ResolveDeclaredType(catalog, name);
  if (!type.ok()) return missing;
  const catalog::UserType* user = catalog.Current()->FindUserType(type->oid);
  if (user == nullptr || user->type_kind != catalog::UserType::TypeKind::kComposite) return missing;
  return *type;
}

}  // namespace

PlHost::~PlHost() = default;

// --- types

Status PlHost::NoteUse(SqlType type) {
  if (used_ == nullptr || type.oid < kFirstUserOid) return Status::Ok();
  const std::shared_ptr<const catalog::Snapshot> snapshot = session_.catalog().Current();
  const catalog::UserType* user = snapshot->FindUserType(type.oid);
  if (user == nullptr) return Status::Ok();
  const Oid oid = user->relation != kInvalidOid ? user->relation : user->oid;
  used_->emplace_back(oid, snapshot->Find(oid));
  return Status::Ok();
}

Result<SqlType> PlHost::ResolveType(std::string_view text) {
  SessionCatalog& catalog = session_.catalog();
  SqlType type;
  if (const auto relation = Before(text, "%rowtype")) {
    HELIOS_TRY(const std::vector<std::string> names, catalog::ParseQualifiedName(*relation));
    sql::ast::RelationName name;
    name.name = names.back();
    if (names.size() > 1) name.schema = names[names.size() - 2];
    name.location = -1;
    const Result<const catalog::Table*> table = FindTableOrView(catalog, name);
    if (table.ok()) {
      type = {catalog::RowTypeOf((*table)->oid), -1};
    } else {
      HELIOS_TRY(type, ResolveComposite(catalog, names, table.status()));
    }
  } else if (const auto column = Before(text, "%type")) {
    sql::ast::TypeName name;
    HELIOS_TRY(name.names, catalog::ParseQualifiedName(*column));
    name.percent_type = true;
    HELIOS_TRY(type, ResolveDeclaredType(catalog, name));
  } else {
    HELIOS_TRY(const sql::ast::TypeName name, sql::ParseTypeName(text, {.cuts_names = true}));
    HELIOS_TRY(type, ResolveDeclaredType(catalog, name));
  }
  HELIOS_TRY(NoteUse(type));
  return type;
}

std::string PlHost::DeclaredTypeOf(std::string_view text) {
  const std::optional<std::string_view> written = Before(text, "%type");
  if (!written.has_value()) return "";
  const Result<std::vector<std::string>> names = catalog::ParseQualifiedName(*written);
  if (!names.ok() || names->size() < 2) return "";
  sql::ast::RelationName relation;
  relation.name = names->end()[-2];
  if (names->size() > 2) relation.schema = names->end()[-3];
  const Result<const catalog::Table*> table = FindTableOrView(session_.catalog(), relation);
  const catalog::Column* const column = table.ok() ? (*table)->FindColumn(names->back()) : nullptr;
  return column == nullptr ? "" : column->declared_type;
}

std::vector<std::string> PlHost::DeclaredTypesOfFields(Oid type) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = session_.catalog().Current();
  const catalog::UserType* const composite = snapshot->FindUserType(type);
  std::vector<std::string> declared;
  if (composite == nullptr) return declared;
  for (const catalog::Column& field : composite->fields) {
    if (!field.dropped) declared.push_back(field.declared_type);
  }
  if (std::ranges::all_of(declared, &std::string::empty)) declared.clear();
  return declared;
}

const TextFormat& PlHost::text_format() {
  session_.catalog().Lookup();
  return session_.state().settings().text_format();
}

Result<std::unique_ptr<PlHost::Conversion>> PlHost::MakeConversion(const pl::SourceType& from,
                                                                   SqlType to) {
  sql::PlannerContext context = session_.catalog().MakePlannerContext();
  context.rules = &session_.state().rules();
  HELIOS_TRY(expr::ExprPtr cast, sql::BindAssignmentCast(from.type, from.declared, to, context));
  return std::make_unique<Conversion>(std::move(cast), session_.runner().MakeEvalContext());
}

Status PlHost::Cast(SqlType type, Value* value) {
  const SqlType from = value->type();
  const bool is_builtin = type.oid < kFirstUserOid;
  if (value->is_null() && is_builtin) {
    *value = Value::Null(type);
    return Status::Ok();
  }
  if (from.oid == type.oid && (type.typmod < 0 || from.typmod == type.typmod) && is_builtin) {
    return Status::Ok();
  }
  return CastFrom({from.valid() ? from : SqlType{type_oid::kText, -1}, {}}, type, value);
}

Status PlHost::CastFrom(const pl::SourceType& source, SqlType type, Value* value) {
  const TypeLookup* lookup = &session_.catalog().Lookup();
  const uint64_t generation = session_.state().settings().generation();
  const sql::binder::Rules* const rules = &session_.state().rules();
  if (lookup != conversions_lookup_.get() || generation != conversions_generation_ ||
      rules != conversions_rules_) {
    conversions_rules_ = rules;
    conversions_.clear();
    conversions_lookup_ = session_.catalog().ShareLookup();
    conversions_generation_ = generation;
  }
  const SqlType from = source.type;
  const TypePair key = {{from.oid, from.typmod, source.declared}, {type.oid, type.typmod}};
  std::unique_ptr<Conversion>& kept = conversions_[key];
  if (kept == nullptr) {
    HELIOS_TRY(kept, MakeConversion(source, type));
  }
  // A domain's condition may call routines that convert too.
  std::unique_ptr<Conversion> conversion = std::move(kept);
  Chunk row;
  if (value->is_null()) {
    row.AddColumn(Vector::ConstantNull(from, PhysicalTypeOf(from.oid, lookup)));
  } else {
    row.AddColumn(value->ToConstant());
  }
  row.SetRowCount(1);
  // 'now' means this transaction's start.
  conversion->context.text_format = session_.state().settings().text_format();
  Vector result;
  HELIOS_TRY(conversion->evaluator.Evaluate(row, &result));
  *value = Value::FromVector(result, 0);
  value->SetType(type);
  if (lookup == conversions_lookup_.get() && generation == conversions_generation_ &&
      rules == conversions_rules_) {
    conversions_[key] = std::move(conversion);
  }
  return Status::Ok();
}

// --- queries

Result<std::unique_ptr<pl::Query>> PlHost::Prepare(const pl::QueryText& text,
                                                   const pl::Scope& scope) {
  HELIOS_TRY(std::unique_ptr<PlQuery> query, PlQuery::Make(session_, text, scope));
  return std::unique_ptr<pl::Query>(std::move(query));
}

Result<std::vector<pl::QueryText>> PlHost::Split(const pl::QueryText& text) {
  // Most texts are one statement, and need not be parsed for that.
  const bool is_plain = text.text.find(';') == std::string::npos &&
                        text.text.find("--") == std::string::npos &&
                        text.text.find("/*") == std::string::npos;
  if (is_plain && text.text.find_first_not_of(" \t\r\n\f") != std::string::npos) {
    return std::vector<pl::QueryText>{text};
  }
  HELIOS_TRY(const std::vector<sql::RawStatement> statements, sql::Parse(text.text));
  std::vector<pl::QueryText> parts;
  for (const sql::RawStatement& statement : statements) {
    parts.push_back({text.kind, std::string(statement.text), text.location});
  }
  return parts;
}

Status PlHost::Evaluate(pl::Query& query, std::span<const Value> values, Value* out) {
  HELIOS_TRY(static_cast<PlQuery&>(query).Evaluate(values, out));
  KeepWrites();
  return Status::Ok();
}

Result<bool> PlHost::EvaluateInto(pl::Query& query, std::span<Value> values, uint32_t slot,
                                  Value* out) {
  return static_cast<PlQuery&>(query).EvaluateInto(values, slot, out);
}

std::shared_ptr<const expr::Expr> PlHost::FindExpression(pl::Query& query) {
  return static_cast<PlQuery&>(query).FindExpression();
}

Result<std::unique_ptr<pl::Rows>> PlHost::Start(pl::Query& query, std::span<const Value> values) {
  NoClient client("PL/pgSQL");
  Portal portal = static_cast<PlQuery&>(query).MakePortal(values);
  HELIOS_TRY(session_.StartPortal(portal, client));
  KeepWrites();
  return std::make_unique<PlRows>(*this, std::move(portal));
}

// --- the transaction

Status PlHost::Within(const std::function<Status()>& body) {
  SessionState& state = session_.state();
  const RoutineFrame* const routine = state.frames().routine();
  const bool keeps_writes =
      routine != nullptr &&
      std::ranges::any_of(sql::RegisteredDialects(), [routine](const sql::DialectParts& parts) {
        return parts.handlers_keep_writes && routine->dialect == &parts.routine_parser();
      });
  if (keeps_writes) keeping_blocks_.push_back({routine, state.txn().savepoints.size()});

  SubTransaction part(state, session_.portals());
  Status status = body();
  if (keeps_writes) keeping_blocks_.pop_back();
  if (status.ok()) {
    part.Release();
  } else {
    part.Undo(/*keeps_locks=*/keeps_writes);
  }
  return status;
}

void PlHost::KeepWrites() {
  if (keeping_blocks_.empty()) return;
  Transaction& txn = session_.state().txn();
  const RoutineFrame* routine = session_.state().frames().routine();
  size_t savepoint_count = txn.savepoints.size();
  for (const KeepingBlock& block : std::views::reverse(keeping_blocks_)) {
    // A statement or another savepoint in between may still take the writes back.
    while (routine != nullptr && routine != block.routine && routine->caller == nullptr)
      routine = routine->outer;
    if (routine != block.routine || block.savepoint_index != --savepoint_count) return;
    txn.savepoints[block.savepoint_index].first_command = txn.command() + 1;
  }
}

Status PlHost::EndTransaction(bool commit, bool chain) {
  SessionState& state = session_.state();
  const RoutineFrame* routine = state.frames().routine();
  if (routine == nullptr || !routine->may_end_transaction ||
      state.frames().statement() != nullptr) {
    return Error(ErrorCode::kInvalidTransactionTermination)
        .Message("invalid transaction termination");
  }
  if (!state.txn().savepoints.empty()) {
    return Error(ErrorCode::kInvalidTransactionTermination)
        .Message("cannot {} while a subtransaction is active", commit ? "commit" : "roll back");
  }
  for (PlRows* rows : open_rows_) HELIOS_TRY(rows->Keep());
  return session_.block().EndInProcedure(commit, chain);
}

MemoryTracker& PlHost::memory() { return session_.runner().memory(); }

Status PlHost::CheckInterrupts() {
  SessionState& state = session_.state();
  if (!state.canceled().load(std::memory_order_relaxed)) [[likely]]
    return Status::Ok();
  return state.cancellation().Explain(Canceled());
}

Status PlHost::Report(pl::Severity severity, std::string_view sqlstate, const ErrorInfo& info) {
  Notice notice;
  notice.severity = SeverityOf(severity);
  notice.sqlstate = sqlstate;
  notice.info = info;
  session_.state().SendNotice(std::move(notice));
  return Status::Ok();
}

// --- cursors

Result<std::string> PlHost::OpenCursor(const pl::CursorOptions& options, pl::Query& query,
                                       std::span<const Value> values) {
  std::string name = options.name;
  while (name.empty() || (options.name.empty() && session_.portals().Find(name) != nullptr)) {
    name = fmt::format("<unnamed portal {}>", ++cursor_count_);
  }
  if (session_.portals().Find(name) != nullptr) {
    return Error(ErrorCode::kDuplicateCursor).Message("cursor \"{}\" already in use", name);
  }
  Portal cursor = static_cast<PlQuery&>(query).MakeCursor(values);
  HELIOS_TRY(ResolveExecute(session_, &cursor));
  cursor.name = name;
  cursor.scroll = options.scroll.value_or(false);
  cursor.no_scroll = !options.scroll.value_or(true);
  HELIOS_TRY(compute::OpenCursor(session_, std::move(cursor)));
  return name;
}

Result<std::unique_ptr<pl::Rows>> PlHost::RunFetch(std::string_view name, pl::CursorStep step,
                                                   bool move, int64_t* moved) {
  using Kind = pl::CursorStep::Kind;
  sql::ast::FetchStatement fetch;
  fetch.cursor = name;
  fetch.move = move;
  fetch.count = step.count;
  fetch.direction = step.kind == Kind::kForward    ? sql::ast::FetchDirection::kForward
                    : step.kind == Kind::kBackward ? sql::ast::FetchDirection::kBackward
                    : step.kind == Kind::kAbsolute ? sql::ast::FetchDirection::kAbsolute
                                                   : sql::ast::FetchDirection::kRelative;
  UtilityResult result;
  HELIOS_TRY(compute::RunFetch(session_, fetch, &result));
  Portal portal;
  portal.fields = std::move(result.fields);
  portal.rows = std::move(result.rows);
  portal.facts = result.facts;
  auto rows = std::make_unique<PlRows>(*this, std::move(portal));
  if (moved != nullptr) *moved = rows->affected_row_count();
  return rows;
}

Result<std::unique_ptr<pl::Rows>> PlHost::FetchCursor(std::string_view name, pl::CursorStep step) {
  return RunFetch(name, step, /*move=*/false, nullptr);
}

Result<int64_t> PlHost::MoveCursor(std::string_view name, pl::CursorStep step) {
  int64_t moved = 0;
  HELIOS_TRY(RunFetch(name, step, /*move=*/true, &moved).status());
  return moved;
}

Status PlHost::CloseCursor(std::string_view name) {
  return compute::CloseCursor(session_.portals(), name);
}

}  // namespace helios::compute

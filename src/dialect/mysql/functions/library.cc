#include "dialect/mysql/functions/library.h"

#include <algorithm>
#include <charconv>

#include "common/base/ascii.h"
#include "common/base/bounded_work.h"
#include "common/base/hash.h"
#include "common/catalog/objects.h"
#include "common/types/io.h"
#include "common/types/text.h"
#include "dialect/common/parser/server_query.h"
#include "dialect/mysql/functions/system_variables.h"
#include "dialect/mysql/parser/text_search.h"
#include "dialect/mysql/rules/fit.h"
#include "dialect/mysql/system_views/catalog_facts.h"
#include "dialect/mysql/system_views/shown_expression.h"
#include "query/engine/session_impl.h"
#include "query/session/compute_nodes/session_coordinator.h"
#include "query/session/settings/session_settings.h"

namespace helios::compute {

namespace {

constexpr std::string_view kSchema = "mysql.";

// One evaluation for one row.
struct Call {
  SessionImpl& session;
  std::span<const Vector* const> arguments;
  size_t row;
  Vector& out;
  size_t out_row;

  std::string Text(size_t index) const { return std::string(arguments[index]->View(row)); }
  Status Return(std::string_view text) const {
    out.SetString(out_row, text);
    return Status::Ok();
  }
  Status Return(int64_t number) const {
    out.Set<int64_t>(out_row, number);
    return Status::Ok();
  }
  Status ReturnNull() const {
    out.SetNull(out_row);
    return Status::Ok();
  }
};

// --- variables

Status SystemText(const Call& call) {
  HELIOS_TRY(const std::optional<std::string> value,
             GetSystemVariable(call.session, call.Text(0), call.Text(1)));
  return value.has_value() ? call.Return(*value) : call.ReturnNull();
}

Status SystemNumber(const Call& call) {
  HELIOS_TRY(const std::optional<std::string> value,
             GetSystemVariable(call.session, call.Text(0), call.Text(1)));
  if (!value.has_value()) return call.ReturnNull();
  if (*value == "ON" || *value == "OFF") return call.Return(int64_t{*value == "ON"});
  int64_t number = 0;
  std::from_chars(value->data(), value->data() + value->size(), number);
  return call.Return(number);
}

Status SystemReal(const Call& call) {
  HELIOS_TRY(const std::optional<std::string> value,
             GetSystemVariable(call.session, call.Text(0), call.Text(1)));
  double number = 0;
  if (value.has_value()) std::from_chars(value->data(), value->data() + value->size(), number);
  call.out.Set<double>(call.out_row, number);
  return Status::Ok();
}

Status SetSystem(const Call& call) {
  std::optional<std::string> value;
  if (!call.arguments[1]->IsNull(call.row)) value = call.Text(1);
  HELIOS_TRY(SetSystemVariable(call.session, call.Text(0), value, call.Text(2)));
  return call.ReturnNull();
}

Status ResetSystem(const Call& call) {
  HELIOS_TRY(ResetSystemVariable(call.session, call.Text(0), call.Text(1)));
  return call.ReturnNull();
}

Status GetUser(const Call& call) {
  const Value value = call.session.state().user_variables().Get(call.Text(0));
  if (value.is_null()) return call.ReturnNull();
  if (value.type().oid == type_oid::kBytea && call.out.type().oid == type_oid::kBytea) {
    return call.Return(value.bytes());
  }
  HELIOS_TRY(const std::string text, FormatTextValue(value, call.session.text_format()));
  return call.Return(text);
}

// The value is the result, too.
Status SetUser(const Call& call) {
  const Vector& value = *call.arguments[1];
  call.out.CopyFrom(call.out_row, value, call.row);
  return call.session.state().user_variables().Set(call.Text(0), Value::FromVector(value, call.row),
                                                   call.session.text_format());
}

// --- databases

Status UseDatabase(const Call& call) {
  SessionCatalog& catalog = call.session.catalog();
  const std::string name = call.Text(0);
  // Tools connect to `mysql` since it is always there.
  if (catalog.Lookup().SchemaNamed(name) == nullptr && name != "mysql") {
    return Error(ErrorCode::kInvalidCatalogName).Message("Unknown database '{}'", name);
  }
  const LastingChange lasting(call.session);
  HELIOS_TRY(
      SetSetting(catalog, "search_path", sql::dialect::NameAsValue({name}), /*local=*/false));
  return call.ReturnNull();
}

// --- what the last statements have done

Status LastInsertId(const Call& call) {
  return call.Return(VariablesOf(call.session).last_insert_id());
}
// LAST_INSERT_ID(5) is 5, and the next call without an argument gives it again.
Status SetLastInsertId(const Call& call) {
  const int64_t id = call.arguments[0]->At<int64_t>(call.row);
  VariablesOf(call.session).set_last_insert_id(id);
  return call.Return(id);
}
// The row that an INSERT has met in place of its own. Always true.
Status NoteDuplicate(const Call& call) {
  call.session.state().effects().generated_id.reset();
  call.session.state().effects().given_id = call.arguments[0]->At<int64_t>(call.row);
  call.out.Set<uint8_t>(call.out_row, 1);
  return Status::Ok();
}
Status RowCount(const Call& call) {
  const StatementFacts& facts = call.session.state().last_facts();
  const bool has_rows = facts.affected_rows.has_value();
  if (has_rows) {
    return call.Return(static_cast<int64_t>(*facts.affected_rows - facts.unchanged_rows));
  }
  return call.Return(facts.kind == sql::ast::StatementKind::kSelect ? int64_t{-1} : int64_t{0});
}
Status FoundRows(const Call& call) { return call.Return(VariablesOf(call.session).found_rows()); }
// The second argument is the limit of a query that would give as many rows as the first one says.
Status LimitFound(const Call& call) {
  VariablesOf(call.session).set_found_rows(call.arguments[0]->At<int64_t>(call.row));
  if (call.arguments[1]->IsNull(call.row)) return call.ReturnNull();
  return call.Return(call.arguments[1]->At<int64_t>(call.row));
}

// --- statements

// PREPARE name FROM text. A name that is taken gets the new statement.
Status PrepareStatement(const Call& call) {
  SessionImpl& session = call.session;
  if (call.arguments[1]->IsNull(call.row)) {
    return Error(ErrorCode::kSyntaxError).Message("the text of a prepared statement is NULL");
  }
  const std::string name = call.Text(0);
  std::string text = call.Text(1);
  HELIOS_TRY(sql::ast::StatementPtr statement,
             session.state().dialect().ReadOnlyStatement(text, session.state().modes()));
  HELIOS_TRY(std::shared_ptr<PreparedStatement> prepared,
             session.MakePrepared(std::move(text), std::move(statement), {}));
  session.ForgetStatement(name);
  HELIOS_TRY(session.AddName(name, std::move(prepared), /*from_sql=*/true));
  return call.ReturnNull();
}

Status Warn(const Call& call) {
  call.session.state().SendNotice(Notice::Severity::kWarning, "01000", call.Text(0));
  return call.ReturnNull();
}

// --- values

// The value, the type and its modifier, the column's name, and sql::mysql::Fitting.
Status Fit(const Call& call) {
  const auto flag = [&call](size_t index) {
    return call.arguments[index]->At<uint8_t>(call.row) != 0;
  };
  const SqlType type{call.arguments[1]->At<Oid>(call.row),
                     call.arguments[2]->At<int32_t>(call.row)};
  HELIOS_TRY(
      const sql::mysql::Fitted fitted,
      sql::mysql::FitText(call.arguments[0]->View(call.row), type, call.Text(3), {flag(4), flag(5)},
                          call.session.catalog().Lookup(), call.session.text_format()));
  if (!fitted.warning.ok()) {
    call.session.state().SendNotice({Notice::Severity::kWarning, "01000", fitted.warning.info()});
  }
  if (call.out.type().oid == type_oid::kText) HELIOS_TRY(ValidateUtf8WithZeros(fitted.text));
  return call.Return(fitted.text);
}

Status SearchQuery(const Call& call) {
  return call.Return(
      sql::mysql::SearchQueryOf(call.Text(0), call.arguments[1]->At<int32_t>(call.row) != 0));
}

// --- locks that applications give a meaning to

AdvisoryLocks::Key LockKey(const Call& call) {
  // Names that differ by their case are one, as in MySQL.
  return {call.session.state().database_oid(), /*is_pair=*/false,
          HashBytes("mysql." + AsciiLower(call.Text(0)))};
}

Result<bool> Lock(SessionState& state, AdvisoryLocks::Request request) {
  request.canceled = &state.canceled();
  return state.core().coordinator->Lock(state.process_id(), std::move(request));
}

// 1: the session has the lock. 0: another one has kept it for so many seconds. A negative number
// waits for ever.
Status GetLock(const Call& call) {
  SessionState& state = call.session.state();
  const double seconds = call.arguments[1]->At<double>(call.row);
  constexpr double kSecondsMax = 1e9;
  AdvisoryLocks::Request request;
  request.key = LockKey(call);
  request.wait = seconds != 0;
  if (seconds > 0) {
    request.timeout_us =
        std::max(int64_t{1}, static_cast<int64_t>(std::min(seconds, kSecondsMax) * 1e6));
  }
  Result<bool> locked = Lock(state, std::move(request));
  if (locked.status().Is(ErrorCode::kLockNotAvailable)) return call.Return(int64_t{0});
  HELIOS_TRY(const bool has_lock, std::move(locked));
  return call.Return(int64_t{has_lock ? 1 : 0});
}

Status ReleaseLock(const Call& call) {
  SessionState& state = call.session.state();
  const bool had_one =
      state.core().coordinator->Unlock(state.process_id(), LockKey(call), /*shared=*/false);
  return had_one ? call.Return(int64_t{1}) : call.ReturnNull();
}

// --- the catalog

template <Result<Fact> (*kFind)(SessionImpl&, Oid, int32_t, std::string_view)>
Status TellFact(const Call& call) {
  const int32_t place = call.arguments.size() == 2 ? 0 : call.arguments[1]->At<int32_t>(call.row);
  HELIOS_TRY(const Fact fact, kFind(call.session, call.arguments[0]->At<Oid>(call.row), place,
                                    call.arguments.back()->View(call.row)));
  return fact.has_value() ? call.Return(*fact) : call.ReturnNull();
}

Status ShowExpression(const Call& call) {
  return call.Return(sql::mysql::ShowExpression(call.Text(0)));
}

Status ShowName(const Call& call) { return call.Return(sql::mysql::ShowName(call.Text(0))); }

struct Function {
  std::string_view name;
  Status (*call)(const Call& call);
};
constexpr Function kFunctions[] = {
    {"column_fact", TellFact<ColumnFact>},
    {"fit", Fit},
    {"found_rows", FoundRows},
    {"get_lock", GetLock},
    {"key_fact", TellFact<KeyFact>},
    {"last_insert_id", LastInsertId},
    {"limit_found", LimitFound},

    {"note_duplicate", NoteDuplicate},
    {"partition_fact", TellFact<PartitionFact>},
    {"prepare_statement", PrepareStatement},
    {"release_lock", ReleaseLock},
    {"reset_system_variable", ResetSystem},
    {"role_fact", TellFact<RoleFact>},
    {"routine_fact", TellFact<RoutineFact>},
    {"row_count", RowCount},
    {"schema_fact", TellFact<SchemaFact>},
    {"search_query", SearchQuery},
    {"set_last_insert_id", SetLastInsertId},
    {"set_system_variable", SetSystem},
    {"set_user_variable", SetUser},
    {"show_expression", ShowExpression},
    {"show_name", ShowName},
    {"system_number", SystemNumber},
    {"system_real", SystemReal},
    {"system_text", SystemText},
    {"table_fact", TellFact<TableFact>},

    {"use_database", UseDatabase},
    {"user_bytes", GetUser},
    {"user_variable", GetUser},
    {"warn", Warn},
};
static_assert(std::ranges::is_sorted(kFunctions, {}, &Function::name));

}  // namespace

Status MySqlLibrary::Call(SessionImpl& session, std::string_view function,
                          std::span<const Vector* const> arguments, size_t row, Vector* out,
                          size_t out_row) const {
  if (!function.starts_with(kSchema)) {
    return others_.Call(session, function, arguments, row, out, out_row);
  }
  function.remove_prefix(kSchema.size());
  const auto* const found = std::ranges::lower_bound(kFunctions, function, {}, &Function::name);
  if (found == std::end(kFunctions) || found->name != function) {
    return Error(ErrorCode::kFeatureNotSupported).Message("function {} is not supported", function);
  }
  const UnboundedScope scope;  // Sessions cannot be left half-way.
  return found->call({session, arguments, row, *out, out_row});
}

}  // namespace helios::compute

// FunctionCall: a function by its OID. libpq's and pgjdbc's large objects work with these messages.
//
// The call becomes a statement of the session, `SELECT schema.name($1, $2)`, so that rights,
// transactions and errors are those of every other call.

#include "protocol/pg/function_call.h"

#include "common/types/io.h"
#include "protocol/pg/internal/pg_connection.h"
#include "protocol/pg/row_encoder.h"

namespace helios::protocol::pg {
namespace {

// PostgreSQL's own functions keep their names and types.
constexpr Oid kFirstOfUsers = 16384;

constexpr std::string_view kFindFunction =
    "SELECT pg_catalog.quote_ident(n.nspname) || '.' || pg_catalog.quote_ident(p.proname), "
    "p.proargtypes::pg_catalog.text, p.prokind = 'f' AND NOT p.proretset "
    "FROM pg_catalog.pg_proc p JOIN pg_catalog.pg_namespace n ON n.oid = p.pronamespace "
    "WHERE p.oid = $1";

// Hands notices on, and rows to a function.
class RowSink final : public compute::ResultSink {
 public:
  using OnRow = std::function<Status(const Chunk&)>;
  RowSink(PgSink& client, OnRow on_row) : client_(client), on_row_(std::move(on_row)) {}

  Status OnFields(std::span<const compute::FieldDescription>) override { return Status::Ok(); }
  Status OnRows(const Chunk& rows) override { return on_row_(rows); }
  Status OnComplete(const compute::StatementFacts&) override { return Status::Ok(); }
  Status OnEmptyQuery() override { return Status::Ok(); }
  Status OnNotice(const compute::Notice& notice) override { return client_.OnNotice(notice); }
  Status OnCopyIn(const compute::CopyFormat&) override { return NoCopy(); }
  Result<bool> ReadCopyData(std::string*) override { return NoCopy(); }
  Status OnCopyOut(const compute::CopyFormat&) override { return NoCopy(); }
  Status OnCopyData(std::string_view) override { return NoCopy(); }
  Status OnCopyOutDone() override { return NoCopy(); }

 private:
  static Status NoCopy() {
    return Error(ErrorCode::kFeatureNotSupported).Message("COPY is not allowed in a function call");
  }

  PgSink& client_;
  const OnRow on_row_;
};

}  // namespace

bool PgConnection::CallFunction(std::string_view body) {
  // It ends what extended messages before it have begun, as a simple query does.
  in_extended_ = false;
  PgSink client = MakeSink({});
  const Status status = ToldOutcome(RunFunction(body, client));
  is_broken_ = client.is_broken();
  if (is_broken_) return false;
  if (IsLast(status)) {
    SendFatal(status);
    return false;
  }
  if (!status.ok()) {
    session()->AbortStatement();
    SendError(status);
  }
  return Sync();
}

Status PgConnection::RunFunction(std::string_view body, PgSink& client) {
  HELIOS_TRY(const FunctionCallMessage message, DecodeFunctionCall(body));
  HELIOS_TRY(const CalledFunction function, FindFunction(message.function, client));
  const size_t argument_count = message.arguments.parameters.size();
  if (argument_count != function.argument_types.size()) {
    return Error(ErrorCode::kProtocolViolation)
        .Message("function call message contains {} arguments but function requires {}",
                 argument_count, function.argument_types.size());
  }
  HELIOS_TRY(std::vector<Value> arguments,
             DecodeParameters(message.arguments, function.argument_types));
  const int16_t format = message.arguments.result_formats[0];
  if (format != 0 && format != 1) {
    return Error(ErrorCode::kInvalidParameterValue).Message("unsupported format code: {}", format);
  }
  return RunStatement(function.sql, function.argument_types, std::move(arguments), client,
                      [&](const Chunk& rows) {
                        std::string& out = channel_.out();
                        const size_t start = out.size();
                        Status status;
                        {
                          const MessageScope scope(&out, 'V');
                          status = AppendValue(rows.column(0), 0, static_cast<Format>(format),
                                               session()->text_format(), charset_, &out);
                        }
                        if (!status.ok()) out.resize(start);
                        return status;
                      });
}

Status PgConnection::RunStatement(std::string_view sql, std::span<const Oid> types,
                                  std::vector<Value> parameters, PgSink& client,
                                  const std::function<Status(const Chunk&)>& on_rows) {
  HELIOS_TRY(const compute::PreparedPtr prepared, session()->Prepare(sql, types));
  compute::PortalPtr portal;
  HELIOS_TRY(session()->Bind(prepared, std::move(parameters), &portal));
  RowSink sink(client, on_rows);
  return session()->Execute(*portal, 0, sink).status();
}

Result<PgConnection::CalledFunction> PgConnection::FindFunction(Oid oid, PgSink& client) {
  if (const auto known = functions_.find(oid); known != functions_.end()) return known->second;
  CalledFunction function;
  std::string name;
  bool is_callable = false;
  HELIOS_TRY(RunStatement(kFindFunction, std::vector<Oid>{type_oid::kOid},
                          {Value::Fixed<uint32_t>({type_oid::kOid}, oid)}, client,
                          [&](const Chunk& rows) -> Status {
                            name = rows.column(0).View(0);
                            is_callable = rows.column(2).At<uint8_t>(0) != 0;
                            std::string_view types = rows.column(1).View(0);
                            while (!types.empty()) {
                              const size_t end = std::min(types.find(' '), types.size());
                              HELIOS_TRY(const Oid type, ParseOid(types.substr(0, end)));
                              function.argument_types.push_back(type);
                              types.remove_prefix(std::min(end + 1, types.size()));
                            }
                            return Status::Ok();
                          }));
  if (name.empty()) {
    return Error(ErrorCode::kUndefinedFunction).Message("function with OID {} does not exist", oid);
  }
  if (!is_callable) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("cannot call function {} via fastpath interface", name);
  }
  function.sql = "SELECT " + name + "(";
  for (size_t i = 0; i < function.argument_types.size(); ++i) {
    function.sql += (i == 0 ? "$" : ", $") + std::to_string(i + 1);
  }
  function.sql += ')';
  if (oid < kFirstOfUsers) functions_[oid] = function;
  return function;
}

}  // namespace helios::protocol::pg

// Functions that ask about types, and try input for them.
#include "common/types/array.h"
#include "dialect/pg/functions/server_functions.h"
#include "query/ddl/ddl_editor.h"
#include "query/engine/session_impl.h"
#include "query/sql/ast/expr.h"
#include "query/sql/parser/parser.h"
#include "query/sql/planner.h"

namespace helios::compute {

namespace {

Result<SqlType> TypeNamed(SessionCall& call, size_t argument) {
  HELIOS_TRY(const sql::ast::TypeName name, sql::ParseTypeName(call.Text(argument)));
  return sql::ResolveTypeName(name, call.catalog.MakePlannerContext());
}

Status BaseType(SessionCall& call) {
  const Oid type = call.AsOid(0);
  if (FindType(type) == nullptr && call.catalog.Lookup().FindUserType(type) == nullptr)
    return call.ReturnNull();
  return call.ReturnOid(BaseTypeOf(call.catalog, type));
}

Status TypeModifier(SessionCall& call) {
  const Result<SqlType> type = TypeNamed(call, 0);
  if (type.status().Is(ErrorCode::kUndefinedObject)) return call.ReturnNull();
  return type.ok() ? call.ReturnInt4(type->typmod) : type.status();
}

// `fault` gets what is wrong with the input. Other errors, such as a cancel, are returned.
Status TryInput(SessionCall& call, Status* fault) {
  HELIOS_TRY(const SqlType type, TypeNamed(call, 1));
  sql::ast::Constant literal;
  literal.constant_kind = sql::ast::ConstantKind::kString;
  literal.text = call.Text(0);
  *fault = call.session.runner().EvaluateScalar(literal, type).status();
  if (fault->ok()) return Status::Ok();
  const std::string_view state = SqlState(fault->code()).substr(0, 2);
  return state == "22" || state == "23" || state == "42" ? Status::Ok() : *fault;
}

Status InputIsValid(SessionCall& call) {
  Status fault;
  HELIOS_TRY(TryInput(call, &fault));
  return call.ReturnBool(fault.ok());
}

Status InputErrorInfo(SessionCall& call) {
  Status fault;
  HELIOS_TRY(TryInput(call, &fault));
  std::array<std::string, 4> fields;
  if (!fault.ok())
    fields = {fault.info().message, fault.info().detail, fault.info().hint,
              std::string(SqlState(fault.code()))};
  ArrayBuilder columns(type_oid::kText);
  for (const std::string& field : fields) columns.AddBytes(field);
  return call.ReturnText(columns.Finish());
}

}  // namespace

void AddTypeFunctions(SessionFunctionTable* table) {
  table->insert({{"pg_basetype", BaseType},
                 {"to_regtypemod", TypeModifier},
                 {"pg_input_is_valid", InputIsValid},
                 {"pg_input_error_info", InputErrorInfo}});
}

}  // namespace helios::compute

#include "query/sql/binder/internal/user_operators.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/catalog/user_operator.h"
#include "common/expr/routine_call.h"
#include "common/types/text.h"
#include "query/sql/binder/internal/calls.h"
#include "query/sql/binder/internal/guard.h"
#include "query/sql/binder/internal/inline_routine.h"

namespace helios::sql::binder {

namespace {

// The function as a call finds it. Both pointers null: it is gone.
Callable FunctionOfOperator(BindContext& context, const catalog::UserOperator& op) {
  Callable callable;
  if (const catalog::Routine* routine = context.snapshot().FindRoutine(op.function)) {
    callable.routine = FunctionOf(*routine, context.planner().snapshot);
    callable.scalar = &callable.routine->scalar;
  } else {
    const auto built_in = expr::AllScalarFunctions();
    const auto found = std::ranges::find(built_in, op.function, &expr::ScalarFunction::oid);
    if (found != built_in.end()) callable.scalar = *found;
  }
  if (callable.scalar == nullptr) return callable;
  callable.arguments = callable.scalar->arguments;
  callable.result = callable.scalar->result;
  return callable;
}

// What a view names, its reader calls.
void NoteNeeds(BindContext& context, const catalog::UserOperator& op, const ast::Expr& written) {
  const auto* named = ast::TryAs<ast::Operator>(&written);
  if (named != nullptr && named->op.size() > 1 && !context.types().names_are_granted()) {
    context.needs().AddSchema(*context.snapshot().FindSchema(op.schema));
  }
  context.needs().AddDependency(op.oid);
  NeedExecute(context, kInvalidOid, op.function);
  if (context.snapshot().FindRoutine(op.function) != nullptr) {
    context.needs().AddDependency(op.function);
  }
  if (RecordedNames* notes = context.notes()) notes->objects[&written] = op.oid;
}

void NoteOperands(const ast::Expr& written, Oid left, Oid right, RecordedNames* notes) {
  const auto* op = ast::TryAs<ast::Operator>(&written);
  if (notes == nullptr || op == nullptr) return;
  if (op->left != nullptr) notes->argument_types[op->left.get()] = left;
  notes->argument_types[op->right.get()] = right;
}

}  // namespace

std::vector<expr::Operator> UserOperatorsNamed(const catalog::CatalogTypeLookup& lookup,
                                               std::string_view name) {
  // No operator has a dot in its name, but schemas may.
  const size_t dot = name.rfind('.');
  const std::string_view plain = dot == std::string_view::npos ? name : name.substr(dot + 1);
  const std::vector<const catalog::UserOperator*> all =
      catalog::OperatorsOfUsers(lookup.snapshot(), plain);
  if (all.empty()) return {};
  std::vector<Oid> schemas = lookup.search_path();
  if (dot != std::string_view::npos) {
    const catalog::Schema* schema = lookup.SchemaNamed(name.substr(0, dot));
    if (schema == nullptr) return {};
    schemas = {schema->oid};
  }
  std::vector<expr::Operator> operators;
  for (const Oid schema : schemas) {
    const bool is_searched = dot == std::string_view::npos;
    if (is_searched && catalog::IsTemporarySchema(lookup.snapshot(), schema)) continue;
    for (const catalog::UserOperator* op : all) {
      if (op->schema != schema || op->function == kInvalidOid) continue;
      operators.push_back(
          {op->oid, op->name, op->left, op->right, op->result, nullptr, "", "", ""});
    }
  }
  return operators;
}

Result<ExprPtr> MakeUserOperator(BindContext& context, const std::string& name, ExprPtr* left,
                                 ExprPtr* right, const ast::Expr& written) {
  // Text that is stored has the schema of each user's operator. Without one it means the server's,
  // whatever users have made since.
  if (!context.SeesOverloads() && !expr::OperatorsNamed(name).empty()) return ExprPtr();
  std::vector<expr::Operator> users = UserOperatorsNamed(context.lookup(), name);
  if (const Oid bound = written.binding.object; bound != kInvalidOid) {
    std::erase_if(users, [bound](const expr::Operator& other) { return other.oid != bound; });
  }
  if (users.empty()) return ExprPtr();
  const int location = written.location;
  const Oid left_type = *left == nullptr ? kInvalidOid : (*left)->type.oid;
  HELIOS_TRY(const expr::Operator* found,
             context.resolver().FindOperator(name, left_type, (*right)->type.oid, location, users));
  const catalog::UserOperator* op = catalog::FindOperator(context.snapshot(), found->oid);
  if (op == nullptr) return ExprPtr();
  ResolvedCall call;
  call.callable = FunctionOfOperator(context, *op);
  if (call.callable.scalar == nullptr) {
    return Error(ErrorCode::kUndefinedFunction)
        .Message("function with OID {} does not exist", op->function)
        .Position(PositionOf(location));
  }
  const std::string& schema = context.snapshot().FindSchema(op->schema)->name;
  NoteNeeds(context, *op, written);
  NoteOperands(written, left_type, (*right)->type.oid, context.notes());
  if (*left != nullptr) call.arguments.push_back(std::move(*left));
  call.arguments.push_back(std::move(*right));
  HELIOS_TRY(CoerceArguments(context, &call, location));
  if (call.callable.routine != nullptr) {
    HELIOS_TRY(ExprPtr body, InlineRoutine(context, call));
    if (body != nullptr) return body;
    context.planner().calls_routines |= expr::IsRoutine(*call.callable.scalar);
  }
  ExprPtr result = MakeScalarCall(context.types(), std::move(call), location);
  // With its schema, so that no rule takes it for an operator of the server.
  static_cast<expr::FunctionExpr&>(*result).operator_name =
      fmt::format("OPERATOR({}.{})", QuoteIdentifier(schema), op->name);
  return result;
}

}  // namespace helios::sql::binder

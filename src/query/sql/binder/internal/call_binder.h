#pragma once

#include <string>

#include "query/sql/binder/internal/calls.h"

namespace helios::sql::binder {

// Binds one call as it is written: a function, an aggregate, a window function or a set.
class CallBinder {
 public:
  CallBinder(BindContext& context, const ast::FunctionCall& call, QueryScope& scope)
      : context_(context),
        types_(context.types()),
        call_(call),
        scope_(scope),
        routines_(RoutinesMeant(context, call)) {}

  Result<ExprPtr> Bind();
  // The same where `argument` is the call's one argument, bound already.
  Result<ExprPtr> BindOn(ExprPtr argument);

  // --- for functions in FROM
  // Binds the arguments and finds the function that they call.
  Result<ResolvedCall> Resolve();
  // Whether a function that a user wrote, and that returns a set, may be meant.
  bool MayBeRoutineSet() const;
  // For CALL.
  Result<ResolvedCall> ResolveProcedure();
  // Adds a set-returning function to the scope, where its rows stand as a column.
  Result<ExprPtr> BindSet(ResolvedCall resolved);

 private:
  // Functions of users that the call may mean.
  static std::vector<RoutinePtr> RoutinesMeant(BindContext& context, const ast::FunctionCall& call);
  Result<ExprPtr> Finish(ResolvedCall resolved);
  // Binds the arguments into `resolved`, and lists them as resolution wants them.
  Status BindArguments(ResolvedCall* resolved, std::vector<CallArgument>* listed);
  // The field that `f(row)` means when no function takes the row. Null: the row has none.
  Result<ExprPtr> FindField(ResolvedCall* resolved);
  // The schema that the call names must be there, and have such a function.
  Status CheckSchema(const std::string& registered, const std::string& written,
                     const std::vector<CallArgument>& arguments) const;
  // What a declared type, perhaps a polymorphic one, is in this call.
  Result<Oid> TypeInCall(const ResolvedCall& resolved, Oid declared) const;
  // Gives output arguments of polymorphic types those that the call's arguments make of them.
  Status SettleFields(ResolvedCall* resolved) const;
  // What the function asks of the statement: privileges, an extension.
  void NoteNeeds(const Callable& callable);
  // How stored text is to show the function's name under this search path.
  void NoteShownSchema(const ResolvedCall& resolved);
  // 42809 for CALL of a function, and for a procedure in an expression.
  Status CheckKind(const Callable& callable, const std::vector<CallArgument>& arguments) const;
  // Refuses what only aggregates take.
  Status CheckPlain() const;
  Status SpreadVariadic(ResolvedCall* resolved) const;

  BindContext& context_;
  TypeRules& types_;
  const ast::FunctionCall& call_;
  QueryScope& scope_;
  const std::vector<RoutinePtr> routines_;  // Of the call's name.
  bool is_procedure_ = false;               // CALL.
  ExprPtr given_;                           // The one argument, unless it is still to be bound.
  ExprPtr field_;                           // What the call means if it is none.
};

// Puts the set-returning functions that were met in `scope` above `node`.
void BuildSets(BindContext& context, QueryScope& scope, NodePtr* node);

}  // namespace helios::sql::binder

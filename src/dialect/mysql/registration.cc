#include "dialect/mysql/registration.h"

#include "common/catalog/routine.h"
#include "dialect/mysql/functions/kernels/families.h"
#include "dialect/mysql/rules/expression_rules.h"
#include "dialect/mysql/rules/rules.h"

namespace helios::sql::mysql {

void Register() {
  expr::RegisterFunctions(expr::MySqlFunctions);
  RegisterDialect(
      {.marks = kMarks,
       .parser = MySql,
       .stored_rules = []() -> const binder::Rules& { return RulesOf(Modes()); },
       .expression_rules = []() -> const binder::ExprRules& { return DefaultExpressionRules(); },
       .routine_parser = MySql,
       .read_program =
           [](const catalog::Routine& routine) {
             return ReadProgram(routine.body, KindOf(routine));
           },
       .user_variable_of = UserVariableOf});
}

}  // namespace helios::sql::mysql

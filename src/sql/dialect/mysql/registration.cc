#include "sql/dialect/mysql/registration.h"

#include "catalog/routine.h"
#include "expr/internal/mysql_families.h"
#include "sql/dialect/mysql/expression_rules.h"
#include "sql/dialect/mysql/rules.h"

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

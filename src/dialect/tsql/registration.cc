#include "dialect/tsql/registration.h"

#include "dialect/tsql/functions/kernels/families.h"

namespace helios::sql::dialect::tsql {

void Register() {
  expr::RegisterFunctions(expr::TSqlFunctions);
  RegisterDialect(
      {.marks = kMarks, .parser = TSql, .stored_rules = RulesOf, .routine_parser = TSql});
}

}  // namespace helios::sql::dialect::tsql

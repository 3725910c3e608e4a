#include "dialect/oracle/registration.h"

#include "dialect/oracle/functions/kernels/families.h"

namespace helios::sql::dialect::oracle {

void Register() {
  expr::RegisterFunctions(expr::OracleFunctions);
  RegisterDialect({.marks = kMarks,
                   .parser = Oracle,
                   .stored_rules = RulesOf,
                   .routine_parser = plsql::StoredDialect,
                   .handlers_keep_writes = true});
}

}  // namespace helios::sql::dialect::oracle

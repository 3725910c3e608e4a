#include "sql/dialect/oracle/registration.h"

#include "expr/internal/oracle_families.h"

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

#include "dialect/db2/registration.h"

#include "dialect/db2/db2.h"

namespace helios::sql::dialect::db2 {

void Register() { RegisterDialect({.marks = kMarks, .parser = Db2, .stored_rules = RulesOf}); }

}  // namespace helios::sql::dialect::db2

#include "dialect/databricks/registration.h"

#include "dialect/databricks/databricks.h"
#include "dialect/databricks/functions/kernels/families.h"

namespace helios::sql::dialect::databricks {

void Register() {
  expr::RegisterFunctions(expr::DatabricksFunctions);
  RegisterDialect({.marks = kMarks, .parser = Databricks, .stored_rules = RulesOf});
}

}  // namespace helios::sql::dialect::databricks

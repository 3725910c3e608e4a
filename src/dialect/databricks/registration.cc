#include "dialect/databricks/registration.h"

#include "dialect/databricks/databricks.h"

namespace helios::sql::dialect::databricks {

void Register() {
  RegisterDialect({.marks = kMarks, .parser = Databricks, .stored_rules = RulesOf});
}

}  // namespace helios::sql::dialect::databricks

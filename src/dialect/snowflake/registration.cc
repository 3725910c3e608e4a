#include "dialect/snowflake/registration.h"

#include "dialect/snowflake/functions/kernels/families.h"
#include "dialect/snowflake/snowflake.h"

namespace helios::sql::dialect::snowflake {

void Register() {
  expr::RegisterFunctions(expr::SnowflakeFunctions);
  RegisterDialect({.marks = kMarks, .parser = Snowflake, .stored_rules = RulesOf});
}

}  // namespace helios::sql::dialect::snowflake

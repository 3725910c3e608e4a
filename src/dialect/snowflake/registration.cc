#include "dialect/snowflake/registration.h"

#include "dialect/snowflake/snowflake.h"

namespace helios::sql::dialect::snowflake {

void Register() {
  RegisterDialect({.marks = kMarks, .parser = Snowflake, .stored_rules = RulesOf});
}

}  // namespace helios::sql::dialect::snowflake

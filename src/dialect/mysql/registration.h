#pragma once

#include "dialect/mysql/mysql.h"
#include "dialect/mysql/procedural/program.h"
#include "query/sql/dialect_registry.h"

namespace helios::sql::mysql {

inline constexpr CatalogMarks kMarks = {.dialect = "MySQL",
                                        .rules_schema = "mysql",
                                        .view_option = kMySqlQueryOption,
                                        .type_schema = "mysql",
                                        .routine_language = kProgramLanguage,
                                        .primary_key_suffix = ".PRIMARY",
                                        .set_prefix = kSetPrefix};

// Hands the dialect to the engine. Requires: as RegisterDialect.
void Register();

}  // namespace helios::sql::mysql

// CREATE STATISTICS, and ALTER STATISTICS ... SET STATISTICS.
#pragma once

#include "query/sql/ast/alter.h"

namespace helios::sql::ast {

struct CreateStatisticsStatement : StatementOf<StatementKind::kCreateStatistics> {
  NameList name;  // Empty: to be chosen.
  bool if_not_exists = false;
  NameList kinds;                   // "ndistinct", "dependencies", "mcv"; empty: all.
  std::vector<IndexElement> parts;  // Columns and expressions.
  std::vector<FromPtr> from;        // The grammar takes any FROM clause.

  HELIOS_AST_FIELDS(CreateStatisticsStatement, name, if_not_exists, kinds, parts, from)
};

struct AlterStatisticsStatement : StatementOf<StatementKind::kAlterStatistics> {
  NameList name;
  bool if_exists = false;
  int32_t target = -1;

  HELIOS_AST_FIELDS(AlterStatisticsStatement, name, if_exists, target)
};

}  // namespace helios::sql::ast

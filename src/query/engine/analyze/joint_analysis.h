// What ANALYZE does for the statistics objects of a table.
#pragma once

#include <string>
#include <vector>

#include "common/catalog/statistics_object.h"
#include "query/ddl/ddl_editor.h"
#include "query/session/queries/query_runner.h"

namespace helios::compute {

struct JointFacts {
  catalog::StatisticsObject object;  // As it was when the table was read.
  catalog::JointStatistics facts;
};

// Reads the table, if it has statistics objects, as a query that takes no locks. `columns`: those
// that ANALYZE names. Objects that need others are left out with a warning.
Result<std::vector<JointFacts>> AnalyzeJointly(QueryRunner& runner, const catalog::Table& table,
                                               const std::vector<std::string>& columns);
// Puts the facts into those objects that are still on the same columns and expressions.
void PutJointFacts(std::vector<JointFacts> found, DdlEditor& editor);

// Both at once for a partitioned table, which has no statistics of single columns.
Status AnalyzePartitioned(QueryRunner& runner, const catalog::Table& table,
                          const std::vector<std::string>& columns);

}  // namespace helios::compute

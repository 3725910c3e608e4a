// CREATE STATISTICS, and what other statements need of statistics objects.
#pragma once

#include <map>
#include <memory>

#include "common/catalog/statistics_object.h"
#include "query/ddl/ddl_editor.h"
#include "query/session/session_catalog.h"
#include "query/sql/ast/alter.h"
#include "query/sql/ast/statistics.h"

namespace helios::compute {

Status RunCreateStatistics(SessionCatalog& catalog,
                           const sql::ast::CreateStatisticsStatement& statement);
Status RunAlterStatistics(SessionCatalog& catalog,
                          const sql::ast::AlterStatisticsStatement& statement);

// Whether a name without a schema finds the object.
bool IsVisibleStatistics(SessionCatalog& catalog, const catalog::StatisticsObject& object);

// LIKE ... INCLUDING STATISTICS. `numbers`: the new number of each column of the source.
Status CopyStatistics(SessionCatalog& catalog, DdlEditor& editor, const catalog::Table& source,
                      const std::map<int16_t, int16_t>& numbers, bool with_comments,
                      const catalog::Table& table);

// After ALTER TABLE: objects over a column that was dropped go without a word. Those over a column
// of another type now are bound anew, and know nothing until the next ANALYZE. An error when the
// new type does not fit.
Status FollowColumns(SessionCatalog& catalog, DdlEditor& editor, const catalog::Table& before,
                     const catalog::Table& after);

}  // namespace helios::compute

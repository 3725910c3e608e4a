#include "query/engine/analyze/joint_analysis.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "common/base/canceled.h"
#include "common/types/text.h"
#include "query/engine/analyze/joint_sketch.h"
#include "query/engine/analyze/table_sketch.h"
#include "query/session/access/schema_usage.h"
#include "query/session/acting_as.h"
#include "query/sql/parser/parser.h"
#include "query/sql/plan/walk.h"
#include "query/sql/planner.h"

namespace helios::compute {
namespace {

using catalog::StatisticsObject;

std::string FullName(SessionCatalog& catalog, const catalog::Object& object) {
  const catalog::Schema* schema = catalog.Current()->FindSchema(object.schema);
  return (schema == nullptr ? "" : schema->name + ".") + object.name;
}

// Those that can be computed from the columns that ANALYZE names; none: from all.
std::vector<StatisticsObject> ObjectsToAnalyze(SessionCatalog& catalog, const catalog::Table& table,
                                               const std::vector<std::string>& columns) {
  std::vector<StatisticsObject> objects;
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  for (const StatisticsObject* object : catalog::StatisticsOf(*snapshot, table.oid)) {
    const auto is_named = [&](int16_t number) {
      return std::ranges::find(columns, table.FindColumn(number)->name) != columns.end();
    };
    if (!columns.empty() && !std::ranges::all_of(object->columns, is_named)) {
      catalog.state().SendNotice(
          Notice::Severity::kWarning, "42P17",
          fmt::format("statistics object \"{}\" could not be computed for relation \"{}\"",
                      FullName(catalog, *object), FullName(catalog, table)));
      continue;
    }
    if (object->target != 0) objects.push_back(*object);
  }
  return objects;
}

// Reads the members of all objects, one after the other.
std::string QueryFor(SessionCatalog& catalog, const catalog::Table& table,
                     const std::vector<StatisticsObject>& objects) {
  std::string members;
  const auto add = [&members](const std::string& member) {
    members += (members.empty() ? "" : ", ") + member;
  };
  for (const StatisticsObject& object : objects) {
    for (const int16_t number : object.columns) {
      add(QuoteIdentifier(table.FindColumn(number)->name));
    }
    for (const StatisticsObject::Expression& expression : object.expressions) {
      add("(" + expression.sql.text + ")");
    }
  }
  // A partitioned table has no rows of its own.
  const bool is_whole = table.table_kind == catalog::TableKind::kPartitioned;
  return fmt::format("SELECT {} FROM {}{}.{}", members, is_whole ? "" : "ONLY ",
                     QuoteIdentifier(catalog.Current()->FindSchema(table.schema)->name),
                     QuoteIdentifier(table.name));
}

}  // namespace

Result<std::vector<JointFacts>> AnalyzeJointly(QueryRunner& runner, const catalog::Table& table,
                                               const std::vector<std::string>& columns) {
  SessionCatalog& catalog = runner.catalog();
  std::vector<StatisticsObject> objects = ObjectsToAnalyze(catalog, table, columns);
  std::vector<JointFacts> found;
  if (objects.empty()) return found;
  HELIOS_TRY(const std::vector<sql::RawStatement> statements,
             sql::Parse(QueryFor(catalog, table, objects)));
  HELIOS_CHECK(statements.size() == 1);
  sql::PlannerContext context = catalog.MakePlannerContext();
  context.role = catalog::kBootstrapRole;  // Policies hide no rows from the server.
  context.variables = &sql::NamesOfStoredText();
  HELIOS_TRY(const QueryRunner::PlanPtr plan, runner.MakePlan(*statements[0].statement, context));

  std::vector<KeyColumn> keys;
  for (const sql::plan::OutputColumn& column : plan->output) {
    const SqlType type = sql::plan::WithoutDomains(column.type, catalog.Lookup());
    keys.emplace_back(type, PhysicalTypeOf(type.oid, &catalog.Lookup()), SortOrder());
  }
  TableSketch sketch(std::move(keys), /*seed=*/table.oid);
  std::vector<JointSketch> joint;
  joint.reserve(objects.size());
  size_t member_count = 0;
  for (const StatisticsObject& object : objects) {
    std::vector<size_t> members;
    for (size_t i = 0; i < object.member_count(); ++i) members.push_back(member_count++);
    joint.emplace_back(object, std::move(members));
  }

  // Functions in expressions run with the rights of the table's owner.
  const ActingAs owner(runner.state(), table.owner, ActingAs::Kind::kRestricted);
  HELIOS_TRY(CheckCalls(catalog, plan->privileges));
  HELIOS_TRY(const std::unique_ptr<RowSource> rows, runner.Start(plan, {}));
  while (true) {
    if (runner.state().canceled()) return Canceled();
    Chunk chunk;
    HELIOS_TRY(rows->Next(&chunk));
    if (chunk.row_count() == 0) break;
    sketch.Add(chunk);
    for (JointSketch& one : joint) one.Add(chunk);
  }
  // An empty table tells nothing: what was known before stays.
  if (sketch.row_count() == 0) return found;
  for (size_t i = 0; i < objects.size(); ++i) {
    catalog::JointStatistics facts = joint[i].Summarize(sketch);
    found.push_back({objects[i], std::move(facts)});
  }
  return found;
}

void PutJointFacts(std::vector<JointFacts> found, DdlEditor& editor) {
  for (JointFacts& one : found) {
    const StatisticsObject* now = catalog::FindStatistics(editor.current(), one.object.oid);
    const auto same_expression = [](const auto& a, const auto& b) {
      return a.sql == b.sql && a.type == b.type;
    };
    if (now == nullptr || now->columns != one.object.columns ||
        !std::ranges::equal(now->expressions, one.object.expressions, same_expression)) {
      continue;
    }
    auto changed = editor.Copy<StatisticsObject>(now->oid);
    changed->facts = std::move(one.facts);
    editor.Put(std::move(changed));
  }
}

Status AnalyzePartitioned(QueryRunner& runner, const catalog::Table& table,
                          const std::vector<std::string>& columns) {
  SessionCatalog& catalog = runner.catalog();
  const Oid oid = table.oid;
  if (catalog::StatisticsOf(*catalog.Current(), oid).empty()) return Status::Ok();
  HELIOS_TRY(catalog.LockRelation(oid, hidb::TableLockMode::kShareUpdateExclusive, table.name));
  HELIOS_TRY(std::vector<JointFacts> found,
             AnalyzeJointly(runner, *catalog.Current()->FindTable(oid), columns));
  if (found.empty()) return Status::Ok();
  DdlEditor editor(catalog);
  PutJointFacts(std::move(found), editor);
  editor.Save();
  return Status::Ok();
}

}  // namespace helios::compute

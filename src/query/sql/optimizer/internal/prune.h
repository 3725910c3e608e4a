// Columns that nobody needs go: scans read, and operators hand on, what is used.
#pragma once

#include <unordered_map>
#include <vector>

#include "query/sql/optimizer/optimizer.h"
#include "query/sql/plan/node.h"
#include "query/sql/plan/walk.h"

namespace helios::sql::optimizer {

class Prune {
 public:
  explicit Prune(PassContext& context) : context_(context) {}
  void Run();

 private:
  void Visit(plan::Node& node, const plan::IdSet& needed);
  static void MarkFilterColumns(plan::ScanNode& scan, const plan::IdSet& needed);
  void VisitScan(plan::ScanNode& scan, const plan::IdSet& needed);
  void VisitProject(plan::ProjectNode& project, const plan::IdSet& needed);
  void VisitAggregate(plan::AggregateNode& aggregate, const plan::IdSet& needed);
  void VisitValues(plan::ValuesNode& values, const plan::IdSet& needed);
  void VisitSetOperation(plan::SetOperationNode& node, const plan::IdSet& needed);
  void VisitWindow(plan::WindowNode& window, plan::IdSet needed);
  void VisitWithCte(plan::WithCteNode& with, const plan::IdSet& needed);
  void VisitProjectSet(plan::ProjectSetNode& node, const plan::IdSet& needed);
  // `node` with these of its columns, by position.
  static void KeepColumns(plan::NodePtr& node, const std::vector<size_t>& kept);
  void AddExprs(plan::Node& node, plan::IdSet* needed) const;
  static plan::IdSet All(const plan::Node& node) {
    return plan::IdSet(node.ids.begin(), node.ids.end());
  }

  // A reader of a WITH query, and which of its columns somebody needs.
  struct Reader {
    plan::CteScanNode* scan;
    plan::IdSet needed;
  };

  PassContext& context_;
  std::unordered_map<uint32_t, std::vector<Reader>> readers_;
};

}  // namespace helios::sql::optimizer

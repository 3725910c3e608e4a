#include "query/session/access/relation_usage.h"

#include <algorithm>

#include "common/catalog/objects.h"
#include "query/sql/plan/source_nodes.h"
#include "query/sql/plan/write_nodes.h"

namespace helios::compute {

namespace {

using sql::plan::NodeKind;

std::shared_ptr<std::atomic<uint64_t>> Share(const std::shared_ptr<RelationCounts>& counts,
                                             std::atomic<uint64_t> RelationCounts::*member) {
  return {counts, &(counts.get()->*member)};
}

}  // namespace

std::shared_ptr<RelationCounts> RelationUsage::Of(Key key) {
  std::lock_guard lock(mutex_);
  std::shared_ptr<RelationCounts>& counts = counts_[key];
  if (counts == nullptr) counts = std::make_shared<RelationCounts>();
  return counts;
}

std::map<Oid, std::shared_ptr<RelationCounts>> RelationUsage::List(
    Oid database, std::optional<Oid> relation) const {
  std::lock_guard lock(mutex_);
  std::map<Oid, std::shared_ptr<RelationCounts>> listed;
  const auto end = counts_.upper_bound({database, relation.value_or(~Oid{0})});
  for (auto at = counts_.lower_bound({database, relation.value_or(0)}); at != end; ++at) {
    listed.emplace(at->first.second, at->second);
  }
  return listed;
}

void RelationUsage::Forget(Oid database) {
  std::lock_guard lock(mutex_);
  counts_.erase(counts_.lower_bound({database, 0}), counts_.lower_bound({database + 1, 0}));
}

void RelationUsage::Visit(const sql::plan::Node& node, const catalog::Snapshot& snapshot,
                          PlanUsage* usage) {
  if (node.kind == NodeKind::kScan) {
    const auto& scan = static_cast<const sql::plan::ScanNode&>(node);
    const bool by_key = !scan.bounds.empty() || scan.index != nullptr;
    usage->scans_.push_back(
        Share(Of({snapshot.database(), scan.table}),
              by_key ? &RelationCounts::key_scans : &RelationCounts::whole_scans));
    const catalog::Table* table = snapshot.FindTable(scan.table);
    if (by_key && table != nullptr && !scan.index_name.empty()) {
      const catalog::Object* index = snapshot.FindRelation(table->schema, scan.index_name);
      if (index != nullptr) {
        usage->scans_.push_back(
            Share(Of({snapshot.database(), index->oid}), &RelationCounts::key_scans));
      }
    }
  }
  for (const sql::plan::NodePtr& child : node.children) Visit(*child, snapshot, usage);
}

PlanUsage RelationUsage::Of(const sql::plan::Plan& plan, const catalog::Snapshot& snapshot) {
  PlanUsage usage;
  Visit(*plan.root, snapshot, &usage);
  for (const sql::plan::NodePtr& subplan : plan.subplans) {
    if (subplan != nullptr) Visit(*subplan, snapshot, &usage);
  }
  const sql::plan::Node* writer = plan.root.get();
  while (writer->kind == NodeKind::kWithCte || writer->kind == NodeKind::kProject) {
    writer = writer->children.back().get();
  }
  if (writer->kind == NodeKind::kInsert) {
    const Oid table = static_cast<const sql::plan::InsertNode&>(*writer).target->table;
    usage.changed_ = Share(Of({snapshot.database(), table}), &RelationCounts::inserted);
  } else if (writer->kind == NodeKind::kUpdate) {
    const Oid table = static_cast<const sql::plan::UpdateNode&>(*writer).target->table;
    usage.changed_ = Share(Of({snapshot.database(), table}), &RelationCounts::updated);
  } else if (writer->kind == NodeKind::kDelete) {
    const Oid table = static_cast<const sql::plan::DeleteNode&>(*writer).target->table;
    usage.changed_ = Share(Of({snapshot.database(), table}), &RelationCounts::deleted);
  }
  std::lock_guard lock(mutex_);
  if (counts_.size() >= forget_at_) {
    std::erase_if(counts_, [&snapshot](const auto& entry) {
      const auto& [database, relation] = entry.first;
      return database == snapshot.database() && snapshot.Find(relation) == nullptr;
    });
    forget_at_ = std::max(size_t{1024}, counts_.size() * 2);
  }
  return usage;
}

}  // namespace helios::compute

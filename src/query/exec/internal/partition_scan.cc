// Reads a partitioned table, one partition after the other. Which ones may have rows is decided
// when the scan opens, from parameters and outer rows; only for those are there operators.
//
// Copies that run side by side each go through all of them: the scans below share their rows.

#include "query/exec/internal/partition_scan.h"

#include "query/exec/internal/operators.h"
#include "query/sql/plan/key_ranges.h"

namespace helios::exec {
namespace {

using plan::PartitionPlace;

class PartitionScan : public Operator {
 public:
  PartitionScan(QueryState& query, const plan::PartitionScanNode& node, ParallelGroup* group)
      : Operator(query, node),
        scan_(node),
        group_(group),
        joins_above_(query.joins_above),
        children_(node.children.size()) {}

  void TakeScaled() override { takes_scaled_ = true; }
  void ExpectRows(uint64_t row_count) override { expected_count_ = row_count; }
  uint64_t input_place() const override {
    return next_ * (kLastPlace + 1) + children_[chosen_[next_]]->input_place();
  }

 protected:
  Status DoOpen() override {
    chosen_.clear();
    next_ = 0;
    is_open_ = false;
    if (scan_.levels.empty()) {
      for (uint32_t i = 0; i < children_.size(); ++i) chosen_.push_back(i);
    } else {
      HELIOS_TRY(Choose(scan_.levels[0]));
    }
    if (group_ == nullptr) return Status::Ok();
    // Operators that share are built and opened by the thread that opens this one.
    for (const uint32_t child : chosen_) HELIOS_TRY(OpenChild(child));
    return Status::Ok();
  }

  Status DoNext(Chunk* out) override {
    *out = Chunk();
    for (; next_ < chosen_.size(); ++next_) {
      if (!is_open_ && group_ == nullptr) HELIOS_TRY(OpenChild(chosen_[next_]));
      is_open_ = true;
      HELIOS_TRY(children_[chosen_[next_]]->Next(out));
      if (out->row_count() > 0) return Status::Ok();
      is_open_ = false;
    }
    return Status::Ok();
  }

 private:
  Status Choose(const plan::PartitionScanNode::Level& level) {
    std::vector<bool> wanted(level.next.size(), true);
    if (!level.bounds.empty()) {
      HELIOS_TRY(const std::vector<hidb::KeyRange> ranges,
                 plan::EvaluateBounds(level.bounds, level.map->columns(), query_.eval));
      wanted = level.map->FindAll(ranges);
    }
    for (size_t i = 0; i < level.next.size(); ++i) {
      if (!wanted[i]) continue;
      const PartitionPlace& place = level.next[i];
      if (place.kind == PartitionPlace::Kind::kLeaf) chosen_.push_back(place.index);
      if (place.kind == PartitionPlace::Kind::kLevel) {
        HELIOS_TRY(Choose(scan_.levels[place.index]));
      }
    }
    return Status::Ok();
  }

  Status OpenChild(uint32_t child) {
    OperatorPtr& scan = children_[child];
    if (scan == nullptr) {
      std::swap(query_.joins_above, joins_above_);
      Result<OperatorPtr> built = BuildOperator(query_, *scan_.children[child], group_);
      std::swap(query_.joins_above, joins_above_);
      HELIOS_TRY(scan, std::move(built));
      if (takes_scaled_) scan->TakeScaled();
    }
    scan->ExpectRows(expected_count_);
    return scan->Open();
  }

  const plan::PartitionScanNode& scan_;
  ParallelGroup* const group_;  // Null: one thread.
  // Those whose keys the scans look at, kept until the scans are made.
  decltype(QueryState::joins_above) joins_above_;
  std::vector<OperatorPtr> children_;  // Made when first wanted.
  std::vector<uint32_t> chosen_;
  size_t next_ = 0;  // In chosen_.
  bool is_open_ = false;
  uint64_t expected_count_ = 0;
  bool takes_scaled_ = false;
};

}  // namespace

OperatorPtr MakePartitionScan(QueryState& query, const plan::PartitionScanNode& node,
                              ParallelGroup* group) {
  return std::make_unique<PartitionScan>(query, node, group);
}

}  // namespace helios::exec

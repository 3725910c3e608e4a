// UNION ALL for copies that run side by side. Each goes through all children, and the copies of
// these share their rows.

#include "query/exec/internal/operators.h"

namespace helios::exec {
namespace {

// How many scans take turns in giving the node's rows.
uint64_t CountScans(const plan::Node& node) {
  if (node.children.empty()) return 1;
  if (node.kind != plan::NodeKind::kSetOperation) return CountScans(*node.children[0]);
  uint64_t count = 0;
  for (const plan::NodePtr& child : node.children) count += CountScans(*child);
  return count;
}

class SharedAppend : public Operator {
 public:
  SharedAppend(QueryState& query, const plan::Node& node, std::vector<OperatorPtr> children)
      : Operator(query, node), children_(std::move(children)) {
    uint64_t place = 0;
    for (const plan::NodePtr& child : node.children) {
      first_places_.push_back(place);
      place += CountScans(*child) * (kLastPlace + 1);
    }
  }

  uint64_t input_place() const override {
    return first_places_[next_] + children_[next_]->input_place();
  }

 protected:
  // Operators that share are opened by one thread, before any of them is read.
  Status DoOpen() override {
    next_ = 0;
    for (const OperatorPtr& child : children_) HELIOS_TRY(child->Open());
    return Status::Ok();
  }

  Status DoNext(Chunk* out) override {
    *out = Chunk();
    for (; next_ < children_.size(); ++next_) {
      HELIOS_TRY(children_[next_]->Next(out));
      if (out->row_count() > 0) break;
    }
    return Status::Ok();
  }

 private:
  const std::vector<OperatorPtr> children_;
  std::vector<uint64_t> first_places_;  // By child.
  size_t next_ = 0;
};

}  // namespace

OperatorPtr MakeSharedAppend(QueryState& query, const plan::SetOperationNode& node,
                             std::vector<OperatorPtr> children) {
  return std::make_unique<SharedAppend>(query, node, std::move(children));
}

}  // namespace helios::exec

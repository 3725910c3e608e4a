#include "query/exec/internal/dependencies.h"

#include <set>
#include <unordered_map>

#include "common/base/codec.h"
#include "query/sql/plan/walk.h"

namespace helios::exec {
namespace {

struct Open {
  std::set<uint32_t> slots;
  std::set<uint32_t> work_tables;
  bool is_volatile = false;

  void Merge(const Open& other) {
    slots.insert(other.slots.begin(), other.slots.end());
    work_tables.insert(other.work_tables.begin(), other.work_tables.end());
    is_volatile |= other.is_volatile;
  }
};

class Finder {
 public:
  explicit Finder(QueryState& query) : query_(query), plan_(*query.plan) {}

  Open Of(const plan::Node& node) {
    Open open;
    plan::ForEachExpr(node, [&](const expr::Expr& root) { Add(root, &open); });
    if (node.kind == plan::NodeKind::kTableFunction) {
      for (const auto& call : static_cast<const plan::TableFunctionNode&>(node).calls) {
        open.is_volatile |=
            call.function != nullptr && call.function->volatility == expr::Volatility::kVolatile;
      }
    }
    if (node.kind == plan::NodeKind::kWorkTable) {
      open.work_tables.insert(static_cast<const plan::WorkTableNode&>(node).work_table);
    }
    if (node.kind == plan::NodeKind::kCteScan) {
      open.Merge(OfCte(static_cast<const plan::CteScanNode&>(node).cte));
    }
    for (size_t i = 0; i < node.children.size(); ++i) {
      Open inside = Of(*node.children[i]);
      if (node.kind == plan::NodeKind::kApply && i == 1) {
        const auto& apply = static_cast<const plan::ApplyNode&>(node);
        for (const auto& slot : apply.slots) inside.slots.erase(slot.first);
      }
      open.Merge(inside);
    }
    if (node.kind == plan::NodeKind::kRecursiveUnion) {
      open.work_tables.erase(static_cast<const plan::RecursiveUnionNode&>(node).work_table);
    }
    return open;
  }

 private:
  void Add(const expr::Expr& root, Open* open) {
    open->is_volatile |= expr::ContainsVolatile(root);
    expr::Walk(root, [&](const expr::Expr& e) {
      if (e.kind == expr::ExprKind::kParameter) {
        open->slots.insert(expr::As<expr::ParameterExpr>(e).slot);
      } else if (e.kind == expr::ExprKind::kSubplan) {
        // Its slots are filled for it alone, from values that may themselves come from slots.
        const auto& subplan = expr::As<expr::SubplanExpr>(e);
        Open inside = Of(*plan_.subplans[subplan.subplan]);
        for (uint32_t slot : subplan.slots) inside.slots.erase(slot);
        open->Merge(inside);
      }
      return true;
    });
  }

  // A query of a WITH inside the subtree counts as its child, too: to count it twice does no harm.
  const Open& OfCte(uint32_t cte) {
    const auto [found, is_new] = ctes_.try_emplace(cte);
    const plan::Node* body = query_.Cte(cte).body_node;
    if (!is_new || body == nullptr) return found->second;
    Open open = Of(*body);
    return ctes_[cte] = std::move(open);  // Others have come in between.
  }

  QueryState& query_;
  const plan::Plan& plan_;
  std::unordered_map<uint32_t, Open> ctes_;
};

}  // namespace

Dependencies FindDependencies(QueryState& query, const plan::Node& node) {
  const Open open = Finder(query).Of(node);
  Dependencies dependencies;
  for (uint32_t slot : open.slots) {
    if (slot >= query.plan->statement_parameter_count) dependencies.slots.push_back(slot);
  }
  dependencies.is_volatile = open.is_volatile;
  dependencies.reads_round = !open.work_tables.empty();
  return dependencies;
}

void AppendImage(const Vector& vector, size_t row, std::string* key) {
  if (vector.IsNull(row)) {
    key->push_back('\0');
    return;
  }
  key->push_back('\1');
  const size_t width = PhysicalWidth(vector.physical());
  if (vector.physical() == PhysicalType::kVarlen) {
    AppendLengthPrefixed(key, vector.View(row));
  } else {
    key->append(vector.RawData() + vector.Position(row) * width, width);
  }
}

std::string SlotKey(const std::vector<Value>& slots, const std::vector<uint32_t>& which) {
  std::string key;
  for (uint32_t slot : which) AppendImage(slots[slot].ToConstant(), 0, &key);
  return key;
}

}  // namespace helios::exec

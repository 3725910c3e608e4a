#include "common/types/search/query_rewrite.h"

#include <algorithm>
#include <iterator>

#include "common/base/bounded_work.h"

namespace helios {

namespace {

using Kind = QueryNode::Kind;

constexpr size_t kDepthMax = 200;

// A chain of ANDs, or of ORs, is one node.
struct QueryTree {
  QueryNode node;
  std::vector<QueryTree> operands;
  size_t depth = 0;
};

bool IsChain(Kind kind) { return kind == Kind::kAnd || kind == Kind::kOr; }

void AddOperand(QueryTree operand, QueryTree* tree) {
  const bool joins = IsChain(tree->node.kind) && operand.node.kind == tree->node.kind;
  tree->depth = std::max(tree->depth, operand.depth + (joins ? 0 : 1));
  if (joins) {
    std::ranges::move(operand.operands, std::back_inserter(tree->operands));
  } else {
    tree->operands.push_back(std::move(operand));
  }
}

Result<QueryTree> TreeOf(const QueryNodes& nodes) {
  std::vector<QueryTree> stack;
  for (const QueryNode& node : nodes) {
    QueryTree tree{node, {}, 0};
    if (node.is_operator()) {
      const size_t first = stack.size() - (node.kind == Kind::kNot ? 1 : 2);
      for (size_t i = first; i < stack.size(); ++i) AddOperand(std::move(stack[i]), &tree);
      stack.resize(first);
    }
    if (tree.depth > kDepthMax) {
      return Error(ErrorCode::kStatementTooComplex).Message("tsquery is nested too deeply");
    }
    stack.push_back(std::move(tree));
  }
  return std::move(stack.back());
}

bool IsSame(const QueryTree& left, const QueryTree& right);

// Which operands of the chain are those of `wanted`; empty unless all of these are there.
std::vector<bool> FindOperands(const QueryTree& chain, const QueryTree& wanted) {
  std::vector<bool> found(chain.operands.size());
  for (const QueryTree& operand : wanted.operands) {
    size_t at = 0;
    while (at < found.size() && (found[at] || !IsSame(chain.operands[at], operand))) ++at;
    if (at == found.size()) return {};
    found[at] = true;
  }
  return found;
}

// Weights and :* count for nothing.
bool IsSame(const QueryTree& left, const QueryTree& right) {
  CountSteps(1);
  if (left.node.kind != right.node.kind || left.node.word != right.node.word ||
      left.node.distance != right.node.distance || left.operands.size() != right.operands.size()) {
    return false;
  }
  if (IsChain(left.node.kind)) return !FindOperands(left, right).empty();
  return std::ranges::equal(left.operands, right.operands, IsSame);
}

// Appends what becomes of the tree, which may be nothing.
void AppendRewritten(const QueryTree& tree, const QueryTree& target, const QueryNodes& substitute,
                     QueryNodes* out) {
  const size_t begin = out->size();
  if (IsSame(tree, target)) {
    std::ranges::copy(substitute, std::back_inserter(*out));
    return;
  }
  if (!tree.node.is_operator()) {
    out->push_back(tree.node);
    return;
  }
  std::vector<bool> replaced;
  if (IsChain(tree.node.kind) && tree.node.kind == target.node.kind) {
    replaced = FindOperands(tree, target);
  }
  if (!replaced.empty()) std::ranges::copy(substitute, std::back_inserter(*out));
  for (size_t i = 0; i < tree.operands.size(); ++i) {
    if (!replaced.empty() && replaced[i]) continue;
    const size_t before = out->size();
    AppendRewritten(tree.operands[i], target, substitute, out);
    if (out->size() > before && (before > begin || tree.node.kind == Kind::kNot)) {
      out->push_back(tree.node);
    }
  }
}

}  // namespace

Result<QueryNodes> RewriteQuery(const QueryNodes& query, const QueryNodes& target,
                                const QueryNodes& substitute) {
  if (query.empty() || target.empty()) return query;
  HELIOS_TRY(const QueryTree tree, TreeOf(query));
  HELIOS_TRY(const QueryTree wanted, TreeOf(target));
  QueryNodes rewritten;
  AppendRewritten(tree, wanted, substitute, &rewritten);
  return rewritten;
}

}  // namespace helios

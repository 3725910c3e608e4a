#include "query/sql/binder/internal/bound_query.h"

#include <algorithm>

namespace helios::sql::binder {

using expr::ExprKind;

NodePtr Shape(NodePtr node, const std::vector<uint32_t>& ids) {
  // Even when the columns are those already: later passes may change them, the consumer counts on
  // positions. One that changes nothing goes in the end.
  auto project = std::make_unique<plan::ProjectNode>();
  project->ids = ids;
  project->shape_only = true;
  project->children.push_back(std::move(node));
  return project;
}

Result<NodePtr> CoerceColumns(BindContext& context, BoundQuery query,
                              const std::vector<SqlType>& types, std::string_view construct) {
  BoundColumns& columns = context.columns();
  std::vector<uint32_t> same;
  bool needed = false;
  for (size_t i = 0; i < types.size(); ++i) {
    same.push_back(query.columns[i].id);
    needed = needed || columns[query.columns[i].id].type.oid != types[i].oid;
  }
  if (!needed) return Shape(std::move(query.node), same);
  auto project = std::make_unique<plan::ProjectNode>();
  for (size_t i = 0; i < types.size(); ++i) {
    const uint32_t from = query.columns[i].id;
    ExprPtr value = columns.Make(from);
    uint32_t id = from;
    const bool repeated = std::ranges::find(project->ids, from) != project->ids.end();
    if (value->type.oid != types[i].oid || repeated) {
      // An undecided literal is cast as what it is: the expression below it has its text.
      if (value->type.oid == type_oid::kUnknown) {
        if (ExprPtr literal = FindUnknown(*query.node, from)) value = std::move(literal);
      }
      if (value->type.oid != types[i].oid) {
        HELIOS_TRY(value,
                   context.types().CoerceToCommon(std::move(value), types[i].oid, construct));
      }
      id = columns.Add(query.columns[i].name, value->type);
    }
    project->ids.push_back(id);
    project->expressions.push_back(std::move(value));
  }
  project->children.push_back(std::move(query.node));
  return project;
}

ExprPtr FindUnknown(const plan::Node& root, uint32_t id) {
  for (const plan::Node* node = &root;; node = node->children[0].get()) {
    if (node->kind == plan::NodeKind::kProject) {
      const auto& project = static_cast<const plan::ProjectNode&>(*node);
      for (size_t i = 0; i < project.ids.size() && !project.shape_only; ++i) {
        if (project.ids[i] != id) continue;
        const ExprPtr& value = project.expressions[i];
        if (value->kind == ExprKind::kConstant || value->kind == ExprKind::kParameter) {
          return value->Clone();
        }
      }
    }
    if (node->children.size() != 1) return nullptr;
  }
}

}  // namespace helios::sql::binder

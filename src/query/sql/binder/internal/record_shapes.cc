#include "query/sql/binder/internal/record_shapes.h"

#include "common/expr/let.h"
#include "query/sql/resolve/formula_rules.h"
#include "query/sql/routines.h"

namespace helios::sql::binder {

using expr::As;
using expr::ExprKind;

const RecordShapes::Fields* RecordShapes::Find(uint32_t id) const {
  const auto found = fields_.find(id);
  return found == fields_.end() ? nullptr : &found->second;
}

const RecordShapes::Fields* RecordShapes::Of(const expr::Expr& record,
                                             const std::vector<plan::NodePtr>& subplans) const {
  if (record.kind == ExprKind::kColumn) return Find(As<expr::ColumnExpr>(record).index);
  if (record.kind == ExprKind::kParameter) {
    const auto found = parameters_.find(As<expr::ParameterExpr>(record).slot);
    return found == parameters_.end() ? nullptr : &found->second;
  }
  if (const RoutineFunction* routine = RoutineOf(record)) {
    return routine->fields.empty() ? nullptr : &routine->fields;
  }
  if (record.kind != ExprKind::kSubplan) return nullptr;
  return Find(subplans[As<expr::SubplanExpr>(record).subplan]->ids.front());
}

const expr::Expr& RecordShapes::SourceOf(const expr::Expr& value) {
  if (value.kind == ExprKind::kLet) {
    const expr::Expr& source = SourceOf(expr::BodyOf(value));
    return source.kind == ExprKind::kLetValue
               ? SourceOf(*value.children[As<expr::LetValueExpr>(source).index])
               : source;
  }
  const size_t count = value.children.size();
  const bool is_case = value.kind == ExprKind::kCase;
  for (size_t i = 0; i < count && (is_case || value.kind == ExprKind::kCoalesce); ++i) {
    const bool is_condition = is_case && i % 2 == 0 && i + 1 < count;
    if (!is_condition && value.children[i]->kind != ExprKind::kConstant)
      return SourceOf(*value.children[i]);
  }
  return value;
}

uint32_t RecordShapes::OriginOf(uint32_t id) const {
  for (auto from = origins_.find(id); from != origins_.end(); from = origins_.find(id)) {
    id = from->second;
  }
  return id;
}

std::string_view RecordShapes::DeclaredOf(const expr::Expr& value) const {
  if (value.kind == ExprKind::kColumn) {
    const auto found = declared_.find(OriginOf(As<expr::ColumnExpr>(value).index));
    return found == declared_.end() ? std::string_view() : found->second;
  }
  const bool is_declared = value.kind == ExprKind::kFunction &&
                           As<expr::FunctionExpr>(value).function->name == kDeclaredFunction &&
                           value.children[1]->kind == ExprKind::kConstant;
  return is_declared ? As<expr::ConstantExpr>(*value.children[1]).value.bytes()
                     : std::string_view();
}

void RecordShapes::NoteElements(uint32_t id, std::span<const expr::ExprPtr> arguments) {
  if (arguments.size() != 1 || arguments[0]->type.oid == type_oid::kJsonb) return;
  const std::string_view declared = DeclaredOf(*arguments[0]);
  if (!declared.empty()) declared_[id] = declared;
}

void RecordShapes::Note(uint32_t id, const expr::Expr& value) {
  if (value.type.oid == type_oid::kJsonb) {
    const expr::Expr& source = SourceOf(value);
    if (source.kind == ExprKind::kColumn) NoteCopy(id, As<expr::ColumnExpr>(source).index);
    declared_[id] = std::string(DeclaredOf(source));
  }
  if (value.type.oid != type_oid::kRecord) return;
  Fields fields;
  const bool is_known = value.kind == ExprKind::kColumn || value.kind == ExprKind::kParameter ||
                        value.kind == ExprKind::kFunction;
  if (is_known) {
    const Fields* known = Of(value, {});
    if (known == nullptr) return;
    fields = *known;
  } else {
    // A whole row that may be missing is a CASE that ends in it.
    const expr::Expr& row = value.kind == ExprKind::kCase ? *value.children.back() : value;
    if (row.kind != ExprKind::kRow) return;
    for (size_t i = 0; i < row.children.size(); ++i) {
      fields.emplace_back(As<expr::RowExpr>(row).field_names[i], row.children[i]->type);
    }
  }
  fields_[id] = std::move(fields);
}

}  // namespace helios::sql::binder

#include "query/sql/binder/internal/part_assigner.h"

#include "common/expr/internal_functions.h"
#include "common/types/array.h"
#include "common/types/geometry/shapes.h"
#include "query/sql/ast/dml.h"
#include "query/sql/binder/internal/binder.h"
#include "query/sql/binder/internal/whole_row.h"

namespace helios::sql::binder {

namespace {
namespace t = type_oid;

bool IsSubscript(const ast::IndirectionStep& step) {
  return step.step == ast::IndirectionKind::kSubscript || step.step == ast::IndirectionKind::kSlice;
}
}  // namespace

Status CheckAssignable(const ast::AssignmentTarget& name, const ast::Expr& value) {
  if (name.steps.empty() || value.kind != ast::ExprKind::kDefault) return Status::Ok();
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("cannot set {} to DEFAULT",
               IsSubscript(name.steps[0]) ? "an array element" : "a subfield")
      .Position(PositionOf(value.location));
}

Result<ExprPtr> PartAssigner::AssignFrom(size_t step, ExprPtr base, SqlType type, ExprPtr value) {
  const std::vector<ast::IndirectionStep>& steps = name_.steps;
  if (step == steps.size()) return Coerce(step, type, std::move(value));
  if (steps[step].step == ast::IndirectionKind::kStar) {
    return Error(ErrorCode::kSyntaxError)
        .Message("row expansion via \"*\" is not supported here")
        .Position(PositionOf(name_.location));
  }
  if (!IsSubscript(steps[step])) {
    return AssignField(step, std::move(base), type, std::move(value));
  }
  if (types_.BaseType(type.oid) == t::kJsonb) {
    return AssignJson(step, std::move(base), std::move(value));
  }
  return AssignElement(step, std::move(base), type, std::move(value));
}

Result<ExprPtr> PartAssigner::Coerce(size_t step, SqlType type, ExprPtr value) {
  const SqlType source = value->type;
  const int location = value->location;
  if (context_.planner().assigned_part != nullptr &&
      !types_.CanCoerce(source.oid, type.oid, CastContext::kAssignment)) {
    // To a part of a variable, PL/pgSQL assigns any value that can be read from its text.
    HELIOS_TRY(value, types_.Cast(std::move(value), {t::kText, -1}, location));
    return types_.Cast(std::move(value), type, location);
  }
  HELIOS_TRY(ExprPtr result,
             types_.TryCoerce(std::move(value), type, CastContext::kAssignment, location));
  if (result != nullptr) return result;
  const ast::IndirectionStep& last = name_.steps[step - 1];
  const std::string wanted_name = types_.Name(type.oid);
  const std::string source_name = types_.Name(source.oid);
  const std::string text =
      IsSubscript(last)
          ? fmt::format(
                "subscripted assignment to \"{}\" requires type {} but expression is of "
                "type {}",
                name_.name, wanted_name, source_name)
          : fmt::format("subfield \"{}\" is of type {} but expression is of type {}", last.field,
                        wanted_name, source_name);
  return Error(ErrorCode::kDatatypeMismatch)
      .Message("{}", text)
      .Hint("You will need to rewrite or cast the expression.")
      .Position(PositionOf(location));
}

Result<ExprPtr> PartAssigner::AssignField(size_t step, ExprPtr base, SqlType type, ExprPtr value) {
  const std::string& field = name_.steps[step].field;
  const catalog::UserType* user = context_.snapshot().FindUserType(types_.BaseType(type.oid));
  if (user == nullptr || user->type_kind != catalog::UserType::TypeKind::kComposite) {
    return Error(ErrorCode::kDatatypeMismatch)
        .Message(
            "cannot assign to field \"{}\" of column \"{}\" because its type {} is not a composite "
            "type",
            field, name_.name, types_.Name(type.oid))
        .Position(PositionOf(name_.location));
  }
  auto row = std::make_unique<expr::RowExpr>(SqlType{t::kRecord, -1});
  row->location = name_.location;
  bool found = false;
  for (const catalog::Column& column : user->fields) {
    if (column.dropped) continue;
    HELIOS_TRY(ExprPtr old, SelectField(context_, base->Clone(), column.name, name_.location));
    row->field_names.push_back(column.name);
    if (!context_.SameName(NameKind::kColumn, field, column.name)) {
      row->children.push_back(std::move(old));
      continue;
    }
    found = true;
    HELIOS_TRY(ExprPtr changed,
               AssignFrom(step + 1, std::move(old), column.type, std::move(value)));
    row->children.push_back(std::move(changed));
  }
  if (!found) {
    return Error(ErrorCode::kUndefinedColumn)
        .Message(
            "cannot assign to field \"{}\" of column \"{}\" because there is no such column in "
            "data type {}",
            field, name_.name, types_.Name(type.oid))
        .Position(PositionOf(name_.location));
  }
  return types_.Cast(std::move(row), type, name_.location);
}

Result<ExprPtr> PartAssigner::BindSubscript(const ast::Expr& index) {
  HELIOS_TRY(ExprPtr bound, BindExpr(context_, index, scope_));
  const int location = bound->location;
  HELIOS_TRY(bound, types_.TryCoerce(std::move(bound), {t::kInt4, -1}, CastContext::kAssignment,
                                     location));
  if (bound == nullptr) {
    return Error(ErrorCode::kDatatypeMismatch)
        .Message("array subscript must have type integer")
        .Position(PositionOf(location));
  }
  return bound;
}

Result<ExprPtr> PartAssigner::AssignElement(size_t step, ExprPtr base, SqlType type,
                                            ExprPtr value) {
  const std::vector<ast::IndirectionStep>& steps = name_.steps;
  const SqlType container = types_.BaseType(type);
  const Oid part = geometry::PartTypeOf(container.oid);
  const Oid element = part != kInvalidOid ? part : types_.Element(container.oid);
  if (element == kInvalidOid) {
    return Error(ErrorCode::kDatatypeMismatch)
        .Message("cannot subscript type {} because it does not support subscripting",
                 types_.Name(type.oid))
        .Position(PositionOf(name_.location));
  }
  size_t end = step;
  bool slice = false;
  for (; end < steps.size() && IsSubscript(steps[end]); ++end) {
    slice = slice || steps[end].step == ast::IndirectionKind::kSlice;
  }
  if (slice && part != kInvalidOid) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("updates on slices of fixed-length arrays not implemented");
  }
  if (end - step > static_cast<size_t>(kArrayDimensionsMax)) {
    return Error(ErrorCode::kProgramLimitExceeded)
        .Message("number of array dimensions ({}) exceeds the maximum allowed ({})", end - step,
                 kArrayDimensionsMax);
  }
  std::vector<ExprPtr> subscripts;
  int32_t given = 0;
  const auto add = [&](const ast::Expr* bound, bool is_one) -> Status {
    ExprPtr index = std::make_unique<expr::ConstantExpr>(Value::Int4(1));
    if (bound != nullptr) {
      HELIOS_TRY(index, BindSubscript(*bound));
    }
    if (bound != nullptr || is_one) given |= 1 << subscripts.size();
    subscripts.push_back(std::move(index));
    return Status::Ok();
  };
  for (size_t i = step; i < end; ++i) {
    // `[n]` among slices means `[1:n]`.
    const bool plain = steps[i].step == ast::IndirectionKind::kSubscript;
    if (slice) HELIOS_TRY(add(steps[i].lower.get(), plain));
    HELIOS_TRY(add(steps[i].upper.get(), false));
  }
  ExprPtr old;
  if (end < steps.size()) {  // A field of the element: start from the element as it is.
    auto read = std::make_unique<expr::SubscriptExpr>(SqlType{element, type.typmod});
    read->children.push_back(base->Clone());
    for (const ExprPtr& subscript : subscripts) read->children.push_back(subscript->Clone());
    old = types_.Typed(std::move(read));
  }
  const SqlType wanted{slice ? container.oid : element, container.typmod};
  HELIOS_TRY(value, AssignFrom(end, std::move(old), wanted, std::move(value)));
  const auto* function = expr::GetInternalFunction(
      slice ? expr::InternalFunction::kArraySetSlice : expr::InternalFunction::kArraySetElement);
  auto call = std::make_unique<expr::FunctionExpr>(function, container);
  call->children.push_back(std::move(base));
  call->children.push_back(std::move(value));
  if (slice) {
    call->children.push_back(std::make_unique<expr::ConstantExpr>(Value::Int4(given)));
  }
  for (ExprPtr& subscript : subscripts) call->children.push_back(std::move(subscript));
  return types_.Cast(types_.Typed(std::move(call)), type, name_.location);
}

Result<ExprPtr> PartAssigner::BindJsonKey(const ast::Expr& index) {
  HELIOS_TRY(ExprPtr key, BindExpr(context_, index, scope_));
  const Oid source = key->type.oid;
  const int location = key->location;
  const Oid wanted =
      source != t::kUnknown && types_.CanCoerce(source, t::kInt4, CastContext::kImplicit)
          ? t::kInt4
          : t::kText;
  HELIOS_TRY(key, types_.TryCoerce(std::move(key), {wanted, -1}, CastContext::kImplicit, location));
  if (key == nullptr) {
    return Error(ErrorCode::kDatatypeMismatch)
        .Message("subscript type {} is not supported", types_.Name(source))
        .Hint("jsonb subscript must be coercible to either integer or text.")
        .Position(PositionOf(location));
  }
  return key;
}

Result<ExprPtr> PartAssigner::AssignJson(size_t step, ExprPtr base, ExprPtr value) {
  const std::vector<ast::IndirectionStep>& steps = name_.steps;
  auto call = std::make_unique<expr::FunctionExpr>(
      expr::GetInternalFunction(expr::InternalFunction::kJsonbSetPath), SqlType{t::kJsonb, -1});
  call->children.push_back(std::move(base));
  std::vector<ExprPtr> path;
  for (size_t i = step; i < steps.size() && IsSubscript(steps[i]); ++i) {
    if (steps[i].step == ast::IndirectionKind::kSlice) {
      return Error(ErrorCode::kDatatypeMismatch)
          .Message("jsonb subscript does not support slices")
          .Position(PositionOf(name_.location));
    }
    HELIOS_TRY(ExprPtr key, BindJsonKey(*steps[i].upper));
    path.push_back(std::move(key));
  }
  const size_t end = step + path.size();
  HELIOS_TRY(value, AssignFrom(end, nullptr, {t::kJsonb, -1}, std::move(value)));
  call->children.push_back(std::move(value));
  for (ExprPtr& key : path) call->children.push_back(std::move(key));
  return call;
}

}  // namespace helios::sql::binder

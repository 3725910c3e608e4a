// Expressions, second part: IN, CASE, casts, constructors, parts of values.
#include <algorithm>

#include "common/base/error_reasons.h"
#include "common/catalog/collation.h"
#include "common/expr/collation.h"
#include "common/types/geometry/shapes.h"
#include "query/sql/binder/internal/binder.h"
#include "query/sql/binder/internal/calls.h"
#include "query/sql/binder/internal/dialect_exprs.h"
#include "query/sql/binder/internal/expr_binder.h"
#include "query/sql/binder/internal/target_list.h"
#include "query/sql/binder/internal/whole_row.h"
#include "query/sql/deparse/deparse.h"
#include "query/sql/name_rights.h"

namespace helios::sql::binder {

namespace {
namespace t = type_oid;
using expr::As;
using expr::ExprKind;

bool IsIntegerConstantWithin(const expr::Expr& expr, Oid type, int64_t* value) {
  if (expr.kind != ExprKind::kConstant) return false;
  const Value& constant = As<expr::ConstantExpr>(expr).value;
  if (constant.is_null()) return false;
  switch (constant.type().oid) {
    case t::kInt2:
      *value = constant.As<int16_t>();
      break;
    case t::kInt4:
      *value = constant.As<int32_t>();
      break;
    case t::kInt8:
      *value = constant.As<int64_t>();
      break;
    default:
      return false;
  }
  if (type == t::kInt2) return *value >= INT16_MIN && *value <= INT16_MAX;
  if (type == t::kInt4) return *value >= INT32_MIN && *value <= INT32_MAX;
  return type == t::kInt8;
}

// All items are integer constants, and within the range of this type.
bool AllFit(const std::vector<ExprPtr>& items, Oid type) {
  return IsIntegerType(type) && std::all_of(items.begin(), items.end(), [&](const ExprPtr& item) {
           int64_t value = 0;
           return IsIntegerConstantWithin(*item, type, &value);
         });
}

ExprPtr MakeInList(const expr::Operator& equality, const ast::In& in, ExprPtr operand,
                   std::vector<ExprPtr> items) {
  auto list = std::make_unique<expr::InListExpr>(equality.function, in.negated);
  list->location = in.location;
  list->children = std::move(items);
  list->children.insert(list->children.begin(), std::move(operand));
  return list;
}

// A subscript, brought to integer.
Result<ExprPtr> ToSubscript(TypeRules& types, ExprPtr index) {
  const int location = index->location;
  HELIOS_TRY(index,
             types.TryCoerce(std::move(index), {t::kInt4, -1}, CastContext::kAssignment, location));
  if (index == nullptr) {
    return Error(ErrorCode::kDatatypeMismatch)
        .Message("array subscript must have type integer")
        .Position(PositionOf(location));
  }
  return index;
}

// Where the run of subscripts ends that begins at this step; `slice`: one of them is a slice.
size_t EndOfSubscripts(const std::vector<ast::IndirectionStep>& steps, size_t at, bool* slice) {
  for (; at < steps.size(); ++at) {
    if (steps[at].step == ast::IndirectionKind::kSlice) {
      *slice = true;
    } else if (steps[at].step != ast::IndirectionKind::kSubscript) {
      break;
    }
  }
  return at;
}
}  // namespace

Result<ExprPtr> ExprBinder::BindIn(const ast::In& in) {
  if (in.operand->kind == ast::ExprKind::kRow) return CompareEach(in, nullptr, {});
  std::vector<ExprPtr> all;
  HELIOS_TRY(ExprPtr operand, Bind(*in.operand));
  all.push_back(std::move(operand));
  for (const ast::ExprPtr& item : in.items) {
    HELIOS_TRY(ExprPtr bound, Bind(*item));
    all.push_back(std::move(bound));
  }
  Oid common = kInvalidOid;
  if (all.size() > 2) {
    HELIOS_TRY(common, types_.CommonType(all, ""));
  }
  operand = std::move(all[0]);
  std::vector<ExprPtr> items(std::make_move_iterator(all.begin() + 1),
                             std::make_move_iterator(all.end()));
  // Integer literals that fit the operand's own type leave the operand as it is.
  if (common != kInvalidOid && common != operand->type.oid && AllFit(items, operand->type.oid)) {
    common = operand->type.oid;
    for (ExprPtr& item : items) {
      const int location = item->location;
      HELIOS_TRY(item, types_.Cast(std::move(item), {common, -1}, location));
    }
  }
  const expr::Operator* equality = common == kInvalidOid ? nullptr : types_.Equality(common);
  if (equality == nullptr || common == t::kRecord) {
    return CompareEach(in, std::move(operand), std::move(items));
  }
  HELIOS_TRY(operand, types_.CoerceArgument(std::move(operand), common));
  for (ExprPtr& item : items) {
    HELIOS_TRY(item, types_.CoerceArgument(std::move(item), common));
  }
  return MakeInList(*equality, in, std::move(operand), std::move(items));
}

Result<ExprPtr> ExprBinder::CompareEach(const ast::In& in, ExprPtr operand,
                                        std::vector<ExprPtr> items) {
  const auto* left = ast::TryAs<ast::Row>(in.operand.get());
  const std::string op = in.negated ? "<>" : "=";
  ExprPtr result =
      in.negated ? ExprPtr(std::make_unique<expr::AndExpr>()) : std::make_unique<expr::OrExpr>();
  std::vector<ExprPtr> fields;
  for (size_t i = 0; i < in.items.size(); ++i) {
    ExprPtr comparison;
    const auto* right = left == nullptr ? nullptr : ast::TryAs<ast::Row>(in.items[i].get());
    if (right != nullptr) {
      if (fields.empty()) {
        HELIOS_TRY(fields, BindFields(*left));
      }
      std::vector<ExprPtr> lefts = CloneAll(fields);
      HELIOS_TRY(std::vector<ExprPtr> rights, BindFields(*right));
      if (rights.size() != lefts.size()) {
        return Error(ErrorCode::kSyntaxError, ErrorReason::kRowWidthsDiffer)
            .Message("unequal number of entries in row expressions")
            .Position(PositionOf(in.location));
      }
      HELIOS_TRY(comparison,
                 MakeRowComparison(context_, op, std::move(lefts), std::move(rights), in.location));
    } else if (left != nullptr) {
      if (operand == nullptr) {
        HELIOS_TRY(operand, Bind(*in.operand));
      }
      HELIOS_TRY(ExprPtr item, Bind(*in.items[i]));
      HELIOS_TRY(comparison,
                 MakeOperator(context_, op, operand->Clone(), std::move(item), in.location));
    } else {
      HELIOS_TRY(comparison,
                 MakeOperator(context_, op, operand->Clone(), std::move(items[i]), in.location));
    }
    result->children.push_back(std::move(comparison));
  }
  if (result->children.size() == 1) return std::move(result->children[0]);
  result->location = in.location;
  fields.push_back(std::move(operand));
  return context_.Share(std::move(result), fields);
}

Result<std::vector<ExprPtr>> ExprBinder::BindArms(const ast::ExprList& args,
                                                  const char* construct) {
  std::vector<ExprPtr> bound;
  {
    const Temporarily sets(scope_.no_sets, construct);
    HELIOS_TRY(bound, BindAll(args));
  }
  HELIOS_TRY(const Oid common, types_.CommonType(bound, construct));
  for (ExprPtr& arm : bound) {
    HELIOS_TRY(arm, types_.CoerceToCommon(std::move(arm), common, construct));
  }
  return bound;
}

Result<ExprPtr> ExprBinder::BindCase(const ast::Case& node) {
  auto result = std::make_unique<expr::CaseExpr>(SqlType{t::kText, -1});
  result->location = node.location;
  ExprPtr operand;
  std::vector<ExprPtr> conditions, arms;
  // PostgreSQL looks at ELSE first when it chooses the type.
  std::vector<ExprPtr> ordered;
  {
    const Temporarily sets(scope_.no_sets, "CASE");
    if (node.operand != nullptr) {
      HELIOS_TRY(operand, Bind(*node.operand));
      HELIOS_TRY(operand, types_.ResolveUnknown(std::move(operand)));
    }
    for (const ast::CaseWhen& when : node.whens) {
      HELIOS_TRY(ExprPtr condition, Bind(*when.condition));
      if (operand != nullptr) {
        HELIOS_TRY(condition, MakeOperator(context_, "=", operand->Clone(), std::move(condition),
                                           when.location));
      }
      HELIOS_TRY(condition, types_.CoerceBoolean(std::move(condition), "CASE/WHEN"));
      conditions.push_back(std::move(condition));
      HELIOS_TRY(ExprPtr arm, Bind(*when.result));
      arms.push_back(std::move(arm));
    }
    ordered.push_back(std::make_unique<expr::ConstantExpr>(Value::Null({t::kUnknown, -1})));
    if (node.else_result != nullptr) {
      HELIOS_TRY(ordered[0], Bind(*node.else_result));
    }
  }
  for (ExprPtr& arm : arms) ordered.push_back(std::move(arm));
  HELIOS_TRY(const Oid common, types_.CommonType(ordered, "CASE"));
  for (size_t i = 0; i < ordered.size(); ++i) {
    HELIOS_TRY(ordered[i], types_.CoerceToCommon(std::move(ordered[i]), common,
                                                 i == 0 ? "CASE/ELSE" : "CASE/WHEN"));
  }
  result->type = {common, TypeRules::CommonTypmod(ordered, common)};
  for (size_t i = 0; i < conditions.size(); ++i) {
    result->children.push_back(std::move(conditions[i]));
    result->children.push_back(std::move(ordered[i + 1]));
  }
  result->children.push_back(std::move(ordered[0]));
  result->physical = types_.Physical(common);
  HELIOS_TRY(ExprPtr choice, Result<ExprPtr>(FinishChoice(context_, std::move(result))));
  return context_.Share(std::move(choice), {&operand, 1});
}

Result<ExprPtr> ExprBinder::BindCoalesce(const ast::Coalesce& node) {
  HELIOS_TRY(auto arms, BindArms(node.args, "COALESCE"));
  const Oid type = arms[0]->type.oid;
  auto result =
      std::make_unique<expr::CoalesceExpr>(SqlType{type, TypeRules::CommonTypmod(arms, type)});
  result->children = std::move(arms);
  result->location = node.location;
  result->physical = types_.Physical(type);
  return FinishChoice(context_, std::move(result));
}

Result<ExprPtr> ExprBinder::BindMinMax(const ast::MinMax& node) {
  HELIOS_TRY(auto arms, BindArms(node.args, node.greatest ? "GREATEST" : "LEAST"));
  const Oid type = arms[0]->type.oid;
  if (types_.Less(type) == nullptr) {
    return Error(ErrorCode::kUndefinedFunction)
        .Message("could not identify a comparison function for type {}", types_.Name(type))
        .Position(PositionOf(node.location));
  }
  auto result = std::make_unique<expr::MinMaxExpr>(
      SqlType{type, TypeRules::CommonTypmod(arms, type)}, node.greatest);
  result->children = std::move(arms);
  result->location = node.location;
  result->physical = types_.Physical(type);
  return result;
}

Result<ExprPtr> ExprBinder::BindCast(const ast::Cast& cast) {
  HELIOS_TRY(const SqlType target, context_.ResolveType(cast.type));
  const Oid element = types_.Element(types_.BaseType(target.oid));
  ExprPtr operand;
  if (const auto* array = ast::TryAs<ast::Array>(cast.operand.get());
      array != nullptr && element != kInvalidOid) {
    HELIOS_TRY(operand, BindArray(*array, types_.BaseType(target)));
  } else if (const auto* literal = ast::TryAs<ast::Constant>(cast.operand.get());
             literal != nullptr && literal->constant_kind == ast::ConstantKind::kString) {
    // In any dialect it is the way to write a value of the type, which reads the text itself.
    operand = std::make_unique<expr::ConstantExpr>(Value::Bytes({t::kUnknown, -1}, literal->text));
    operand->location = literal->location;
  } else {
    HELIOS_TRY(operand, Bind(*cast.operand));
  }
  return types_.Cast(std::move(operand), target, cast.location);
}

Result<ExprPtr> ExprBinder::BindCollate(const ast::Collate& collate) {
  HELIOS_TRY(ExprPtr operand, Bind(*collate.operand));
  HELIOS_TRY(operand, types_.ResolveUnknown(std::move(operand)));
  if (catalog::CollationOf(context_.snapshot(), operand->type.oid) == kInvalidOid) {
    return Error(ErrorCode::kDatatypeMismatch)
        .Message("collations are not supported by type {}", types_.Name(operand->type.oid))
        .Position(PositionOf(collate.location));
  }
  const std::string name = QuoteQualifiedName(collate.collation);
  const auto* const rights =
      types_.names_are_granted() ? dynamic_cast<const NameRights*>(types_.lookup()) : nullptr;
  auto found = rights != nullptr ? rights->ResolveGranted(t::kRegcollation, name)
                                 : types_.lookup()->ResolveName(t::kRegcollation, name);
  if (!found.ok()) return AtLocation(std::move(found).status(), collate.location);
  if (*found >= kFirstUserOid) context_.needs().AddDependency(*found);
  if (RecordedNames* notes = context_.notes()) notes->objects[&collate] = *found;
  context_.has_collate() = true;
  auto mark = std::make_unique<expr::FunctionExpr>(
      expr::GetCollationFunction(expr::CollationFunction::kMark), operand->type);
  mark->collation = *found;
  mark->location = collate.location;
  mark->children.push_back(std::move(operand));
  return types_.Typed(std::move(mark));
}

Result<ExprPtr> ExprBinder::BindArray(const ast::Array& array, SqlType target) {
  const Oid wanted = target.valid() ? types_.Element(target.oid) : kInvalidOid;
  std::vector<ExprPtr> elements;
  bool nested = false;
  for (const ast::ExprPtr& element : array.elements) {
    ExprPtr bound;
    if (const auto* inner = ast::TryAs<ast::Array>(element.get())) {
      HELIOS_TRY(bound, BindArray(*inner, target));
      nested = true;
    } else {
      HELIOS_TRY(bound, Bind(*element));
      if (bound->type.oid != t::kUnknown && types_.IsArray(bound->type.oid) &&
          wanted == kInvalidOid) {
        nested = true;
      }
    }
    elements.push_back(std::move(bound));
  }
  Oid item = wanted;
  if (nested && wanted != kInvalidOid) item = target.oid;
  if (item == kInvalidOid) {
    if (elements.empty()) {
      return Error(ErrorCode::kIndeterminateDatatype)
          .Message("cannot determine type of empty array")
          .Hint("Explicitly cast to the desired type, for example ARRAY[]::integer[].")
          .Position(PositionOf(array.location));
    }
    HELIOS_TRY(item, types_.CommonType(elements, "ARRAY"));
  }
  const Oid element_type = nested ? types_.Element(item) : item;
  const Oid array_type = nested ? item : types_.ArrayOf(item);
  if (array_type == kInvalidOid || element_type == kInvalidOid) {
    return Error(ErrorCode::kUndefinedObject)
        .Message("could not find array type for data type {}", types_.Name(item))
        .Position(PositionOf(array.location));
  }
  for (ExprPtr& element : elements) {
    if (wanted != kInvalidOid) {
      const int location = element->location;
      HELIOS_TRY(element,
                 types_.Cast(std::move(element), {item, nested ? -1 : target.typmod}, location));
    } else {
      HELIOS_TRY(element, types_.CoerceToCommon(std::move(element), item, "ARRAY"));
    }
  }
  auto result = std::make_unique<expr::ArrayExpr>(SqlType{array_type, -1}, element_type);
  result->nested = nested;
  result->children = std::move(elements);
  result->location = array.location;
  return types_.Typed(std::move(result));
}

Result<ExprPtr> ExprBinder::BindRow(const ast::Row& row) {
  auto result = std::make_unique<expr::RowExpr>(SqlType{t::kRecord, -1});
  result->location = row.location;
  HELIOS_TRY(result->children, BindFields(row));
  for (ExprPtr& field : result->children) {
    HELIOS_TRY(field, types_.ResolveUnknown(std::move(field)));
    result->field_names.push_back("f" + std::to_string(result->field_names.size() + 1));
  }
  return result;
}

// A name is read by subscript as if it were an array of "char" from 0 on.
Result<ExprPtr> ExprBinder::BindCharOfName(ExprPtr name, const ast::Expr& position) {
  const auto one = [] { return std::make_unique<expr::ConstantExpr>(Value::Int4(1)); };
  std::vector<ExprPtr> arguments;
  HELIOS_TRY(name, types_.Cast(std::move(name), {t::kText, -1}, -1));
  arguments.push_back(std::move(name));
  HELIOS_TRY(ExprPtr index, Bind(position));
  HELIOS_TRY(index, types_.Cast(std::move(index), {t::kInt4, -1}, -1));
  HELIOS_TRY(index, MakeOperator(context_, "+", std::move(index), one(), -1));
  arguments.push_back(std::move(index));
  arguments.push_back(one());
  HELIOS_TRY(ExprPtr letter, MakeFunction(context_, "substr", std::move(arguments), -1));
  return types_.Cast(std::move(letter), {t::kChar, -1}, -1);
}

Result<ExprPtr> ExprBinder::BindIndirection(const ast::Indirection& node) {
  return BindSteps(node, node.steps.size());
}

Result<ExprPtr> ExprBinder::BindSteps(const ast::Indirection& node, size_t step_count) {
  HELIOS_TRY(ExprPtr current, Bind(*node.operand));
  for (size_t i = 0; i < step_count;) {
    const ast::IndirectionStep& step = node.steps[i];
    if (step.step == ast::IndirectionKind::kField) {
      if (RecordedNames* notes = context_.notes()) {
        notes->field_types[&step] = types_.BaseType(current->type.oid);
      }
      bool is_call = false;
      HELIOS_TRY(current, SelectFieldOrCall(context_, scope_, std::move(current), step.field,
                                            node.location, &is_call));
      if (is_call && context_.notes() != nullptr) context_.notes()->calls_as_steps.insert(&step);
      ++i;
    } else if (step.step == ast::IndirectionKind::kStar) {
      return Error(ErrorCode::kSyntaxError)
          .Message("row expansion via \"*\" is not supported here")
          .Position(PositionOf(node.location));
    } else {
      HELIOS_TRY(current, BindSubscripts(node, std::move(current), &i));
    }
  }
  return current;
}

Result<ExprPtr> ExprBinder::BindSubscripts(const ast::Indirection& node, ExprPtr current,
                                           size_t* at) {
  // A run of subscripts applies at once; one slice makes all of them slices.
  bool slice = false;
  const size_t end = EndOfSubscripts(node.steps, *at, &slice);
  const SqlType type = current->type;
  const Oid container = types_.BaseType(type.oid);
  if (container == t::kName && !slice) {
    return BindCharOfName(std::move(current), *node.steps[(*at)++].upper);
  }
  const bool json = container == t::kJsonb;
  Oid element = json ? Oid{t::kJsonb} : types_.Element(container);
  if (const Oid part = geometry::PartTypeOf(container); part != kInvalidOid) {
    if (slice) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("slices of fixed-length arrays not implemented");
    }
    element = part;
    HELIOS_TRY(current, types_.CoerceArgument(std::move(current), container));
  }
  if (element == kInvalidOid) {
    return Error(ErrorCode::kDatatypeMismatch)
        .Message("cannot subscript type {} because it does not support subscripting",
                 types_.Name(type.oid))
        .Position(PositionOf(current->location));
  }
  if (json && !slice) {
    for (; *at < end; ++*at) {
      HELIOS_TRY(ExprPtr key, Bind(*node.steps[*at].upper));
      HELIOS_TRY(current,
                 MakeOperator(context_, "->", std::move(current), std::move(key), node.location));
    }
    return current;
  }
  auto subscript = std::make_unique<expr::SubscriptExpr>(slice ? SqlType{container, -1}
                                                               : SqlType{element, type.typmod});
  subscript->slice = slice;
  subscript->location = node.location;
  subscript->children.push_back(std::move(current));
  const auto add = [&](const ast::Expr* index, bool omitted) -> Status {
    ExprPtr bound;
    if (index == nullptr) {
      Value value = omitted ? Value::Null({t::kInt4, -1}) : Value::Int4(1);
      bound = std::make_unique<expr::ConstantExpr>(std::move(value));
    } else {
      HELIOS_TRY(bound, Bind(*index));
      HELIOS_TRY(bound, ToSubscript(types_, std::move(bound)));
    }
    subscript->children.push_back(std::move(bound));
    subscript->omitted.push_back(omitted);
    return Status::Ok();
  };
  for (; *at < end; ++*at) {
    const ast::IndirectionStep& part = node.steps[*at];
    // `[n]` among slices means `[1:n]`.
    const bool plain = part.step == ast::IndirectionKind::kSubscript;
    if (slice) HELIOS_TRY(add(part.lower.get(), part.lower == nullptr && !plain));
    HELIOS_TRY(add(part.upper.get(), slice && part.upper == nullptr));
  }
  return types_.Typed(std::move(subscript));
}

}  // namespace helios::sql::binder

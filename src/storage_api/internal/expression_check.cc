#include "storage_api/internal/expression_check.h"

#include <algorithm>

#include "common/expr/function.h"
#include "common/types/array.h"
#include "common/types/geometry/shapes.h"
#include "common/types/record.h"
#include "storage_api/internal/content.h"

namespace helios::hidb {
namespace {

using expr::As;
using expr::CastExpr;
using expr::Expr;
using expr::ExprKind;
using expr::ExprPtr;
using expr::ScalarFunction;

class Checker {
 public:
  Checker(std::span<const TypeForm> columns, const TypeLookup* lookup)
      : columns_(columns), lookup_(lookup) {}

  bool Check(const Expr& node) const {
    const std::vector<ExprPtr>& children = node.children;
    const size_t count = children.size();
    switch (node.kind) {
      case ExprKind::kConstant: {
        const Value& value = As<expr::ConstantExpr>(node).value;
        return count == 0 && LiesAs({value.type(), value.physical()}, FormOf(node));
      }
      case ExprKind::kColumn: {
        const uint32_t index = As<expr::ColumnExpr>(node).index;
        return count == 0 && index < columns_.size() && LiesAs(columns_[index], FormOf(node));
      }
      case ExprKind::kParameter:
        return count == 0;  // Its value is checked where it is known.
      case ExprKind::kFunction:
        return CheckCall(*As<expr::FunctionExpr>(node).function, node);
      case ExprKind::kAnd:
      case ExprKind::kOr:
        return count > 0 && IsBool(node) && std::ranges::all_of(children, IsBoolChild);
      case ExprKind::kNot:
      case ExprKind::kIsBool:
        return count == 1 && IsBool(node) && IsBool(*children[0]);
      case ExprKind::kIsNull:
        return count == 1 && IsBool(node);
      case ExprKind::kIsDistinct:
        return count == 2 && IsBool(node) &&
               Compares(As<expr::IsDistinctExpr>(node).equality, *children[0], *children[1]);
      case ExprKind::kNullIf:
        return count == 2 && LiesAs(*children[0], node) &&
               Compares(As<expr::NullIfExpr>(node).equality, *children[0], *children[1]);
      case ExprKind::kInList: {
        const ScalarFunction* const equality = As<expr::InListExpr>(node).equality;
        return count > 1 && IsBool(node) &&
               std::all_of(children.begin() + 1, children.end(), [&](const ExprPtr& element) {
                 return LiesAs(*element, *children[0]) &&
                        Compares(equality, *children[0], *element);
               });
      }
      case ExprKind::kScalarArrayOp:
        return CheckArrayComparison(node);
      case ExprKind::kCase:
        return CheckCase(node);
      case ExprKind::kCoalesce:
      case ExprKind::kMinMax:
        return count > 0 && AllLieAs(children, node);
      case ExprKind::kCast:
        return count == 1 && CheckCast(As<CastExpr>(node), *children[0]);
      case ExprKind::kArray:
        return CheckArray(As<expr::ArrayExpr>(node));
      case ExprKind::kRow:
        return count <= kRecordFieldsMax && ContentOf(node) == Content::kRecord;
      case ExprKind::kFieldSelect:
        return count == 1 && ContentOf(*children[0]) == Content::kRecord;
      case ExprKind::kSubscript:
        return CheckSubscript(As<expr::SubscriptExpr>(node));
      case ExprKind::kSubplan:
      case ExprKind::kLet:
      case ExprKind::kLetValue:
        return false;
    }
    return false;
  }

  bool Check(const AggregateStep::Call& call) const {
    const expr::AggregateFunction& function = *call.function;
    // Those about a row that is not there take any number of arguments.
    if (function.is_hypothetical || call.arguments.size() != function.arguments.size() ||
        call.direct_argument_count != function.direct_count) {
      return false;
    }
    for (size_t i = 0; i < call.arguments.size(); ++i) {
      const Expr& argument = *call.arguments[i];
      // States keep values of a type as the type says, not as the argument does.
      if (!Fits(function.arguments[i], FormOf(argument)) ||
          PhysicalTypeOf(argument.type.oid, lookup_) != argument.physical) {
        return false;
      }
    }
    const TypeForm result{call.type, call.physical};
    if (!Fits(function.result, result)) return false;
    switch (function.result) {
      case type_oid::kAny:
      case type_oid::kAnyElement:
      case type_oid::kAnyEnum:
      case type_oid::kAnyNonArray:
        return !call.arguments.empty() && LiesAs(FormOf(*call.arguments.back()), result);
      default:
        return true;
    }
  }

  // Whether code that reads values of the one form may read those of the other.
  bool LiesAs(const TypeForm& a, const TypeForm& b) const {
    return a.physical == b.physical && ContentOf(a) == ContentOf(b);
  }

 private:
  static TypeForm FormOf(const Expr& node) { return {node.type, node.physical}; }
  static bool IsBool(const Expr& node) { return node.physical == PhysicalType::kBool; }
  static bool IsBoolChild(const ExprPtr& node) { return IsBool(*node); }

  Content ContentOf(const TypeForm& form) const {
    return form.physical == PhysicalType::kVarlen ? hidb::ContentOf(form.type.oid, lookup_)
                                                  : Content::kPlain;
  }
  Content ContentOf(const Expr& node) const { return ContentOf(FormOf(node)); }

  bool LiesAs(const Expr& a, const Expr& b) const { return LiesAs(FormOf(a), FormOf(b)); }
  bool AllLieAs(const std::vector<ExprPtr>& nodes, const Expr& other) const {
    return std::ranges::all_of(nodes, [&](const ExprPtr& node) { return LiesAs(*node, other); });
  }

  // Whether a value serves where a function declares this type.
  bool Fits(Oid declared, const TypeForm& value) const {
    switch (declared) {
      case type_oid::kAnyArray:
      case type_oid::kAnyCompatibleArray:
      case type_oid::kRecordArray:
        return ContentOf(value) == Content::kArray;
      case type_oid::kAnyRange:
      case type_oid::kAnyMultirange:
      case type_oid::kAnyCompatibleRange:
      case type_oid::kAnyCompatibleMultirange:
        return value.physical == PhysicalType::kVarlen;
      default:
        break;
    }
    const TypeInfo* const type = FindType(declared);
    if (type == nullptr || (type->is_pseudo && declared != type_oid::kRecord)) return true;
    return LiesAs({{declared}, type->physical}, value);
  }

  bool CheckCall(const ScalarFunction& function, const Expr& node) const {
    const std::vector<Oid>& declared = function.arguments;
    const size_t count = node.children.size();
    const bool takes_any_list =
        function.variadic && !declared.empty() && declared.back() == type_oid::kAny;
    if (takes_any_list ? count + 1 < declared.size() : count != declared.size()) return false;
    for (size_t i = 0; i < count; ++i) {
      const Oid type = i < declared.size() ? declared[i] : type_oid::kAny;
      if (!Fits(type, FormOf(*node.children[i]))) return false;
    }
    return Fits(function.result, FormOf(node));
  }

  // Whether a comparison takes these two.
  bool Compares(const ScalarFunction* function, const TypeForm& left, const TypeForm& right) const {
    return function != nullptr && function->arguments.size() == 2 &&
           function->result == type_oid::kBool && Fits(function->arguments[0], left) &&
           Fits(function->arguments[1], right);
  }
  bool Compares(const ScalarFunction* function, const Expr& left, const Expr& right) const {
    return Compares(function, FormOf(left), FormOf(right));
  }

  TypeForm ElementOf(Oid array) const {
    const Oid element = ElementTypeOf(array, lookup_);
    return {{element}, PhysicalTypeOf(element, lookup_)};
  }

  bool CheckArrayComparison(const Expr& node) const {
    if (node.children.size() != 2 || !IsBool(node)) return false;
    const Expr& array = *node.children[1];
    return ContentOf(array) == Content::kArray &&
           Compares(As<expr::ScalarArrayOpExpr>(node).function, FormOf(*node.children[0]),
                    ElementOf(array.type.oid));
  }

  bool CheckCase(const Expr& node) const {
    const size_t count = node.children.size();
    if (count < 2) return false;
    for (size_t i = 0; i < count; ++i) {
      const bool is_condition = i % 2 == 0 && i + 1 < count;
      const Expr& child = *node.children[i];
      if (is_condition ? !IsBool(child) : !LiesAs(child, node)) return false;
    }
    return true;
  }

  bool CheckCast(const CastExpr& cast, const Expr& value) const {
    switch (cast.method) {
      case CastExpr::Method::kFunction: {
        if (cast.function == nullptr) return false;
        const std::vector<Oid>& declared = cast.function->arguments;
        return !declared.empty() && declared.size() <= 3 && Fits(declared[0], FormOf(value)) &&
               Fits(cast.function->result, FormOf(cast));
      }
      case CastExpr::Method::kBinary:
      case CastExpr::Method::kLength:
      case CastExpr::Method::kDomain:
        return LiesAs(value, cast);
      case CastExpr::Method::kText:
      case CastExpr::Method::kEnum:
        return true;
      case CastExpr::Method::kArray:
        return cast.element != nullptr && ContentOf(value) == Content::kArray &&
               ContentOf(cast) == Content::kArray;
    }
    return false;
  }

  bool CheckArray(const expr::ArrayExpr& node) const {
    if (ContentOf(node) != Content::kArray) return false;
    return std::ranges::all_of(node.children, [&](const ExprPtr& child) {
      return node.nested
                 ? ContentOf(*child) == Content::kArray
                 : LiesAs({{node.element}, PhysicalTypeOf(node.element, lookup_)}, FormOf(*child));
    });
  }

  bool CheckSubscript(const expr::SubscriptExpr& node) const {
    if (node.children.size() < 2) return false;
    const Expr& value = *node.children[0];
    const bool is_json = value.type.oid == type_oid::kJsonb;
    if (const Oid part = geometry::PartTypeOf(value.type.oid); part != kInvalidOid) {
      return value.physical == PhysicalType::kVarlen && !node.slice &&
             LiesAs({{part}, PhysicalTypeOf(part)}, FormOf(node)) &&
             std::all_of(node.children.begin() + 1, node.children.end(), [](const ExprPtr& child) {
               return child->physical == PhysicalType::kInt32;
             });
    }
    if (!is_json && ContentOf(value) != Content::kArray) return false;
    if (node.slice && node.children.size() % 2 == 0) return false;
    return std::all_of(node.children.begin() + 1, node.children.end(), [&](const ExprPtr& child) {
      return child->physical == PhysicalType::kInt32 ||
             (is_json && child->physical == PhysicalType::kVarlen);
    });
  }

  const std::span<const TypeForm> columns_;
  const TypeLookup* const lookup_;
};

}  // namespace

bool ServesAs(const Value& value, const TypeForm& form, const TypeLookup* lookup) {
  return value.is_null() || Checker({}, lookup).LiesAs({value.type(), value.physical()}, form);
}

bool IsSound(const Expr& node, std::span<const TypeForm> columns, const TypeLookup* lookup) {
  return Checker(columns, lookup).Check(node);
}

bool IsSound(const AggregateStep::Call& call, const TypeLookup* lookup) {
  return Checker({}, lookup).Check(call);
}

}  // namespace helios::hidb

#include "common/expr/jsonb_fields.h"

#include <algorithm>
#include <cctype>
#include <optional>
#include <string_view>
#include <utility>

#include "common/expr/expr.h"
#include "common/expr/function.h"
#include "common/types/array.h"

namespace helios::expr {
namespace {

// The functions of the operators, in tables/generated/functions.def.
constexpr Oid kJsonbFieldOid = 3478;      // ->
constexpr Oid kJsonbFieldTextOid = 3214;  // ->>
constexpr Oid kJsonbPathOid = 3217;       // #>
constexpr Oid kJsonbPathTextOid = 3940;   // #>>
// Casts of extensions and dialects have rules of their own.
constexpr Oid kFirstExtensionFunctionOid = 9001;

std::optional<std::string_view> ConstantBytes(const Expr& expression) {
  if (expression.kind != ExprKind::kConstant) return std::nullopt;
  const Value& value = As<ConstantExpr>(expression).value;
  if (value.is_null() || value.physical() != PhysicalType::kVarlen) return std::nullopt;
  return value.bytes();
}

// In paths and subscripts, a number also finds an element of an array.
bool AddKeyOfPath(std::optional<std::string_view> key, FieldRead* read) {
  const auto is_letter = [](unsigned char byte) { return std::isalpha(byte) != 0; };
  if (!key.has_value() || std::ranges::none_of(*key, is_letter)) return false;
  read->path.emplace_back(*key);
  return true;
}

bool MatchFieldPath(const Expr& expression, FieldRead* read) {
  const std::vector<ExprPtr>& children = expression.children;
  if (expression.kind == ExprKind::kColumn) {
    read->column = As<ColumnExpr>(expression).index;
    return true;
  }
  if (children.size() < 2 || children[0]->type.oid != type_oid::kJsonb) return false;
  if (expression.kind == ExprKind::kSubscript) {
    return MatchFieldPath(*children[0], read) &&
           std::all_of(children.begin() + 1, children.end(), [read](const ExprPtr& key) {
             return AddKeyOfPath(ConstantBytes(*key), read);
           });
  }
  if (expression.kind != ExprKind::kFunction) return false;
  const Oid function = As<FunctionExpr>(expression).function->oid;
  const bool has_key = function == kJsonbFieldOid || function == kJsonbFieldTextOid;
  if (!has_key && function != kJsonbPathOid && function != kJsonbPathTextOid) return false;
  const std::optional<std::string_view> argument = ConstantBytes(*children[1]);
  if (!argument.has_value() || !MatchFieldPath(*children[0], read)) return false;
  read->is_text = function == kJsonbFieldTextOid || function == kJsonbPathTextOid;
  if (has_key) {
    read->path.emplace_back(*argument);
    return true;
  }
  const ArrayReader keys(*argument);
  for (uint32_t index = 0; index < keys.size(); ++index) {
    if (keys.IsNull(index) || !AddKeyOfPath(keys.Bytes(index), read)) return false;
  }
  return true;
}

bool IsCastToNumber(const Expr& expression) {
  using namespace type_oid;  // NOLINT: a list of types.
  if (expression.kind != ExprKind::kCast) return false;
  const auto& cast = As<CastExpr>(expression);
  const Oid type = cast.type.oid;
  return (type == kInt4 || type == kInt8 || type == kFloat8 || type == kNumeric) &&
         (cast.method == CastExpr::Method::kText ||
          (cast.method == CastExpr::Method::kFunction &&
           cast.children[0]->type.oid == type_oid::kJsonb &&
           cast.function->oid < kFirstExtensionFunctionOid));
}

std::optional<FieldRead> MatchFieldRead(const Expr& expression, EachRow each_row) {
  const bool has_cast = each_row == EachRow::kYes && IsCastToNumber(expression);
  FieldRead read;
  if (!MatchFieldPath(has_cast ? *expression.children[0] : expression, &read) ||
      read.path.empty()) {
    return std::nullopt;
  }
  read.whole = expression.Clone();
  if (has_cast) {
    ExprPtr cast = expression.Clone();
    cast->children[0] = std::make_unique<ColumnExpr>(0, expression.children[0]->type);
    read.cast = std::move(cast);
  }
  return read;
}

}  // namespace

void ReplaceFieldReads(ExprPtr& expression, EachRow each_row,
                       const std::function<ExprPtr(FieldRead)>& replace) {
  if (std::optional<FieldRead> read = MatchFieldRead(*expression, each_row)) {
    if (ExprPtr replacement = replace(*std::move(read))) expression = std::move(replacement);
    return;
  }
  if (expression->kind != ExprKind::kFunction && expression->kind != ExprKind::kCast) {
    each_row = EachRow::kNo;
  }
  for (ExprPtr& child : expression->children) ReplaceFieldReads(child, each_row, replace);
}

void ListFieldReads(ExprPtr& expression, EachRow each_row, uint32_t first_column,
                    std::vector<FieldRead>* reads) {
  ReplaceFieldReads(expression, each_row, [&](FieldRead read) -> ExprPtr {
    auto known = std::ranges::find_if(
        *reads, [&](const FieldRead& other) { return Equal(*other.whole, *read.whole); });
    if (known == reads->end()) known = reads->insert(known, std::move(read));
    return std::make_unique<ColumnExpr>(first_column + (known - reads->begin()),
                                        known->whole->type);
  });
}

bool UsesJsonbColumn(const Expr& expression) {
  bool uses = false;
  Walk(expression, [&uses](const Expr& part) {
    uses |= part.kind == ExprKind::kColumn && part.type.oid == type_oid::kJsonb;
    return !uses;
  });
  return uses;
}

}  // namespace helios::expr

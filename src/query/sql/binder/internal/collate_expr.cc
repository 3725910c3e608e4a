// Collations of expressions.
#include <algorithm>
#include <optional>
#include <unordered_set>

#include "common/base/ascii.h"
#include "common/base/stack.h"
#include "common/catalog/mysql_collations.h"
#include "common/expr/let.h"
#include "query/sql/binder/internal/collations.h"
#include "query/sql/binder/internal/routine_calls.h"
#include "query/sql/resolve/expr_rules.h"

namespace helios::sql::binder {

namespace {
using expr::As;
using expr::ExprKind;
using Origin = Collated::Origin;
using Strength = Collated::Strength;

Collated OfLiteral(Oid collation, int location) {
  return {.strength = Strength::kImplicit,
          .collation = collation,
          .location = location,
          .origin = Origin::kLiteral};
}

Status CheckExplicit(const Collated& from, const Collated& other, const std::string& first,
                     const std::string& second) {
  if (from.collation == other.collation) return Status::Ok();
  return Error(ErrorCode::kCollationMismatch)
      .Message("collation mismatch between explicit collations \"{}\" and \"{}\"", first, second)
      .Position(PositionOf(from.location));
}

// An enum has no collation. One with labels that differ only by their case must keep them apart.
bool IsTextOfCaselessLabel(const expr::Expr& cast, const catalog::Snapshot& snapshot) {
  const catalog::UserType* const type = snapshot.FindUserType(cast.children[0]->type.oid);
  if (cast.type.oid != type_oid::kText || type == nullptr || type->labels.empty()) return false;
  std::unordered_set<std::string> seen;
  return std::ranges::all_of(type->labels, [&seen](const catalog::EnumLabel& label) {
    return seen.insert(AsciiLower(label.label)).second;
  });
}

// Of a routine's variable, or of a field of one; kInvalidOid: it has none of its own.
Oid CollationOfVariable(const VariableNames& names, uint32_t slot, std::optional<uint32_t> field) {
  for (const auto& [written, variable] : names.found) {
    if (variable.ok() && variable->slot == slot && variable->field == field) {
      return variable->collation;
    }
  }
  return kInvalidOid;
}
}  // namespace

Status CollationPass::Merge(const Collated& from, Collated* into) const {
  if (from.strength > into->strength) {
    *into = from;
    return Status::Ok();
  }
  if (from.strength < into->strength) return Status::Ok();
  if (from.strength == Strength::kExplicit) {
    return CheckExplicit(from, *into, NameOf(into->collation), NameOf(from.collation));
  }
  if (from.strength == Strength::kImplicit && from.origin != into->origin) {
    if (from.origin > into->origin) *into = from;
    return Status::Ok();
  }
  if (from.strength != Strength::kImplicit || from.collation == into->collation ||
      from.collation == catalog::kDefaultCollation) {
    return Status::Ok();
  }
  if (catalog::YieldsTo(from.collation, into->collation)) return Status::Ok();
  // Any other collation beats the default.
  if (into->collation == catalog::kDefaultCollation ||
      catalog::YieldsTo(into->collation, from.collation)) {
    *into = from;
    return Status::Ok();
  }
  *into = {Strength::kConflict, kInvalidOid,    into->location,
           into->collation,     from.collation, from.location};
  return Status::Ok();
}

Collated CollationPass::OwnOf(const expr::Expr& expr) const {
  const Oid collation = catalog::CollationOf(snapshot_, expr.type.oid);
  if (collation == kInvalidOid) return {};
  return {.strength = Strength::kImplicit,
          .collation = collation,
          .location = expr.location,
          .origin = collation == catalog::kDefaultCollation ? Origin::kType : Origin::kColumn};
}

// Variables of a routine have the collation of its call, whatever their types say.
Collated CollationPass::OfParameter(const expr::Expr& parameter) const {
  Collated collated = OwnOf(parameter);
  const VariableNames* names = context_.planner().variables;
  const ExprRules* const rules = ExprRulesOf(context_.rules());
  if (rules != nullptr && collated.origin == Origin::kType) {
    collated = OfLiteral(rules->text_collation(), parameter.location);
  }
  if (names == nullptr || collated.strength == Strength::kNone) return collated;
  const Oid own =
      CollationOfVariable(*names, As<expr::ParameterExpr>(parameter).slot, std::nullopt);
  for (const Oid collation : {own, names->collation}) {
    if (collation == kInvalidOid) continue;
    collated.collation = collation;
    collated.origin = Origin::kColumn;
    break;
  }
  return collated;
}

Collated CollationPass::ResultOf(const expr::Expr& expr, const Collated& inputs) const {
  const Collated own = OwnOf(expr);
  return own.strength == Strength::kNone || inputs.strength == Strength::kNone ? own : inputs;
}

Result<Collated> CollationPass::OfColumn(uint32_t id, int location) const {
  if (table_ != nullptr) {
    // Of a trigger's condition the old row's columns, then the new one's.
    std::vector<const catalog::Column*> live;
    for (const catalog::Column& column : table_->columns) {
      if (!column.dropped) live.push_back(&column);
    }
    const Oid collation = catalog::CollationOf(snapshot_, *live[id % live.size()]);
    if (collation == kInvalidOid) return Collated();
    return Collated{.strength = Strength::kImplicit, .collation = collation, .location = location};
  }
  Collated collated{.strength = Strength::kImplicit, .location = location};
  const plan::ColumnRecord& record = columns_[id];
  if (const auto known = known_.find(id); known != known_.end()) {
    collated.collation = known->second.collation;
    collated.origin = known->second.origin;
  } else {
    const catalog::Table* table = snapshot_.FindTable(record.table);
    const catalog::Column* column =
        table == nullptr ? nullptr : table->FindColumn(record.column_number);
    collated.collation = column != nullptr ? catalog::CollationOf(snapshot_, *column)
                                           : catalog::CollationOf(snapshot_, record.type.oid);
  }
  if (collated.collation == kInvalidOid) return Collated();
  if (record.type.oid == type_oid::kRecord) collated.strength = Strength::kNone;
  return collated;
}

Result<Collated> CollationPass::Visit(ExprPtr* slot) {
  HELIOS_TRY(CheckStack());
  expr::Expr& expr = **slot;
  switch (expr.kind) {
    case ExprKind::kConstant:
      if (const auto* const literal = dynamic_cast<const CollatedLiteral*>(&expr)) {
        return OfLiteral(literal->collation, expr.location);
      }
      return OwnOf(expr);
    case ExprKind::kParameter:
      return OfParameter(expr);
    case ExprKind::kColumn: {
      const uint32_t index = As<expr::ColumnExpr>(expr).index;
      return positions_ != nullptr ? (*positions_)[index] : OfColumn(index, expr.location);
    }
    case ExprKind::kFunction:
      return VisitCall(slot);
    case ExprKind::kCase:
      return VisitCase(expr);
    case ExprKind::kLet:
      return VisitLet(expr);
    case ExprKind::kLetValue:
      return let_values_[As<expr::LetValueExpr>(expr).index];
    case ExprKind::kFieldSelect:
      return VisitField(expr);
    case ExprKind::kSubplan:
      return VisitSubplan(As<expr::SubplanExpr>(expr));
    case ExprKind::kMinMax:
      return VisitExtreme(slot);
    case ExprKind::kIsDistinct:
    case ExprKind::kNullIf:
    case ExprKind::kInList:
    case ExprKind::kScalarArrayOp:
      return VisitComparison(slot);
    case ExprKind::kRow:
      return VisitRow(expr);
    case ExprKind::kCast: {
      HELIOS_TRY(const Collated inputs, VisitChildren(expr));
      const ExprRules* const rules = ExprRulesOf(context_.rules());
      if (rules != nullptr && IsTextOfCaselessLabel(expr, snapshot_)) {
        return OfLiteral(rules->text_collation(), expr.location);
      }
      // A domain's own collation counts, the default of its type does not.
      const Collated own = OwnOf(expr);
      const bool has_own = expr.type.oid >= kFirstUserOid && own.strength != Strength::kNone &&
                           own.collation != catalog::kDefaultCollation;
      return has_own ? own : ResultOf(expr, inputs);
    }
    default: {
      HELIOS_TRY(const Collated inputs, VisitChildren(expr));
      return ResultOf(expr, inputs);
    }
  }
}

Result<Collated> CollationPass::VisitChildren(expr::Expr& expr) {
  Collated merged;
  for (ExprPtr& child : expr.children) {
    HELIOS_TRY(const Collated one, Visit(&child));
    HELIOS_TRY(Merge(one, &merged));
  }
  return merged;
}

Result<Collated> CollationPass::VisitCall(ExprPtr* slot) {
  auto& call = As<expr::FunctionExpr>(**slot);
  if (call.function == expr::GetCollationFunction(expr::CollationFunction::kMark)) {
    const Collated collated{
        .strength = Strength::kExplicit, .collation = call.collation, .location = call.location};
    HELIOS_TRY(Visit(&call.children[0]));
    ExprPtr operand = std::move(call.children[0]);
    *slot = std::move(operand);
    return collated;
  }
  HELIOS_TRY(const Collated inputs, VisitChildren(call));
  // MySQL compares the texts that come out of JSON by their bytes.
  if (call.function->drops_collation) {
    return Collated{Strength::kImplicit, catalog::kDefaultCollation, call.location};
  }
  if (const Oid own = CollationOfResult(context_, call); own != kInvalidOid) {
    // The default yields to the collation of any column.
    const ExprRules* const rules = ExprRulesOf(context_.rules());
    if (rules != nullptr && own == rules->text_collation()) return OfLiteral(own, call.location);
    return Collated{Strength::kImplicit, own, call.location};
  }
  HELIOS_TRY(ApplyToCall(slot, inputs));
  return ResultOf(**slot, inputs);
}

// A row has no collation. It names that of a text in it all the same, for what would sort rows.
Result<Collated> CollationPass::VisitRow(expr::Expr& row) {
  Collated named;
  for (ExprPtr& field : row.children) {
    HELIOS_TRY(const Collated one, Visit(&field));
    const catalog::Collation* collation = catalog::FindCollation(snapshot_, one.collation);
    if (one.origin == Origin::kLiteral) continue;
    if (collation != nullptr && catalog::IsLinguistic(*collation)) named.collation = one.collation;
  }
  return named;
}

Result<Collated> CollationPass::VisitLet(expr::Expr& let) {
  std::vector<Collated> values(let.children.size());
  for (size_t i = 1; i < values.size(); ++i) {
    HELIOS_TRY(values[i], Visit(&let.children[i]));
  }
  const Temporarily inside(let_values_, std::move(values));
  return Visit(&let.children[0]);
}

// Conditions have no part in what the result is.
Result<Collated> CollationPass::VisitCase(expr::Expr& expr) {
  Collated merged;
  const size_t count = expr.children.size();
  for (size_t i = 0; i < count; ++i) {
    HELIOS_TRY(const Collated one, Visit(&expr.children[i]));
    const bool is_condition = i % 2 == 0 && i + 1 < count;
    if (!is_condition) HELIOS_TRY(Merge(one, &merged));
  }
  return ResultOf(expr, merged);
}

// A field has the collation of its definition, whatever its row was made of.
Result<Collated> CollationPass::VisitField(expr::Expr& expr) {
  HELIOS_TRY(Visit(&expr.children[0]));
  Collated collated = OwnOf(expr);
  const VariableNames* names = context_.planner().variables;
  if (names != nullptr && expr.children[0]->kind == ExprKind::kParameter) {
    const Oid own = CollationOfVariable(*names, As<expr::ParameterExpr>(*expr.children[0]).slot,
                                        As<expr::FieldSelectExpr>(expr).index);
    if (own != kInvalidOid) collated.collation = own;
  }
  collated.origin = Origin::kColumn;
  const catalog::UserType* row =
      snapshot_.FindUserType(types_.BaseType(expr.children[0]->type.oid));
  if (row == nullptr || collated.strength == Strength::kNone) return collated;
  uint32_t position = 0;
  for (const catalog::Column& field : row->fields) {
    if (field.dropped || position++ != As<expr::FieldSelectExpr>(expr).index) continue;
    collated.collation = catalog::CollationOf(snapshot_, field);
  }
  return collated;
}

Result<Collated> CollationPass::VisitSubplan(expr::SubplanExpr& subplan) {
  std::vector<Collated> sides;
  for (ExprPtr& child : subplan.children) {
    HELIOS_TRY(const Collated side, Visit(&child));
    sides.push_back(side);
  }
  NodePtr& root = context_.subplans()[subplan.subplan];
  visited_.resize(context_.subplans().size(), false);
  if (!visited_[subplan.subplan]) {
    visited_[subplan.subplan] = true;
    const Temporarily outside(positions_, static_cast<const std::vector<Collated>*>(nullptr));
    HELIOS_TRY(VisitNode(root));
  }
  if (subplan.comparison != nullptr) {
    for (const uint32_t id : root->ids) {
      HELIOS_TRY(const Collated side, OfColumn(id, -1));
      sides.push_back(side);
    }
    const Temporarily positions(positions_, static_cast<const std::vector<Collated>*>(&sides));
    HELIOS_TRY(Visit(&subplan.comparison));
    return Collated();
  }
  const bool has_value = subplan.test == expr::SubplanExpr::Test::kScalar ||
                         subplan.test == expr::SubplanExpr::Test::kArray;
  if (!has_value || OwnOf(subplan).strength == Strength::kNone) return Collated();
  return OfColumn(root->ids[0], subplan.location);
}

// GREATEST and LEAST find the key and show the text in it.
Result<Collated> CollationPass::VisitExtreme(ExprPtr* slot) {
  expr::Expr& extreme = **slot;
  HELIOS_TRY(const Collated inputs, VisitChildren(extreme));
  const Collated result = ResultOf(extreme, inputs);
  HELIOS_TRY(CheckOrdered(extreme, Use::kOrder));
  if (result.strength == Strength::kNone) return result;
  HELIOS_TRY(const catalog::Collation* collation, Deciding(result, Use::kOrder));
  if (collation == nullptr) return result;
  if (types_.Category(types_.BaseType(extreme.type.oid)) != TypeCategory::kString) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("GREATEST and LEAST of arrays are not supported under collation \"{}\"",
                 collation->name)
        .Position(PositionOf(extreme.location));
  }
  for (ExprPtr& child : extreme.children) {
    child = MakeCollationKey(std::move(child), *collation, /*keeps_text=*/true);
  }
  auto text = std::make_unique<expr::FunctionExpr>(
      expr::GetCollationFunction(expr::CollationFunction::kTextOfKey), extreme.type);
  text->location = extreme.location;
  extreme.type = {type_oid::kText, -1};
  text->children.push_back(std::move(*slot));
  *slot = std::move(text);
  return result;
}

}  // namespace helios::sql::binder

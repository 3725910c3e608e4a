// Collations of aggregates and window functions.
//
// Groups of texts that a nondeterministic collation holds to be equal are formed by their keys. A
// group then shows the first of its texts, by the order of code points among equals. min and max
// find a key that has its text in it. Both are results under new ids; a projection above the node
// makes the texts from them again, under the ids that the rest of the plan knows.
#include <algorithm>

#include "common/expr/function_registry.h"
#include "query/sql/binder/internal/collations.h"

namespace helios::sql::binder {

namespace {
namespace t = type_oid;
using expr::As;
using expr::CollationFunction;
using expr::ExprKind;
using Strength = Collated::Strength;

const expr::AggregateFunction& ExtremeOfTexts(std::string_view name) {
  const auto functions = expr::AggregatesNamed(name);
  const auto found = std::ranges::find_if(functions, [](const expr::AggregateFunction* function) {
    return function->arguments == std::vector<Oid>{t::kText};
  });
  HELIOS_CHECK(found != functions.end());
  return **found;
}

bool IsExtreme(const expr::AggregateFunction* function) {
  return function != nullptr && function->oid < kFirstUserOid &&
         (function->name == "min" || function->name == "max");
}
}  // namespace

Result<Collated> CollationPass::VisitArguments(std::vector<ExprPtr>* arguments) {
  Collated merged;
  for (ExprPtr& argument : *arguments) {
    HELIOS_TRY(const Collated one, Visit(&argument));
    HELIOS_TRY(Merge(one, &merged));
  }
  return merged;
}

Result<bool> CollationPass::TakeExtremeOfKeys(const Collated& inputs,
                                              const expr::AggregateFunction** function,
                                              std::vector<ExprPtr>* arguments, SqlType* type,
                                              uint32_t* id) {
  if (!IsExtreme(*function) || arguments->size() != 1 ||
      catalog::CollationOf(snapshot_, type->oid) == kInvalidOid) {
    return false;
  }
  HELIOS_TRY(CheckOrdered(*(*arguments)[0], Use::kOrder));
  HELIOS_TRY(const catalog::Collation* collation, Deciding(inputs, Use::kOrder));
  if (collation == nullptr) return false;
  (*arguments)[0] = MakeCollationKey(std::move((*arguments)[0]), *collation, /*keeps_text=*/true);
  *function = &ExtremeOfTexts((*function)->name);
  *type = {t::kText, -1};
  *id = columns_.Add(std::string((*function)->name), *type);
  return true;
}

Status CollationPass::VisitDistinctCall(const Collated& inputs, plan::AggregateNode::Call* call) {
  if (!call->distinct || inputs.strength == Strength::kNone) return Status::Ok();
  HELIOS_TRY(const catalog::Collation* collation, Deciding(inputs, Use::kOrder));
  if (collation == nullptr || IsExtreme(call->function)) return Status::Ok();
  if (!collation->deterministic) {
    if (call->function->name != "count" || call->function->oid >= kFirstUserOid) {
      if (expr::HasFold(collation->locale)) {
        call->has_distinct_key =
            call->function->name == "string_agg" && call->function->oid < kFirstUserOid;
        if (call->has_distinct_key) {
          HELIOS_TRY(call->order_by.emplace_back().expression,
                     KeyFor(call->arguments[0]->Clone(), inputs, Use::kEquality));
        }
        return Status::Ok();
      }
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("{}(DISTINCT ...) is not supported under the nondeterministic collation \"{}\"",
                   call->function->name, collation->name);
    }
    for (ExprPtr& argument : call->arguments) {
      HELIOS_TRY(argument, KeyFor(std::move(argument), inputs, Use::kEquality));
    }
    return Status::Ok();
  }
  if (!call->order_by.empty()) return Status::Ok();
  // Distinct values come in their order.
  for (const ExprPtr& argument : call->arguments) {
    plan::SortKey key;
    HELIOS_TRY(key.expression, KeyFor(argument->Clone(), inputs, Use::kOrder));
    call->order_by.push_back(std::move(key));
  }
  return Status::Ok();
}

Status CollationPass::VisitAggregateCall(plan::AggregateNode::Call* call, uint32_t* id) {
  const bool counts_rows = call->distinct && call->function->oid < kFirstUserOid &&
                           call->function->name == "count" &&
                           call->arguments[0]->kind == ExprKind::kRow;
  if (counts_rows) {
    if (call->filter != nullptr) HELIOS_TRY(Visit(&call->filter));
    HELIOS_TRY(VisitSortKeys(&call->order_by));
    return VisitEqualKeys(&call->arguments[0]->children);
  }
  HELIOS_TRY(const Collated inputs, VisitArguments(&call->arguments));
  HELIOS_TRY(VisitSortKeys(&call->order_by));
  if (call->filter != nullptr) HELIOS_TRY(Visit(&call->filter));
  if (inputs.strength != Strength::kNone &&
      catalog::CollationOf(snapshot_, call->type.oid) != kInvalidOid) {
    Note(*id, inputs);
  }
  if (call->function->is_hypothetical && inputs.strength != Strength::kNone) {
    HELIOS_TRY(const catalog::Collation* collation, Deciding(inputs, Use::kOrder));
    if (collation != nullptr) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("{}(...) WITHIN GROUP is not supported under collation \"{}\"",
                   call->function->name, collation->name);
    }
  }
  HELIOS_TRY(PassToAggregate(inputs, call->arguments, &call->function));
  HELIOS_TRY(VisitDistinctCall(inputs, call));
  return TakeExtremeOfKeys(inputs, &call->function, &call->arguments, &call->type, id).status();
}

Status CollationPass::GroupByKeys(plan::AggregateNode* node) {
  const size_t group_count = node->groups.size();
  for (size_t i = 0; i < group_count; ++i) {
    HELIOS_TRY(const Collated collated, Visit(&node->groups[i]));
    if (collated.strength == Strength::kConflict) return Mismatch(collated);
    Note(node->ids[i], collated);
    ExprPtr text = node->groups[i]->Clone();
    HELIOS_TRY(node->groups[i], KeyFor(std::move(node->groups[i]), collated, Use::kEquality));
    if (TextOfCollationKey(*node->groups[i]) == nullptr) continue;
    const bool is_plain =
        node->grouping_sets.size() == 1 && node->grouping_sets[0].size() == group_count;
    const catalog::Collation& collation = *catalog::FindCollation(snapshot_, collated.collation);
    if (!is_plain && !expr::HasFold(collation.locale)) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("grouping sets are not supported under the nondeterministic collation \"{}\"",
                   collation.name);
    }
    plan::AggregateNode::Call shown;
    shown.function = &ExtremeOfTexts("min");
    shown.arguments.push_back(MakeCollationKey(std::move(text), collation, /*keeps_text=*/true));
    shown.type = {t::kText, -1};
    const uint32_t id = columns_.Add("min", shown.type);
    texts_.emplace_back(node->ids[i], id);
    node->ids[i] = columns_.Add("key", shown.type);
    if (!is_plain) optional_keys_[texts_.back().first] = node->ids[i];
    node->ids.insert(node->ids.begin() + static_cast<ptrdiff_t>(group_count + node->calls.size()),
                     id);
    node->calls.push_back(std::move(shown));
  }
  return Status::Ok();
}

Status CollationPass::VisitAggregate(NodePtr& node) {
  auto& aggregate = static_cast<plan::AggregateNode&>(*node);
  const Temporarily texts(texts_, {});
  for (size_t i = 0; i < aggregate.calls.size(); ++i) {
    uint32_t& id = aggregate.ids[aggregate.groups.size() + i];
    const uint32_t before = id;
    HELIOS_TRY(VisitAggregateCall(&aggregate.calls[i], &id));
    if (id != before) texts_.emplace_back(before, id);
  }
  HELIOS_TRY(GroupByKeys(&aggregate));
  ShowTexts(&node);
  return Status::Ok();
}

Status CollationPass::VisitWindow(NodePtr& node) {
  auto& window = static_cast<plan::WindowNode&>(*node);
  const Temporarily texts(texts_, {});
  HELIOS_TRY(VisitEqualKeys(&window.partition_by));
  HELIOS_TRY(VisitSortKeys(&window.order_by));
  const size_t first = window.ids.size() - window.calls.size();
  for (size_t i = 0; i < window.calls.size(); ++i) {
    plan::WindowNode::Call& call = window.calls[i];
    HELIOS_TRY(const Collated inputs, VisitArguments(&call.arguments));
    for (ExprPtr* part : {&call.filter, &call.frame.start_offset, &call.frame.end_offset}) {
      if (*part != nullptr) HELIOS_TRY(Visit(part));
    }
    HELIOS_TRY(PassToAggregate(inputs, call.arguments, &call.aggregate));
    uint32_t& id = window.ids[first + i];
    const uint32_t before = id;
    if (inputs.strength != Strength::kNone &&
        catalog::CollationOf(snapshot_, call.type.oid) != kInvalidOid) {
      Note(id, inputs);
    }
    HELIOS_TRY(const bool has_key,
               TakeExtremeOfKeys(inputs, &call.aggregate, &call.arguments, &call.type, &id));
    if (has_key) texts_.emplace_back(before, id);
  }
  ShowTexts(&node);
  return Status::Ok();
}

void CollationPass::ShowTexts(NodePtr* node) {
  if (texts_.empty()) return;
  auto project = std::make_unique<plan::ProjectNode>();
  for (const uint32_t id : (*node)->ids) {
    const auto text = std::ranges::find(texts_, id, &std::pair<uint32_t, uint32_t>::second);
    if (text == texts_.end()) {
      project->ids.push_back(id);
      project->expressions.push_back(columns_.Make(id));
      continue;
    }
    auto shown = std::make_unique<expr::FunctionExpr>(
        expr::GetCollationFunction(CollationFunction::kTextOfKey), columns_[text->first].type);
    shown->children.push_back(columns_.Make(id));
    project->ids.push_back(text->first);
    project->expressions.push_back(std::move(shown));
    const auto key = optional_keys_.find(text->first);
    if (key == optional_keys_.end()) continue;
    // A set without the column shows NULL, and not the first of all texts.
    ExprPtr& value = project->expressions.back();
    auto choice = std::make_unique<expr::CaseExpr>(value->type);
    choice->children.push_back(std::make_unique<expr::IsNullExpr>(/*negated=*/true));
    choice->children.back()->children.push_back(columns_.Make(key->second));
    choice->children.push_back(std::move(value));
    choice->children.push_back(std::make_unique<expr::ConstantExpr>(Value::Null(choice->type)));
    value = std::move(choice);
  }
  project->children.push_back(std::move(*node));
  *node = std::move(project);
}

}  // namespace helios::sql::binder

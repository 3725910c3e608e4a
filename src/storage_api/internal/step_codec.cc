#include "storage_api/internal/step_codec.h"

#include <algorithm>
#include <functional>
#include <unordered_map>
#include <utility>

#include "common/expr/function_registry.h"
#include "common/expr/split_aggregate.h"
#include "common/types/codec/key_codec.h"
#include "storage_api/fragment.h"
#include "storage_api/internal/expression_check.h"
#include "storage_api/internal/expression_decoder.h"
#include "storage_api/internal/run_codec.h"
#include "storage_api/internal/value_codec.h"

namespace helios::hidb {
namespace {

using PositionLists = std::vector<std::vector<uint32_t>>;

// Each step is an operator that calls the one below it.
constexpr size_t kStepsMax = 64;
constexpr int kGroupingSetsMax = 4096;

const expr::AggregateFunction* FindAggregate(Oid oid) {
  static const auto* const functions = [] {
    auto* by_oid = new std::unordered_map<Oid, const expr::AggregateFunction*>();
    for (const expr::AggregateFunction* function : expr::AllAggregates()) {
      by_oid->emplace(function->oid, function);
    }
    return by_oid;
  }();
  const auto found = functions->find(oid);
  return found == functions->end() ? nullptr : found->second;
}

// An aggregate whose partial results this one merges; null: there is none.
const expr::AggregateFunction* FindMerged(const expr::AggregateFunction* merge) {
  for (const expr::AggregateFunction* function : expr::AllAggregates()) {
    const expr::SplitAggregate* const split = expr::FindSplit(*function);
    if (split != nullptr && split->merge == merge) return function;
  }
  return nullptr;
}

// --- to a message; false: only compute can do it

class StepEncoder {
 public:
  StepEncoder(ExpressionEncoder& encoder, std::span<const TypeForm> columns,
              const TypeLookup* lookup)
      : encoder_(encoder), columns_(columns), lookup_(lookup) {}

  bool Add(const FilterStep& step, messages::Step* out) {
    return Add(step.condition, out->mutable_condition());
  }
  bool Add(const ProjectStep& step, messages::Step* out) {
    messages::Step::Projection* const to = out->mutable_projection();
    return std::ranges::all_of(step.expressions, [&](const StepExpr& expression) {
      return Add(expression, to->add_expressions());
    });
  }
  bool Add(const AggregateStep& step, messages::Step* out) {
    messages::Aggregation* const to = out->mutable_aggregation();
    for (const StepExpr& group : step.groups) {
      if (!Add(group, to->add_groups())) return false;
    }
    for (const AggregateStep::Call& call : step.calls) {
      if (!AddCall(call, to->add_calls())) return false;
    }
    AddPositions(step.grouping_sets, to->mutable_sets());
    to->mutable_determined_groups()->Add(step.determined_groups.begin(),
                                         step.determined_groups.end());
    AddPositions(step.grouping_calls, to->mutable_masks());
    to->set_follows_key(step.follows_key);
    return true;
  }
  bool Add(const SortStep& step, messages::Step* out) {
    messages::Step::Sort* const to = out->mutable_sort();
    if (step.row_count != nullptr && !Add(step.row_count, to->mutable_row_count())) return false;
    return AddKeys(step.keys, to->mutable_keys());
  }
  bool Add(const JoinStep& step, messages::Step* out) {
    // What a SERIALIZABLE transaction reads of the other table would not be noted.
    if (step.right->view.reads != nullptr) return false;
    const Result<SentFragment> right = EncodeFragment(*step.right);
    if (!right.ok() || right->bytes.empty() || right->rest != nullptr) return false;
    const std::vector<TypeForm> right_columns = OutputOf(*step.right);
    messages::Step::Join* const to = out->mutable_join();
    to->set_type(static_cast<uint32_t>(step.type));
    for (const JoinStep::Key& key : step.keys) {
      messages::Step::Join::Key* const sent = to->add_keys();
      if (!Add(key.left, sent->mutable_left()) ||
          !encoder_.Encode(*key.right, right_columns, sent->mutable_right())) {
        return false;
      }
      sent->set_null_safe(key.null_safe);
    }
    if (step.condition != nullptr) {
      std::vector<TypeForm> both(columns_.begin(), columns_.end());
      both.insert(both.end(), right_columns.begin(), right_columns.end());
      if (!encoder_.Encode(*step.condition, both, to->mutable_condition())) return false;
    }
    to->set_null_aware(step.null_aware);
    to->set_right(right->bytes);
    for (const JoinStep::KeyUse& use : step.key_uses) EncodeKeyUse(use, to->add_key_uses());
    return true;
  }
  bool Add(const ExchangeStep& step, messages::Step* out) {
    messages::Step::Exchange* const to = out->mutable_exchange();
    to->set_number(step.number);
    to->mutable_senders()->Add(step.senders.begin(), step.senders.end());
    to->mutable_receivers()->Add(step.receivers.begin(), step.receivers.end());
    AddTypes(columns_);
    return std::ranges::all_of(step.keys,
                               [&](const StepExpr& key) { return Add(key, to->add_keys()); });
  }
  bool Add(const RowsStep& step, messages::Step* out) {
    AddTypes(step.columns);
    EncodeRows(step, out->mutable_rows());
    return true;
  }
  bool Add(const FetchStep& step, messages::Step* out) {
    EncodeFetch(step, out->mutable_fetch());
    return true;
  }
  bool Add(const LimitStep& step, messages::Step* out) {
    messages::Step::Limit* const to = out->mutable_limit();
    if (step.row_count != nullptr && !Add(step.row_count, to->mutable_row_count())) return false;
    return step.offset == nullptr || Add(step.offset, to->mutable_offset());
  }

 private:
  using Lists = google::protobuf::RepeatedPtrField<messages::Aggregation::Groups>;

  bool Add(const StepExpr& expression, messages::Expression* out) {
    return encoder_.Encode(*expression, columns_, out);
  }
  void AddTypes(std::span<const TypeForm> columns) {
    for (const TypeForm& column : columns) encoder_.AddType(column.type.oid);
  }
  bool AddKeys(const std::vector<StepSortKey>& keys,
               google::protobuf::RepeatedPtrField<messages::SortKey>* out) {
    for (const StepSortKey& key : keys) {
      messages::SortKey* const to = out->Add();
      if (!Add(key.expression, to->mutable_expression())) return false;
      to->set_descending(key.order.descending);
      to->set_nulls_first(key.order.nulls_first);
    }
    return true;
  }
  bool AddCall(const AggregateStep::Call& call, messages::Aggregation::Call* out) {
    out->set_merges(call.function->oid == kInvalidOid);
    const expr::AggregateFunction* const named =
        out->merges() ? FindMerged(call.function) : call.function;
    if (named == nullptr || FindAggregate(named->oid) != named || !IsSound(call, lookup_) ||
        encoder_.ShowsNames(call)) {
      return false;
    }
    out->set_function(named->oid);
    for (const StepExpr& argument : call.arguments) {
      if (!Add(argument, out->add_arguments())) return false;
    }
    if (call.filter != nullptr && !Add(call.filter, out->mutable_filter())) return false;
    out->set_distinct(call.distinct);
    out->set_direct_argument_count(call.direct_argument_count);
    EncodeType(call.type, call.physical, out->mutable_type());
    encoder_.AddType(call.type.oid);
    return AddKeys(call.order_by, out->mutable_order_by());
  }
  static void AddPositions(const PositionLists& lists, Lists* out) {
    for (const std::vector<uint32_t>& list : lists) {
      out->Add()->mutable_positions()->Add(list.begin(), list.end());
    }
  }

  ExpressionEncoder& encoder_;
  const std::span<const TypeForm> columns_;
  const TypeLookup* const lookup_;
};

// --- from a message

class StepDecoder {
 public:
  StepDecoder(std::span<const TypeForm> columns, const StepSource& source)
      : source_(source),
        columns_(columns),
        expressions_(columns, source.parameters, source.lookup),
        constants_({}, source.parameters, source.lookup) {}

  Result<ScanStep> Decode(const messages::Step& from) const {
    switch (from.kind_case()) {
      case messages::Step::kCondition: {
        HELIOS_TRY(StepExpr condition, DecodeCondition(from.condition()));
        return FilterStep{std::move(condition)};
      }
      case messages::Step::kProjection: {
        ProjectStep step;
        HELIOS_TRY(DecodeAll(from.projection().expressions(), &step.expressions));
        return step;
      }
      case messages::Step::kAggregation:
        return DecodeAggregation(from.aggregation());
      case messages::Step::kSort: {
        SortStep step;
        HELIOS_TRY(DecodeKeys(from.sort().keys(), &step.keys));
        if (step.keys.empty()) return Malformed("sort");
        if (from.sort().has_row_count()) {
          HELIOS_TRY(step.row_count, DecodeCount(from.sort().row_count()));
        }
        return step;
      }
      case messages::Step::kLimit: {
        LimitStep step;
        if (from.limit().has_row_count()) {
          HELIOS_TRY(step.row_count, DecodeCount(from.limit().row_count()));
        }
        if (from.limit().has_offset()) {
          HELIOS_TRY(step.offset, DecodeCount(from.limit().offset()));
        }
        return step;
      }
      case messages::Step::kJoin:
        return DecodeJoin(from.join());
      case messages::Step::kExchange:
        return DecodeExchange(from.exchange());
      case messages::Step::kRows:
        return DecodeRows(from.rows(), source_.lookup);
      case messages::Step::kFetch:
        return DecodeFetch(from.fetch());
      case messages::Step::KIND_NOT_SET:
        break;
    }
    return Malformed("step");
  }

 private:
  using Expressions = google::protobuf::RepeatedPtrField<messages::Expression>;
  using Lists = google::protobuf::RepeatedPtrField<messages::Aggregation::Groups>;

  Result<StepExpr> DecodeOne(const messages::Expression& from) const {
    HELIOS_TRY(expr::ExprPtr decoded, expressions_.Decode(from));
    return StepExpr(std::move(decoded));
  }
  Status DecodeAll(const Expressions& from, std::vector<StepExpr>* out) const {
    for (const messages::Expression& one : from) {
      HELIOS_TRY(StepExpr decoded, DecodeOne(one));
      out->push_back(std::move(decoded));
    }
    return Status::Ok();
  }
  Result<StepExpr> DecodeCondition(const messages::Expression& from) const {
    HELIOS_TRY(StepExpr condition, DecodeOne(from));
    if (condition->physical != PhysicalType::kBool) return Malformed("condition");
    return condition;
  }
  Result<StepExpr> DecodeCount(const messages::Expression& from) const {
    HELIOS_TRY(expr::ExprPtr count, constants_.Decode(from));
    if (count->physical != PhysicalType::kInt64) return Malformed("limit");
    return StepExpr(std::move(count));
  }
  Status DecodeKeys(const google::protobuf::RepeatedPtrField<messages::SortKey>& from,
                    std::vector<StepSortKey>* out) const {
    for (const messages::SortKey& one : from) {
      HELIOS_TRY(StepExpr key, DecodeOne(one.expression()));
      if (CompareFunctionOf(key->type.oid, key->physical) == nullptr) return Malformed("sort");
      out->push_back({std::move(key), {one.descending(), one.nulls_first()}});
    }
    return Status::Ok();
  }

  Result<ScanStep> DecodeExchange(const messages::Step::Exchange& from) const {
    ExchangeStep step;
    step.number = from.number();
    step.senders.assign(from.senders().begin(), from.senders().end());
    step.receivers.assign(from.receivers().begin(), from.receivers().end());
    HELIOS_TRY(DecodeAll(from.keys(), &step.keys));
    const auto is_key = [](const StepExpr& key) { return IsKeyType(key->type.oid, key->physical); };
    const bool senders_ascend =
        std::ranges::adjacent_find(step.senders, std::greater_equal()) == step.senders.end();
    if (step.receivers.empty() || step.receivers.size() > UINT16_MAX || !senders_ascend ||
        !std::ranges::all_of(step.keys, is_key)) {
      return Malformed("exchange");
    }
    return step;
  }

  Result<ScanStep> DecodeJoin(const messages::Step::Join& from) const {
    JoinStep step;
    HELIOS_TRY(step.type, ToEnum(from.type(), JoinStep::Type::kRightAnti));
    HELIOS_TRY(step.right, source_.decode_scan(from.right()));
    const std::vector<TypeForm> right = OutputOf(*step.right);
    const ExpressionDecoder over_right(right, source_.parameters, source_.lookup);
    for (const messages::Step::Join::Key& one : from.keys()) {
      JoinStep::Key key{.null_safe = one.null_safe()};
      HELIOS_TRY(key.left, DecodeOne(one.left()));
      HELIOS_TRY(expr::ExprPtr other, over_right.Decode(one.right()));
      key.right = std::move(other);
      const bool is_pair = key.left->type.oid == key.right->type.oid &&
                           key.left->physical == key.right->physical && IsComparable(key.left);
      if (!is_pair) return Malformed("join");
      step.keys.push_back(std::move(key));
    }
    if (step.keys.empty()) return Malformed("join");
    for (const messages::Step::Join::KeyUse& use : from.key_uses()) {
      HELIOS_TRY(step.key_uses.emplace_back(), DecodeKeyUse(use));
    }
    const bool may_know_nulls =
        step.type == JoinStep::Type::kAnti || step.type == JoinStep::Type::kMark;
    step.null_aware = from.null_aware();
    if (step.null_aware && !may_know_nulls) return Malformed("join");
    if (!from.has_condition()) return step;
    std::vector<TypeForm> both(columns_.begin(), columns_.end());
    both.insert(both.end(), right.begin(), right.end());
    const ExpressionDecoder over_both(both, source_.parameters, source_.lookup);
    HELIOS_TRY(expr::ExprPtr condition, over_both.Decode(from.condition()));
    if (condition->physical != PhysicalType::kBool) return Malformed("condition");
    step.condition = std::move(condition);
    return step;
  }

  Result<AggregateStep::Call> DecodeCall(const messages::Aggregation::Call& from) const {
    AggregateStep::Call call;
    call.function = FindAggregate(from.function());
    if (call.function == nullptr) {
      return Error(ErrorCode::kUndefinedFunction)
          .Message("storage has no aggregate with OID {}", from.function())
          .Hint("All servers must run the same release.");
    }
    if (from.merges()) {
      const expr::SplitAggregate* const split = expr::FindSplit(*call.function);
      if (split == nullptr) return Malformed("aggregate");
      call.function = split->merge;
    }
    HELIOS_TRY(DecodeAll(from.arguments(), &call.arguments));
    HELIOS_TRY(DecodeKeys(from.order_by(), &call.order_by));
    if (from.has_filter()) {
      HELIOS_TRY(call.filter, DecodeCondition(from.filter()));
    }
    call.distinct = from.distinct();
    call.direct_argument_count = from.direct_argument_count();
    HELIOS_TRY(const TypeForm form, DecodeType(from.type()));
    call.type = form.type;
    call.physical = form.physical;
    const bool can_be_distinct = std::ranges::all_of(call.arguments, IsComparable);
    if (!IsSound(call, source_.lookup) || (call.distinct && !can_be_distinct)) {
      return Malformed("aggregate");
    }
    return call;
  }

  Result<ScanStep> DecodeAggregation(const messages::Aggregation& from) const {
    AggregateStep step;
    HELIOS_TRY(DecodeAll(from.groups(), &step.groups));
    if (!std::ranges::all_of(step.groups, IsComparable)) return Malformed("group");
    for (const messages::Aggregation::Call& one : from.calls()) {
      HELIOS_TRY(AggregateStep::Call call, DecodeCall(one));
      step.calls.push_back(std::move(call));
    }
    const size_t group_count = step.groups.size();
    HELIOS_TRY(DecodePositions(from.sets(), group_count, &step.grouping_sets));
    HELIOS_TRY(DecodePositions(from.masks(), group_count, &step.grouping_calls));
    step.determined_groups.assign(from.determined_groups().begin(), from.determined_groups().end());
    if (!step.determined_groups.empty() && !MayDetermine(step)) return Malformed("group");
    step.follows_key = from.follows_key();
    return step;
  }
  // Whether determined groups are a part of the one set of all groups, and leave others.
  static bool MayDetermine(const AggregateStep& step) {
    const size_t group_count = step.groups.size();
    std::vector<bool> seen(group_count);
    for (const uint32_t group : step.determined_groups) {
      if (group >= group_count || seen[group]) return false;
      seen[group] = true;
    }
    if (step.determined_groups.size() >= group_count) return false;
    if (step.grouping_sets.empty()) return true;
    std::vector<uint32_t> set = step.grouping_sets[0];
    std::ranges::sort(set);
    const bool has_twice = std::ranges::adjacent_find(set) != set.end();
    return step.grouping_sets.size() == 1 && set.size() == group_count && !has_twice;
  }
  static Status DecodePositions(const Lists& from, size_t group_count, PositionLists* out) {
    if (from.size() > kGroupingSetsMax) return Malformed("grouping set");
    for (const messages::Aggregation::Groups& list : from) {
      const auto is_known = [&](uint32_t position) { return position < group_count; };
      if (!std::ranges::all_of(list.positions(), is_known)) return Malformed("grouping set");
      out->emplace_back(list.positions().begin(), list.positions().end());
    }
    return Status::Ok();
  }
  static bool IsComparable(const StepExpr& value) {
    const Oid type = value->type.oid;
    return HashFunctionOf(type, value->physical) != nullptr &&
           EqualFunctionOf(type, value->physical) != nullptr;
  }

  const StepSource& source_;
  const std::span<const TypeForm> columns_;
  const ExpressionDecoder expressions_;
  const ExpressionDecoder constants_;  // Of what has no columns.
};

}  // namespace

bool EncodeSteps(const ScanSteps& steps, std::vector<TypeForm> columns, ExpressionEncoder& encoder,
                 messages::PredicatePushdownRequest* out) {
  if (steps.list.size() > kStepsMax) return false;
  for (const ScanStep& step : steps.list) {
    StepEncoder step_encoder(encoder, columns, encoder.lookup());
    const auto add = [&](const auto& one) { return step_encoder.Add(one, out->add_steps()); };
    if (!std::visit(add, step)) return false;
    columns = ColumnsBehind(step, std::move(columns));
  }
  out->set_read_row_count(steps.read_row_count);
  out->set_run(steps.run);
  out->set_run_group(steps.group);
  return true;
}

Result<std::shared_ptr<const ScanSteps>> DecodeSteps(
    const messages::PredicatePushdownRequest& request, std::vector<TypeForm> columns,
    const StepSource& source) {
  if (request.steps().empty()) return std::shared_ptr<const ScanSteps>();
  if (static_cast<size_t>(request.steps_size()) > kStepsMax) return Malformed("request");
  auto steps = std::make_shared<ScanSteps>();
  for (const messages::Step& one : request.steps()) {
    HELIOS_TRY(ScanStep step, StepDecoder(columns, source).Decode(one));
    columns = ColumnsBehind(step, std::move(columns));
    steps->list.push_back(std::move(step));
  }
  steps->read_row_count = request.read_row_count();
  steps->run = request.run();
  steps->group = request.run_group();
  return std::shared_ptr<const ScanSteps>(std::move(steps));
}

}  // namespace helios::hidb

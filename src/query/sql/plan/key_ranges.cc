#include "query/sql/plan/key_ranges.h"

#include <algorithm>

#include "common/types/array.h"

namespace helios::sql::plan {
namespace {

using Bound = ScanNode::Bound;

class BoundEncoder {
 public:
  BoundEncoder(const std::vector<KeyColumn>& columns, expr::EvalContext& context,
               std::vector<hidb::KeyRange>* ranges)
      : columns_(columns), context_(context), ranges_(ranges) {}

  Status Encode(const Bound& bound) {
    if (bound.row_key != nullptr) return OneRow(*bound.row_key);
    std::string prefix;
    for (size_t i = 0; i < bound.equal.size(); ++i) {
      HELIOS_CHECK(i < columns_.size());
      HELIOS_TRY(Value value, expr::EvaluateConstant(*bound.equal[i], context_));
      if (value.is_null()) return Status::Ok();
      HELIOS_TRY(AppendKey(columns_[i], value, &prefix));
    }
    const size_t part = bound.equal.size();
    if (bound.any == nullptr) return Rest(bound, part, std::move(prefix));
    HELIOS_CHECK(part < columns_.size());
    HELIOS_TRY(Value array, expr::EvaluateConstant(*bound.any, context_));
    if (array.is_null()) return Status::Ok();
    const ArrayReader reader(array.bytes());
    HELIOS_TRY(reader.CheckElements(columns_[part].physical));
    Vector element(columns_[part].type, columns_[part].physical);
    for (uint32_t i = 0; i < reader.size(); ++i) {
      if (reader.IsNull(i)) continue;
      element.validity().Reset();
      reader.Load(i, &element, 0);
      std::string key = prefix;
      HELIOS_TRY(AppendKey(columns_[part], element, 0, &key));
      HELIOS_TRY(Rest(bound, part + 1, std::move(key)));
    }
    return Status::Ok();
  }

 private:
  Status OneRow(const expr::Expr& row_key) {
    HELIOS_TRY(Value key, expr::EvaluateConstant(row_key, context_));
    if (key.is_null()) return Status::Ok();
    if (key.type().oid == type_oid::kBytea) {
      AddRow(key.bytes());
      return Status::Ok();
    }
    const ArrayReader keys(key.bytes());
    HELIOS_TRY(keys.CheckElements(PhysicalType::kVarlen));
    Vector element(SqlType{type_oid::kBytea});
    for (uint32_t i = 0; i < keys.size(); ++i) {
      if (keys.IsNull(i)) continue;
      keys.Load(i, &element, 0);
      AddRow(std::string(element.View(0)));
    }
    return Status::Ok();
  }
  void AddRow(std::string key) {
    std::string end = KeyPrefixEnd(key);
    ranges_->push_back({std::move(key), std::move(end)});
  }

  // The range of part `part` behind a prefix that equals.
  Status Rest(const Bound& bound, size_t part, std::string prefix) {
    if (bound.lower == nullptr && bound.upper == nullptr && !bound.next_is_null &&
        !bound.next_is_not_null) {
      std::string end = prefix.empty() ? std::string() : KeyPrefixEnd(prefix);
      ranges_->push_back({std::move(prefix), std::move(end)});
      return Status::Ok();
    }
    HELIOS_CHECK(part < columns_.size());
    const KeyColumn& column = columns_[part];
    std::string null_key = prefix;
    HELIOS_TRY(AppendKey(column, Value::Null(column.type), &null_key));
    if (bound.next_is_null) {
      std::string end = KeyPrefixEnd(null_key);
      ranges_->push_back({std::move(null_key), std::move(end)});
      return Status::Ok();
    }
    // In key order; a descending column turns the bounds round.
    const bool descending = column.order.descending;
    const expr::ExprPtr& first = descending ? bound.upper : bound.lower;
    const expr::ExprPtr& last = descending ? bound.lower : bound.upper;
    const bool first_inclusive = descending ? bound.upper_inclusive : bound.lower_inclusive;
    const bool last_inclusive = descending ? bound.lower_inclusive : bound.upper_inclusive;
    hidb::KeyRange range;
    if (first != nullptr) {
      HELIOS_TRY(Value value, expr::EvaluateConstant(*first, context_));
      if (value.is_null()) return Status::Ok();
      range.begin = prefix;
      HELIOS_TRY(AppendKey(column, value, &range.begin));
      if (!first_inclusive) range.begin = KeyPrefixEnd(range.begin);
    } else {
      range.begin = column.order.nulls_first ? KeyPrefixEnd(null_key) : prefix;
    }
    if (last != nullptr) {
      HELIOS_TRY(Value value, expr::EvaluateConstant(*last, context_));
      if (value.is_null()) return Status::Ok();
      range.end = prefix;
      HELIOS_TRY(AppendKey(column, value, &range.end));
      if (last_inclusive) range.end = KeyPrefixEnd(range.end);
    } else if (column.order.nulls_first) {
      range.end = prefix.empty() ? std::string() : KeyPrefixEnd(prefix);
    } else {
      range.end = null_key;
    }
    if (range.end.empty() || range.begin < range.end) ranges_->push_back(std::move(range));
    return Status::Ok();
  }

  const std::vector<KeyColumn>& columns_;
  expr::EvalContext& context_;
  std::vector<hidb::KeyRange>* const ranges_;
};

// Sorts ranges and joins those that overlap, so that no row comes twice.
void MergeRanges(std::vector<hidb::KeyRange>* ranges) {
  std::sort(ranges->begin(), ranges->end(),
            [](const hidb::KeyRange& a, const hidb::KeyRange& b) { return a.begin < b.begin; });
  size_t kept = 0;
  for (size_t i = 0; i < ranges->size(); ++i) {
    hidb::KeyRange& range = (*ranges)[i];
    if (kept > 0) {
      hidb::KeyRange& last = (*ranges)[kept - 1];
      if (last.end.empty()) break;
      if (range.begin < last.end) {
        if (range.end.empty() || range.end > last.end) last.end = std::move(range.end);
        continue;
      }
    }
    if (kept != i) (*ranges)[kept] = std::move(range);
    ++kept;
  }
  ranges->resize(kept);
}

}  // namespace

Result<std::vector<hidb::KeyRange>> EvaluateBounds(const std::vector<ScanNode::Bound>& bounds,
                                                   const std::vector<KeyColumn>& columns,
                                                   expr::EvalContext& context) {
  std::vector<hidb::KeyRange> ranges;
  if (bounds.empty()) {
    ranges.emplace_back();
    return ranges;
  }
  BoundEncoder encoder(columns, context, &ranges);
  for (const Bound& bound : bounds) HELIOS_TRY(encoder.Encode(bound));
  if (ranges.size() > 1) MergeRanges(&ranges);
  return ranges;
}

ScanNode::Bound ScanNode::Bound::Clone() const {
  const auto clone = [](const expr::ExprPtr& value) {
    return value == nullptr ? nullptr : value->Clone();
  };
  Bound copy{.any = clone(any),
             .lower = clone(lower),
             .upper = clone(upper),
             .lower_inclusive = lower_inclusive,
             .upper_inclusive = upper_inclusive,
             .next_is_null = next_is_null,
             .next_is_not_null = next_is_not_null,
             .row_key = clone(row_key)};
  for (const expr::ExprPtr& value : equal) copy.equal.push_back(value->Clone());
  return copy;
}

}  // namespace helios::sql::plan

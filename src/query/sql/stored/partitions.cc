#include "query/sql/stored/partitions.h"

#include <algorithm>
#include <iterator>

#include "common/catalog/derived_data.h"
#include "common/types/exact_type_name.h"
#include "common/types/text.h"
#include "query/sql/deparse/deparse.h"
#include "query/sql/plan/walk.h"
#include "query/sql/stored/stored_expressions.h"

namespace helios::sql {

namespace {

using catalog::PartitionBound;
using catalog::PartitionKey;
using Value = PartitionBound::Value;

struct KeptMap : catalog::DerivedData::Item {
  std::shared_ptr<const plan::PartitionMap> map;
};

std::vector<std::string> LiveColumns(const catalog::Table& table) {
  std::vector<std::string> names;
  for (const catalog::Column& column : table.columns) {
    if (!column.dropped) names.push_back(column.name);
  }
  return names;
}

}  // namespace

Result<std::shared_ptr<const plan::PartitionMap>> PartitionMapOf(const catalog::Table& table,
                                                                 const PlannerContext& context) {
  const bool is_kept = context.snapshot->Find(table.oid) == &table;
  catalog::DerivedData* derived = is_kept ? catalog::DerivedOf(context.snapshot) : nullptr;
  if (derived != nullptr) {
    const auto kept = std::static_pointer_cast<const KeptMap>(derived->Find(&table.partitions));
    if (kept != nullptr) return kept->map;
  }
  std::vector<const PartitionBound*> bounds;
  for (const Oid oid : table.partitions) {
    const catalog::Table* partition = context.snapshot->FindTable(oid);
    HELIOS_CHECK(partition != nullptr);
    bounds.push_back(&*partition->partition_bound);
  }
  auto kept = std::make_shared<KeptMap>();
  HELIOS_TRY(kept->map, plan::PartitionMap::Make(*table.partition_key, bounds, *context.lookup));
  if (derived != nullptr) derived->Keep(&table.partitions, kept);
  return kept->map;
}

std::vector<uint32_t> ColumnsFromAbove(const catalog::Table& partition,
                                       const catalog::Table& above) {
  const std::vector<std::string> own = LiveColumns(partition), names = LiveColumns(above);
  if (own == names) return {};
  std::vector<uint32_t> columns;
  for (const std::string& name : own) {
    const auto found = std::ranges::find(names, name);
    HELIOS_CHECK(found != names.end());  // A partition has its parent's columns and no others.
    columns.push_back(static_cast<uint32_t>(found - names.begin()));
  }
  return columns;
}

Result<std::vector<expr::ExprPtr>> BindPartitionKey(const catalog::Table& table,
                                                    const catalog::Table& written,
                                                    PlannerContext& context) {
  const std::vector<uint32_t> columns = ColumnsFromAbove(table, written);
  std::vector<const catalog::Column*> live;
  for (const catalog::Column& column : table.columns) {
    if (!column.dropped) live.push_back(&column);
  }
  std::vector<expr::ExprPtr> parts;
  for (const PartitionKey::Part& part : table.partition_key->parts) {
    expr::ExprPtr bound;
    if (part.column == 0) {
      HELIOS_TRY(const binder::SharedExpr shared, binder::BoundPartitionKey(table, part, context));
      bound = shared->Clone();
    } else {
      const auto column = std::ranges::find(live, part.column, &catalog::Column::number);
      const auto position = static_cast<uint32_t>(column - live.begin());
      auto plain = std::make_unique<expr::ColumnExpr>(position, part.type);
      plain->physical = PhysicalTypeOf(part.type.oid, context.lookup);
      plain->name = (*column)->name;
      bound = std::move(plain);
    }
    if (!columns.empty()) {
      plan::IdMap map;
      for (uint32_t i = 0; i < columns.size(); ++i) map[i] = columns[i];
      std::vector<plan::NodePtr> no_subplans;
      plan::RenameIds(*bound, map, no_subplans);
    }
    parts.push_back(std::move(bound));
  }
  return parts;
}

std::string ShowPartitionKeyPart(const catalog::Table& table, const PartitionKey::Part& part) {
  if (part.column == 0) return part.expression_sql.text;
  const catalog::Column* column = table.FindColumn(part.column);
  return column == nullptr ? "" : QuoteIdentifier(column->name);
}

namespace {

// The value as a literal that has this type without a cast; empty: there is none.
std::string BareLiteral(Oid type, const std::string& text) {
  if (type == type_oid::kBool) return text == "t" ? "true" : "false";
  const bool is_number = type == type_oid::kInt4 ||
                         (type == type_oid::kNumeric && text.find('.') != std::string::npos);
  return is_number && text[0] != '-' ? text : "";
}

}  // namespace

Result<std::string> ShowPartitionBound(const PartitionKey& key, const PartitionBound& bound,
                                       const TextFormat& format) {
  if (bound.is_default) return std::string("DEFAULT");
  if (key.strategy == PartitionKey::Strategy::kHash) {
    return fmt::format("FOR VALUES WITH (modulus {}, remainder {})", bound.modulus,
                       bound.remainder);
  }
  TextFormat stored;
  stored.lookup = format.lookup;
  const auto show = [&](const Value& value, SqlType type) -> Result<std::string> {
    if (value.kind == Value::Kind::kNull) return std::string("NULL");
    if (value.kind == Value::Kind::kMinimum) return std::string("MINVALUE");
    if (value.kind == Value::Kind::kMaximum) return std::string("MAXVALUE");
    HELIOS_TRY(const helios::Value parsed, ParseTextValue(type, value.text, stored));
    HELIOS_TRY(std::string text, FormatTextValue(parsed, format));
    const std::string bare = BareLiteral(type.oid, text);
    return bare.empty() ? QuoteLiteral(text) : bare;
  };
  const auto list = [&](const std::vector<Value>& values) -> Result<std::string> {
    std::string text;
    for (size_t i = 0; i < values.size(); ++i) {
      const SqlType type = key.parts[std::min(i, key.parts.size() - 1)].type;
      HELIOS_TRY(const std::string shown, show(values[i], type));
      text += (i == 0 ? "" : ", ") + shown;
    }
    return "(" + text + ")";
  };
  if (key.strategy == PartitionKey::Strategy::kList) {
    HELIOS_TRY(const std::string values, list(bound.list));
    return "FOR VALUES IN " + values;
  }
  HELIOS_TRY(const std::string lower, list(bound.lower));
  HELIOS_TRY(const std::string upper, list(bound.upper));
  return "FOR VALUES FROM " + lower + " TO " + upper;
}

namespace {

using Conditions = std::vector<std::string>;

std::string Join(const Conditions& conditions, std::string_view word) {
  if (conditions.size() == 1) return conditions[0];
  std::string joined;
  for (const std::string& condition : conditions) {
    joined += (joined.empty() ? "(" : fmt::format(" {} (", word)) + condition + ")";
  }
  return joined;
}

// Writes what bounds say as conditions on the key of one table. All of them must hold.
class ConditionWriter {
 public:
  ConditionWriter(const catalog::Table& table, const TypeLookup& lookup)
      : table_(table), key_(*table.partition_key), lookup_(lookup) {}

  // `others`: the bounds of the table's partitions, for a default one.
  Conditions Write(const PartitionBound& bound, const std::vector<const PartitionBound*>& others) {
    switch (key_.strategy) {
      case PartitionKey::Strategy::kHash: {
        std::string parts;
        for (size_t i = 0; i < key_.parts.size(); ++i) parts += ", " + Part(i);
        return {fmt::format("satisfies_hash_partition({}::oid, {}, {}{})",
                            QuoteLiteral(std::to_string(table_.oid)), bound.modulus,
                            bound.remainder, parts)};
      }
      case PartitionKey::Strategy::kList:
        return bound.is_default ? DefaultOfList(others) : List(bound.list);
      case PartitionKey::Strategy::kRange:
        break;
    }
    if (bound.is_default) return DefaultOfRange(others);
    Conditions conditions = NotNull();
    std::ranges::copy(Range(bound), std::back_inserter(conditions));
    return conditions;
  }

 private:
  std::string Part(size_t i) const {
    const std::string part = ShowPartitionKeyPart(table_, key_.parts[i]);
    return key_.parts[i].column == 0 ? "(" + part + ")" : part;
  }
  std::string Literal(size_t i, const Value& value) const {
    const std::string bare = BareLiteral(key_.parts[i].type.oid, value.text);
    if (!bare.empty()) return bare;
    return fmt::format("{}::{}", QuoteLiteral(value.text),
                       FormatExactType({key_.parts[i].type.oid, -1}, &lookup_));
  }
  std::string Compare(size_t i, std::string_view op, const Value& value) const {
    return fmt::format("{} {} {}", Part(i), op, Literal(i, value));
  }
  Conditions NotNull() const {
    Conditions tests;
    for (size_t i = 0; i < key_.parts.size(); ++i) tests.push_back(Part(i) + " IS NOT NULL");
    return tests;
  }

  Conditions List(const std::vector<Value>& values) const {
    std::string literals;
    size_t count = 0;
    bool has_null = false;
    for (const Value& value : values) {
      if (value.kind == Value::Kind::kNull) {
        has_null = true;
        continue;
      }
      literals += (count++ == 0 ? "" : ", ") + Literal(0, value);
    }
    Conditions conditions = {Part(0) + (has_null ? " IS NULL" : " IS NOT NULL")};
    if (count == 1) conditions.push_back(Part(0) + " = " + literals);
    if (count > 1) conditions.push_back(fmt::format("{} = ANY (ARRAY[{}])", Part(0), literals));
    return has_null ? Conditions{Join(conditions, "OR")} : conditions;
  }
  Conditions DefaultOfList(const std::vector<const PartitionBound*>& others) const {
    std::vector<Value> values;
    for (const PartitionBound* other : others) {
      values.insert(values.end(), other->list.begin(), other->list.end());
    }
    if (values.empty()) return {};
    return {"NOT (" + Join(List(values), "AND") + ")"};
  }

  // Tuples compare by the first part that differs: one alternative for each part that may be it.
  std::string Side(const std::vector<Value>& bound, size_t first, bool is_lower) const {
    const Value::Kind inclusive = is_lower ? Value::Kind::kMinimum : Value::Kind::kMaximum;
    Conditions alternatives;
    for (size_t last = first; last < bound.size(); ++last) {
      if (bound[last].kind != Value::Kind::kValue) break;
      Conditions conditions;
      for (size_t i = first; i < last; ++i) conditions.push_back(Compare(i, "=", bound[i]));
      const bool is_last = last + 1 == bound.size();
      const bool takes_equal = is_last ? is_lower : bound[last + 1].kind == inclusive;
      conditions.push_back(Compare(
          last, is_lower ? (takes_equal ? ">=" : ">") : (takes_equal ? "<=" : "<"), bound[last]));
      alternatives.push_back(Join(conditions, "AND"));
    }
    return Join(alternatives, "OR");
  }
  Conditions Range(const PartitionBound& bound) const {
    Conditions conditions;
    size_t first = 0;
    const auto is_same = [&](size_t i) {
      return bound.lower[i].kind == Value::Kind::kValue &&
             bound.upper[i].kind == Value::Kind::kValue &&
             bound.lower[i].text == bound.upper[i].text;
    };
    while (first + 1 < bound.lower.size() && is_same(first)) {
      conditions.push_back(Compare(first, "=", bound.lower[first]));
      ++first;
    }
    for (std::string side : {Side(bound.lower, first, true), Side(bound.upper, first, false)}) {
      if (!side.empty()) conditions.push_back(std::move(side));
    }
    return conditions;
  }
  Conditions DefaultOfRange(const std::vector<const PartitionBound*>& others) const {
    if (others.empty()) return {};
    Conditions ranges;
    bool takes_all = false;
    for (const PartitionBound* other : others) {
      const Conditions range = Range(*other);
      takes_all = takes_all || range.empty();
      ranges.push_back(Join(range, "AND"));
    }
    Conditions taken = NotNull();
    if (!takes_all) taken.push_back(Join(ranges, "OR"));
    return {"NOT (" + Join(taken, "AND") + ")"};
  }

  const catalog::Table& table_;
  const PartitionKey& key_;
  const TypeLookup& lookup_;
};

}  // namespace

std::string PartitionCondition(const catalog::Table& partition, const PartitionBound& bound,
                               const catalog::Snapshot& snapshot, const TypeLookup& lookup) {
  Conditions conditions;
  const PartitionBound* own = &bound;
  const catalog::Table* below = &partition;
  while (const catalog::Table* parent = snapshot.FindTable(below->partition_of)) {
    std::vector<const PartitionBound*> others;
    for (const Oid oid : parent->partitions) {
      const catalog::Table* other = snapshot.FindTable(oid);
      if (oid != below->oid && other != nullptr && !other->partition_bound->is_default) {
        others.push_back(&*other->partition_bound);
      }
    }
    // What the tables above ask comes first.
    Conditions asked = ConditionWriter(*parent, lookup).Write(*own, others);
    asked.insert(asked.end(), conditions.begin(), conditions.end());
    conditions = std::move(asked);
    if (parent->partition_of != kInvalidOid) own = &*parent->partition_bound;
    below = parent;
  }
  return conditions.empty() ? "true" : Join(conditions, "AND");
}

}  // namespace helios::sql

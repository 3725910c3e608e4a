#include "query/ddl/partitions/partition_bounds.h"

#include <algorithm>

#include "common/expr/function_registry.h"
#include "common/expr/partition_functions.h"
#include "common/types/io.h"
#include "query/ddl/tables/own_columns.h"
#include "query/ddl/types/collations.h"
#include "query/sql/ast/util.h"
#include "query/sql/deparse/deparse.h"
#include "query/sql/plan/walk.h"
#include "query/sql/stored/partitions.h"

namespace helios::compute {

namespace ast = sql::ast;

namespace {

using catalog::PartitionBound;
using catalog::PartitionKey;
using Strategy = PartitionKey::Strategy;

Error BadDefinition() { return Error(ErrorCode::kInvalidObjectDefinition); }
Error BadTable() { return Error(ErrorCode::kInvalidTableDefinition); }

std::string_view NameOf(Strategy strategy) {
  return strategy == Strategy::kHash ? "hash" : strategy == Strategy::kList ? "list" : "range";
}

int PositionOf(int location) { return location < 0 ? 0 : location + 1; }

Result<PartitionKey::Part> MakeColumnPart(const ast::IndexElement& element, int position,
                                          const catalog::Table& table) {
  const catalog::Column* column = table.FindColumn(element.column);
  if (column == nullptr && IsSystemColumnName(element.column)) {
    return BadDefinition()
        .Message("cannot use system column \"{}\" in partition key", element.column)
        .Position(position);
  }
  if (column == nullptr) {
    return Error(ErrorCode::kUndefinedColumn)
        .Message("column \"{}\" named in partition key does not exist", element.column)
        .Position(position);
  }
  if (column->generated) {
    return BadDefinition()
        .Message("cannot use generated column in partition key")
        .Detail("Column \"{}\" is a generated column.", column->name)
        .Position(position);
  }
  return PartitionKey::Part{column->number, {}, column->type, column->collation};
}

// Rows find their partition by bytes.
Status CheckKeyCollation(const catalog::Snapshot& snapshot, const PartitionKey::Part& part,
                         PartitionKey::Strategy strategy) {
  const Oid oid = part.collation != kInvalidOid ? part.collation
                                                : catalog::CollationOf(snapshot, part.type.oid);
  const catalog::Collation* collation = catalog::FindOrder(snapshot, oid);
  if (collation == nullptr || !catalog::IsLinguistic(*collation) ||
      (collation->deterministic && strategy != PartitionKey::Strategy::kRange)) {
    return Status::Ok();
  }
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("partitioning {} collation \"{}\" is not supported",
               collation->deterministic ? "by ranges under" : "under nondeterministic",
               collation->name)
      .Hint("COLLATE \"C\" in the partition key orders by code points.");
}

Result<PartitionKey::Part> MakeExpressionPart(SessionCatalog& catalog,
                                              const ast::IndexElement& element, int position,
                                              const catalog::Table& table) {
  const std::vector<sql::TableColumn> columns = sql::LiveColumnsOf(table);
  sql::PlannerContext context = catalog.MakePlannerContext();
  Result<sql::BoundTableExpression> bound =
      sql::BindTableExpression(*WithoutSchema(*element.expr, *catalog.Current(), table), table.name,
                               columns, sql::ExpressionPurpose::kIndexExpression, {}, "", context);
  if (!bound.ok()) {
    if (!bound.status().Is(ErrorCode::kInvalidObjectDefinition)) return std::move(bound).status();
    return BadDefinition().Message(
        "functions in partition key expression must be marked IMMUTABLE");
  }
  for (const uint32_t column : bound->columns) {
    if (!columns[column].generated) continue;
    return BadDefinition()
        .Message("cannot use generated column in partition key")
        .Detail("Column \"{}\" is a generated column.", columns[column].name)
        .Position(position);
  }
  if (bound->columns.empty()) {
    return BadDefinition().Message("cannot use constant expression as partition key");
  }
  PartitionKey::Part part;
  part.expression_sql = std::move(bound->sql);
  part.type = bound->expr->type;
  return part;
}

// Whether values of the type can be told apart in the way of the strategy.
Status CheckKeyType(SessionCatalog& catalog, SqlType type, Strategy strategy) {
  const Oid base = sql::plan::WithoutDomains(type, catalog.Lookup()).oid;
  const bool is_hash = strategy == Strategy::kHash;
  if (is_hash && expr::HasPartitionHash(base)) return Status::Ok();
  if (!is_hash && IsKeyType(base, PhysicalTypeOf(base, &catalog.Lookup()))) return Status::Ok();
  const std::string name = FormatType(type, &catalog.Lookup());
  if (is_hash && IsKeyType(base, PhysicalTypeOf(base, &catalog.Lookup()))) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("hash partitions by values of type {} are not supported", name);
  }
  return Error(ErrorCode::kUndefinedObject)
      .Message("data type {} has no default operator class for access method \"{}\"", name,
               is_hash ? "hash" : "btree")
      .Hint(
          "You must specify a {} operator class or define a default {} operator class for the "
          "data type.",
          is_hash ? "hash" : "btree", is_hash ? "hash" : "btree");
}

}  // namespace

Result<PartitionKey> MakePartitionKey(SessionCatalog& catalog, const ast::PartitionKey& definition,
                                      const catalog::Table& table) {
  constexpr size_t kPartsMax = 32;
  PartitionKey key;
  if (definition.strategy == "list") {
    key.strategy = Strategy::kList;
  } else if (definition.strategy == "hash") {
    key.strategy = Strategy::kHash;
  } else if (definition.strategy != "range") {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("unrecognized partitioning strategy \"{}\"", definition.strategy);
  }
  if (definition.elements.size() > kPartsMax) {
    return Error(ErrorCode::kTooManyColumns)
        .Message("cannot partition using more than {} columns", kPartsMax);
  }
  if (key.strategy == Strategy::kList && definition.elements.size() > 1) {
    return BadDefinition().Message(
        "cannot use \"list\" partition strategy with more than one column");
  }
  for (const ast::IndexElement& element : definition.elements) {
    if (!element.op_class.empty()) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("operator classes in partition keys are not supported");
    }
    PartitionKey::Part part;
    if (element.expr == nullptr) {
      HELIOS_TRY(part, MakeColumnPart(element, PositionOf(definition.location), table));
    } else {
      HELIOS_TRY(part,
                 MakeExpressionPart(catalog, element, PositionOf(definition.location), table));
    }
    if (!element.collation.empty()) {
      HELIOS_TRY(part.collation, ResolveCollation(catalog, element.collation, part.type));
    }
    HELIOS_TRY(CheckKeyCollation(*catalog.Current(), part, key.strategy));
    HELIOS_TRY(CheckKeyType(catalog, part.type, key.strategy));
    key.parts.push_back(std::move(part));
  }
  return key;
}

namespace {

// Reads the values of one FOR VALUES clause.
class BoundReader {
 public:
  BoundReader(QueryRunner& runner, const catalog::Table& parent)
      : runner_(runner), parent_(parent), key_(*parent.partition_key) {}

  Result<PartitionBound> Read(const ast::PartitionBound& definition) {
    PartitionBound bound;
    if (definition.is_default) {
      if (key_.strategy == Strategy::kHash) {
        return BadTable().Message("a hash-partitioned table may not have a default partition");
      }
      bound.is_default = true;
      return bound;
    }
    if (definition.strategy != NameOf(key_.strategy)) {
      return BadTable()
          .Message("invalid bound specification for a {} partition", NameOf(key_.strategy))
          .Position(PositionOf(definition.location));
    }
    switch (key_.strategy) {
      case Strategy::kHash:
        if (definition.modulus <= 0) {
          return BadTable().Message(
              "modulus for hash partition must be an integer value greater than zero");
        }
        if (definition.remainder < 0 || definition.remainder >= definition.modulus) {
          return BadTable().Message("{}",
                                    definition.remainder < 0
                                        ? "remainder for hash partition must be an integer value "
                                          "greater than or equal to zero"
                                        : "remainder for hash partition must be less than modulus");
        }
        bound.modulus = definition.modulus;
        bound.remainder = definition.remainder;
        return bound;
      case Strategy::kList:
        for (const ast::ExprPtr& value : definition.values) {
          HELIOS_TRY(PartitionBound::Value read, ReadValue(*value, 0));
          if (!Has(bound.list, read)) bound.list.push_back(std::move(read));
        }
        return bound;
      case Strategy::kRange:
        break;
    }
    HELIOS_TRY(bound.lower, ReadSide(definition.lower, "FROM"));
    HELIOS_TRY(bound.upper, ReadSide(definition.upper, "TO"));
    return bound;
  }

 private:
  static bool Has(const std::vector<PartitionBound::Value>& values,
                  const PartitionBound::Value& value) {
    return std::ranges::any_of(values, [&](const PartitionBound::Value& other) {
      return other.kind == value.kind && other.text == value.text;
    });
  }

  Result<std::vector<PartitionBound::Value>> ReadSide(const ast::ExprList& expressions,
                                                      std::string_view word) {
    using Kind = PartitionBound::Value::Kind;
    if (expressions.size() != key_.parts.size()) {
      return BadTable().Message("{} must specify exactly one value per partitioning column", word);
    }
    std::vector<PartitionBound::Value> values;
    for (size_t i = 0; i < expressions.size(); ++i) {
      PartitionBound::Value value;
      const auto* name = ast::TryAs<ast::ColumnRef>(expressions[i].get());
      if (name != nullptr && name->names.size() == 1 && name->names[0] == "minvalue") {
        value.kind = Kind::kMinimum;
      } else if (name != nullptr && name->names.size() == 1 && name->names[0] == "maxvalue") {
        value.kind = Kind::kMaximum;
      } else {
        HELIOS_TRY(value, ReadValue(*expressions[i], i));
      }
      if (value.kind == Kind::kNull)
        return BadDefinition().Message("cannot specify NULL in range bound");
      const Kind before = values.empty() ? Kind::kValue : values.back().kind;
      if (before != Kind::kValue && value.kind != before) {
        const std::string_view infinite = before == Kind::kMinimum ? "MINVALUE" : "MAXVALUE";
        return Error(ErrorCode::kDatatypeMismatch)
            .Message("every bound following {0} must also be {0}", infinite)
            .Position(PositionOf(expressions[i]->location));
      }
      values.push_back(std::move(value));
    }
    return values;
  }

  // A constant of the key part's type, as text that means the same under all settings.
  Result<PartitionBound::Value> ReadValue(const ast::Expr& expression, size_t part) {
    bool names_column = false;
    ast::WalkExprs(expression, [&names_column](const ast::Expr& node) {
      names_column = names_column || node.kind == ast::ExprKind::kColumnRef;
      return names_column ? ast::WalkStep::kStop : ast::WalkStep::kDescend;
    });
    if (names_column) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("cannot use column reference in partition bound expression")
          .Position(PositionOf(expression.location));
    }
    const SqlType type = key_.parts[part].type;
    const std::string column = sql::ShowPartitionKeyPart(parent_, key_.parts[part]);
    sql::PlannerContext context = runner_.catalog().MakePlannerContext();
    Result<sql::BoundTableExpression> bound = sql::BindTableExpression(
        expression, "", {}, sql::ExpressionPurpose::kDefault, type, column, context);
    if (bound.status().Is(ErrorCode::kDatatypeMismatch)) {
      return Error(ErrorCode::kDatatypeMismatch)
          .Message("specified value cannot be cast to type {} for column \"{}\"",
                   FormatType(type, &runner_.catalog().Lookup()), column)
          .Position(PositionOf(expression.location));
    }
    if (!bound.ok()) return std::move(bound).status();
    expr::EvalContext evaluation = runner_.MakeEvalContext();
    HELIOS_TRY(const Value value, expr::EvaluateConstant(*bound->expr, evaluation));
    PartitionBound::Value read;
    if (value.is_null()) {
      read.kind = PartitionBound::Value::Kind::kNull;
      return read;
    }
    TextFormat stored;
    stored.lookup = &runner_.catalog().Lookup();
    HELIOS_TRY(read.text, FormatTextValue(value, stored));
    return read;
  }

  QueryRunner& runner_;
  const catalog::Table& parent_;
  const PartitionKey& key_;
};

std::string PartitionName(const catalog::Snapshot& snapshot, const catalog::Table& parent,
                          uint32_t partition) {
  return snapshot.FindTable(parent.partitions[partition])->name;
}

// Each modulus divides the next larger one, so that every row has one partition.
Status CheckModulus(const catalog::Snapshot& snapshot, const catalog::Table& parent,
                    const PartitionBound& bound) {
  // The two between which the new one comes.
  const auto place = [](const PartitionBound& hash) {
    return std::pair(hash.modulus, hash.remainder);
  };
  const int32_t modulus = bound.modulus;
  const catalog::Table* below = nullptr;
  const catalog::Table* above = nullptr;
  for (const Oid oid : parent.partitions) {
    const catalog::Table* other = snapshot.FindTable(oid);
    const auto own = place(*other->partition_bound);
    if (own <= place(bound)) {
      if (below == nullptr || own > place(*below->partition_bound)) below = other;
    } else if (above == nullptr || own < place(*above->partition_bound)) {
      above = other;
    }
  }
  const auto refuse = [](const std::string& detail) -> Status {
    return BadDefinition()
        .Message("every hash partition modulus must be a factor of the next larger modulus")
        .Detail("{}", detail);
  };
  if (below != nullptr && modulus % below->partition_bound->modulus != 0) {
    return refuse(fmt::format(
        "The new modulus {} is not divisible by {}, the modulus of existing partition \"{}\".",
        modulus, below->partition_bound->modulus, below->name));
  }
  if (above != nullptr && above->partition_bound->modulus % modulus != 0) {
    return refuse(fmt::format(
        "The new modulus {} is not a factor of {}, the modulus of existing partition \"{}\".",
        modulus, above->partition_bound->modulus, above->name));
  }
  return Status::Ok();
}

// One end of a range: "(1, MINVALUE)".
Result<std::string> ShowValues(const PartitionKey& key,
                               const std::vector<PartitionBound::Value>& values,
                               const TextFormat& format) {
  PartitionBound bound;
  bound.upper = values;
  HELIOS_TRY(std::string text, sql::ShowPartitionBound(key, bound, format));
  text.erase(0, std::string_view("FOR VALUES FROM () TO ").size());
  return text;
}

}  // namespace

Result<PartitionBound> MakePartitionBound(QueryRunner& runner,
                                          const ast::PartitionBound& definition,
                                          const catalog::Table& parent, const std::string& name) {
  SessionCatalog& catalog = runner.catalog();
  HELIOS_TRY(PartitionBound bound, BoundReader(runner, parent).Read(definition));
  const sql::PlannerContext context = catalog.MakePlannerContext();
  const catalog::Snapshot& snapshot = *context.snapshot;
  HELIOS_TRY(const auto map, sql::PartitionMapOf(parent, context));
  const ast::ExprList& values = definition.lower.empty() ? definition.values : definition.lower;
  const int position = PositionOf(values.empty() ? definition.location : values.front()->location);
  if (bound.is_default) {
    if (map->default_partition() == sql::plan::PartitionMap::kNone) return bound;
    return BadDefinition()
        .Message("partition \"{}\" conflicts with existing default partition \"{}\"", name,
                 PartitionName(snapshot, parent, map->default_partition()))
        .Position(position);
  }
  const PartitionKey& key = *parent.partition_key;
  if (key.strategy == Strategy::kHash) {
    HELIOS_TRY(CheckModulus(snapshot, parent, bound));
  }
  if (key.strategy == Strategy::kRange) {
    HELIOS_TRY(const bool is_empty, map->IsEmptyRange(bound, *context.lookup));
    if (is_empty) {
      HELIOS_TRY(const std::string lower, ShowValues(key, bound.lower, *context.format));
      HELIOS_TRY(const std::string upper, ShowValues(key, bound.upper, *context.format));
      return BadDefinition()
          .Message("empty range bound specified for partition \"{}\"", name)
          .Detail("Specified lower bound {} is greater than or equal to upper bound {}.", lower,
                  upper)
          .Position(position);
    }
  }
  HELIOS_TRY(const uint32_t other, map->FindOverlap(bound, *context.lookup));
  if (other == sql::plan::PartitionMap::kNone) return bound;
  return BadDefinition()
      .Message("partition \"{}\" would overlap partition \"{}\"", name,
               PartitionName(snapshot, parent, other))
      .Position(position);
}

Status InsertPartition(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                       const catalog::Table& partition, catalog::Table* parent) {
  const TypeLookup& lookup = catalog.Lookup();
  HELIOS_TRY(const auto map, sql::plan::PartitionMap::Make(*parent->partition_key, {}, lookup));
  HELIOS_TRY(const std::string place, map->PlaceOf(*partition.partition_bound, lookup));
  auto behind = parent->partitions.begin();
  for (; behind != parent->partitions.end(); ++behind) {
    HELIOS_TRY(const std::string other,
               map->PlaceOf(*snapshot.FindTable(*behind)->partition_bound, lookup));
    if (place < other) break;
  }
  parent->partitions.insert(behind, partition.oid);
  return Status::Ok();
}

Status RenameInBounds(DdlEditor& editor, const TypeLookup& after) {
  TextFormat old_format, new_format;
  old_format.lookup = &editor.catalog().Lookup();
  new_format.lookup = &after;
  std::vector<std::shared_ptr<const catalog::Object>> edited;
  for (const auto& [oid, object] : editor.current().objects()) {
    const catalog::Table* table = editor.current().FindTable(oid);
    if (table == nullptr || table->partition_of == kInvalidOid) continue;
    const PartitionKey& key = *editor.current().FindTable(table->partition_of)->partition_key;
    PartitionBound bound = *table->partition_bound;
    bool changes = false;
    const auto rename = [&](std::vector<PartitionBound::Value>& values) -> Status {
      for (size_t i = 0; i < values.size(); ++i) {
        const SqlType type = key.parts[std::min(i, key.parts.size() - 1)].type;
        if (type.oid < kFirstUserOid || values[i].kind != PartitionBound::Value::Kind::kValue) {
          continue;
        }
        HELIOS_TRY(const Value value, ParseTextValue(type, values[i].text, old_format));
        HELIOS_TRY(std::string text, FormatTextValue(value, new_format));
        changes |= text != values[i].text;
        values[i].text = std::move(text);
      }
      return Status::Ok();
    };
    HELIOS_TRY(rename(bound.list));
    HELIOS_TRY(rename(bound.lower));
    HELIOS_TRY(rename(bound.upper));
    if (!changes) continue;
    auto copy = editor.Copy<catalog::Table>(oid);
    copy->partition_bound = std::move(bound);
    edited.push_back(std::move(copy));
  }
  for (auto& table : edited) editor.Put(std::move(table));
  return Status::Ok();
}

namespace {

// Rows that conflict must lie in one partition. `equal`: the columns in which they are equal.
Status CheckHasPartitionKey(const catalog::Table& table, std::string_view kind,
                            std::span<const int16_t> equal) {
  if (!table.partition_key.has_value()) return Status::Ok();
  for (const PartitionKey::Part& part : table.partition_key->parts) {
    if (part.column == 0) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("unsupported {} constraint with partition key definition", kind)
          .Detail("{} constraints cannot be used when partition keys include expressions.", kind);
    }
    if (std::ranges::count(equal, part.column) > 0) continue;
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("unique constraint on partitioned table must include all partitioning columns")
        .Detail(
            "{} constraint on table \"{}\" lacks column \"{}\" which is part of the partition key.",
            kind, table.name, table.FindColumn(part.column)->name);
  }
  return Status::Ok();
}

}  // namespace

Status CheckUniqueInPartitions(const catalog::Table& table, const catalog::Index& index) {
  if (!index.unique) return Status::Ok();
  std::vector<int16_t> equal(index.keys.size());
  std::ranges::transform(index.keys, equal.begin(), &catalog::IndexKey::column);
  return CheckHasPartitionKey(table, index.primary ? "PRIMARY KEY" : "UNIQUE", equal);
}

Status CheckExclusionInPartitions(const catalog::Table& table,
                                  const catalog::Constraint& constraint) {
  std::vector<int16_t> equal;
  for (size_t i = 0; i < constraint.columns.size(); ++i) {
    if (constraint.operators[i] == "=") equal.push_back(constraint.columns[i]);
  }
  return CheckHasPartitionKey(table, "EXCLUDE", equal);
}

}  // namespace helios::compute

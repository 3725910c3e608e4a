// EXCLUDE constraints, and what an index USING gist can stand over.
//
// The index is kept in order, as every other. It finds the rows that exclude a new one when at most
// one part is compared by another operator than =, and that part comes last
// (query/sql/plan/exclusion.h).

#include "query/ddl/tables/exclusion.h"

#include <algorithm>

#include "common/base/error_reasons.h"
#include "common/catalog/index_methods.h"
#include "common/expr/function_registry.h"
#include "common/types/io.h"
#include "common/types/range_type.h"
#include "query/ddl/indexes/index_build.h"
#include "query/ddl/partitions/partition_bounds.h"
#include "query/ddl/tables/table_builder.h"
#include "query/session/access/schema_creation.h"
#include "query/sql/ast/util.h"
#include "query/sql/plan/walk.h"

namespace helios::compute {

namespace ast = sql::ast;
using Exclusion = catalog::IndexMethod::Exclusion;

namespace {

// What the extension btree_gist adds.
bool IsOrdinaryGistType(const catalog::Snapshot& snapshot, Oid type) {
  static constexpr Oid kTypes[] = {
      type_oid::kBool,        type_oid::kInt2,   type_oid::kInt4,    type_oid::kInt8,
      type_oid::kFloat4,      type_oid::kFloat8, type_oid::kNumeric, type_oid::kTimestamp,
      type_oid::kTimestamptz, type_oid::kTime,   type_oid::kTimetz,  type_oid::kDate,
      type_oid::kInterval,    type_oid::kOid,    type_oid::kMoney,   type_oid::kMacaddr,
      type_oid::kMacaddr8,    type_oid::kText,   type_oid::kVarchar, type_oid::kBpchar,
      type_oid::kBytea,       type_oid::kBit,    type_oid::kVarbit,  type_oid::kInet,
      type_oid::kCidr,        type_oid::kUuid};
  if (std::ranges::find(kTypes, type) != std::end(kTypes)) return true;
  const catalog::UserType* user = snapshot.FindUserType(type);
  return user != nullptr && user->oid == type &&
         user->type_kind == catalog::UserType::TypeKind::kEnum;
}

std::string OperatorName(const ast::ExclusionElement& element) {
  return element.op.empty() ? "" : element.op.back();
}

// Whether the type has the operator between two of its values.
bool HasOperator(std::string_view name, Oid type, const TypeLookup& lookup) {
  return std::ranges::any_of(expr::OperatorsNamed(name), [&](const expr::Operator* op) {
    return expr::IsBinaryCoercible(type, op->left, &lookup) &&
           expr::IsBinaryCoercible(type, op->right, &lookup);
  });
}

Status CheckMethod(const catalog::IndexMethod& method, size_t column_count) {
  const auto refuse = [&method](std::string_view what) -> Status {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("access method \"{}\" does not support {}", method.name, what);
  };
  if (method.exclusion == Exclusion::kNone) return refuse("exclusion constraints");
  if (!method.has_many_columns && column_count > 1) return refuse("multicolumn indexes");
  return Status::Ok();
}

Status CheckOperator(const std::string& name, Oid type, const catalog::IndexMethod& method,
                     const TypeLookup& lookup) {
  const std::string shown = FormatType({type}, &lookup);
  if (!HasOperator(name, type, lookup)) {
    return Error(ErrorCode::kUndefinedFunction, ErrorReason::kUnknownOperator)
        .Message("operator does not exist: {} {} {}", shown, name, shown)
        .Hint(
            "No operator matches the given name and argument types. You might need to add explicit "
            "type casts.");
  }
  if (name == "=") return Status::Ok();
  if (method.exclusion != Exclusion::kAny) {
    return Error(ErrorCode::kWrongObjectType)
        .Message("operator {}({},{}) is not a member of operator family \"{}_ops\"", name, shown,
                 shown, FindType(type) == nullptr ? "enum" : FindType(type)->name)
        .Detail(
            "The exclusion operator must be related to the index operator class for the "
            "constraint.");
  }
  if (name == "<>" || (name == "&&" && IsRangeType(type))) return Status::Ok();
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("exclusion constraints with operator {} on type {} are not supported", name, shown)
      .Hint("They take =, <>, and && of ranges.");
}

}  // namespace

bool HasOwnGistClass(Oid type) {
  return HoldsRanges(type) || type == type_oid::kLtree || type == FindType(type_oid::kLtree)->array;
}

bool IsDefaultPathClass(std::string_view opclass) {
  return opclass == "ltree_ops" || opclass == "gist_ltree_ops" || opclass == "gist__ltree_ops";
}

Status CheckGistKey(SessionCatalog& catalog, SqlType type) {
  const Oid base = sql::plan::WithoutDomains(type, catalog.Lookup()).oid;
  if (HasOwnGistClass(base)) return Status::Ok();
  const catalog::Snapshot& snapshot = *catalog.Current();
  if (snapshot.FindExtension("btree_gist") != nullptr && IsOrdinaryGistType(snapshot, base)) {
    return Status::Ok();
  }
  // PostgreSQL finds these by where they lie. Entries in order cannot do that.
  if (base == type_oid::kPoint || base == type_oid::kBox || base == type_oid::kPolygon ||
      base == type_oid::kCircle) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message(
            "access method \"gist\" does not support type {} in an exclusion constraint or beside "
            "ltree",
            FormatType(type, &catalog.Lookup()));
  }
  return Error(ErrorCode::kUndefinedObject)
      .Message("data type {} has no default operator class for access method \"gist\"",
               FormatType(type, &catalog.Lookup()))
      .Hint(
          "You must specify an operator class for the index or define a default operator class for "
          "the data type.");
}

Status TableBuilder::AddExclusion(const ast::Constraint& definition) {
  HELIOS_TRY(RequireCreate(catalog_, table_->schema));
  HELIOS_TRY(const catalog::IndexMethod* method,
             FindMethodByName(catalog_, definition.access_method));
  HELIOS_TRY(CheckMethod(*method, definition.exclusions.size()));
  IndexSpec spec;
  spec.name = definition.name;
  spec.excludes = true;
  spec.method = definition.access_method;
  spec.included = definition.including;
  spec.predicate = definition.where.get();
  for (const ast::Option& option : definition.options) spec.options[option.name] = option.text;
  for (const ast::ExclusionElement& element : definition.exclusions) {
    spec.elements.push_back(&element.element);
  }
  HELIOS_TRY(std::shared_ptr<catalog::Index> index, AddIndex(spec));
  // Those that are compared with = come first, whatever the order in which they are written.
  std::vector<std::pair<catalog::IndexKey, std::string>> parts;
  for (size_t i = 0; i < index->keys.size(); ++i) {
    const std::string name = OperatorName(definition.exclusions[i]);
    const Oid type = sql::plan::WithoutDomains(index->keys[i].type, catalog_.Lookup()).oid;
    HELIOS_TRY(CheckOperator(name, type, *method, catalog_.Lookup()));
    parts.emplace_back(std::move(index->keys[i]), name);
  }
  const auto others =
      std::ranges::stable_partition(parts, [](const auto& part) { return part.second == "="; });
  if (others.size() > 1) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("exclusion constraints with more than one operator besides = are not supported");
  }
  catalog::Constraint constraint;
  constraint.kind = catalog::ConstraintKind::kExclusion;
  HELIOS_TRY(constraint.oid, catalog_.NewOid());
  constraint.name = index->name;
  index->keys.clear();
  for (auto& [key, name] : parts) {
    constraint.columns.push_back(key.column);
    constraint.operators.push_back(std::move(name));
    index->keys.push_back(std::move(key));
  }
  HELIOS_TRY(CheckExclusionInPartitions(*table_, constraint));
  const std::vector<std::string> names = ConstraintNames();
  if (std::ranges::find(names, constraint.name) != names.end()) {
    return Error(ErrorCode::kDuplicateObject)
        .Message("constraint \"{}\" for relation \"{}\" already exists", constraint.name,
                 table_->name);
  }
  constraint.index = index->oid;
  constraint.deferrable = definition.deferrable;
  constraint.initially_deferred = definition.initially_deferred;
  index->constraint = constraint.oid;
  added_constraints_.push_back(constraint.oid);
  table_->constraints.push_back(std::move(constraint));
  editor_.Put(std::move(index));
  return Status::Ok();
}

Status TableBuilder::AddTemporalKey(const ast::Constraint& definition) {
  const bool is_primary = definition.constraint == ast::ConstraintKind::kPrimaryKey;
  if (definition.columns.size() < 2)
    return Error(ErrorCode::kSyntaxError)
        .Message("constraint using WITHOUT OVERLAPS needs at least two columns");
  if (is_primary && table_->PrimaryKey() != nullptr)
    return Error(ErrorCode::kInvalidTableDefinition)
        .Message("multiple primary keys for table \"{}\" are not allowed", table_->name);
  if (definition.nulls_not_distinct)
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("NULLS NOT DISTINCT is not supported with WITHOUT OVERLAPS");
  ast::Constraint exclusion = ast::Clone(definition);
  exclusion.access_method = "gist";
  std::string about;
  for (const std::string& name : definition.columns) {
    HELIOS_TRY(const int16_t number, ColumnNumber(name, "named in key"));
    catalog::Column& column = table_->columns[number - 1];
    column.not_null |= is_primary;
    const bool is_period = &name == &definition.columns.back();
    if (is_period && !HoldsRanges(BaseTypeOf(catalog_, column.type.oid)))
      return Error(ErrorCode::kDatatypeMismatch)
          .Message("column \"{}\" in WITHOUT OVERLAPS is not a range or multirange type", name);
    ast::ExclusionElement& part = exclusion.exclusions.emplace_back();
    part.element.column = name;
    part.op = {is_period ? "&&" : "="};
    if (!is_primary) about += (about.empty() ? "" : "_") + name;
  }
  if (exclusion.name.empty())
    exclusion.name = ChooseName(editor_.current(), table_->schema, table_->name, about,
                                is_primary ? "pkey" : "key");
  HELIOS_TRY(AddExclusion(exclusion));
  table_->constraints.back().temporal_key =
      is_primary ? catalog::ConstraintKind::kPrimary : catalog::ConstraintKind::kUnique;
  return Status::Ok();
}

}  // namespace helios::compute

#include "query/ddl/tables/table_builder.h"

#include <algorithm>

#include "common/base/ascii.h"
#include "common/base/error_reasons.h"
#include "common/catalog/field_options.h"
#include "common/catalog/inheritance.h"
#include "common/catalog/names.h"
#include "common/catalog/vector_opclasses.h"
#include "common/expr/function_registry.h"
#include "common/types/codec/key_codec.h"
#include "common/types/io.h"
#include "common/types/text.h"
#include "query/ddl/databases/tablespaces.h"
#include "query/ddl/foreign_data/foreign_tables.h"
#include "query/ddl/indexes/index_build.h"
#include "query/ddl/partitions/partition_bounds.h"
#include "query/ddl/tables/exclusion.h"
#include "query/ddl/tables/own_columns.h"
#include "query/ddl/tables/relations.h"
#include "query/ddl/tables/table_options.h"
#include "query/ddl/types/collations.h"
#include "query/ddl/types/stored_composites.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/schema_creation.h"
#include "query/session/access/schema_usage.h"
#include "query/session/session_catalog.h"
#include "query/sql/ast/util.h"
#include "query/sql/definition/load.h"
#include "query/sql/deparse/deparse.h"
#include "query/sql/inverted_index.h"
#include "query/sql/plan/walk.h"
#include "query/sql/stored/collation_keys.h"

namespace helios::compute {

namespace ast = sql::ast;

namespace {

// PostgreSQL's limit, kept so that the same schemas are accepted.
constexpr size_t kColumnCountMax = 1600;

// serial, bigserial, smallserial: an integer column with a sequence of its own.
Oid SerialType(const ast::TypeName& type) {
  if (type.names.size() != 1 || !type.array_bounds.empty()) return kInvalidOid;
  const std::string& name = type.names[0];
  if (name == "serial" || name == "serial4") return type_oid::kInt4;
  if (name == "bigserial" || name == "serial8") return type_oid::kInt8;
  if (name == "smallserial" || name == "serial2") return type_oid::kInt2;
  return kInvalidOid;
}

}  // namespace

TableBuilder::TableBuilder(SessionCatalog& catalog, DdlEditor& editor,
                           std::shared_ptr<catalog::Table> table)
    : catalog_(catalog), editor_(editor), table_(std::move(table)) {}

bool TableBuilder::IsNew() const { return editor_.current().FindTable(table_->oid) == nullptr; }

std::vector<sql::TableColumn> TableBuilder::ExpressionColumns() const {
  return sql::LiveColumnsOf(*table_);
}

Result<int16_t> TableBuilder::ColumnNumber(const std::string& name, std::string_view what) const {
  const catalog::Column* column = FindWrittenColumn(catalog_, *table_, name);
  if (column != nullptr) return column->number;
  if (what.empty()) {
    return Error(ErrorCode::kUndefinedColumn, ErrorReason::kUnknownColumnOfTable)
        .Message("column \"{}\" of relation \"{}\" does not exist", name, table_->name);
  }
  return Error(ErrorCode::kUndefinedColumn, ErrorReason::kUnknownColumn)
      .Message("column \"{}\" {} does not exist", name, what);
}

Status TableBuilder::AddColumn(const ast::ColumnDefinition& definition) {
  if (IsSystemColumnName(definition.name)) {
    return Error(ErrorCode::kDuplicateColumn)
        .Message("column name \"{}\" conflicts with a system column name", definition.name);
  }
  if (IsDefined(definition.name)) {
    if (!IsNew()) {
      return Error(ErrorCode::kDuplicateColumn, ErrorReason::kDuplicateColumn)
          .Message("column \"{}\" of relation \"{}\" already exists", definition.name,
                   table_->name);
    }
    return Error(ErrorCode::kDuplicateColumn, ErrorReason::kColumnListedTwice)
        .Message("column \"{}\" specified more than once", definition.name);
  }
  catalog::Column column;
  column.number = static_cast<int16_t>(table_->columns.size() + 1);
  column.name = definition.name;
  column.declared_type = definition.declared_type;
  const Oid serial = SerialType(*definition.type);
  if (serial != kInvalidOid) {
    column.type = {serial};
    column.not_null = true;
  } else {
    sql::PlannerContext context = catalog_.MakePlannerContext();
    HELIOS_TRY(column.type, sql::ResolveTypeName(*definition.type, context));
    const TypeInfo* info = FindType(column.type.oid);
    if (info != nullptr && (info->is_pseudo || column.type.oid == type_oid::kUnknown)) {
      return Error(ErrorCode::kInvalidTableDefinition)
          .Message("column \"{}\" has pseudo-type {}", column.name, info->sql_name);
    }
    HELIOS_TRY(RequireTypeUsage(catalog_, column.type.oid));
    HELIOS_TRY(CheckMember(editor_.current(), catalog::RowTypeOf(table_->oid), table_->name,
                           column.type.oid));
  }
  if (!definition.collation.empty()) {
    HELIOS_TRY(column.collation,
               ResolveCollation(catalog_, CollationOfNewColumn(definition, *table_), column.type));
    ApplyBinaryCharset(&column.type, &column.collation);
  }
  if (!definition.storage.empty()) HELIOS_TRY(SetStorage(definition.storage, &column));
  HELIOS_TRY(const size_t index, PlaceColumn(std::move(column)));
  if (serial != kInvalidOid) {
    if (redefined_.contains(index)) {
      HELIOS_TRY(ReplaceDefault(index, ast::ConstraintKind::kDefault));
    }
    HELIOS_TRY(AddSequence(index, {}, /*identity=*/false));
  }
  if (!definition.foreign_options.empty()) {
    HELIOS_TRY(ChangeOptionsOfForeign(catalog_, definition.name, definition.foreign_options,
                                      table_.get()));
  }
  for (const ast::Constraint& constraint : definition.constraints) {
    HELIOS_TRY(ApplyToColumn(constraint, index));
  }
  return Status::Ok();
}

Status TableBuilder::SetStorage(const std::string& written, catalog::Column* column) {
  static constexpr std::pair<std::string_view, char> kStorages[] = {
      {"plain", 'p'}, {"external", 'e'}, {"extended", 'x'}, {"main", 'm'}};
  const std::string word = AsciiLower(written);
  column->storage = 0;
  if (word == "default") return Status::Ok();
  const auto storage = std::find_if(std::begin(kStorages), std::end(kStorages),
                                    [&](const auto& known) { return known.first == word; });
  if (storage == std::end(kStorages)) {
    return Error(ErrorCode::kInvalidParameterValue).Message("invalid storage type \"{}\"", written);
  }

  const bool may_be_large =
      PhysicalTypeOf(column->type.oid, &catalog_.Lookup()) == PhysicalType::kVarlen;
  if (!may_be_large && storage->second != 'p') {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("column data type {} can only have storage PLAIN",
                 FormatType(column->type, &catalog_.Lookup()));
  }
  column->storage = storage->second;
  return Status::Ok();
}

Status TableBuilder::CheckColumnCount() const {
  if (table_->columns.size() < kColumnCountMax) return Status::Ok();
  return Error(ErrorCode::kTooManyColumns)
      .Message("tables can have at most {} columns", kColumnCountMax);
}

Status TableBuilder::ApplyColumnConstraint(const ast::Constraint& constraint, size_t index) {
  catalog::Column& column = table_->columns[index];
  const auto conflicting = [&]() -> Status {
    return Error(ErrorCode::kSyntaxError)
        .Message("conflicting NULL/NOT NULL declarations for column \"{}\" of table \"{}\"",
                 column.name, table_->name);
  };
  switch (constraint.constraint) {
    case ast::ConstraintKind::kNull:
      if (column.not_null) return conflicting();
      declared_null_.insert(index);
      return Status::Ok();
    case ast::ConstraintKind::kNotNull:
      if (declared_null_.count(index) > 0) return conflicting();
      column.not_null = true;
      if (!constraint.name.empty()) column.not_null_name = constraint.name;
      return Status::Ok();
    case ast::ConstraintKind::kDefault:
      if (!column.default_sql.empty()) {
        return Error(ErrorCode::kSyntaxError)
            .Message("multiple default values specified for column \"{}\" of table \"{}\"",
                     column.name, table_->name);
      }
      return SetDefault(index, *constraint.expr);
    case ast::ConstraintKind::kIdentity:
      // Oracle's keys are numerics, and its foreign keys could not refer to a bigint.
      if (!IsIntegerType(column.type.oid) && column.type.oid != type_oid::kNumeric) {
        return Error(ErrorCode::kInvalidParameterValue, ErrorReason::kWrongIdentityType)
            .Message("identity column type must be smallint, integer, or bigint");
      }
      if (!column.default_sql.empty()) {
        return Error(ErrorCode::kSyntaxError)
            .Message("both default and identity specified for column \"{}\" of table \"{}\"",
                     column.name, table_->name);
      }
      if (declared_null_.count(index) > 0) return conflicting();
      column.identity =
          constraint.identity_always ? catalog::Identity::kAlways : catalog::Identity::kByDefault;
      column.not_null = true;
      return AddSequence(index, constraint.options, /*identity=*/true);
    case ast::ConstraintKind::kGenerated:
      column.generated = true;
      column.is_virtual = constraint.is_virtual;
      generated_.emplace_back(index, constraint.expr.get());
      return Status::Ok();
    case ast::ConstraintKind::kPrimaryKey:
    case ast::ConstraintKind::kUnique:
    case ast::ConstraintKind::kCheck:
    case ast::ConstraintKind::kForeignKey:
    case ast::ConstraintKind::kExclusion:
      waiting_.push_back({&constraint, column.name});
      return Status::Ok();
  }
  return Status::Ok();
}

Status TableBuilder::SetDefault(size_t index, const ast::Expr& expr) {
  catalog::Column& column = table_->columns[index];
  sql::PlannerContext context = catalog_.MakePlannerContext();
  HELIOS_TRY(sql::BoundTableExpression bound,
             sql::BindTableExpression(expr, table_->name, {}, sql::ExpressionPurpose::kDefault,
                                      column.type, column.name, context));
  // DEFAULT NULL is no default, but PostgreSQL keeps it for domains and types with a length.
  const bool is_null =
      bound.sql.text == "NULL" || (bound.expr->kind == expr::ExprKind::kConstant &&
                                   expr::As<expr::ConstantExpr>(*bound.expr).value.is_null());
  const Oid base = BaseTypeOf(catalog_, column.type.oid);
  if (!is_null) {
    column.default_sql = std::move(bound.sql);
  } else if (column.type.typmod >= 0 || base != column.type.oid) {
    // "character" alone would have the length 1.
    column.default_sql.text =
        "NULL::" +
        (base == type_oid::kBpchar ? "bpchar" : FormatType({base, -1}, &catalog_.Lookup()));
  }
  return Status::Ok();
}

Status TableBuilder::AddSequence(size_t index, const std::vector<ast::Option>& options,
                                 bool identity) {
  HELIOS_TRY(RequireCreate(catalog_, table_->schema));
  catalog::Column& column = table_->columns[index];
  auto sequence = std::make_shared<catalog::Sequence>();
  HELIOS_TRY(sequence->oid, catalog_.NewOid());
  sequence->storage_id = sequence->oid;
  sequence->schema = table_->schema;
  sequence->owner = table_->owner;
  ApplyDefaultPrivileges(catalog_, sequence.get());
  sequence->name = ChooseName(editor_.current(), table_->schema, table_->name, column.name, "seq");
  for (const ast::Option& option : options) {
    if (option.name == "sequence_name" && !option.list.empty()) sequence->name = option.list.back();
  }
  const Oid type = IsIntegerType(column.type.oid) ? column.type.oid : Oid{type_oid::kInt8};
  sequence->type = type;
  if (sequence->type == type_oid::kInt4) sequence->maximum = INT32_MAX;
  if (sequence->type == type_oid::kInt2) sequence->maximum = INT16_MAX;
  std::optional<int64_t> restart;
  HELIOS_TRY(ApplySequenceOptions(catalog_, options, sequence.get(), true, &restart));
  sequence->type = type;
  sequence->owned_by_table = table_->oid;
  sequence->owned_by_column = column.number;
  sequence->identity = identity;
  column.sequence = sequence->oid;
  if (!identity) {
    const catalog::Schema* schema = editor_.current().FindSchema(table_->schema);
    std::string name = QuoteIdentifier(sequence->name);
    if (schema != nullptr) name = QuoteIdentifier(schema->name) + "." + name;
    column.default_sql.text = "nextval(" + sql::QuoteLiteral(name) + "::regclass)";
  }
  catalog_.state().SendNotice(
      Notice::Severity::kDebug, "00000",
      fmt::format("{} TABLE will create implicit sequence \"{}\" for serial column "
                  "\"{}.{}\"",
                  IsNew() ? "CREATE" : "ALTER", sequence->name, table_->name, column.name));
  editor_.Put(std::move(sequence));
  return Status::Ok();
}

Status TableBuilder::AddConstraint(const ast::Constraint& constraint, const std::string& column) {
  waiting_.push_back({&constraint, column});
  return Status::Ok();
}

Status TableBuilder::FinishGenerated() {
  for (const auto& [index, expr] : generated_) {
    catalog::Column& column = table_->columns[index];
    if (!column.default_sql.empty()) {
      return Error(ErrorCode::kSyntaxError)
          .Message(
              "both default and generation expression specified for column \"{}\" of table "
              "\"{}\"",
              column.name, table_->name);
    }
    HELIOS_TRY(SetGenerated(index, *expr));
  }
  generated_.clear();
  return Status::Ok();
}

Status TableBuilder::SetGenerated(size_t index, const ast::Expr& expr) {
  catalog::Column& column = table_->columns[index];
  sql::PlannerContext context = catalog_.MakePlannerContext();
  context.rules = &catalog_.state().rules();
  HELIOS_TRY(
      sql::BoundTableExpression bound,
      sql::BindTableExpression(*WithoutSchema(expr, editor_.current(), *table_), table_->name,
                               ExpressionColumns(), sql::ExpressionPurpose::kGenerated, column.type,
                               column.name, context));
  column.default_sql = std::move(bound.sql);
  return Status::Ok();
}

Status TableBuilder::FinishConstraints() {
  HELIOS_TRY(FinishGenerated());
  // Keys first: a foreign key of the table to itself needs them.
  const std::vector<Waiting> waiting = WithoutRepeatedKeys(std::exchange(waiting_, {}));
  for (const bool keys : {true, false}) {
    for (const Waiting& item : waiting) {
      const ast::ConstraintKind kind = item.constraint->constraint;
      const bool is_key =
          kind == ast::ConstraintKind::kPrimaryKey || kind == ast::ConstraintKind::kUnique;
      if (is_key != keys) continue;
      HELIOS_TRY(CheckForeignConstraint(*table_, *item.constraint));
      HELIOS_TRY(CheckNewIndexTablespace(catalog_, item.constraint->tablespace, *table_));
      if (is_key)
        HELIOS_TRY(item.constraint->without_overlaps ? AddTemporalKey(*item.constraint)
                                                     : AddKey(item));
      if (kind == ast::ConstraintKind::kNotNull && !item.constraint->columns.empty()) {
        HELIOS_TRY(const int16_t number, ColumnNumber(item.constraint->columns.front(), ""));
        HELIOS_TRY(ApplyColumnConstraint(*item.constraint, number - 1));
      }
      if (kind == ast::ConstraintKind::kCheck) HELIOS_TRY(AddCheck(*item.constraint));
      if (kind == ast::ConstraintKind::kForeignKey) {
        HELIOS_TRY(AddForeignKey(*item.constraint, item.column));
      }
      if (kind == ast::ConstraintKind::kExclusion) HELIOS_TRY(AddExclusion(*item.constraint));
    }
  }
  return Status::Ok();
}

std::vector<std::string> TableBuilder::ConstraintNames() const {
  std::vector<std::string> names;
  for (const catalog::Constraint& constraint : table_->constraints) {
    names.push_back(constraint.name);
  }
  return names;
}

Status TableBuilder::AddCheck(const ast::Constraint& definition) {
  sql::PlannerContext context = catalog_.MakePlannerContext();
  context.rules = &catalog_.state().rules();
  HELIOS_TRY(
      sql::BoundTableExpression bound,
      sql::BindTableExpression(*WithoutSchema(*definition.expr, editor_.current(), *table_),
                               table_->name, ExpressionColumns(), sql::ExpressionPurpose::kCheck,
                               {type_oid::kBool}, "", context));
  catalog::Constraint check;
  check.kind = catalog::ConstraintKind::kCheck;
  HELIOS_TRY(check.oid, catalog_.NewOid());
  const std::vector<std::string> names = ConstraintNames();
  std::vector<int16_t> live;
  for (const catalog::Column& existing : table_->columns) {
    if (!existing.dropped) live.push_back(existing.number);
  }
  for (const uint32_t position : bound.columns) {
    const int16_t number = live[position];
    if (sql::NamesRowColumn(bound.sql, table_->FindColumn(number)->name))
      check.columns.push_back(number);
  }
  check.name = definition.name;
  check.check_sql = std::move(bound.sql);
  check.enforced = !definition.not_enforced;
  check.validated = check.enforced && !definition.not_valid;
  check.no_inherit = definition.no_inherit;
  HELIOS_TRY(const bool is_known, MergeCheck(check));
  if (is_known) return Status::Ok();
  const bool is_new = IsNew();
  if (check.name.empty()) {
    // Named after a column when it is about that alone, wherever it is written.
    const std::string about = check.columns.size() == 1 && bound.columns.size() == 1
                                  ? table_->FindColumn(check.columns[0])->name
                                  : "";
    check.name = ChooseConstraintName(editor_.current(), *table_, about, "check");
  } else if (std::find(names.begin(), names.end(), check.name) != names.end()) {
    return Error(ErrorCode::kDuplicateObject)
        .Message("{}constraint \"{}\"{} already exists", is_new ? "check " : "", check.name,
                 is_new ? "" : fmt::format(" for relation \"{}\"", table_->name));
  }
  added_constraints_.push_back(check.oid);
  table_->constraints.push_back(std::move(check));
  return Status::Ok();
}

Status TableBuilder::Finish() {
  if (Status shared = CheckMayShareConstraints(*table_);
      !shared.ok() &&
      (table_->table_kind != catalog::TableKind::kTable || table_->partition_of != kInvalidOid ||
       !table_->inherits.empty() || !catalog::ChildrenOf(editor_.current(), *table_).empty())) {
    return shared;
  }
  editor_.Put(table_);
  return Status::Ok();
}

}  // namespace helios::compute

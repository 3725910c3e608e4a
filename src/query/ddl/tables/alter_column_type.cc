// ALTER TABLE ... ALTER COLUMN ... TYPE.

#include "common/base/error_reasons.h"
#include "common/catalog/cast.h"
#include "common/expr/function_registry.h"
#include "common/types/io.h"
#include "common/types/numeric/numeric.h"
#include "common/types/text.h"
#include "query/ddl/indexes/index_build.h"
#include "query/ddl/privileges/policies.h"
#include "query/ddl/sharding/shards.h"
#include "query/ddl/tables/alter_table.h"
#include "query/ddl/tables/own_columns.h"
#include "query/ddl/tables/rewrite_reason.h"
#include "query/ddl/tables/table_options.h"
#include "query/ddl/types/collations.h"
#include "query/ddl/types/stored_composites.h"
#include "query/session/access/schema_usage.h"
#include "query/session/queries/query_runner.h"
#include "query/session/schema_events.h"
#include "query/sql/ast/util.h"
#include "query/sql/definition/load.h"
#include "query/sql/stored/collation_keys.h"

namespace helios::compute {

namespace ast = sql::ast;

// What an expression over the rows that are there may name.
std::vector<sql::TableColumn> TableAlteration::OldColumns() const {
  return sql::LiveColumnsOf(before_);
}

namespace {

// Whether an assignment makes a value of the one type one of the other.
bool IsAssignable(SessionCatalog& catalog, Oid from, Oid to) {
  from = BaseTypeOf(catalog, from);
  to = BaseTypeOf(catalog, to);
  if (from == to || IsStringType(to)) return true;
  const expr::Cast* cast = expr::FindCast(from, to);
  if (cast != nullptr) return cast->context != expr::CastContext::kExplicit;
  const Oid from_element = ElementTypeOf(from, &catalog.Lookup());
  const Oid to_element = ElementTypeOf(to, &catalog.Lookup());
  if (from_element != kInvalidOid && to_element != kInvalidOid) {
    return IsAssignable(catalog, from_element, to_element);
  }
  const catalog::Cast* made = catalog::FindCast(*catalog.Current(), from, to);
  return made != nullptr && made->context != 'e';
}

// A string without a cast is a value of the column that it is the default of.
bool IsPlainString(const ast::Expr& expr) {
  const auto* constant = ast::TryAs<ast::Constant>(&expr);
  return constant != nullptr && constant->constant_kind == ast::ConstantKind::kString;
}

}  // namespace

// The new value of a column as SQL over its old row.
Result<std::string> TableAlteration::ConversionTo(const SqlType& type,
                                                  const catalog::Column& column,
                                                  const ast::AlterCommand& command) const {
  const std::string name = FormatType(type, &runner_.catalog().Lookup());
  if (command.expr != nullptr) {
    const ast::ExprPtr value = ast::Clone(*command.expr);
    if (command.passes_type) {
      for (const int32_t part : {static_cast<int32_t>(type.oid), type.typmod}) {
        auto number = std::make_unique<ast::Constant>();
        number->constant_kind = ast::ConstantKind::kInteger;
        number->int_value = part;
        ast::As<ast::FunctionCall>(*value).args.push_back(std::move(number));
      }
    }
    sql::PlannerContext context = runner_.catalog().MakePlannerContext();
    context.rules = &runner_.catalog().state().rules();
    HELIOS_TRY(const sql::BoundTableExpression bound,
               sql::BindTableExpression(
                   *WithoutSchema(*value, editor_.current(), *table_), table_->name, OldColumns(),
                   sql::ExpressionPurpose::kAlterUsing, type, column.name, context));
    return bound.sql.text;
  }
  // Without USING the change must be one that an assignment would make.
  if (!IsAssignable(runner_.catalog(), column.type.oid, type.oid)) {
    return Error(ErrorCode::kDatatypeMismatch)
        .Message("column \"{}\" cannot be cast automatically to type {}", column.name, name)
        .Hint("You might need to specify \"USING {}::{}\".", QuoteIdentifier(column.name), name);
  }
  return QuoteIdentifier(column.name);
}

// The sequence of an identity column counts as far as its column's type goes.
Status TableAlteration::ChangeIdentityType(const catalog::Column& column, const SqlType& type) {
  if (type.oid == type_oid::kNumeric && column.type.oid == type.oid) return Status::Ok();
  if (!IsIntegerType(type.oid)) {
    return Error(ErrorCode::kInvalidParameterValue, ErrorReason::kWrongIdentityType)
        .Message("identity column type must be smallint, integer, or bigint");
  }
  auto sequence = editor_.Copy<catalog::Sequence>(column.sequence);
  ast::Option as;
  as.name = "as";
  as.text = FormatType(type, nullptr);
  std::optional<int64_t> restart;
  HELIOS_TRY(ApplySequenceOptions(runner_.catalog(), {as}, sequence.get(), false, &restart));
  editor_.Put(std::move(sequence));
  return Status::Ok();
}

// What would show or compute something else after the change, and is not bound anew by it.
Status TableAlteration::CheckReadersOf(const catalog::Column& column) const {
  if (const catalog::Column* generated = GeneratedFrom(column)) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("cannot alter type of a column used by a generated column")
        .Detail("Column \"{}\" is used by generated column \"{}\".", column.name, generated->name);
  }
  const std::vector<const catalog::Object*> readers = ReadersOf(column);
  if (!readers.empty() && readers[0]->kind() == catalog::ObjectKind::kPublishedTable) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("cannot alter type of a column used by a publication WHERE clause")
        .Detail("{} depends on column \"{}\"", DescribeObject(runner_.catalog(), *readers[0]),
                column.name);
  }
  if (!readers.empty()) {
    const bool is_view = readers[0]->kind() == catalog::ObjectKind::kTable;
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("cannot alter type of a column used by a {}",
                 is_view ? "view or rule" : "function or procedure")
        .Detail("{}{} depends on column \"{}\"", is_view ? "rule _RETURN on " : "",
                DescribeObject(runner_.catalog(), *readers[0]), column.name);
  }
  const std::vector<PolicyUse> policies =
      PoliciesReading(runner_.catalog(), before_, column.number);
  if (policies.empty()) return Status::Ok();
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("cannot alter type of a column used in a policy definition")
      .Detail("{} depends on column \"{}\"", policies[0].description, column.name);
}

// The default, or the expression of a generated column, has to give values of the new type.
Status TableAlteration::ConvertDefault(const SqlType& type, catalog::Column* column) {
  if (column->default_sql.empty()) return Status::Ok();
  HELIOS_TRY(ast::ExprPtr parsed,
             sql::LoadExpression(column->default_sql, runner_.catalog().Current(), table_.get()));
  sql::PlannerContext context = runner_.catalog().MakePlannerContext();
  context.variables = &sql::NamesOfStoredText();
  Result<sql::BoundTableExpression> bound = sql::BindTableExpression(
      *parsed, table_->name, column->generated ? OldColumns() : std::vector<sql::TableColumn>(),
      column->generated ? sql::ExpressionPurpose::kGenerated : sql::ExpressionPurpose::kDefault,
      type, column->name, context);
  if (!bound.ok() ||
      (IsPlainString(*parsed) && !IsAssignable(runner_.catalog(), column->type.oid, type.oid))) {
    return Error(ErrorCode::kDatatypeMismatch)
        .Message("default for column \"{}\" cannot be cast automatically to type {}", column->name,
                 FormatType(type, &runner_.catalog().Lookup()));
  }
  if (column->sequence == kInvalidOid) column->default_sql = bound->sql;
  return Status::Ok();
}

// Gives the keys of indexes the column's new type.
Status TableAlteration::ChangeKeyTypes(const catalog::Column& column) {
  sql::PlannerContext context = runner_.catalog().MakePlannerContext();
  for (const Oid oid : table_->indexes) {
    const catalog::Index* index = editor_.current().FindIndex(oid);
    if (index == nullptr) continue;
    auto copy = std::make_shared<catalog::Index>(*index);
    for (catalog::IndexKey& key : copy->keys) {
      if (key.column == column.number) key.type = column.type;
    }
    if (copy->storage_id == 0 &&
        NondeterministicCollationOf(editor_.current(), *table_, *copy) != nullptr) {
      if (KeepsShards(runner_.catalog(), *table_)) {
        return Error(ErrorCode::kFeatureNotSupported)
            .Message("nondeterministic collations are not supported for shard keys");
      }
      // The rows cannot lie in the order of this primary key any longer.
      copy->storage_id = copy->oid;
      table_->primary_key.clear();
    }
    HELIOS_TRY(CheckIndexKind(*copy, runner_.catalog()));
    HELIOS_TRY(CheckIndexCollations(editor_.current(), *table_, *copy));
    sql::NoteOrderVersions(*table_, context, copy.get());
    editor_.Put(std::move(copy));
  }
  return Status::Ok();
}

namespace {

// Digits behind the point that the type does not round away.
int32_t KeptScale(const SqlType& type) {
  if (type.oid == type_oid::kNumeric && type.typmod >= 0) return NumericTypmodScale(type.typmod);
  return IsIntegerType(type.oid) ? 0 : INT32_MAX;
}

}  // namespace

Status TableAlteration::AlterType(const ast::AlterCommand& command) {
  HELIOS_TRY(catalog::Column * column, Column(command.name));
  sql::PlannerContext context = runner_.catalog().MakePlannerContext();
  SqlType type = column->type;
  if (command.column->type != nullptr) {
    HELIOS_TRY(type, sql::ResolveTypeName(*command.column->type, context));
    column->declared_type = command.column->declared_type;
  }
  HELIOS_TRY(RequireTypeUsage(runner_.catalog(), type.oid));
  HELIOS_TRY(
      CheckMember(editor_.current(), catalog::RowTypeOf(table_->oid), table_->name, type.oid));
  // Without COLLATE it is that of the type again.
  Oid collation = kInvalidOid;
  if (!command.column->collation.empty()) {
    HELIOS_TRY(collation, ResolveCollation(runner_.catalog(),
                                           CollationOfNewColumn(*command.column, *table_), type));
    ApplyBinaryCharset(&type, &collation);
  }
  if (column->generated && command.expr != nullptr) {
    return Error(ErrorCode::kInvalidColumnDefinition)
        .Message("cannot specify USING when altering type of generated column")
        .Detail("Column \"{}\" is a generated column.", column->name);
  }
  if (command.keeps_scale && KeptScale(type) < KeptScale(column->type)) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("cannot change the scale of column \"{}\": its values would be rounded",
                 column->name);
  }
  HELIOS_TRY(CheckReadersOf(*column));
  // A generated value is computed anew.
  std::string value = "NULL";
  if (!column->generated) {
    HELIOS_TRY(value, ConversionTo(type, *column, command));
  }
  if (column->identity != catalog::Identity::kNone) HELIOS_TRY(ChangeIdentityType(*column, type));
  HELIOS_TRY(ConvertDefault(type, column));
  if (ChangesValues(runner_.catalog(), *column, type, command)) rewrite_reason_ |= kRewriteForType;
  column->type = type;
  const catalog::Column before = *column;
  column->collation = collation;
  column->storage = 0;
  column->statistics.reset();
  column->missing_text.reset();
  HELIOS_TRY(ChangeKeyTypes(*column));
  if (before.collation != collation || column->type.oid >= kFirstUserOid) {
    HELIOS_TRY(CheckChangedCollation(editor_.current(), *table_, before));
    HELIOS_TRY(CheckChangedCollation(editor_.current(), *table_, *column));
  }
  new_values_[column->number] = std::move(value);
  rewrite_ = true;
  return Status::Ok();
}

}  // namespace helios::compute

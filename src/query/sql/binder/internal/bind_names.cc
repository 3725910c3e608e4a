// What names mean: columns, relations, tables.
#include <algorithm>

#include "common/base/error_reasons.h"
#include "common/catalog/collation.h"
#include "common/expr/internal_functions.h"
#include "common/expr/partition_functions.h"
#include "common/types/codec/row_codec.h"
#include "common/types/tid.h"
#include "query/sql/binder/internal/calls.h"
#include "query/sql/binder/internal/expr_binder.h"
#include "query/sql/binder/internal/formula_calls.h"
#include "query/sql/binder/internal/name_binder.h"
#include "query/sql/binder/internal/select_alias.h"
#include "query/sql/binder/internal/stored_names.h"
#include "query/sql/binder/internal/whole_row.h"
#include "query/sql/parser/parser.h"
#include "query/sql/resolve/database_names.h"
#include "query/sql/resolve/formula_rules.h"
#include "query/sql/stored/collation_keys.h"
#include "query/sql/stored/foreign_table.h"
#include "query/sql/stored/warehouse_tables.h"

namespace helios::sql::binder {

namespace {
namespace t = type_oid;
using expr::As;
using expr::ExprKind;

size_t EditDistance(const std::string& a, const std::string& b) {
  std::vector<size_t> row(b.size() + 1);
  for (size_t j = 0; j <= b.size(); ++j) row[j] = j;
  for (size_t i = 1; i <= a.size(); ++i) {
    size_t diagonal = row[0];
    row[0] = i;
    for (size_t j = 1; j <= b.size(); ++j) {
      const size_t above = row[j];
      row[j] = std::min({row[j] + 1, row[j - 1] + 1, diagonal + (a[i - 1] == b[j - 1] ? 0 : 1)});
      diagonal = above;
    }
  }
  return row[b.size()];
}

Error AmbiguousColumn(const std::string& name, int location) {
  return Error(ErrorCode::kAmbiguousColumn, ErrorReason::kAmbiguousColumn)
      .Message("column reference \"{}\" is ambiguous", name)
      .Position(PositionOf(location));
}

Status NoSystemColumn(const std::string& name, int location) {
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("system column \"{}\" is not supported in this context", name)
      .Position(PositionOf(location));
}

// Whether texts of the variable may compare otherwise than by their bytes.
bool HasCollation(const catalog::Snapshot& snapshot, const Variable& variable) {
  if (variable.collation > catalog::kPosixCollation) return true;
  const catalog::UserType* row = snapshot.FindUserType(variable.type.oid);
  return row != nullptr &&
         std::ranges::any_of(row->fields, [&snapshot](const catalog::Column& field) {
           return HasOwnCollation(snapshot, field);
         });
}

// The whole row of a function with one column is that value, under the function's name.
bool IsScalarFunction(const ScopeRelation& relation) {
  return relation.table == kInvalidOid && !relation.is_query &&
         relation.columns.size() - relation.hidden_count == 1 &&
         relation.columns.back().name == relation.alias;
}

// So that the text of a view can name the column's relation.
void NoteColumn(const ast::ColumnRef& ref, const expr::Expr& column, const BoundColumns& columns,
                RecordedNames* notes) {
  if (column.kind != ExprKind::kColumn) return;
  const ScopeRelation* relation = columns.RelationOf(As<expr::ColumnExpr>(column).index);
  if (relation == nullptr || !relation->name_visible || relation->alias.empty()) return;
  notes->column_relations[&ref] = relation->alias;
}
}  // namespace

ExprPtr NameBinder::MakeWholeRow(const ScopeRelation& relation, int location) {
  // A table's row has the table's row type. Who asks it for a field says what the query calls the
  // column, which an alias may have renamed.
  const catalog::UserType* type =
      relation.catalog_table == nullptr
          ? nullptr
          : context_.snapshot().FindUserType(catalog::RowTypeOf(relation.catalog_table->oid));
  const size_t count = relation.columns.size() - relation.hidden_count;
  if (type != nullptr && type->fields.size() != count) type = nullptr;
  // What a view reads that binds late may have other types by now.
  for (size_t i = 0; i < count && type != nullptr && !relation.catalog_table->view_sql.empty();
       ++i) {
    if (type->fields[i].type.oid != columns_[relation.columns[i].id].type.oid) type = nullptr;
  }
  auto row = std::make_unique<expr::RowExpr>(SqlType{type == nullptr ? t::kRecord : type->oid, -1});
  row->location = location;
  for (size_t i = 0; i < count; ++i) {
    const ScopeColumn& column = relation.columns[i];
    context_.NoteRead(column.id, /*in_row=*/true);
    row->children.push_back(columns_.Make(column.id, location));
    row->field_names.push_back(column.name);
  }
  ExprPtr whole = context_.types().Typed(std::move(row));
  // No row on the far side of an outer join is NULL, not a row of NULLs.
  return GuardMissing(context_, relation, std::move(whole), location);
}

Result<ExprPtr> NameBinder::FindColumn(const std::string& name, int location) {
  const Rules& rules = context_.rules();
  for (QueryScope* level = &scope_; level != nullptr; level = level->parent) {
    uint32_t found = kNoColumn;
    const ScopeRelation* in = nullptr;
    for (const ScopeRelation* relation : level->relations) {
      if (!relation->columns_visible) continue;
      if (relation->lateral_only && !level->lateral_active) continue;
      for (const ScopeColumn& column : relation->columns) {
        if (!rules.SameName(NameKind::kColumn, name, column.name)) continue;
        if (found != kNoColumn) return AmbiguousColumn(name, location);
        found = column.id;
        in = relation;
      }
    }
    if (found == kNoColumn) continue;
    if (in->lateral_only && !in->lateral_ok) {
      return Error(ErrorCode::kInvalidColumnReference)
          .Message("invalid reference to FROM-clause entry for table \"{}\"", in->alias)
          .Detail("The combining JOIN type must be INNER or LEFT for a LATERAL reference.")
          .Position(PositionOf(location));
    }
    context_.NoteRead(found);
    return columns_.Make(found, location);
  }
  return ExprPtr();
}

Result<ScopeRelation*> NameBinder::FindRelation(const std::string& schema, const std::string& name,
                                                int location) {
  const Rules& rules = context_.rules();
  for (QueryScope* level = &scope_; level != nullptr; level = level->parent) {
    ScopeRelation* found = nullptr;
    for (ScopeRelation* relation : level->relations) {
      if (!relation->name_visible) continue;
      if (!rules.SameName(NameKind::kRelation, name, relation->alias)) continue;
      if (relation->lateral_only && !level->lateral_active) continue;
      if (!schema.empty() && !rules.SameName(NameKind::kSchema, schema, relation->schema)) continue;
      if (found != nullptr) {
        return Error(ErrorCode::kAmbiguousAlias)
            .Message("table reference \"{}\" is ambiguous", name)
            .Position(PositionOf(location));
      }
      found = relation;
    }
    if (found == nullptr) continue;
    if (found->lateral_only && !found->lateral_ok) {
      return Error(ErrorCode::kInvalidColumnReference)
          .Message("invalid reference to FROM-clause entry for table \"{}\"", name)
          .Detail("The combining JOIN type must be INNER or LEFT for a LATERAL reference.")
          .Position(PositionOf(location));
    }
    return found;
  }
  return static_cast<ScopeRelation*>(nullptr);
}

Status NameBinder::MissingRelation(const std::string& name, int location) const {
  for (const QueryScope* level = &scope_; level != nullptr; level = level->parent) {
    for (const ScopeRelation* relation : level->relations) {
      if (context_.SameName(NameKind::kRelation, name, relation->alias)) {
        return Error(ErrorCode::kUndefinedTable, ErrorReason::kTableOutOfScope)
            .Message("invalid reference to FROM-clause entry for table \"{}\"", name)
            .Hint(
                "There is an entry for table \"{}\", but it cannot be referenced from this part "
                "of the query.",
                name)
            .Position(PositionOf(location));
      }
      if (relation->catalog_table != nullptr &&
          context_.SameName(NameKind::kRelation, name, relation->catalog_table->name)) {
        return Error(ErrorCode::kUndefinedTable, ErrorReason::kTableOutOfScope)
            .Message("invalid reference to FROM-clause entry for table \"{}\"", name)
            .Hint("Perhaps you meant to reference the table alias \"{}\".", relation->alias)
            .Position(PositionOf(location));
      }
    }
  }
  return Error(ErrorCode::kUndefinedTable, ErrorReason::kTableNotInFrom)
      .Message("missing FROM-clause entry for table \"{}\"", name)
      .Position(PositionOf(location));
}

Status NameBinder::MissingColumn(const std::string& relation, const std::string& name,
                                 int location) const {
  auto error = relation.empty()
                   ? Error(ErrorCode::kUndefinedColumn, ErrorReason::kUnknownColumn)
                         .Message("column \"{}\" does not exist", name)
                         .Position(PositionOf(location))
                   : Error(ErrorCode::kUndefinedColumn, ErrorReason::kUnknownQualifiedColumn)
                         .Message("column {}.{} does not exist", relation, name)
                         .Position(PositionOf(location));
  Status status = std::move(error).ToStatus();
  // The closest name in sight, within three edits and half of the name.
  size_t best = 4;
  std::string hint;
  int ties = 0;
  for (const QueryScope* level = &scope_; level != nullptr; level = level->parent) {
    for (const ScopeRelation* candidate : level->relations) {
      if (!candidate->name_visible || candidate->alias.empty()) continue;
      size_t penalty = relation.empty() ? 0 : EditDistance(relation, candidate->alias);
      for (const ScopeColumn& column : candidate->columns) {
        if (penalty > 3 || column.name.size() > 255 || name.size() > 255) continue;
        const size_t cost = EditDistance(name, column.name);
        if (cost > name.size() / 2) continue;
        if (cost + penalty > 3 || cost + penalty > best) continue;
        ties = cost + penalty == best ? ties + 1 : 1;
        best = cost + penalty;
        hint = fmt::format("\"{}.{}\"", candidate->alias, column.name);
      }
    }
  }
  if (ties == 1) {
    status.mutable_info().hint = "Perhaps you meant to reference the column " + hint + ".";
  }
  return status;
}

namespace {
// Whether the keys of its rows name the tables that hold them.
bool IsDivided(const ScopeRelation& relation) {
  return relation.has_child_tables ||
         (relation.catalog_table != nullptr &&
          relation.catalog_table->table_kind == catalog::TableKind::kPartitioned);
}
}  // namespace

Result<ExprPtr> NameBinder::MakeTid(const ScopeRelation& relation, int location) {
  if (relation.row_key == kNoColumn) return NoSystemColumn("ctid", location);
  const expr::ScalarFunction* function = nullptr;
  if (IsDivided(relation)) {
    function = expr::GetPartitionFunction(expr::PartitionFunction::kTid);
  } else {
    function = expr::GetInternalFunction(relation.catalog_table->primary_key.empty()
                                             ? expr::InternalFunction::kTidOfRowId
                                             : expr::InternalFunction::kTidOfRowKey);
  }
  auto tid = std::make_unique<expr::FunctionExpr>(function, SqlType{t::kTid, -1});
  tid->location = location;
  tid->children.push_back(columns_.Make(relation.row_key, location));
  return tid;
}

Result<ExprPtr> NameBinder::FindSystemColumn(const std::string& name, const ScopeRelation& relation,
                                             int location) {
  static constexpr std::string_view kNames[] = {"tableoid", "ctid", "xmin", "xmax", "cmin", "cmax"};
  if (std::ranges::find(kNames, name) == std::end(kNames) || relation.table == kInvalidOid) {
    return ExprPtr();
  }
  const catalog::Table* table = relation.catalog_table;
  if (table != nullptr && table->table_kind == catalog::TableKind::kView) return ExprPtr();
  if (relation.is_row_version) return NoSystemColumn(name, location);
  if (name != "tableoid") HELIOS_TRY(RefuseForeign(table, "the system column " + name));
  // Nobody grants them one by one: they take the privilege on the whole table.
  constexpr int16_t kNoColumnOfItsOwn = -1;
  if (table != nullptr) {
    context_.needs().AddPrivilege(table->oid, catalog::Privilege::kSelect, kNoColumnOfItsOwn);
  }
  const auto present = [&](Value value) {
    auto constant = std::make_unique<expr::ConstantExpr>(std::move(value));
    constant->location = location;
    return GuardMissing(context_, relation, std::move(constant), location);
  };
  if (name == "tableoid" && IsDivided(relation) && relation.row_key != kNoColumn) {
    auto partition = std::make_unique<expr::FunctionExpr>(
        expr::GetPartitionFunction(expr::PartitionFunction::kTable), SqlType{t::kOid, -1});
    partition->location = location;
    partition->children.push_back(columns_.Make(relation.row_key, location));
    return context_.types().Typed(std::move(partition));
  }
  if (name == "tableoid") return present(Value::Fixed<uint32_t>({t::kOid, -1}, relation.table));
  if (name == "ctid") {
    if (table != nullptr) return MakeTid(relation, location);
    return present(Value::Bytes({t::kTid, -1}, EncodeTid(0)));  // Of rows made as they are read.
  }
  const bool is_returned = scope_.clause == Clause::kReturning;
  if (name == "xmin" && table != nullptr) {
    // The row that INSERT and UPDATE return is this transaction's.
    if (relation.written && is_returned) {
      return std::make_unique<expr::FunctionExpr>(
          expr::GetInternalFunction(expr::InternalFunction::kCurrentXid), SqlType{t::kXid, -1});
    }
    if (relation.writer == kNoColumn) return NoSystemColumn(name, location);
    return columns_.Make(relation.writer, location);
  }
  if (name == "xmax" && relation.xmax != kNoColumn && is_returned) {
    return columns_.Make(relation.xmax, location);
  }
  const bool is_xid = name[0] == 'x';
  const uint32_t value = name == "xmin" ? kFrozenWriter : 0;
  return present(Value::Fixed<uint32_t>({is_xid ? t::kXid : t::kCid, -1}, value));
}

Result<ExprPtr> NameBinder::FindSystemColumn(const std::string& name, int location) {
  for (const QueryScope* level = &scope_; level != nullptr; level = level->parent) {
    ExprPtr found;
    for (const ScopeRelation* candidate : level->relations) {
      if (!candidate->name_visible || candidate->lateral_only || candidate->is_row_version)
        continue;
      HELIOS_TRY(ExprPtr column, FindSystemColumn(name, *candidate, location));
      if (column == nullptr) continue;
      if (found != nullptr) return AmbiguousColumn(name, location);
      found = std::move(column);
    }
    if (found != nullptr) return found;
  }
  return ExprPtr();
}

ExprPtr NameBinder::BindWholeRow(const ast::ColumnRef& ref, const ScopeRelation& relation) {
  ExprPtr row = MakeWholeRow(relation, ref.location);
  if (RecordedNames* notes = context_.notes()) {
    notes->whole_rows[&ref] = row->type;
    notes->column_sources[&ref] = {&relation};
  }
  return row;
}

Result<ExprPtr> NameBinder::BindUnqualified(const ast::ColumnRef& ref) {
  const std::string& name = ref.names[0];
  HELIOS_TRY(ExprPtr item, FindAlias(context_, scope_, name, ref.location));
  if (item != nullptr) return item;
  HELIOS_TRY(ExprPtr column, FindColumn(name, ref.location));
  if (column != nullptr) {
    if (RecordedNames* notes = context_.notes()) {
      NoteColumn(ref, *column, columns_, notes);
      if (column->kind == ExprKind::kColumn) {
        notes->column_sources[&ref] = SourceOf(As<expr::ColumnExpr>(*column).index, name);
      }
    }
    return column;
  }
  HELIOS_TRY(const ScopeRelation* relation, FindRelation("", name, ref.location));
  if (relation != nullptr) return BindWholeRow(ref, *relation);
  HELIOS_TRY(column, FindSystemColumn(name, ref.location));
  if (column != nullptr) return column;
  if (name == "system_user" && &context_.rules() == &PostgreSqlRules() &&
      FindVariable(ref.names) == nullptr) {
    return MakeFunction(context_, name, {}, ref.location);
  }
  return MissingColumn("", name, ref.location);
}

Result<ExprPtr> NameBinder::BindQualified(const ast::ColumnRef& ref) {
  const ast::NameList& names = ref.names;
  const std::string schema = names.size() >= 3 ? names[names.size() - 3] : std::string();
  const std::string& table = names[names.size() - 2];
  HELIOS_TRY(const ScopeRelation* relation, FindRelation(schema, table, ref.location));
  if (relation == nullptr) {
    // (column).field written without parentheses never means that, but a column named like the
    // qualifier is worth no other treatment.
    return MissingRelation(names.size() == 2 ? table : schema + "." + table, ref.location);
  }
  uint32_t found = kNoColumn;
  int position = RecordedNames::ColumnSource::kSystemColumn;
  for (const ScopeColumn& column : relation->columns) {
    if (!context_.SameName(NameKind::kColumn, names.back(), column.name)) continue;
    if (found != kNoColumn) return AmbiguousColumn(names.back(), ref.location);
    found = column.id;
    position = static_cast<int>(&column - relation->columns.data());
  }
  RecordedNames* const notes = context_.notes();
  if (notes != nullptr) {
    notes->column_sources[&ref] = {relation, position, {names.begin(), names.end() - 1}};
  }
  if (found != kNoColumn) {
    context_.NoteRead(found);
    ExprPtr column = columns_.Make(found, ref.location);
    // The alias of a USING names columns of the joined relations.
    if (notes != nullptr && columns_.RelationOf(found) != relation) {
      NoteColumn(ref, *column, columns_, notes);
    }
    return column;
  }
  HELIOS_TRY(ExprPtr system, FindSystemColumn(names.back(), *relation, ref.location));
  if (system != nullptr) return system;
  HELIOS_TRY(ExprPtr call, CallByName(context_, scope_, MakeWholeRow(*relation, ref.location),
                                      names.back(), ref.location));
  if (call == nullptr) return MissingColumn(table, names.back(), ref.location);
  if (notes != nullptr) notes->calls_as_columns.insert(&ref);
  return call;
}

Result<ExprPtr> NameBinder::Bind(const ast::ColumnRef& ref) {
  if (ref.star && !ref.names.empty()) {  // t.* as a value is the whole row.
    const ast::NameList& names = ref.names;
    HELIOS_TRY(
        const ScopeRelation* relation,
        FindRelation(names.size() < 2 ? "" : names[names.size() - 2], names.back(), ref.location));
    if (relation != nullptr && FindVariable(names) == nullptr && !IsScalarFunction(*relation)) {
      return BindWholeRow(ref, *relation);
    }
    ast::ColumnRef whole;
    whole.names = ref.names;
    whole.location = ref.location;
    return Bind(whole);
  }
  if (ref.star) {
    return Error(ErrorCode::kSyntaxError)
        .Message("row expansion via \"*\" is not supported here")
        .Position(PositionOf(ref.location));
  }
  const Result<Variable>* variable = FindVariable(ref.names);
  if (variable == nullptr) {
    Result<ExprPtr> column = BindColumn(ref);
    if (column.ok()) return column;
    HELIOS_TRY(ExprPtr other, BindOtherName(context_, ref, scope_));
    if (other != nullptr) return other;
    return column;
  }
  const VariableNames::Conflict conflict = context_.planner().variables->conflict;
  if (variable->ok() && conflict == VariableNames::Conflict::kVariable) {
    return BindVariable(ref.names, **variable, ref.location);
  }
  Result<ExprPtr> column = BindColumn(ref);
  if (column.ok() && variable->ok() && conflict == VariableNames::Conflict::kError) {
    return Error(ErrorCode::kAmbiguousColumn, ErrorReason::kAmbiguousColumn)
        .Message("column reference \"{}\" is ambiguous", ref.names.back())
        .Detail("It could refer to either a PL/pgSQL variable or a table column.")
        .Position(PositionOf(ref.location));
  }
  if (column.ok() || (!column.status().Is(ErrorCode::kUndefinedColumn) &&
                      !column.status().Is(ErrorCode::kUndefinedTable))) {
    return column;
  }
  if (!variable->ok()) return AtLocation(variable->status(), ref.location);
  if (RecordedNames* notes = context_.notes(); notes != nullptr && (*variable)->name_count > 1) {
    notes->qualified_arguments.insert(&ref);
  }
  return BindVariable(ref.names, **variable, ref.location);
}

const Result<Variable>* NameBinder::FindVariable(const ast::NameList& names) const {
  const VariableNames* variables = context_.planner().variables;
  if (variables == nullptr) return nullptr;
  const auto found = variables->found.find(names);
  return found == variables->found.end() ? nullptr : &found->second;
}

Result<ExprPtr> NameBinder::BindVariable(const ast::NameList& names, const Variable& variable,
                                         int location) {
  ast::Parameter parameter;
  parameter.number = static_cast<int>(variable.slot) + 1;
  parameter.location = location;
  HELIOS_TRY(ExprPtr value, BindParameter(context_, parameter));
  // Formulas tell dates with a time from timestamps by their digits, and pad texts to their length.
  // Without formulas, a variable that is assigned as a column is read as one.
  const bool needs_typmod =
      FormulaRulesOf(context_.rules()) != nullptr
          ? variable.type.oid == type_oid::kTimestamp || variable.type.oid == type_oid::kBpchar
          : context_.rules().AssignsArguments();
  if (needs_typmod && !variable.field.has_value()) value->type.typmod = variable.type.typmod;
  const bool has_digits =
      variable.type.oid == type_oid::kNumeric && variable.declared_type.starts_with("decimal(");
  if (has_digits) {
    HELIOS_TRY(const ast::TypeName name, ParseTypeName(variable.declared_type));
    HELIOS_TRY(const SqlType type, context_.ResolveType(name));
    HELIOS_TRY(value, context_.types().Cast(std::move(value), type, location));
  }
  if (!variable.fields.empty()) columns_.records().SetParameter(variable.slot, variable.fields);
  context_.has_collate() |= HasCollation(context_.snapshot(), variable);
  if (variable.field.has_value()) {
    auto field = std::make_unique<expr::FieldSelectExpr>(variable.fields[*variable.field].second,
                                                         *variable.field);
    field->location = location;
    field->children.push_back(std::move(value));
    value = context_.types().Typed(std::move(field));
  }
  if (!has_digits) value = WithDeclaredType(std::move(value), variable.declared_type);
  for (size_t i = variable.name_count; i < names.size(); ++i) {
    if (HasDialectFields(context_, *value)) {
      HELIOS_TRY(value, SelectDialectField(context_, std::move(value), names[i], scope_, location));
      continue;
    }
    bool is_call = false;
    HELIOS_TRY(value,
               SelectFieldOrCall(context_, scope_, std::move(value), names[i], location, &is_call));
  }
  return value;
}

Result<ExprPtr> NameBinder::BindColumn(const ast::ColumnRef& ref) {
  if (ref.names.size() == 1) return BindUnqualified(ref);
  const auto is_elsewhere = [&] { return IsOtherDatabase(context_.snapshot(), ref.names[0]); };
  if (ref.names.size() < 4 || (ref.names.size() == 4 && !is_elsewhere())) return BindQualified(ref);
  std::string dotted;
  for (const std::string& part : ref.names) dotted += (dotted.empty() ? "" : ".") + part;
  if (ref.names.size() == 4) return OtherDatabase(dotted).Position(PositionOf(ref.location));
  return Error(ErrorCode::kSyntaxError)
      .Message("improper qualified name (too many dotted names): {}", dotted)
      .Position(PositionOf(ref.location));
}

namespace {
// `name`: as the catalog has it.
Result<FoundTable> FindStoredTable(BindContext& context, const ast::RelationName& name) {
  const catalog::Snapshot& snapshot = context.snapshot();
  if (!name.catalog.empty() && IsOtherDatabase(snapshot, name.catalog)) {
    return OtherDatabase(fmt::format("\"{}.{}.{}\"", name.catalog, name.schema, name.name))
        .Position(PositionOf(name.location));
  }
  FoundTable result;
  const auto look_in = [&](Oid schema) {
    result.schema = schema;
    result.object = snapshot.FindRelation(schema, name.name);
    if (result.object == nullptr) result.system = snapshot.FindSystemTable(schema, name.name);
    return result.object != nullptr || result.system != nullptr;
  };
  if (!name.schema.empty()) {
    // Routines, stored text and PostgreSQL's rely on a qualified name to mean one table.
    if (&context.rules() != &PostgreSqlRules() && !context.types().names_are_granted() &&
        !context.planner().is_in_routine) {
      const auto* const hiding = FindTemporaryIn(snapshot, context.lookup().search_path(), name);
      if (hiding != nullptr && look_in(hiding->schema)) return result;
    }
    if (name.schema == "pg_temp") {
      for (Oid oid : context.lookup().search_path()) {
        const catalog::Schema* temporary = snapshot.FindSchema(oid);
        if (temporary != nullptr && temporary->name.starts_with("pg_temp_") && look_in(oid)) {
          return result;
        }
      }
    } else {
      const catalog::Schema* schema = snapshot.FindSchema(name.schema);
      Oid oid = schema == nullptr ? kInvalidOid : schema->oid;
      if (name.schema == "pg_catalog") oid = catalog::kPgCatalogSchema;
      if (name.schema == "information_schema") oid = catalog::kInformationSchema;
      const bool is_asked = schema != nullptr && !context.types().names_are_granted();
      if (is_asked) context.needs().AddSchema(*schema);
      if (oid != kInvalidOid && look_in(oid)) return result;
    }
    return Error(ErrorCode::kUndefinedTable, ErrorReason::kUnknownRelation)
        .Message("relation \"{}\" does not exist", name.schema + "." + name.name)
        .Position(PositionOf(name.location))
        .Schema(name.schema);
  }
  if (!context.SeesOverloads() && look_in(catalog::kPgCatalogSchema)) return result;
  const std::vector<Oid>& path = context.lookup().search_path();
  bool catalog_listed = false;
  for (Oid oid : path) catalog_listed = catalog_listed || oid == catalog::kPgCatalogSchema;
  // The temporary schema comes before pg_catalog, which comes before the rest unless it is listed.
  bool catalog_done = catalog_listed;
  for (Oid oid : path) {
    const catalog::Schema* schema = snapshot.FindSchema(oid);
    const bool temporary = schema != nullptr && schema->name.starts_with("pg_temp_");
    if (!catalog_done && !temporary) {
      catalog_done = true;
      if (look_in(catalog::kPgCatalogSchema)) return result;
    }
    if (look_in(oid)) return result;
  }
  if (!catalog_done && look_in(catalog::kPgCatalogSchema)) return result;
  return Error(ErrorCode::kUndefinedTable, ErrorReason::kUnknownRelation)
      .Message("relation \"{}\" does not exist", name.name)
      .Position(PositionOf(name.location));
}
}  // namespace

Result<FoundTable> FindTable(BindContext& context, const ast::RelationName& name) {
  if (!context.rules().has_variants()) return FindStoredTable(context, name);
  if (name.schema.empty() && !name.first_schema.empty()) {
    ast::RelationName qualified = name;
    qualified.schema = name.first_schema;
    if (Result<FoundTable> own = FindTable(context, qualified); own.ok()) return own;
  }
  HELIOS_TRY(const ast::RelationName stored, StoredName(context, name));
  HELIOS_TRY(const FoundTable found, FindStoredTable(context, stored));
  using Hold = ast::RelationName::Hold;
  if (name.hold != Hold::kNone && found.object != nullptr) {
    context.needs().AddLock(found.object->oid, found.object->name,
                            name.hold == Hold::kShared ? hidb::TableLockMode::kShare
                                                       : hidb::TableLockMode::kShareRowExclusive);
  }
  return found;
}

}  // namespace helios::sql::binder

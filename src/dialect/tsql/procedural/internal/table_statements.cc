// CREATE TABLE, ALTER TABLE and CREATE INDEX as the engine's statements.
#include <algorithm>

#include "common/base/ascii.h"
#include "common/types/text.h"
#include "dialect/common/parser/expressions.h"
#include "dialect/common/parser/queries.h"
#include "dialect/common/parser/statement_nodes.h"
#include "dialect/tsql/functions/text_bytes.h"
#include "dialect/tsql/parser/readers.h"
#include "dialect/tsql/procedural/internal/objects.h"
#include "dialect/tsql/rules/names.h"
#include "dialect/tsql/tsql.h"
#include "query/sql/ast/util.h"
#include "query/sql/type_name.h"

namespace helios::tsql {

namespace {

namespace nodes = sql::dialect;
using ast::AlterAction;
using ast::ConstraintKind;
using syntax::ColumnSpec;
using syntax::KeySpec;
using syntax::Numbered;

// What the engine's type does not tell.
std::string DeclaredTypeOf(const DataType& type, bool is_called_numeric) {
  if (is_called_numeric) return fmt::format("numeric({},{})", type.precision, type.scale);
  if (type.kind == TypeKind::kBinary) return syntax::TextOf(type) + syntax::kPaddedMark;
  const DataType usual = syntax::DataTypeOf(syntax::StoredType(type));
  const bool looks_old = type.kind == TypeKind::kDateTime2 && type.scale == 3;
  return usual.kind == type.kind && usual.length == type.length && !looks_old
             ? ""
             : syntax::TextOf(type);
}

ast::ColumnDefinition MakeTypedColumn(const ColumnSpec& column, const DataType& type) {
  ast::ColumnDefinition made{.name = column.name,
                             .type = std::make_unique<ast::TypeName>(syntax::StoredTypeName(type)),
                             .declared_type = DeclaredTypeOf(type, column.is_called_numeric)};
  if (type.is_text()) {
    made.collation = {"pg_catalog",
                      column.collation.empty() ? syntax::kCollation : column.collation};
  }
  return made;
}

ast::Constraint MakeIdentity(const ColumnSpec& column) {
  return {.constraint = ConstraintKind::kIdentity,
          .identity_always = true,
          .options = {nodes::MakeNumberOption("start", column.seed),
                      nodes::MakeNumberOption("increment", column.increment),
                      nodes::MakeNumberOption(column.increment > 0 ? "minvalue" : "maxvalue",
                                              column.seed)}};
}

Result<const StoredColumn*> ColumnOf(const StoredTable& table, const std::string& name) {
  if (const StoredColumn* const column = table.FindColumn(name)) return column;
  return Numbered(1911, fmt::format("Column name '{}' does not exist in the table.", name));
}

Result<ast::NameList> StoredNamesOf(const StoredTable& table, const ast::NameList& written) {
  ast::NameList names;
  for (const std::string& name : written) {
    HELIOS_TRY(const StoredColumn* const column, ColumnOf(table, name));
    names.push_back(column->name);
  }
  return names;
}

// Collects the statements for one table, and keeps `table` as they will leave it.
//
// Thread safety: none. Lifetime: the session and the definition outlive it.
class TableStatements {
 public:
  TableStatements(EngineSession& engine_session, const syntax::Definition& definition,
                  StoredTable table)
      : engine_session_(engine_session), definition_(definition), table_(std::move(table)) {}

  Result<ast::StatementPtr> Make() {
    HELIOS_TRY(Collect());
    if (main_.empty() && later_.empty()) return ast::StatementPtr();
    auto series = std::make_unique<ast::SeriesStatement>();
    series->main = before_.size();
    for (auto* parts : {&before_, &main_, &later_}) {
      std::ranges::move(*parts, std::back_inserter(series->parts));
    }
    return ast::StatementPtr(std::move(series));
  }

 private:
  Status Collect() {
    using enum syntax::Definition::Kind;
    const syntax::Definition::Kind kind = definition_.kind;
    if (kind == kCreateTable || kind == kAddParts) return AddParts();
    if (kind == kAlterColumn) return AlterColumn(definition_.columns[0]);
    if (kind == kEnableConstraints || kind == kDisableConstraints) {
      return SwitchConstraints(kind == kEnableConstraints);
    }
    for (const std::string& name : definition_.parts) {
      HELIOS_TRY(kind == kDropColumns ? DropColumn(name)
                 : kind == kDropIndex ? DropIndex(name)
                                      : DropConstraint(name));
    }
    return Status::Ok();
  }

  bool IsNew() const { return table_.kind == ast::ObjectType::kNone; }
  ast::RelationName Name() const {
    ast::RelationName name = table_.relation();
    name.persistence = definition_.name.persistence;
    return name;
  }
  ast::AlterCommand& Alter(std::vector<ast::StatementPtr>& parts, AlterAction action,
                           const std::string& name = "") const {
    parts.push_back(nodes::MakeAlter(Name(), action, name));
    return ast::As<ast::AlterTableStatement>(*parts.back()).commands[0];
  }
  ast::AlterCommand& Later(AlterAction action, const std::string& name = "") {
    return Alter(later_, action, name);
  }

  // --- expressions

  // With the columns as they are stored.
  ast::ExprPtr Stored(const ast::Expr& written) const {
    ast::ExprPtr tree = ast::Clone(written);
    ast::WalkExprs(*tree, [this](ast::Expr& part) {
      syntax::SettleTextBytes(part, [this](const std::string& name) {
        const StoredColumn* const column = table_.FindColumn(name);
        return column != nullptr && column->is_national;
      });
      auto* const reference = ast::TryAs<ast::ColumnRef>(&part);
      const StoredColumn* const column = reference == nullptr || reference->star
                                             ? nullptr
                                             : table_.FindColumn(reference->names.back());
      if (column != nullptr) reference->names = {column->name};
      return ast::WalkStep::kDescend;
    });
    return tree;
  }

  ast::ExprPtr StoredWithRules(const ast::Expr& written) const {
    return nodes::WithRulesOf(syntax::kFormulaSchema, Stored(written));
  }

  Result<ast::TypeName> NameOfType(SqlType type) const {
    return sql::NameOfType(type, engine_session_.session().ParameterFormat().lookup);
  }

  Result<ast::ExprPtr> NullOf(SqlType type) const {
    auto null = std::make_unique<ast::Cast>();
    null->operand = nodes::MakeNull(-1);
    HELIOS_TRY(null->type, NameOfType(type));
    return ast::ExprPtr(std::move(null));
  }

  // A text that is too long is an error when a row gets it.
  Result<ast::ExprPtr> Converted(ast::ExprPtr value, SqlType type, const DataType& declared) const {
    const TypeKind kind = declared.kind;
    if (kind == TypeKind::kBinary) {
      HELIOS_TRY(value, Converted(std::move(value), type, {TypeKind::kVarBinary}));
      return nodes::MakeCall({syntax::kFormulaSchema, "_binary"}, -1, std::move(value),
                             nodes::MakeInteger(declared.length, -1));
    }
    if (kind == TypeKind::kDateTime || kind == TypeKind::kSmallDateTime) {
      value = nodes::MakeCall(
          {syntax::kFormulaSchema, kind == TypeKind::kDateTime ? "_ticks" : "_minutes"}, -1,
          std::move(value));
    }
    HELIOS_TRY(ast::ExprPtr sample,
               NullOf(IsStringType(type.oid) ? SqlType{type_oid::kText} : type));
    return nodes::MakeCall({syntax::kFormulaSchema, "_cast"}, -1, std::move(value),
                           std::move(sample));
  }

  Result<ast::ExprPtr> DefaultOf(const ast::Expr& value, SqlType type,
                                 const DataType& declared) const {
    using enum ast::ConstantKind;
    const auto* const constant = ast::TryAs<ast::Constant>(&value);
    const bool fits =
        constant != nullptr && (constant->constant_kind == kNull ||
                                (constant->constant_kind == kString && IsStringType(type.oid)) ||
                                (constant->constant_kind == kInteger && IsIntegerType(type.oid)));
    if (fits) return Stored(value);
    HELIOS_TRY(ast::ExprPtr converted, Converted(Stored(value), type, declared));
    // Calls mean the same under all rules, and arithmetic is a call.
    const bool has_only_calls = ast::WalkExprs(value, [](const ast::Expr& part) {
      using enum ast::ExprKind;
      const bool is_plain =
          part.kind == kConstant || part.kind == kFunctionCall || part.kind == kCast;
      return is_plain ? ast::WalkStep::kDescend : ast::WalkStep::kStop;
    });
    if (has_only_calls) return converted;
    return nodes::WithRulesOf(syntax::kFormulaSchema, std::move(converted));
  }

  // --- columns

  void NameDefault(const std::string& column, const std::string& name, const std::string& source) {
    ast::AlterCommand& command = Later(AlterAction::kNameDefault, column);
    command.word = name.empty() ? table_.MakeDefaultName(column) : name;
    command.source = source;
  }

  void CheckRange(const std::string& column, const DataType& type) {
    if (type.kind != TypeKind::kTinyInt) return;
    auto range = std::make_unique<ast::Between>();
    range->operand = nodes::MakeColumn({column}, -1);
    range->low = nodes::MakeInteger(0, -1);
    range->high = nodes::MakeInteger(UINT8_MAX, -1);
    // A column keeps its check when it is renamed.
    std::string name(TruncateName(syntax::kRangeCheckPrefix + column));
    for (int number = 2; table_.FindConstraint(name) != nullptr; ++number) {
      name = syntax::kRangeCheckPrefix + std::to_string(number);
    }
    table_.constraints.push_back({name, name});
    Later(AlterAction::kAddConstraint).constraint =
        std::make_unique<ast::Constraint>(ast::Constraint{
            .constraint = ConstraintKind::kCheck, .name = name, .expr = std::move(range)});
  }

  Result<ast::ColumnDefinition> MakeComputed(const ColumnSpec& column) {
    auto row = std::make_unique<ast::SelectStatement>();
    for (const StoredColumn& other : table_.columns) {
      if (!other.type.valid()) continue;
      HELIOS_TRY(ast::ExprPtr null, NullOf(other.type));
      if (!other.declared_type.empty()) {
        null = syntax::MakeConversion(std::move(null),
                                      syntax::DataTypeOf(other.type, other.declared_type));
      }
      row->targets.push_back({std::move(null), other.name});
    }
    auto sample = nodes::SelectFrom(std::move(row));
    sample->targets[0].expr = Stored(*column.value.tree);
    HELIOS_TRY(const compute::PreparedPtr query,
               engine_session_.session().Prepare(std::move(sample), column.value.text, {}));
    HELIOS_TRY(engine_session_.EndStatement());
    const auto& fields = query->description.fields;
    if (!fields.has_value() || fields->size() != 1)
      return Numbered(102, "A column needs one value.");
    const compute::FieldDescription& field = fields->front();
    HELIOS_TRY(ast::TypeName type, NameOfType(field.type));
    ast::ColumnDefinition made{.name = column.name,
                               .type = std::make_unique<ast::TypeName>(std::move(type)),
                               .declared_type = field.declared_type};
    if (IsStringType(field.type.oid)) made.collation = {"pg_catalog", syntax::kCollation};
    made.constraints.push_back(
        {.constraint = ConstraintKind::kGenerated, .expr = StoredWithRules(*column.value.tree)});
    return made;
  }

  Result<ast::ColumnDefinition> MakePlain(const ColumnSpec& column, const DataType& type) {
    ast::ColumnDefinition made = MakeTypedColumn(column, type);
    CheckRange(column.name, type);
    if (column.is_identity) made.constraints.push_back(MakeIdentity(column));
    if (column.value.tree == nullptr) return made;
    HELIOS_TRY(ast::ExprPtr value, DefaultOf(*column.value.tree, syntax::StoredType(type), type));
    if (IsNew() || !column.is_nullable.value_or(true) || column.fills_rows) {
      made.constraints.push_back(
          {.constraint = ConstraintKind::kDefault, .expr = std::move(value)});
    } else {
      // Rows that are there already get NULL.
      Later(AlterAction::kSetDefault, column.name).expr = std::move(value);
    }
    return made;
  }

  Result<ast::ColumnDefinition> MakeColumn(const ColumnSpec& column) {
    HELIOS_TRY(ast::ColumnDefinition made,
               column.type.has_value() ? MakePlain(column, *column.type) : MakeComputed(column));
    if (!column.is_nullable.value_or(true)) made.constraints.push_back({ConstraintKind::kNotNull});
    if (column.value.tree != nullptr) {
      NameDefault(column.name, column.default_name, column.value.text);
    }
    return made;
  }

  Status AlterColumn(const ColumnSpec& changed) {
    HELIOS_TRY(const StoredColumn* const column, ColumnOf(table_, changed.name));
    if (!changed.type.has_value()) return Numbered(102, "ALTER COLUMN needs a type.");
    if (!column->range_check.empty()) Later(AlterAction::kDropConstraint, column->range_check);
    const SqlType type = syntax::StoredType(*changed.type);
    ast::AlterCommand& command = Later(AlterAction::kAlterType, column->name);
    command.column =
        std::make_unique<ast::ColumnDefinition>(MakeTypedColumn(changed, *changed.type));
    const bool pads = changed.type->kind == TypeKind::kBinary;
    if ((pads || type != column->type) &&
        !(IsStringType(column->type.oid) && changed.type->is_text())) {
      HELIOS_TRY(command.expr, Converted(nodes::MakeColumn({column->name}, -1), type,
                                         syntax::DataTypeOf(type, command.column->declared_type)));
    }
    if (std::ranges::count(table_.primary_key, column->name) == 0 && !column->is_identity) {
      Later(
          changed.is_nullable.value_or(true) ? AlterAction::kDropNotNull : AlterAction::kSetNotNull,
          column->name);
    }
    CheckRange(column->name, *changed.type);
    return Status::Ok();
  }

  // --- constraints and indexes

  Status AddIndex(const KeySpec& key) {
    auto index = std::make_unique<ast::CreateIndexStatement>();
    index->relation = Name();
    index->local_name.name = key.name;
    index->access_method = "btree";
    index->unique = index->nulls_not_distinct = key.kind == KeySpec::Kind::kUniqueIndex;
    HELIOS_TRY(const ast::NameList columns, StoredNamesOf(table_, key.columns));
    for (size_t i = 0; i < columns.size(); ++i) {
      index->elements.push_back({.column = columns[i]});
      if (key.is_descending[i]) index->elements.back().direction = ast::SortDirection::kDescending;
    }
    HELIOS_TRY(index->including, StoredNamesOf(table_, key.included));
    if (key.expr.tree != nullptr) index->where = StoredWithRules(*key.expr.tree);
    later_.push_back(std::move(index));
    return Status::Ok();
  }

  Status AddDefault(const KeySpec& key) {
    HELIOS_TRY(const StoredColumn* const column, ColumnOf(table_, key.columns[0]));
    if (column->has_default || !column->type.valid()) {
      return Numbered(1781, "Column already has a DEFAULT bound to it.");
    }
    HELIOS_TRY(Later(AlterAction::kSetDefault, column->name).expr,
               DefaultOf(*key.expr.tree, column->type,
                         syntax::DataTypeOf(column->type, column->declared_type)));
    NameDefault(column->name, key.name, key.expr.text);
    return Status::Ok();
  }

  Status SetReference(const KeySpec& key, ast::Constraint* made) {
    StoredTable other = table_;
    const bool is_own = IsNew() && EqualsIgnoringCase(key.referenced.name, table_.name) &&
                        (key.referenced.schema.empty() || table_.schema.empty() ||
                         EqualsIgnoringCase(key.referenced.schema, table_.schema));
    if (!is_own) {
      HELIOS_TRY(other, FindTable(engine_session_, key.referenced));
    }
    made->referenced = other.relation();
    HELIOS_TRY(made->referenced_columns,
               StoredNamesOf(other, key.referenced_columns.empty() ? other.primary_key
                                                                   : key.referenced_columns));
    made->on_delete = key.on_delete;
    made->on_update = key.on_update;
    return Status::Ok();
  }

  Result<ast::Constraint> MakeConstraint(const KeySpec& key) {
    using enum KeySpec::Kind;
    ast::Constraint made{.name = key.name};
    made.not_valid = !definition_.checks_rows && (key.kind == kCheck || key.kind == kForeign);
    if (key.kind == kCheck) {
      made.constraint = ConstraintKind::kCheck;
      made.expr = StoredWithRules(*key.expr.tree);
      return made;
    }
    HELIOS_TRY(made.columns, StoredNamesOf(table_, key.columns));
    if (made.columns.empty()) return Numbered(102, "A key needs a list of columns.");
    if (key.kind == kForeign) {
      made.constraint = ConstraintKind::kForeignKey;
      HELIOS_TRY(SetReference(key, &made));
      return made;
    }
    made.constraint = key.kind == kUnique ? ConstraintKind::kUnique : ConstraintKind::kPrimaryKey;
    made.nulls_not_distinct = key.kind == kUnique;
    if (!key.name.empty() && table_.FindIndex(key.name) == nullptr) {
      FreeName(key.name);
    }
    return made;
  }

  void FreeName(const std::string& name) {
    if (definition_.name.persistence == ast::Persistence::kTemporary) return;
    before_.push_back(MakeFreeName({.schema = table_.schema, .name = name}));
  }

  Status NoteNewParts() {
    for (const ColumnSpec& column : definition_.columns) {
      if (table_.FindColumn(column.name) != nullptr) {
        return Numbered(2705,
                        fmt::format("Column name '{}' in table '{}' is specified more than once.",
                                    column.name, table_.name));
      }
      table_.columns.push_back({.name = column.name});
      if (!column.type.has_value()) continue;
      table_.columns.back().type = syntax::StoredType(*column.type);
      table_.columns.back().is_national = column.type->is_national();
      table_.columns.back().declared_type = DeclaredTypeOf(*column.type, column.is_called_numeric);
    }
    for (const KeySpec& key : definition_.keys) {
      if (key.kind != KeySpec::Kind::kPrimary) continue;
      if (!table_.primary_key.empty()) {
        return Numbered(1779, fmt::format("Table '{}' already has a primary key.", table_.name));
      }
      table_.primary_key = key.columns;
    }
    return Status::Ok();
  }

  Status AddParts() {
    HELIOS_TRY(NoteNewParts());
    auto create = std::make_unique<ast::CreateTableStatement>();
    for (const ColumnSpec& column : definition_.columns) {
      HELIOS_TRY(create->columns.emplace_back(), MakeColumn(column));
    }
    for (const KeySpec& key : definition_.keys) {
      if (key.kind >= KeySpec::Kind::kDefault) {
        HELIOS_TRY(key.kind == KeySpec::Kind::kDefault ? AddDefault(key) : AddIndex(key));
      } else {
        HELIOS_TRY(create->constraints.emplace_back(), MakeConstraint(key));
      }
    }
    if (IsNew()) {
      FreeName(table_.name);
      create->relation = Name();
      main_.push_back(std::move(create));
      return Status::Ok();
    }
    for (ast::ColumnDefinition& column : create->columns) {
      Alter(main_, AlterAction::kAddColumn).column =
          std::make_unique<ast::ColumnDefinition>(std::move(column));
    }
    for (ast::Constraint& key : create->constraints) {
      Alter(main_, AlterAction::kAddConstraint).constraint =
          std::make_unique<ast::Constraint>(std::move(key));
    }
    return Status::Ok();
  }

  Status SwitchConstraints(bool enables) {
    ast::NameList names = definition_.parts;
    for (const StoredPart& one : table_.constraints) {
      if (definition_.parts.empty() && one.may_be_disabled) names.push_back(one.name);
    }
    for (const std::string& name : names) {
      const StoredPart* const constraint = table_.FindConstraint(name);
      if (constraint == nullptr) {
        return Numbered(4917, fmt::format("Constraint '{}' does not exist.", name));
      }
      if (!constraint->may_be_disabled) {
        return Numbered(11415, fmt::format("Object '{}' cannot be disabled or enabled. This action "
                                           "applies only to foreign key and check constraints.",
                                           name));
      }
      Later(enables ? AlterAction::kEnableConstraint : AlterAction::kDisableConstraint,
            constraint->engine_name);
      if (enables && definition_.checks_rows) {
        Later(AlterAction::kValidateConstraint, constraint->engine_name);
      }
    }
    return Status::Ok();
  }

  // --- DROP

  Status Missing(int32_t number, std::string_view what, const std::string& name) const {
    if (definition_.if_exists) return Status::Ok();
    return Numbered(number, fmt::format("The table '{}' has no {} '{}'.", table_.name, what, name));
  }

  Status DropColumn(const std::string& written) {
    const StoredColumn* const column = table_.FindColumn(written);
    if (column == nullptr) return Missing(4924, "column", written);
    Later(AlterAction::kDropColumn, column->name);
    return Status::Ok();
  }

  Status DropIndex(const std::string& written) {
    const StoredPart* const index = table_.FindIndex(written);
    if (index == nullptr) return Missing(3701, "index", written);
    later_.push_back(nodes::MakeDrop(ast::ObjectType::kIndex,
                                     nodes::ObjectNamed({table_.schema, index->engine_name}),
                                     /*if_exists=*/false));
    return Status::Ok();
  }

  Status DropConstraint(const std::string& written) {
    for (const StoredColumn& column : table_.columns) {
      if (!syntax::IsSameName(written, column.default_name)) continue;
      Later(AlterAction::kDropDefault, column.name);
      return Status::Ok();
    }
    const StoredPart* const constraint = table_.FindConstraint(written);
    if (constraint == nullptr) return Missing(3728, "constraint", written);
    Later(AlterAction::kDropConstraint, constraint->engine_name);
    return Status::Ok();
  }

  EngineSession& engine_session_;
  const syntax::Definition& definition_;
  StoredTable table_;
  std::vector<ast::StatementPtr> before_, main_, later_;
};

}  // namespace

Result<ast::StatementPtr> MakeTableStatements(EngineSession& engine_session,
                                              const syntax::Definition& definition,
                                              StoredTable table) {
  return TableStatements(engine_session, definition, std::move(table)).Make();
}

}  // namespace helios::tsql

// CREATE TABLE, ALTER TABLE and CREATE INDEX, written out as PostgreSQL reads them.
#include <fmt/ranges.h>

#include <algorithm>

#include "common/base/ascii.h"
#include "common/types/io.h"
#include "common/types/text.h"
#include "dialect/common/parser/scripts.h"
#include "dialect/tsql/functions/text_bytes.h"
#include "dialect/tsql/procedural/internal/objects.h"
#include "dialect/tsql/procedural/internal/stored_conditions.h"
#include "dialect/tsql/tsql.h"
#include "query/sql/ast/util.h"
#include "query/sql/deparse/deparse.h"

namespace helios::tsql {

namespace {

using sql::QuoteLiteral;
using syntax::ColumnSpec;
using syntax::KeySpec;
using syntax::Numbered;

bool HoldsText(const DataType& type) {
  return type.kind >= TypeKind::kChar && type.kind <= TypeKind::kNVarChar;
}
std::string CollationOf(const ColumnSpec& column) {
  return column.collation.empty() ? syntax::kCollation : column.collation;
}
std::string RangeCheckName(const std::string& column) {
  return std::string(TruncateName("tinyint$" + column));
}

// Collects the statements for one table, and keeps `table` as they will leave it.
//
// Thread safety: none. Lifetime: link and definition outlive it.
class TableScript {
 public:
  TableScript(EngineSession& engine_session, const syntax::Definition& definition,
              StoredTable table)
      : engine_session_(engine_session), definition_(definition), table_(std::move(table)) {}

  Result<std::string> Create() {
    HELIOS_TRY(const ast::NameList parts, Parts());
    const bool is_temporary = definition_.name.persistence == ast::Persistence::kTemporary;
    return fmt::format("CREATE {}TABLE {} ({});{}", is_temporary ? "TEMPORARY " : "",
                       table_.Quoted(), fmt::join(parts, ", "), later_);
  }

  Result<std::string> Alter() {
    using Kind = syntax::Definition::Kind;
    if (definition_.kind == Kind::kAlterColumn) {
      HELIOS_TRY(AlterColumn(definition_.columns[0]));
    } else if (definition_.kind == Kind::kAddParts) {
      HELIOS_TRY(const ast::NameList parts, Parts());
      std::string script;
      for (const std::string& part : parts) script += Altering("ADD " + part);
      return script + later_;
    }
    for (const std::string& name : definition_.parts) {
      HELIOS_TRY(definition_.kind == Kind::kDropColumns ? DropColumn(name)
                 : definition_.kind == Kind::kDropIndex ? DropIndex(name)
                                                        : DropConstraint(name));
    }
    return later_;
  }

 private:
  std::string Altering(std::string_view command) const {
    return fmt::format("ALTER TABLE {} {};", table_.Quoted(), command);
  }
  void Later(std::string_view command) { later_ += Altering(command); }
  void SetOption(const std::string& name, const std::string& value) {
    Later(fmt::format("SET ({} = {})", QuoteIdentifier(name), QuoteLiteral(value)));
  }
  void ResetOption(const std::string& name) {
    if (table_.options.contains(name)) Later(fmt::format("RESET ({})", QuoteIdentifier(name)));
  }

  static Result<const StoredColumn*> ColumnOf(const StoredTable& table, const std::string& name) {
    if (const StoredColumn* const column = table.FindColumn(name)) return column;
    return Numbered(1911, fmt::format("Column name '{}' does not exist in the table.", name));
  }
  static Result<std::string> ListOf(const StoredTable& table, const ast::NameList& written) {
    ast::NameList names;
    for (const std::string& name : written) {
      HELIOS_TRY(const StoredColumn* const column, ColumnOf(table, name));
      names.push_back(column->name);
    }
    return sql::dialect::ListOf(names, QuoteIdentifier);
  }

  // In parentheses, with the columns as they are stored.
  std::string TextOf(const ast::Expr& written) const {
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
    KeepOwnRules(table_, tree);
    return "(" + sql::Deparse(*tree) + ")";
  }

  // --- columns

  std::string DefaultText(const ast::Expr& value, const std::string& type) const {
    const auto* const constant = ast::TryAs<ast::Constant>(&value);
    const bool is_text = type.starts_with("character") || type == "text";
    const bool is_number = type.ends_with("int") || type == "integer";
    if (constant != nullptr &&
        (constant->constant_kind == ast::ConstantKind::kNull ||
         (is_text && constant->constant_kind == ast::ConstantKind::kString) ||
         (is_number && constant->constant_kind == ast::ConstantKind::kInteger))) {
      return TextOf(value);
    }
    // A text that is too long is an error when a row gets it.
    return fmt::format("{}._cast({}, NULL::{})", syntax::kFormulaSchema, TextOf(value),
                       is_text ? "text" : type);
  }

  void NoteDefault(const std::string& column, const std::string& name, const std::string& text) {
    SetOption(DefaultOption(column),
              (name.empty() ? table_.DefaultName(column) : name) + "\n" + text);
  }

  Result<std::string> TypeOfComputed(const std::string& value) {
    std::string columns;
    for (const StoredColumn& column : table_.columns) {
      if (column.type.empty()) continue;
      columns += fmt::format(", NULL::{} AS {}", column.type, QuoteIdentifier(column.name));
    }
    HELIOS_TRY(const compute::PreparedPtr query,
               engine_session_.session().Prepare(
                   fmt::format("SELECT {} FROM (SELECT 1{}) t", value, columns), {}));
    HELIOS_TRY(engine_session_.EndStatement());
    return FormatType(query->description.fields->front().type, nullptr);
  }

  static std::string TypeText(const ColumnSpec& column) {
    const std::string type = syntax::StoredTypeText(*column.type);
    if (!HoldsText(*column.type)) return type;
    return fmt::format("{} COLLATE pg_catalog.{}", type, QuoteIdentifier(CollationOf(column)));
  }

  // What the engine's type does not tell.
  void NoteType(const std::string& name, const ColumnSpec& column) {
    const DataType& type = *column.type;
    if (type.kind == TypeKind::kTinyInt) {
      Later(fmt::format("ADD CONSTRAINT {} CHECK ({} BETWEEN 0 AND 255)",
                        QuoteIdentifier(RangeCheckName(name)), QuoteIdentifier(name)));
    }
    const DataType usual = syntax::DataTypeOf(syntax::StoredType(type));
    const bool looks_old = type.kind == TypeKind::kDateTime2 && type.scale == 3;
    if (usual.kind == type.kind && usual.length == type.length && !looks_old &&
        !column.is_called_numeric)
      return;
    Later(fmt::format("ALTER {} SET (declared_type = {})", QuoteIdentifier(name),
                      QuoteLiteral(column.is_called_numeric
                                       ? fmt::format("numeric({},{})", type.precision, type.scale)
                                       : syntax::TextOf(type))));
  }

  Result<std::string> ColumnText(const ColumnSpec& column) {
    const std::string name = QuoteIdentifier(column.name);
    const std::string_view nulls = column.is_nullable.value_or(true) ? "" : " NOT NULL";
    if (column.value.tree != nullptr)
      NoteDefault(column.name, column.default_name, column.value.text);
    if (!column.type.has_value()) {
      const std::string value = TextOf(*column.value.tree);
      HELIOS_TRY(const std::string type, TypeOfComputed(value));
      const bool is_text = type == "text" || type.starts_with("character");
      return fmt::format("{} {}{}{} GENERATED ALWAYS AS {} STORED{}", name, type,
                         is_text ? " COLLATE " : "", is_text ? syntax::kCollation : "", value,
                         nulls);
    }
    NoteType(column.name, column);
    std::string text = fmt::format("{} {}{}", name, TypeText(column), nulls);
    if (column.is_identity) {
      text += fmt::format(" GENERATED ALWAYS AS IDENTITY (START WITH {0} INCREMENT BY {1} {2} {0})",
                          column.seed, column.increment,
                          column.increment > 0 ? "MINVALUE" : "MAXVALUE");
    }
    if (column.value.tree == nullptr) return text;
    const std::string value = DefaultText(*column.value.tree, table_.FindColumn(column.name)->type);
    if (!nulls.empty() || column.fills_rows) return text + " DEFAULT " + value;
    // Rows that are there already get NULL.
    Later(fmt::format("ALTER {} SET DEFAULT {}", name, value));
    return text;
  }

  Status AlterColumn(const ColumnSpec& changed) {
    HELIOS_TRY(const StoredColumn* const column, ColumnOf(table_, changed.name));
    if (!changed.type.has_value()) return Numbered(102, "ALTER COLUMN needs a type.");
    const std::string name = QuoteIdentifier(column->name);
    const std::string check = table_.FindConstraint(RangeCheckName(column->name));
    if (!check.empty()) Later("DROP CONSTRAINT " + QuoteIdentifier(check));
    const SqlType type = syntax::StoredType(*changed.type);
    const bool was_text = column->type == "text" || column->type.starts_with("character");
    const bool stays =
        FormatType(type, nullptr) == column->type || (was_text && HoldsText(*changed.type));
    Later(fmt::format(
        "ALTER {} TYPE {}{}", name, TypeText(changed),
        stays ? ""
              : fmt::format(" USING {}._cast({}, NULL::{})", syntax::kFormulaSchema, name,
                            HoldsText(*changed.type) ? "text" : FormatType(type, nullptr))));
    const bool is_key = std::ranges::count(table_.primary_key, column->name) > 0;
    if (!is_key && !column->is_identity) {
      Later(fmt::format("ALTER {} {} NOT NULL", name,
                        changed.is_nullable.value_or(true) ? "DROP" : "SET"));
    }
    NoteType(column->name, changed);
    return Status::Ok();
  }

  // --- constraints and indexes

  // An index of the engine has its name within the schema, and one of T-SQL within its table.
  Result<std::string> FreeIndexName(const std::string& name) {
    if (!table_.FindIndex(name).empty()) {
      return Numbered(
          1913, fmt::format("An index with the name '{}' already exists on the table '{}'.", name,
                            table_.name));
    }
    HELIOS_TRY(
        const std::vector<Row> others,
        engine_session_.Query("SELECT 1 FROM pg_class WHERE relname = " + QuoteLiteral(name)));
    return others.empty() || table_.oid == 0 ? name : fmt::format("{}${}", name, table_.oid);
  }

  Status AddIndex(const KeySpec& index) {
    HELIOS_TRY(const std::string name, FreeIndexName(index.name));
    ast::NameList keys;
    for (size_t i = 0; i < index.columns.size(); ++i) {
      HELIOS_TRY(const StoredColumn* const column, ColumnOf(table_, index.columns[i]));
      keys.push_back(QuoteIdentifier(column->name) + (index.is_descending[i] ? " DESC" : ""));
    }
    HELIOS_TRY(const std::string included, ListOf(table_, index.included));
    const bool is_unique = index.kind == KeySpec::Kind::kUniqueIndex;
    later_ += fmt::format("CREATE {}INDEX {} ON {} ({}){}{}{};", is_unique ? "UNIQUE " : "",
                          QuoteIdentifier(name), table_.Quoted(), fmt::join(keys, ", "),
                          included.empty() ? "" : " INCLUDE (" + included + ")",
                          is_unique ? " NULLS NOT DISTINCT" : "",
                          index.expr.tree == nullptr ? "" : " WHERE " + TextOf(*index.expr.tree));
    return Status::Ok();
  }

  Status AddDefault(const KeySpec& key) {
    HELIOS_TRY(const StoredColumn* const column, ColumnOf(table_, key.columns[0]));
    if (column->has_default) return Numbered(1781, "Column already has a DEFAULT bound to it.");
    Later(fmt::format("ALTER {} SET DEFAULT {}", QuoteIdentifier(column->name),
                      DefaultText(*key.expr.tree, column->type)));
    NoteDefault(column->name, key.name, key.expr.text);
    return Status::Ok();
  }

  Result<std::string> ReferenceText(const KeySpec& key) {
    StoredTable other = table_;
    const bool is_own = table_.oid == 0 && EqualsIgnoringCase(key.referenced.name, table_.name) &&
                        (key.referenced.schema.empty() || table_.schema.empty() ||
                         EqualsIgnoringCase(key.referenced.schema, table_.schema));
    if (!is_own) {
      HELIOS_TRY(other, FindTable(engine_session_, key.referenced));
    }
    HELIOS_TRY(
        const std::string columns,
        ListOf(other, key.referenced_columns.empty() ? other.primary_key : key.referenced_columns));
    return fmt::format("REFERENCES {}{}{}", other.Quoted(),
                       columns.empty() ? "" : " (" + columns + ")", key.actions);
  }

  Result<std::string> ConstraintText(const KeySpec& key) {
    using Kind = KeySpec::Kind;
    std::string head =
        key.name.empty() ? "" : fmt::format("CONSTRAINT {} ", QuoteIdentifier(key.name));
    const std::string_view validity = definition_.checks_rows ? "" : " NOT VALID";
    if (key.kind == Kind::kCheck)
      return fmt::format("{}CHECK {}{}", head, TextOf(*key.expr.tree), validity);
    HELIOS_TRY(const std::string columns, ListOf(table_, key.columns));
    if (key.kind == Kind::kUnique)
      return fmt::format("{}UNIQUE NULLS NOT DISTINCT ({})", head, columns);
    if (key.kind == Kind::kForeign) {
      HELIOS_TRY(const std::string reference, ReferenceText(key));
      return fmt::format("{}FOREIGN KEY ({}) {}{}", head, columns, reference, validity);
    }
    return fmt::format("{}PRIMARY KEY ({})", head, columns);
  }

  Status NoteNewParts() {
    for (const ColumnSpec& column : definition_.columns) {
      if (table_.FindColumn(column.name) != nullptr) {
        return Numbered(2705,
                        fmt::format("Column name '{}' in table '{}' is specified more than once.",
                                    column.name, table_.name));
      }
      const bool has_type = column.type.has_value();
      table_.columns.push_back(
          {.name = column.name,
           .type = has_type ? FormatType(syntax::StoredType(*column.type), nullptr) : "",
           .is_national = has_type && column.type->is_national()});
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

  // The new columns and constraints. All else goes to later_.
  Result<ast::NameList> Parts() {
    HELIOS_TRY(NoteNewParts());
    ast::NameList parts;
    for (const ColumnSpec& column : definition_.columns) {
      HELIOS_TRY(std::string text, ColumnText(column));
      parts.push_back(std::move(text));
    }
    for (const KeySpec& key : definition_.keys) {
      if (key.kind >= KeySpec::Kind::kDefault) {
        HELIOS_TRY(key.kind == KeySpec::Kind::kDefault ? AddDefault(key) : AddIndex(key));
        continue;
      }
      HELIOS_TRY(std::string text, ConstraintText(key));
      parts.push_back(std::move(text));
    }
    return parts;
  }

  // --- DROP

  Status Missing(int32_t number, std::string_view what, const std::string& name) const {
    if (definition_.if_exists) return Status::Ok();
    return Numbered(number, fmt::format("The table '{}' has no {} '{}'.", table_.name, what, name));
  }

  Status DropColumn(const std::string& written) {
    const StoredColumn* const column = table_.FindColumn(written);
    if (column == nullptr) return Missing(4924, "column", written);
    Later("DROP COLUMN " + QuoteIdentifier(column->name));
    ResetOption(DefaultOption(column->name));
    return Status::Ok();
  }

  Status DropIndex(const std::string& written) {
    const std::string index = table_.FindIndex(written);
    if (index.empty()) return Missing(3701, "index", written);
    later_ += fmt::format("DROP INDEX {};", sql::QuoteQualifiedName({table_.schema, index}));
    return Status::Ok();
  }

  Status DropConstraint(const std::string& written) {
    for (const StoredColumn& column : table_.columns) {
      if (!column.has_default || !EqualsIgnoringCase(table_.DefaultName(column.name), written))
        continue;
      Later(fmt::format("ALTER {} DROP DEFAULT", QuoteIdentifier(column.name)));
      ResetOption(DefaultOption(column.name));
      return Status::Ok();
    }
    const std::string constraint = table_.FindConstraint(written);
    if (constraint.empty()) return Missing(3728, "constraint", written);
    Later("DROP CONSTRAINT " + QuoteIdentifier(constraint));
    return Status::Ok();
  }

  EngineSession& engine_session_;
  const syntax::Definition& definition_;
  StoredTable table_;
  std::string later_;  // Statements behind the main one.
};

}  // namespace

Result<std::string> ScriptOfNewTable(EngineSession& engine_session,
                                     const syntax::Definition& definition, StoredObject table) {
  return TableScript(engine_session, definition, StoredTable{std::move(table)}).Create();
}

Result<std::string> ScriptOfAlteration(EngineSession& engine_session,
                                       const syntax::Definition& definition) {
  HELIOS_TRY(StoredTable table, FindTable(engine_session, definition.name));
  return TableScript(engine_session, definition, std::move(table)).Alter();
}

}  // namespace helios::tsql

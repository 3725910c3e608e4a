// CREATE TABLE ... INHERITS: the columns and checks that a table has from its parents, and what its
// own definitions add to them.
//
// The columns of the parents come first, in the order of the parents. Several columns of one name
// become one. So does a column that the statement defines itself.

#include <algorithm>

#include "common/catalog/collation.h"
#include "common/catalog/inheritance.h"
#include "common/types/io.h"
#include "common/types/text.h"
#include "query/ddl/tables/table_builder.h"

namespace helios::compute {

namespace ast = sql::ast;

namespace {

Error BadColumn() { return Error(ErrorCode::kInvalidColumnDefinition); }

char StorageOf(const catalog::Column& column) {
  const TypeInfo* const type = FindType(column.type.oid);
  return column.storage != 0 || type == nullptr ? column.storage : type->storage;
}

std::string_view StorageName(char storage) {
  switch (storage) {
    case 'p':
      return "PLAIN";
    case 'm':
      return "MAIN";
    case 'e':
      return "EXTERNAL";
    default:
      return "EXTENDED";
  }
}

std::string CollationName(SessionCatalog& catalog, Oid collation) {
  const std::string name =
      catalog.Lookup().NameOf(type_oid::kRegcollation, collation).value_or("default");
  return name.starts_with('"') ? name : "\"" + name + "\"";
}

void SendMerging(SessionCatalog& catalog, const std::string& what) {
  catalog.state().SendNotice(Notice::Severity::kNotice, "00000", "merging " + what);
}

}  // namespace

// `word`: "inherited column" or "column".
Status TableBuilder::CheckSameColumn(std::string_view word, const catalog::Column& known,
                                     const catalog::Column& other) const {
  if (!(known.type == other.type)) {
    return Error(ErrorCode::kDatatypeMismatch)
        .Message("{} \"{}\" has a type conflict", word, known.name)
        .Detail("{} versus {}", FormatType(known.type, &catalog_.Lookup()),
                FormatType(other.type, &catalog_.Lookup()));
  }
  const Oid collation = catalog::CollationOf(editor_.current(), known);
  const Oid other_collation = catalog::CollationOf(editor_.current(), other);
  if (collation != other_collation) {
    return Error(ErrorCode::kCollationMismatch)
        .Message("{} \"{}\" has a collation conflict", word, known.name)
        .Detail("{} versus {}", CollationName(catalog_, collation),
                CollationName(catalog_, other_collation));
  }
  return Status::Ok();
}

Status TableBuilder::InheritFrom(const std::vector<Oid>& parents) {
  for (const Oid oid : parents) {
    const catalog::Table& parent = *editor_.current().FindTable(oid);
    if (parent.temporary && !table_->temporary) {
      return Error(ErrorCode::kWrongObjectType)
          .Message("cannot inherit from temporary relation \"{}\"", parent.name);
    }
    for (const catalog::Column& column : parent.columns) {
      if (!column.dropped) HELIOS_TRY(InheritColumn(column));
    }
    for (const catalog::Constraint& check : parent.constraints) {
      if (catalog::FindInheritedCheck(parent, check.name) == &check) {
        HELIOS_TRY(InheritCheck(parent, check));
      }
    }
  }
  table_->inherits = parents;
  return Status::Ok();
}

Status TableBuilder::InheritColumn(const catalog::Column& above) {
  const auto known = std::ranges::find(table_->columns, above.name, &catalog::Column::name);
  if (known == table_->columns.end()) {
    HELIOS_TRY(CheckColumnCount());
    catalog::Column column;
    column.number = static_cast<int16_t>(table_->columns.size() + 1);
    column.name = above.name;
    column.type = above.type;
    column.not_null = above.not_null;
    column.default_sql = above.default_sql;
    column.generated = above.generated;
    column.collation = above.collation;
    column.storage = above.storage;
    column.is_local = false;
    table_->columns.push_back(std::move(column));
    return Status::Ok();
  }
  SendMerging(catalog_, fmt::format("multiple inherited definitions of column \"{}\"", above.name));
  HELIOS_TRY(CheckSameColumn("inherited column", *known, above));
  if (StorageOf(*known) != StorageOf(above)) {
    return Error(ErrorCode::kDatatypeMismatch)
        .Message("inherited column \"{}\" has a storage parameter conflict", above.name)
        .Detail("{} versus {}", StorageName(StorageOf(*known)), StorageName(StorageOf(above)));
  }
  if (known->generated != above.generated) {
    return Error(ErrorCode::kDatatypeMismatch)
        .Message("inherited column \"{}\" has a generation conflict", above.name);
  }
  known->not_null = known->not_null || above.not_null;
  if (known->default_sql.empty()) {
    known->default_sql = above.default_sql;
  } else if (!above.default_sql.empty() && above.default_sql != known->default_sql) {
    default_conflicts_.insert(static_cast<size_t>(known - table_->columns.begin()));
  }
  return Status::Ok();
}

Status TableBuilder::InheritCheck(const catalog::Table& parent, const catalog::Constraint& above) {
  if (const catalog::Constraint* known = table_->FindConstraint(above.name)) {
    if (known->check_sql == above.check_sql) return Status::Ok();
    return Error(ErrorCode::kDuplicateObject)
        .Message(
            "check constraint name \"{}\" appears multiple times but with different expressions",
            above.name);
  }
  catalog::Constraint check = above;
  HELIOS_TRY(check.oid, catalog_.NewOid());
  for (int16_t& number : check.columns) {
    number = table_->FindColumn(parent.FindColumn(number)->name)->number;
  }
  check.is_local = false;
  check.validated = check.enforced = true;  // There are no rows.
  check.comment.clear();
  table_->constraints.push_back(std::move(check));
  return Status::Ok();
}

// --- what the statement defines

Result<size_t> TableBuilder::PlaceColumn(catalog::Column column) {
  ++defined_count_;
  const auto known = std::ranges::find_if(table_->columns, [&column](const auto& other) {
    return !other.dropped && other.name == column.name;
  });
  if (known == table_->columns.end()) {
    HELIOS_TRY(CheckColumnCount());
    table_->columns.push_back(std::move(column));
    return table_->columns.size() - 1;
  }
  const auto index = static_cast<size_t>(known - table_->columns.begin());
  if (index + 1 == defined_count_) {
    SendMerging(catalog_, fmt::format("column \"{}\" with inherited definition", column.name));
  } else {
    Notice notice;
    notice.info.message =
        fmt::format("moving and merging column \"{}\" with inherited definition", column.name);
    notice.info.detail = "User-specified column moved to the position of the inherited column.";
    catalog_.state().SendNotice(std::move(notice));
  }
  HELIOS_TRY(CheckSameColumn("column", *known, column));
  known->is_local = true;
  known->not_null = known->not_null || column.not_null;
  if (column.storage != 0) known->storage = column.storage;
  if (column.identity != catalog::Identity::kNone) {  // Of LIKE, as what follows.
    HELIOS_TRY(ReplaceDefault(index, ast::ConstraintKind::kIdentity));
    known->identity = column.identity;
  }
  if (!column.default_sql.empty()) {
    HELIOS_TRY(ReplaceDefault(
        index, column.generated ? ast::ConstraintKind::kGenerated : ast::ConstraintKind::kDefault));
    known->default_sql = std::move(column.default_sql);
    known->generated = column.generated;
  }
  redefined_.insert(index);
  return index;
}

// The column gives up the default that it has from its parents, for one of this kind.
Status TableBuilder::ReplaceDefault(size_t index, ast::ConstraintKind kind) {
  catalog::Column& column = table_->columns[index];
  if (column.generated) {
    if (kind == ast::ConstraintKind::kGenerated) {
      return BadColumn()
          .Message("child column \"{}\" specifies generation expression", column.name)
          .Hint(
              "Omit the generation expression in the definition of the child table column to "
              "inherit the generation expression from the parent table.");
    }
    return BadColumn().Message("column \"{}\" inherits from generated column but specifies {}",
                               column.name,
                               kind == ast::ConstraintKind::kIdentity ? "identity" : "default");
  }
  column.default_sql.clear();
  default_conflicts_.erase(index);
  return Status::Ok();
}

Status TableBuilder::ApplyToColumn(const ast::Constraint& constraint, size_t index) {
  if (!redefined_.contains(index)) return ApplyColumnConstraint(constraint, index);
  switch (constraint.constraint) {
    case ast::ConstraintKind::kNull:
      return Status::Ok();  // What a parent asks stays.
    case ast::ConstraintKind::kDefault:
    case ast::ConstraintKind::kIdentity:
    case ast::ConstraintKind::kGenerated:
      HELIOS_TRY(ReplaceDefault(index, constraint.constraint));
      break;
    default:
      break;
  }
  return ApplyColumnConstraint(constraint, index);
}

bool TableBuilder::IsDefined(std::string_view column) const {
  const catalog::Column* const known = table_->FindColumn(column);
  return known != nullptr && (!IsNew() || known->is_local);
}

Status TableBuilder::CheckInherited() const {
  if (default_conflicts_.empty()) return Status::Ok();
  const catalog::Column& column = table_->columns[*default_conflicts_.begin()];
  if (column.generated) {
    return BadColumn()
        .Message("column \"{}\" inherits conflicting generation expressions", column.name)
        .Hint("To resolve the conflict, specify a generation expression explicitly.");
  }
  return BadColumn()
      .Message("column \"{}\" inherits conflicting default values", column.name)
      .Hint("To resolve the conflict, specify a default explicitly.");
}

Result<bool> TableBuilder::MergeCheck(const catalog::Constraint& check) {
  const auto known = std::ranges::find_if(table_->constraints, [&check](const auto& other) {
    return other.name == check.name && !other.is_local;
  });
  if (known == table_->constraints.end()) return false;
  if (known->check_sql != check.check_sql) {
    return Error(ErrorCode::kDuplicateObject)
        .Message("constraint \"{}\" for relation \"{}\" already exists", check.name, table_->name);
  }
  const bool is_vaguer = check.validated && !known->validated;
  if (check.no_inherit || is_vaguer) {
    return Error(ErrorCode::kInvalidObjectDefinition)
        .Message("constraint \"{}\" conflicts with {} constraint on relation \"{}\"", check.name,
                 check.no_inherit ? "inherited" : "NOT VALID", table_->name);
  }
  SendMerging(catalog_, fmt::format("constraint \"{}\" with inherited definition", check.name));
  known->is_local = true;
  return true;
}

}  // namespace helios::compute

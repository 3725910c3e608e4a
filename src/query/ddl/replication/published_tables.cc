#include "query/ddl/replication/published_tables.h"

#include <algorithm>

#include "common/catalog/collation.h"
#include "common/expr/expr.h"
#include "query/ddl/ddl_editor.h"
#include "query/ddl/tables/own_columns.h"
#include "query/session/access/privileges.h"
#include "query/sql/ast/util.h"
#include "query/sql/planner.h"

namespace helios::compute {

namespace {

namespace ast = sql::ast;

Status CheckPublishable(const catalog::Table& table) {
  if (catalog::IsPublishable(table)) return Status::Ok();
  return Error(ErrorCode::kInvalidParameterValue)
      .Message("cannot add relation \"{}\" to publication", table.name)
      .Detail("This operation is not supported for {}s.",
              table.temporary ? "temporary table" : KindName(table));
}

// Without publish_via_partition_root, each partition goes by what is said of itself.
Status CheckPartitioned(const catalog::Publication& publication, const catalog::Table& table,
                        const ast::PublicationMember& member) {
  if (table.table_kind != catalog::TableKind::kPartitioned || publication.via_root) {
    return Status::Ok();
  }
  if (member.where == nullptr && member.columns.empty()) return Status::Ok();
  const bool has_filter = member.where != nullptr;
  return Error(ErrorCode::kInvalidParameterValue)
      .Message("cannot use {} for relation \"{}\"",
               has_filter ? "publication WHERE clause" : "column list", table.name)
      .Detail("{} cannot be used for a partitioned table when publish_via_partition_root is false.",
              has_filter ? "WHERE clause" : "A column list");
}

Result<std::vector<int16_t>> ReadColumnList(const catalog::Table& table,
                                            const ast::NameList& names) {
  std::vector<int16_t> numbers;
  for (const std::string& name : names) {
    const catalog::Column* column = table.FindColumn(name);
    if (column == nullptr && !IsSystemColumnName(name)) {
      return Error(ErrorCode::kUndefinedColumn)
          .Message("column \"{}\" of relation \"{}\" does not exist", name, table.name);
    }
    if (column == nullptr || column->generated) {
      return Error(ErrorCode::kInvalidColumnReference)
          .Message("cannot use {} column \"{}\" in publication column list",
                   column == nullptr ? "system" : "generated", name);
    }
    if (std::ranges::count(numbers, column->number) > 0) {
      return Error(ErrorCode::kDuplicateObject)
          .Message("duplicate column \"{}\" in publication column list", name);
    }
    numbers.push_back(column->number);
  }
  std::ranges::sort(numbers);
  return numbers;
}

Status InvalidRowFilter(std::string_view why) {
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("invalid publication WHERE expression")
      .Detail("{}", why);
}

// A filter runs long after its rows were written, without the catalog of then. So it must not need
// any object of a user.
Status CheckFilterWords(SessionCatalog& catalog, const catalog::Table& table,
                        const ast::Expr& filter) {
  std::string_view why;
  ast::WalkExprs(filter, [&](const ast::Expr& node) {
    const auto* column = ast::TryAs<ast::ColumnRef>(&node);
    if (node.kind == ast::ExprKind::kSubquery) {
      why = "Only columns, constants, and built-in operators, types and functions are allowed.";
    } else if (column != nullptr && !column->star &&
               table.FindColumn(column->names.back()) == nullptr &&
               IsSystemColumnName(column->names.back())) {
      why = "System columns are not allowed.";
    } else if (const auto* collate = ast::TryAs<ast::Collate>(&node)) {
      for (const catalog::Object* known : catalog.Current()->UsersOf(catalog::kPgCollation)) {
        if (known->name == collate->collation.back()) {
          why = "User-defined collations are not allowed.";
        }
      }
    }
    return why.empty() ? ast::WalkStep::kDescend : ast::WalkStep::kStop;
  });
  return why.empty() ? Status::Ok() : InvalidRowFilter(why);
}

Result<catalog::Definition> ReadRowFilter(SessionCatalog& catalog, const catalog::Table& table,
                                          const ast::Expr& filter) {
  HELIOS_TRY(CheckFilterWords(catalog, table, filter));
  std::vector<sql::TableColumn> columns;
  std::vector<Oid> collations;
  for (const catalog::Column& column : table.columns) {
    if (column.dropped) continue;
    columns.push_back({column.name, column.type, column.generated});
    collations.push_back(column.collation);
  }
  sql::PlannerContext context = catalog.MakePlannerContext();
  HELIOS_TRY(
      sql::BoundTableExpression bound,
      sql::BindTableExpression(*WithoutSchema(filter, *catalog.Current(), table), table.name,
                               columns, sql::ExpressionPurpose::kRowFilter, {}, "", context));
  bool has_user_type = false;
  expr::Walk(*bound.expr, [&has_user_type](const expr::Expr& node) {
    const TypeInfo* type = FindType(node.type.oid);
    has_user_type |= type == nullptr || !type->extension.empty();
    return true;
  });
  if (has_user_type) return InvalidRowFilter("User-defined types are not allowed.");
  for (const uint32_t position : bound.columns) {
    if (collations[position] == kInvalidOid) continue;
    return InvalidRowFilter("Columns with a collation of their own are not allowed.");
  }
  return std::move(bound.sql);
}

}  // namespace

Result<std::shared_ptr<catalog::PublishedTable>> MakePublishedTable(
    SessionCatalog& catalog, const catalog::Publication& publication, const catalog::Table& table,
    const ast::PublicationMember& member) {
  HELIOS_TRY(CheckPublishable(table));
  HELIOS_TRY(CheckPartitioned(publication, table, member));
  auto entry = std::make_shared<catalog::PublishedTable>();
  entry->name = catalog::MemberName(publication.oid, table.oid);
  entry->publication = publication.oid;
  entry->table = table.oid;
  if (member.where != nullptr) {
    HELIOS_TRY(entry->filter_sql, ReadRowFilter(catalog, table, *member.where));
  }
  HELIOS_TRY(entry->columns, ReadColumnList(table, member.columns));
  return entry;
}

}  // namespace helios::compute

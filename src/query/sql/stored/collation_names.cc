#include "query/sql/stored/collation_names.h"

#include "common/catalog/collation.h"
#include "common/catalog/names.h"
#include "query/sql/ast/expr_forms.h"
#include "query/sql/ast/util.h"
#include "query/sql/deparse/deparse.h"
#include "query/sql/parser/parser.h"

namespace helios::sql {

void NameCollationBySchema(const catalog::CatalogTypeLookup& lookup, ast::Expr& expr) {
  auto* collate = ast::TryAs<ast::Collate>(&expr);
  if (collate == nullptr) return;
  const Result<Oid> oid =
      lookup.ResolveName(type_oid::kRegcollation, QuoteQualifiedName(collate->collation));
  if (!oid.ok()) return;
  const catalog::Collation* collation = catalog::FindCollation(lookup.snapshot(), *oid);
  const catalog::Schema* schema = lookup.snapshot().FindSchema(collation->schema);
  collate->collation = {collation->name};
  if (*oid < kFirstUserOid || schema == nullptr) return;
  collate->collation.insert(collate->collation.begin(), schema->name);
}

void NameCollationBySearchPath(const catalog::CatalogTypeLookup& lookup, ast::Expr& expr) {
  auto* collate = ast::TryAs<ast::Collate>(&expr);
  if (collate == nullptr) return;
  const Result<Oid> oid =
      lookup.ResolveName(type_oid::kRegcollation, QuoteQualifiedName(collate->collation));
  if (!oid.ok()) return;
  const auto shown = lookup.NameOf(type_oid::kRegcollation, *oid);
  auto names = catalog::ParseQualifiedName(shown.value_or(""));
  if (names.ok()) collate->collation = std::move(names).value();
}

bool NamesCollation(std::string_view stored_sql, std::string_view schema, std::string_view name) {
  if (stored_sql.find(" COLLATE ") == std::string_view::npos) return false;
  const auto tree = ParseExpression(stored_sql);
  bool found = false;
  if (!tree.ok()) return false;
  ast::WalkExprs(static_cast<const ast::Expr&>(**tree), [&](const ast::Expr& expr) {
    const auto* collate = ast::TryAs<ast::Collate>(&expr);
    found |= collate != nullptr && collate->collation.size() == 2 &&
             collate->collation[0] == schema && collate->collation[1] == name;
    return found ? ast::WalkStep::kStop : ast::WalkStep::kDescend;
  });
  return found;
}

}  // namespace helios::sql

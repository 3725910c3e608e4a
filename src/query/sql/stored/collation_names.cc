#include "query/sql/stored/collation_names.h"

#include "common/catalog/names.h"
#include "query/sql/ast/expr_forms.h"
#include "query/sql/deparse/deparse.h"

namespace helios::sql {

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

}  // namespace helios::sql

#include "query/sql/stored/collation_keys.h"

#include "common/catalog/index_methods.h"
#include "common/expr/collation.h"
#include "common/expr/guarded_calls.h"
#include "query/sql/stored/stored_expressions.h"

namespace helios::sql {

namespace {
namespace t = type_oid;
using expr::As;
using expr::CollationFunction;
using expr::ExprKind;
using expr::ExprPtr;
using expr::GetCollationFunction;
}  // namespace

ExprPtr MakeCollationKey(ExprPtr text, const catalog::Collation& collation, bool keeps_text) {
  // A cast that leaves the bytes alone would hide that an index has the same key. Nor has a key the
  // padding of a char.
  while (text->kind == ExprKind::kCast &&
         (As<expr::CastExpr>(*text).method == expr::CastExpr::Method::kBinary ||
          (text->children[0]->type.oid == t::kBpchar && text->type.typmod < 0)) &&
         (text->type.oid == t::kText || text->type.oid == t::kVarchar)) {
    ExprPtr operand = std::move(text->children[0]);
    text = std::move(operand);
  }
  const bool has_text = keeps_text || collation.deterministic;
  auto key = std::make_unique<expr::FunctionExpr>(
      GetCollationFunction(has_text ? CollationFunction::kTextKey : CollationFunction::kKey),
      SqlType{t::kText, -1});
  key->location = text->location;
  key->children.push_back(std::move(text));
  key->children.push_back(std::make_unique<expr::ConstantExpr>(Value::Text(collation.locale)));
  return key;
}

const expr::Expr* TextOfCollationKey(const expr::Expr& key) {
  if (key.kind != ExprKind::kFunction) return nullptr;
  const expr::ScalarFunction* function = As<expr::FunctionExpr>(key).function;
  const bool is_key = function == GetCollationFunction(CollationFunction::kKey) ||
                      function == GetCollationFunction(CollationFunction::kTextKey);
  return is_key ? key.children[0].get() : nullptr;
}

const catalog::Collation* KeyCollation(const catalog::Snapshot& snapshot,
                                       const catalog::Index& index, Oid collation) {
  if (collation <= catalog::kPosixCollation) return nullptr;
  const catalog::Collation* found = catalog::FindCollation(snapshot, collation);
  if (found == nullptr || !catalog::IsLinguistic(*found)) return nullptr;
  const catalog::IndexMethod& method = catalog::MethodOf(index);
  if (!found->deterministic) return method.has_nondeterministic_collations ? found : nullptr;
  return method.is_ordered && !index.unique ? found : nullptr;
}

const catalog::Collation* KeyCollation(const catalog::Snapshot& snapshot,
                                       const catalog::Table& table, const catalog::Index& index,
                                       const catalog::IndexKey& key) {
  if (key.column == 0) return nullptr;
  const catalog::Column* column = table.FindColumn(key.column);
  const bool has_own =
      key.collation != kInvalidOid || (column != nullptr && HasOwnCollation(snapshot, *column));
  if (!has_own) return nullptr;
  return KeyCollation(snapshot, index, catalog::CollationOf(snapshot, table, key));
}

size_t CountPlainParts(const catalog::Snapshot& snapshot, const catalog::Table& table,
                       const catalog::Index& index) {
  size_t count = 0;
  while (count < index.keys.size() && index.keys[count].column != 0 &&
         KeyCollation(snapshot, table, index, index.keys[count]) == nullptr) {
    ++count;
  }
  return count;
}

std::string OrderVersions(const catalog::Table& table, const catalog::Index& index,
                          PlannerContext& context) {
  std::string versions;
  for (const catalog::IndexKey& key : index.keys) {
    const bool is_value =
        key.column != 0 && KeyCollation(*context.snapshot, table, index, key) == nullptr;
    if (is_value) continue;
    const auto part = binder::BoundIndexPart(table, index, key, context);
    if (!part.ok()) continue;
    const expr::Expr& bound = expr::WithoutGuard(**part);
    if (TextOfCollationKey(bound) == nullptr) continue;
    const std::string& locale = As<expr::ConstantExpr>(*bound.children[1]).value.bytes();
    const Result<std::string> version = expr::CollationVersion(locale);
    versions += (versions.empty() ? "" : " ") + (version.ok() ? *version : "?");
  }
  return versions;
}

void NoteOrderVersions(const catalog::Table& table, PlannerContext& context,
                       catalog::Index* index) {
  const std::string name(kOrderVersionsOption);
  index->options.erase(name);
  std::string versions = OrderVersions(table, *index, context);
  if (!versions.empty()) index->options[name] = std::move(versions);
}

bool HasOldOrder(const catalog::Table& table, const catalog::Index& index,
                 PlannerContext& context) {
  if (index.options.empty()) return false;
  const auto noted = index.options.find(std::string(kOrderVersionsOption));
  return noted != index.options.end() && noted->second != OrderVersions(table, index, context);
}

}  // namespace helios::sql

// Keys of texts under a collation of ICU, in plans and in indexes.
//
// An index with such a collation keeps keys in place of texts, as if it were on an expression. A
// unique one under a deterministic collation keeps the texts: which of them are equal is a matter
// of their bytes, and no version of ICU can change it.
#pragma once

#include <string>
#include <string_view>

#include "common/catalog/collation.h"
#include "common/catalog/objects.h"
#include "common/expr/expr.h"
#include "query/sql/planner.h"

namespace helios::sql {

// `keeps_text`: the text can be taken out of the key again. Then keys differ of texts that a
// collation without determinism holds to be equal.
expr::ExprPtr MakeCollationKey(expr::ExprPtr text, const catalog::Collation& collation,
                               bool keeps_text = false);
// The text of which the expression makes a key; null: it makes none.
const expr::Expr* TextOfCollationKey(const expr::Expr& key);

// Whether a column's own collation, or that of its domain, may have a say.
inline bool HasOwnCollation(const catalog::Snapshot& snapshot, const catalog::Column& column) {
  return column.collation > catalog::kPosixCollation ||
         (column.type.oid >= kFirstUserOid &&
          catalog::CollationOf(snapshot, column.type.oid) > catalog::kPosixCollation);
}

// The collation by whose keys the index keeps a part that has this one; null: it keeps the value.
const catalog::Collation* KeyCollation(const catalog::Snapshot& snapshot,
                                       const catalog::Index& index, Oid collation);
// The same for a plain column.
const catalog::Collation* KeyCollation(const catalog::Snapshot& snapshot,
                                       const catalog::Table& table, const catalog::Index& index,
                                       const catalog::IndexKey& key);
// How many parts of the index, from the first on, are columns that it keeps as they are.
size_t CountPlainParts(const catalog::Snapshot& snapshot, const catalog::Table& table,
                       const catalog::Index& index);

// The versions of ICU's orders that the index keeps keys of; empty: it keeps none.
std::string OrderVersions(const catalog::Table& table, const catalog::Index& index,
                          PlannerContext& context);
// They are noted among the index's options, where users do not see them. Whoever fills the index
// calls this before.
void NoteOrderVersions(const catalog::Table& table, PlannerContext& context, catalog::Index* index);
inline constexpr std::string_view kOrderVersionsOption = "icu_versions";
// ICU has another order now than when the index was filled. Nobody may read it before REINDEX.
bool HasOldOrder(const catalog::Table& table, const catalog::Index& index, PlannerContext& context);

}  // namespace helios::sql

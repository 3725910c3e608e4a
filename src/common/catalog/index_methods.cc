#include "common/catalog/index_methods.h"

#include <algorithm>

#include "common/base/check.h"
#include "common/catalog/objects.h"

namespace helios::catalog {
namespace {

using Exclusion = IndexMethod::Exclusion;

// Entries are written with their rows, so that there is no list of pending ones.
constexpr IndexOption kGinOptions[] = {{"fastupdate"}, {"gin_pending_list_limit"}};
constexpr IndexOption kGistOptions[] = {{"fillfactor"}, {"buffering"}};
constexpr IndexOption kHnswOptions[] = {{"m", 2, 100}, {"ef_construction", 4, 1000}};
constexpr IndexOption kIvfflatOptions[] = {{"lists", 1, 32768}};

constexpr IndexMethod kMethods[] = {
    {.name = "btree",
     .oid = 403,
     .is_ordered = true,
     .is_clustering = true,
     .has_unique = true,
     .has_many_columns = true,
     .has_included_columns = true,
     .has_nondeterministic_collations = true,
     .exclusion = Exclusion::kEquality},
    {.name = "hash",
     .oid = 405,
     .has_nondeterministic_collations = true,
     .exclusion = Exclusion::kEquality},
    // Exclusion constraints, ltree and the types of btree_gist. MethodOf has the other form.
    {.name = "gist",
     .oid = 783,
     .class_extension = "btree_gist",
     .is_clustering = true,
     .has_many_columns = true,
     .has_included_columns = true,
     .exclusion = Exclusion::kAny},
    {.name = "gin",
     .oid = 2742,
     .kind = IndexKind::kInverted,
     .has_many_columns = true,
     .options = kGinOptions},
    {.name = "brin", .oid = 3580, .has_many_columns = true},
    // Texts, in the order of their values. MethodOf has the other form.
    {.name = "spgist", .oid = 4000},
    {.name = "hnsw",
     .oid = 11050,
     .kind = IndexKind::kHnsw,
     .extension = "vector",
     .options = kHnswOptions},
    {.name = "ivfflat",
     .oid = 11051,
     .kind = IndexKind::kIvfflat,
     .extension = "vector",
     .options = kIvfflatOptions},
    {.name = "bm25", .oid = 11052, .kind = IndexKind::kBm25, .extension = "pg_textsearch"},
};

template <typename Field, typename Value>
const IndexMethod* Find(Field field, const Value& value) {
  const auto* const found = std::ranges::find(kMethods, value, field);
  return found == std::end(kMethods) ? nullptr : found;
}

}  // namespace

const IndexMethod* FindIndexMethod(std::string_view name) { return Find(&IndexMethod::name, name); }
const IndexMethod* FindIndexMethod(Oid oid) { return Find(&IndexMethod::oid, oid); }
std::span<const IndexMethod> IndexMethods() { return kMethods; }

const IndexMethod& MethodOf(const Index& index) {
  const IndexMethod* const method = FindIndexMethod(index.method);
  HELIOS_CHECK(method != nullptr);  // Statements and records with others are refused.
  if (!index.has_cells) return *method;
  const auto inverted = [](std::string_view name) {
    IndexMethod form = *FindIndexMethod(name);
    form.kind = IndexKind::kInverted;
    form.options = kGistOptions;
    return form;
  };
  static const IndexMethod gist = inverted("gist"), spgist = inverted("spgist");
  return method->oid == gist.oid ? gist : spgist;
}

bool ArePartialNullsDistinct(const Index& index) {
  const auto option = index.options.find(kPartialNullsDistinctOption);
  return option == index.options.end() || option->second != "off";
}

}  // namespace helios::catalog

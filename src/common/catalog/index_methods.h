// The methods of indexes: USING btree and its kin.
//
// To add a method: a row in index_methods.cc, and the code that builds and searches its entries.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "common/base/ids.h"

namespace helios::catalog {

struct Index;

// How the entries of an index are found, which decides who builds and searches them.
enum class IndexKind : uint8_t {
  kByValue,   // In the order of their values: storage_api/layout.h.
  kInverted,  // By the words in a value, which are many for each row: storage_api/inverted_index.h.
  kHnsw,      // From near to far: storage_api/vector_index.h.
  kIvfflat,   // The same.
  kBm25,      // The same, by the scores of texts.
};

// A parameter of WITH (...).
struct IndexOption {
  std::string_view name;
  // Both 0: any value is taken, and changes nothing.
  uint32_t minimum = 0, maximum = 0;
};

// What statements may ask of a method is what PostgreSQL's can do, even where ours could do more.
struct IndexMethod {
  // By which operators a constraint may exclude rows that are in the index.
  enum class Exclusion : uint8_t { kNone, kEquality, kAny };

  std::string_view name;
  Oid oid = kInvalidOid;  // In pg_am.
  IndexKind kind = IndexKind::kByValue;
  std::string_view extension;  // That brings the method; empty: it is always there.
  // That brings the operator classes of ordinary types; empty: the method itself has them.
  std::string_view class_extension;
  bool is_ordered = false;  // ASC, DESC and NULLS FIRST, and rows in that order.
  bool is_clustering = false;
  bool has_unique = false;
  bool has_many_columns = false;
  bool has_included_columns = false;
  bool has_nondeterministic_collations = false;
  Exclusion exclusion = Exclusion::kNone;
  std::span<const IndexOption> options;  // An index kByValue takes any, and needs none.

  // BM25 counts: its entries are term vectors.
  bool is_vector() const {
    return kind == IndexKind::kHnsw || kind == IndexKind::kIvfflat || kind == IndexKind::kBm25;
  }
};

// Null: no method has this name, or OID.
const IndexMethod* FindIndexMethod(std::string_view name);
const IndexMethod* FindIndexMethod(Oid oid);
std::span<const IndexMethod> IndexMethods();
// The kind of GiST differs from index to index.
const IndexMethod& MethodOf(const Index& index);

inline constexpr char kOnDiskOption[] = "on_disk";
inline constexpr char kTextConfigOption[] = "text_config";

// A parameter of unique indexes, "on" or "off". Off is Oracle's rule: (1, NULL) is a duplicate of
// (1, NULL), but keys that have only NULLs are distinct.
inline constexpr char kPartialNullsDistinctOption[] = "partial_nulls_distinct";
bool ArePartialNullsDistinct(const Index& index);

}  // namespace helios::catalog

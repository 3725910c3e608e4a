#pragma once

#include <optional>
#include <span>
#include <vector>

#include "query/sql/optimizer/internal/estimate.h"
#include "query/sql/optimizer/internal/scan_conditions.h"
#include "query/sql/plan/source_nodes.h"

namespace helios::sql::optimizer {

// A part of the primary key or of an index.
struct KeyPart {
  std::optional<uint32_t> column;  // Position in the table's layout,
  // or what an index computes, over the ids of the scan; null: the scan does not read its columns.
  expr::ExprPtr expression;
  // The column that the expression has a key of for each of its values: as many as it has.
  std::optional<uint32_t> source;
  bool descending = false;
  bool nulls_first = false;
};

// What conditions say of a key.
struct KeyPath {
  std::vector<plan::ScanNode::Bound> bounds;
  std::vector<size_t> consumed;  // Conjuncts of which the bounds say all.
  std::vector<size_t> used;      // Those that they say something of.
  double selectivity = 1;
};

// Bounds a key by the conditions of a scan: equalities on its first parts, then perhaps a set of
// values or a range.
class KeyMatcher {
 public:
  // `arm`: the conditions of one arm of an OR, which come before the others.
  KeyMatcher(Estimator& estimator, const plan::ScanNode& scan,
             const std::vector<KeyCondition>& conditions, std::span<const KeyCondition> arm = {})
      : estimator_(estimator), scan_(scan), conditions_(conditions), arm_(arm) {}

  // Nothing when no condition is on the first part. `is_unique`: no two rows have the same key.
  std::optional<KeyPath> Match(std::span<const KeyPart> parts, bool is_unique) const;

 private:
  using Kind = KeyCondition::Kind;
  using Bound = plan::ScanNode::Bound;

  static bool IsOn(const KeyCondition& condition, const KeyPart& part);
  const KeyCondition* Find(const KeyPart& part, Kind kind) const;
  // The part of the rows that has one value of this part.
  double SelectivityOf(const KeyPart& part) const;
  // Gives the part one value in each bound; a short list of alternatives makes more bounds. False:
  // the conditions do not say that much.
  bool FixPart(const KeyPart& part, KeyPath* path) const;
  // Gives the part a set of values, behind which a bound ends.
  bool BoundBySet(const KeyPart& part, KeyPath* path) const;
  void BoundByRange(const KeyPart& part, KeyPath* path) const;

  Estimator& estimator_;
  const plan::ScanNode& scan_;
  const std::vector<KeyCondition>& conditions_;
  const std::span<const KeyCondition> arm_;
};

}  // namespace helios::sql::optimizer

#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "query/sql/optimizer/internal/access_path.h"
#include "query/sql/optimizer/internal/key_matcher.h"
#include "query/sql/optimizer/internal/scan_conditions.h"

namespace helios::sql::optimizer {

// One way to a scan's rows: by the primary key or an index, with or without bounds.
struct TablePath {
  const catalog::Index* index = nullptr;  // Null: the primary key.
  std::vector<KeyPart> parts;
  KeyPath key;
  bool skips = false;       // The bounds are on the parts behind the first.
  bool is_narrow = false;   // Bounds, or the predicate of a partial index, leave rows out.
  bool drops_rows = false;  // The filter has conditions of which these say nothing.
  double rows = 0;          // That are read.
  double start_cost = 0;

  double Cost(double part = 1) const;
};

// How far a path gives the order of some sort keys.
struct PathOrder {
  size_t key_count = 0;  // From the first on.
  bool is_backwards = false;
};

// The ways to the rows that a scan's filter wants.
//
// Lifetime: the scan outlives it.
class TablePaths {
 public:
  TablePaths(PassContext& context, Estimator& estimator, AccessPaths& access,
             const plan::ScanNode& scan);

  // The primary key, and each index that has all wanted rows.
  std::vector<TablePath> List();
  // What reading the whole table costs.
  double WholeCost() const;
  // Nothing: reading the whole table is as good.
  std::optional<TablePath> FindCheapest();
  // The path that the scan has already.
  TablePath Current();
  PathOrder OrderOf(const TablePath& path, const std::vector<plan::SortKey>& keys) const;
  // Has the scan, or a copy of it, take the path.
  void Take(TablePath path, plan::ScanNode* scan) const;
  const std::vector<expr::ExprPtr>& conjuncts() const { return conjuncts_; }

 private:
  // An OR among the conjuncts, multiplied out.
  struct Disjunction {
    struct Arm {
      size_t conjunct_count;
      std::vector<KeyCondition> conditions;
    };
    size_t conjunct;
    std::vector<Arm> arms;
  };

  void FindDisjunctions();
  std::vector<KeyPart> PartsOf(const catalog::Index* index) const;
  void AddCollationKeys(std::vector<KeyCondition>* conditions);
  TablePath Match(const catalog::Index* index, const expr::Expr* predicate);
  std::optional<KeyPath> MatchArms(const Disjunction& disjunction,
                                   const std::vector<KeyPart>& parts, bool is_unique) const;
  void TrySkipping(TablePath* path) const;
  bool IsPart(const KeyPart& part, const expr::Expr& value) const;
  bool IsNotNull(const KeyPart& part) const;
  // Whether all rows that pass the filter have the same value.
  bool IsFixed(const expr::Expr& value) const;

  PassContext& context_;
  Estimator& estimator_;
  AccessPaths& access_;
  const plan::ScanNode& scan_;
  const catalog::Table& table_;
  const double table_rows_;
  const std::vector<expr::ExprPtr> conjuncts_;
  std::vector<KeyCondition> conditions_;
  std::vector<Disjunction> disjunctions_;
  std::vector<expr::ExprPtr> collation_keys_;  // Conditions refer to them.
};

}  // namespace helios::sql::optimizer

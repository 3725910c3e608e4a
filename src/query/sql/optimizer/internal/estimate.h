// How many rows come out of a node, by simple rules.
//
// Row counts of tables come from storage, what columns hold from ANALYZE. Where nobody has
// analysed, distinct counts are known for keys (as many as rows) and guessed for the rest, and
// selectivities are PostgreSQL's defaults.
#pragma once

#include <list>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "query/sql/optimizer/internal/column_facts.h"
#include "query/sql/optimizer/optimizer.h"
#include "query/sql/plan/node.h"
#include "query/sql/plan/walk.h"

namespace helios::sql::optimizer {

class Estimator {
 public:
  explicit Estimator(PassContext& context) : context_(context) {}

  // Fills estimated_rows and estimated_cost of the whole tree.
  double Visit(plan::Node& node);
  double TableRows(const plan::ScanNode& scan);
  // Rows that a system table has in all.
  double SystemRows(const catalog::SystemTable& table) const;
  // The fraction of rows that pass (selectivity.cc).
  double Selectivity(const expr::Expr& expr);
  // Of a column by id: how many different values, at most `rows`.
  double DistinctCount(uint32_t id, double rows);
  double DistinctCount(const expr::Expr& expr, double rows);
  // Of a column by its position in the scan's layout.
  double DistinctOfPosition(const plan::ScanNode& scan, uint32_t position);
  // How many different combinations columns of a table have, by attnum; at most `rows`.
  double DistinctTogether(Oid table, std::span<const int16_t> columns, double rows);
  // The fraction of a scan's rows whose column, by its position in the layout, has this value, or
  // is between two; null: no bound on that side.
  double EqualSelectivity(const plan::ScanNode& scan, uint32_t position, const expr::Expr& value);
  double RangeSelectivity(const plan::ScanNode& scan, uint32_t position, const expr::Expr* lower,
                          const expr::Expr* upper);
  double NullShare(const plan::ScanNode& scan, uint32_t position) const;
  // What the product of the selectivities of `column = value` conditions is to be multiplied by,
  // because the columns of the scan depend on each other. Columns are positions in the layout.
  double EqualTogether(const plan::ScanNode& scan,
                       const std::vector<std::pair<uint32_t, const expr::Expr*>>& conditions);
  // Of the conditions of a join between two sides of these sizes (join_selectivity.cc).
  double JoinSelectivity(std::span<const expr::Expr* const> conjuncts, double left_rows,
                         double right_rows);
  double GroupCount(const std::vector<expr::ExprPtr>& groups, double rows);

 private:
  // A comparison of an analysed column with a constant, the column on the left.
  struct Comparison {
    uint32_t column = 0;
    std::string_view op;
    ColumnFacts facts;
    const Value& constant;
  };

  // What Visit has last seen of the scan that gives a column.
  struct Source {
    uint32_t scan = 0;  // The id of its first column.
    double rows = 0;    // That pass its filter.
    double table_rows = 0;
    size_t key_part_count = 0;  // Of the primary key; 0: the column is not part of it.
  };

  void NoteSource(const plan::ScanNode& scan, double rows, double table_rows);
  // Null: the expression is no column of a scan.
  const Source* SourceOf(const expr::Expr& expr) const;
  double ConjunctSelectivity(const expr::Expr& conjunct, double left_rows, double right_rows);
  // What the expression is now, as now() - interval '1 day'. Null: that is not known.
  const Value* ValueOf(const expr::Expr& expr) const;
  double SpaceRows(hidb::SpaceId space);
  // None: the column was not analysed.
  std::optional<ColumnFacts> FactsOf(const expr::Expr& expr, uint32_t* column) const;
  // The same for an expression that a statistics object is on.
  std::optional<ColumnFacts> FactsOfComputed(const expr::Expr& expr);
  std::optional<ColumnFacts> FactsOfPosition(const plan::ScanNode& scan, uint32_t position) const;
  std::optional<Comparison> AsComparison(const expr::Expr& expr) const;
  std::optional<double> ShareOf(const Comparison& comparison) const;
  std::optional<double> ShareOfPattern(const Comparison& comparison) const;
  double ComparisonSelectivity(const expr::Expr& expr);
  double InListSelectivity(const expr::Expr& expr);
  double AndSelectivity(const expr::Expr& expr);
  // The product of the parts of all columns, by id, or less than that where those with a key in
  // `keys`, which must be equal to it, depend on each other.
  double Combine(const std::map<uint32_t, double>& columns,
                 const std::map<uint32_t, std::optional<std::string>>& keys) const;
  double DistinctOf(const plan::ColumnRecord& column, double rows);
  // Whether no table says what values the expression has.
  bool IsComputed(const expr::Expr& expr) const;
  void VisitJoin(plan::Node& node, plan::JoinType type, const expr::Expr* condition);

  PassContext& context_;
  mutable std::list<Value> values_;  // That ValueOf has computed.
  std::unordered_map<hidb::SpaceId, double> space_rows_;
  std::unordered_map<Oid, double> partitioned_rows_;  // By table.
  std::unordered_map<uint32_t, double> cte_rows_;     // Of WITH queries.
  std::unordered_map<uint32_t, Source> sources_;      // By column id.
};

// How many elements an array has, known or guessed.
double ElementCount(const expr::Expr& array);

}  // namespace helios::sql::optimizer

// What the rows of sharded tables cost to bring together, for the order of joins. It is a first
// look: run_planner.h chooses the ways once the order stands.
#pragma once

#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "query/sql/optimizer/optimizer.h"
#include "query/sql/plan/node.h"
#include "query/sql/plan/walk.h"

namespace helios::sql::optimizer {

// Where the rows of one input of a join lie.
struct JoinSite {
  size_t group_count = 0;  // Below 2: they are in one place.
  double row_bytes = 0;
  std::vector<uint32_t> keys;  // Ids of columns, each of which says in which group a row is.
};

// Thread safety: none.
class JoinTravel {
 public:
  // Requires: the plan is whole.
  explicit JoinTravel(PassContext& context);

  // False: no table of the plan is sharded, and all joins are free.
  bool is_needed() const { return is_needed_; }
  JoinSite SiteOf(const plan::Node& input) const;

  struct Side {
    const JoinSite& site;
    double row_count = 0;
  };
  using Equality = std::pair<uint32_t, uint32_t>;  // Ids of a left column and of a right one.
  // Of the cheapest way to join the sides. `joined` gets where the result lies then.
  static double CostOf(const Side& left, const Side& right, std::span<const Equality> equalities,
                       JoinSite* joined);

 private:
  void AddUses(const plan::Node& node);

  PassContext& context_;
  bool is_needed_ = false;
  plan::IdSet used_;  // Above the scans.
};

}  // namespace helios::sql::optimizer

// Plans as EXPLAIN shows them, in PostgreSQL's style.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "query/sql/plan/plan.h"

namespace helios::sql::plan {

// What statements call a group of servers by its hidb::GroupId.
std::string GroupName(uint32_t group);

// What one group has sent, over all loops.
struct GroupActuals {
  std::string name;  // "g1"
  uint64_t rows = 0;
  uint64_t bytes = 0;
  int64_t total_us = 0;  // That the calls there took.
};

// What ANALYZE measured at one node, over all loops.
struct NodeActuals {
  bool executed = false;
  uint64_t rows = 0;
  uint64_t loops = 0;
  int64_t first_row_us = 0;
  int64_t total_us = 0;
  size_t memory_bytes = 0;
  uint64_t spilled_bytes = 0;
  uint64_t removed_rows = 0;   // By a filter.
  uint64_t read_rows = 0;      // Of a scan, over all its loops,
  uint64_t filtered_rows = 0;  // and those of them that its own filter has removed.
  uint64_t segment_rows = 0;   // Read from column segments,
  uint64_t skipped_rows = 0;   // and passed over there: the bounds of their values ruled them out.
  // Of a vector index: how it was searched, the share of its vectors that could pass, distances
  // computed. Empty: there was no search.
  std::string search;
  double passing_share = 1;
  uint64_t distance_count = 0;
  std::vector<GroupActuals> groups;
};

struct ExplainOptions {
  bool verbose = false;
  bool costs = true;
  bool timing = true;
  bool json = false;
  bool summary = false;                            // Prints the times at the end.
  int64_t execution_us = -1;                       // ANALYZE when >= 0.
  int64_t planning_us = -1;                        // >= 0: measured.
  std::function<NodeActuals(const Node&)> actual;  // For ANALYZE.
};

// The whole text: lines separated by line feeds without one at the end, or a JSON array.
std::string Explain(const Plan& plan, const ExplainOptions& options);

}  // namespace helios::sql::plan

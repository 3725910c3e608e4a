#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace helios::hidb {
class StorageService;
}
namespace helios::sql::plan {
struct Node;
struct Plan;
}  // namespace helios::sql::plan

namespace helios::exec {

// How far one run of a plan has come. Operators count, once for each chunk, and others may look at
// any time. All that takes longer is left to those who look.
//
// Thread safety: all calls, from any thread.
class Progress {
 public:
  // Of all operators of one node.
  struct Counter {
    std::atomic<uint64_t> row_count{0};
    // How often they were opened, and how often they have come to their end.
    std::atomic<uint64_t> opened_count{0};
    std::atomic<uint64_t> ended_count{0};
    // Of a scan: the rows of column segments that it has read or passed over.
    std::atomic<uint64_t> searched_count{0};
    // Of a scan that threads share: its morsels, and those that they are through with.
    std::atomic<uint64_t> morsel_count{0};
    std::atomic<uint64_t> ended_morsel_count{0};
  };
  // A line of EXPLAIN.
  struct Step {
    std::optional<size_t> parent;  // Position in the list. None: this is the root.
    std::string name;
    std::string detail;
    double estimated_rows = 0;
    std::optional<uint64_t> row_count;  // Given so far. None: it runs in a data group.
    // Of its work and that of the steps below it, from 0 to 1. None: nobody can tell.
    std::optional<double> share_done;
  };

  // The plan is shared with its execution, which may end before somebody has finished looking.
  explicit Progress(std::shared_ptr<const sql::plan::Plan> plan);

  // Null: the node is of another plan.
  Counter* Find(const sql::plan::Node& node) const;
  // Parents come before their children. `storage` says how large the tables are.
  std::vector<Step> Read(hidb::StorageService& storage) const;

 private:
  const std::shared_ptr<const sql::plan::Plan> plan_;
  std::vector<const sql::plan::Node*> nodes_;  // By address.
  std::unique_ptr<Counter[]> counters_;        // One for each of them.
};

}  // namespace helios::exec

// What the ways to run a part of a plan over data groups cost, in the unit of cost_model.h.
#pragma once

#include <map>

#include "query/sql/optimizer/internal/estimate.h"
#include "query/sql/optimizer/internal/used_columns.h"
#include "query/sql/plan/node.h"

namespace helios::sql::optimizer {

// The rows of a node. Joins above let the scans below leave out rows (ScanNode::join_keys), which
// the node's own estimate does not know.
struct Flow {
  double row_count = 1;                            // That are left.
  double row_bytes = 0;                            // Of the columns that somebody reads.
  std::map<const plan::Node*, double> kept_parts;  // By join: the part of the rows that it leaves.

  double byte_count() const { return row_count * row_bytes; }
};

// Of a value that goes to another server.
double SentBytesOf(SqlType type, PhysicalType physical);

// `below` has the kept parts of all children.
Flow FlowOf(const plan::Node& node, const Used& used, std::map<const plan::Node*, double> below,
            Estimator& estimator);

// Counts on the keys of all joins above. It also knows what more there is to pay if they do not
// reach the scans: the keys of one group are of no use below an exchange, nor on the compute node.
class RunCost {
 public:
  double total() const { return total_; }
  // With what there is to pay if the joins above run in data groups too.
  double TotalBelowRun() const;

  void AddFixed(double amount) { total_ += amount; }
  void AddForRows(const Flow& rows, double for_each);
  // The rows go to other servers, each of them `copy_count` times.
  void AddSending(const Flow& rows, double copy_count);
  // Without the keys of `join` there is so much more to pay.
  void AddSaving(const plan::Node* join, double amount) { savings_[join].here += amount; }
  // So much more is to pay if `join` runs on the compute node, and sends its keys to a scan.
  void AddForSentKeys(const plan::Node* join, double amount) { savings_[join].sent_keys += amount; }
  void Add(const RunCost& other);

  // All that was added so far lies below an exchange between groups.
  void CrossGroups();
  // All that was added so far is done on the compute node, for a join in data groups.
  void CrossServer();
  // Where the join runs decides which of its savings hold.
  enum class Keys : uint8_t { kOnServer, kWholeInEachGroup, kOfOneGroup };
  void Settle(const plan::Node* join, Keys keys);

 private:
  struct Saving {
    double here = 0;
    double below_exchange = 0;
    double on_server = 0;
    double sent_keys = 0;
  };
  double total_ = 0;
  std::map<const plan::Node*, Saving> savings_;  // By join.
};

}  // namespace helios::sql::optimizer

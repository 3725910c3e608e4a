#pragma once

#include <cstddef>
#include <memory>

#include "query/sql/plan/plan.h"

namespace helios::exec {

class PointRun;

// What one execution of a point statement leaves to the next one of the same plan: its evaluators
// and its table's writer, without any value or setting. A session with a prepared statement, for
// example, keeps one beside the plan and names it in the context.
//
// One execution at a time uses what is kept. Those that begin meanwhile, in a function that the
// statement calls, do without.
//
// Thread safety: none.
class KeptRun {
 public:
  KeptRun();
  ~KeptRun();
  KeptRun(const KeptRun&) = delete;
  KeptRun& operator=(const KeptRun&) = delete;

  // Null: there is none for this plan, or it is in use.
  std::unique_ptr<PointRun> Take(const sql::plan::Plan& plan);
  // Requires: nothing of its last execution is left in it.
  void Put(std::unique_ptr<PointRun> run);

  // A run that holds a longer buffer is not kept.
  static constexpr size_t kTextBytesMax = 16 << 10;
  // Nor is one that was made with less stack, whose evaluators may lack the depths of an
  // expression.
  static constexpr size_t kStackBytesMin = 4 << 20;

 private:
  std::unique_ptr<PointRun> run_;
};

}  // namespace helios::exec

#pragma once

#include <cstdint>
#include <memory>
#include <utility>

#include "query/exec/executor.h"
#include "query/sql/plan/plan.h"

namespace helios::exec {

// The fast path of Execution, without operators: a statement about one row by its primary key
// (plan.point is set). An update or delete first locks the row, then works on its newest version.
// So in READ COMMITTED it never has to run again. `out` gets the rows that the statement returns,
// at most one.
//
// Deferred checks keep the plan.
Status RunPoint(const std::shared_ptr<const plan::Plan>& plan, ExecutionContext&& context,
                Chunk* out, uint64_t* affected_rows);

// The evaluators and the like of a point statement, for one execution after the other.
//
// Protocol: Make begins the first execution, Run does its work, and Rest ends it. Begin then begins
// the next one. After an error, or when Rest says so, no other may follow. The context must live
// until Rest.
//
// Thread safety: none.
class PointRun {
 public:
  static std::unique_ptr<PointRun> Make(std::shared_ptr<const plan::Plan> plan,
                                        ExecutionContext&& context);
  virtual ~PointRun() = default;
  PointRun(const PointRun&) = delete;
  PointRun& operator=(const PointRun&) = delete;

  const plan::Plan& plan() const { return *plan_; }
  virtual void Begin(ExecutionContext&& context) = 0;
  // Requires: `out` has no rows and `affected_rows` is 0.
  virtual Status Run(Chunk* out, uint64_t* affected_rows) = 0;
  // Lets go of the execution and its values. False: it cannot serve another one.
  virtual bool Rest() = 0;

 protected:
  explicit PointRun(std::shared_ptr<const plan::Plan> plan) : plan_(std::move(plan)) {}

  const std::shared_ptr<const plan::Plan> plan_;
};

}  // namespace helios::exec

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "common/types/codec/key_codec.h"
#include "query/exec/internal/operator.h"
#include "query/exec/internal/write/row_locker.h"
#include "query/sql/plan/source_nodes.h"
#include "storage_api/storage_service.h"

namespace helios::exec {

// The value of an expression without columns, for one execution after the other. Constants and
// parameters need no evaluator.
//
// Thread safety: none. Lifetime: shorter than the expression's and the context's.
class PointValue {
 public:
  PointValue(const expr::Expr& expression, expr::EvalContext& context);

  // Appends it to a key. False: it is NULL, which equals nothing.
  Result<bool> AppendTo(const KeyColumn& column, std::string* key);
  // Writes it to row 0 of a flat vector.
  Status Store(Vector* out);
  void Forget() {
    if (evaluator_.has_value()) evaluator_->Forget();
  }

 private:
  // Null: it has to be evaluated.
  const Value* Known() const;
  Status Evaluate(Vector* out);

  const expr::Expr& expression_;
  expr::EvalContext& context_;
  std::optional<expr::Evaluator> evaluator_;
};

// Names and reads the one row that a scan is about.
//
// Thread safety: none. Lifetime: shorter than the scan's and the context's.
class PointRow {
 public:
  PointRow(const plan::ScanNode& scan, expr::EvalContext& context);

  const plan::ScanNode& scan() const { return scan_; }
  // Whether there may be a row that Fetch does not give.
  bool has_filter() const { return filter_.has_value(); }
  // The row key that the scan's bound names; false when a value is NULL, which equals nothing.
  Result<bool> EncodeKey(std::string* key);
  // Reads the row as the scan would show it; no rows when there is none or the filter drops it.
  Status Fetch(hidb::StorageService& storage, const std::string& key, const hidb::ReadView& view,
               Chunk* out);
  // Locks the row first. `outcome` says what came of that. The lock of a row that is not there is
  // given back; one that the filter drops stays locked.
  Status LockAndFetch(RowLocker& locker, const RowLocker::Options& options, const std::string& key,
                      const hidb::ReadView& view, Chunk* out, hidb::RowLockOutcome* outcome);
  // Whether the row was there at the last look, whatever the filter says of it.
  bool was_found() const { return found_.found[0]; }
  // Lets go of the execution, so that another one may follow.
  void Forget();

 private:
  Status Ask(const std::string& key, const hidb::ReadView& view);
  // Makes what storage has found of it as the scan would show it.
  Status Show(Chunk* out);

  const plan::ScanNode& scan_;
  std::vector<KeyColumn> key_columns_;
  std::vector<PointValue> key_values_;  // One for each of them.
  std::optional<expr::Evaluator> filter_;
  hidb::GetRequest request_;  // All but the key and the view stays.
  hidb::LockedRows found_;
};

}  // namespace helios::exec

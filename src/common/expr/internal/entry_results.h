#pragma once

#include <cstdint>
#include <memory>

#include "common/types/vector.h"

namespace helios::expr {

// What a function of one column gives for the entries of the column's dictionary. It is computed
// once, and holds for all chunks that show the same entries.
//
// Thread safety: none.
class EntryResults {
 public:
  // Whether the results for the entries that `values` shows are known. For a new dictionary
  // `compute(entries, entry_count, &results)` makes them; false: each row is to be computed.
  template <typename Compute>
  bool AreKnown(const Vector& values, const Compute& compute) {
    const uint32_t entry_count = values.entry_count();
    if (entry_count == 0) return false;
    std::shared_ptr<const void> dictionary = values.dictionary();
    if (dictionary == dictionary_) return are_known_;
    dictionary_ = std::move(dictionary);
    are_known_ = entry_count <= kVectorRowsMax && compute(values.Entries(), entry_count, &results_);
    if (are_known_) results_.Flatten(entry_count);
    return are_known_;
  }
  // For each row of `values` the result of its entry. Requires: AreKnown(values).
  Vector Show(const Vector& values) const {
    return Vector::OfEntries(results_, values.entry_count(), values.shared_selection());
  }
  void Forget() {
    if (dictionary_ == nullptr) return;
    dictionary_.reset();
    results_ = Vector();
    are_known_ = false;
  }

 private:
  std::shared_ptr<const void> dictionary_;  // Held, so that no other one gets its address.
  Vector results_;
  bool are_known_ = false;
};

}  // namespace helios::expr

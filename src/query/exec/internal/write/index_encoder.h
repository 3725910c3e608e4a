#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/textsearch/bm25.h"
#include "common/types/codec/key_codec.h"
#include "query/exec/internal/operator.h"
#include "query/sql/plan/write_nodes.h"

namespace helios::exec {

// Whether an update has left a column alone, so that old and new rows share the values. False says
// nothing.
bool HaveSameValues(const Vector& old_values, const Vector& new_values, size_t row_count);

// Takes from a chunk's columns what an index's entries say of each row.
//
// Thread safety: none.
class IndexEncoder {
 public:
  IndexEncoder(const plan::IndexTarget& target, expr::EvalContext& context);

  struct Entries {
    std::vector<bool> present;       // In a partial index, by row; empty: all are.
    std::vector<std::string> parts;  // Encoded parts; of a vector index, the vector.
    std::vector<bool> is_null;  // Some part is NULL; without partial_nulls_distinct, each part.
    Chunk values;               // The parts, for messages.
    bool Has(size_t row) const { return present.empty() || present[row]; }
  };
  // `rows`: the table's columns in layout order. Rows of an inverted index have WordsOf, and no
  // parts.
  Status Encode(const Chunk& rows, Entries* out);
  // Whether the entries of both are the same, because an update has left alone all that the index
  // looks at. False says nothing.
  bool GivesSame(const Chunk& old_rows, const Chunk& new_rows) const;
  // Of an inverted index: what the row's entries begin with, ascending, each once.
  Result<std::vector<std::string>> WordsOf(const Entries& entries, size_t row) const;
  // The same as they come, perhaps repeatedly.
  Status AppendWordsOf(const Entries& entries, size_t row, std::vector<std::string>* words) const;
  // Whether they are the same for sure: the values are.
  bool HaveSameWords(const Entries& left, const Entries& right, size_t row) const;
  // An entry as it is stored, from its encoded parts, or from a word.
  void MakeEntry(const std::string& parts, std::string_view row_key, std::string* key,
                 std::string* value) const;
  const plan::IndexTarget& target() const { return target_; }
  // As expr::Evaluator::Forget.
  void Forget() {
    parts_.Forget();
    term_counter_.reset();
    if (predicate_.has_value()) predicate_->Forget();
  }
  // Whether rows with these parts exclude each other.
  bool IsExclusive(const Entries& entries, size_t row) const {
    return target_.layout->unique && entries.Has(row) &&
           (!entries.is_null[row] || !target_.layout->nulls_distinct);
  }

 private:
  Status TakeVectors(size_t row_count, Entries* out);

  const plan::IndexTarget& target_;
  std::vector<KeyColumn> columns_;
  Expressions parts_;
  std::optional<expr::Evaluator> predicate_;
  const expr::EvalContext& context_;
  std::unique_ptr<textsearch::TermCounter> term_counter_;  // Of a BM25 index.
};

}  // namespace helios::exec

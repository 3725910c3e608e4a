#pragma once

#include <bitset>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "common/sys/shared_mutex.h"
#include "storage/node/internal/read_point.h"
#include "storage/node/vectors/filter_operands.h"
#include "storage_api/storage_service.h"

namespace helios::storage {

// Keeps columns of a table by the ordinals of its vector index. So a filter can say which ordinals
// pass before the search begins. A column is kept once a filter has asked for it. Of a JSON
// document only the parts are kept that filters look at.
//
// The answer is a superset. An ordinal also passes if its row has a change that the reader does not
// see, or that is not known here yet. In the end the search reads the row itself.
//
// Thread safety: all calls, from any thread, except as they say.
class KeptColumns {
 public:
  // Bit i of word i / 64 is the ordinal i's.
  struct Passing {
    std::vector<uint64_t> words;
  };

  // Whether kept columns can answer the filter at all: it must give the same result for the same
  // row, whoever asks.
  static bool CanServe(const expr::Expr& filter);

  // Lets none of so many ordinals pass. It has room for those that come while a search runs.
  static Passing NonePassing(uint32_t ordinal_count);

  struct Answer {
    // Absent if the search must read the rows: the columns are not kept yet, or not for so early a
    // snapshot, or testing all ordinals would take longer.
    std::optional<Passing> passing;
    double passing_share = 1;  // As a sample says, when the rows have to tell.
  };
  // Those of the first `ordinal_count` ordinals that may pass the request's filter.
  // `ordinals_for_row` are tested in the time in which the search finds and fetches a row.
  Answer Find(const hidb::ScanRequest& request, const ReadPoint& read_point, uint32_t ordinal_count,
              double ordinals_for_row = 1000);

  // --- filling

  // The table of a filter whose columns were missing; 0: none.
  hidb::SpaceId wanted_table() const;
  // Begins anew with the columns that were asked for so far; from now on changes must be noted.
  // `table_rows`: how the table is scanned for them, with the row key last.
  hidb::ScanRequest Begin();
  // Rows that were read for these ordinals. One without a version fills; one with a version
  // refreshes, unless the row has changed again.
  void Store(std::span<const std::pair<uint32_t, Timestamp>> ordinals, const Chunk& rows);
  // `timestamp`: the newest that the filling saw.
  void Finish(Timestamp timestamp);
  // Whether strings take more memory than they are worth. Then Refuse lets go of everything, and
  // the rows tell from now on.
  bool IsTooLarge() const;
  void Refuse();
  // Lets go of everything: the next filter asks anew.
  void Clear();
  // Asks for the same columns again.
  void Renew();
  bool is_filled() const;

  // --- changes

  // The row of the ordinal has changed, or is new.
  void NoteChanged(uint32_t ordinal, Timestamp version);
  // Ordinals whose values are to be read again, with the version of the change.
  std::vector<std::pair<uint32_t, Timestamp>> changed() const;
  // What Store takes: the table, and positions in its layout.
  std::shared_ptr<const hidb::TableLayout> table() const;
  std::vector<uint32_t> columns() const;
  // Forgets changes that every reader sees.
  void Settle(Timestamp watermark);

 private:
  // A filter that was evaluated, with all that may have changed since.
  struct Evaluated {
    std::vector<uint64_t> words;  // Empty: only a sample was looked at.
    uint64_t change_number = 0;
    uint64_t used = 0;
  };

  // Of every `step`th chunk.
  Status Evaluate(const hidb::ScanRequest& request, const SplitFilter& split, size_t step,
                  std::vector<uint64_t>* words) const HELIOS_REQUIRES_SHARED(mutex_);
  // The share of all ordinals that pass, as some chunks have it.
  double SampleShare(const hidb::ScanRequest& request, const SplitFilter& split,
                     uint32_t ordinal_count) const HELIOS_REQUIRES_SHARED(mutex_);
  void Remember(const std::string& key, std::vector<uint64_t> words, uint64_t change_number);
  std::string KeyOf(const hidb::ScanRequest& request, const SplitFilter& split) const
      HELIOS_REQUIRES_SHARED(mutex_);
  size_t PlaceOf(const FilterOperand& operand) const HELIOS_REQUIRES_SHARED(mutex_);
  bool Keeps(const hidb::TableLayout& table, const SplitFilter& split) const
      HELIOS_REQUIRES_SHARED(mutex_);
  void Want(const hidb::ScanRequest& request, const SplitFilter& split);
  void StoreOperand(size_t place, std::span<const uint32_t> ordinals, const Vector& column)
      HELIOS_REQUIRES(mutex_);
  void Touch(uint32_t ordinal) HELIOS_REQUIRES(mutex_);
  void ForgetTouched() HELIOS_REQUIRES(mutex_);
  // Of kVectorRowsMax ordinals.
  struct Piece {
    Chunk values;
    std::vector<size_t> value_counts;  // Of each operand: those that are not NULL.
    // Of each operand: where it ends in an error. Those pass, and the search finds out.
    std::vector<std::bitset<kVectorRowsMax>> failed;
  };
  Piece& PieceOf(uint32_t ordinal) HELIOS_REQUIRES(mutex_);

  mutable sys::SharedMutex mutex_;
  std::shared_ptr<const hidb::TableLayout> wanted_table_ HELIOS_GUARDED_BY(mutex_);
  std::vector<FilterOperand> wanted_ HELIOS_GUARDED_BY(mutex_);
  std::vector<FilterOperand> operands_ HELIOS_GUARDED_BY(mutex_);
  std::shared_ptr<const hidb::TableLayout> table_ HELIOS_GUARDED_BY(mutex_);
  std::vector<uint32_t> columns_ HELIOS_GUARDED_BY(mutex_);  // Positions in the table's layout.
  std::vector<Piece> pieces_ HELIOS_GUARDED_BY(mutex_);
  bool is_filled_ HELIOS_GUARDED_BY(mutex_) = false;
  bool is_refused_ HELIOS_GUARDED_BY(mutex_) = false;
  size_t string_bytes_ HELIOS_GUARDED_BY(mutex_) = 0;  // That were stored, replaced ones too.
  Timestamp valid_from_ HELIOS_GUARDED_BY(mutex_) = 0;
  struct Change {
    uint32_t ordinal;
    Timestamp version;
  };
  std::vector<Change> recent_ HELIOS_GUARDED_BY(mutex_);  // That somebody may not see yet.
  // To be read again.
  std::unordered_map<uint32_t, Timestamp> unknown_ HELIOS_GUARDED_BY(mutex_);
  // Ordinals in the order of their changes, the first of which has this number. Numbers are not
  // used again: what was evaluated before the list began anew can be told from what came after.
  std::vector<uint32_t> touched_ HELIOS_GUARDED_BY(mutex_);
  uint64_t first_touched_ HELIOS_GUARDED_BY(mutex_) = 0;
  std::unordered_map<std::string, Evaluated> evaluated_ HELIOS_GUARDED_BY(mutex_);
  uint64_t use_number_ HELIOS_GUARDED_BY(mutex_) = 0;
};

}  // namespace helios::storage

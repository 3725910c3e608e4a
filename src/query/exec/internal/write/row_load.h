#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "common/base/growing_reservation.h"
#include "query/exec/internal/operator.h"
#include "storage_api/bulk_load.h"

namespace helios::exec {

// From so many rows on, a load is worth files of its own, and a lock on its table.
inline constexpr uint64_t kLoadRowsMin = 50'000;

// Hands the rows that a statement writes to storage as a bulk load. That works as long as they come
// in the order of their keys, and new rows above all others of the table. Nothing in the statement
// may look at them meanwhile.
//
// The first rows are held until there are enough for a load. If there can be no load, they go into
// the write set.
//
// Thread safety: none.
class RowLoad {
 public:
  using PutRows = std::function<Status(const Chunk& rows, const std::vector<std::string>& keys)>;

  // `keeps_rows`: nobody writes to the vectors of inserted rows any more. `put`: into the write
  // set.
  RowLoad(QueryState& query, const plan::WriteTarget& target, hidb::LoadKind kind, bool keeps_rows,
          PutRows put);

  hidb::LoadKind kind() const { return kind_; }

  // Whether the table may have loads at all.
  static bool IsPossible(const plan::WriteTarget& target);

  enum class Way : uint8_t {
    kWriteSet,  // What Add was given before is there for everybody who looks.
    kHeld,      // Add takes them, once it is clear that nobody has their keys.
    kLoad,      // Add takes them, and nobody can have their keys.
  };
  Result<Way> Choose(const Chunk& rows, const std::vector<std::string>& keys);
  // The same for an update, of `old_rows` into `rows`. `is_plain`: keys stay, and no column is in
  // stored form.
  Result<Way> ChooseForUpdate(const Chunk& old_rows, const Chunk& rows,
                              const std::vector<std::string>& keys, bool is_plain);
  // Requires: Choose has just said so.
  Status Add(const Chunk& rows, const std::vector<std::string>& keys);
  // What Add was given is there for everybody who looks.
  Status End();

 private:
  struct Held {
    Chunk rows;
    std::vector<std::string> keys;
  };

  // Whether nothing else in the statement reads or writes what is in the table by now.
  bool IsAlone() const;
  bool HasOutsideValues(const Chunk& rows) const;
  // Ends the load before rows that do not fit it.
  Result<Way> Interrupt();
  // Whether nobody else can write to the table until the transaction ends.
  Result<bool> LockTable();
  // Leaves `load_` null where there can be none.
  Status Begin();

  QueryState& query_;
  const plan::WriteTarget& target_;
  const hidb::LoadKind kind_;
  const bool keeps_rows_;
  const PutRows put_;
  const hidb::CommandId command_;
  bool is_given_up_ = false;
  int end_count_ = 0;  // How often rows did not fit.
  std::vector<Held> held_;
  uint64_t held_count_ = 0;
  uint64_t added_count_ = 0;  // Of all rows that were ever held.
  size_t held_bytes_ = 0;
  GrowingReservation held_memory_;
  std::unique_ptr<hidb::BulkLoad> load_;
  std::vector<uint32_t> changed_columns_;  // By updates so far.
  std::string last_key_;                   // Of what is held or in the load.
};

}  // namespace helios::exec

#pragma once

#include <functional>
#include <span>
#include <string>
#include <vector>

#include "storage/node/internal/read_point.h"
#include "storage/node/vectors/fetch_rows.h"

namespace helios::storage {

struct Candidate {
  std::string key;
  float distance = 0;
  std::string vector = {};  // Empty: only the row tells it.
};

// The keys of the rows that a search's snapshot sees, from near to far. Some may not pass its
// filter.
//
// Thread safety: none. Lifetime: the request outlives it.
class Candidates {
 public:
  virtual ~Candidates() = default;

  // 22000 for a query that does not fit the index.
  virtual Status Open() = 0;
  // The next ones, at least `count` while there are so many.
  virtual Status Next(size_t count, std::vector<Candidate>* out) = 0;
  // Whether so many rows were fetched for the filter that a scan of the table is worth its time.
  virtual bool IsWorthNarrowing() const = 0;
  // Goes on among the rows that pass the filter.
  virtual Status Narrow(const ScanRows& scan_rows) = 0;
  virtual Status AwaitDurable() const = 0;
  virtual const hidb::NearestReport& report() const = 0;
  // Of those that Next gives, as far as that is known beforehand.
  virtual double passing_share() const = 0;
};

// Fewer rows are fetched faster than any scan begins.
inline constexpr size_t kFetchedRowsMin = 256;

// Scans the table, and calls `mark` with the keys of the rows that pass the search's filter.
Status ScanPassing(const ScanRows& scan_rows, const hidb::ScanRequest& search,
                   const std::function<Status(std::span<const std::string>)>& mark);
// The transaction's own writes to a space that are not in the store.
Status ForEachOwnWrite(const ReadPoint& read_point, const hidb::ReadView& view, hidb::SpaceId space,
                       const std::function<Status(const hidb::WriteSet::Write&)>& visit);
bool IsTooFar(const hidb::NearestOptions& options, float distance);

}  // namespace helios::storage

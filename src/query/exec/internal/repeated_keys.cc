#include "query/exec/internal/repeated_keys.h"

#include <algorithm>
#include <limits>
#include <numeric>

namespace helios::exec {
namespace {

constexpr size_t kCombinationsMax = 4096;
// For chunks with fewer rows for each combination it is not worth the look.
constexpr size_t kRowsMin = 2;
// The same for a list of rows for each combination.
constexpr size_t kListedRowsMin = 64;

// Runs are looked for among so many rows first.
constexpr size_t kTrialRows = 64;

constexpr SelectionIndex kNoPlace = std::numeric_limits<SelectionIndex>::max();
static_assert(kVectorRowsMax <= kNoPlace);

// Sets `begins[row]` where the value differs from that of the row before, for first <= row < end.
template <typename T>
void MarkValues(const Vector& key, size_t first, size_t end, uint8_t* begins) {
  const T* const values = key.Data<T>();
  if (key.kind() == VectorKind::kFlat) {
    for (size_t row = first; row < end; ++row) begins[row] |= values[row] != values[row - 1];
    return;
  }
  const SelectionIndex* const positions = key.selection()->data();
  for (size_t row = first; row < end; ++row) {
    begins[row] |= values[positions[row]] != values[positions[row - 1]];
  }
}

// False: that would take a look at strings.
bool MarkChanges(const Vector& key, size_t first, size_t end, uint8_t* begins) {
  if (key.is_constant()) return true;
  if (!key.validity().AllValid()) return false;
  switch (key.physical()) {
    case PhysicalType::kInt32:
      MarkValues<int32_t>(key, first, end, begins);
      return true;
    case PhysicalType::kInt64:
      MarkValues<int64_t>(key, first, end, begins);
      return true;
    default:
      break;
  }
  if (key.kind() != VectorKind::kDictionary) return false;
  const SelectionIndex* const positions = key.selection()->data();
  for (size_t row = first; row < end; ++row) begins[row] |= positions[row] != positions[row - 1];
  return true;
}

}  // namespace

bool RepeatedKeys::Find(std::span<const Vector* const> keys, size_t row_count) {
  return FindEntries(keys, row_count) || FindRuns(keys, row_count);
}

bool RepeatedKeys::FindEntries(std::span<const Vector* const> keys, size_t row_count) {
  size_t combination_count = 1;
  for (const Vector* key : keys) {
    if (key->is_constant()) continue;
    if (key->entry_count() == 0) return false;
    combination_count *= key->entry_count();
    if (combination_count > kCombinationsMax) return false;
  }
  combinations_.assign(row_count, 0);
  for (const Vector* key : keys) {
    if (key->is_constant()) continue;
    const uint32_t entry_count = key->entry_count();
    const SelectionIndex* const shown = key->selection()->data();
    for (size_t row = 0; row < row_count; ++row) {
      combinations_[row] = combinations_[row] * entry_count + shown[row];
    }
  }
  if (place_of_.size() < combination_count) place_of_.resize(combination_count, kNoPlace);
  places_.resize(row_count);
  auto first_rows = std::make_shared<Selection>();
  for (size_t row = 0; row < row_count; ++row) {
    SelectionIndex& place = place_of_[combinations_[row]];
    if (place == kNoPlace) {
      place = static_cast<SelectionIndex>(first_rows->size());
      first_rows->push_back(static_cast<SelectionIndex>(row));
    }
    places_[row] = place;
  }
  for (const SelectionIndex row : *first_rows) place_of_[combinations_[row]] = kNoPlace;
  const bool are_few = first_rows->size() * kRowsMin <= row_count;
  first_rows_ = std::move(first_rows);
  return are_few;
}

bool RepeatedKeys::FindRuns(std::span<const Vector* const> keys, size_t row_count) {
  if (row_count < kTrialRows) return false;
  begins_.resize(row_count);
  const auto find = [&](size_t first, size_t end) {
    std::fill(begins_.begin() + first, begins_.begin() + end, 0);
    for (const Vector* key : keys) {
      if (!MarkChanges(*key, first, end, begins_.data())) return false;
    }
    return true;
  };
  begins_[0] = 1;
  if (!find(1, kTrialRows) || CountBegins(0, kTrialRows) * kRowsMin > kTrialRows) return false;
  if (!find(kTrialRows, row_count)) return false;
  const size_t run_count = CountBegins(0, row_count);
  if (run_count * kRowsMin > row_count) return false;
  places_.resize(row_count);
  auto first_rows = std::make_shared<Selection>(run_count);
  size_t run = 0;
  for (size_t row = 0; row < row_count; ++row) {
    if (begins_[row] != 0) (*first_rows)[run++] = static_cast<SelectionIndex>(row);
    places_[row] = static_cast<SelectionIndex>(run - 1);
  }
  first_rows_ = std::move(first_rows);
  return true;
}

size_t RepeatedKeys::CountBegins(size_t first, size_t end) const {
  return std::accumulate(begins_.begin() + static_cast<ptrdiff_t>(first),
                         begins_.begin() + static_cast<ptrdiff_t>(end), size_t{0});
}

std::vector<std::shared_ptr<const Selection>> RepeatedKeys::SplitRows() const {
  const size_t list_count = first_rows_->size();
  if (list_count * kListedRowsMin > places_.size()) return {};
  std::vector<std::shared_ptr<Selection>> lists(list_count);
  std::vector<size_t> sizes(list_count);
  for (const SelectionIndex place : places_) ++sizes[place];
  std::vector<SelectionIndex*> ends(list_count);
  for (size_t place = 0; place < list_count; ++place) {
    lists[place] = std::make_shared<Selection>(sizes[place]);
    ends[place] = lists[place]->data();
  }
  for (size_t row = 0; row < places_.size(); ++row) {
    *ends[places_[row]]++ = static_cast<SelectionIndex>(row);
  }
  return {lists.begin(), lists.end()};
}

}  // namespace helios::exec

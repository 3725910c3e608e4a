#include "query/exec/internal/write/new_keys.h"

#include <algorithm>
#include <functional>
#include <string_view>
#include <unordered_set>
#include <utility>

#include "query/exec/internal/write/table_writer.h"
#include "query/exec/internal/write/violations.h"

namespace helios::exec {

void NewKeys::NoteRepeated(std::span<const std::string> keys) {
  // Keys that ascend strictly do not repeat.
  if (std::ranges::adjacent_find(keys, std::greater_equal<>()) == keys.end()) return;
  std::unordered_set<std::string_view> seen;
  for (size_t i = 0; i < keys.size(); ++i) {
    if (seen.insert(keys[i]).second) continue;
    repeated_ = i;
    return;
  }
}

void NewKeys::AddRowKeys(std::span<const std::string> keys) {
  row_keys_ = keys;
  NoteRepeated(keys);
}

Status NewKeys::AddEntries(const IndexEncoder& index, const IndexEncoder::Entries& entries) {
  if (!index.target().layout->unique || repeated_.has_value()) return Status::Ok();
  Part part{.index = &index, .entries = &entries};
  for (size_t row = 0; row < rows_.row_count(); ++row) {
    if (!index.IsExclusive(entries, row)) continue;
    part.keys.push_back(entries.parts[row]);
    part.rows.push_back(row);
    if (index.target().deferrable) {
      HELIOS_TRY(query_.NoteUnique(target_, index.target(), entries.values, row));
    }
  }
  if (part.keys.empty()) return Status::Ok();
  if (!index.target().deferrable) NoteRepeated(part.keys);
  parts_.push_back(std::move(part));
  return Status::Ok();
}

Status NewKeys::Violation(size_t claim, size_t key) const {
  if (!row_keys_.empty() && claim == 0) return PrimaryKeyViolation(query_, target_, rows_, key);
  const Part& part = parts_[claim - (row_keys_.empty() ? 0 : 1)];
  return UniqueViolation(query_, target_, part.index->target(), part.entries->values,
                         part.rows[key], &rows_);
}

Status NewKeys::Claim(RowLocker& locker) {
  const hidb::KeyClaim rows{target_.layout->space, target_.layout, row_keys_};
  std::span<const hidb::KeyClaim> claims(&rows, row_keys_.empty() ? 0 : 1);
  std::vector<hidb::KeyClaim> all;
  if (!parts_.empty()) {
    all.assign(claims.begin(), claims.end());
    for (const Part& part : parts_) {
      const plan::IndexTarget& index = part.index->target();
      all.push_back({index.layout->space, nullptr, part.keys, index.deferrable});
    }
    claims = all;
  }
  if (claims.empty()) return Status::Ok();
  HELIOS_TRY(const hidb::TakenKeys taken, locker.Claim(claims, query_.NewestView()));
  const bool are_free = taken.claim == claims.size();
  if (are_free && !repeated_.has_value()) return Status::Ok();
  const size_t claim = are_free ? claims.size() - 1 : taken.claim;
  auto key = static_cast<size_t>(std::ranges::find(taken.keys, true) - taken.keys.begin());
  const bool is_last = claim + 1 == claims.size();
  if (is_last && repeated_.has_value()) key = are_free ? *repeated_ : std::min(key, *repeated_);
  return Violation(claim, key);
}

Status KeyLocks::Take(RowLocker& locker) const {
  if (parts_.empty()) return Status::Ok();
  std::vector<hidb::KeyClaim> claims;
  claims.reserve(parts_.size());
  for (const auto& [space, keys] : parts_) {
    claims.push_back({space, nullptr, keys, /*only_locks=*/true});
  }
  return locker.Claim(claims, {}).status();
}

}  // namespace helios::exec

#include "query/exec/internal/write/obstacles.h"

#include <algorithm>
#include <set>
#include <string_view>

#include "query/sql/plan/write_nodes.h"

namespace helios::exec {

Obstacles::Obstacles(const sql::plan::WriteTarget& target) : constraints_{-1} {
  for (size_t i = 0; i < target.indexes.size(); ++i) {
    if (target.indexes[i].layout->unique) constraints_.push_back(static_cast<int32_t>(i));
  }
}

Status Obstacles::Find(TableWriter& writer, const Chunk& rows, hidb::RowLockMode mode) {
  holders_.assign(constraints_.size(), {});
  keys_.assign(constraints_.size(), {});
  for (size_t i = 0; i < constraints_.size(); ++i) {
    HELIOS_TRY(writer.FindHolders(constraints_[i], rows, mode, &holders_[i], &keys_[i]));
  }
  return Status::Ok();
}

size_t Obstacles::CountApart() const {
  const size_t count = keys_[0].size();
  std::vector<std::set<std::string_view>> seen_keys(constraints_.size());
  std::set<std::string_view> seen_holders;
  for (size_t row = 0; row < count; ++row) {
    std::set<std::string_view> own_holders;
    for (size_t i = 0; i < constraints_.size(); ++i) {
      const std::string& key = keys_[i][row];
      if (!key.empty() && !seen_keys[i].insert(key).second) return row;
      if (!holders_[i][row].empty()) own_holders.insert(holders_[i][row]);
    }
    const size_t size_before = seen_holders.size();
    seen_holders.insert(own_holders.begin(), own_holders.end());
    if (seen_holders.size() != size_before + own_holders.size()) return row;
  }
  return count;
}

std::vector<std::string> Obstacles::FirstOf(size_t count) const {
  std::vector<std::string> first(count);
  for (size_t row = 0; row < count; ++row) {
    for (size_t i = 0; i < constraints_.size() && first[row].empty(); ++i) {
      first[row] = holders_[i][row];
    }
  }
  return first;
}

std::vector<std::string> Obstacles::AllOf(size_t count) const {
  std::set<std::string> all;
  for (const std::vector<std::string>& holders : holders_) {
    all.insert(holders.begin(), holders.begin() + static_cast<ptrdiff_t>(count));
  }
  all.erase("");
  return {all.begin(), all.end()};
}

}  // namespace helios::exec

// Combinations of members are numbered in the sample, set by set: those of a set from those of the
// set without its last member. All else follows from how many rows each number has.
//
// - A set X decides a member y in a row if no other row has the same X and another y, that is, if
//   the row has as many others like it by X as by X and y.
// - The most common combinations are the largest groups of the set of all members.

#include "query/engine/analyze/joint_sketch.h"

#include <algorithm>
#include <array>
#include <bit>
#include <functional>
#include <limits>
#include <numeric>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>

#include "common/base/check.h"
#include "common/base/hash.h"
#include "common/types/compare.h"

namespace helios::compute {
namespace {

constexpr size_t kDefaultTarget = 100;

// The sets of `count` out of `member_count` members, in the order of their lowest ones.
void AppendSets(size_t member_count, size_t count, size_t from, uint32_t set,
                std::vector<uint32_t>* sets) {
  if (count == 0) {
    sets->push_back(set);
    return;
  }
  for (size_t member = from; member < member_count; ++member) {
    AppendSets(member_count, count - 1, member + 1, set | uint32_t{1} << member, sets);
  }
}

// With at least `count_min` members, the small ones first.
std::vector<uint32_t> SetsOf(size_t member_count, size_t count_min) {
  std::vector<uint32_t> sets;
  for (size_t count = count_min; count <= member_count; ++count) {
    AppendSets(member_count, count, 0, 0, &sets);
  }
  return sets;
}

// So many rows of the sample must have a combination for it to be common in the table: their
// number is then right within a fifth, as a rule (the variance of a draw without replacement).
double CommonCountMin(double sample_rows, double table_rows) {
  constexpr double kRelativeErrorSquared = 0.04;
  const double unseen = table_rows - sample_rows;
  const double divisor = unseen + kRelativeErrorSquared * sample_rows * (table_rows - 1);
  return divisor == 0 ? 0 : sample_rows * unseen / divisor;
}

}  // namespace

JointSketch::JointSketch(const catalog::StatisticsObject& object, std::vector<size_t> members)
    : object_(object), members_(std::move(members)) {
  HELIOS_CHECK(members_.size() == object.member_count());
  HELIOS_CHECK(members_.size() <= catalog::kStatisticsMembersMax);
  if (object.Collects('d')) distinct_.resize(size_t{1} << members_.size());
}

void JointSketch::Add(const Chunk& rows) {
  if (distinct_.empty()) return;
  std::vector<std::array<uint64_t, kVectorRowsMax>> hashes(members_.size());
  for (size_t member = 0; member < members_.size(); ++member) {
    HashVector(rows.column(members_[member]), rows.row_count(), hashes[member].data(),
               /*combine=*/false);
  }
  std::array<uint64_t, size_t{1} << catalog::kStatisticsMembersMax> of_set = {};
  for (size_t row = 0; row < rows.row_count(); ++row) {
    for (size_t set = 1; set < distinct_.size(); ++set) {
      const size_t last = static_cast<size_t>(std::bit_width(set)) - 1;
      of_set[set] = HashInt(of_set[set ^ (size_t{1} << last)] + hashes[last][row]);
      if (!std::has_single_bit(set)) distinct_[set].Add(of_set[set]);
    }
  }
}

JointSketch::Sample JointSketch::TakeSample(const TableSketch& rows) const {
  std::vector<std::vector<std::optional<std::string>>> keys;
  for (const size_t member : members_) keys.push_back(rows.SampledKeys(member));
  Sample sample;
  sample.keys.resize(members_.size());
  sample.all_count = keys[0].size();
  for (size_t row = 0; row < sample.all_count; ++row) {
    const auto is_kept = [row](const auto& of_member) { return of_member[row].has_value(); };
    if (!std::ranges::all_of(keys, is_kept)) continue;
    for (size_t member = 0; member < keys.size(); ++member) {
      sample.keys[member].push_back(std::move(*keys[member][row]));
    }
    ++sample.row_count;
  }
  return sample;
}

std::vector<JointSketch::Groups> JointSketch::FindGroups(const Sample& sample) const {
  HELIOS_CHECK(sample.row_count <= std::numeric_limits<uint16_t>::max());
  std::vector<Groups> groups(size_t{1} << members_.size());
  groups[0].group_of.assign(sample.row_count, 0);
  // The values of one member, numbered.
  std::vector<std::vector<uint16_t>> numbers(members_.size());
  for (size_t member = 0; member < members_.size(); ++member) {
    std::unordered_map<std::string_view, uint16_t> known;
    for (const std::string& key : sample.keys[member]) {
      numbers[member].push_back(
          known.emplace(key, static_cast<uint16_t>(known.size())).first->second);
    }
  }
  for (size_t set = 1; set < groups.size(); ++set) {
    const size_t last = static_cast<size_t>(std::bit_width(set)) - 1;
    const Groups& without = groups[set ^ (size_t{1} << last)];
    std::unordered_map<uint32_t, uint16_t> known;
    for (size_t row = 0; row < sample.row_count; ++row) {
      const uint32_t pair = uint32_t{without.group_of[row]} << 16 | numbers[last][row];
      const auto [group, is_new] = known.emplace(pair, static_cast<uint16_t>(known.size()));
      if (is_new) groups[set].sizes.push_back(0);
      ++groups[set].sizes[group->second];
      groups[set].group_of.push_back(group->second);
    }
  }
  return groups;
}

void JointSketch::AddDistinct(const Sample& sample, const std::vector<Groups>& groups,
                              uint64_t row_count, catalog::JointStatistics* result) const {
  for (const uint32_t set : SetsOf(members_.size(), 2)) {
    // A sample of all rows leaves nothing to estimate.
    const bool has_all = sample.row_count == row_count;
    const double count =
        has_all ? static_cast<double>(groups[set].sizes.size()) : distinct_[set].Estimate();
    result->distinct.push_back({set, std::min(count, static_cast<double>(row_count))});
  }
}

void JointSketch::AddDependencies(const Sample& sample, const std::vector<Groups>& groups,
                                  catalog::JointStatistics* result) const {
  for (const uint32_t from : SetsOf(members_.size(), 1)) {
    for (uint32_t to = 0; to < members_.size(); ++to) {
      if ((from >> to & 1) != 0) continue;
      const Groups& with = groups[from | uint32_t{1} << to];
      size_t decided_count = 0;
      for (size_t row = 0; row < sample.row_count; ++row) {
        decided_count +=
            groups[from].sizes[groups[from].group_of[row]] == with.sizes[with.group_of[row]];
      }
      if (decided_count == 0) continue;
      result->dependencies.push_back(
          {from, to, static_cast<double>(decided_count) / static_cast<double>(sample.all_count)});
    }
  }
}

void JointSketch::AddCommon(const Sample& sample, const std::vector<Groups>& groups,
                            uint64_t row_count, catalog::JointStatistics* result) const {
  const auto sample_rows = static_cast<double>(sample.all_count);
  const double count_min = CommonCountMin(sample_rows, static_cast<double>(row_count));
  const Groups& all = groups.back();
  std::vector<size_t> first_row(all.sizes.size(), sample.row_count);
  for (size_t row = 0; row < sample.row_count; ++row) {
    size_t& first = first_row[all.group_of[row]];
    first = std::min(first, row);
  }
  std::vector<size_t> largest(all.sizes.size());
  std::iota(largest.begin(), largest.end(), size_t{0});
  std::ranges::stable_sort(largest, std::greater(), [&](size_t group) { return all.sizes[group]; });
  const size_t count_max =
      object_.target < 0 ? kDefaultTarget : static_cast<size_t>(object_.target);
  if (largest.size() > count_max) largest.resize(count_max);
  for (const size_t group : largest) {
    if (static_cast<double>(all.sizes[group]) < count_min) break;
    catalog::JointStatistics::Common& common = result->common.emplace_back();
    common.fraction = static_cast<double>(all.sizes[group]) / sample_rows;
    common.base_fraction = 1;
    const size_t row = first_row[group];
    for (size_t member = 0; member < members_.size(); ++member) {
      const Groups& alone = groups[size_t{1} << member];
      common.base_fraction *= static_cast<double>(alone.sizes[alone.group_of[row]]) / sample_rows;
      common.values.push_back(sample.keys[member][row]);
    }
  }
}

catalog::JointStatistics JointSketch::Summarize(const TableSketch& rows) const {
  catalog::JointStatistics result;
  result.row_count = rows.row_count();
  for (size_t i = 0; i < object_.expressions.size(); ++i) {
    result.expressions.push_back(rows.Summarize(members_[object_.columns.size() + i]));
  }
  if (members_.size() < 2) return result;
  const Sample sample = TakeSample(rows);
  if (sample.row_count == 0) return result;
  const std::vector<Groups> groups = FindGroups(sample);
  if (object_.Collects('d')) AddDistinct(sample, groups, rows.row_count(), &result);
  if (object_.Collects('f')) AddDependencies(sample, groups, &result);
  if (object_.Collects('m')) AddCommon(sample, groups, rows.row_count(), &result);
  return result;
}

}  // namespace helios::compute

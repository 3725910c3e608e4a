#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace helios::compute {

// The group of each of `count` shards, such that no group has two more than another one. As few
// shards as possible leave the group that `now` names. The others go round `groups` as far as those
// have room. The result depends on nothing else, so tables that lie alike stay so. Requires:
// `groups` is not empty, and has none twice.
std::vector<uint32_t> EvenOut(std::span<const uint32_t> now, size_t count,
                              std::span<const uint32_t> groups);

}  // namespace helios::compute

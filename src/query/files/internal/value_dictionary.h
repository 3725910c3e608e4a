#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace helios::files {

// Gives each distinct value a number, in the order of their first appearance, for as long as that
// is likely to save space.
//
// Thread safety: none.
class ValueDictionary {
 public:
  // False: there are too many values, and from now on nothing is kept.
  bool Add(std::string_view value, uint32_t* code);
  void Clear();

  bool is_full() const { return is_full_; }
  size_t size() const { return ends_.size(); }
  std::string_view Value(size_t code) const {
    const size_t begin = code == 0 ? 0 : ends_[code - 1];
    return std::string_view(bytes_).substr(begin, ends_[code] - begin);
  }

 private:
  void Grow();

  std::string bytes_;           // Of all values, one behind the other.
  std::vector<uint32_t> ends_;  // Of each value in `bytes_`.
  std::vector<uint64_t> hashes_;
  std::vector<uint32_t> slots_;  // By hash, with linear probing: a code and 1, or 0.
  uint64_t added_count_ = 0;
  bool is_full_ = false;
};

}  // namespace helios::files

#include "query/files/internal/value_dictionary.h"

#include "common/base/hash.h"

namespace helios::files {
namespace {

constexpr size_t kBytesMax = size_t{1} << 20;
// From so many values on, most must have been there before.
constexpr size_t kFewValues = 4096;
constexpr size_t kFirstSlots = 1024;

}  // namespace

bool ValueDictionary::Add(std::string_view value, uint32_t* code) {
  if (is_full_) return false;
  if (slots_.size() <= 2 * ends_.size()) Grow();
  ++added_count_;
  const uint64_t hash = HashBytes(value);
  const size_t mask = slots_.size() - 1;
  size_t slot = hash & mask;
  for (; slots_[slot] != 0; slot = (slot + 1) & mask) {
    *code = slots_[slot] - 1;
    if (hashes_[*code] == hash && Value(*code) == value) return true;
  }
  const bool is_worth_it = ends_.size() < kFewValues || 2 * ends_.size() < added_count_;
  if (!is_worth_it || bytes_.size() + value.size() > kBytesMax) {
    Clear();
    is_full_ = true;
    return false;
  }
  *code = static_cast<uint32_t>(ends_.size());
  slots_[slot] = *code + 1;
  bytes_.append(value);
  ends_.push_back(static_cast<uint32_t>(bytes_.size()));
  hashes_.push_back(hash);
  return true;
}

void ValueDictionary::Clear() {
  bytes_.clear();
  ends_.clear();
  hashes_.clear();
  slots_.clear();
  added_count_ = 0;
  is_full_ = false;
}

void ValueDictionary::Grow() {
  slots_.assign(slots_.empty() ? kFirstSlots : 2 * slots_.size(), 0);
  const size_t mask = slots_.size() - 1;
  for (uint32_t code = 0; code < hashes_.size(); ++code) {
    size_t slot = hashes_[code] & mask;
    while (slots_[slot] != 0) slot = (slot + 1) & mask;
    slots_[slot] = code + 1;
  }
}

}  // namespace helios::files

#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <unordered_map>

struct UNormalizer2;

namespace helios::textsearch {

// Replaces characters beyond ASCII, and remembers those that it has met.
//
// Thread safety: none.
class Unaccenter {
 public:
  Unaccenter();
  ~Unaccenter();
  Unaccenter(const Unaccenter&) = delete;
  Unaccenter& operator=(const Unaccenter&) = delete;

  std::string Run(std::string_view text);

 private:
  std::string Replace(int32_t code);

  void** latin_ = nullptr;  // A UTransliterator.
  const UNormalizer2* decomposition_ = nullptr;
  std::unordered_map<int32_t, std::string> known_;
};

}  // namespace helios::textsearch

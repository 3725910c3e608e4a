#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "common/types/text.h"
#include "dialect/common/functions/kernels/families.h"

namespace helios::expr {
namespace {

// Each word begins with a character of `upper`, and goes on with those of `lower`.
std::string CapitalizeWords(std::string_view text, std::string_view upper, std::string_view lower,
                            std::string_view delimiters) {
  const auto take = [](std::string_view& from) {
    const size_t bytes = Utf8Offset(from, 1);
    return std::exchange(from, from.substr(bytes)).substr(0, bytes);
  };
  std::string out;
  for (bool begins_word = true; !text.empty();) {
    const std::string_view own = take(text), large = take(upper), small = take(lower);
    const bool is_delimiter = delimiters.contains(own);
    out += is_delimiter ? own : begins_word ? large : small;
    begins_word = is_delimiter;
  }
  return out;
}

}  // namespace

std::span<const KernelEntry> WarehouseTextKernels() {
  static constexpr KernelEntry kKernels[] = {{"warehouse_capitalize", Map<CapitalizeWords>}};
  return kKernels;
}

}  // namespace helios::expr

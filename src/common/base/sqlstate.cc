#include "common/base/sqlstate.h"

#include <algorithm>
#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <mutex>

#include "common/base/check.h"

namespace helios {
namespace {

// Far above the numbers of error_codes.def.
constexpr size_t kFirstNumber = 0x8000;
constexpr size_t kStatesMax = 0x4000;

// States in the order in which they came up. The registry only grows, so readers need no lock: they
// look at places below `count_` alone, and those never change.
class Registry {
 public:
  Result<ErrorCode> Number(std::string_view sqlstate) {
    const std::lock_guard<std::mutex> lock(mutex_);
    const size_t count = count_.load(std::memory_order_relaxed);
    for (size_t i = 0; i < count; ++i) {
      if (At(i) == sqlstate) return static_cast<ErrorCode>(kFirstNumber + i);
    }
    if (count == kStatesMax) {
      return Error(ErrorCode::kProgramLimitExceeded)
          .Message("cannot raise SQLSTATE \"{}\"", sqlstate)
          .Detail("At most {} SQLSTATEs of their own are known to a server until it is restarted.",
                  kStatesMax);
    }
    std::copy(sqlstate.begin(), sqlstate.end(), states_[count].begin());
    count_.store(count + 1, std::memory_order_release);
    return static_cast<ErrorCode>(kFirstNumber + count);
  }

  std::string_view Find(ErrorCode code) const {
    const size_t number = static_cast<size_t>(code);
    if (number < kFirstNumber) return {};
    const size_t index = number - kFirstNumber;
    return index < count_.load(std::memory_order_acquire) ? At(index) : std::string_view();
  }

 private:
  std::string_view At(size_t index) const { return {states_[index].data(), states_[index].size()}; }

  std::mutex mutex_;  // Of whoever adds one.
  std::atomic<size_t> count_{0};
  std::array<std::array<char, 5>, kStatesMax> states_{};
};

constinit Registry registry;

}  // namespace

bool IsSqlState(std::string_view text) {
  return text.size() == 5 && std::all_of(text.begin(), text.end(), [](char c) {
           return (c >= '0' && c <= '9') || (c >= 'A' && c <= 'Z');
         });
}

Result<ErrorCode> ErrorCodeOf(std::string_view sqlstate) {
  HELIOS_CHECK(IsSqlState(sqlstate));
#define HELIOS_ERROR_CODE(name, number, state, retryable) \
  if (sqlstate == state) return ErrorCode::name;
#include "common/base/error_codes.def"
#undef HELIOS_ERROR_CODE
  return registry.Number(sqlstate);
}

namespace internal {
std::string_view MadeUpSqlState(ErrorCode code) { return registry.Find(code); }
}  // namespace internal

}  // namespace helios

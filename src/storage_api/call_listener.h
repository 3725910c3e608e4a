#pragma once

#include <cstdint>
#include <string_view>

namespace helios::hidb {

// Hears of the calls at storage on another machine: for metrics, and for tests that count them.
//
// Thread safety: all calls, from any thread.
class CallListener {
 public:
  // A call has ended. `name` is the one that it has in envelope.proto, a constant. `waited_us` is
  // the time from the request to its last answer.
  virtual void OnCall(std::string_view name, int64_t waited_us) = 0;

 protected:
  ~CallListener() = default;
};

}  // namespace helios::hidb

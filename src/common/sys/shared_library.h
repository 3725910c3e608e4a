#pragma once

#include <functional>

#include "common/base/status.h"

namespace helios::sys {

// A library that is loaded while the process runs, and stays until it ends.
//
// Thread safety: all calls, from any thread.
class SharedLibrary {
 public:
  // 58P01 when it is not installed. Handlers of signals that it sets while it loads are taken back.
  static Result<SharedLibrary> Load(const char* name);

  // False: the library has no such function.
  template <typename Function>
  bool Find(const char* name, Function** function) const {
    *function = reinterpret_cast<Function*>(FindAddress(name));
    return *function != nullptr;
  }

 private:
  explicit SharedLibrary(void* handle) : handle_(handle) {}
  void* FindAddress(const char* name) const;

  void* handle_;
};

// Runs a call into a library, and takes back the handlers of signals that it has set.
void KeepSignalHandlers(const std::function<void()>& call);

// Sets a variable of the environment for a library, unless the operator has set it. Requires: no
// other thread reads the environment.
void SetEnvironmentDefault(const char* name, const char* value);

}  // namespace helios::sys

#include "common/sys/shared_library.h"

#include <dlfcn.h>

#include <array>
#include <csignal>
#include <cstdlib>
#include <mutex>

namespace helios::sys {

Result<SharedLibrary> SharedLibrary::Load(const char* name) {
  void* handle = nullptr;
  KeepSignalHandlers([&] { handle = dlopen(name, RTLD_NOW | RTLD_LOCAL); });
  if (handle != nullptr) return SharedLibrary(handle);
  // NOLINTNEXTLINE(concurrency-mt-unsafe): glibc keeps the text for each thread.
  return Error(ErrorCode::kUndefinedFile).Message("{}", dlerror());
}

void* SharedLibrary::FindAddress(const char* name) const { return dlsym(handle_, name); }

void KeepSignalHandlers(const std::function<void()>& call) {
  constexpr std::array kSignals = {SIGSEGV, SIGBUS, SIGILL,  SIGFPE, SIGABRT,
                                   SIGINT,  SIGHUP, SIGTERM, SIGPIPE};
  // A second caller would take the library's handlers for the right ones.
  static std::mutex mutex;
  const std::lock_guard lock(mutex);
  std::array<struct sigaction, kSignals.size()> before = {};
  for (size_t index = 0; index < kSignals.size(); ++index) {
    sigaction(kSignals[index], nullptr, &before[index]);
  }
  call();
  for (size_t index = 0; index < kSignals.size(); ++index) {
    sigaction(kSignals[index], &before[index], nullptr);
  }
}

void SetEnvironmentDefault(const char* name, const char* value) {
  setenv(name, value, /*replace=*/0);  // NOLINT(concurrency-mt-unsafe)
}

}  // namespace helios::sys

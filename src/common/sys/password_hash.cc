// crypt(3). A setting may ask for minutes of work, or for years, and nothing tells the library to
// stop. So a costly hash is computed by a thread of its own, while the caller waits. If the
// caller's work is to end, the thread is canceled wherever it is. That is safe, since it does
// nothing but compute in memory that the caller owns.

#include <crypt.h>
#include <pthread.h>

#include <ctime>
#include <memory>

#include "common/base/bounded_work.h"
#include "common/sys/named_crypto.h"
#include "common/sys/randomness.h"

namespace helios::sys {
namespace {

constexpr size_t kStackBytes = size_t{1} << 20;
constexpr long kLookNanoseconds = 5'000'000;

struct Hashing {
  const char* password;
  const char* setting;
  crypt_data scratch = {};  // 32 KiB: too much for a stack.
  const char* hash = nullptr;

  void Run() { hash = crypt_rn(password, setting, &scratch, sizeof(scratch)); }
};

void* RunInThread(void* hashing) {
  pthread_setcanceltype(PTHREAD_CANCEL_ASYNCHRONOUS, nullptr);
  static_cast<Hashing*>(hashing)->Run();
  pthread_setcanceltype(PTHREAD_CANCEL_DEFERRED, nullptr);
  return nullptr;
}

// Joins the thread, and cancels it first if it still computes.
class Worker {
 public:
  explicit Worker(Hashing* hashing) {
    pthread_attr_t attributes;
    pthread_attr_init(&attributes);
    pthread_attr_setstacksize(&attributes, kStackBytes);
    runs_ = pthread_create(&thread_, &attributes, RunInThread, hashing) == 0;
    pthread_attr_destroy(&attributes);
    if (!runs_) hashing->Run();  // The system gives no thread.
  }
  ~Worker() {
    if (!runs_) return;
    pthread_cancel(thread_);
    pthread_join(thread_, nullptr);
  }
  Worker(const Worker&) = delete;

  // Throws when the caller's work is to end (RunBounded).
  void Wait() {
    while (runs_) {
      timespec until;
      clock_gettime(CLOCK_REALTIME, &until);  // ThreadSanitizer knows no join by another clock.
      until.tv_nsec += kLookNanoseconds;
      if (until.tv_nsec >= 1'000'000'000) {
        until.tv_nsec -= 1'000'000'000;
        ++until.tv_sec;
      }
      runs_ = pthread_timedjoin_np(thread_, nullptr, &until) != 0;
      CountSteps(kLookNanoseconds);
    }
  }

 private:
  pthread_t thread_;
  bool runs_;
};

// Takes a few milliseconds at most: DES, MD5, and bcrypt with up to 2^7 rounds.
bool IsQuick(std::string_view setting) {
  if (setting.starts_with("$2")) return setting.size() > 5 && setting.substr(4, 2) <= "07";
  return setting.starts_with("$1$") || !(setting.starts_with('$') || setting.starts_with('_'));
}

}  // namespace

std::optional<std::string> HashPassword(const std::string& password, const std::string& setting) {
  const auto hashing = std::make_unique<Hashing>(password.c_str(), setting.c_str());
  if (IsQuick(setting)) {
    hashing->Run();
  } else {
    Worker(hashing.get()).Wait();
  }
  if (hashing->hash == nullptr) return std::nullopt;
  return hashing->hash;
}

std::optional<std::string> MakePasswordSetting(const char* prefix, uint32_t rounds) {
  const std::string random = SecureRandomBytes(16);
  char setting[CRYPT_GENSALT_OUTPUT_SIZE];
  const char* made = crypt_gensalt_rn(prefix, rounds, random.data(),
                                      static_cast<int>(random.size()), setting, sizeof(setting));
  if (made == nullptr) return std::nullopt;
  return made;
}

}  // namespace helios::sys

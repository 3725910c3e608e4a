#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

struct termios;

namespace helios::sys {

// What the user of a long command does meanwhile: keys and signals. It takes over SIGINT, SIGTERM,
// SIGHUP and SIGUSR1 for the rest of the process's life, and ignores SIGPIPE.
//
// Thread safety: the static calls from any thread, all others from one.
class Terminal {
 public:
  Terminal();
  // Puts the terminal back as it was.
  ~Terminal();
  Terminal(const Terminal&) = delete;
  Terminal& operator=(const Terminal&) = delete;

  // Whether SIGINT, SIGTERM or SIGHUP has come since ForgetInterrupt.
  static bool WasInterrupted();
  static void ForgetInterrupt();
  static bool GotUserSignal();
  // The columns of standard output; 0 if it is no terminal.
  static size_t Width();
  // A signal may end it early.
  static void Sleep(int64_t duration_us);

  // From now on keys arrive one by one and unseen. Drops those typed so far. False: standard input
  // is no terminal, or the process runs in the background.
  bool ListenForKeys();
  // Waits that long at most, also where it does not listen.
  std::optional<char> AwaitKey(int64_t duration_us);
  // Asks for a line that is not shown. Nothing if there is no terminal to ask at.
  static std::optional<std::string> AskSecret(const std::string& prompt);

 private:
  std::unique_ptr<termios> saved_;  // Null while it does not listen.
};

}  // namespace helios::sys

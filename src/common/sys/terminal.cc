#include "common/sys/terminal.h"

#include <poll.h>
#include <sys/ioctl.h>
#include <termios.h>
#include <unistd.h>

#include <atomic>
#include <csignal>
#include <cstdio>

#include "common/sys/clock.h"

namespace helios::sys {
namespace {

// A signal handler can reach nothing but globals.
std::atomic<bool> terminal_was_interrupted{false};
std::atomic<bool> terminal_got_user_signal{false};

void NoteTerminalSignal(int number) {
  (number == SIGUSR1 ? terminal_got_user_signal : terminal_was_interrupted).store(true);
}

// Null if standard input is no terminal of this process's job.
std::unique_ptr<termios> SwitchOffModes(tcflag_t modes) {
  auto saved = std::make_unique<termios>();
  if (tcgetpgrp(STDIN_FILENO) != getpgrp() || tcgetattr(STDIN_FILENO, saved.get()) != 0) {
    return nullptr;
  }
  termios changed = *saved;
  changed.c_lflag &= ~modes;
  changed.c_cc[VMIN] = 1;
  changed.c_cc[VTIME] = 0;
  tcsetattr(STDIN_FILENO, TCSAFLUSH, &changed);
  return saved;
}

// Nothing if the time is over, a signal came, or the input has ended.
std::optional<char> ReadKey(int timeout_ms) {
  pollfd input = {STDIN_FILENO, POLLIN, 0};
  char key = 0;
  if (poll(&input, 1, timeout_ms) <= 0 || read(STDIN_FILENO, &key, 1) != 1) return std::nullopt;
  return key;
}

}  // namespace

Terminal::Terminal() {
  for (const int number : {SIGINT, SIGTERM, SIGUSR1}) std::signal(number, NoteTerminalSignal);
  // Under nohup it stays ignored.
  if (std::signal(SIGHUP, NoteTerminalSignal) == SIG_IGN) std::signal(SIGHUP, SIG_IGN);
  std::signal(SIGPIPE, SIG_IGN);
}

Terminal::~Terminal() {
  if (saved_ != nullptr) tcsetattr(STDIN_FILENO, TCSAFLUSH, saved_.get());
}

bool Terminal::WasInterrupted() { return terminal_was_interrupted.load(); }
void Terminal::ForgetInterrupt() { terminal_was_interrupted.store(false); }
bool Terminal::GotUserSignal() { return terminal_got_user_signal.load(); }

size_t Terminal::Width() {
  constexpr size_t kUsualWidth = 80;
  winsize size = {};
  if (ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) != 0) return 0;
  return size.ws_col == 0 ? kUsualWidth : size.ws_col;
}

void Terminal::Sleep(int64_t duration_us) {
  poll(nullptr, 0, static_cast<int>(duration_us / kMicrosPerMilli));
}

bool Terminal::ListenForKeys() {
  if (saved_ == nullptr) saved_ = SwitchOffModes(ICANON | ECHO);
  return saved_ != nullptr;
}

std::optional<char> Terminal::AwaitKey(int64_t duration_us) {
  if (saved_ != nullptr) return ReadKey(static_cast<int>(duration_us / kMicrosPerMilli));
  Sleep(duration_us);
  return std::nullopt;
}

std::optional<std::string> Terminal::AskSecret(const std::string& prompt) {
  const std::unique_ptr<termios> saved = SwitchOffModes(ECHO);
  if (saved == nullptr) return std::nullopt;
  std::fputs(prompt.c_str(), stderr);
  std::string secret;
  std::optional<char> key;
  while ((key = ReadKey(-1)).has_value() && *key != '\n') secret += *key;
  tcsetattr(STDIN_FILENO, TCSAFLUSH, saved.get());
  std::fputs("\n", stderr);
  if (!key.has_value()) return std::nullopt;
  return secret;
}

}  // namespace helios::sys

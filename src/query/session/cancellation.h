#pragma once

#include <atomic>
#include <cstdint>

#include "common/base/status.h"

namespace helios::compute {

// Whether the running statement of a session must stop, and why.
//
// Thread safety: all calls, from any thread; Begin and End come from the session's own.
class Cancellation {
 public:
  // A statement begins. Forgets earlier requests, but not Terminate: nothing runs after that.
  void Begin();
  void End();
  // A program runs statements one after the other. A request ends the running or the next one, and
  // then the program. The statements by which that cleans up do run.
  void BeginProgram();
  void EndProgram() { is_in_program_.store(false); }
  bool is_in_program() const { return is_in_program_.load(); }
  // The error that the program is to end with.
  Status CheckProgram();

  // Does nothing between statements, outside a program.
  void Cancel();
  void CancelByTimeout() { Request(Reason::kTimeout); }
  void Terminate() { Request(Reason::kTerminate); }

  // Whether Terminate was called.
  bool ends_session() const { return reason_.load() == Reason::kTerminate; }
  // What the operators of the statement look at.
  const std::atomic<bool>& flag() const { return is_canceled_; }
  // Gives the error of a canceled statement its reason. Others pass.
  Status Explain(Status status) const;

 private:
  enum class Reason : uint8_t { kNone, kUser, kTimeout, kTerminate };
  void Request(Reason reason);
  // Nothing takes the place of kTerminate.
  void Replace(Reason reason);

  std::atomic<bool> is_canceled_{false};
  std::atomic<Reason> reason_{Reason::kNone};
  std::atomic<bool> is_running_{false};
  std::atomic<bool> is_in_program_{false};
  std::atomic<Reason> program_reason_{Reason::kNone};
  bool has_program_heard_ = false;
};

}  // namespace helios::compute

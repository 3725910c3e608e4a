#pragma once

#include <sys/types.h>

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"

namespace helios::sys {

// Where the program that runs now lies.
Result<std::string> OwnProgram();

// Returns once the process has ended; at once when there is none of this number.
void AwaitProcessEnd(int64_t process_id);
// Asks this process to stop in order, as its operator would.
void AskSelfToStop();

// Tells the service manager that started this process, if one did and listens, what sd_notify(3)
// would: "READY=1", "STOPPING=1".
void TellServiceManager(std::string_view state);

// Another run of this program, beside this one. The destructor stops it in order and waits for it.
//
// Thread safety: none.
class ChildProcess {
 public:
  // Runs with these arguments, and what it prints goes to the file `output`. Ctrl-C does not reach
  // it.
  static Result<std::unique_ptr<ChildProcess>> Start(const std::vector<std::string>& arguments,
                                                     const std::string& output);
  ~ChildProcess();
  ChildProcess(const ChildProcess&) = delete;
  ChildProcess& operator=(const ChildProcess&) = delete;

  bool IsRunning();
  // Waits until the child has made this file. False: it has ended, or the time is over.
  bool AwaitFile(const std::string& path, int64_t timeout_us);

 private:
  explicit ChildProcess(pid_t process_id) : process_id_(process_id) {}
  pid_t process_id_;
  bool has_ended_ = false;
};

}  // namespace helios::sys

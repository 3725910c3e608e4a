#pragma once

#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "common/base/check.h"
#include "common/sys/clock.h"
#include "common/sys/net.h"
#include "common/sys/peer.h"
#include "common/sys/thread.h"

namespace helios::rpc {

// A child process that serves connections, each on a thread of its own. Shared memory
// needs two processes, and so does a peer that is killed.
//
// Thread safety: none. Requires: the process has one thread when this is made.
class PeerProcess {
 public:
  // The child calls `prepare` once, and keeps what it returns. It runs until it is killed.
  PeerProcess(const std::function<std::shared_ptr<void>()>& prepare,
              const std::function<void(sys::Socket)>& serve, std::string host = "127.0.0.1")
      : host_(std::move(host)) {
    sys::ListeningSocket listener = std::move(sys::ListenTcp(host_, 0).value().front());
    port_ = listener.port();
    process_id_ = fork();
    HELIOS_CHECK(process_id_ >= 0);
    if (process_id_ != 0) return;
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    const std::shared_ptr<void> kept = prepare();
    std::vector<sys::Thread> threads;
    while (true) {
      auto socket = std::make_shared<sys::Socket>(AcceptOne(listener));
      threads.emplace_back("peer", [&serve, socket] { serve(std::move(*socket)); });
    }
  }
  ~PeerProcess() { Kill(); }
  PeerProcess(const PeerProcess&) = delete;
  PeerProcess& operator=(const PeerProcess&) = delete;

  static sys::Socket AcceptOne(sys::ListeningSocket& listener) {
    sys::ListeningSocket::Accepted accepted;
    while (listener.Accept({}, &accepted) != sys::ListeningSocket::Outcome::kAccepted) {
      (void)sys::AwaitBesidePeer(listener.fd(), sys::Socket(), sys::kNoDeadline);
    }
    return std::move(accepted.socket);
  }

  void Kill() {
    if (process_id_ == 0) return;
    kill(process_id_, SIGKILL);
    waitpid(std::exchange(process_id_, 0), nullptr, 0);
  }
  pid_t process_id() const { return process_id_; }
  uint16_t port() const { return port_; }
  std::string address() const { return host_ + ":" + std::to_string(port_); }

 private:
  const std::string host_;
  pid_t process_id_ = 0;
  uint16_t port_ = 0;
};

}  // namespace helios::rpc

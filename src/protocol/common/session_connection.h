#pragma once

#include <atomic>
#include <memory>
#include <mutex>

#include "protocol/common/connection.h"
#include "query/session/session.h"

namespace helios::protocol {

// A connection whose client has a session, and the ways in which both come to their end.
//
// Thread safety: the public calls, from any thread. The others belong to the thread that serves the
// connection.
class SessionConnection : public Connection, public compute::SessionObserver {
 public:
  explicit SessionConnection(sys::Socket socket) : Connection(std::move(socket)) {}

  void AskToEnd(const Status& reason) override;
  void CancelStatement() override;
  void OnTerminate(Status reason) override;

 protected:
  // Null before the login and after CloseSession.
  compute::Session* session() const { return session_.get(); }
  // Errors as of Engine::OpenSession. Requires: there is none.
  Status OpenSession(compute::Engine& engine, const compute::SessionOptions& options);
  // Rolls back what is open. Whatever the protocol holds of the session has to go before.
  void CloseSession();
  // Opens another session, and only then closes the present one, which stays after an error.
  Status SwapSession(compute::Engine& engine, const compute::SessionOptions& options);
  // For a client that cancels its statement and still reads the answer: unlike CancelStatement, it
  // leaves is_canceled() as it is. Any thread.
  void InterruptSession();

  // Whether somebody wants the connection to end.
  bool is_ending() const { return is_ending_; }
  // Why, once it is so.
  Status EndReason();
  // Set when a statement that runs is not to be finished. For streams and sinks, which it outlives.
  const std::atomic<bool>& is_canceled() const { return is_canceled_; }
  // What the client is told of a statement: one that was canceled because the connection is to end
  // has that for its error.
  Status ToldOutcome(Status status);
  // Whether the session has ended with this error, and nothing comes behind it.
  bool IsLast(const Status& status) const;

 private:
  std::unique_ptr<compute::Session> session_;
  std::atomic<bool> is_ending_{false};
  std::atomic<bool> is_canceled_{false};
  // Whether there has been a session: an end before that is abrupt.
  std::atomic<bool> is_started_{false};
  std::mutex end_mutex_;
  Status end_reason_;                       // Guarded by end_mutex_, as is the next.
  compute::Session* cancelable_ = nullptr;  // session_, as other threads may see it.
};

}  // namespace helios::protocol

#pragma once

#include <any>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <span>
#include <string>
#include <vector>

#include "common/base/status.h"
#include "protocol/gateway/stored_result.h"
#include "query/session/session.h"

namespace helios::protocol::gateway {

// Of version 4, in its text form. Nobody can guess it.
std::string RandomUuid();

// Shared by the query and by requests that read it while the query is forgotten.
using ResultPtr = std::shared_ptr<const StoredResult>;

// What a client has asked to run. It outlives the request, and its results outlive its session.
//
// Thread safety: all calls, from any thread.
class Query {
 public:
  enum class State : uint8_t { kQueued, kRunning, kSucceeded, kFailed };

  // `note`: whatever the API wants to find with the query.
  Query(Oid role, std::any note);

  // A random UUID in its text form.
  const std::string& id() const { return id_; }
  // 32 random hexadecimal digits, for links that are fetched without a login.
  const std::string& secret() const { return secret_; }
  Oid role() const { return role_; }
  // Null: the query is another API's. The API guards what it changes in its note.
  template <typename Note>
  Note* note() const {
    const auto* held = std::any_cast<std::shared_ptr<Note>>(&note_);
    return held == nullptr ? nullptr : held->get();
  }

  State state() const;
  // Waits for the end, so long at most. False: it has not come.
  bool Wait(int64_t microseconds) const;
  // Ends it with 57014 soon, unless it ends by itself first.
  void Cancel();
  // These two require that it has ended. A failed query keeps the results before its error.
  const Status& status() const { return status_; }
  const std::vector<ResultPtr>& results() const { return results_; }

 private:
  friend class HeldSession;
  friend class QueryRun;

  void CancelWith(const Status& reason);
  // OK, or why it is canceled.
  Status cancellation() const;
  // From now on a cancellation reaches this session, if any. False: it was canceled in the queue.
  bool RunIn(compute::Session* session);
  void Finish(Status status);

  const std::string id_, secret_;
  const Oid role_;
  const std::any note_;
  mutable std::mutex mutex_;
  mutable std::condition_variable ended_;
  State state_ = State::kQueued;  // Guarded by mutex_, as are the next two.
  Status cancellation_;
  compute::Session* session_ = nullptr;
  Status status_;  // Of the thread that runs it, until it ends; so is the next.
  std::vector<ResultPtr> results_;
};
// Shared by the table of queries, the session that runs it, and requests.
using QueryPtr = std::shared_ptr<Query>;

}  // namespace helios::protocol::gateway

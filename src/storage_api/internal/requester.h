#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/sys/clock.h"
#include "common/sys/mutex.h"
#include "common/sys/thread.h"
#include "envelope.pb.h"
#include "storage_api/call_listener.h"
#include "storage_api/internal/cancel_watch.h"
#include "storage_api/internal/known_transactions.h"
#include "storage_api/transport.h"

namespace helios::hidb {

class Requester;

// The answers to one request.
//
// Thread safety: none. Lifetime: shorter than the requester.
class AnswerReader {
 public:
  // `begun_us`: when the request went out, by the requester's clock.
  AnswerReader(Requester& requester, const messages::Request& request, int64_t begun_us,
               std::unique_ptr<Exchange> exchange, const Cancelable& work)
      : requester_(requester),
        call_(request.call_case()),
        txn_(request.transaction()),
        begun_us_(begun_us),
        exchange_(std::move(exchange)),
        work_(work) {}
  ~AnswerReader() {
    if (!has_ended_) End();
  }
  AnswerReader(const AnswerReader&) = delete;

  // Waits for the next one. An error in it is returned, and ends the answers. Requires:
  // !has_ended().
  Result<messages::Answer> Next();
  bool has_ended() const { return has_ended_; }
  // Nobody knows how far the request was carried out: no answer, or none that can be read.
  bool is_lost() const { return is_lost_; }

 private:
  void End();
  Status Lose(Status status);

  Requester& requester_;
  const messages::Request::CallCase call_;
  const TxnId txn_;  // Of the request; it may have none.
  const int64_t begun_us_;
  const std::unique_ptr<Exchange> exchange_;
  const Cancelable work_;
  bool has_ended_ = false;
  bool is_lost_ = false;
};

// What all calls of a RemoteStorage have in common: the envelope, and what must be released.
//
// Thread safety: all calls, from any thread.
class Requester {
 public:
  // As of RemoteStorage::Options.
  struct Options {
    GroupName name;
    CallListener* listener = nullptr;
    std::function<bool(std::function<void()> task)> run_beside;
    int64_t release_delay_us = 0;
  };
  Requester(std::unique_ptr<Transport> transport, Options options);

  // Agrees with the host on a version: before all other calls, and whenever the host may be another
  // one.
  Status Greet();
  uint32_t version() const { return version_; }
  bool is_follower() const { return is_follower_; }

  uint64_t NewNumber() { return next_number_.fetch_add(1, std::memory_order_relaxed); }
  // With everything but the call itself. `txn` may be none.
  messages::Request NewRequest(TxnId txn = {});
  // For a request that uses what version 4 has added. 0A000 if the host does not speak it.
  Status RequireVersion4(std::string_view feature, messages::Request* request) const;
  // `scan` is the number of the scan that the request continues, or 0.
  Result<std::unique_ptr<AnswerReader>> Send(const messages::Request& request,
                                             const std::atomic<bool>* canceled = nullptr,
                                             uint64_t scan = 0);
  // The one answer. A request that was lost with its leader goes to the next, if that does no harm.
  Result<messages::Answer> Ask(const messages::Request& request,
                               const std::atomic<bool>* canceled = nullptr);
  // The same for what ends or changes a transaction for good: 40003 if the answer is lost.
  Result<messages::Answer> AskForOutcome(const messages::Request& request);

  // Lets go of what a request has taken, or of a transaction that has locked and written nothing.
  // Storage hears of it while the caller goes on.
  void ReleaseRequest(uint64_t number);
  void ReleaseTrifle(TxnId txn);
  // The same for a commit that has only locks on tables left. Requires: version 4.
  void ReleaseCommitted(TxnId txn);
  // Returns when storage has heard of all these, or cannot be reached.
  void FlushReleases();
  // Gives up a transaction whose requests may still be on their way. No later request comes to
  // storage before this one.
  void ReleaseTransaction(TxnId txn);

  KnownTransactions& transactions() { return transactions_; }
  void NoteCatalog(uint64_t version);
  void NoteCall(messages::Request::CallCase call, int64_t begun_us);
  CancelWatch& watch() { return watch_; }
  uint64_t catalog_version() const { return catalog_version_.load(std::memory_order_acquire); }

 private:
  Result<std::unique_ptr<AnswerReader>> Begin(const messages::Request& request,
                                              const Cancelable& work);
  void RunBeside(const std::function<void()>& task);
  // Ends what the request of this number does, or the scan that it began.
  void Cancel(uint64_t number);
  void CancelBeside(uint64_t number);
  void ReleaseBeside(const messages::Release& release);
  Status Tell(const messages::Release& release);
  // Tells what storage could not be told before.
  Status TellRest();

  const std::unique_ptr<Transport> transport_;
  const Options options_;
  const sys::Clock& clock_ = sys::SystemClock();
  std::atomic<uint32_t> version_{0};
  std::atomic<bool> is_follower_{false};
  std::atomic<uint64_t> next_number_{1};
  std::atomic<uint64_t> catalog_version_{0};

  KnownTransactions transactions_;

  sys::Mutex flush_mutex_;  // Held while storage is told of `beside_`. Comes first.
  sys::Mutex rest_mutex_;  // Held while storage is told the rest: later requests wait. Comes first.
  sys::Mutex mutex_;
  messages::Release rest_ HELIOS_GUARDED_BY(mutex_);
  std::atomic<bool> has_rest_{false};
  messages::Release beside_ HELIOS_GUARDED_BY(mutex_);  // Nobody waits for these.
  bool is_releasing_ HELIOS_GUARDED_BY(mutex_) = false;
  std::set<uint64_t> canceling_ HELIOS_GUARDED_BY(mutex_);
  // The last: their threads send requests.
  sys::ElasticPool pool_{{.name = "releases"}};
  CancelWatch watch_;
};

// For answers that lack what was asked for.
Status MissingResult();

}  // namespace helios::hidb

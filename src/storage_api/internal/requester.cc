#include "storage_api/internal/requester.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "common/base/check.h"
#include "common/sys/pause.h"
#include "storage_api/internal/call_names.h"
#include "storage_api/internal/protocol.h"
#include "storage_api/internal/value_codec.h"

namespace helios::hidb {
namespace {

// A release is tried again at once: a connection may have broken while nobody used it.
constexpr int kReleaseAttempts = 2;

// Whether it does no harm if the request is carried out twice. Locks of a transaction that has lost
// earlier ones are refused by its term.
bool IsRepeatable(const messages::Request& request) {
  using messages::Request;
  switch (request.call_case()) {
    case Request::kGreeting:
    case Request::kGet:
    case Request::kExists:
    case Request::kSplit:
    case Request::kEstimateRows:
    case Request::kStatistics:
    case Request::kMakeSegments:
    case Request::kListSegments:
    case Request::kLockRows:
    case Request::kLockAndGet:
    case Request::kClaimKeys:
    case Request::kListLocks:
    case Request::kListOpenTransactions:
    case Request::kListPrepared:
    case Request::kAllocateRowIds:
    case Request::kAllocateOids:
    case Request::kNextSequenceValue:
    case Request::kReadSequence:
    case Request::kDrawTimestamps:
    case Request::kEndBefore:
    case Request::kAskOutcome:
    case Request::kEndBranch:
    case Request::kAskLeader:
    case Request::kReadCatalog:
      return true;
    default:
      return false;
  }
}

}  // namespace

Status MissingResult() { return Malformed("answer"); }

// --- answers

void AnswerReader::End() {
  has_ended_ = true;
  requester_.NoteCall(call_, begun_us_);
}

Status AnswerReader::Lose(Status status) {
  End();
  is_lost_ = true;
  if (txn_.valid()) requester_.transactions().NoteLost(txn_);
  return status;
}

Result<messages::Answer> AnswerReader::Next() {
  HELIOS_CHECK(!has_ended_);
  const Result<std::string> bytes = [&] {
    const CancelWatch::Wait wait(requester_.watch(), work_);
    return exchange_->Next();
  }();
  if (!bytes.ok()) return Lose(bytes.status());
  messages::Answer answer;
  if (!answer.ParseFromString(*bytes)) return Lose(Malformed("answer"));
  if (answer.has_catalog_behind()) {
    requester_.NoteCatalog(answer.catalog_behind().catalog_version());
  }
  if (answer.has_transaction()) requester_.transactions().Update(txn_, answer.transaction());
  if (answer.is_last() || answer.has_error()) End();
  if (answer.has_error()) return DecodeError(answer.error());
  return answer;
}

// --- requests

Requester::Requester(std::unique_ptr<Transport> transport, Options options)
    : transport_(std::move(transport)),
      options_(std::move(options)),
      watch_([this](uint64_t number) { CancelBeside(number); }) {}

Status Requester::Greet() {
  messages::Request request = NewRequest();
  request.mutable_greeting()->set_version_min(kProtocolVersionMin);
  request.mutable_greeting()->set_version_max(OfferedVersionMax());
  HELIOS_TRY(const messages::Answer answer, Ask(request));
  const messages::Welcome& welcome = answer.welcome();
  if (welcome.version() < kProtocolVersionMin || welcome.version() > OfferedVersionMax()) {
    return MissingResult();
  }
  version_ = welcome.version();
  is_follower_ = welcome.is_follower();
  return Status::Ok();
}

messages::Request Requester::NewRequest(TxnId txn) {
  messages::Request request;
  request.set_version(std::min(version(), kProtocolVersionUsual));
  request.set_cluster(options_.name.cluster);
  request.set_group(options_.name.group);
  request.set_number(NewNumber());
  request.set_catalog_version(catalog_version());
  if (txn.valid()) transactions_.Describe(txn, &request);
  return request;
}

Status Requester::RequireVersion4(std::string_view feature, messages::Request* request) const {
  request->set_version(4);
  if (version() >= 4) return Status::Ok();
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("{} is not supported while group {} runs an older release", feature,
               options_.name.group)
      .Hint("Finish the upgrade of the cluster.");
}

Result<std::unique_ptr<AnswerReader>> Requester::Send(const messages::Request& request,
                                                      const std::atomic<bool>* canceled,
                                                      uint64_t scan) {
  if (has_rest_.load(std::memory_order_acquire)) HELIOS_TRY(TellRest());
  if (request.ByteSizeLong() > std::numeric_limits<int32_t>::max()) {
    return Error(ErrorCode::kOutOfMemory)
        .Message("the transaction's own writes are too many for a message to storage")
        .Hint("Commit earlier.");
  }
  if (request.transaction() != 0 && !request.has_begin_statement())
    transactions_.NoteOtherCall(TxnId(request.transaction()));
  const Cancelable work{scan == 0 ? request.number() : scan, canceled};
  return Begin(request, work);
}

Result<std::unique_ptr<AnswerReader>> Requester::Begin(const messages::Request& request,
                                                       const Cancelable& work) {
  const int64_t begun_us = clock_.MonotonicMicros();
  // Some transports wait for answers here already.
  const CancelWatch::Wait wait(watch_, work);
  HELIOS_TRY(std::unique_ptr<Exchange> exchange, transport_->Send(request.SerializeAsString()));
  return std::make_unique<AnswerReader>(*this, request, begun_us, std::move(exchange), work);
}

Result<messages::Answer> Requester::Ask(const messages::Request& request,
                                        const std::atomic<bool>* canceled) {
  HELIOS_TRY(const std::unique_ptr<AnswerReader> answers, Send(request, canceled));
  Result<messages::Answer> answer = answers->Next();
  const bool has_new_leader =
      answers->is_lost() && answer.status().Is(ErrorCode::kSerializationFailure);
  if (!has_new_leader || !IsRepeatable(request)) return answer;
  messages::Request again = request;
  again.set_number(NewNumber());
  HELIOS_TRY(const std::unique_ptr<AnswerReader> next_answers, Send(again, canceled));
  return next_answers->Next();
}

Result<messages::Answer> Requester::AskForOutcome(const messages::Request& request) {
  HELIOS_TRY(const std::unique_ptr<AnswerReader> answers, Send(request));
  Result<messages::Answer> answer = answers->Next();
  if (!answers->is_lost()) return answer;
  return Error(ErrorCode::kStatementCompletionUnknown)
      .Message("it is unknown whether the transaction has ended: storage did not answer")
      .Detail("{}", answer.status().info().message)
      .Hint("Look at the data before you try again.");
}

void Requester::Cancel(uint64_t number) {
  messages::Request request = NewRequest();
  request.mutable_cancellation()->set_request(number);
  const Result<std::unique_ptr<AnswerReader>> answers = Send(request);
  // Who cannot be told is asked again, or is gone.
  if (answers.ok()) static_cast<void>((*answers)->Next().ok());
}

// One that is not answered must not hold up the others.
void Requester::CancelBeside(uint64_t number) {
  {
    const sys::MutexLock lock(mutex_);
    if (!canceling_.insert(number).second) return;
  }
  RunBeside([this, number] {
    Cancel(number);
    const sys::MutexLock lock(mutex_);
    canceling_.erase(number);
  });
}

void Requester::RunBeside(const std::function<void()>& task) {
  const bool runs = options_.run_beside != nullptr ? options_.run_beside(task) : pool_.Submit(task);
  if (!runs) task();
}

// --- releases

Status Requester::Tell(const messages::Release& release) {
  Status status;
  for (int attempt = 0; attempt < kReleaseAttempts; ++attempt) {
    messages::Request request = NewRequest();
    *request.mutable_release() = release;
    if (!release.commits().empty()) request.set_version(version());
    Result<std::unique_ptr<AnswerReader>> answers = Begin(request, {});
    status = answers.status();
    if (!answers.ok()) continue;
    status = (*answers)->Next().status();
    // What the host refuses it does not hold.
    if (!(*answers)->is_lost()) return Status::Ok();
  }
  return status;
}

Status Requester::TellRest() {
  const sys::MutexLock telling(rest_mutex_);
  messages::Release release;
  {
    const sys::MutexLock lock(mutex_);
    release.Swap(&rest_);
  }
  Status status = release.ByteSizeLong() > 0 ? Tell(release) : Status::Ok();
  const sys::MutexLock lock(mutex_);
  if (status.ok()) {
    has_rest_.store(rest_.ByteSizeLong() > 0, std::memory_order_release);
  } else {
    rest_.MergeFrom(release);
  }
  return status;
}

void Requester::ReleaseTransaction(TxnId txn) {
  {
    const sys::MutexLock lock(mutex_);
    rest_.add_transactions(txn.value());
    has_rest_.store(true, std::memory_order_release);
  }
  // Otherwise the next request tries again.
  static_cast<void>(TellRest().ok());
}

void Requester::ReleaseRequest(uint64_t number) {
  messages::Release release;
  release.add_requests(number);
  ReleaseBeside(release);
}

void Requester::ReleaseTrifle(TxnId txn) {
  messages::Release release;
  release.add_trifles(txn.value());
  ReleaseBeside(release);
}

void Requester::ReleaseCommitted(TxnId txn) {
  messages::Release release;
  release.add_commits(txn.value());
  ReleaseBeside(release);
}

void Requester::FlushReleases() {
  const sys::MutexLock flushing(flush_mutex_);
  messages::Release next;
  {
    const sys::MutexLock lock(mutex_);
    next.Swap(&beside_);
  }
  if (next.ByteSizeLong() == 0 || Tell(next).ok()) return;
  const sys::MutexLock lock(mutex_);
  rest_.MergeFrom(next);
  has_rest_.store(true, std::memory_order_release);
}

void Requester::ReleaseBeside(const messages::Release& release) {
  {
    const sys::MutexLock lock(mutex_);
    beside_.MergeFrom(release);
    // Whoever is at it takes this along.
    if (std::exchange(is_releasing_, true)) return;
  }
  RunBeside([this] {
    while (true) {
      if (options_.release_delay_us > 0) sys::Pause(options_.release_delay_us);
      FlushReleases();
      const sys::MutexLock lock(mutex_);
      is_releasing_ = beside_.ByteSizeLong() > 0;
      if (!is_releasing_) return;
    }
  });
}

// --- what is remembered

void Requester::NoteCall(messages::Request::CallCase call, int64_t begun_us) {
  if (options_.listener == nullptr) return;
  options_.listener->OnCall(CallName(call), clock_.MonotonicMicros() - begun_us);
}

void Requester::NoteCatalog(uint64_t version) {
  uint64_t known = catalog_version_.load(std::memory_order_relaxed);
  while (known < version && !catalog_version_.compare_exchange_weak(known, version)) {
  }
}

}  // namespace helios::hidb

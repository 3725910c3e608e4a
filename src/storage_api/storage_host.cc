#include "storage_api/storage_host.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "common/base/codec.h"
#include "storage_api/groups.h"
#include "storage_api/internal/peer_holdings.h"
#include "storage_api/internal/protocol.h"
#include "storage_api/internal/request_gate.h"
#include "storage_api/internal/served_call.h"
#include "storage_api/internal/value_codec.h"

namespace helios::hidb {
namespace {

using messages::Request;

// The parser passes over fields that it does not know, and what they ask for would be missing. This
// one finds them in the envelope. Within a call, the version of the protocol says what is known.
Status CheckFields(std::string_view bytes, Request::CallCase call) {
  ByteReader reader(bytes);
  while (!reader.empty()) {
    HELIOS_TRY(const uint64_t tag, reader.Varint());
    const uint64_t number = tag >> 3;
    if (number > Request::kJoinsForFieldNumber && number != static_cast<uint64_t>(call)) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("storage does not know field {} of a request", number)
          .Hint("Run the same release on all servers.");
    }
    // The wire types of protocol buffers.
    switch (tag & 7) {
      case 0:
        HELIOS_TRY(reader.Varint());
        break;
      case 1:
        HELIOS_TRY(reader.Bytes(8));
        break;
      case 2:
        HELIOS_TRY(reader.LengthPrefixed());
        break;
      case 5:
        HELIOS_TRY(reader.Bytes(4));
        break;
      default:
        return Malformed("request");
    }
  }
  return Status::Ok();
}

// The first numbers of the calls of each subject.
constexpr int kReadsFrom = 20;
constexpr int kLocksFrom = 40;
constexpr int kCommitsFrom = 60;
constexpr int kIdentifiersFrom = 80;
constexpr int kCatalogFrom = 100;
constexpr int kGroupsFrom = 120;
constexpr int kBackupsFrom = 175;

bool IsForLocks(const Request& request) {
  return request.call_case() >= kLocksFrom && request.call_case() < kCommitsFrom;
}

bool ChangesHoldings(const Request& request) {
  return request.transaction() != 0 || request.has_begin() || request.has_begin_statement() ||
         request.has_snapshot() || request.has_release();
}

class ServedPeer final : public StoragePeer {
 public:
  ServedPeer(StorageService& storage, const StorageHost::Options& options)
      : storage_(storage),
        options_(options),
        held_(storage, /*keeps_snapshots=*/options.name.group == 0) {}

  bool Serve(std::string_view bytes, AnswerSink& sink) override {
    Request request;
    const bool is_parsed = bytes.size() <= std::numeric_limits<int32_t>::max() &&
                           request.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()));
    AnswerWriter answers(storage_, sink, request.catalog_version());
    messages::Answer last;
    Status status = is_parsed ? Check(bytes, request) : Malformed("request");
    if (status.ok()) {
      const Result<bool> is_served = PassGate(request, answers, &last);
      if (is_served.ok() && !*is_served) return false;
      status = is_served.status();
    }
    if (!status.ok()) {
      last.clear_result();
      EncodeError(status, last.mutable_error());
    }
    answers.Write(last, /*is_last=*/true);
    return true;
  }

  void Leave() override { held_.Leave(); }
  bool Pause() override { return gate_.Close(); }
  std::string HandOver(OpenWork* work) override { return held_.HandOver(work); }
  void Resume() override {
    held_.TakeBack();
    gate_.Open();
  }
  PeerHoldings& held() { return held_; }

 private:
  Status Check(std::string_view bytes, const Request& request) {
    if (request.has_greeting()) return CheckName(request);
    if (request.version() < kProtocolVersionMin || request.version() > OfferedVersionMax()) {
      return UnknownVersion(request.version(), request.version());
    }
    HELIOS_TRY(CheckFields(bytes, request.call_case()));
    HELIOS_TRY(CheckName(request));
    const bool has_locks = request.transaction() != 0 && !request.has_joins_for();
    if (!has_locks || request.term() == options_.term ||
        held_.IsInherited(TxnId(request.transaction())))
      return Status::Ok();
    return Error(ErrorCode::kSerializationFailure)
        .Message("the transaction has lost its locks, because another server leads the group now")
        .Hint("The transaction might succeed if retried.");
  }

  Status CheckName(const Request& request) const {
    const GroupName& own = options_.name;
    if (request.cluster() == own.cluster && request.group() == own.group) return Status::Ok();
    return Error(ErrorCode::kStorageUnavailable)
        .Message("a request for group {} of cluster \"{}\" has come to group {} of cluster \"{}\"",
                 request.group(), request.cluster(), own.group, own.cluster);
  }

  static Status UnknownVersion(uint32_t from, uint32_t to) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("the servers speak no common version of the protocol to storage")
        .Detail("Compute speaks the versions {} to {}, storage {} to {}.", from, to,
                kProtocolVersionMin, OfferedVersionMax())
        .Hint("Update the servers one release at a time.");
  }

  // False: it is left for after the switchover.
  Result<bool> PassGate(const Request& request, AnswerWriter& answers, messages::Answer* last) {
    HELIOS_TRY(const CancelFlag canceled, held_.BeginRequest(request.number()));
    const bool is_gated = ChangesHoldings(request);
    bool is_served = !is_gated || gate_.Enter(canceled, IsForLocks(request));
    Status status;
    if (is_served) {
      status = CarryOut(request, canceled, answers, last);
      const bool is_interrupted = is_gated && gate_.Leave(canceled);
      is_served = !is_interrupted || !status.Is(ErrorCode::kQueryCanceled);
    }
    held_.EndRequest(request.number());
    if (is_served) HELIOS_TRY(std::move(status));
    return is_served;
  }

  Status CarryOut(const Request& request, const CancelFlag& canceled, AnswerWriter& answers,
                  messages::Answer* last) {
    ServedCall call{.request = request,
                    .storage = storage_,
                    .held = held_,
                    .term = options_.term,
                    .memory = options_.memory,
                    .canceled = canceled,
                    .answers = answers,
                    .last = *last};
    Status status;
    if (call.txn().valid() && !request.has_abort()) {
      status = Enter(call);
      if (status.ok()) {
        status = Dispatch(call);
        last->mutable_transaction()->set_term(options_.term);
        last->mutable_transaction()->set_lock_mark(storage_.LockMark(call.txn()));
        held_.LeaveTransaction(call.txn());
      }
    } else {
      status = Dispatch(call);
    }

    return status;
  }

  // The request uses its transaction then, which may be a new one.
  Status Enter(const ServedCall& call) {
    if (!call.request.has_joins_for()) return held_.EnterTransaction(call.txn(), call.canceled);
    HELIOS_TRY(const bool is_new,
               held_.AdmitTransaction(call.txn(), call.request.number(), call.canceled));
    if (!is_new) return Status::Ok();
    Status joined = storage_.across_groups().Join(call.txn(), call.request.joins_for());
    if (!joined.ok()) held_.ForgetTransaction(call.txn());
    return joined;
  }

  // By subject: the calls of each have numbers of their own.
  Status Dispatch(ServedCall& call) {
    const int number = call.request.call_case();
    if (number >= kBackupsFrom) return ServeBackup(call);
    if (number < kReadsFrom) return ServePeer(call);
    if (number < kLocksFrom) return ServeRead(call);
    if (number < kCommitsFrom) return ServeLock(call);
    if (number < kIdentifiersFrom) return ServeCommit(call);
    if (number < kCatalogFrom) return ServeIdentifier(call);
    return number < kGroupsFrom ? ServeCatalog(call) : ServeGroup(call);
  }

  // What is about the peer itself.
  Status ServePeer(ServedCall& call) {
    const Request& request = call.request;
    if (request.has_greeting()) {
      const messages::Greeting& greeting = request.greeting();
      const uint32_t version = std::min(greeting.version_max(), OfferedVersionMax());
      if (version < std::max(greeting.version_min(), kProtocolVersionMin)) {
        return UnknownVersion(greeting.version_min(), greeting.version_max());
      }
      call.last.mutable_welcome()->set_version(version);
      call.last.mutable_welcome()->set_is_follower(storage_.is_follower());
      return Status::Ok();
    }
    if (request.has_cancellation()) {
      held_.Cancel(request.cancellation().request());
      return Status::Ok();
    }
    if (!request.has_release()) return UnknownCall();
    for (const uint64_t number : request.release().requests()) {
      // It would wait for itself.
      if (number == request.number()) return Malformed("release");
      held_.Release(number);
    }
    for (const uint64_t txn : request.release().transactions()) held_.Refuse(TxnId(txn));
    for (const uint64_t txn : request.release().trifles()) held_.Abort(TxnId(txn));
    for (const uint64_t number : request.release().commits()) {
      const TxnId txn(number);
      if (!held_.EnterTransaction(txn, call.canceled).ok()) continue;
      if (!storage_.Commit({.txn = txn, .durable = false}).ok()) storage_.Abort(txn);
      held_.ForgetTransaction(txn);
    }
    return Status::Ok();
  }

  StorageService& storage_;
  const StorageHost::Options options_;
  RequestGate gate_;
  PeerHoldings held_;
};

}  // namespace

Status UnknownCall() {
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("storage does not know what a request asks for")
      .Hint("Run the same release on all servers.");
}

bool AnswerWriter::Write(messages::Answer& answer, bool is_last) {
  answer.set_is_last(is_last);
  // Now, and not before the call: it may have waited for the commit of a change.
  const uint64_t version = storage_.CatalogVersion();
  if (version > catalog_version_) {
    answer.mutable_catalog_behind()->set_catalog_version(version);
  }
  return sink_.Write(answer.SerializeAsString(), is_last);
}

std::unique_ptr<StoragePeer> StorageHost::Admit() {
  return std::make_unique<ServedPeer>(storage_, options_);
}

std::unique_ptr<StoragePeer> StorageHost::Inherit(std::string_view holdings,
                                                  const InheritedWork& work) {
  auto peer = std::make_unique<ServedPeer>(storage_, options_);
  peer->held().Inherit(holdings, work);
  return peer;
}

}  // namespace helios::hidb

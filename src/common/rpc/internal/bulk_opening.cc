// Opening a bulk channel. The side that has large frames to write begins, and waits for each
// answer:
//
//   sender                                   receiver
//   opens its end, kOffer               ->   opens its end
//                                       <-   kAccept, or kDecline
//   both complete the bulk channel
//   kPart with a trial part, or kWithdraw ->   checks the trial part
//                                       <-   kAccept, or kDecline
#include <algorithm>
#include <array>
#include <utility>

#include "common/rpc/internal/bulk.h"
#include "common/sys/cipher.h"
#include "common/sys/clock.h"
#include "common/sys/randomness.h"

namespace helios::rpc::internal {
namespace {

// For each step on the bulk channel. A firewall that drops its packets must not cost the
// connection. verbs alone takes up to 2 s to find a route.
constexpr int64_t kStepTimeoutUs = 3 * sys::kMicrosPerSecond;
// More than providers pass along within a command.
constexpr size_t kTrialBytes = 8 << 10;
constexpr size_t kReasonBytesMax = 200;

int64_t NowUs() { return sys::SystemClock().MonotonicMicros(); }

int64_t StepDeadline(int64_t deadline_us) {
  const int64_t now_us = NowUs();
  return now_us + std::min(kStepTimeoutUs, (deadline_us - now_us) / 4);
}

Status TheirReason(std::string_view reason) {
  return Error(ErrorCode::kConnectionFailure)
      .Message("at the other server, {}", reason.substr(0, kReasonBytesMax));
}

}  // namespace

Status Bulk::OfferBulkChannel(int64_t deadline_us) {
  if (!fabric_->MayOpenBulkChannel(process_)) return Status::Ok();
  cold_bytes_ = 0;
  Sender sender{.permit = fabric_->TakePermit()};
  if (sender.permit == nullptr) return Status::Ok();
  auto bulk_channel = provider_ == Provider::kShm
                          ? OpenSharedSender()
                          : OpenConnectedSender(provider_, channel_.socket_);
  if (!bulk_channel.ok()) {
    (void)Blame(bulk_channel.status()).ok();
    return Status::Ok();
  }
  sender.bulk_channel = std::move(bulk_channel).value();
  BulkChannelOffer offer{.address = sender.bulk_channel->address()};
  if (channel_.stream_->is_encrypted()) offer.key = sys::SecureRandomBytes(sys::CipherKey::kBytes);
  sender.guard = PartGuard(offer.key);
  HELIOS_TRY(Tell(BulkKind::kOffer, Encode(offer), deadline_us));
  std::string address;
  HELIOS_TRY(const bool is_accepted, AwaitConsent(&address, deadline_us));
  if (!is_accepted) return Status::Ok();
  HELIOS_TRY(const bool does_work, TryBulkChannel(sender, address, deadline_us));
  if (does_work) sender_ = std::move(sender);
  return Status::Ok();
}

Result<bool> Bulk::TryBulkChannel(Sender& sender, std::string_view address, int64_t deadline_us) {
  SendingBulkChannel& bulk_channel = *sender.bulk_channel;
  PartNotice notice{.frame_bytes = kTrialBytes};
  Status status = bulk_channel.Meet(address, StepDeadline(deadline_us));
  if (status.ok()) {
    notice.check =
        sender.guard.Pack(sys::SecureRandomBytes(kTrialBytes), bulk_channel.NextBuffer());
    status = bulk_channel.Send(kTrialBytes, StepDeadline(deadline_us));
  }
  if (!status.ok()) {
    (void)Blame(status).ok();
    HELIOS_TRY(Tell(BulkKind::kWithdraw, status.info().message, deadline_us));
    return false;
  }
  HELIOS_TRY(Tell(BulkKind::kPart, Encode(notice), deadline_us));
  std::string none;
  return AwaitConsent(&none, deadline_us);
}

Result<bool> Bulk::AwaitConsent(std::string* address, int64_t deadline_us) {
  // Frames that the other side has written before its answer stay for the caller.
  for (size_t index = 0;;) {
    while (index == kept_.size()) HELIOS_TRY(TakeFromSocket(deadline_us));
    const auto kind = static_cast<BulkKind>(kept_[index].kind);
    if (kind != BulkKind::kOffer && kind != BulkKind::kAccept && kind != BulkKind::kDecline) {
      ++index;
      continue;
    }
    std::string body = std::move(kept_[index].body);
    kept_.erase(kept_.begin() + static_cast<ptrdiff_t>(index));
    kept_bytes_ -= sizeof(Frame) + body.size();
    if (kind == BulkKind::kOffer) {
      // Both have offered at once, and each would wait for the other.
      HELIOS_TRY(Tell(BulkKind::kDecline, "", deadline_us));
      continue;
    }
    if (kind == BulkKind::kDecline && !body.empty()) (void)Blame(TheirReason(body)).ok();
    *address = std::move(body);
    return kind == BulkKind::kAccept;
  }
}

Status Bulk::AnswerOffer(std::string_view body, int64_t deadline_us) {
  HELIOS_TRY(const BulkChannelOffer offer, DecodeBulkChannelOffer(body));
  if (offer.key.size() != (channel_.stream_->is_encrypted() ? sys::CipherKey::kBytes : 0)) {
    return Error(ErrorCode::kProtocolViolation)
        .Message("a bulk channel is offered with a wrong key");
  }
  receiver_ = Receiver();
  if (!fabric_->MayOpenBulkChannel(process_)) return Tell(BulkKind::kDecline, "", deadline_us);
  Receiver receiver{.guard = PartGuard(offer.key)};
  // Over shared memory, only the sender has a buffer.
  if (provider_ != Provider::kShm) {
    receiver.permit = fabric_->TakePermit();
    if (receiver.permit == nullptr) return Tell(BulkKind::kDecline, "", deadline_us);
  }
  Status status = OpenReceiver(offer, &receiver);
  if (!status.ok()) return Decline(status, deadline_us);
  HELIOS_TRY(Tell(BulkKind::kAccept, receiver.bulk_channel->address(), deadline_us));
  status = receiver.bulk_channel->Meet(StepDeadline(deadline_us));

  HELIOS_TRY(const Frame trial, NextFrame(deadline_us));
  if (trial.kind == static_cast<uint8_t>(BulkKind::kWithdraw)) {
    (void)Blame(TheirReason(trial.body)).ok();
    return Status::Ok();
  }
  if (trial.kind != static_cast<uint8_t>(BulkKind::kPart)) {
    return Error(ErrorCode::kProtocolViolation).Message("a bulk channel begins without a trial");
  }
  HELIOS_TRY(const PartNotice notice, DecodePartNotice(trial.body));
  std::array<char, kTrialBytes> bytes;
  if (status.ok()) {
    status = ReceivePart(receiver, notice, bytes.data(), bytes.size(), StepDeadline(deadline_us));
  }
  if (!status.ok()) return Decline(status, deadline_us);
  receiver_ = std::move(receiver);
  return Tell(BulkKind::kAccept, "", deadline_us);
}

Status Bulk::OpenReceiver(const BulkChannelOffer& offer, Receiver* receiver) const {
  HELIOS_TRY(receiver->bulk_channel,
             provider_ == Provider::kShm
                 ? OpenSharedReceiver(offer.address)
                 : OpenConnectedReceiver(provider_, channel_.socket_, offer.address));
  return Status::Ok();
}

Status Bulk::Decline(const Status& cause, int64_t deadline_us) {
  (void)Blame(cause).ok();
  return Tell(BulkKind::kDecline, cause.info().message, deadline_us);
}

}  // namespace helios::rpc::internal

#include "common/rpc/internal/bulk.h"

#include <algorithm>
#include <mutex>
#include <optional>
#include <utility>

#include "common/sys/clock.h"
#include "common/sys/peer.h"

namespace helios::rpc::internal {
namespace {

// Of frames that come while this side waits to write. Sockets would hold less.
constexpr size_t kKeptBytesMax = size_t{64} << 20;
// A frame grows beyond this only with what really comes.
constexpr size_t kReservedBytesMax = size_t{4} << 20;
// For the rest of a frame that has begun to arrive, and for a part that was announced.
constexpr int64_t kArrivalTimeoutUs = 10 * sys::kMicrosPerSecond;
// For the last parts to be fetched before a channel closes.
constexpr int64_t kLingerUs = 30 * sys::kMicrosPerSecond;
// A process that ends closes its bulk channels and its sockets in any order.
constexpr int64_t kEndGraceUs = sys::kMicrosPerSecond;

int64_t NowUs() { return sys::SystemClock().MonotonicMicros(); }

Status OutOfTurn() {
  return Error(ErrorCode::kProtocolViolation)
      .Message("the other side has sent a frame of the fabric out of turn");
}

}  // namespace

Result<std::unique_ptr<Bulk>> Bulk::Agree(Channel& channel, int64_t deadline_us) {
  std::shared_ptr<FabricState> fabric = FabricState::Current();
  const Hello own = fabric != nullptr ? fabric->hello() : Hello{};
  constexpr auto kHello = static_cast<uint8_t>(BulkKind::kHello);
  HELIOS_TRY(channel.WriteToSocket(kHello, Encode(own), deadline_us));
  HELIOS_TRY(const Frame frame, channel.ReadFromSocket(deadline_us));
  if (frame.kind != kHello) return OutOfTurn();
  HELIOS_TRY(Hello theirs, DecodeHello(frame.body));
  const std::optional<Provider> provider = ChooseProvider(own, theirs);
  if (!provider.has_value()) return std::unique_ptr<Bulk>();
  return std::unique_ptr<Bulk>(
      new Bulk(channel, std::move(fabric), *provider, std::move(theirs.process)));
}

Bulk::Bulk(Channel& channel, std::shared_ptr<FabricState> fabric, Provider provider,
           std::string process)
    : channel_(channel),
      fabric_(std::move(fabric)),
      provider_(provider),
      process_(std::move(process)),
      metrics_(MetricsOfTransport(ProviderName(provider))) {
  fabric_->AddSweeper(this, [this] { CloseIdleBulkChannels(); });
}

Bulk::~Bulk() {
  fabric_->RemoveSweeper(this);
  // A socket delivers what was written before it was closed. The bulk channel must do so too.
  if (failure_.ok() && !is_peer_silent_) (void)AwaitAcknowledgements(0, NowUs() + kLingerUs).ok();
  // Before the bulk channels close, so that the other side does not blame them.
  if (sender_.bulk_channel != nullptr || receiver_.bulk_channel != nullptr) channel_.Shutdown();
}

Status Bulk::Write(uint8_t kind, std::string_view body, int64_t deadline_us) {
  HELIOS_TRY(failure_);
  if (body.size() >= kLargeFrameBytesMin && body.size() <= kBodyBytesMax) {
    const sys::MutexLock lock(mutex_);
    if (sender_.bulk_channel == nullptr) {
      cold_bytes_ += body.size();
      if (cold_bytes_ >= fabric_->options().warm_up_bytes) {
        if (const Status status = OfferBulkChannel(deadline_us); !status.ok()) return Break(status);
      }
    }
    if (sender_.bulk_channel != nullptr) {
      const Status status = SendParts(kind, body, deadline_us);
      sent_us_ = NowUs();
      is_peer_silent_ = false;
      return status.ok() ? status : Break(status);
    }
  }
  return channel_.WriteToSocket(kind, body, deadline_us);
}

Result<Frame> Bulk::Read(int64_t deadline_us) {
  while (true) {
    HELIOS_TRY(failure_);
    HELIOS_TRY(Frame frame, NextFrame(deadline_us));
    const auto kind = static_cast<BulkKind>(frame.kind);
    if (kind < BulkKind::kHello || kind > BulkKind::kTaken) return frame;
    const sys::MutexLock lock(mutex_);
    if (kind == BulkKind::kPart) {
      Result<Frame> whole = ReceiveParts(frame, deadline_us);
      if (!whole.ok()) return Break(whole.status());
      return whole;
    }
    if (kind != BulkKind::kOffer) return Break(OutOfTurn());
    if (const Status status = AnswerOffer(frame.body, deadline_us); !status.ok()) {
      return Break(status);
    }
  }
}

Result<bool> Bulk::AwaitInput(int64_t deadline_us) {
  HELIOS_TRY(failure_);
  while (kept_.empty()) {
    HELIOS_TRY(const bool has_input, channel_.AwaitSocket(deadline_us));
    is_peer_silent_ = !has_input;
    // What is no acknowledgement is a frame, or leads to one.
    if (!has_input || open_part_count_.load() == 0) return has_input;
    if (const Status status = TakeFromSocket(NowUs() + kArrivalTimeoutUs); !status.ok()) {
      return Break(status);
    }
  }
  return true;
}

bool Bulk::HasInput() {
  while (failure_.ok() && kept_.empty()) {
    if (!channel_.HasSocketInput()) return false;
    if (open_part_count_.load() == 0) break;
    if (const Status status = TakeFromSocket(NowUs() + kArrivalTimeoutUs); !status.ok()) {
      (void)Break(status).ok();
    }
  }
  return true;
}

Status Bulk::Tell(BulkKind kind, std::string_view body, int64_t deadline_us) {
  return channel_.WriteToSocket(static_cast<uint8_t>(kind), body, deadline_us);
}

Status Bulk::TakeFromSocket(int64_t deadline_us) {
  Result<Frame> frame = channel_.ReadFromSocket(deadline_us);
  is_peer_silent_ = !frame.ok();
  if (!frame.ok()) return frame.status();
  if (frame->kind == static_cast<uint8_t>(BulkKind::kTaken)) {
    if (open_part_count_.load() == 0) return OutOfTurn();
    --open_part_count_;
    return Status::Ok();
  }
  if (kept_bytes_ > kKeptBytesMax) {
    return Error(ErrorCode::kConnectionFailure).Message("the other server writes, and never reads");
  }
  kept_bytes_ += sizeof(Frame) + frame->body.size();
  kept_.push_back(std::move(frame).value());
  return Status::Ok();
}

Result<Frame> Bulk::NextFrame(int64_t deadline_us) {
  while (kept_.empty()) HELIOS_TRY(TakeFromSocket(deadline_us));
  Frame frame = std::move(kept_.front());
  kept_.pop_front();
  kept_bytes_ -= sizeof(Frame) + frame.body.size();
  return frame;
}

Status Bulk::AwaitAcknowledgements(size_t open_count_max, int64_t deadline_us) {
  while (open_part_count_.load() > open_count_max) HELIOS_TRY(TakeFromSocket(deadline_us));
  return Status::Ok();
}

Status Bulk::SendParts(uint8_t kind, std::string_view body, int64_t deadline_us) {
  SendingBulkChannel& bulk_channel = *sender_.bulk_channel;
  PartNotice notice{.kind = kind, .frame_bytes = static_cast<uint32_t>(body.size())};
  for (size_t at = 0; at < body.size(); at += kPartBytesMax) {
    const std::string_view part = body.substr(at, kPartBytesMax);
    const bool needs_rest = bulk_channel.NeedsRest();
    HELIOS_TRY(AwaitAcknowledgements(needs_rest ? 0 : kWindowPartCount - 1, deadline_us));
    if (needs_rest) bulk_channel.Rest();
    notice.check = sender_.guard.Pack(part, bulk_channel.NextBuffer());
    ++open_part_count_;
    HELIOS_TRY(Tell(BulkKind::kPart, Encode(notice), deadline_us));
    if (const Status sent = bulk_channel.Send(part.size(), deadline_us); !sent.ok())
      return Blame(sent);
    metrics_.sent_bytes.Add(part.size());
  }
  return Status::Ok();
}

Result<Frame> Bulk::ReceiveParts(const Frame& first, int64_t deadline_us) {
  if (receiver_.bulk_channel == nullptr) return OutOfTurn();
  HELIOS_TRY(PartNotice notice, DecodePartNotice(first.body));
  const size_t frame_bytes = notice.frame_bytes;
  Frame frame{.kind = notice.kind};
  frame.body.reserve(std::min(frame_bytes, kReservedBytesMax));
  while (true) {
    const size_t at = frame.body.size();
    const size_t part_bytes = std::min(frame_bytes - at, kPartBytesMax);
    const size_t end = at + part_bytes;
    frame.body.resize_and_overwrite(end, [end](char*, size_t) { return end; });
    const Status received = ReceivePart(receiver_, notice, frame.body.data() + at, part_bytes,
                                        std::min(deadline_us, NowUs() + kArrivalTimeoutUs));
    if (!received.ok()) return Blame(received);
    metrics_.received_bytes.Add(part_bytes);
    HELIOS_TRY(Tell(BulkKind::kTaken, "", deadline_us));
    if (end == frame_bytes) return frame;
    HELIOS_TRY(const Frame next, NextFrame(deadline_us));
    if (next.kind != static_cast<uint8_t>(BulkKind::kPart)) return OutOfTurn();
    HELIOS_TRY(notice, DecodePartNotice(next.body));
    if (notice.kind != frame.kind || notice.frame_bytes != frame_bytes) return OutOfTurn();
  }
}

Status Bulk::ReceivePart(Receiver& receiver, const PartNotice& notice, char* to, size_t byte_count,
                         int64_t deadline_us) {
  HELIOS_TRY(receiver.bulk_channel->Receive(to, byte_count, deadline_us));
  if (receiver.guard.Unpack(to, byte_count, notice.check)) return Status::Ok();
  return Error(ErrorCode::kConnectionFailure).Message("a part has changed on its way");
}

Status Bulk::Break(const Status& cause) {
  if (failure_.ok()) failure_ = cause;
  channel_.Shutdown();
  return failure_;
}

Status Bulk::Blame(const Status& cause) {
  const sys::Socket& socket = channel_.socket_;
  if (sys::AwaitBesidePeer(-1, socket, NowUs() + kEndGraceUs) == sys::PeerWait::kEnded) {
    return Error(ErrorCode::kConnectionFailure)
        .Message("the other server has closed the connection");
  }
  fabric_->NoteFailure(process_, sys::RemoteAddress(socket).host, provider_, cause);
  return Error(ErrorCode::kConnectionFailure)
      .Message("the fabric {} has failed: {}", ProviderName(provider_), cause.info().message);
}

void Bulk::CloseIdleBulkChannels() {
  const std::unique_lock lock(mutex_, std::try_to_lock);
  if (!lock.owns_lock()) return;
  if (open_part_count_.load() == 0 && NowUs() >= sent_us_ + fabric_->options().idle_us) {
    sender_ = Sender();
  }
  if (receiver_.bulk_channel != nullptr && receiver_.bulk_channel->IsAbandoned())
    receiver_ = Receiver();
}

}  // namespace helios::rpc::internal

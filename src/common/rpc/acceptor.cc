#include "common/rpc/acceptor.h"

#include <optional>
#include <utility>

#include "common/sys/clock.h"
#include "common/sys/peer.h"

namespace helios::rpc {
namespace {

constexpr int64_t kGreetingTimeoutUs = 5 * sys::kMicrosPerSecond;
constexpr sys::KeepaliveOptions kKeepalive{
    .idle_seconds = 1, .interval_seconds = 1, .count = 3, .user_timeout_ms = 3'000};
// The kernel's timeout also ends a connection whose reader lives, but takes nothing for so long. So
// the acceptor counts packets instead: the other machine sends a probe each second while it waits.
constexpr sys::KeepaliveOptions kProbesAlone{
    .idle_seconds = 1, .interval_seconds = 1, .count = 3, .user_timeout_ms = 0};
constexpr int64_t kLookIntervalUs = sys::kMicrosPerSecond / 2;
constexpr int kSilentLookCountMax = 6;
// Without descriptors the queue stays readable: look again after a while instead of spinning.
constexpr int64_t kExhaustedPauseUs = 100'000;
// Each connection keeps its thread, and whoever waited for one would hold up those that serve it.
constexpr size_t kThreadCountMax = 8'192;
// As much as sessions have: some connections have filters evaluated here.
constexpr size_t kStackBytes = size_t{16} << 20;

}  // namespace

Acceptor::Acceptor(const sys::TlsContext* tls, Handler handler)
    : tls_(tls),
      handler_(std::move(handler)),
      pool_(
          {.name = "group link", .thread_count_max = kThreadCountMax, .stack_bytes = kStackBytes}) {
}

Result<std::unique_ptr<Acceptor>> Acceptor::Open(std::string_view address,
                                                 const sys::TlsContext* tls, Handler handler) {
  HELIOS_TRY(const Address parsed, ParseAddress(address));
  HELIOS_TRY(std::vector<sys::ListeningSocket> sockets, sys::ListenTcp(parsed.host, parsed.port));
  std::unique_ptr<Acceptor> acceptor(new Acceptor(tls, std::move(handler)));
  for (sys::ListeningSocket& socket : sockets) {
    acceptor->places_.push_back(std::make_unique<Place>(
        Place{.socket = std::move(socket), .watch = acceptor->reactor_.NewWatch()}));
    acceptor->Await(acceptor->places_.back().get());
  }
  acceptor->EndSilentConnections();
  return acceptor;
}

Acceptor::~Acceptor() { Stop(); }

void Acceptor::Await(Place* place) {
  place->watch->Arm(place->socket.fd(), sys::kNoDeadline, [this, place](sys::Reactor::Event) {
    using Outcome = sys::ListeningSocket::Outcome;
    sys::ListeningSocket::Accepted accepted;
    Outcome outcome = place->socket.Accept(kKeepalive, &accepted);
    for (; outcome == Outcome::kAccepted; outcome = place->socket.Accept(kKeepalive, &accepted)) {
      // Shared, because a task can be copied.
      auto socket = std::make_shared<sys::Socket>(std::move(accepted.socket));
      pool_.Submit([this, socket] { Serve(std::move(*socket)); });
    }
    if (outcome == Outcome::kOutOfDescriptors) {
      reactor_.PostAt(sys::SystemClock().MonotonicMicros() + kExhaustedPauseUs,
                      [this, place] { Await(place); });
      return;
    }
    Await(place);
  });
}

void Acceptor::Serve(sys::Socket socket) {
  const int64_t deadline_us = sys::SystemClock().MonotonicMicros() + kGreetingTimeoutUs;
  const int fd = socket.fd();
  if (sys::CountReceivedPackets(fd).has_value()) socket.SetKeepalive(kProbesAlone);
  const auto channel = Channel::Accept(std::move(socket), tls_, deadline_us);
  if (!channel.ok()) return;
  {
    const std::lock_guard lock(mutex_);
    if (is_stopping_) return;
    channels_.emplace(channel->get(), Pulse{.fd = fd});
  }
  handler_(**channel);
  const std::lock_guard lock(mutex_);
  channels_.erase(channel->get());
}

void Acceptor::EndSilentConnections() {
  {
    const std::lock_guard lock(mutex_);
    for (auto& [channel, pulse] : channels_) {
      const std::optional<uint32_t> count = sys::CountReceivedPackets(pulse.fd);
      if (!count.has_value()) continue;
      const bool is_silent = *count == std::exchange(pulse.packet_count, *count);
      pulse.silent_look_count = is_silent ? pulse.silent_look_count + 1 : 0;
      if (pulse.silent_look_count == kSilentLookCountMax) channel->Shutdown();
    }
  }
  reactor_.PostAt(sys::SystemClock().MonotonicMicros() + kLookIntervalUs,
                  [this] { EndSilentConnections(); });
}

void Acceptor::Stop() {
  reactor_.Stop();
  {
    const std::lock_guard lock(mutex_);
    is_stopping_ = true;
    for (const auto& [channel, pulse] : channels_) channel->Shutdown();
  }
  pool_.Stop();
  places_.clear();
}

}  // namespace helios::rpc

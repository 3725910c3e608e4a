#include "protocol/any/server.h"

#include <mutex>
#include <string>

#include "common/sys/log.h"
#include "common/sys/read_threshold.h"
#include "common/sys/stream.h"

namespace helios::protocol::any {

// A client whose protocol is not known yet. It waits for its bytes without a thread.
class Newcomer final : public Connection {
 public:
  Newcomer(Server& server, sys::ListeningSocket::Accepted accepted, Admission::Ticket ticket,
           int64_t deadline_us)
      : Connection(std::move(accepted.socket)),
        server_(server),
        peer_(std::move(accepted.peer)),
        ticket_(std::move(ticket)),
        deadline_us_(deadline_us) {}

  Next Serve(Reason reason, sys::WakeEvent&) override {
    Next next = Close();
    if (reason == Reason::kReadable) next = inside_.stream == nullptr ? Peek() : ReadInside();
    if (next.close) ticket_.Release();
    return next;
  }

  void AskToEnd(const Status& reason) override {
    std::shared_ptr<Connection> successor;
    {
      const std::lock_guard lock(successor_mutex_);
      is_ending_ = true;
      successor = successor_.lock();
    }
    // Whoever asks all connections may have listed them before the successor was there.
    if (successor != nullptr) return successor->AskToEnd(reason);
    Abort();
    Wake();
  }

 private:
  // The bytes stay in the socket, where the protocol's server expects them.
  Next Peek() {
    char bytes[kFirstBytesMax];
    const auto peeked =
        sys::PlainStream(socket().fd()).Peek(bytes, sizeof(bytes), /*deadline_us=*/0);
    if (!peeked.ok()) return Close();
    if (peeked->outcome == sys::ReadOutcome::kTimeout) return Park(deadline_us_, /*urgent=*/false);
    // Below its threshold a socket is only readable because the client has left.
    if (peeked->byte_count < threshold_) return Close();
    const Verdict verdict = Classify({bytes, peeked->byte_count});
    const size_t threshold = verdict.protocol == Protocol::kUndecided ? verdict.bytes_needed : 1;
    if (threshold != threshold_ && !sys::SetReadThreshold(socket(), threshold)) return Close();
    threshold_ = threshold;
    if (verdict.protocol == Protocol::kUndecided) return Park(deadline_us_, /*urgent=*/false);
    if (verdict.protocol != Protocol::kNamelessTls || server_.tls_ == nullptr) {
      return HandOver(verdict.protocol);
    }
    auto stream = server_.tls_->Accept(socket().fd(), deadline_us_);
    if (!stream.ok()) return Close();
    inside_.stream = std::move(stream).value();
    return ReadInside();
  }

  Next ReadInside() {
    while (true) {
      const Verdict verdict = Classify(inside_.first_bytes);
      if (verdict.protocol != Protocol::kUndecided) return HandOver(verdict.protocol);
      char piece[64];
      const auto read = inside_.stream->Read(piece, sizeof(piece), /*deadline_us=*/0);
      if (!read.ok() || read->outcome == sys::ReadOutcome::kEnd) return Close();
      if (read->outcome != sys::ReadOutcome::kBytes) return Park(deadline_us_, /*urgent=*/false);
      inside_.first_bytes.append(piece, read->byte_count);
    }
  }

  Next HandOver(Protocol protocol) {
    const auto found = server_.handlers_.find(protocol);
    if (found == server_.handlers_.end() ||
        (inside_.stream != nullptr && !found->second.takes_decrypted)) {
      server_.unknown_clients_.Add();
      sys::Log(sys::LogLevel::kInfo, "a client speaks no protocol of the shared port",
               {{"client", peer_.ToString()}});
      return Close();
    }
    const Server::Handler& handler = found->second;
    const std::lock_guard lock(successor_mutex_);
    if (is_ending_) return Close();
    const std::shared_ptr<Connection> successor = handler.open(
        {ReleaseSocket(), peer_}, std::move(ticket_), deadline_us_, std::move(inside_));
    successor_ = successor;
    handler.runner->Start(successor, deadline_us_);
    return Close();
  }

  Server& server_;
  const sys::PeerAddress peer_;
  Admission::Ticket ticket_;
  const int64_t deadline_us_;
  size_t threshold_ = 1;  // As the socket has it.
  Decrypted inside_;
  std::mutex successor_mutex_;  // Guards the next two. It comes before the runners' mutexes.
  bool is_ending_ = false;
  std::weak_ptr<Connection> successor_;
};

Server::Server(ConnectionRunner& runner, const sys::TlsContext* tls)
    : runner_(runner),
      tls_(tls),
      unknown_clients_(sys::Metrics().AddCounter(
          "heliosdb_any_port_unknown_clients_total",
          "Connections of the shared port whose first bytes fit no protocol")) {}

void Server::Listen(sys::Reactor& reactor, std::vector<sys::ListeningSocket> sockets,
                    Listener::Options options) {
  listener_ =
      std::make_unique<Listener>(reactor, runner_, std::move(sockets), std::move(options),
                                 [this](sys::ListeningSocket::Accepted accepted,
                                        Admission::Ticket ticket, int64_t deadline_us) {
                                   return std::make_shared<Newcomer>(
                                       *this, std::move(accepted), std::move(ticket), deadline_us);
                                 });
}

}  // namespace helios::protocol::any

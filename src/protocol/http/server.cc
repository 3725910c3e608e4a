#include "protocol/http/server.h"

#include "common/base/ascii.h"
#include "common/base/compression.h"
#include "common/sys/stream.h"
#include "protocol/http/internal/dialogue.h"

namespace helios::protocol::http {
namespace {

constexpr char kTlsHandshakeByte = 0x16;
constexpr std::string_view kHttp2Opening = "PRI ";

int64_t NowUs() { return sys::SystemClock().MonotonicMicros(); }

// What the slowest client that is still served may take for so many bytes.
int64_t TransferUs(size_t byte_count) {
  return static_cast<int64_t>(byte_count) * sys::kMicrosPerSecond / (int64_t{64} * 1024);
}

Response Forbidden(std::string reason) { return {.status = 403, .body = std::move(reason)}; }

}  // namespace

// One client, request after request; parked in between.
class HttpConnection final : public Connection, private DialogueHost {
 public:
  HttpConnection(Server& server, sys::ListeningSocket::Accepted accepted, Admission::Ticket ticket)
      : Connection(std::move(accepted.socket)),
        server_(server),
        peer_(std::move(accepted.peer)),
        local_(socket().LocalAddress()),
        ticket_(std::move(ticket)) {}

  // Requires: nobody runs the connection yet.
  void ComeFromSharedPort(Decrypted decrypted) {
    is_of_shared_port_ = true;
    stream_ = std::move(decrypted.stream);
    opening_ = std::move(decrypted.first_bytes);
  }
  // Bytes that have been read already would wake nobody.
  bool ServerSpeaksFirst() const override { return !opening_.empty(); }

  Next Serve(Reason reason, sys::WakeEvent& wake) override {
    if (reason == Reason::kTimeout || reason == Reason::kWoken || is_ending_) return Finish();
    if (stream_ == nullptr && !OpenStream()) return Finish();
    stream_->SetWakeEvent(&wake);
    const bool goes_on = ServeRequests();
    stream_->SetWakeEvent(nullptr);
    if (!goes_on) return Finish();
    return Park(NowUs() + server_.options_.keep_alive_us, false);
  }

  void AskToEnd(const Status&) override {
    is_ending_ = true;
    Wake();
  }

 private:
  Next Finish() {
    if (dialogue_ != nullptr) dialogue_->End();
    if (stream_ != nullptr) stream_->CloseWrite();
    DiscardReceived();
    ticket_.Release();
    return Close();
  }

  bool OpenStream() {
    const int64_t deadline_us = NowUs() + server_.options_.request_timeout_us;
    auto plain = std::make_unique<sys::PlainStream>(socket().fd());
    char first = 0;
    const auto peeked = plain->Peek(&first, 1, deadline_us);
    if (!peeked.ok() || peeked->outcome != sys::ReadOutcome::kBytes) return false;
    if (first != kTlsHandshakeByte) {
      stream_ = std::move(plain);
      return true;
    }
    if (server_.options_.tls == nullptr) return false;
    auto encrypted = server_.options_.tls->Accept(socket().fd(), deadline_us);
    if (encrypted.ok()) stream_ = std::move(encrypted).value();
    return stream_ != nullptr;
  }

  // Answers what has arrived; false when the connection is over.
  bool ServeRequests() {
    deadline_us_ = NowUs() + server_.options_.request_timeout_us;
    if (dialogue_ == nullptr && !Feed({})) return false;
    char piece[64 * 1024];
    while (true) {
      const bool waits = dialogue_ == nullptr || dialogue_->has_partial();
      auto read = stream_->Read(piece, sizeof(piece), waits ? deadline_us_ : NowUs());
      if (!read.ok()) return false;
      if (read->outcome == sys::ReadOutcome::kTimeout) return !waits;
      if (read->outcome != sys::ReadOutcome::kBytes) return false;
      deadline_us_ += TransferUs(read->byte_count);
      if (!Feed({piece, read->byte_count})) return false;
    }
  }

  bool Feed(std::string_view bytes) {
    if (dialogue_ != nullptr) return dialogue_->Feed(bytes);
    opening_.append(bytes);
    if (opening_.size() < kHttp2Opening.size()) return true;
    dialogue_ =
        opening_.starts_with(kHttp2Opening) ? NewHttp2Dialogue(*this) : NewHttp1Dialogue(*this);
    return dialogue_->Feed(std::exchange(opening_, {}));
  }

  size_t header_bytes_max() const override { return server_.options_.header_bytes_max; }
  size_t BodyBytesMax(const Request& head) const override {
    Request located = head;
    Locate(&located);
    return server_.BodyBytesMax(located);
  }

  void Locate(Request* request) const {
    request->client = peer_;
    request->server = local_;
    request->encryption = sys::EncryptionOf(*stream_);
  }

  void Answer(Request request, const Send& send) override {
    server_.requests_.Add();
    Locate(&request);
    const Route* route = server_.router_.Find(request);
    const bool is_for_drivers = route != nullptr && route->is_for_clients && !route->serves_pages;
    if (is_of_shared_port_ && !is_for_drivers) {
      // Who stayed would keep a ticket that the logins of all protocols need.
      send(PlainAnswer(404), is_client_ && !is_ending_);
    } else if (route == nullptr || !route->is_for_clients) {
      Response response = server_.Handle(route, std::move(request));
      send(std::move(response), !is_ending_);
    } else {
      // It counts until its response is sent, since a slow reader holds the thread too.
      const bool has_turn = ++server_.client_request_count_ <= server_.options_.client_requests_max;
      const bool may_stay = JoinClients();
      Response response = has_turn ? server_.Handle(route, std::move(request)) : PlainAnswer(503);
      if (!has_turn) response.headers.emplace_back("Retry-After", "1");
      send(std::move(response), may_stay && !is_ending_);
      --server_.client_request_count_;
    }
    deadline_us_ = NowUs() + server_.options_.request_timeout_us;
  }

  // Trades the ticket for one of the database's clients. False: there is none left.
  bool JoinClients() {
    if (is_client_) return true;
    Admission::Ticket ticket = Admission::Admit(server_.client_connections_, peer_.host);
    is_client_ = ticket.valid();
    if (is_client_) ticket_ = std::move(ticket);
    return is_client_;
  }

  bool Write(std::string_view bytes) override {
    const int64_t patience_us = server_.options_.request_timeout_us + TransferUs(bytes.size());
    return stream_->Write(bytes, NowUs() + patience_us).ok();
  }

  Server& server_;
  const sys::PeerAddress peer_, local_;
  Admission::Ticket ticket_;
  bool is_client_ = false;
  bool is_of_shared_port_ = false;
  std::unique_ptr<sys::Stream> stream_;  // Null until the first byte; the next until the fourth.
  std::unique_ptr<Dialogue> dialogue_;
  std::string opening_;
  int64_t deadline_us_ = 0;  // For the rest of the request that has begun.
  std::atomic<bool> is_ending_{false};
};

Server::Server(const Router& router, ConnectionRunner& runner, ServerOptions options)
    : router_(router),
      runner_(runner),
      options_(options),
      requests_(sys::Metrics().AddCounter("heliosdb_http_requests_total", "HTTP requests")),
      client_connections_(std::make_shared<Admission>(
          Admission::Limits{options.client_connections_max, options.client_connections_max})) {}

size_t Server::BodyBytesMax(const Request& head) const {
  const Route* route = router_.Find(head);
  const bool has_own = route != nullptr && route->body_bytes_max != nullptr;
  return has_own ? route->body_bytes_max(head) : options_.body_bytes_max;
}

Response Server::Handle(const Route* route, Request request) const {
  if (route == nullptr) return router_.Handle(request);
  if (route->is_for_clients) {
    // Any page that a user opens could otherwise send SQL to a server that trusts its machine.
    const bool is_of_page =
        !request.Header("origin").empty() || !request.Header("sec-fetch-site").empty();
    if (is_of_page && !route->serves_pages) {
      return Forbidden("requests of web pages are not served\n");
    }
    if (options_.require_tls && request.encryption.version.empty()) {
      return Forbidden("this server requires TLS: use https\n");
    }
  }
  const std::string_view encoding = request.Header("content-encoding");
  if (EqualsIgnoringCase(encoding, "gzip") && !request.body.empty()) {
    auto plain = DecompressGzip(request.body, BodyBytesMax(request));
    if (!plain.ok()) return PlainAnswer(plain.status().Is(ErrorCode::kDataCorrupted) ? 400 : 413);
    request.body = std::move(plain).value();
  } else if (!encoding.empty() && !request.body.empty() && request.method != "PUT" &&
             !EqualsIgnoringCase(encoding, "identity")) {
    // A PUT stores its body as it is: Snowflake's drivers name a file's own packing there.
    return PlainAnswer(415);
  }
  return route->handler(request);
}

Server::~Server() { StopListening(); }

void Server::Listen(sys::Reactor& reactor, std::vector<sys::ListeningSocket> sockets) {
  Listener::Options options{.limits = options_.limits,
                            .login_timeout_us = options_.request_timeout_us};
  listeners_.push_back(std::make_unique<Listener>(
      reactor, runner_, std::move(sockets), std::move(options),
      [this](sys::ListeningSocket::Accepted accepted, Admission::Ticket ticket, int64_t) {
        return NewConnection(std::move(accepted), std::move(ticket));
      }));
}

uint16_t Server::port() const { return listeners_.empty() ? 0 : listeners_.front()->port(); }

void Server::StopListening() {
  for (const auto& listener : listeners_) listener->Stop();
  listeners_.clear();
}

std::shared_ptr<Connection> Server::NewConnection(sys::ListeningSocket::Accepted accepted,
                                                  Admission::Ticket ticket) {
  return std::make_shared<HttpConnection>(*this, std::move(accepted), std::move(ticket));
}

std::shared_ptr<Connection> Server::NewConnection(sys::ListeningSocket::Accepted accepted,
                                                  Admission::Ticket ticket,
                                                  int64_t /*login_deadline_us*/,
                                                  Decrypted decrypted) {
  auto connection = std::make_shared<HttpConnection>(*this, std::move(accepted), std::move(ticket));
  connection->ComeFromSharedPort(std::move(decrypted));
  return connection;
}

}  // namespace helios::protocol::http

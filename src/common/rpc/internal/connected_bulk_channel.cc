// A bulk channel over a connected endpoint of the provider verbs or tcp. Each part is one message.
//
// - The sender listens on a free port until the receiver has connected with the right ticket.
// - The receiver keeps a buffer posted for each part of the window. So no message waits for one.
// - All buffers are registered, and each operation has a context. Only verbs demands that.
// - Nobody polls: a thread sleeps on the descriptor of the queue, and on the connection's socket.
#include <rdma/fi_cm.h>
#include <rdma/fi_errno.h>

#include <array>
#include <cstring>
#include <functional>
#include <utility>

#include "common/base/codec.h"
#include "common/rpc/internal/bulk_channel.h"
#include "common/rpc/internal/libfabric.h"
#include "common/sys/clock.h"
#include "common/sys/pause.h"
#include "common/sys/peer.h"
#include "common/sys/randomness.h"

namespace helios::rpc::internal {
namespace {

constexpr size_t kTicketBytes = 16;
// More than the data of a request to connect can have.
constexpr size_t kEventDataBytesMax = 256;
constexpr size_t kQueueEntryCount = 2 * kWindowPartCount;

Status Broken(std::string_view why) {
  return Error(ErrorCode::kConnectionFailure).Message("{}", why);
}

Result<Info> FindDevice(Provider provider, const std::string& host, uint16_t port, uint64_t flags) {
  if (host.empty()) return Broken("the connection has ended");
  const Info hints = MakeHints(provider, FI_EP_MSG, FI_MSG);
  hints->addr_format = host.contains(':') ? FI_SOCKADDR_IN6 : FI_SOCKADDR_IN;
  hints->mode = FI_CONTEXT | FI_CONTEXT2 | FI_RX_CQ_DATA;
  hints->domain_attr->mr_mode = FI_MR_LOCAL | FI_MR_VIRT_ADDR | FI_MR_ALLOCATED | FI_MR_PROV_KEY;
  hints->tx_attr->size = kQueueEntryCount;
  hints->rx_attr->size = kQueueEntryCount;
  hints->tx_attr->msg_order = FI_ORDER_SAS;
  hints->rx_attr->msg_order = FI_ORDER_SAS;
  hints->ep_attr->max_msg_size = kPartBytesMax;
  return FindProvider(*hints, host.c_str(), std::to_string(port).c_str(), flags | FI_NUMERICHOST);
}

struct ConnectionEvent {
  uint32_t kind = 0;
  Info request;      // Of FI_CONNREQ, as is the next.
  std::string data;  // Providers may pad it.
};

// What both ends do alike.
class ConnectedEnd {
 public:
  explicit ConnectedEnd(const sys::Socket& socket) : socket_(socket) {}

  Status OpenEvents(const fi_info& info) {
    HELIOS_TRY(OpenFabric(info, &endpoint.fabric));
    fi_eq_attr queue{.wait_obj = FI_WAIT_FD};
    return OpenObject("fi_eq_open", &endpoint.events, [&](fid_eq** out) {
      return fi_eq_open(endpoint.fabric.get(), &queue, out, nullptr);
    });
  }

  Status OpenEndpoint(fi_info* info, size_t buffer_bytes, uint64_t access) {
    HELIOS_TRY(endpoint.Open(info, FI_WAIT_FD));
    HELIOS_TRY(CheckCall("fi_ep_bind", fi_ep_bind(endpoint.ep.get(), &endpoint.events->fid, 0)));
    HELIOS_TRY(CheckCall("fi_enable", fi_enable(endpoint.ep.get())));
    return endpoint.AddBuffer(buffer_bytes, access);
  }

  // False: there is none yet.
  Result<bool> PollEvent(ConnectionEvent* event) const {
    alignas(fi_eq_cm_entry) std::array<char, sizeof(fi_eq_cm_entry) + kEventDataBytesMax> bytes;
    const ssize_t size =
        fi_eq_read(endpoint.events.get(), &event->kind, bytes.data(), bytes.size(), 0);
    if (size == -FI_EAGAIN) return false;
    if (size == -FI_EAVAIL) {
      fi_eq_err_entry error = {};
      fi_eq_readerr(endpoint.events.get(), &error, 0);
      HELIOS_TRY(CheckCall("connecting", -error.err));
    }
    HELIOS_TRY(CheckCall("fi_eq_read", size));
    if (event->kind == FI_CONNREQ) {
      event->request.reset(reinterpret_cast<const fi_eq_cm_entry*>(bytes.data())->info);
      event->data.assign(bytes.data() + sizeof(fi_eq_cm_entry), bytes.data() + size);
    }
    return true;
  }

  Result<ConnectionEvent> AwaitEvent(int64_t deadline_us) const {
    while (true) {
      ConnectionEvent event;
      HELIOS_TRY(const bool has_event, PollEvent(&event));
      if (has_event) return event;
      HELIOS_TRY(Sleep(&endpoint.events->fid, deadline_us));
    }
  }

  Result<fi_cq_msg_entry> AwaitCompletion(int64_t deadline_us) const {
    while (true) {
      fi_cq_msg_entry completion;
      HELIOS_TRY(const bool has_completion, endpoint.Poll(&completion));
      if (has_completion) return completion;
      HELIOS_TRY(Sleep(&endpoint.completions->fid, deadline_us));
    }
  }

  // Repeats a send or a receive while the provider is short of resources (fi_msg(3)).
  Status Submit(const char* name, const std::function<ssize_t()>& call) const {
    constexpr int kTriesMax = 1000;
    constexpr int64_t kPauseUs = 1000;
    ssize_t result = call();
    for (int i = 0; i < kTriesMax && result == -FI_EAGAIN; ++i) {
      fi_cq_read(endpoint.completions.get(), nullptr, 0);  // Drives progress, and takes nothing.
      sys::Pause(kPauseUs);
      result = call();
    }
    return CheckCall(name, result);
  }

  std::array<fi_context2, kWindowPartCount> contexts = {};  // They outlive the endpoint.
  Endpoint endpoint;

 private:
  // Until the queue may have something.
  Status Sleep(fid* queue, int64_t deadline_us) const {
    int fd = -1;
    HELIOS_TRY(CheckCall("fi_control", fi_control(queue, FI_GETWAIT, &fd)));
    const int result = fi_trywait(endpoint.fabric.get(), &queue, 1);
    if (result != -FI_EAGAIN) {
      HELIOS_TRY(CheckCall("fi_trywait", result));
      if (sys::AwaitBesidePeer(fd, socket_, deadline_us) == sys::PeerWait::kEnded) {
        return Broken("the connection has ended");
      }
    }
    if (sys::SystemClock().MonotonicMicros() < deadline_us) return Status::Ok();
    return Broken("the other side does not answer");
  }

  const sys::Socket& socket_;
};

class ConnectedSender final : public SendingBulkChannel {
 public:
  explicit ConnectedSender(const sys::Socket& socket) : end_(socket) {}

  Status Listen(Provider provider, const std::string& host) {
    HELIOS_TRY(info_, FindDevice(provider, host, /*port=*/0, FI_SOURCE));
    HELIOS_TRY(end_.OpenEvents(*info_));
    HELIOS_TRY(OpenObject("fi_passive_ep", &listener_, [&](fid_pep** out) {
      return fi_passive_ep(end_.endpoint.fabric.get(), info_.get(), out, nullptr);
    }));
    HELIOS_TRY(
        CheckCall("fi_pep_bind", fi_pep_bind(listener_.get(), &end_.endpoint.events->fid, 0)));
    HELIOS_TRY(CheckCall("fi_listen", fi_listen(listener_.get())));
    // A sockaddr_in or sockaddr_in6. Both begin with the family and the port.
    std::array<uint16_t, 64> name = {};
    size_t name_bytes = sizeof(name);
    HELIOS_TRY(CheckCall("fi_getname", fi_getname(&listener_->fid, name.data(), &name_bytes)));
    port_ = LoadBigEndian<uint16_t>(&name[1]);
    return Status::Ok();
  }

  std::string address() const override {
    std::string bytes;
    AppendLittleEndian<uint16_t>(&bytes, port_);
    return bytes + ticket_;
  }

  Status Meet(std::string_view /*address*/, int64_t deadline_us) override {
    while (true) {
      HELIOS_TRY(const ConnectionEvent event, end_.AwaitEvent(deadline_us));
      if (event.kind == FI_CONNECTED) break;
      if (event.kind != FI_CONNREQ) return Broken("the other side has left");
      if (end_.endpoint.ep != nullptr || !event.data.starts_with(ticket_)) {
        fi_reject(listener_.get(), event.request->handle, nullptr, 0);
        continue;
      }
      HELIOS_TRY(end_.OpenEndpoint(event.request.get(), kPartBytesMax, FI_SEND));
      HELIOS_TRY(CheckCall("fi_accept", fi_accept(end_.endpoint.ep.get(), nullptr, 0)));
    }
    listener_.reset();
    return Status::Ok();
  }

  char* NextBuffer() override { return end_.endpoint.buffer.get(); }

  // Waits for the completion, because tcp sends only while somebody asks for it.
  Status Send(size_t byte_count, int64_t deadline_us) override {
    const Endpoint& endpoint = end_.endpoint;
    HELIOS_TRY(end_.Submit("fi_send", [&] {
      return fi_send(endpoint.ep.get(), endpoint.buffer.get(), byte_count,
                     fi_mr_desc(endpoint.region.get()), FI_ADDR_UNSPEC, end_.contexts.data());
    }));
    HELIOS_TRY(end_.AwaitCompletion(deadline_us));
    return Status::Ok();
  }

 private:
  const std::string ticket_ = sys::SecureRandomBytes(kTicketBytes);
  Info info_;  // The listener may point into it.
  ConnectedEnd end_;
  Owned<fid_pep> listener_;
  uint16_t port_ = 0;
};

class ConnectedReceiver final : public ReceivingBulkChannel {
 public:
  explicit ConnectedReceiver(const sys::Socket& socket) : end_(socket) {}

  Status Connect(Provider provider, const std::string& host, std::string_view address) {
    ByteReader reader(address);
    HELIOS_TRY(const auto port, reader.LittleEndian<uint16_t>());
    HELIOS_TRY(const std::string_view ticket, reader.Bytes(kTicketBytes));
    HELIOS_TRY(const Info info, FindDevice(provider, host, port, 0));
    HELIOS_TRY(end_.OpenEvents(*info));
    HELIOS_TRY(end_.OpenEndpoint(info.get(), kWindowBytes, FI_RECV));
    for (size_t slot = 0; slot < kWindowPartCount; ++slot) HELIOS_TRY(Post(slot));
    return CheckCall("fi_connect", fi_connect(end_.endpoint.ep.get(), info->dest_addr,
                                              ticket.data(), ticket.size()));
  }

  std::string address() const override { return ""; }

  Status Meet(int64_t deadline_us) override {
    HELIOS_TRY(const ConnectionEvent event, end_.AwaitEvent(deadline_us));
    return event.kind == FI_CONNECTED ? Status::Ok() : Broken("the other side has left");
  }

  Status Receive(char* to, size_t byte_count, int64_t deadline_us) override {
    const size_t slot = part_count_++ % kWindowPartCount;
    HELIOS_TRY(const fi_cq_msg_entry completion, end_.AwaitCompletion(deadline_us));
    if (completion.op_context != &end_.contexts[slot] || completion.len != byte_count) {
      return Broken("another part has come than was announced");
    }
    std::memcpy(to, BufferOf(slot), byte_count);
    return Post(slot);
  }

  bool IsAbandoned() override {
    // tcp notices the end only while it makes progress. No completion is taken.
    fi_cq_read(end_.endpoint.completions.get(), nullptr, 0);
    ConnectionEvent event;
    const Result<bool> has_event = end_.PollEvent(&event);
    return !has_event.ok() || (*has_event && event.kind == FI_SHUTDOWN);
  }

 private:
  char* BufferOf(size_t slot) const { return end_.endpoint.buffer.get() + slot * kPartBytesMax; }

  Status Post(size_t slot) {
    const Endpoint& endpoint = end_.endpoint;
    return end_.Submit("fi_recv", [&] {
      return fi_recv(endpoint.ep.get(), BufferOf(slot), kPartBytesMax,
                     fi_mr_desc(endpoint.region.get()), FI_ADDR_UNSPEC, &end_.contexts[slot]);
    });
  }

  ConnectedEnd end_;
  uint64_t part_count_ = 0;
};

}  // namespace

Result<std::unique_ptr<SendingBulkChannel>> OpenConnectedSender(Provider provider,
                                                                const sys::Socket& socket) {
  auto bulk_channel = std::make_unique<ConnectedSender>(socket);
  HELIOS_TRY(bulk_channel->Listen(provider, socket.LocalAddress().host));
  return std::unique_ptr<SendingBulkChannel>(std::move(bulk_channel));
}

Result<std::unique_ptr<ReceivingBulkChannel>> OpenConnectedReceiver(Provider provider,
                                                                    const sys::Socket& socket,
                                                                    std::string_view address) {
  auto bulk_channel = std::make_unique<ConnectedReceiver>(socket);
  // Only the port is taken from the other side, so it cannot send this server elsewhere.
  HELIOS_TRY(bulk_channel->Connect(provider, sys::RemoteAddress(socket).host, address));
  return std::unique_ptr<ReceivingBulkChannel>(std::move(bulk_channel));
}

}  // namespace helios::rpc::internal

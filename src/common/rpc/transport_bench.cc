// Measures one transport between two processes of this machine (docs/benchmarks/fabric.md).
//
//   transport_bench plain|socket|shm|tcp|verbs clear|secret SECONDS OWN_ADDRESS
//
// Prints a line for each figure: its name, the size of the frames, and its value. Exits with 3 if
// the machine does not have the transport.
#include <fmt/core.h>

#include <algorithm>
#include <csignal>
#include <cstdlib>
#include <ctime>
#include <memory>
#include <string>
#include <vector>

#include "common/base/codec.h"
#include "common/rpc/channel.h"
#include "common/rpc/fabric.h"
#include "common/rpc/internal/transport_metrics.h"
#include "common/rpc/testing/peer_process.h"

namespace helios::rpc {
namespace {

constexpr uint8_t kEcho = 1;
constexpr uint8_t kSwallow = 2;
constexpr size_t kFrameBytesMax = size_t{4} << 20;

int64_t NowUs() { return sys::SystemClock().MonotonicMicros(); }

// Frames in both directions. False: the connection has ended.
class Wire {
 public:
  virtual ~Wire() = default;
  virtual bool Write(uint8_t kind, std::string_view body) = 0;
  // The body stays until the next call.
  virtual bool Read(uint8_t* kind, std::string_view* body) = 0;
};

class ChannelWire final : public Wire {
 public:
  explicit ChannelWire(std::unique_ptr<Channel> channel) : channel_(std::move(channel)) {}
  bool Write(uint8_t kind, std::string_view body) override {
    return channel_->Write(kind, body, sys::kNoDeadline).ok();
  }
  bool Read(uint8_t* kind, std::string_view* body) override {
    auto frame = channel_->Read(sys::kNoDeadline);
    if (!frame.ok()) return false;
    frame_ = std::move(frame).value();
    *kind = frame_.kind;
    *body = frame_.body;
    return true;
  }

 private:
  const std::unique_ptr<Channel> channel_;
  Frame frame_;
};

// What TCP alone costs: no checksum, no copy, no allocation. The header takes the body's first
// bytes.
class PlainWire final : public Wire {
 public:
  explicit PlainWire(sys::Socket socket) : socket_(std::move(socket)), stream_(socket_.fd()) {}
  bool Write(uint8_t kind, std::string_view body) override {
    std::string header;
    AppendLittleEndian<uint32_t>(&header, static_cast<uint32_t>(body.size() << 2 | kind));
    std::ranges::copy(header, buffer_.begin());
    return stream_.Write({buffer_.data(), body.size()}, sys::kNoDeadline).ok();
  }
  bool Read(uint8_t* kind, std::string_view* body) override {
    if (!Fill(0, kShortestBytes)) return false;
    const auto header = LoadLittleEndian<uint32_t>(buffer_.data());
    *kind = header & 3;
    *body = {buffer_.data(), header >> 2};
    return Fill(kShortestBytes, body->size());
  }
  static constexpr size_t kShortestBytes = 64;

 private:
  bool Fill(size_t at, size_t end) {
    while (at < end) {
      const auto read = stream_.Read(buffer_.data() + at, end - at, sys::kNoDeadline);
      if (!read.ok() || read->byte_count == 0) return false;
      at += read->byte_count;
    }
    return true;
  }
  sys::Socket socket_;
  sys::PlainStream stream_;
  std::string buffer_ = std::string(kFrameBytesMax, 'x');
};

void Answer(Wire& wire) {
  uint8_t kind = 0;
  std::string_view body;
  while (wire.Read(&kind, &body) && (kind != kEcho || wire.Write(kind, body))) {
  }
}

void RoundTrip(Wire& wire, std::string_view body) {
  uint8_t kind = 0;
  HELIOS_CHECK(wire.Write(kEcho, body));
  HELIOS_CHECK(wire.Read(&kind, &body));
}

// Of both processes.
double ProcessorSeconds(pid_t peer) {
  clockid_t theirs = 0;
  HELIOS_CHECK(clock_getcpuclockid(peer, &theirs) == 0);
  double seconds = 0;
  for (const clockid_t clock : {clockid_t{CLOCK_PROCESS_CPUTIME_ID}, theirs}) {
    timespec time = {};
    clock_gettime(clock, &time);
    seconds += static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_nsec) / 1e9;
  }
  return seconds;
}

void MeasureLatency(Wire& wire, std::string_view body, int64_t duration_us) {
  std::vector<int64_t> times_us;
  for (const int64_t end_us = NowUs() + duration_us; times_us.empty() || NowUs() < end_us;) {
    const int64_t start_us = NowUs();
    RoundTrip(wire, body);
    times_us.push_back(NowUs() - start_us);
  }
  std::ranges::sort(times_us);
  fmt::print("latency_us {} {}\n", body.size(),
             static_cast<double>(times_us[times_us.size() / 2]) / 2);
}

void MeasureStream(Wire& wire, std::string_view body, int64_t duration_us, pid_t peer) {
  const double start_seconds = ProcessorSeconds(peer);
  const int64_t start_us = NowUs();
  double byte_count = 0;
  do {
    HELIOS_CHECK(wire.Write(kSwallow, body));
    byte_count += static_cast<double>(body.size());
  } while (NowUs() < start_us + duration_us);
  RoundTrip(wire, body.substr(0, PlainWire::kShortestBytes));
  fmt::print("mb_per_s {} {}\n", body.size(), byte_count / static_cast<double>(NowUs() - start_us));
  fmt::print("processor_ms_per_gb {} {}\n", body.size(),
             (ProcessorSeconds(peer) - start_seconds) * 1e12 / byte_count);
}

int Measure(std::string_view transport, bool has_secret, int64_t duration_us, const char* host) {
  const bool is_plain = transport == "plain";
  const ProviderSet providers =
      is_plain || transport == "socket" ? ProviderSet{0} : ParseProviders(transport).value();
  if (providers != 0 && !Fabric({.providers = providers}).Load().ok()) return 3;
  const auto make_fabric = [&] {
    auto fabric =
        std::make_shared<Fabric>(Fabric::Options{.providers = providers, .warm_up_bytes = 0});
    HELIOS_CHECK(providers == 0 || fabric->Load().ok());
    return fabric;
  };
  const auto tls = has_secret ? sys::TlsContext::CreateForSecret("secret") : nullptr;
  const auto serve = [&](sys::Socket socket) {
    if (is_plain) return Answer(*std::make_unique<PlainWire>(std::move(socket)));
    ChannelWire wire(Channel::Accept(std::move(socket), tls.get(), sys::kNoDeadline).value());
    Answer(wire);
  };
  const PeerProcess peer(make_fabric, serve, host);
  const auto fabric = make_fabric();
  std::unique_ptr<Wire> wire;
  if (is_plain) {
    wire =
        std::make_unique<PlainWire>(sys::ConnectTcp(host, peer.port(), sys::kNoDeadline).value());
  } else {
    wire = std::make_unique<ChannelWire>(
        Channel::Connect(peer.address(), tls.get(), sys::kNoDeadline).value());
  }
  const std::string bytes(kFrameBytesMax, 'x');
  const std::string_view body = bytes;
  const int64_t start_us = NowUs();
  RoundTrip(*wire, body.substr(0, 128 << 10));
  if (providers != 0 && internal::MetricsOfTransport(transport).sent_bytes.value() == 0) return 3;
  fmt::print("first_us {} {}\n", 128 << 10, (NowUs() - start_us) / 2);
  for (const size_t size : {64, 128 << 10, 1 << 20}) {
    MeasureLatency(*wire, body.substr(0, size), duration_us);
  }
  for (const size_t size : {128 << 10, 1 << 20, 4 << 20}) {
    MeasureStream(*wire, body.substr(0, size), duration_us, peer.process_id());
  }
  return 0;
}

}  // namespace
}  // namespace helios::rpc

int main(int count, char** arguments) {
  if (count != 5) {
    fmt::print(
        stderr,
        "usage: transport_bench plain|socket|shm|tcp|verbs clear|secret SECONDS OWN_ADDRESS\n");
    return 2;
  }
  std::signal(SIGPIPE, SIG_IGN);
  return helios::rpc::Measure(arguments[1], std::string_view(arguments[2]) == "secret",
                              static_cast<int64_t>(std::strtod(arguments[3], nullptr) * 1e6),
                              arguments[4]);
}

#include "common/rpc/fabric.h"

#include <dlfcn.h>
#include <fcntl.h>
#include <fmt/core.h>
#include <gtest/gtest.h>

#include <array>
#include <csignal>
#include <cstring>
#include <ctime>
#include <memory>
#include <optional>
#include <string>
#include <tuple>

#include "common/base/codec.h"
#include "common/rpc/channel.h"
#include "common/rpc/internal/bulk.h"
#include "common/rpc/testing/peer_process.h"
#include "common/sys/clock.h"
#include "common/sys/files.h"
#include "common/sys/randomness.h"

namespace helios::rpc {
namespace {

using internal::BulkKind;
using internal::kLargeFrameBytesMin;
using internal::kPartBytesMax;
using internal::kWindowBytes;

int64_t After(int64_t us) { return sys::SystemClock().MonotonicMicros() + us; }
int64_t Soon() { return After(20 * sys::kMicrosPerSecond); }
void Pause(int64_t us) { (void)sys::AwaitBesidePeer(-1, sys::Socket(), After(us)); }

// What the peer does with a frame.
enum Order : uint8_t { kEcho = 1, kCheck, kStream, kSendAndClose, kSendFirst };

// Each byte depends on the size and on its place, so a part in the wrong place shows.
std::string Pattern(size_t size) {
  std::string bytes(size + sizeof(uint64_t), '\0');
  sys::Random random(size);
  for (size_t at = 0; at < size; at += 512) {
    const uint64_t word = random.Next();
    std::memcpy(bytes.data() + at, &word, sizeof(word));
  }
  bytes.resize(size);
  return bytes;
}

Status Obey(Channel& channel) {
  while (true) {
    HELIOS_TRY(const Frame frame, channel.Read(sys::kNoDeadline));
    if (frame.kind == kEcho) HELIOS_TRY(channel.Write(kEcho, frame.body, Soon()));
    if (frame.kind == kCheck && frame.body != Pattern(frame.body.size())) return Status::Ok();
    if (frame.kind == kSendFirst) HELIOS_TRY(channel.Write(kEcho, Pattern(kPartBytesMax), Soon()));
    if (frame.kind == kSendAndClose) return channel.Write(kEcho, Pattern(kWindowBytes), Soon());
    for (size_t number = 0; frame.kind == kStream; ++number) {
      // Short frames between long ones.
      HELIOS_TRY(channel.Write(kStream, Pattern(number % 3 * 200'000 + number), sys::kNoDeadline));
    }
  }
}

// Stands between the two sockets of one connection, and changes the last byte of one frame.
class Relay {
 public:
  Relay(uint16_t port, BulkKind kind, int skipped_count)
      : listener_(std::move(sys::ListenTcp("127.0.0.1", 0).value().front())),
        thread_("relay", [=, this] {
          sys::Socket client = PeerProcess::AcceptOne(listener_);
          sys::Socket server = sys::ConnectTcp("127.0.0.1", port, Soon()).value();
          const sys::Thread back("relay", [&] { Copy(server, client, kind, -1); });
          Copy(client, server, kind, skipped_count);
        }) {}
  std::string address() const { return fmt::format("127.0.0.1:{}", listener_.port()); }

 private:
  static bool Take(sys::Socket& from, size_t size, std::string* bytes) {
    sys::PlainStream stream(from.fd());
    bytes->resize(size);
    for (size_t at = 0; at < size;) {
      const auto read = stream.Read(bytes->data() + at, size - at, Soon());
      if (!read.ok() || read->byte_count == 0) return false;
      at += read->byte_count;
    }
    return true;
  }
  static void Copy(sys::Socket& from, sys::Socket& to, BulkKind kind, int skipped_count) {
    std::string bytes;
    std::string header;
    bool is_open = Take(from, 12, &bytes);
    while (is_open && sys::PlainStream(to.fd()).Write(bytes, Soon()).ok()) {
      std::string body;
      is_open =
          Take(from, 9, &header) && Take(from, LoadLittleEndian<uint32_t>(header.data()), &body);
      if (is_open && header[4] == static_cast<char>(kind) && skipped_count-- == 0) {
        body.back() = body.back() == '0' ? '1' : '0';
      }
      bytes.clear();
      Channel::AppendFrame(static_cast<uint8_t>(header[4]), body, &bytes);
    }
    to.Shutdown();
  }

  sys::ListeningSocket listener_;
  sys::Thread thread_;
};

class FabricTest : public testing::TestWithParam<std::tuple<Provider, bool>> {
 protected:
  FabricTest() {
    std::signal(SIGPIPE, SIG_IGN);
    if (std::get<bool>(GetParam())) tls_ = sys::TlsContext::CreateForSecret("secret");
  }
  // Once, and not in each child.
  static void SetUpTestSuite() { ASSERT_TRUE(Fabric({}).Load().ok()); }

  void Start() { Start(options_); }
  void Start(const Fabric::Options& theirs) {
    fabric_.reset();
    peer_.emplace([&] { return Loaded(theirs); },
                  [this](sys::Socket socket) {
                    const auto channel = Channel::Accept(std::move(socket), tls_.get(), Soon());
                    if (channel.ok()) (void)Obey(**channel).ok();
                  });
    fabric_ = Loaded(options_);
  }
  static std::shared_ptr<Fabric> Loaded(const Fabric::Options& options) {
    auto fabric = std::make_shared<Fabric>(options);
    EXPECT_TRUE(fabric->Load().ok());
    return fabric;
  }
  std::unique_ptr<Channel> Connect(const std::string& address = "") const {
    return Channel::Connect(address.empty() ? peer_->address() : address, tls_.get(), Soon())
        .value();
  }

  // The bytes that went out and came back over the fabric.
  uint64_t Echo(Channel& channel, size_t size) const {
    const uint64_t before = metrics_.sent_bytes.value() + metrics_.received_bytes.value();
    const std::string body = Pattern(size);
    EXPECT_EQ(channel.Write(kEcho, body, Soon()).ToString(), Status::Ok().ToString());
    const auto frame = channel.Read(Soon());
    EXPECT_TRUE(frame.ok() && frame->kind == kEcho && frame->body == body)
        << size << ": " << frame.status().ToString();
    return metrics_.sent_bytes.value() + metrics_.received_bytes.value() - before;
  }
  static double Metric(const char* name) { return sys::Metrics().ReadAll().at(name).highest; }
  static double BulkChannelCount() { return Metric("heliosdb_fabric_lanes"); }
  static double FailureCount() { return Metric("heliosdb_fabric_failures_total"); }

  const Provider provider_ = std::get<Provider>(GetParam());
  const internal::TransportMetrics metrics_ = internal::MetricsOfTransport(ProviderName(provider_));
  Fabric::Options options_{.providers = static_cast<ProviderSet>(provider_), .warm_up_bytes = 0};
  std::unique_ptr<sys::TlsContext> tls_;
  std::optional<PeerProcess> peer_;
  std::shared_ptr<Fabric> fabric_;
};

TEST_P(FabricTest, LargeFramesOfAllSizesTakeIt) {
  Start();
  const auto channel = Connect();
  EXPECT_EQ(Echo(*channel, 0), 0u);
  for (const size_t limit : {kLargeFrameBytesMin, kPartBytesMax, kWindowBytes, 5 * kWindowBytes}) {
    for (const size_t size : {limit - 1, limit, limit + 1}) {
      EXPECT_EQ(Echo(*channel, size), size < kLargeFrameBytesMin ? 0 : 2 * size);
    }
  }
}

// So many that a sender over shared memory has to rest.
TEST_P(FabricTest, ShortAndLongFramesKeepTheirOrder) {
  Start();
  const auto channel = Connect();
  const uint64_t before = metrics_.received_bytes.value();
  ASSERT_TRUE(channel->Write(kStream, "", Soon()).ok());
  for (size_t number = 0; number < 300; ++number) {
    const auto frame = channel->Read(Soon());
    ASSERT_TRUE(frame.ok()) << frame.status().ToString();
    ASSERT_TRUE(frame->body == Pattern(number % 3 * 200'000 + number)) << number;
  }
  EXPECT_GT(metrics_.received_bytes.value() - before, 60'000'000u);
}

// Callers take input on a resting connection for its end.
TEST_P(FabricTest, AcknowledgementsAreNoInput) {
  Start();
  const auto channel = Connect();
  ASSERT_TRUE(channel->Write(kCheck, Pattern(kWindowBytes), Soon()).ok());
  for (int look = 0; look < 20; ++look) {
    EXPECT_FALSE(channel->HasInput());
    Pause(1'000);
  }
  ASSERT_TRUE(channel->Write(kCheck, Pattern(kWindowBytes), Soon()).ok());
  EXPECT_FALSE(channel->AwaitInput(After(20'000)).value());
  EXPECT_EQ(Echo(*channel, 10), 0u);
  peer_->Kill();
  while (!channel->HasInput()) Pause(1'000);
}

TEST_P(FabricTest, WhatWasWrittenBeforeTheEndArrives) {
  Start();
  const auto channel = Connect();
  EXPECT_GT(Echo(*channel, kPartBytesMax), 0u);
  ASSERT_TRUE(channel->Write(kSendAndClose, "", Soon()).ok());
  Pause(50'000);  // Time for a sender that would not wait.
  const auto frame = channel->Read(Soon());
  ASSERT_TRUE(frame.ok()) << frame.status().ToString();
  EXPECT_TRUE(frame->body == Pattern(kWindowBytes));
  EXPECT_FALSE(channel->Read(Soon()).ok());
}

TEST_P(FabricTest, BothSidesMayOfferAtOnce) {
  Start();
  const auto channel = Connect();
  ASSERT_TRUE(channel->Write(kSendFirst, "", Soon()).ok());
  ASSERT_TRUE(channel->Write(kCheck, Pattern(kLargeFrameBytesMin), Soon()).ok());
  EXPECT_TRUE(channel->Read(Soon()).value().body == Pattern(kPartBytesMax));
  EXPECT_EQ(Echo(*channel, kWindowBytes), 2 * kWindowBytes);
}

// The kill comes at any moment, also while the peer is inside the provider.
TEST_P(FabricTest, AKilledPeerEndsReadsAndWrites) {
  const std::string body = Pattern(kWindowBytes);
  for (int round = 0; round < 10; ++round) {
    Start();
    const double failure_count = FailureCount();
    const auto channel = Connect();
    ASSERT_GT(Echo(*channel, kPartBytesMax), 0u);
    const bool reads = round % 2 == 0;
    Status status = reads ? channel->Write(kStream, "", Soon()) : Status::Ok();
    const sys::Thread killer("killer", [&] {
      Pause(1'000 + round * 1'700);
      peer_->Kill();
    });
    while (status.ok()) {
      status = reads ? channel->Read(sys::kNoDeadline).status()
                     : channel->Write(kCheck, body, sys::kNoDeadline);
    }
    EXPECT_TRUE(status.Is(ErrorCode::kConnectionFailure)) << status.ToString();
    EXPECT_EQ(FailureCount(), failure_count) << "the fabric is not to blame";
  }
  EXPECT_EQ(BulkChannelCount(), 0);
}

TEST_P(FabricTest, AStoppedPeerCostsOnlyTheDeadline) {
  Start();
  const auto channel = Connect();
  ASSERT_GT(Echo(*channel, kPartBytesMax), 0u);
  kill(peer_->process_id(), SIGSTOP);
  waitpid(peer_->process_id(), nullptr, WUNTRACED);
  const Status status = channel->Write(kCheck, Pattern(2 * kWindowBytes), After(30'000));
  EXPECT_TRUE(status.Is(ErrorCode::kConnectionFailure)) << status.ToString();
}

TEST_P(FabricTest, IdleBulkChannelsCloseAndOpenAgain) {
  options_.idle_us = 100'000;
  Start();
  const auto channel = Connect();
  for (int round = 0; round < 2; ++round) {
    EXPECT_EQ(Echo(*channel, kWindowBytes), 2 * kWindowBytes);
    const int64_t deadline_us = Soon();
    while (BulkChannelCount() > 0 && After(0) < deadline_us) Pause(5'000);
    EXPECT_EQ(BulkChannelCount(), 0);
  }
}

TEST_P(FabricTest, AnIdleBulkChannelTakesNoProcessorFilesOrSignals) {
  Start();
  const auto channel = Connect();
  EXPECT_GT(Echo(*channel, kWindowBytes), 0u);
  const std::clock_t start = std::clock();
  EXPECT_FALSE(channel->AwaitInput(After(100'000)).value());
  EXPECT_LT(std::clock() - start, CLOCKS_PER_SEC / 50);
  const sys::FileDescriptor file(open("/proc/self/smaps", O_RDONLY));
  std::string maps;
  std::array<char, 4096> bytes;
  for (ssize_t size = 0; (size = read(file.get(), bytes.data(), bytes.size())) > 0;) {
    maps.append(bytes.data(), size);
  }
  int mapped_count = 0;
  for (size_t at = 0; (at = maps.find("/dev/shm/heliosdb-", at)) != maps.npos; ++at) {
    ++mapped_count;
    EXPECT_LT(std::stoi(maps.substr(maps.find("Rss:", at) + 4, 30)), 500) << "kB";
    EXPECT_FALSE(sys::PathExists(maps.substr(at, maps.find_first_of(" \n", at) - at)));
  }
  EXPECT_TRUE(provider_ != Provider::kShm || mapped_count >= 4) << mapped_count;
  for (const int number : {SIGSEGV, SIGTERM, SIGINT}) {
    struct sigaction action = {};
    sigaction(number, nullptr, &action);
    Dl_info place = {};
    dladdr(reinterpret_cast<void*>(action.sa_handler), &place);
    const std::string library = place.dli_fname == nullptr ? "" : place.dli_fname;
    EXPECT_FALSE(library.contains("libfabric") || library.contains("libinfinipath")) << library;
  }
}

TEST_P(FabricTest, OnlyBusyConnectionsGetBulkChannelsAndOnlySoMany) {
  options_.warm_up_bytes = 2 * kWindowBytes;
  options_.bulk_channel_count_max = provider_ == Provider::kShm ? 1 : 2;
  Start();
  const auto first = Connect();
  const auto second = Connect();
  EXPECT_EQ(Echo(*first, kWindowBytes), 0u);
  EXPECT_EQ(Echo(*first, kWindowBytes), 2 * kWindowBytes);
  EXPECT_EQ(Echo(*second, 2 * kWindowBytes), 0u);
}

TEST_P(FabricTest, APeerWithAnotherProviderGetsTheSocket) {
  Start({.providers = static_cast<ProviderSet>(~options_.providers)});
  EXPECT_EQ(Echo(*Connect(), kWindowBytes), 0u);
}

// The relay cannot read what TLS carries. PartGuard is tested with keys below.
class RelayedFabricTest : public FabricTest {};

TEST_P(RelayedFabricTest, ABulkChannelThatDoesNotOpenCostsNoFrame) {
  for (const BulkKind spoiled : {BulkKind::kOffer, BulkKind::kPart}) {
    Start();
    const double failure_count = FailureCount();
    const Relay relay(peer_->port(), spoiled, 0);
    const auto channel = Connect(relay.address());
    EXPECT_EQ(Echo(*channel, kWindowBytes), 0u);
    EXPECT_EQ(Echo(*Connect(), kWindowBytes), 0u);
    EXPECT_EQ(FailureCount(), failure_count + 1);
  }
}

TEST_P(RelayedFabricTest, APartThatFailsItsCheckEndsOnlyItsConnection) {
  Start();
  const auto other = Connect();
  EXPECT_GT(Echo(*other, kWindowBytes), 0u);
  const Relay relay(peer_->port(), BulkKind::kPart, 2);
  const auto channel = Connect(relay.address());
  (void)channel->Write(kEcho, Pattern(kWindowBytes), Soon()).ok();
  EXPECT_TRUE(channel->Read(Soon()).status().Is(ErrorCode::kConnectionFailure));
  EXPECT_EQ(Echo(*Connect(), kWindowBytes), 0u);
  EXPECT_GT(Echo(*other, kWindowBytes), 0u);
}

// Over verbs where the machine has a device with a loopback address, and else over the socket.
class AnyFabricTest : public FabricTest {};

TEST_P(AnyFabricTest, FramesArriveWithOrWithoutHardware) {
  Start();
  const double failure_count = FailureCount();
  const uint64_t byte_count = Echo(*Connect(), kWindowBytes);
  EXPECT_EQ(FailureCount() - failure_count, byte_count == 0 ? 1 : 0);
}

std::string NameOf(const testing::TestParamInfo<FabricTest::ParamType>& info) {
  return fmt::format("{}_{}", ProviderName(std::get<Provider>(info.param)),
                     std::get<bool>(info.param) ? "secret" : "clear");
}
INSTANTIATE_TEST_SUITE_P(Providers, FabricTest,
                         testing::Combine(testing::Values(Provider::kShm, Provider::kTcp),
                                          testing::Bool()),
                         NameOf);
INSTANTIATE_TEST_SUITE_P(Providers, RelayedFabricTest,
                         testing::Combine(testing::Values(Provider::kShm, Provider::kTcp),
                                          testing::Values(false)),
                         NameOf);
INSTANTIATE_TEST_SUITE_P(Providers, AnyFabricTest,
                         testing::Values(std::tuple(Provider::kVerbs, false)), NameOf);

TEST(PartGuard, SealedPartsAreSecretAndCannotBeChangedOrMoved) {
  const std::string key = sys::SecureRandomBytes(sys::CipherKey::kBytes);
  const std::string part(1000, 'x');
  internal::PartGuard sender(key);
  std::array<std::string, 2> sealed = {part, part};
  const std::array checks = {sender.Pack(part, sealed[0].data()),
                             sender.Pack(part, sealed[1].data())};
  EXPECT_FALSE(sealed[0].contains("xxxx"));
  EXPECT_NE(sealed[0], sealed[1]);
  const auto opens = [&](const std::string& with, std::string bytes, const std::string& check) {
    return internal::PartGuard(with).Unpack(bytes.data(), bytes.size(), check) && bytes == part;
  };
  EXPECT_TRUE(opens(key, sealed[0], checks[0]));
  EXPECT_FALSE(opens(key, sealed[1], checks[1]));
  EXPECT_FALSE(opens(std::string(key.size(), 'k'), sealed[0], checks[0]));
  EXPECT_FALSE(opens(key, sealed[0], ""));
  sealed[0][500] ^= 1;
  EXPECT_FALSE(internal::PartGuard(key).Unpack(sealed[0].data(), part.size(), checks[0]));
}

TEST(Providers, SharedMemoryIsOnlyForNeighbours) {
  const ProviderSet all = ParseProviders("tcp,verbs,shm").value();
  const internal::Hello own{.providers = all, .process = "1", .neighbourhood = "here"};
  EXPECT_EQ(internal::ChooseProvider(own, {all, "2", "here"}), Provider::kShm);
  EXPECT_EQ(internal::ChooseProvider(own, {all, "2", "there"}), Provider::kVerbs);
  EXPECT_EQ(internal::ChooseProvider(own, own), Provider::kVerbs);
  EXPECT_EQ(internal::ChooseProvider(own, {ParseProviders("off").value(), "2", "here"}),
            std::nullopt);
  for (const char* text : {"", "shm,", "auto,tcp", "rdma"}) {
    EXPECT_FALSE(ParseProviders(text).ok()) << text;
  }
}

TEST(Providers, OldFilesOfKilledProcessesAreRemoved) {
  const auto path = [](int64_t age_seconds) {
    const int64_t now_seconds = sys::SystemClock().UnixMicros() / sys::kMicrosPerSecond;
    return fmt::format("/dev/shm/heliosdb-lane-{}-{:x}", now_seconds - age_seconds,
                       sys::SecureRandom64());
  };
  const std::array paths = {path(3600), path(0)};
  for (const std::string& name : paths) ASSERT_TRUE(sys::File::Create(name).ok());
  ASSERT_TRUE(Fabric({}).Load().ok());
  EXPECT_FALSE(sys::PathExists(paths[0]));
  EXPECT_TRUE(sys::PathExists(paths[1]));
  EXPECT_TRUE(sys::RemoveFile(paths[1]).ok());
}

}  // namespace
}  // namespace helios::rpc

// A bulk channel between two processes of one machine, over the provider shm. The sender keeps a
// window of parts in its own memory, and the receiver fetches each with fi_read. The kernel copies
// it from process to process. Nobody writes to the memory of the other, so a late call does no
// harm.
//
// The provider guards each endpoint's queue with a spin lock in shared memory. A process that is
// killed while it holds the lock would leave the other one spinning for ever. So the two take
// turns:
//
// - The receiver takes the sender's lock only between a part's announcement and its
// acknowledgement.
// - The sender takes its own lock only while all parts are acknowledged.
// - The sender never takes the receiver's lock.
//
// An endpoint has a file in /dev/shm. It is removed as soon as both sides have mapped it.
#include <fmt/core.h>
#include <rdma/fi_errno.h>
#include <rdma/fi_rma.h>

#include <charconv>
#include <deque>
#include <utility>

#include "common/base/codec.h"
#include "common/rpc/internal/bulk_channel.h"
#include "common/rpc/internal/libfabric.h"
#include "common/sys/clock.h"
#include "common/sys/files.h"
#include "common/sys/mutex.h"
#include "common/sys/randomness.h"
#include "common/sys/zero_pages.h"

namespace helios::rpc::internal {
namespace {

constexpr std::string_view kNamePrefix = "heliosdb-lane-";
constexpr size_t kNameBytesMax = 64;
// Each fi_read leaves a note in the sender's queue, which the sender removes when it rests.
constexpr size_t kQueueEntryCount = 128;
constexpr size_t kRestPartCount = kQueueEntryCount - 8;
constexpr int64_t kLitterAgeSeconds = 60;
constexpr size_t kRetiredCountMax = 8;

std::string PathOf(std::string_view name) { return fmt::format("/dev/shm/{}", name); }

int64_t UnixSeconds() { return sys::SystemClock().UnixMicros() / sys::kMicrosPerSecond; }

// The time in the name tells litter from the files of bulk channels that are being opened.
std::string NewName() {
  return fmt::format("{}{}-{:x}", kNamePrefix, UnixSeconds(), sys::SecureRandom64());
}

bool IsName(std::string_view name) {
  return name.starts_with(kNamePrefix) && name.size() <= kNameBytesMax &&
         name.find_first_not_of("0123456789abcdef-", kNamePrefix.size()) == name.npos;
}

Status Unusable(std::string_view why) {
  return Error(ErrorCode::kConnectionFailure).Message("{}", why);
}

Status OpenEndpoint(const std::string& name, Endpoint* endpoint) {
  const Info hints = MakeHints(Provider::kShm, FI_EP_RDM, FI_RMA);
  // With virtual addresses and no order, fi_read needs no help from the other process.
  hints->domain_attr->mr_mode = FI_MR_VIRT_ADDR;
  HELIOS_TRY(const Info info, FindProvider(*hints, nullptr, name.c_str(), FI_SOURCE));
  info->tx_attr->size = kQueueEntryCount;
  info->rx_attr->size = kQueueEntryCount;
  HELIOS_TRY(OpenFabric(*info, &endpoint->fabric));
  HELIOS_TRY(endpoint->Open(info.get(), FI_WAIT_NONE));
  fi_av_attr table{.type = FI_AV_TABLE, .count = 1};
  HELIOS_TRY(OpenObject("fi_av_open", &endpoint->peers, [&](fid_av** out) {
    return fi_av_open(endpoint->domain.get(), &table, out, nullptr);
  }));
  HELIOS_TRY(CheckCall("fi_ep_bind", fi_ep_bind(endpoint->ep.get(), &endpoint->peers->fid, 0)));
  HELIOS_TRY(CheckCall("fi_enable", fi_enable(endpoint->ep.get())));
  // The provider has filled 7 MB of the file with zeros, and never uses them.
  sys::FreeZeroPages(PathOf(name));
  return Status::Ok();
}

Result<fi_addr_t> MapPeer(const Endpoint& endpoint, std::string_view name) {
  if (!IsName(name)) return Unusable("the other side names no bulk channel");
  const std::string address = fmt::format("fi_ns://{}", name);
  fi_addr_t peer = FI_ADDR_NOTAVAIL;
  const int count = fi_av_insert(endpoint.peers.get(), address.c_str(), 1, &peer, 0, nullptr);
  // The provider passes over a missing file, and would follow a null pointer later.
  if (count != 1 || !sys::PathExists(PathOf(name))) {
    return Unusable("the shared memory of the other side cannot be opened");
  }
  return peer;
}

// A receiver that maps the sender's file tests its rights by a write to the sender's mapping. If
// the sender has given up meanwhile, that address must not be used for something else.
void Retire(std::unique_ptr<Endpoint> endpoint) {
  static sys::Mutex mutex;
  static auto& retired = *new std::deque<std::unique_ptr<Endpoint>>();
  endpoint->region.reset();
  endpoint->buffer.reset();
  const sys::MutexLock lock(mutex);
  retired.push_back(std::move(endpoint));
  if (retired.size() > kRetiredCountMax) retired.pop_front();
}

class SharedSender final : public SendingBulkChannel {
 public:
  ~SharedSender() override {
    if (has_met_) return;
    (void)sys::RemoveFile(PathOf(name_)).ok();
    Retire(std::move(endpoint_));
  }

  Status Open() {
    HELIOS_TRY(OpenEndpoint(name_, endpoint_.get()));
    return endpoint_->AddBuffer(kWindowBytes, FI_REMOTE_READ);
  }

  std::string address() const override {
    std::string bytes;
    AppendLittleEndian<uint64_t>(&bytes, reinterpret_cast<uintptr_t>(endpoint_->buffer.get()));
    AppendLittleEndian<uint64_t>(&bytes, fi_mr_key(endpoint_->region.get()));
    return bytes + name_;
  }

  Status Meet(std::string_view address, int64_t /*deadline_us*/) override {
    has_met_ = true;
    HELIOS_TRY(MapPeer(*endpoint_, address));
    Rest();  // Takes the receiver's greeting.
    (void)sys::RemoveFile(PathOf(address)).ok();
    (void)sys::RemoveFile(PathOf(name_)).ok();
    return Status::Ok();
  }

  bool NeedsRest() const override { return part_count_ - rested_part_count_ >= kRestPartCount; }

  void Rest() override {
    fi_cq_msg_entry none;
    (void)endpoint_->Poll(&none).ok();
    rested_part_count_ = part_count_;
  }

  char* NextBuffer() override {
    return endpoint_->buffer.get() + part_count_ % kWindowPartCount * kPartBytesMax;
  }

  Status Send(size_t /*byte_count*/, int64_t /*deadline_us*/) override {
    ++part_count_;
    return Status::Ok();
  }

 private:
  const std::string name_ = NewName();
  std::unique_ptr<Endpoint> endpoint_ = std::make_unique<Endpoint>();
  bool has_met_ = false;
  uint64_t part_count_ = 0;
  uint64_t rested_part_count_ = 0;
};

class SharedReceiver final : public ReceivingBulkChannel {
 public:
  Status Open(std::string_view address) {
    ByteReader reader(address);
    HELIOS_TRY(window_, reader.LittleEndian<uint64_t>());
    HELIOS_TRY(key_, reader.LittleEndian<uint64_t>());
    HELIOS_TRY(OpenEndpoint(name_, &endpoint_));
    HELIOS_TRY(sender_, MapPeer(endpoint_, reader.rest()));
    // The first call to a peer transfers nothing: it leaves a greeting in the peer's queue.
    char none = 0;
    if (Fetch(&none, 1) != -FI_EAGAIN) return Unusable("the provider does not greet as expected");
    return Status::Ok();
  }

  std::string address() const override { return name_; }

  Status Meet(int64_t /*deadline_us*/) override { return Status::Ok(); }

  Status Receive(char* to, size_t byte_count, int64_t /*deadline_us*/) override {
    HELIOS_TRY(CheckCall("fi_read", Fetch(to, byte_count)));
    ++part_count_;
    fi_cq_msg_entry completion;
    HELIOS_TRY(const bool is_done, endpoint_.Poll(&completion));
    // The provider would now copy through shared memory, with both sides under the lock.
    if (!is_done) return Unusable("this process may not read the memory of the other (ptrace)");
    return Status::Ok();
  }

 private:
  ssize_t Fetch(char* to, size_t byte_count) const {
    const uint64_t from = window_ + part_count_ % kWindowPartCount * kPartBytesMax;
    return fi_read(endpoint_.ep.get(), to, byte_count, nullptr, sender_, from, key_, nullptr);
  }

  const std::string name_ = NewName();
  Endpoint endpoint_;
  fi_addr_t sender_ = FI_ADDR_NOTAVAIL;
  uint64_t window_ = 0;  // An address in the sender's process.
  uint64_t key_ = 0;
  uint64_t part_count_ = 0;
};

}  // namespace

Result<std::unique_ptr<SendingBulkChannel>> OpenSharedSender() {
  auto bulk_channel = std::make_unique<SharedSender>();
  HELIOS_TRY(bulk_channel->Open());
  return std::unique_ptr<SendingBulkChannel>(std::move(bulk_channel));
}

Result<std::unique_ptr<ReceivingBulkChannel>> OpenSharedReceiver(std::string_view address) {
  auto bulk_channel = std::make_unique<SharedReceiver>();
  HELIOS_TRY(bulk_channel->Open(address));
  return std::unique_ptr<ReceivingBulkChannel>(std::move(bulk_channel));
}

void RemoveSharedLitter() {
  const auto names = sys::ListDirectory(PathOf(""));
  if (!names.ok()) return;
  for (const std::string& name : *names) {
    if (!IsName(name)) continue;
    int64_t made_seconds = 0;
    std::from_chars(name.data() + kNamePrefix.size(), name.data() + name.size(), made_seconds);
    if (made_seconds < UnixSeconds() - kLitterAgeSeconds) (void)sys::RemoveFile(PathOf(name)).ok();
  }
}

}  // namespace helios::rpc::internal

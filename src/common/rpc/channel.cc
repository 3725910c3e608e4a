#include "common/rpc/channel.h"

#include <algorithm>
#include <charconv>
#include <cstdlib>
#include <cstring>

#include "common/base/codec.h"
#include "common/base/crc32c.h"
#include "common/rpc/internal/bulk.h"
#include "common/rpc/internal/transport_metrics.h"

namespace helios::rpc {
namespace {

constexpr std::string_view kMagic = "HeliosDB";
constexpr size_t kPrefaceBytes = 12;
// Length, kind, checksum.
constexpr size_t kHeaderBytes = 9;
constexpr size_t kReadBytes = 1 << 20;
constexpr size_t kBufferBytes = 64 << 10;

// By the newest version that they speak, from 1 on. A new version adds its line.
constexpr std::string_view kReleasesByVersion[] = {"HeliosDB 0.1.0, or an early 0.2.0",
                                                   "HeliosDB 0.2.0"};
static_assert(std::size(kReleasesByVersion) == kProtocolVersions.newest);

std::string_view ReleasesOf(uint32_t newest_version) {
  const bool is_known = newest_version >= 1 && newest_version <= std::size(kReleasesByVersion);
  return is_known ? kReleasesByVersion[newest_version - 1] : "an unknown release";
}

// Tests of upgrades make a server pose as a later release: HELIOSDB_TEST_PROTOCOL=1-2.
VersionRange OfferedVersions() {
  static const VersionRange offered = [] {
    const char* const set = std::getenv("HELIOSDB_TEST_PROTOCOL");  // NOLINT(concurrency-mt-unsafe)
    const std::string_view text = set == nullptr ? "" : set;
    if (text.size() != 3 || text[0] < '1' || text[0] > text[2] || text[2] > '9') {
      return kProtocolVersions;
    }
    return VersionRange{static_cast<uint16_t>(text[0] - '0'), static_cast<uint16_t>(text[2] - '0')};
  }();
  return offered;
}

Status Foreign(std::string_view what) {
  return Error(ErrorCode::kProtocolViolation)
      .Message("the other side {}", what)
      .Hint("The port for servers of a group is that of --hidb-port, 7432 where nothing is said.");
}

Status Ended(sys::ReadOutcome outcome) {
  return Error(ErrorCode::kConnectionFailure)
      .Message("the other server {}", outcome == sys::ReadOutcome::kTimeout
                                          ? "does not answer"
                                          : "has closed the connection");
}

}  // namespace

// The lower half has the oldest version, the upper half how many newer ones there are.
uint32_t EncodeVersions(VersionRange range) {
  return range.oldest | static_cast<uint32_t>(range.newest - range.oldest) << 16;
}

Result<uint16_t> AgreeOnVersion(VersionRange own, uint32_t theirs) {
  const uint32_t their_oldest = theirs & 0xffff;
  const uint32_t their_newest = their_oldest + (theirs >> 16);
  const uint32_t agreed = std::min<uint32_t>(own.newest, their_newest);
  if (agreed >= std::max<uint32_t>(own.oldest, their_oldest)) return static_cast<uint16_t>(agreed);
  return Error(ErrorCode::kProtocolViolation)
      .Message(
          "{} server is too old ({}): the other side speaks the versions {} to {} of the protocol "
          "between servers, this one {} to {}",
          their_newest < own.oldest ? "the other" : "this", ReleasesOf(agreed), their_oldest,
          their_newest, own.oldest, own.newest)
      .Hint("Update the servers one release at a time.");
}

Result<Address> ParseAddress(std::string_view text) {
  const size_t colon = text.rfind(':');
  Address address;
  if (colon != text.npos && colon > 0) {
    std::string_view host = text.substr(0, colon);
    if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
    address.host = host;
    const char* const end = text.data() + text.size();
    const auto [rest, error] = std::from_chars(text.data() + colon + 1, end, address.port);
    if (error == std::errc() && rest == end && address.port != 0 && !host.empty()) return address;
  }
  return Error(ErrorCode::kConfigFileError)
      .Message("\"{}\" is not an address of the form host:port", text);
}

Result<std::unique_ptr<Channel>> Channel::Connect(std::string_view address,
                                                  const sys::TlsContext* tls, int64_t deadline_us) {
  const std::string_view port = WithoutRoute(address);
  HELIOS_TRY(const Address parsed, ParseAddress(port));
  HELIOS_TRY(sys::Socket socket, sys::ConnectTcp(parsed.host, parsed.port, deadline_us));
  // Members talk all the time: silence means that something is wrong.
  socket.SetKeepalive(
      {.idle_seconds = 1, .interval_seconds = 1, .count = 3, .user_timeout_ms = 3'000});
  std::unique_ptr<Channel> channel(new Channel(std::move(socket)));
  HELIOS_TRY(channel->Open(tls, /*is_client=*/true, deadline_us));
  if (port.size() < address.size()) {
    HELIOS_TRY(channel->Write(kRouteFrameKind, address.substr(port.size() + 1), deadline_us));
  }
  return channel;
}

Result<std::unique_ptr<Channel>> Channel::Accept(sys::Socket socket, const sys::TlsContext* tls,
                                                 int64_t deadline_us) {
  std::unique_ptr<Channel> channel(new Channel(std::move(socket)));
  HELIOS_TRY(channel->Open(tls, /*is_client=*/false, deadline_us));
  return channel;
}

Channel::Channel(sys::Socket socket) : socket_(std::move(socket)) {}

Channel::~Channel() = default;

Status Channel::Open(const sys::TlsContext* tls, bool is_client, int64_t deadline_us) {
  if (tls == nullptr) {
    stream_ = std::make_unique<sys::PlainStream>(socket_.fd());
  } else {
    auto encrypted = is_client ? tls->Connect(socket_.fd(), deadline_us)
                               : tls->Accept(socket_.fd(), deadline_us);
    if (!encrypted.ok()) {
      return Error(ErrorCode::kConnectionFailure)
          .Message("no encrypted connection: {} (is --group-secret-file the same on both sides?)",
                   encrypted.status().info().message);
    }
    stream_ = std::move(encrypted).value();
  }
  std::string preface(kMagic);
  AppendLittleEndian<uint32_t>(&preface, EncodeVersions(OfferedVersions()));
  HELIOS_TRY(stream_->Write(preface, deadline_us));
  char theirs[kPrefaceBytes];
  HELIOS_TRY(ReadExactly(theirs, sizeof(theirs), deadline_us));
  if (std::string_view(theirs, kMagic.size()) != kMagic) return Foreign("is no HeliosDB server");
  HELIOS_TRY(version_,
             AgreeOnVersion(OfferedVersions(), LoadLittleEndian<uint32_t>(theirs + kMagic.size())));
  if (version_ >= internal::kFirstVersionWithFabric) {
    HELIOS_TRY(bulk_, internal::Bulk::Agree(*this, deadline_us));
  }
  return Status::Ok();
}

Status Channel::ReadExactly(char* to, size_t byte_count, int64_t deadline_us) {
  while (byte_count > 0) {
    if (begin_ != end_) {
      const size_t taken = std::min(byte_count, end_ - begin_);
      std::memcpy(to, buffer_.get() + begin_, taken);
      begin_ += taken;
      to += taken;
      byte_count -= taken;
      continue;
    }
    // Long bodies go where they belong; what is short comes with what follows it.
    const bool is_long = byte_count >= kBufferBytes;
    if (!is_long && buffer_ == nullptr) {
      buffer_ = std::make_unique_for_overwrite<char[]>(kBufferBytes);
    }
    HELIOS_TRY(const sys::ReadResult read,
               stream_->Read(is_long ? to : buffer_.get(), is_long ? byte_count : kBufferBytes,
                             deadline_us));
    if (read.outcome != sys::ReadOutcome::kBytes) return Ended(read.outcome);
    if (is_long) {
      to += read.byte_count;
      byte_count -= read.byte_count;
    } else {
      begin_ = 0;
      end_ = read.byte_count;
    }
  }
  return Status::Ok();
}

bool Channel::HasInput() const { return bulk_ != nullptr ? bulk_->HasInput() : HasSocketInput(); }

Result<bool> Channel::AwaitInput(int64_t deadline_us) {
  return bulk_ != nullptr ? bulk_->AwaitInput(deadline_us) : AwaitSocket(deadline_us);
}

Result<bool> Channel::AwaitSocket(int64_t deadline_us) {
  if (begin_ != end_) return true;
  if (buffer_ == nullptr) buffer_ = std::make_unique_for_overwrite<char[]>(kBufferBytes);
  HELIOS_TRY(const sys::ReadResult read, stream_->Read(buffer_.get(), kBufferBytes, deadline_us));
  if (read.outcome == sys::ReadOutcome::kTimeout) return false;
  if (read.outcome != sys::ReadOutcome::kBytes) return Ended(read.outcome);
  begin_ = 0;
  end_ = read.byte_count;
  return true;
}

void Channel::AppendFrame(uint8_t kind, std::string_view body, std::string* to) {
  AppendLittleEndian<uint32_t>(to, static_cast<uint32_t>(body.size()));
  to->push_back(static_cast<char>(kind));
  AppendLittleEndian<uint32_t>(to, Crc32c(body));
  to->append(body);
}

Status Channel::WriteFrames(std::string_view frames, int64_t deadline_us) {
  internal::SocketMetrics().sent_bytes.Add(frames.size());
  return stream_->Write(frames, deadline_us);
}

Result<size_t> Channel::WriteSome(std::string_view frames) {
  HELIOS_TRY(const size_t byte_count, stream_->WriteSome(frames));
  internal::SocketMetrics().sent_bytes.Add(byte_count);
  return byte_count;
}

Status Channel::Write(uint8_t kind, std::string_view body, int64_t deadline_us) {
  return bulk_ != nullptr ? bulk_->Write(kind, body, deadline_us)
                          : WriteToSocket(kind, body, deadline_us);
}

Status Channel::WriteToSocket(uint8_t kind, std::string_view body, int64_t deadline_us) {
  std::string bytes;
  bytes.reserve(kHeaderBytes + body.size());
  AppendFrame(kind, body, &bytes);
  return WriteFrames(bytes, deadline_us);
}

Result<Frame> Channel::Read(int64_t deadline_us) {
  return bulk_ != nullptr ? bulk_->Read(deadline_us) : ReadFromSocket(deadline_us);
}

Result<Frame> Channel::ReadFromSocket(int64_t deadline_us) {
  char header[kHeaderBytes];
  HELIOS_TRY(ReadExactly(header, sizeof(header), deadline_us));
  const auto byte_count = LoadLittleEndian<uint32_t>(header);
  if (byte_count > internal::kBodyBytesMax)
    return Foreign("has sent a message of impossible length");
  Frame frame{.kind = static_cast<uint8_t>(header[4])};
  // Grows with what really comes.
  while (frame.body.size() < byte_count) {
    const size_t before = frame.body.size();
    const size_t part = std::min<size_t>(byte_count - before, kReadBytes);
    frame.body.resize(before + part);
    HELIOS_TRY(ReadExactly(frame.body.data() + before, part, deadline_us));
  }
  if (LoadLittleEndian<uint32_t>(header + 5) != Crc32c(frame.body)) {
    return Foreign("has sent a message that fails its checksum");
  }
  internal::SocketMetrics().received_bytes.Add(kHeaderBytes + byte_count);
  return frame;
}

}  // namespace helios::rpc

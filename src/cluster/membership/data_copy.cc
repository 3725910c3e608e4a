#include "cluster/membership/data_copy.h"

#include <algorithm>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "cluster/membership/timing.h"
#include "cluster/membership/wire.h"
#include "common/base/codec.h"
#include "common/sys/cipher_file.h"
#include "common/sys/clock.h"
#include "common/sys/files.h"
#include "common/sys/replace_directory.h"
#include "storage/kv/backup.h"
#include "storage/kv/checkpointer.h"
#include "storage/kv/encryption.h"
#include "storage/kv/open.h"

namespace helios::cluster {
namespace {

constexpr size_t kPartBytes = 1 << 20;
constexpr size_t kLookMemoryBytes = 16 << 20;
constexpr int64_t kPartTimeoutUs = 30 * sys::kMicrosPerSecond;
// The sender may take a whole backup before it sends the first bytes.
constexpr int64_t kFirstPartTimeoutUs = 3600 * sys::kMicrosPerSecond;
// A sync of more would hold up the commits that share the disk.
constexpr uint64_t kUnsyncedBytesMax = 4 << 20;
// The request of a receiver that takes a checkpoint, and how the names of its files begin.
constexpr std::string_view kCheckpointRequest = "checkpoint";
constexpr std::string_view kCheckpointPrefix = "/kv/";

std::string Outgoing(const std::string& directory) { return directory + "/outgoing"; }
std::string Incoming(const std::string& directory) { return directory + "/incoming"; }
std::string OrderPath(const std::string& directory) { return Incoming(directory) + "/ORDER"; }

Status Send(rpc::Channel& channel, FrameKind kind, std::string_view body) {
  return channel.Write(static_cast<uint8_t>(kind), body, DeadlineAfter(kPartTimeoutUs));
}

// The keys of a directory of backups never leave their member.
bool IsKeyFile(std::string_view name) { return name.substr(1) == sys::KeyRing::kFileName; }

// Sends `size` bytes, which `read` copies from an offset on.
template <typename Read>
Status SendFile(rpc::Channel& channel, const std::string& name, uint64_t size, const Read& read,
                const CopyPacer& pace) {
  HELIOS_TRY(Send(channel, FrameKind::kFile, name));
  std::string part;
  for (uint64_t at = 0; at < size; at += part.size()) {
    part.resize(std::min<uint64_t>(kPartBytes, size - at));
    HELIOS_TRY(read(at, part.size(), part.data()));
    HELIOS_TRY(Send(channel, FrameKind::kFileBytes, part));
    if (pace != nullptr) HELIOS_TRY(pace(part.size()));
  }
  return Status::Ok();
}

auto ReaderOf(const sys::CipherFile& file) {
  return [&file](uint64_t at, size_t count, char* to) { return file.ReadAt(at, count, to); };
}

Status SendCheckpoint(rpc::Channel& channel, const kv::Checkpoint& checkpoint,
                      const std::string& links, const CopyPacer& pace) {
  for (const kv::Checkpoint::File& file : checkpoint.files) {
    const std::string name = std::string(kCheckpointPrefix) + file.name;
    if (file.content.has_value()) {
      const auto read = [&content = *file.content](uint64_t at, size_t count, char* to) {
        content.copy(to, count, at);
        return Status::Ok();
      };
      HELIOS_TRY(SendFile(channel, name, file.size, read, pace));
      continue;
    }
    const std::string path = links + "/" + file.name;
    HELIOS_TRY(const auto linked, sys::CipherFile::OpenForRead(path, checkpoint.keys.get()));
    HELIOS_TRY(SendFile(channel, name, file.size, ReaderOf(*linked), pace));
    HELIOS_TRY(sys::RemoveFile(path));
  }
  return Status::Ok();
}

// Sends all files below root + name. The receiver gets their names without `root`.
Status SendTree(rpc::Channel& channel, const std::string& root, const std::string& name,
                const sys::KeyRing* keys, const CopyPacer& pace) {
  if (!name.empty() && IsKeyFile(name)) return Status::Ok();
  HELIOS_TRY(const bool is_directory, sys::IsDirectory(root + name));
  if (!is_directory) {
    HELIOS_TRY(const auto file, sys::CipherFile::OpenForRead(root + name, keys));
    return SendFile(channel, name, file->size(), ReaderOf(*file), pace);
  }
  HELIOS_TRY(const std::vector<std::string> names, sys::ListDirectory(root + name));
  for (const std::string& inner : names) {
    HELIOS_TRY(SendTree(channel, root, name + "/" + inner, keys, pace));
  }
  return Status::Ok();
}

// Makes the directories above the file `name`. Another server has sent the name, so it is checked.
Status MakeParents(const std::string& root, std::string_view name) {
  const bool is_safe = name.starts_with('/') && name.find("..") == name.npos && !IsKeyFile(name);
  if (!is_safe) {
    return Error(ErrorCode::kProtocolViolation).Message("a copy names the file \"{}\"", name);
  }
  for (size_t slash = name.find('/', 1); slash != name.npos; slash = name.find('/', slash + 1)) {
    HELIOS_TRY(sys::CreateDirectory(root + std::string(name.substr(0, slash))));
  }
  return Status::Ok();
}

Status SendFiles(std::string_view request, kv::KvStore& store, const std::string& outgoing,
                 const kv::Encryption* encryption, rpc::Channel& channel, const CopyPacer& pace) {
  auto* const checkpointer = dynamic_cast<kv::Checkpointer*>(&store);
  if (request == kCheckpointRequest && checkpointer != nullptr) {
    HELIOS_TRY(sys::CreateDirectory(outgoing));
    const Result<kv::Checkpoint> checkpoint = checkpointer->MakeCheckpoint(outgoing);
    if (checkpoint.ok()) return SendCheckpoint(channel, *checkpoint, outgoing, pace);
    if (!checkpoint.status().Is(ErrorCode::kFeatureNotSupported)) return checkpoint.status();
    HELIOS_TRY(sys::RemoveTree(outgoing));
  }
  HELIOS_TRY(store.TakeBackup({.directory = outgoing}));
  HELIOS_TRY(const auto keys, kv::LoadKeys(outgoing, encryption));
  return SendTree(channel, outgoing, "", keys.get(), pace);
}

// Stores the files from `frame` on below `root`, durably. Their names there lack `cut_count` bytes
// at the front.
Status ReceiveFiles(rpc::Channel& channel, rpc::Frame frame, const std::string& root,
                    size_t cut_count, const kv::Encryption* encryption, const CopyPacer& pace) {
  HELIOS_TRY(sys::CreateDirectory(root));
  HELIOS_TRY(const auto keys, kv::MakeKeys(root, encryption));
  std::unique_ptr<sys::CipherFile> file;
  uint64_t synced_size = 0;
  while (true) {
    const auto kind = static_cast<FrameKind>(frame.kind);
    if (file != nullptr &&
        (kind != FrameKind::kFileBytes || file->size() - synced_size >= kUnsyncedBytesMax)) {
      HELIOS_TRY(file->Sync());
      synced_size = file->size();
    }
    if (kind == FrameKind::kDone) return sys::SyncDirectory(root);
    if (kind == FrameKind::kFile && frame.body.size() > cut_count) {
      const std::string name = frame.body.substr(cut_count);
      HELIOS_TRY(MakeParents(root, name));
      HELIOS_TRY(file, sys::CipherFile::Create(root + name, keys.get()));
      synced_size = 0;
    } else if (kind == FrameKind::kFileBytes && file != nullptr) {
      HELIOS_TRY(file->Append(frame.body));
      if (pace != nullptr) HELIOS_TRY(pace(frame.body.size()));
    } else {
      return Error(ErrorCode::kProtocolViolation).Message("a copy of the data was broken off");
    }
    HELIOS_TRY(frame, channel.Read(DeadlineAfter(kPartTimeoutUs)));
  }
}

}  // namespace

Status SendCopy(std::string_view request, kv::KvStore& store, const std::string& directory,
                const kv::Encryption* encryption, rpc::Channel& channel, const CopyPacer& pace) {
  HELIOS_TRY(sys::RemoveTree(Outgoing(directory)));
  const Status sent = SendFiles(request, store, Outgoing(directory), encryption, channel, pace);
  (void)sys::RemoveTree(Outgoing(directory)).ok();
  HELIOS_TRY(sent);
  return Send(channel, FrameKind::kDone, "");
}

Status FetchCopy(rpc::Channel& channel, const std::string& directory,
                 const kv::Encryption* encryption, const CopyPacer& pace) {
  const std::string incoming = Incoming(directory);
  HELIOS_TRY(sys::RemoveTree(incoming));
  HELIOS_TRY(sys::CreateDirectory(incoming));
  HELIOS_TRY(rpc::Frame first, Ask(channel, FrameKind::kFetchCopy, kCheckpointRequest,
                                   DeadlineAfter(kFirstPartTimeoutUs)));
  if (first.body.starts_with(kCheckpointPrefix)) {
    HELIOS_TRY(ReceiveFiles(channel, std::move(first), incoming + "/kv",
                            kCheckpointPrefix.size() - 1, encryption, pace));
    return sys::SyncDirectory(incoming);
  }
  HELIOS_TRY(ReceiveFiles(channel, std::move(first), incoming + "/backup", 0, encryption, pace));
  HELIOS_TRY(kv::RestoreBackup(incoming + "/backup", 0, incoming + "/kv", encryption));
  return sys::RemoveTree(incoming + "/backup");
}

Result<raft::Position> ReadCopyEnd(const std::string& directory,
                                   const std::shared_ptr<kv::Encryption>& encryption) {
  HELIOS_TRY(const std::unique_ptr<kv::KvStore> store,
             kv::OpenRocksDb({.directory = Incoming(directory) + "/kv",
                              .memory_bytes = kLookMemoryBytes,
                              .encryption = encryption}));
  raft::LogStore log(*store);
  HELIOS_TRY(log.Load());
  return log.applied();
}

Status ScheduleCopy(const std::string& directory, const raft::HardState& own) {
  std::string bytes;
  AppendLittleEndian<uint64_t>(&bytes, own.term);
  AppendLittleEndian<uint64_t>(&bytes, own.vote);
  return sys::WriteFileAtomically(OrderPath(directory), bytes);
}

Result<bool> InstallCopy(const std::string& directory) {
  (void)sys::RemoveTree(Outgoing(directory)).ok();
  if (!sys::PathExists(OrderPath(directory))) {
    HELIOS_TRY(sys::RemoveTree(Incoming(directory)));
    return false;
  }
  // The copy is gone if this was done before, and a crash came before AdoptCopy.
  if (sys::PathExists(Incoming(directory) + "/kv")) {
    HELIOS_TRY(sys::RemoveTree(directory + "/vectors"));
    HELIOS_TRY(sys::ReplaceDirectory(Incoming(directory) + "/kv", directory + "/kv"));
  }
  return true;
}

Status AdoptCopy(kv::KvStore& store, const std::string& directory) {
  HELIOS_TRY(const std::string order, sys::ReadFile(OrderPath(directory)));
  ByteReader reader(order);
  raft::HardState own;
  HELIOS_TRY(own.term, reader.LittleEndian<uint64_t>());
  HELIOS_TRY(own.vote, reader.LittleEndian<uint64_t>());
  raft::LogStore log(store);
  HELIOS_TRY(log.Load());
  HELIOS_TRY(log.Adopt(own));
  HELIOS_TRY(sys::RemoveTree(Incoming(directory)));
  // If ORDER came back after a power failure, its old hard state would replace the newer one. The
  // member could then vote twice in a term.
  return sys::SyncDirectory(directory);
}

}  // namespace helios::cluster

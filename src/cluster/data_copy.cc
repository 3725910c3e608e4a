#include "cluster/data_copy.h"

#include <algorithm>
#include <memory>
#include <vector>

#include "base/codec.h"
#include "cluster/timing.h"
#include "cluster/wire.h"
#include "kv/backup.h"
#include "kv/encryption.h"
#include "kv/open.h"
#include "sys/cipher_file.h"
#include "sys/clock.h"
#include "sys/files.h"
#include "sys/replace_directory.h"

namespace helios::cluster {
namespace {

constexpr size_t kPartBytes = 1 << 20;
constexpr size_t kLookMemoryBytes = 16 << 20;
constexpr int64_t kPartTimeoutUs = 30 * sys::kMicrosPerSecond;
// The sender takes a whole backup before it sends the first bytes.
constexpr int64_t kFirstPartTimeoutUs = 3600 * sys::kMicrosPerSecond;

std::string Outgoing(const std::string& directory) { return directory + "/outgoing"; }
std::string Incoming(const std::string& directory) { return directory + "/incoming"; }
std::string OrderPath(const std::string& directory) { return Incoming(directory) + "/ORDER"; }

Status Send(rpc::Channel& channel, FrameKind kind, std::string_view body) {
  return channel.Write(static_cast<uint8_t>(kind), body, DeadlineAfter(kPartTimeoutUs));
}

// The keys of a directory of backups never leave their member.
bool IsKeyFile(std::string_view name) { return name.substr(1) == sys::KeyRing::kFileName; }

Status SendFile(rpc::Channel& channel, const std::string& root, const std::string& name,
                const sys::KeyRing* keys, const CopyPacer& pace) {
  if (IsKeyFile(name)) return Status::Ok();
  HELIOS_TRY(const auto file, sys::CipherFile::OpenForRead(root + name, keys));
  HELIOS_TRY(Send(channel, FrameKind::kFile, name));
  std::string part;
  for (uint64_t at = 0; at < file->size(); at += part.size()) {
    part.resize(std::min<uint64_t>(kPartBytes, file->size() - at));
    HELIOS_TRY(file->ReadAt(at, part.size(), part.data()));
    HELIOS_TRY(Send(channel, FrameKind::kFileBytes, part));
    if (pace != nullptr) HELIOS_TRY(pace(part.size()));
  }
  return Status::Ok();
}

// Sends all files below root + name. The receiver gets their names without `root`.
Status SendTree(rpc::Channel& channel, const std::string& root, const std::string& name,
                const sys::KeyRing* keys, const CopyPacer& pace) {
  HELIOS_TRY(const bool is_directory, sys::IsDirectory(root + name));
  if (!is_directory) return SendFile(channel, root, name, keys, pace);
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

}  // namespace

Status SendCopy(kv::KvStore& store, const std::string& directory, const kv::Encryption* encryption,
                rpc::Channel& channel, const CopyPacer& pace) {
  HELIOS_TRY(sys::RemoveTree(Outgoing(directory)));
  HELIOS_TRY(store.TakeBackup({.directory = Outgoing(directory)}));
  HELIOS_TRY(const auto keys, kv::LoadKeys(Outgoing(directory), encryption));
  const Status sent = SendTree(channel, Outgoing(directory), "", keys.get(), pace);
  (void)sys::RemoveTree(Outgoing(directory)).ok();
  HELIOS_TRY(sent);
  return Send(channel, FrameKind::kDone, "");
}

Status FetchCopy(rpc::Channel& channel, const std::string& directory,
                 const kv::Encryption* encryption, const CopyPacer& pace) {
  const std::string incoming = Incoming(directory);
  HELIOS_TRY(sys::RemoveTree(incoming));
  HELIOS_TRY(sys::CreateDirectory(incoming));
  HELIOS_TRY(sys::CreateDirectory(incoming + "/backup"));
  HELIOS_TRY(const auto keys, kv::MakeKeys(incoming + "/backup", encryption));
  HELIOS_TRY(rpc::Frame frame,
             Ask(channel, FrameKind::kFetchCopy, "", DeadlineAfter(kFirstPartTimeoutUs)));
  std::unique_ptr<sys::CipherFile> file;
  while (frame.kind != static_cast<uint8_t>(FrameKind::kDone)) {
    if (frame.kind == static_cast<uint8_t>(FrameKind::kFile)) {
      HELIOS_TRY(MakeParents(incoming + "/backup", frame.body));
      HELIOS_TRY(file, sys::CipherFile::Create(incoming + "/backup" + frame.body, keys.get()));
    } else if (frame.kind == static_cast<uint8_t>(FrameKind::kFileBytes) && file != nullptr) {
      HELIOS_TRY(file->Append(frame.body));
      if (pace != nullptr) HELIOS_TRY(pace(frame.body.size()));
    } else {
      return Error(ErrorCode::kProtocolViolation).Message("a copy of the data was broken off");
    }
    HELIOS_TRY(frame, channel.Read(DeadlineAfter(kPartTimeoutUs)));
  }
  file.reset();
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

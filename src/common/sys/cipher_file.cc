#include "common/sys/cipher_file.h"

#include <algorithm>
#include <cerrno>
#include <cstdio>

#include "common/base/codec.h"
#include "common/base/crc32c.h"
#include "common/sys/randomness.h"

namespace helios::sys {
namespace {

constexpr std::string_view kHeaderMagic = "\x89HeliosCipher 1\n";
constexpr size_t kFileSaltBytes = 32;
constexpr size_t kKeyCheckBytes = 8;
constexpr size_t kFileSaltAt = kHeaderMagic.size() + sizeof(uint32_t);
constexpr size_t kHeaderCrcAt = kFileSaltAt + kFileSaltBytes + kKeyCheckBytes;
static_assert(kHeaderCrcAt + sizeof(uint32_t) == CipherHeader::kUsedBytes,
              "at rest: docs/formats/encryption.md");

// A header with a damaged byte or two must not pass for a plain file: a log would be cut off.
bool ResemblesHeader(std::string_view begin) {
  constexpr size_t kWrongBytesMax = 2;
  if (begin.size() < kHeaderMagic.size()) return !begin.empty() && kHeaderMagic.starts_with(begin);
  size_t wrong_count = 0;
  for (size_t at = 0; at < kHeaderMagic.size(); ++at) {
    wrong_count += begin[at] == kHeaderMagic[at] ? 0 : 1;
  }
  return wrong_count <= kWrongBytesMax;
}

std::string KeyCheckOf(const CipherKey& data_key, std::string_view salt) {
  return std::string(data_key.Derive("check", salt).bytes().substr(0, kKeyCheckBytes));
}

}  // namespace

CipherHeader CipherHeader::Make(const KeyRing& ring) {
  const KeyRing::Key key = ring.newest();
  const std::string salt = SecureRandomBytes(kFileSaltBytes);
  return {.key_number = key.number, .salt = salt, .check = KeyCheckOf(key.secret, salt)};
}

Result<std::optional<CipherHeader>> CipherHeader::Decode(std::string_view begin,
                                                         std::string_view path) {
  std::optional<CipherHeader> header;
  if (!ResemblesHeader(begin)) return header;
  header.emplace();
  if (begin.size() < kUsedBytes) return header;
  header->key_number = LoadLittleEndian<uint32_t>(begin.data() + kHeaderMagic.size());
  if (Crc32c(begin.substr(0, kHeaderCrcAt)) !=
          LoadLittleEndian<uint32_t>(begin.data() + kHeaderCrcAt) ||
      header->key_number == 0) {
    return Error(ErrorCode::kDataCorrupted)
        .Message("file \"{}\" is damaged in the header that names its key", path);
  }
  header->salt = begin.substr(kFileSaltAt, kFileSaltBytes);
  header->check = begin.substr(kFileSaltAt + kFileSaltBytes, kKeyCheckBytes);
  return header;
}

Result<std::optional<CipherHeader>> CipherHeader::Read(const File& file) {
  std::string begin(std::min<uint64_t>(file.size(), kUsedBytes), '\0');
  HELIOS_TRY(file.ReadAt(0, begin.size(), begin.data()));
  return Decode(begin, file.path());
}

std::string CipherHeader::Encode() const {
  std::string bytes(kHeaderMagic);
  AppendLittleEndian(&bytes, key_number);
  bytes.append(salt).append(check);
  AppendLittleEndian(&bytes, Crc32c(bytes));
  bytes.resize(kBytes);
  return bytes;
}

Result<CipherKey> CipherHeader::KeyIn(const KeyRing* ring, std::string_view path) const {
  const std::optional<KeyRing::Key> key = ring == nullptr ? std::nullopt : ring->Find(key_number);
  if (key.has_value() && KeyCheckOf(key->secret, salt) == check) {
    return key->secret.Derive("file", salt);
  }
  return Error(ErrorCode::kDataCorrupted)
      .Message("file \"{}\" is encrypted with data key {}, which is missing", path, key_number)
      .Hint("Put back the file {} that belongs to it, or restore a backup.", KeyRing::kFileName);
}

Result<std::unique_ptr<CipherFile>> CipherFile::Create(const std::string& path,
                                                       const KeyRing* ring) {
  HELIOS_TRY(std::unique_ptr<File> file, File::Create(path));
  if (ring == nullptr) return std::unique_ptr<CipherFile>(new CipherFile(std::move(file), {}, 0));
  const CipherHeader header = CipherHeader::Make(*ring);
  HELIOS_TRY(const CipherKey key, header.KeyIn(ring, path));
  HELIOS_TRY(file->Append(header.Encode()));
  return std::unique_ptr<CipherFile>(new CipherFile(std::move(file), key, CipherHeader::kBytes));
}

Result<std::unique_ptr<CipherFile>> CipherFile::OpenForRead(const std::string& path,
                                                            const KeyRing* ring,
                                                            FaultPlan* faults) {
  HELIOS_TRY(std::unique_ptr<File> file, File::OpenForRead(path, faults));
  HELIOS_TRY(const std::optional<CipherHeader> header, CipherHeader::Read(*file));
  std::optional<CipherKey> key;
  if (header.has_value() && header->key_number != 0) {
    HELIOS_TRY(key, header->KeyIn(ring, path));
  }
  const size_t header_bytes = header.has_value() ? CipherHeader::kBytes : 0;
  return std::unique_ptr<CipherFile>(new CipherFile(std::move(file), key, header_bytes));
}

uint64_t CipherFile::size() const {
  return file_->size() - std::min<uint64_t>(file_->size(), header_bytes_);
}

Status CipherFile::Append(std::string_view bytes) {
  constexpr size_t kPieceBytes = 256 << 10;
  HELIOS_TRY(failure_);
  if (!key_.has_value()) return failure_ = file_->Append(bytes);
  std::string piece;
  for (size_t at = 0; at < bytes.size() && failure_.ok(); at += piece.size()) {
    piece.resize(std::min(kPieceBytes, bytes.size() - at));
    key_->ApplyStream(size(), bytes.data() + at, piece.size(), piece.data());
    failure_ = file_->Append(piece);
  }
  return failure_;
}

Status CipherFile::ReadStoredAt(uint64_t offset, size_t byte_count, char* to) const {
  return file_->ReadAt(header_bytes_ + offset, byte_count, to);
}

Status CipherFile::ReadAt(uint64_t offset, size_t byte_count, char* to) const {
  HELIOS_TRY(ReadStoredAt(offset, byte_count, to));
  if (key_.has_value()) key_->ApplyStream(offset, to, byte_count, to);
  return Status::Ok();
}

Status CipherFile::SyncAndRename(const std::string& path) {
  HELIOS_TRY(failure_);
  HELIOS_TRY(Sync());
  if (std::rename(file_->path().c_str(), path.c_str()) != 0) {
    return FileError("rename file to", path, errno);
  }
  const size_t slash = path.rfind('/');
  return SyncDirectory(slash == std::string::npos ? "." : path.substr(0, slash + 1));
}

Result<std::string> ReadCipherFile(const std::string& path, const KeyRing* ring, size_t size_max) {
  HELIOS_TRY(const std::unique_ptr<CipherFile> file, CipherFile::OpenForRead(path, ring));
  if (file->size() > size_max) {
    return Error(ErrorCode::kConfigurationLimitExceeded)
        .Message("file \"{}\" has more than {} bytes", path, size_max);
  }
  std::string bytes(file->size(), '\0');
  HELIOS_TRY(file->ReadAt(0, bytes.size(), bytes.data()));
  return bytes;
}

Status WriteCipherFile(const std::string& path, const KeyRing* ring, std::string_view bytes) {
  HELIOS_TRY(const std::unique_ptr<CipherFile> file, CipherFile::Create(path + ".tmp", ring));
  HELIOS_TRY(file->Append(bytes));
  return file->SyncAndRename(path);
}

}  // namespace helios::sys

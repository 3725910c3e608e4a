#include "storage/node/backups/part_files.h"

#include <fmt/core.h>

#include <algorithm>
#include <memory>
#include <utility>

#include "common/base/codec.h"
#include "common/base/crc32c.h"
#include "common/sys/cipher_file.h"
#include "common/sys/files.h"
#include "storage/kv/backup_upkeep.h"
#include "storage/kv/encryption.h"
#include "storage/node/data_directory.h"
#include "storage/node/internal/local_keys.h"

namespace helios::storage {
namespace {

constexpr std::string_view kCutMagic = "HCT1";
constexpr std::string_view kCutPrefix = "cut-";
constexpr size_t kCutBytesMax = size_t{4} << 30;
constexpr size_t kAttemptDigits = 32;

std::string CutName(uint32_t number) { return fmt::format("{}{}", kCutPrefix, number); }

Status BadCut(std::string_view what) {
  return Error(ErrorCode::kDataCorrupted).Message("its cut {}", what);
}

Status ReadCutBody(ByteReader& reader, Cut* cut) {
  HELIOS_TRY(cut->attempt, reader.LengthPrefixed());
  HELIOS_TRY(cut->group, reader.LittleEndian<uint32_t>());
  HELIOS_TRY(cut->data_format, reader.LittleEndian<int32_t>());
  HELIOS_TRY(cut->timestamp, reader.LittleEndian<uint64_t>());
  HELIOS_TRY(const uint64_t hidden_count, reader.Varint());
  for (uint64_t i = 0; i < hidden_count; ++i) {
    HELIOS_TRY(cut->hidden.emplace_back(), reader.LittleEndian<uint64_t>());
  }
  HELIOS_TRY(const uint64_t record_count, reader.Varint());
  for (uint64_t i = 0; i < record_count; ++i) {
    HELIOS_TRY(const std::string_view key, reader.LengthPrefixed());
    HELIOS_TRY(const std::string_view value, reader.LengthPrefixed());
    cut->records.emplace(key, value);
  }
  if (!reader.empty() || !std::ranges::is_sorted(cut->hidden)) return BadCut("is malformed");
  return Status::Ok();
}

Result<Cut> ReadOwnCut(const PartName& part, const kv::Encryption* encryption,
                       const sys::KeyRing* keys) {
  const std::string path = PartsPath(part.attempt.directory, part.group);
  HELIOS_TRY(const std::string bytes,
             sys::ReadCipherFile(path + "/" + CutName(part.number), keys, kCutBytesMax));
  HELIOS_TRY(Cut cut, DecodeCut(bytes));
  if (cut.attempt != part.attempt.name || cut.group != part.group) {
    return BadCut("belongs to another backup");
  }
  HELIOS_TRY(const std::vector<kv::Backup> backups, kv::ListBackups(path, encryption));
  const auto found = std::ranges::find(backups, part.number, &kv::Backup::number);
  if (found == backups.end() || found->note != part.attempt.name) {
    return Error(ErrorCode::kDataCorrupted).Message("files of it are missing");
  }
  return cut;
}

}  // namespace

std::string AttemptPath(const hidb::BackupAttempt& attempt) {
  return fmt::format("{}/attempt-{}", attempt.directory, attempt.name);
}

bool IsAttemptName(std::string_view name) {
  return name.size() == kAttemptDigits &&
         name.find_first_not_of("0123456789abcdef") == std::string_view::npos;
}

std::string PartsPath(const std::string& directory, uint32_t group) {
  return fmt::format("{}/g{}", directory, group);
}

std::string EncodeCut(const Cut& cut) {
  std::string bytes(kCutMagic);
  AppendLengthPrefixed(&bytes, cut.attempt);
  AppendLittleEndian<uint32_t>(&bytes, cut.group);
  AppendLittleEndian<int32_t>(&bytes, cut.data_format);
  AppendLittleEndian<uint64_t>(&bytes, cut.timestamp);
  AppendVarint(&bytes, cut.hidden.size());
  for (const Timestamp staged : cut.hidden) AppendLittleEndian<uint64_t>(&bytes, staged);
  AppendVarint(&bytes, cut.records.size());
  for (const auto& [key, value] : cut.records) {
    AppendLengthPrefixed(&bytes, key);
    AppendLengthPrefixed(&bytes, value);
  }
  AppendLittleEndian<uint32_t>(&bytes, Crc32c(bytes));
  return bytes;
}

Result<Cut> DecodeCut(std::string_view bytes) {
  if (!bytes.starts_with(kCutMagic) || bytes.size() < kCutMagic.size() + sizeof(uint32_t)) {
    return BadCut("is malformed");
  }
  const std::string_view checked = bytes.substr(0, bytes.size() - sizeof(uint32_t));
  if (Crc32c(checked) != LoadLittleEndian<uint32_t>(bytes.data() + checked.size())) {
    return BadCut("has a wrong checksum");
  }
  ByteReader reader(checked.substr(kCutMagic.size()));
  Cut cut;
  HELIOS_TRY(ReadCutBody(reader, &cut));
  return cut;
}

std::vector<hidb::CatalogRecord> CatalogOf(const Cut& cut) {
  std::vector<hidb::CatalogRecord> catalog;
  for (const auto& [key, value] : cut.records) {
    if (!key.starts_with(kCatalogPrefix)) continue;
    catalog.push_back({key.substr(kCatalogPrefix.size()), value});
  }
  return catalog;
}

Status WriteCut(const PartName& part, const Cut& cut, const kv::Encryption* encryption) {
  const std::string path = PartsPath(part.attempt.directory, part.group);
  HELIOS_TRY(const std::shared_ptr<sys::KeyRing> keys, kv::LoadKeys(path, encryption));
  return sys::WriteCipherFile(path + "/" + CutName(part.number), keys.get(), EncodeCut(cut));
}

Status DamagedPart(const PartName& part, const Status& cause) {
  return Error(ErrorCode::kDataCorrupted)
      .Message("the part of g{} in \"{}\" is damaged or missing", part.group,
               part.attempt.directory)
      .Detail("{}.", cause.info().message)
      .Hint("Choose another backup with --backup N.");
}

Result<Cut> ReadCut(const PartName& part, const kv::Encryption* encryption) {
  const auto keys = kv::LoadKeys(PartsPath(part.attempt.directory, part.group), encryption);
  if (keys.status().Is(ErrorCode::kConfigFileError)) return keys.status();
  if (!keys.ok()) return DamagedPart(part, keys.status());
  Result<Cut> cut = ReadOwnCut(part, encryption, keys->get());
  if (!cut.ok()) return DamagedPart(part, cut.status());
  if (cut->data_format <= kDataFormatVersion) return cut;
  return Error(ErrorCode::kConfigFileError)
      .Message("the part of g{} was written by a newer server", part.group)
      .Detail("Its format is {}; this server knows formats up to {}.", cut->data_format,
              kDataFormatVersion);
}

Status VerifyPart(const PartName& part, const kv::Encryption* encryption) {
  HELIOS_TRY(ReadCut(part, encryption));
  const Status status =
      kv::VerifyBackup(PartsPath(part.attempt.directory, part.group), part.number, encryption);
  return status.ok() ? status : DamagedPart(part, status);
}

Status KeepOnlyParts(const std::string& directory, uint32_t group,
                     const std::vector<uint32_t>& kept, const kv::Encryption* encryption) {
  const std::string path = PartsPath(directory, group);
  if (!sys::PathExists(path)) return Status::Ok();
  HELIOS_TRY(kv::KeepOnlyBackups(path, kept, encryption));
  HELIOS_TRY(const std::vector<std::string> names, sys::ListDirectory(path));
  for (const std::string& name : names) {
    const auto is_its = [&name](uint32_t number) { return CutName(number) == name; };
    if (!name.starts_with(kCutPrefix) || std::ranges::any_of(kept, is_its)) continue;
    HELIOS_TRY(sys::RemoveFile(path + "/" + name));
  }
  return Status::Ok();
}

}  // namespace helios::storage

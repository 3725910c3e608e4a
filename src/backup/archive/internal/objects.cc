#include "backup/archive/internal/objects.h"

#include <charconv>

#include "backup/archive/internal/object_store.h"
#include "common/base/codec.h"
#include "common/base/compression.h"
#include "common/base/crc32c.h"
#include "storage/node/archiving/archive_state.h"
#include "storage/node/data_directory.h"

namespace helios::archive {
namespace {

constexpr std::string_view kIdentityBegin = "heliosdb archive\nformat ";
constexpr std::string_view kIdentityFormat = "1\nhistory ";
constexpr std::string_view kObjectMagic = "HLA1";
constexpr size_t kNumberDigits = 16;
constexpr size_t kProgressBytes = 40;
static_assert(sizeof(Progress) == kProgressBytes, "at rest: docs/formats/archive.md");

Status Spoiled(std::string_view why) { return Error(ErrorCode::kDataCorrupted).Message("{}", why); }

Status FromNewerServer() {
  return Error(ErrorCode::kConfigFileError).Message("a newer server has written it");
}

template <typename... Numbers>
std::string EncodeNumbers(Numbers... numbers) {
  std::string bytes;
  (AppendLittleEndian(&bytes, numbers), ...);
  return bytes;
}

template <typename... Numbers>
Status DecodeNumbers(std::string_view bytes, Numbers*... numbers) {
  if (bytes.size() < (sizeof(Numbers) + ...)) return Spoiled("it is too short");
  ((*numbers = LoadLittleEndian<Numbers>(bytes.data()), bytes.remove_prefix(sizeof(Numbers))), ...);
  return Status::Ok();
}

std::optional<uint64_t> ParseDigits(std::string_view text, int base) {
  uint64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number, base);
  if (text.size() != kNumberDigits || error != std::errc() || end != text.data() + text.size()) {
    return std::nullopt;
  }
  return number;
}

}  // namespace

std::string LogName(uint64_t number) { return fmt::format("{}/{:016}", kLogFolder, number); }

std::string BaseName(int64_t time_us) { return fmt::format("{}/{:016}", kBaseFolder, time_us); }

std::string PartName(int64_t base_time_us, uint64_t index) {
  return fmt::format("{}/{:016}-{:08}", kPartFolder, base_time_us, index);
}

std::optional<uint64_t> NumberOf(std::string_view name) {
  return ParseDigits(name.substr(name.find('/') + 1), 10);
}

std::string EncodeIdentity(uint64_t history) {
  return fmt::format("{}{}{:016x}\n", kIdentityBegin, kIdentityFormat, history);
}

Result<uint64_t> DecodeIdentity(std::string_view text) {
  if (!text.starts_with(kIdentityBegin)) return Spoiled("it is not of HeliosDB");
  text.remove_prefix(kIdentityBegin.size());
  if (!text.starts_with(kIdentityFormat)) return FromNewerServer();
  const auto history = ParseDigits(text.substr(kIdentityFormat.size(), kNumberDigits), 16);
  if (!history.has_value()) return Spoiled("it names no history");
  return *history;
}

std::string Wrap(uint64_t history, std::string_view name, std::string_view body) {
  std::string bytes(kObjectMagic);
  bytes += EncodeNumbers(static_cast<uint32_t>(storage::kDataFormatVersion), history);
  AppendLengthPrefixed(&bytes, name);
  bytes.reserve(bytes.size() + body.size() + sizeof(uint32_t));
  bytes.append(body);
  AppendLittleEndian<uint32_t>(&bytes, Crc32c(bytes));
  return bytes;
}

Result<std::string_view> Unwrap(uint64_t history, std::string_view name, std::string_view bytes) {
  if (!bytes.starts_with(kObjectMagic) || bytes.size() < kObjectMagic.size() + sizeof(uint32_t)) {
    return Spoiled("it is no object of an archive");
  }
  const std::string_view checked = bytes.substr(0, bytes.size() - sizeof(uint32_t));
  if (LoadLittleEndian<uint32_t>(bytes.data() + checked.size()) != Crc32c(checked)) {
    return Spoiled("it fails its checksum");
  }
  ByteReader reader(checked.substr(kObjectMagic.size()));
  HELIOS_TRY(const uint32_t format, reader.LittleEndian<uint32_t>());
  if (format > static_cast<uint32_t>(storage::kDataFormatVersion)) return FromNewerServer();
  HELIOS_TRY(const uint64_t own_history, reader.LittleEndian<uint64_t>());
  if (own_history != history) return Spoiled("it is from another archive");
  HELIOS_TRY(const std::string_view own_name, reader.LengthPrefixed());
  if (own_name != name) return Spoiled("it was written under another name");
  return reader.rest();
}

std::string EncodeProgress(const Progress& progress) {
  return EncodeNumbers(progress.number, progress.era_us, progress.position, progress.chain,
                       progress.until_us);
}

Result<Progress> DecodeProgress(std::string_view body) {
  Progress progress;
  HELIOS_TRY(DecodeNumbers(body, &progress.number, &progress.era_us, &progress.position,
                           &progress.chain, &progress.until_us));
  return progress;
}

void AppendEntry(int64_t time_us, std::string_view record, std::string* entries) {
  AppendLittleEndian<int64_t>(entries, time_us);
  AppendLengthPrefixed(entries, record);
}

std::string EncodeLog(const Progress& end, uint64_t chain_before, std::string_view entries) {
  return EncodeProgress(end) + EncodeNumbers(chain_before, uint64_t{entries.size()}) +
         CompressBlock(BlockCompression::kZstd, /*level=*/1, entries);
}

Result<LogObject> DecodeLog(std::string_view body) {
  LogObject object;
  HELIOS_TRY(object.end, DecodeProgress(body));
  ByteReader header(body.substr(kProgressBytes));
  HELIOS_TRY(object.chain_before, header.LittleEndian<uint64_t>());
  HELIOS_TRY(const uint64_t plain_bytes, header.LittleEndian<uint64_t>());
  // Zstandard needs 4 bytes for a block of 128 KiB at least.
  constexpr int kPackingBitsMax = 15;
  if (plain_bytes > kObjectBytesMax || plain_bytes >> kPackingBitsMax > body.size()) {
    return Spoiled("it has an impossible length");
  }
  HELIOS_TRY(const std::string plain,
             DecompressBlock(BlockCompression::kZstd, header.rest(), plain_bytes));
  uint64_t chain = object.chain_before;
  for (ByteReader reader(plain); !reader.empty();) {
    HELIOS_TRY(const int64_t time_us, reader.LittleEndian<int64_t>());
    HELIOS_TRY(const std::string_view record, reader.LengthPrefixed());
    if (record.size() < sizeof(uint32_t)) return Spoiled("one of its records is too short");
    chain = storage::ChainAfter(chain, time_us, record);
    object.entries.push_back({time_us, std::string(record)});
  }
  if (chain != object.end.chain || object.entries.size() > object.end.position) {
    return Spoiled("its records are not those that were queued");
  }
  return object;
}

std::string EncodeManifest(const Manifest& manifest) {
  return EncodeNumbers(manifest.time_us, manifest.era_us, manifest.position, manifest.chain,
                       manifest.first_log, manifest.part_count, manifest.byte_count);
}

Result<Manifest> DecodeManifest(std::string_view body) {
  Manifest manifest;
  HELIOS_TRY(DecodeNumbers(body, &manifest.time_us, &manifest.era_us, &manifest.position,
                           &manifest.chain, &manifest.first_log, &manifest.part_count,
                           &manifest.byte_count));
  return manifest;
}

}  // namespace helios::archive

#include "backup/full/manifest.h"

#include <fmt/core.h>

#include <algorithm>
#include <charconv>

#include "common/base/crc32c.h"
#include "common/sys/files.h"

namespace helios::backup {
namespace {

constexpr std::string_view kMagic = "heliosdb cluster backup\nformat 1\n";
constexpr std::string_view kManifestPrefix = "manifest-";

bool Skip(std::string_view* text, std::string_view expected) {
  if (!text->starts_with(expected)) return false;
  text->remove_prefix(expected.size());
  return true;
}

// Takes `before`, and the number behind it.
template <typename Number>
bool Take(std::string_view* text, std::string_view before, Number* number) {
  if (!Skip(text, before)) return false;
  const auto [rest, error] = std::from_chars(text->data(), text->data() + text->size(), *number);
  text->remove_prefix(static_cast<size_t>(rest - text->data()));
  return error == std::errc();
}

bool TakeFields(std::string_view text, Manifest* manifest) {
  if (!Skip(&text, kMagic) || !Take(&text, "number ", &manifest->number)) return false;
  if (!Skip(&text, "\nattempt ")) return false;
  manifest->attempt = text.substr(0, text.find('\n'));
  text.remove_prefix(manifest->attempt.size());
  if (!Take(&text, "\ntime ", &manifest->taken_at_s) ||
      !Take(&text, "\ntimestamp ", &manifest->timestamp) ||
      !Take(&text, "\ncatalog ", &manifest->catalog_version)) {
    return false;
  }
  for (uint32_t group = 0; Take(&text, "\npart g", &group);) {
    hidb::BackupPart& part = manifest->parts[group];
    if (!Take(&text, " ", &part.number) || !Take(&text, " ", &part.byte_count) ||
        !Take(&text, " ", &part.new_byte_count)) {
      return false;
    }
  }
  return storage::IsAttemptName(manifest->attempt) && manifest->parts.contains(0);
}

}  // namespace

uint64_t Manifest::byte_count() const {
  uint64_t sum = 0;
  for (const auto& [group, part] : parts) sum += part.byte_count;
  return sum;
}

uint64_t Manifest::new_byte_count() const {
  uint64_t sum = 0;
  for (const auto& [group, part] : parts) sum += part.new_byte_count;
  return sum;
}

storage::PartName Manifest::PartOf(const std::string& directory, uint32_t group) const {
  return {{directory, attempt}, group, parts.at(group).number};
}

std::string EncodeManifest(const Manifest& manifest) {
  std::string text = fmt::format("{}number {}\nattempt {}\ntime {}\ntimestamp {}\ncatalog {}\n",
                                 kMagic, manifest.number, manifest.attempt, manifest.taken_at_s,
                                 manifest.timestamp, manifest.catalog_version);
  for (const auto& [group, part] : manifest.parts) {
    text += fmt::format("part g{} {} {} {}\n", group, part.number, part.byte_count,
                        part.new_byte_count);
  }
  return text + fmt::format("checksum {:08x}\n", Crc32c(text));
}

Result<Manifest> DecodeManifest(std::string_view text) {
  Manifest manifest;
  // The comparison checks the checksum too.
  if (TakeFields(text, &manifest) && EncodeManifest(manifest) == text) return manifest;
  return Error(ErrorCode::kDataCorrupted).Message("malformed manifest of a backup");
}

bool IsClusterDirectory(const std::string& directory) {
  if (sys::PathExists(fmt::format("{}/{}", directory, kLockName))) return true;
  const Result<std::vector<uint32_t>> numbers = ListManifests(directory);
  return numbers.ok() && !numbers->empty();
}

Result<std::vector<uint32_t>> ListManifests(const std::string& directory) {
  HELIOS_TRY(const std::vector<std::string> names, sys::ListDirectory(directory));
  std::vector<uint32_t> numbers;
  for (std::string_view name : names) {
    uint32_t number = 0;
    if (Take(&name, kManifestPrefix, &number) && name.empty()) numbers.push_back(number);
  }
  std::ranges::sort(numbers);
  return numbers;
}

std::string ManifestPath(const std::string& directory, uint32_t number) {
  return fmt::format("{}/{}{}", directory, kManifestPrefix, number);
}

Result<Manifest> ReadManifest(const std::string& directory, uint32_t number) {
  HELIOS_TRY(const std::vector<uint32_t> numbers, ListManifests(directory));
  if (numbers.empty()) {
    return Error(ErrorCode::kConfigFileError)
        .Message("directory \"{}\" holds no backups", directory)
        .Detail("None that was begun there has been completed.");
  }
  if (number == 0) number = numbers.back();
  if (!std::ranges::binary_search(numbers, number)) {
    return Error(ErrorCode::kConfigFileError)
        .Message("directory \"{}\" has no backup {}", directory, number)
        .Detail("It has {} to {}.", numbers.front(), numbers.back());
  }
  const std::string path = ManifestPath(directory, number);
  HELIOS_TRY(const std::string text, sys::ReadFile(path));
  Result<Manifest> manifest = DecodeManifest(text);
  if (manifest.ok() && manifest->number == number) return manifest;
  return Error(ErrorCode::kDataCorrupted)
      .Message("file \"{}\" is damaged, or a newer server wrote it", path)
      .Hint("Choose another backup with --backup N.");
}

}  // namespace helios::backup

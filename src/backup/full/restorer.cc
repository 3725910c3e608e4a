#include "backup/full/restorer.h"

#include <fmt/core.h>

#include <utility>
#include <vector>

#include "common/sys/crypto.h"
#include "storage/node/backups/part_merger.h"

namespace helios::backup {
namespace {

constexpr size_t kDataNameBytes = 16;

}  // namespace

Result<Restorer> Restorer::Open(Options options) {
  Restorer restorer;
  HELIOS_TRY(restorer.manifest_, ReadManifest(options.directory, options.number));
  const Manifest& manifest = restorer.manifest_;
  HELIOS_TRY(restorer.first_cut_,
             storage::ReadCut(manifest.PartOf(options.directory, 0), options.encryption.get()));
  const std::vector<hidb::CatalogRecord> catalog = storage::CatalogOf(restorer.first_cut_);
  HELIOS_TRY(const Merges into_one, MergesIntoOne(catalog));
  restorer.merges_ = options.merges.value_or(into_one);
  for (const auto& [group, target] : restorer.merges_) {
    if (into_one.contains(group)) continue;
    return Error(ErrorCode::kConfigFileError)
        .Message("backup {} has no tables in g{}", manifest.number, group)
        .Hint("heliosdb restore --list names its groups.");
  }
  HELIOS_TRY(restorer.placements_, FindPlacements(catalog, restorer.merges_));
  for (const uint32_t group : restorer.placements_.Groups()) {
    if (manifest.parts.contains(group)) continue;
    return Error(ErrorCode::kDataCorrupted)
        .Message("backup {} lacks the part of g{}", manifest.number, group);
  }
  restorer.options_ = std::move(options);
  return restorer;
}

std::set<uint32_t> Restorer::Groups() const {
  std::set<uint32_t> groups;
  for (const auto& [group, part] : manifest_.parts) groups.insert(TargetOf(merges_, group));
  return groups;
}

std::string Restorer::DataNameOf(uint32_t group) const {
  std::string origin = fmt::format("{} g{}", manifest_.attempt, group);
  for (const auto& [from, to] : merges_) origin += fmt::format(" g{}=g{}", from, to);
  return sys::HexEncode(sys::Sha256(origin).substr(0, kDataNameBytes));
}

Status Restorer::Restore(uint32_t group, const std::string& data_dir) const {
  storage::MergePlan plan;
  for (const uint32_t source : placements_.Groups()) {
    if (TargetOf(merges_, source) != group) continue;
    plan.parts.push_back(manifest_.PartOf(options_.directory, source));
    // Before anything is made.
    HELIOS_TRY(storage::ReadCut(plan.parts.back(), options_.encryption.get()));
  }
  for (auto [space, placed] : placements_.spaces) {
    std::erase_if(placed.groups, [&](uint32_t from) { return TargetOf(merges_, from) != group; });
    if (!placed.groups.empty()) plan.spaces.emplace(space, std::move(placed));
  }
  if (group == 0) {
    plan.first = placements_.first;
    for (const uint32_t other : Groups()) {
      if (other != 0) plan.first->data_names[other] = DataNameOf(other);
    }
  }
  return storage::MergeParts(plan, first_cut_,
                             {.directory = data_dir, .encryption = options_.encryption});
}

Status CheckParts(const std::string& directory, const Manifest& manifest, Check check,
                  const kv::Encryption* encryption) {
  for (const auto& [group, part] : manifest.parts) {
    const storage::PartName name = manifest.PartOf(directory, group);
    HELIOS_TRY(check == Check::kContent ? storage::VerifyPart(name, encryption)
                                        : storage::ReadCut(name, encryption).status());
  }
  return Status::Ok();
}

}  // namespace helios::backup

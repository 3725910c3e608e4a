#include "server/archive_command.h"

#include <fmt/core.h>

#include <cstdio>
#include <memory>

#include "backup/archive/reader.h"
#include "backup/archive/times.h"
#include "storage/kv/encryption.h"

namespace helios::server {
namespace {

using archive::FormatMoment;

// Fails if there are flaws.
Status PrintContents(const archive::Contents& contents) {
  fmt::print("Base copies:\n");
  size_t number = 0;
  for (const archive::Contents::Base& base : contents.bases) {
    fmt::print("{:>6}  {:<29}  {:>9}\n", ++number, FormatMoment(base.time_us),
               SizeText(base.byte_count));
  }
  fmt::print("{}\n", contents.ranges.empty() ? "No moment can be restored." : "Can be restored:");
  for (const archive::Contents::Range& range : contents.ranges) {
    fmt::print("  from '{}' to '{}'\n", FormatMoment(range.from_us), FormatMoment(range.until_us));
  }
  std::fflush(stdout);
  if (contents.flaws.empty()) return Status::Ok();
  Status status = Error(ErrorCode::kDataCorrupted)
                      .Message("the archive is not whole")
                      .Hint("SELECT helios_archive_base() makes later moments safe again.");
  for (const Status& flaw : contents.flaws) {
    std::string& detail = status.mutable_info().detail;
    detail += (detail.empty() ? "" : "\n  ") + flaw.info().message;
  }
  return status;
}

}  // namespace

Status RestoreFromArchive(const RestoreOrder& order) {
  archive::RestoreRequest request{
      .target = {.directory = order.data_dir}, .until_us = {}, .base_number = order.number};
  if (order.until.has_value()) {
    HELIOS_TRY(request.until_us, archive::ParseMoment(*order.until));
  }
  archive::Location given = order.store;
  given.url = order.backups;
  HELIOS_TRY(const archive::Location location, archive::CompleteLocation(given));
  HELIOS_TRY(const std::shared_ptr<kv::Encryption> encryption, OpenEncryption(order.keys));
  request.target.encryption = encryption;
  HELIOS_TRY(const auto reader,
             archive::Reader::Open(location,
                                   encryption == nullptr ? nullptr : &encryption->master_keys()));
  if (order.is_verify) {
    HELIOS_TRY(const uint64_t count, reader->Verify());
    HELIOS_TRY(PrintContents(reader->contents()));
    fmt::print("All {} objects are whole.\n", count);
    return Status::Ok();
  }
  if (order.is_list) return PrintContents(reader->contents());
  HELIOS_TRY(const archive::Restored restored, reader->Restore(request));
  fmt::print("Restored all commits up to {}, from the base copy of {} and {} records.\n",
             FormatMoment(restored.until_us), FormatMoment(restored.base_time_us),
             restored.record_count);
  if (restored.has_later) {
    fmt::print("Later commits cannot be restored: they lie behind a gap, without a base copy.\n");
  }
  fmt::print("Start it with\n\n  heliosdb start --data-dir {}{}\n", order.data_dir,
             KeyOptionOf(order.keys));
  return Status::Ok();
}

}  // namespace helios::server

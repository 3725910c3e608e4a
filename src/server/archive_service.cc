#include "server/archive_service.h"

#include <algorithm>
#include <utility>

#include "backup/archive/times.h"
#include "common/sys/log.h"
#include "common/sys/metrics.h"
#include "server/cluster_config.h"
#include "storage/kv/encryption.h"

namespace helios::server {
namespace {

constexpr int64_t kArchivePatienceUs = 5 * sys::kMicrosPerSecond;
// In a group, clients wait meanwhile. The next leader ships what is left.
constexpr int64_t kMemberArchivePatienceUs = sys::kMicrosPerSecond / 2;

double InSeconds(int64_t us) { return static_cast<double>(us) / sys::kMicrosPerSecond; }

// Times of 0 and empty texts are NULL.
void AddIfKnown(const char* column, int64_t time_us, compute::ServerViewRow* row) {
  if (time_us != 0) row->emplace_back(column, std::to_string(time_us));
}
void AddIfKnown(const char* column, const std::string& text, compute::ServerViewRow* row) {
  if (!text.empty()) row->emplace_back(column, text);
}

}  // namespace

Result<std::unique_ptr<ArchiveService>> ArchiveService::Open(const ServerConfig& config,
                                                             storage::Node& node) {
  std::unique_ptr<ArchiveService> service(new ArchiveService());
  const ArchiveConfig& wanted = config.archive;
  service->url_ = wanted.location.url;
  if (wanted.is_on() && !node.is_follower()) {
    archive::ArchiverOptions options{.location = wanted.location};
    if (wanted.interval_us != 0) options.interval_us = wanted.interval_us;
    if (wanted.base_interval_us != 0) options.base_interval_us = wanted.base_interval_us;
    if (wanted.keep_lacks_unit) {
      options.keep_us = std::max(options.keep_us, wanted.keep_us);
      sys::Log(
          sys::LogLevel::kWarning,
          "--archive-keep has no unit, so it counts seconds, and no less than the default is kept",
          {{"kept_seconds", options.keep_us / sys::kMicrosPerSecond},
           {"hint", "Write the unit, as in 14d."}});
    } else if (wanted.keep_us != 0) {
      options.keep_us = wanted.keep_us;
    }
    if (wanted.queue_bytes_max != 0) options.queue_bytes_max = wanted.queue_bytes_max;
    const bool is_member = IsMember(config);
    options.start_patience_us = is_member ? 0 : kArchivePatienceUs;
    options.stop_patience_us = is_member ? kMemberArchivePatienceUs : kArchivePatienceUs;
    service->encryption_ = config.encryption;
    if (config.encryption != nullptr) options.keys = &config.encryption->master_keys();
    HELIOS_TRY(service->archiver_,
               archive::Archiver::Start(std::move(options), *node.archive_queue()));
  }
  service->AddMetrics();
  return service;
}

ArchiveService::~ArchiveService() { sys::Metrics().RemoveCallbacks(this); }

void ArchiveService::AddMetrics() {
  sys::MetricsRegistry& metrics = sys::Metrics();
  metrics.AddCallback(
      "heliosdb_backup_last_success_timestamp_seconds",
      "When the newest backup or base copy was taken; 0 if none is known", this, [this] {
        const int64_t base_us = archiver_ == nullptr ? 0 : archiver_->status().last_base_us;
        return InSeconds(std::max(base_us, backup_us_.load()));
      });
  if (archiver_ == nullptr) return;
  metrics.AddCallback("heliosdb_archive_lag_seconds",
                      "Age of the oldest write that the archive lacks", this,
                      [this] { return InSeconds(archiver_->status().lag_us); });
  metrics.AddCallback("heliosdb_archive_queue_bytes", "Bytes that wait for the archive", this,
                      [this] { return static_cast<double>(archiver_->status().queue_bytes); });
  metrics.AddCallback("heliosdb_archive_queue_limit_bytes", "Bytes that may wait for the archive",
                      this,
                      [this] { return static_cast<double>(archiver_->status().queue_bytes_max); });
  metrics.AddCallback("heliosdb_archive_restorable",
                      "1 while the archive has a base copy that leads to its end", this,
                      [this] { return archiver_->status().restorable_from_us != 0 ? 1 : 0; });
  metrics.AddCallback("heliosdb_archive_broken",
                      "1 while commits are made that the archive will never restore", this,
                      [this] { return archiver_->status().is_broken ? 1 : 0; });
  metrics.AddCounterCallback(
      "heliosdb_archive_failures_total", "Failed attempts to write to the archive", this,
      [this] { return static_cast<double>(archiver_->status().failure_count); });
  metrics.AddCounterCallback("heliosdb_archive_gaps_total", "Gaps that the archive has got", this,
                             [this] { return static_cast<double>(archiver_->status().gap_count); });
}

Result<std::string> ArchiveService::ArchiveNow(bool with_base,
                                               const std::function<bool()>& is_canceled) {
  if (archiver_ == nullptr) {
    return Error(ErrorCode::kObjectNotInPrerequisiteState)
        .Message("only the leader of a group writes to the archive");
  }
  const Result<int64_t> until_us = archiver_->Await(with_base, is_canceled);
  if (until_us.ok()) return archive::FormatMoment(*until_us);
  Status status = until_us.status();
  // The connection that has failed is not the client's.
  if (status.Is(ErrorCode::kConnectionFailure)) status.mutable_info().code = ErrorCode::kIoError;
  return status;
}

void ArchiveService::NoteBackup() { backup_us_.store(sys::SystemClock().UnixMicros()); }

std::vector<compute::ServerViewRow> ArchiveService::PgStatArchiverRows() const {
  const archive::ArchiverStatus status =
      archiver_ == nullptr ? archive::ArchiverStatus() : archiver_->status();
  compute::ServerViewRow row = {{"archived_count", std::to_string(status.object_count)},
                                {"failed_count", std::to_string(status.failure_count)},
                                {"stats_reset", std::to_string(opened_us_)}};
  AddIfKnown("last_archived_wal", status.last_object, &row);
  AddIfKnown("last_archived_time", status.last_object_us, &row);
  AddIfKnown("last_failed_wal", status.failed_object, &row);
  AddIfKnown("last_failed_time", status.failed_us, &row);
  return {row};
}

std::vector<compute::ServerViewRow> ArchiveService::ArchiveRows() const {
  if (url_.empty()) return {};
  compute::ServerViewRow row = {{"location", url_}};
  if (archiver_ == nullptr) {
    row.emplace_back("state", "following");
    return {row};
  }
  const archive::ArchiverStatus status = archiver_->status();
  row.insert(row.end(), {{"state", std::string(status.state)},
                         {"lag_seconds", fmt::format("{}", InSeconds(status.lag_us))},
                         {"queue_bytes", std::to_string(status.queue_bytes)},
                         {"queue_limit", std::to_string(status.queue_bytes_max)},
                         {"base_copies", std::to_string(status.base_count)},
                         {"gaps", std::to_string(status.gap_count)}});
  AddIfKnown("restorable_from", status.restorable_from_us, &row);
  AddIfKnown("archived_until", status.archived_until_us, &row);
  AddIfKnown("last_base_copy", status.last_base_us, &row);
  AddIfKnown("problem", status.problem, &row);
  return {row};
}

}  // namespace helios::server

#include "server/archive_config.h"

#include <cstdlib>

#include "common/sys/files.h"
#include "server/config.h"

namespace helios::server {
namespace {

constexpr uint64_t kArchiveQueueBytesMin = 1 << 20;

// An empty text, as from a variable that is not set, must not switch the archive off.
template <std::string archive::Location::*kField>
Status SetArchiveText(std::string_view text, ServerConfig* config) {
  if (text.empty()) return Error(ErrorCode::kConfigFileError).Message("it is empty");
  config->archive.location.*kField = text;
  return Status::Ok();
}

template <int64_t ArchiveConfig::*kField>
Status SetArchiveTime(std::string_view text, ServerConfig* config) {
  HELIOS_TRY(config->archive.*kField, ParseDuration(text));
  if (config->archive.*kField > 0) return Status::Ok();
  return Error(ErrorCode::kConfigFileError).Message("it must be above 0");
}

// `heliosdb backup --keep 14` keeps 14 backups, so people leave the unit out here too. Seconds
// would erase the history.
Status SetArchiveKeep(std::string_view text, ServerConfig* config) {
  config->archive.keep_lacks_unit =
      !text.empty() && text.find_first_not_of("0123456789") == std::string_view::npos;
  return SetArchiveTime<&ArchiveConfig::keep_us>(text, config);
}

Status SetArchiveQueueLimit(std::string_view text, ServerConfig* config) {
  HELIOS_TRY(config->archive.queue_bytes_max, ParseSize(text, /*whole=*/0));
  if (config->archive.queue_bytes_max >= kArchiveQueueBytesMin) return Status::Ok();
  return Error(ErrorCode::kConfigFileError).Message("it must be a size of 1MB or more");
}

}  // namespace

void AddArchiveSettings(std::vector<Setting>* settings) {
  using archive::Location;
  settings->insert(
      settings->end(),
      {{"archive.location", "--archive", "WHERE",
        "Continuous archiving for PITR, to a directory, or in s3://BUCKET/PREFIX (default none)",
        SetArchiveText<&Location::url>},
       {"archive.endpoint", "--archive-endpoint", "URL",
        "The store that speaks S3 (default AWS_ENDPOINT_URL)", SetArchiveText<&Location::endpoint>},
       {"archive.region", "--archive-region", "NAME", "Its region (default AWS_REGION, us-east-1)",
        SetArchiveText<&Location::region>},
       {"archive.credentials_file", "--archive-credentials-file", "FILE",
        "Its keys, as in ~/.aws/credentials (default AWS_ACCESS_KEY_ID and its like)",
        SetArchiveText<&Location::credentials_file>},
       {"archive.ca_file", "--archive-ca-file", "FILE",
        "Who may sign its certificate (default the system's authorities)",
        SetArchiveText<&Location::authorities_file>},
       {"archive.proxy", "--archive-proxy", "URL",
        "The proxy through which it is reached (default none)", SetArchiveText<&Location::proxy>},
       {"archive.addressing", "--archive-addressing", "path|virtual",
        "Whether the path or the host's name has the bucket (default path)",
        SetArchiveText<&Location::addressing>},
       {"archive.store_encryption", "--archive-store-encryption", "NAME",
        "Server-side encryption to ask for, as AES256 or aws:kms (default none)",
        SetArchiveText<&Location::store_encryption>},
       {"archive.interval", "--archive-interval", "TIME",
        "Interval of archiving, and so the RPO (default 2s)",
        SetArchiveTime<&ArchiveConfig::interval_us>},
       {"archive.base_interval", "--archive-base-interval", "TIME",
        "Interval of base backups (default 1d)", SetArchiveTime<&ArchiveConfig::base_interval_us>},
       {"archive.keep", "--archive-keep", "TIME",
        "Retention: how far back PITR can go (default 7d)", SetArchiveKeep},
       {"archive.queue_limit", "--archive-queue-limit", "SIZE",
        "Disk space for commits that wait for the archive (default 4GB)", SetArchiveQueueLimit}});
}

Status CheckArchive(ServerConfig* config) {
  if (!config->archive.is_on()) {
    for (const auto& [key, text] : config->given) {
      if (!key.starts_with("archive.")) continue;
      return Error(ErrorCode::kConfigFileError)
          .Message("{} says nothing without archive.location, or --archive", key);
    }
    return Status::Ok();
  }
  const bool has_groups = config->only_stores || HasDataGroups(*config) ||
                          sys::PathExists(config->data_dir + "/CLUSTER") ||
                          std::getenv("HELIOSDB_GROUPS") != nullptr ||
                          std::getenv("HELIOSDB_SHARDS") != nullptr;
  if (has_groups) {
    return Error(ErrorCode::kConfigFileError)
        .Message("an archive is not supported in a cluster with data groups")
        .Hint("Leave --archive out, and back the cluster up with heliosdb backup.");
  }
  HELIOS_TRY(config->archive.location, archive::CompleteLocation(config->archive.location));
  if ((config->archive.location.url + "/").starts_with(config->data_dir + "/")) {
    return Error(ErrorCode::kConfigFileError)
        .Message("the archive must not lie in the data directory")
        .Hint("It is of use once that directory is lost: name another disk or machine.");
  }
  return Status::Ok();
}

}  // namespace helios::server

#include "cdc/publisher/internal/pgoutput_options.h"

#include <set>
#include <string_view>
#include <utility>

#include "common/catalog/names.h"
#include "common/types/io.h"

namespace helios::publisher {

namespace {

constexpr int64_t kProtocolVersionMax = 3;
constexpr int64_t kStreamingVersion = 2;

Status CheckProtocolVersion(int64_t version, bool streams) {
  if (version < 1 || version > kProtocolVersionMax) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("client sent proto_version={} but we only support protocols 1 to {}", version,
                 kProtocolVersionMax);
  }
  if (streams && version < kStreamingVersion) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("requested proto_version={} does not support streaming, need {} or higher",
                 version, kStreamingVersion);
  }
  return Status::Ok();
}

}  // namespace

Result<PgOutputOptions> ReadPgOutputOptions(std::span<const PluginOption> options) {
  PgOutputOptions read;
  int64_t version = 0;
  bool streams = false;  // It allows parts of a transaction before its commit, and asks for none.
  std::set<std::string_view> seen;
  for (const PluginOption& option : options) {
    if (!seen.insert(option.name).second) {
      return Error(ErrorCode::kSyntaxError).Message("conflicting or redundant options");
    }
    if (option.name == "proto_version") {
      const Result<int64_t> number = ParseInt64(option.value.value_or(""));
      if (!number.ok()) {
        return Error(ErrorCode::kInvalidParameterValue).Message("invalid proto_version");
      }
      version = *number;
    } else if (option.name == "publication_names") {
      HELIOS_TRY(read.publications, catalog::ParseNameList(option.value.value_or("")));
    } else if (option.name == "binary") {
      HELIOS_TRY(read.is_binary, option.AsBool());
    } else if (option.name == "messages") {
      HELIOS_TRY(read.has_messages, option.AsBool());
    } else if (option.name == "streaming") {
      HELIOS_TRY(streams, option.AsBool());
    } else {
      HELIOS_TRY(option.name == "two_phase" ? option.RequireOff() : option.Unknown());
    }
  }
  HELIOS_TRY(CheckProtocolVersion(version, streams));
  if (read.publications.empty()) {
    return Error(ErrorCode::kInvalidParameterValue).Message("publication_names parameter missing");
  }
  return read;
}

}  // namespace helios::publisher

#include "server/encryption_report.h"

#include "common/sys/log.h"
#include "common/sys/metrics.h"
#include "storage/kv/encryption.h"

namespace helios::server {
namespace {

compute::ServerViewRow RowOfKey(const kv::KeyUsage& key) {
  compute::ServerViewRow row = {{"key_number", std::to_string(key.key_number)}};
  if (key.key_number == 0) {
    row.emplace_back("state", "plain");
  } else {
    row.emplace_back("state", key.is_newest ? "current" : "old");
    row.emplace_back("created", std::to_string(key.created_us));
    row.emplace_back("master_key", key.master);
  }
  row.emplace_back("files", std::to_string(key.file_count));
  row.emplace_back("bytes", std::to_string(key.byte_count));
  return row;
}

}  // namespace

std::vector<compute::ServerViewRow> EncryptionRows(const kv::Encryption* encryption) {
  if (encryption == nullptr) return {};
  const Result<std::vector<kv::KeyUsage>> usage = encryption->Usage();
  if (!usage.ok()) {
    sys::Log(sys::LogLevel::kWarning, "could not count the files of each data key",
             {{"reason", usage.status().info().message}});
    // No rows would say that nothing is encrypted.
    return {{{"state", "unknown"}}};
  }
  std::vector<compute::ServerViewRow> rows;
  for (const kv::KeyUsage& key : *usage) rows.push_back(RowOfKey(key));
  return rows;
}

Result<std::string> RotateKey(kv::Encryption& encryption) {
  HELIOS_TRY(const uint32_t number, encryption.Rotate());
  return fmt::format("data key {} is in use, under master key {}", number,
                     encryption.master_keys().fingerprint());
}

EncryptionMetrics::EncryptionMetrics(const std::shared_ptr<kv::Encryption>& encryption) {
  if (encryption == nullptr) return;
  sys::Metrics().AddCallback(
      "heliosdb_encryption_plain_bytes", "Bytes of data that are not encrypted yet", this,
      [encryption] { return static_cast<double>(encryption->plain_bytes()); });
  sys::Metrics().AddCallback(
      "heliosdb_encryption_old_key_bytes", "Bytes of data that are under an older data key", this,
      [encryption] { return static_cast<double>(encryption->old_key_bytes()); });
}

EncryptionMetrics::~EncryptionMetrics() { sys::Metrics().RemoveCallbacks(this); }

}  // namespace helios::server

// What administrators see of encryption at rest (docs/security/encryption.md).
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "common/base/status.h"
#include "query/session/server_views.h"

namespace helios::kv {
class Encryption;
}  // namespace helios::kv

namespace helios::server {

// Of the view helios_encryption. None for null.
std::vector<compute::ServerViewRow> EncryptionRows(const kv::Encryption* encryption);
// Does helios_rotate_key(), and returns its answer.
Result<std::string> RotateKey(kv::Encryption& encryption);

// Exposes the metrics while it lives. A null `encryption` has none.
class EncryptionMetrics {
 public:
  explicit EncryptionMetrics(const std::shared_ptr<kv::Encryption>& encryption);
  ~EncryptionMetrics();
  EncryptionMetrics(const EncryptionMetrics&) = delete;
  EncryptionMetrics& operator=(const EncryptionMetrics&) = delete;
};

}  // namespace helios::server

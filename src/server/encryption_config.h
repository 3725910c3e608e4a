// The settings of encryption at rest (docs/security/encryption.md).
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "common/base/status.h"

namespace helios::kv {
class Encryption;
}  // namespace helios::kv

namespace helios::server {

// Where the master keys come from: a file or a command. Neither: nothing is encrypted.
struct EncryptionConfig {
  std::string key_file;
  std::string key_command;
  int64_t command_timeout_us = 30'000'000;
};

struct Setting;
void AddEncryptionSettings(std::vector<Setting>* settings);

// What a command line needs for these keys, with a blank in front; empty: nothing. The text of a
// command is left out.
std::string KeyOptionOf(const EncryptionConfig& config);

// Reads the master keys; null when none are configured. F0000: they cannot be had.
Result<std::shared_ptr<kv::Encryption>> OpenEncryption(const EncryptionConfig& config);
// The same for a server, which must be able to open the data that it has. Errors name the master
// key that those need. Writes nothing.
Result<std::shared_ptr<kv::Encryption>> OpenEncryptionOfData(const EncryptionConfig& config,
                                                             const std::string& data_dir);

}  // namespace helios::server

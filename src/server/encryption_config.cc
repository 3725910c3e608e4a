#include "server/encryption_config.h"

#include "common/sys/command_output.h"
#include "common/sys/files.h"
#include "common/sys/machine.h"
#include "common/sys/regular_file.h"
#include "server/config.h"
#include "storage/kv/encryption.h"

namespace helios::server {
namespace {

Result<std::string> ReadKeyFile(const std::string& path) {
  constexpr size_t kKeyFileBytesMax = 64 << 10;
  // Opening a pipe could wait for ever.
  HELIOS_TRY(sys::IdentifyRegularFile(path).status());
  HELIOS_TRY(sys::CheckFileIsPrivate(path));
  return sys::ReadFile(path, kKeyFileBytesMax);
}

Result<std::unique_ptr<sys::MasterKeys>> ReadMasterKeys(const EncryptionConfig& config) {
  // The text of a command may hold a secret, so messages do not show it.
  const bool is_file = !config.key_file.empty();
  const std::string source =
      is_file ? fmt::format("key file \"{}\"", config.key_file) : "the key command";
  Result<std::string> text =
      is_file ? ReadKeyFile(config.key_file)
              : sys::ReadCommandOutput(config.key_command, source, config.command_timeout_us);
  if (!text.ok()) {
    const ErrorInfo& cause = text.status().info();
    return Error(ErrorCode::kConfigFileError)
        .Message("could not get the master key: {}", cause.message)
        .Hint("{}", cause.hint);
  }
  auto keys = sys::MasterKeys::Parse(*text, source);
  sys::Wipe(&*text);
  return keys;
}

}  // namespace

void AddEncryptionSettings(std::vector<Setting>* settings) {
  // An empty text, as from a variable that is not set, must not switch encryption off.
  static constexpr auto kSetSource = [](std::string_view text, std::string* to) -> Status {
    if (text.empty()) return Error(ErrorCode::kConfigFileError).Message("it is empty");
    *to = text;
    return Status::Ok();
  };
  settings->push_back({"encryption.key_file", "--encryption-key-file", "FILE",
                       "Master key for encryption at rest (default none)",
                       [](std::string_view text, ServerConfig* config) {
                         return kSetSource(text, &config->keys.key_file);
                       }});
  settings->push_back({"encryption.key_command", "--encryption-key-command", "COMMAND",
                       "Prints the master key, instead of a file",
                       [](std::string_view text, ServerConfig* config) {
                         return kSetSource(text, &config->keys.key_command);
                       }});
  settings->push_back({"encryption.key_command_timeout", "--encryption-key-command-timeout", "TIME",
                       "Time that this command gets (default 30s)",
                       [](std::string_view text, ServerConfig* config) -> Status {
                         HELIOS_TRY(config->keys.command_timeout_us, ParseDuration(text));
                         if (config->keys.command_timeout_us > 0) return Status::Ok();
                         return Error(ErrorCode::kConfigFileError).Message("it must be above 0");
                       }});
}

std::string KeyOptionOf(const EncryptionConfig& config) {
  if (!config.key_file.empty()) return " --encryption-key-file " + config.key_file;
  return config.key_command.empty() ? "" : " --encryption-key-command COMMAND";
}

Result<std::shared_ptr<kv::Encryption>> OpenEncryption(const EncryptionConfig& config) {
  if (config.key_file.empty() && config.key_command.empty()) {
    return std::shared_ptr<kv::Encryption>();
  }
  if (!config.key_file.empty() && !config.key_command.empty()) {
    return Error(ErrorCode::kConfigFileError)
        .Message("the master key comes from a file or from a command, not from both");
  }
  return kv::Encryption::Open([config] { return ReadMasterKeys(config); });
}

Result<std::shared_ptr<kv::Encryption>> OpenEncryptionOfData(const EncryptionConfig& config,
                                                             const std::string& data_dir) {
  const std::string inside = data_dir.ends_with('/') ? data_dir : data_dir + "/";
  if (!config.key_file.empty() && sys::AbsolutePath(config.key_file).starts_with(inside)) {
    return Error(ErrorCode::kConfigFileError)
        .Message("key file \"{}\" lies in the data directory", config.key_file)
        .Hint("Whoever gets the data would get their key. Keep it on another device.");
  }
  const std::string store = inside + "kv";
  auto encryption = OpenEncryption(config);
  if (!encryption.ok()) {
    Status error = encryption.status();
    if (const std::string needed = sys::KeyRing::MasterNeededBy(store); !needed.empty()) {
      error.mutable_info().detail = fmt::format("\"{}\" needs master key {}.", data_dir, needed);
    }
    return error;
  }
  HELIOS_TRY(kv::LoadKeys(store, encryption->get()).status());
  return encryption;
}

}  // namespace helios::server

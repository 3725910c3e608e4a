#include "server/encrypted_spill.h"

#include <utility>

#include "common/sys/cipher.h"

namespace helios::server {
namespace {

class EncryptedSpillFile final : public exec::SpillFile {
 public:
  explicit EncryptedSpillFile(std::unique_ptr<exec::SpillFile> file) : file_(std::move(file)) {}

  Status Append(std::string_view bytes) override {
    // What a failed write has left used the key stream at this offset.
    HELIOS_TRY(failure_);
    std::string encrypted(bytes);
    key_.ApplyStream(file_->size(), encrypted.data(), encrypted.size(), encrypted.data());
    return failure_ = file_->Append(encrypted);
  }
  Status Read(uint64_t offset, size_t byte_count, std::string* out) override {
    HELIOS_TRY(file_->Read(offset, byte_count, out));
    key_.ApplyStream(offset, out->data(), out->size(), out->data());
    return Status::Ok();
  }
  uint64_t size() const override { return file_->size(); }

 private:
  const std::unique_ptr<exec::SpillFile> file_;
  const sys::CipherKey key_ = sys::CipherKey::Random();
  Status failure_;
};

}  // namespace

std::unique_ptr<exec::SpillFile> EncryptSpillFile(std::unique_ptr<exec::SpillFile> file) {
  return std::make_unique<EncryptedSpillFile>(std::move(file));
}

Result<std::unique_ptr<exec::SpillFile>> ResultSpillArea::Create() {
  HELIOS_TRY(std::unique_ptr<exec::SpillFile> file, files_.Create());
  return encrypts_ ? EncryptSpillFile(std::move(file)) : std::move(file);
}

}  // namespace helios::server

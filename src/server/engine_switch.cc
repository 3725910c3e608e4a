#include "server/engine_switch.h"

#include <mutex>

namespace helios::server {

void EngineSwitch::Open(compute::Engine& engine) {
  const std::lock_guard lock(mutex_);
  engine_ = &engine;
}

void EngineSwitch::Close(const Status& reason) {
  const std::lock_guard lock(mutex_);
  engine_ = nullptr;
  reason_ = reason;
}

Status EngineSwitch::status() const {
  const std::shared_lock lock(mutex_);
  return engine_ == nullptr ? reason_ : Status::Ok();
}

std::optional<compute::ScramVerifier> EngineSwitch::FindScramVerifier(std::string_view user) {
  const std::shared_lock lock(mutex_);
  return engine_ == nullptr ? std::nullopt : engine_->FindScramVerifier(user);
}

std::optional<sys::O5logonVerifier> EngineSwitch::FindOracleVerifier(std::string_view user) {
  const std::shared_lock lock(mutex_);
  auto* const verifiers = dynamic_cast<compute::OracleVerifiers*>(engine_);
  return verifiers == nullptr ? std::nullopt : verifiers->FindOracleVerifier(user);
}

std::optional<std::string> EngineSwitch::FindTokenOwner(std::string_view token) {
  const std::shared_lock lock(mutex_);
  return engine_ == nullptr ? std::nullopt : engine_->FindTokenOwner(token);
}

std::optional<Oid> EngineSwitch::FindLoginRole(std::string_view user) {
  const std::shared_lock lock(mutex_);
  return engine_ == nullptr ? std::nullopt : engine_->FindLoginRole(user);
}

std::string EngineSwitch::FindRoleSetting(std::string_view user, std::string_view name) {
  const std::shared_lock lock(mutex_);
  return engine_ == nullptr ? std::string() : engine_->FindRoleSetting(user, name);
}

bool EngineSwitch::IsMemberOf(std::string_view user, std::string_view group) {
  const std::shared_lock lock(mutex_);
  return engine_ != nullptr && engine_->IsMemberOf(user, group);
}

Result<std::unique_ptr<compute::Session>> EngineSwitch::OpenSession(
    const compute::SessionOptions& options, compute::SessionObserver& observer) {
  compute::Engine* engine = nullptr;
  {
    const std::shared_lock lock(mutex_);
    if (engine_ == nullptr) return reason_;
    engine = engine_;
  }
  // Outside the lock, because it may wait for a database that is being copied. Close would wait
  // too.
  return engine->OpenSession(options, observer);
}

void EngineSwitch::NoteRefusedLogin(const compute::SessionOptions& client, const Status& reason) {
  const std::shared_lock lock(mutex_);
  if (engine_ != nullptr) engine_->NoteRefusedLogin(client, reason);
}

int32_t EngineSwitch::NewProcessId() {
  const std::shared_lock lock(mutex_);
  return engine_ == nullptr ? 0 : engine_->NewProcessId();
}

// A session lives no longer than its engine.
std::vector<std::pair<std::string, std::string>> EngineSwitch::ReportedSettings(
    const compute::Session& session) {
  const std::shared_lock lock(mutex_);
  if (engine_ == nullptr) return {};
  return engine_->ReportedSettings(session);
}

void EngineSwitch::CancelSession(int32_t process_id, uint32_t secret_key) {
  const std::shared_lock lock(mutex_);
  if (engine_ != nullptr) engine_->CancelSession(process_id, secret_key);
}

uint32_t EngineSwitch::SecretKey(const compute::Session& session) const {
  const std::shared_lock lock(mutex_);
  return engine_ == nullptr ? 0 : engine_->SecretKey(session);
}

}  // namespace helios::server

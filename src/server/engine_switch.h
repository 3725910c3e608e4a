#pragma once

#include <memory>
#include <shared_mutex>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "query/session/access/oracle_verifiers.h"
#include "query/session/session.h"

namespace helios::server {

// The engine of the moment: in a group, a server begins a new one each time its part changes, while
// its ports stay open. Protocols know only this one.
//
// Thread safety: all calls, from any thread.
class EngineSwitch final : public compute::Engine, public compute::OracleVerifiers {
 public:
  // New sessions go there. It outlives the connections that were there at Close: some may be about
  // to open a session.
  void Open(compute::Engine& engine);
  // New connections get `reason`. Does not wait for sessions.
  void Close(const Status& reason);
  // OK, or why nobody can log in now.
  Status status() const;

  std::optional<compute::ScramVerifier> FindScramVerifier(std::string_view user) override;
  std::optional<sys::O5logonVerifier> FindOracleVerifier(std::string_view user) override;
  std::optional<std::string> FindTokenOwner(std::string_view token) override;
  std::optional<Oid> FindLoginRole(std::string_view user) override;
  std::string FindRoleSetting(std::string_view user, std::string_view name) override;
  bool IsMemberOf(std::string_view user, std::string_view group) override;
  Result<std::unique_ptr<compute::Session>> OpenSession(
      const compute::SessionOptions& options, compute::SessionObserver& observer) override;
  void NoteRefusedLogin(const compute::SessionOptions& client, const Status& reason) override;
  int32_t NewProcessId() override;
  std::vector<std::pair<std::string, std::string>> ReportedSettings(
      const compute::Session& session) override;
  void CancelSession(int32_t process_id, uint32_t secret_key) override;
  uint32_t SecretKey(const compute::Session& session) const override;

 private:
  mutable std::shared_mutex mutex_;
  compute::Engine* engine_ = nullptr;  // Guarded by mutex_, as is the next.
  Status reason_ =
      Error(ErrorCode::kCannotConnectNow).Message("the database system is starting up");
};

}  // namespace helios::server

#pragma once

#include <atomic>
#include <condition_variable>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "query/session/session.h"

namespace helios::protocol {

// A second implementation of compute::Engine, for tests: its "SQL" is a handful of commands, with
// semicolons between them.
//
//   series N     N rows of int4 from 1          text N       one text of N bytes
//   echo ? ?     its parameters as one row      fail         22012 after one row
//   insert N     N rows, with 7 for an id       update N     N rows, one of them as it was
//   begin, commit, set N V, let NAME VALUE, use `NAME`, notice, wait (until canceled), copyout,
//   copyin (or "copy" and any other words), "" (empty query)
//
// Parameters are of int4 unless their client declares them.
class FakeSession final : public compute::Session {
 public:
  FakeSession(int32_t process_id, compute::SessionObserver& observer)
      : process_id_(process_id), observer_(observer) {}

  Status ExecuteSimple(std::string_view sql, compute::ResultSink& sink) override;
  Result<compute::PreparedPtr> Prepare(std::string_view sql,
                                       std::span<const Oid> parameter_types) override;
  Result<compute::PreparedPtr> Prepare(sql::ast::StatementPtr, std::string text,
                                       std::span<const Oid> parameter_types) override {
    return Prepare(text, parameter_types);
  }
  Status Bind(const compute::PreparedPtr& prepared, std::vector<Value> parameters,
              compute::PortalPtr* portal) override;
  const std::vector<compute::FieldDescription>* DescribePortal(
      const compute::PortalHandle& portal) override;
  std::optional<compute::FieldOrigin> FindOrigin(const compute::FieldDescription&) override {
    return std::nullopt;
  }
  Result<compute::ExecuteOutcome> Execute(compute::PortalHandle& portal, int64_t max_rows,
                                          compute::ResultSink& sink) override;
  Status EndMessage(compute::ResultSink& sink) override;
  Status NameStatement(std::string_view name, compute::PreparedPtr prepared) override;
  compute::PreparedPtr FindStatement(std::string_view name) override;
  void ForgetStatement(std::string_view name) override;
  Status NamePortal(std::string_view name, compute::PortalPtr portal) override;
  compute::PortalHandle* FindPortal(std::string_view name) override;
  void ClosePortal(std::string_view name) override;
  void AbortStatement() override;
  void SetPolicy(const compute::SessionPolicy& policy) override { policy_ = policy; }
  std::string GetSetting(std::string_view name) const override {
    const auto found = settings_.find(name);
    return found == settings_.end() ? "" : found->second;
  }
  compute::TransactionStatus transaction_status() const override { return status_; }
  const TextFormat& text_format() const override { return format_; }
  const TextFormat& ParameterFormat() override { return format_; }
  std::vector<std::pair<std::string, std::string>> TakeParameterChanges() override;
  std::vector<compute::Notification> TakeNotifications() override;
  std::optional<IdleLimit> idle_limit() const override;
  const sys::KeepaliveOptions& keepalive() const override { return keepalive_; }
  void LogError(const Status&, std::string_view) override {}
  void Cancel() override;
  int32_t process_id() const override { return process_id_; }

  // --- for tests, any thread
  void Notify(std::string channel);
  void Terminate(Status reason);
  void SetIdleLimit(int64_t us);
  const compute::SessionPolicy& policy() const { return policy_; }
  // Returns once "wait" runs.
  void AwaitWaiting();

 private:
  // Closed when the session is between messages and no transaction is open.
  struct Portal final : compute::PortalHandle {
    ~Portal() override { std::erase(session->open_, this); }
    using PortalHandle::set_is_open;
    FakeSession* session = nullptr;
    std::string sql;
    std::vector<Value> parameters;
    std::optional<std::vector<compute::FieldDescription>> fields;
    int64_t sent_rows = 0;
  };
  Result<compute::ExecuteOutcome> Run(Portal& portal, int64_t max_rows, bool describe,
                                      compute::ResultSink& sink);
  Status SendSeries(Portal& portal, int64_t until, compute::ResultSink& sink);
  // What has no rows. `facts` is what its client is told.
  Status RunPlain(const std::string& sql, compute::ResultSink& sink,
                  compute::StatementFacts* facts);
  Status RunCopy(bool in, compute::ResultSink& sink);
  // As a statement that works until somebody cancels it.
  Status WaitForCancel();
  static std::optional<std::vector<compute::FieldDescription>> FieldsOf(const std::string& sql,
                                                                        std::span<const Oid> types);

  const int32_t process_id_;
  compute::SessionObserver& observer_;
  TextFormat format_;
  sys::KeepaliveOptions keepalive_;
  compute::TransactionStatus status_ = compute::TransactionStatus::kIdle;
  std::vector<Portal*> open_;  // All of them, which end before it.
  std::map<std::string, compute::PreparedPtr, std::less<>> statements_;
  std::map<std::string, compute::PortalPtr, std::less<>> portals_;
  std::vector<std::pair<std::string, std::string>> changes_;
  std::map<std::string, std::string, std::less<>> settings_;
  compute::SessionPolicy policy_;
  bool more_follow_ = false;  // Behind the command that runs.
  mutable std::mutex mutex_;
  std::condition_variable canceled_;
  bool is_canceled_ = false;
  bool is_waiting_ = false;
  bool waits_at_sync_ = false;  // Of the session's thread.
  std::vector<compute::Notification> notifications_;
  int64_t idle_limit_us_ = 0;
};

class FakeEngine final : public compute::Engine {
 public:
  // A user with this password; users that were not added are unknown. `native_key`: as in
  // compute::ScramVerifier.
  void AddUser(std::string name, std::string_view password, std::string native_key = {});

  std::optional<compute::ScramVerifier> FindScramVerifier(std::string_view user) override;
  static Oid RoleOf(std::string_view user) {
    return static_cast<Oid>(std::hash<std::string_view>()(user));
  }
  std::optional<Oid> FindLoginRole(std::string_view user) override { return RoleOf(user); }
  // Database "missing" does not exist.
  Result<std::unique_ptr<compute::Session>> OpenSession(
      const compute::SessionOptions& options, compute::SessionObserver& observer) override;
  int32_t NewProcessId() override { return next_process_id_++; }
  std::vector<std::pair<std::string, std::string>> ReportedSettings(
      const compute::Session& session) override;
  void CancelSession(int32_t process_id, uint32_t secret_key) override;
  uint32_t SecretKey(const compute::Session&) const override { return 0x01020304; }

  // The newest session; it must still be there.
  FakeSession* newest() const { return newest_; }
  const compute::SessionOptions& options() const { return options_; }

 private:
  std::map<std::string, compute::ScramVerifier, std::less<>> verifiers_;
  FakeSession* newest_ = nullptr;
  compute::SessionOptions options_;
  std::atomic<int32_t> next_process_id_{100};
};

}  // namespace helios::protocol

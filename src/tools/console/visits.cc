#include "tools/console/internal/visits.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "common/sys/crypto.h"
#include "common/sys/randomness.h"

namespace helios::protocol::console {
namespace {

constexpr size_t kSessionsOfVisitMax = 16;
constexpr size_t kVisitsOfRoleMax = 64;

std::string NewSecret() { return sys::HexEncode(sys::SecureRandomBytes(32)); }

Status SessionGone() {
  return Error(ErrorCode::kConnectionFailure).Message("the session has ended");
}

compute::SessionOptions OptionsFor(const http::Request& request, const std::string& database) {
  compute::SessionOptions options = gateway::SessionOptionsOf(request);
  options.database = database;
  return options;
}

}  // namespace

Visit::Visit(gateway::Gateway& gateway, Facts facts)
    : gateway_(gateway), facts_(std::move(facts)), csrf_token_(NewSecret()) {}

Status Visit::Keep(const gateway::SessionPtr& session, std::string page_database) {
  if (is_ended_) {
    session->Close(SessionGone());
    return SessionGone();
  }
  if (sessions_.size() == kSessionsOfVisitMax) {
    sessions_.begin()->second.session->CloseWhenIdle(SessionGone());
    sessions_.erase(sessions_.begin());
  }
  sessions_[++last_number_] = {session, std::move(page_database)};
  return Status::Ok();
}

Result<gateway::SessionPtr> Visit::PageSession(const http::Request& request,
                                               const std::string& database) {
  if (database.empty()) {
    return Error(ErrorCode::kInvalidParameterValue).Message("the name of the database is empty");
  }
  const std::lock_guard lock(mutex_);
  const auto kept = std::ranges::find_if(
      sessions_, [&](const auto& entry) { return entry.second.page_database == database; });
  if (kept != sessions_.end()) {
    Result<gateway::SessionPtr> found = gateway_.FindSession(kept->second.session->key());
    if (found.ok()) return found;
    sessions_.erase(kept);
  }
  compute::SessionOptions options = OptionsFor(request, database);
  // With another search path, whoever may create a function could have it run by an administrator.
  options.settings = {{"application_name", "console"},
                      {"search_path", "pg_catalog"},
                      {"default_transaction_read_only", "on"},
                      {"default_transaction_isolation", "read committed"},
                      {"lock_timeout", "1s"},
                      {"idle_session_timeout", "45s"},
                      {"DateStyle", "ISO"},
                      {"TimeZone", "UTC"}};
  HELIOS_TRY(gateway::SessionPtr session,
             gateway_.OpenSession(facts_.identity, std::move(options)));
  HELIOS_TRY(Keep(session, database));
  return session;
}

Result<int64_t> Visit::OpenEditor(const http::Request& request, const std::string& database,
                                  const std::optional<std::string>& role) {
  compute::SessionOptions options = OptionsFor(request, database);
  gateway::Identity identity = facts_.identity;
  // The logs tell who has really been there.
  if (role.has_value()) {
    options.authentication = "console of " + identity.user;
    Result<gateway::Identity> other = gateway_.logins().ForUser(identity, *role);
    if (!other.ok()) {
      return Error(ErrorCode::kInsufficientPrivilege).Message("{}", other.status().info().message);
    }
    identity = *std::move(other);
  }
  options.settings = {{"application_name", role ? options.authentication : "console SQL"}};
  const Result<gateway::SessionPtr> session =
      gateway_.OpenSession(std::move(identity), std::move(options));
  if (!session.ok() && role.has_value()) {
    return Error(ErrorCode::kInsufficientPrivilege).Message("{}", session.status().info().message);
  }
  HELIOS_TRY(session.status());
  const std::lock_guard lock(mutex_);
  HELIOS_TRY(Keep(*session, ""));
  return last_number_;
}

Oid Visit::RoleOfEditor(int64_t number) {
  const std::lock_guard lock(mutex_);
  const auto kept = sessions_.find(number);
  return (kept == sessions_.end() ? facts_.identity : kept->second.session->identity()).role;
}

Result<gateway::SessionPtr> Visit::FindEditor(int64_t number) {
  const std::lock_guard lock(mutex_);
  const auto kept = sessions_.find(number);
  if (kept == sessions_.end() || !kept->second.page_database.empty()) return SessionGone();
  return gateway_.FindSession(kept->second.session->key());
}

void Visit::CloseEditor(int64_t number) {
  const std::lock_guard lock(mutex_);
  const auto kept = sessions_.find(number);
  if (kept == sessions_.end()) return;
  kept->second.session->Close(SessionGone());
  sessions_.erase(kept);
}

void Visit::End() {
  const std::lock_guard lock(mutex_);
  is_ended_ = true;
  for (const auto& [number, kept] : sessions_) kept.session->Close(SessionGone());
  sessions_.clear();
}

std::string Visits::StoredKeyOf(std::string_view user) const {
  const std::optional<compute::ScramVerifier> verifier = engine_.FindScramVerifier(user);
  return verifier.has_value() ? verifier->stored_key : "";
}

VisitPtr Visits::Make(gateway::Identity identity, std::string database, int64_t lifetime_us) {
  std::string stored_key = StoredKeyOf(identity.user);
  return std::make_shared<Visit>(gateway_,
                                 Visit::Facts{.identity = std::move(identity),
                                              .database = std::move(database),
                                              .stored_key = std::move(stored_key),
                                              .end_us = clock_.MonotonicMicros() + lifetime_us});
}

std::string Visits::Add(VisitPtr visit) {
  EndExpired();
  std::string cookie = NewSecret();
  VisitPtr evicted;
  {
    const std::lock_guard lock(mutex_);
    size_t count = 0;
    auto oldest = visits_.end();
    for (auto at = visits_.begin(); at != visits_.end(); ++at) {
      const Visit::Facts& facts = at->second->facts();
      if (facts.identity.user != visit->facts().identity.user) continue;
      if (count++ == 0 || facts.end_us < oldest->second->facts().end_us) oldest = at;
    }
    if (count >= kVisitsOfRoleMax) evicted = visits_.extract(oldest).mapped();
    visits_[sys::Sha256(cookie)] = std::move(visit);
  }
  if (evicted != nullptr) evicted->End();
  return cookie;
}

void Visits::EndExpired() {
  std::vector<VisitPtr> expired;
  {
    const std::lock_guard lock(mutex_);
    const int64_t now_us = clock_.MonotonicMicros();
    std::erase_if(visits_, [&](const auto& entry) {
      if (entry.second->facts().end_us > now_us) return false;
      expired.push_back(entry.second);
      return true;
    });
  }
  for (const VisitPtr& visit : expired) visit->End();
}

VisitPtr Visits::Find(std::string_view cookie) {
  EndExpired();
  VisitPtr visit;
  {
    const std::lock_guard lock(mutex_);
    const auto found = visits_.find(sys::Sha256(cookie));
    if (found == visits_.end()) return nullptr;
    visit = found->second;
  }
  const Visit::Facts& facts = visit->facts();
  const bool holds = gateway_.logins().Recheck(facts.identity).ok() &&
                     StoredKeyOf(facts.identity.user) == facts.stored_key;
  if (holds) return visit;
  End(cookie);
  return nullptr;
}

void Visits::End(std::string_view cookie) {
  std::unique_lock lock(mutex_);
  const auto entry = visits_.extract(sys::Sha256(cookie));
  lock.unlock();
  if (!entry.empty()) entry.mapped()->End();
}

}  // namespace helios::protocol::console

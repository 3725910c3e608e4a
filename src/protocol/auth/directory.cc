#include "protocol/auth/directory.h"

namespace helios::protocol {
namespace {

std::string WithUserName(std::string pattern, std::string_view user) {
  const std::string escaped = sys::EscapeForLdap(user);
  for (size_t at = pattern.find(Directory::kUserMark); at != std::string::npos;
       at = pattern.find(Directory::kUserMark, at + escaped.size())) {
    pattern.replace(at, Directory::kUserMark.size(), escaped);
  }
  return pattern;
}

}  // namespace

Status Directory::CheckPassword(std::string_view user, std::string_view password) {
  if (user.empty() || password.empty()) {
    return Error(ErrorCode::kInvalidPassword).Message("the name or the password is empty");
  }
  Status status = Error(ErrorCode::kConnectionFailure).Message("the directory is away");
  const bool is_retry = is_away_.load();
  if (is_retry && is_retrying_.exchange(true)) return status;
  const size_t first_index = first_url_index_.load();
  for (size_t i = 0; i < options_.urls.size(); ++i) {
    const size_t index = (first_index + i) % options_.urls.size();
    const sys::LdapUrl& url = options_.urls[index];
    status = AskServer(url, user, password);
    if (status.ok() || status.Is(ErrorCode::kInvalidPassword)) {
      first_url_index_.store(index);
      break;
    }
    status = Error(ErrorCode::kConnectionFailure)
                 .Message("{}:{}: {}", url.host, url.port, status.info().message);
  }
  is_away_.store(status.Is(ErrorCode::kConnectionFailure));
  if (is_retry) is_retrying_.store(false);
  return status;
}

Status Directory::AskServer(const sys::LdapUrl& url, std::string_view user,
                            std::string_view password) const {
  const int64_t deadline_us = sys::SystemClock().MonotonicMicros() + options_.timeout_us;
  HELIOS_TRY(const auto client,
             sys::LdapClient::Connect({.url = url,
                                       .starts_tls = options_.starts_tls,
                                       .authorities_file = options_.authorities_file,
                                       .deadline_us = deadline_us}));
  if (!options_.bind_name.empty()) {
    return client->Bind(WithUserName(options_.bind_name, user), password);
  }
  if (!options_.search_name.empty()) {
    const Status bound = client->Bind(options_.search_name, options_.search_password);
    // Not the client's fault, so it is not told that its password is wrong.
    if (!bound.ok())
      return Error(ErrorCode::kConnectionFailure).Message("{}", bound.info().message);
  }
  HELIOS_TRY(const std::vector<std::string> names,
             client->Search(options_.search_base, WithUserName(options_.search_filter, user)));
  if (names.size() == 1) return client->Bind(names.front(), password);
  return Error(ErrorCode::kInvalidPassword)
      .Message("the search finds {}", names.empty() ? "no entry" : "several entries");
}

}  // namespace helios::protocol

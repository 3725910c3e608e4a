#include "common/sys/ldap_client.h"

#include <fcntl.h>
#include <ldap.h>
#include <openldap.h>

#include <mutex>

#include "common/sys/clock.h"
#include "common/sys/mutex.h"
#include "common/sys/net.h"
#include "common/sys/thread.h"

namespace helios::sys {
namespace {

// The library's own timeouts do not cover a TLS handshake, or an answer that stops halfway. This
// cuts the connection at the deadline, which ends whatever the library waits for.
class ConnectionCutter {
 public:
  ConnectionCutter(Socket& socket, int64_t deadline_us)
      : thread_("ldap deadline", [this, &socket, deadline_us] { Watch(socket, deadline_us); }) {}
  ~ConnectionCutter() {
    const MutexLock lock(mutex_);
    is_done_ = true;
    done_.notify_one();
  }
  ConnectionCutter(const ConnectionCutter&) = delete;
  ConnectionCutter& operator=(const ConnectionCutter&) = delete;

 private:
  void Watch(Socket& socket, int64_t deadline_us) {
    MutexLock lock(mutex_);
    while (!is_done_ && done_.WaitUntil(lock, deadline_us)) {
    }
    if (!is_done_) socket.Shutdown();
  }

  Mutex mutex_;
  CondVar done_;
  bool is_done_ HELIOS_GUARDED_BY(mutex_) = false;
  Thread thread_;
};

// What the system's ldap.conf names. The first call also starts the library, which two threads must
// not do at once.
const std::string& SystemLdapAuthorities() {
  static const std::string file = [] {
    char* name = nullptr;
    ldap_get_option(nullptr, LDAP_OPT_X_TLS_CACERTFILE, static_cast<void*>(&name));
    std::string copy = name == nullptr ? "" : name;
    ldap_memfree(name);
    return copy;
  }();
  return file;
}

}  // namespace

struct LdapClient::Impl {
  Impl(Socket connected, int64_t deadline) : socket(std::move(connected)), deadline_us(deadline) {}
  ~Impl() {
    if (handle != nullptr) ldap_unbind_ext_s(handle, nullptr, nullptr);
  }
  Impl(const Impl&) = delete;
  Impl& operator=(const Impl&) = delete;

  Status Check(std::string_view step, int code) const {
    if (code == LDAP_SUCCESS) return Status::Ok();
    const bool is_late = SystemClock().MonotonicMicros() >= deadline_us;
    return Error(ErrorCode::kConnectionFailure)
        .Message("{} failed: {}", step, is_late ? "no answer in time" : ldap_err2string(code));
  }

  Status StartTls(const Options& options) const {
    const std::string& file =
        options.authorities_file.empty() ? SystemLdapAuthorities() : options.authorities_file;
    const int demand = LDAP_OPT_X_TLS_HARD;
    const int is_server = 0;
    if (ldap_set_option(handle, LDAP_OPT_X_TLS_REQUIRE_CERT, &demand) != LDAP_OPT_SUCCESS ||
        ldap_set_option(handle, LDAP_OPT_X_TLS_CACERTFILE, file.c_str()) != LDAP_OPT_SUCCESS ||
        ldap_set_option(handle, LDAP_OPT_X_TLS_NEWCTX, &is_server) != LDAP_OPT_SUCCESS) {
      return Error(ErrorCode::kConnectionFailure)
          .Message("could not load authorities \"{}\"", file);
    }
    return Check("TLS, or the check of the directory's certificate,",
                 options.url.is_ldaps ? ldap_install_tls(handle)
                                      : ldap_start_tls_s(handle, nullptr, nullptr));
  }

  Socket socket;
  const int64_t deadline_us;
  ConnectionCutter cutter{socket, deadline_us};
  LDAP* handle = nullptr;  // Owns a second descriptor of the socket.
};

Result<LdapUrl> ParseLdapUrl(const std::string& text) {
  (void)SystemLdapAuthorities();
  LDAPURLDesc* parts = nullptr;
  LdapUrl url;
  if (ldap_url_parse(text.c_str(), &parts) == LDAP_URL_SUCCESS) {
    const std::string_view scheme = parts->lud_scheme;
    const bool is_bare = parts->lud_dn == nullptr || *parts->lud_dn == '\0';
    if ((scheme == "ldap" || scheme == "ldaps") && is_bare && parts->lud_host != nullptr &&
        parts->lud_port > 0 && parts->lud_port <= UINT16_MAX) {
      url = {parts->lud_host, static_cast<uint16_t>(parts->lud_port), scheme == "ldaps"};
    }
    ldap_free_urldesc(parts);
  }
  if (!url.host.empty()) return url;
  return Error(ErrorCode::kConfigFileError)
      .Message("\"{}\" is not of the form ldaps://host or ldap://host:port", text);
}

std::string EscapeForLdap(std::string_view text) {
  std::string escaped;
  for (const char c : text) {
    if ((c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '.' ||
        c == '-' || c == '_' || c == '@') {
      escaped.push_back(c);
    } else {
      escaped += fmt::format("\\{:02x}", static_cast<unsigned char>(c));
    }
  }
  return escaped;
}

LdapClient::LdapClient(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
LdapClient::~LdapClient() = default;

Result<std::unique_ptr<LdapClient>> LdapClient::Connect(const Options& options) {
  (void)SystemLdapAuthorities();
  const LdapUrl& url = options.url;
  HELIOS_TRY(Socket socket, ConnectTcp(url.host, url.port, options.deadline_us));
  auto impl = std::make_unique<Impl>(std::move(socket), options.deadline_us);
  const int fd = fcntl(impl->socket.fd(), F_DUPFD_CLOEXEC, 0);
  if (fd < 0) return Error(ErrorCode::kConnectionFailure).Message("too many open files");
  fcntl(fd, F_SETFL, fcntl(fd, F_GETFL) & ~O_NONBLOCK);
  // The library takes the name that the certificate must have from it.
  const std::string text = url.host.contains(':')
                               ? fmt::format("ldap://[{}]:{}", url.host, url.port)
                               : fmt::format("ldap://{}:{}", url.host, url.port);
  HELIOS_TRY(
      impl->Check("connecting", ldap_init_fd(fd, LDAP_PROTO_TCP, text.c_str(), &impl->handle)));
  const int version = LDAP_VERSION3;
  ldap_set_option(impl->handle, LDAP_OPT_PROTOCOL_VERSION, &version);
  ldap_set_option(impl->handle, LDAP_OPT_REFERRALS, LDAP_OPT_OFF);
  ldap_set_option(impl->handle, LDAP_OPT_RESTART, LDAP_OPT_ON);
  if (url.is_ldaps || options.starts_tls) HELIOS_TRY(impl->StartTls(options));
  return std::unique_ptr<LdapClient>(new LdapClient(std::move(impl)));
}

Status LdapClient::Bind(const std::string& name, std::string_view password) {
  if (name.empty() || password.empty()) {
    return Error(ErrorCode::kInvalidPassword).Message("the name or the password is empty");
  }
  std::string copy(password);
  berval credentials{.bv_len = copy.size(), .bv_val = copy.data()};
  const int code = ldap_sasl_bind_s(impl_->handle, name.c_str(), LDAP_SASL_SIMPLE, &credentials,
                                    nullptr, nullptr, nullptr);
  // Negative codes are the library's own. All others are the directory's word about this name.
  if (code <= LDAP_SUCCESS || code == LDAP_BUSY || code == LDAP_UNAVAILABLE) {
    return impl_->Check("the bind", code);
  }
  return Error(ErrorCode::kInvalidPassword)
      .Message("the directory refuses \"{}\": {}", name, ldap_err2string(code));
}

Result<std::vector<std::string>> LdapClient::Search(const std::string& base,
                                                    const std::string& filter) {
  std::string no_attribute = LDAP_NO_ATTRS;
  char* attributes[] = {no_attribute.data(), nullptr};
  LDAPMessage* answer = nullptr;
  const int code = ldap_search_ext_s(impl_->handle, base.c_str(), LDAP_SCOPE_SUBTREE,
                                     filter.c_str(), attributes, /*attrsonly=*/0, nullptr, nullptr,
                                     /*timeout=*/nullptr, /*sizelimit=*/2, &answer);
  const std::unique_ptr<LDAPMessage, decltype(&ldap_msgfree)> owned(answer, ldap_msgfree);
  std::vector<std::string> names;
  for (LDAPMessage* entry = answer == nullptr ? nullptr : ldap_first_entry(impl_->handle, answer);
       entry != nullptr; entry = ldap_next_entry(impl_->handle, entry)) {
    char* const name = ldap_get_dn(impl_->handle, entry);
    names.emplace_back(name == nullptr ? "" : name);
    ldap_memfree(name);
  }
  if (names.size() < 2) HELIOS_TRY(impl_->Check("the search", code));
  return names;
}

}  // namespace helios::sys

#pragma once

#include <atomic>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/sys/clock.h"
#include "common/sys/ldap_client.h"

namespace helios::protocol {

// Checks passwords by binding to an LDAP directory as their user.
//
// Thread safety: all calls, from any thread.
class Directory {
 public:
  // Stands for the user's name in `bind_name` and `search_filter`.
  static constexpr std::string_view kUserMark = "{user}";

  struct Options {
    std::vector<sys::LdapUrl> urls;  // Servers of one directory. Empty: there is none.
    bool starts_tls = true;
    std::string authorities_file;
    int64_t timeout_us = 5 * sys::kMicrosPerSecond;  // For each server.
    std::string bind_name;                           // Empty: the user's entry is searched for.
    std::string search_base;
    std::string search_filter = "(uid={user})";
    std::string search_name;  // Who searches. Empty: nobody in particular.
    std::string search_password;
  };
  explicit Directory(Options options) : options_(std::move(options)) {}

  // 28P01 with the reason. 08006: no server answers. From then on only one caller at a time tries
  // again and the others fail at once, so that a silent directory does not tie up the threads.
  Status CheckPassword(std::string_view user, std::string_view password);

 private:
  Status AskServer(const sys::LdapUrl& url, std::string_view user, std::string_view password) const;

  const Options options_;
  std::atomic<size_t> first_url_index_{0};  // The server that has answered last.
  std::atomic<bool> is_away_{false};
  std::atomic<bool> is_retrying_{false};
};

}  // namespace helios::protocol

#include "protocol/pinecone/hosts.h"

#include <algorithm>
#include <charconv>

namespace helios::protocol::pinecone {
namespace {

constexpr std::string_view kIndexDomainStart = "indexes.";

// Node's client, for one, refuses a URL with user information.
bool KeepsUserInformation(std::string_view agent) {
  constexpr std::string_view kPython = "python-client-";
  if (!agent.starts_with(kPython)) return false;
  int major_version = 0;
  std::from_chars(agent.data() + kPython.size(), agent.data() + agent.size(), major_version);
  return major_version >= 9;
}

}  // namespace

std::string HostOfIndex(const http::Request& request, std::string_view index) {
  const std::string origin = request.Origin();
  const size_t host_at = origin.find("://") + 3;
  const std::string_view scheme = std::string_view(origin).substr(0, host_at);
  const std::string_view host = std::string_view(origin).substr(host_at);
  if (host.starts_with(kIndexDomainStart)) return fmt::format("{}{}.{}", scheme, index, host);
  if (KeepsUserInformation(request.Header("user-agent"))) {
    return fmt::format("{0}{1}@{2}{3}{1}", scheme, index, host, kIndexPathStart);
  }
  return fmt::format("{}{}{}", origin, kIndexPathStart, index);
}

Result<Destination> DestinationOf(const http::Request& request) {
  std::string_view path = request.path;
  if (path.starts_with(kIndexPathStart)) {
    path.remove_prefix(kIndexPathStart.size());
    const size_t end = std::min(path.find('/'), path.size());
    return Destination{std::string(path.substr(0, end)), path.substr(end)};
  }
  const std::string_view host = request.Header("host");
  const size_t end = host.find_first_of("@.");
  if (end != std::string_view::npos &&
      (host[end] == '@' || host.substr(end + 1).starts_with(kIndexDomainStart))) {
    return Destination{std::string(host.substr(0, end)), path};
  }
  if (const std::string_view name = request.Header("service-name"); !name.empty()) {
    return Destination{std::string(name), path};
  }
  return Error(ErrorCode::kInvalidParameterValue)
      .Message("the request names no index")
      .Hint(
          "Use the host that describe_index gives, or send the index's name as \"service-name\".");
}

}  // namespace helios::protocol::pinecone

#include "protocol/http/router.h"

#include <algorithm>

namespace helios::protocol::http {
namespace {

int HexDigit(char c) {
  if (c >= '0' && c <= '9') return c - '0';
  if (c >= 'a' && c <= 'f') return c - 'a' + 10;
  if (c >= 'A' && c <= 'F') return c - 'A' + 10;
  return -1;
}

}  // namespace

Response PlainAnswer(int status) {
  return {.status = status, .body = std::string(ReasonPhrase(status)) + "\n"};
}

std::string_view Request::Header(std::string_view lower_case_name) const {
  for (const auto& [name, value] : headers) {
    if (name == lower_case_name) return value;
  }
  return {};
}

std::vector<std::string> Request::Parameters(std::string_view name) const {
  const auto decode = [](std::string_view text, std::string* out) {
    std::string spaced(text);
    std::ranges::replace(spaced, '+', ' ');
    return PercentDecode(spaced, out);
  };
  std::vector<std::string> values;
  for (std::string_view rest = query; !rest.empty();) {
    const std::string_view pair = rest.substr(0, rest.find('&'));
    rest.remove_prefix(std::min(rest.size(), pair.size() + 1));
    const size_t equals = std::min(pair.find('='), pair.size());
    std::string key;
    std::string value;
    if (decode(pair.substr(0, equals), &key) && key == name &&
        decode(pair.substr(std::min(pair.size(), equals + 1)), &value)) {
      values.push_back(std::move(value));
    }
  }
  return values;
}

std::optional<std::string> Request::Parameter(std::string_view name) const {
  std::vector<std::string> values = Parameters(name);
  if (values.empty()) return std::nullopt;
  return std::move(values.front());
}

std::string Request::Origin() const {
  const bool is_secure = !encryption.version.empty() || Header("x-forwarded-proto") == "https";
  const std::string_view host = Header("host");
  return (is_secure ? "https://" : "http://") +
         (host.empty() ? server.ToString() : std::string(host));
}

void SetTarget(std::string_view target, Request* request) {
  const size_t question = target.find('?');
  if (question != std::string_view::npos) request->query = target.substr(question + 1);
  if (!PercentDecode(target.substr(0, question), &request->path)) request->path.clear();
}

void Router::Add(std::string method, std::string path, Route route) {
  Methods& methods = routes_[std::move(path)];
  if (method == "GET") methods["HEAD"] = route;
  methods[std::move(method)] = std::move(route);
}

const Router::Methods* Router::FindPath(std::string_view path) const {
  auto found = routes_.find(path);
  // The longest prefix: cut the path back, one slash after the other.
  while (!path.empty() && found == routes_.end()) {
    const size_t slash = path.substr(0, path.size() - 1).rfind('/');
    if (slash == std::string_view::npos) break;
    path = path.substr(0, slash + 1);
    // "/" itself is the front page, not a place for everything else.
    if (path.size() > 1) found = routes_.find(path);
  }
  return found == routes_.end() ? nullptr : &found->second;
}

const Route* Router::Find(const Request& request) const {
  const Methods* methods = FindPath(request.path);
  if (methods == nullptr) return nullptr;
  const auto found = methods->find(request.method);
  return found == methods->end() ? nullptr : &found->second;
}

Response Router::Handle(const Request& request) const {
  if (const Route* route = Find(request)) return route->handler(request);
  const Methods* methods = FindPath(request.path);
  if (methods == nullptr) return PlainAnswer(404);
  Response response = PlainAnswer(405);
  std::string allowed;
  for (const auto& [method, unused] : *methods) {
    if (!allowed.empty()) allowed += ", ";
    allowed += method;
  }
  response.headers.emplace_back("Allow", std::move(allowed));
  return response;
}

bool PercentDecode(std::string_view text, std::string* out) {
  for (size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '%') {
      out->push_back(text[i]);
      continue;
    }
    if (i + 2 >= text.size()) return false;
    const int high = HexDigit(text[i + 1]);
    const int low = HexDigit(text[i + 2]);
    if (high < 0 || low < 0 || (high == 0 && low == 0)) return false;
    out->push_back(static_cast<char>(high << 4 | low));
    i += 2;
  }
  return true;
}

std::string_view ReasonPhrase(int status) {
  switch (status) {
    case 200:
      return "OK";
    case 201:
      return "Created";
    case 202:
      return "Accepted";
    case 204:
      return "No Content";
    case 302:
      return "Found";
    case 400:
      return "Bad Request";
    case 401:
      return "Unauthorized";
    case 403:
      return "Forbidden";
    case 404:
      return "Not Found";
    case 405:
      return "Method Not Allowed";
    case 408:
      return "Request Timeout";
    case 409:
      return "Conflict";
    case 410:
      return "Gone";
    case 412:
      return "Precondition Failed";
    case 413:
      return "Payload Too Large";
    case 415:
      return "Unsupported Media Type";
    case 422:
      return "Unprocessable Content";
    case 429:
      return "Too Many Requests";
    case 431:
      return "Request Header Fields Too Large";
    case 500:
      return "Internal Server Error";
    case 501:
      return "Not Implemented";
    case 503:
      return "Service Unavailable";
    default:
      return "Unknown";
  }
}

}  // namespace helios::protocol::http

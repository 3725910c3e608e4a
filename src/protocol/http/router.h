#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/sys/encryption.h"
#include "common/sys/net.h"

namespace helios::protocol::http {

using Headers = std::vector<std::pair<std::string, std::string>>;

struct Request {
  std::string method;  // Upper case.
  std::string path;    // Percent-decoded, without the query.
  std::string query;   // What follows '?', as it came.
  Headers headers;     // Names in lower case. HTTP/2's :authority is "host".
  std::string body;    // Unpacked, if it came with Content-Encoding: gzip.
  sys::PeerAddress client, server;
  sys::Encryption encryption;

  // Empty when absent.
  std::string_view Header(std::string_view lower_case_name) const;
  // The decoded values that the query has for this name, in order.
  std::vector<std::string> Parameters(std::string_view name) const;
  // The first of them.
  std::optional<std::string> Parameter(std::string_view name) const;
  // This server as the client has named it, for links in answers: "https://db:8080". Behind a
  // proxy, X-Forwarded-Proto gives the scheme.
  std::string Origin() const;
};

struct Response {
  int status = 200;
  std::string content_type = "text/plain; charset=utf-8";
  std::string body;
  Headers headers;
  Headers trailers;  // Behind the body, in HTTP/2 only.
};

using Handler = std::function<Response(const Request&)>;

struct Route {
  Handler handler;
  // It serves clients of the database, not operators. Such requests may take long, so only
  // ServerOptions::client_requests_max of them run at a time. They are refused to web pages, and
  // without TLS where that is required.
  bool is_for_clients = false;
  // The bound for the body of a request whose head has come, packed and unpacked. A route gives a
  // large one only to a head that proves its right. Null: ServerOptions::body_bytes_max.
  std::function<size_t(const Request& head)> body_bytes_max = nullptr;
  // A route for clients that web pages may ask too. Its handler must refuse foreign pages itself.
  bool serves_pages = false;
};

// Which handler answers which path. Exact paths, and prefixes that end in '/'; the longest match
// wins.
//
// Thread safety: the const calls from any thread, once everything is added. Handlers are called
// from many threads at once and may block.
class Router {
 public:
  // GET serves HEAD too.
  void Add(std::string method, std::string path, Route route);
  void Add(std::string method, std::string path, Handler handler) {
    Add(std::move(method), std::move(path), Route{.handler = std::move(handler)});
  }
  // Null: nothing fits.
  const Route* Find(const Request& request) const;
  // 404 and 405 (with Allow) where nothing fits.
  Response Handle(const Request& request) const;

 private:
  using Methods = std::map<std::string, Route>;
  const Methods* FindPath(std::string_view path) const;

  std::map<std::string, Methods, std::less<>> routes_;
};

// "%41b" to "Ab"; false when malformed or when a zero byte comes of it.
bool PercentDecode(std::string_view text, std::string* out);
// Sets path and query from "/a%20b?c=d". A path that cannot be decoded matches no route.
void SetTarget(std::string_view target, Request* request);
std::string_view ReasonPhrase(int status);
// With the phrase for its body.
Response PlainAnswer(int status);

}  // namespace helios::protocol::http

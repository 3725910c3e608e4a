#pragma once

#include <functional>
#include <memory>
#include <string_view>

#include "protocol/http/router.h"

namespace helios::protocol::http {

// What a dialogue needs of its connection.
class DialogueHost {
 public:
  virtual ~DialogueHost() = default;
  virtual size_t header_bytes_max() const = 0;
  virtual size_t BodyBytesMax(const Request& head) const = 0;
  // `send` gets the response, and whether the connection may take further requests.
  using Send = std::function<void(Response response, bool goes_on)>;
  virtual void Answer(Request request, const Send& send) = 0;
  // False: the client is gone.
  virtual bool Write(std::string_view bytes) = 0;
};

// One version of HTTP on one connection: takes bytes, and answers the requests in them in order.
//
// Thread safety: none. Lifetime: the host outlives it.
class Dialogue {
 public:
  virtual ~Dialogue() = default;
  // False: the connection is over.
  virtual bool Feed(std::string_view bytes) = 0;
  // Whether the connection has to keep its thread and wait for the rest of a request.
  virtual bool has_partial() const = 0;
  // Tells the client that the server ends the connection.
  virtual void End() = 0;
};

std::unique_ptr<Dialogue> NewHttp1Dialogue(DialogueHost& host);
// With prior knowledge, or after ALPN: the client begins with the preface.
std::unique_ptr<Dialogue> NewHttp2Dialogue(DialogueHost& host);

}  // namespace helios::protocol::http

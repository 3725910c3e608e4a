// How a request names its index, while all indexes share one port.
//
// REST clients keep a path in the host that they are told: "http://db:8080/pinecone/movies". gRPC
// clients drop it. Python's keeps user information since version 9, so it is told
// "http://movies@db:8080/pinecone/movies". Older ones send the header "service-name". Where a
// server is reached as "indexes.<domain>", hosts are "movies.indexes.<domain>", which all clients
// keep.
//
// Thread safety: all calls, from any thread.
#pragma once

#include <string>
#include <string_view>

#include "common/base/status.h"
#include "protocol/http/router.h"

namespace helios::protocol::pinecone {

inline constexpr std::string_view kIndexPathStart = "/pinecone/";

// The host of an index, for the client of this request.
std::string HostOfIndex(const http::Request& request, std::string_view index);

struct Destination {
  std::string index;
  std::string_view path;  // The rest of the request's.
};
// 22023 when the request names no index.
Result<Destination> DestinationOf(const http::Request& request);

}  // namespace helios::protocol::pinecone

// From a request's method and path to its call, and from the call's result to the answer's body.
// Errors and thread safety are those of calls.h; 0A000 for calls that HeliosDB lacks.
#pragma once

#include <string>
#include <string_view>

#include "protocol/http/router.h"
#include "protocol/pinecone/calls.h"

namespace helios::protocol::pinecone {

// Paths that begin with /indexes.
Result<http::Response> CallControl(Database& database, const http::Request& request);
// `path` is the request's without the index.
Result<std::string> CallRest(const Target& target, const http::Request& request,
                             std::string_view path);
// `path` is "/VectorService/" and the method.
Result<std::string> CallGrpc(const Target& target, const http::Request& request,
                             std::string_view path);

http::Response JsonResponse(int status, std::string body);

}  // namespace helios::protocol::pinecone

// Errors as Pinecone's clients tell them apart. Thread safety: all calls, from any thread.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "common/base/status.h"

namespace helios::protocol::pinecone {

// A request that is wrong in itself: 22023.
template <typename... Args>
Status Invalid(fmt::format_string<Args...> format, Args&&... args) {
  return Error(ErrorCode::kInvalidParameterValue).Message(format, std::forward<Args>(args)...);
}
// 0A000, "HeliosDB does not support <what>".
Status Unsupported(std::string_view what);

struct ErrorClass {
  int http_status;
  int grpc_code;
  std::string_view name;  // Of the gRPC code, as the control plane writes it.
};
// Clients repeat a request whose class is UNAVAILABLE or RESOURCE_EXHAUSTED. Requires: an error.
ErrorClass ClassOf(const Status& error);

// Message, detail and hint as sentences, in valid UTF-8. Requires: an error.
std::string SentencesOf(const Status& error);
// The body of an answer to a call about indexes, and to one about their records.
std::string ControlErrorJson(const Status& error);
std::string DataErrorJson(const Status& error);

}  // namespace helios::protocol::pinecone

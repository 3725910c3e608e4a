// The two ways in which Databricks' clients ask. The caller has proved who it is.
#pragma once

#include "protocol/databricks/internal/thrift_rows.h"
#include "protocol/databricks/internal/warehouse.h"

namespace helios::protocol::databricks {

// TCLIService, as a message in the body.
http::Response AnswerThrift(const Caller& caller, RecentPages& pages);

// The Statement Execution API, below kRestPath.
inline constexpr std::string_view kRestPath = "/api/2.0/sql/";
http::Response AnswerRest(const Caller& caller);
// A chunk of a result, below kLinkPath. Its link is its own proof.
inline constexpr std::string_view kLinkPath = "/api/2.0/sql/chunks/";
http::Response AnswerLink(gateway::Gateway& gateway, const http::Request& request);
// An error that is not a statement's. Drivers over Thrift show the text from a header.
http::Response RestError(int status, std::string_view code, std::string_view message);

}  // namespace helios::protocol::databricks

#include "protocol/snowflake/internal/replies.h"

#include "dialect/snowflake/statements/json.h"

namespace helios::protocol::snowflake {
namespace {

http::Response Envelope(bool is_success, std::string_view data, std::string_view code,
                        std::string_view message) {
  return {.content_type = "application/json",
          .body = JsonBuilder()
                      .Raw("data", data)
                      .TextOrNull("code", code)
                      .TextOrNull("message", message)
                      .Bool("success", is_success)
                      .Finish()};
}

}  // namespace

http::Response Success(std::string_view data, std::string_view code) {
  return Envelope(true, data, code, code.empty() ? "" : "Query execution in progress.");
}

http::Response Failure(const ShownError& error, std::string_view query_id) {
  const std::string data = JsonBuilder()
                               .Bool("internalError", false)
                               .Text("errorCode", error.code)
                               .TextOrNull("sqlState", error.sqlstate)
                               .TextOrNull("queryId", query_id)
                               .Finish();
  return Envelope(false, data, error.code, error.message);
}

}  // namespace helios::protocol::snowflake

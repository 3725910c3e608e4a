#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/gateway/query_run.h"

namespace helios::protocol::snowflake {

// The values of the session parameters in parameters.def. Names that come from clients match in any
// case; the others are in upper case, and in that file.
//
// Thread safety: as a value type.
class SessionParameters {
 public:
  // 22023 for an unknown name or a wrong value, 0A000 for a value that HeliosDB cannot follow. No
  // value: the default.
  Status Set(std::string_view name, std::optional<std::string> value);
  // From the checked object of a login or of a query. Drivers put their own options there, so
  // unknown names are passed over.
  enum class Origin : uint8_t { kLogin, kQuery };
  Status SetAll(std::string_view json, Origin origin);

  bool IsSet(std::string_view name) const { return values_.contains(name); }
  std::string_view Text(std::string_view name) const;
  int64_t Number(std::string_view name) const;
  bool Bool(std::string_view name) const { return Text(name) == "true"; }
  // None: the client has not said.
  std::optional<bool> WantsArrow() const;

  // [{name, value}] of those that drivers act on.
  std::string ToJson() const;
  // Key, value, default, level, description and type of each.
  std::vector<gateway::QueryRun::TextRow> Show() const;

 private:
  std::map<std::string, std::string, std::less<>> values_;
};

}  // namespace helios::protocol::snowflake

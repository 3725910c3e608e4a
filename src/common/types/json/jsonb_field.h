#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "common/types/json/json.h"

namespace helios {

// JsonField for the canonical text of jsonb, where no key repeats and blanks have their places.
std::optional<std::string_view> JsonbField(std::string_view jsonb, std::string_view key);
// Replaces `*out` by the members of an object. Other values have none.
void ListJsonbMembers(std::string_view jsonb, std::vector<JsonMember>* out);

}  // namespace helios

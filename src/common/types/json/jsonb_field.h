#pragma once

#include <optional>
#include <string_view>

namespace helios {

// JsonField for the canonical text of jsonb, where no key repeats and blanks have their places.
std::optional<std::string_view> JsonbField(std::string_view jsonb, std::string_view key);

}  // namespace helios

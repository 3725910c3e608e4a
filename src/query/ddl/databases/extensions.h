#pragma once

#include <span>
#include <string_view>

namespace helios::compute {

// The extensions that CREATE EXTENSION knows, by name.
struct AvailableExtension {
  std::string_view name;
  std::string_view version;
  std::string_view comment;
  std::string_view schema;  // Where it must lie; empty: anywhere.
};
std::span<const AvailableExtension> AvailableExtensions();
// Null: there is none of this name.
const AvailableExtension* FindAvailableExtension(std::string_view name);

}  // namespace helios::compute

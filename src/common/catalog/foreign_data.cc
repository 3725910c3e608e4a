#include "common/catalog/foreign_data.h"

#include <fmt/core.h>

#include <algorithm>
#include <charconv>

#include "common/base/ascii.h"

namespace helios::catalog {

namespace {

constexpr WrapperFunction kWrapperFunctions[] = {
    {2316, "postgresql_fdw_validator", "", WrapperCode::kConnection, false},
    {9690, "postgres_fdw_handler", "postgres_fdw", WrapperCode::kPostgres, true},
    {9691, "postgres_fdw_validator", "postgres_fdw", WrapperCode::kPostgres, false},
    {9692, "file_fdw_handler", "file_fdw", WrapperCode::kFile, true},
    {9693, "file_fdw_validator", "file_fdw", WrapperCode::kFile, false},
    {9696, "s3_validator", "s3", WrapperCode::kS3, false},
};

}  // namespace

std::pair<std::string_view, std::string_view> SplitOption(std::string_view option) {
  const size_t end = option.find('=');
  if (end == std::string_view::npos) return {option, ""};
  return {option.substr(0, end), option.substr(end + 1)};
}

std::optional<std::string_view> FindOption(const ForeignOptions& options, std::string_view name) {
  for (const std::string& option : options) {
    const auto [own_name, value] = SplitOption(option);
    if (own_name == name) return value;
  }
  return std::nullopt;
}

std::optional<std::string_view> FindOption(const Snapshot& snapshot, const Table& table,
                                           std::string_view name) {
  const std::optional<std::string_view> own = FindOption(table.foreign_options, name);
  const ForeignServer* const server = FindServer(snapshot, table.foreign_server);
  return own.has_value() || server == nullptr ? own : FindOption(server->options, name);
}

std::optional<bool> ReadFlag(std::string_view value) {
  const std::string word = AsciiLower(value);
  if (word == "true" || word == "on") return true;
  if (word == "false" || word == "off") return false;
  return std::nullopt;
}

bool IsOn(std::optional<std::string_view> value, bool otherwise) {
  return ReadFlag(value.value_or("")).value_or(otherwise);
}

uint32_t CountOf(std::optional<std::string_view> value, uint32_t otherwise) {
  uint32_t count = 0;
  if (value.has_value()) std::from_chars(value->data(), value->data() + value->size(), count);
  return count == 0 ? otherwise : count;
}

const WrapperFunction* FindWrapperFunction(std::string_view name) {
  const auto* const found = std::ranges::find(kWrapperFunctions, name, &WrapperFunction::name);
  return found == std::end(kWrapperFunctions) ? nullptr : found;
}

const WrapperFunction* FindWrapperFunction(WrapperCode code, bool is_handler) {
  for (const WrapperFunction& function : kWrapperFunctions) {
    if (function.code == code && function.is_handler == is_handler) return &function;
  }
  return nullptr;
}

std::string UserMappingName(Oid server, Oid role) { return fmt::format("{}/{}", server, role); }

const Wrapper* FindWrapper(const Snapshot& snapshot, Oid oid) {
  return dynamic_cast<const Wrapper*>(snapshot.Find(oid));
}

const ForeignServer* FindServer(const Snapshot& snapshot, Oid oid) {
  return dynamic_cast<const ForeignServer*>(snapshot.Find(oid));
}

const UserMapping* FindUserMapping(const Snapshot& snapshot, Oid server, Oid role) {
  return static_cast<const UserMapping*>(
      snapshot.FindNamed(ObjectKind::kUserMapping, kInvalidOid, UserMappingName(server, role)));
}

WrapperCode HandlerOf(const Snapshot& snapshot, Oid server) {
  const ForeignServer* const found = FindServer(snapshot, server);
  const Wrapper* const wrapper = found == nullptr ? nullptr : FindWrapper(snapshot, found->wrapper);
  return wrapper == nullptr ? WrapperCode::kNone : wrapper->handler;
}

std::vector<Oid> UsedByForeignObject(const Object& object) {
  switch (object.kind()) {
    case ObjectKind::kWrapper:
      return {kPgForeignDataWrapper};
    case ObjectKind::kServer:
      return {kPgForeignServer, static_cast<const ForeignServer&>(object).wrapper};
    case ObjectKind::kUserMapping:
      return {kPgUserMapping, static_cast<const UserMapping&>(object).server};
    default:
      return {};
  }
}

}  // namespace helios::catalog

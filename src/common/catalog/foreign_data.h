// Where the rows of foreign tables lie: wrappers, servers, and who one is at a server.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/catalog/objects.h"
#include "common/catalog/snapshot.h"

namespace helios::catalog {

// "name=value", in the order in which they were given. No name holds '='.
using ForeignOptions = std::vector<std::string>;

std::pair<std::string_view, std::string_view> SplitOption(std::string_view option);
std::optional<std::string_view> FindOption(const ForeignOptions& options, std::string_view name);
// "true", "on", "false" and "off" in any case; nothing for other texts.
std::optional<bool> ReadFlag(std::string_view value);
// The value of an option that is a flag or a positive count, or `otherwise` if it has none.
bool IsOn(std::optional<std::string_view> value, bool otherwise);
uint32_t CountOf(std::optional<std::string_view> value, uint32_t otherwise);

// The code behind a wrapper. Records keep these numbers.
enum class WrapperCode : uint8_t {
  kNone,
  kPostgres,
  kFile,
  kConnection,  // Only validates: PostgreSQL's own postgresql_fdw_validator.
  kS3,          // Only validates: its servers name buckets for files.
};

// A function that HANDLER or VALIDATOR may name.
struct WrapperFunction {
  Oid oid;
  std::string_view name;
  std::string_view extension;  // Empty: it is always there.
  WrapperCode code;
  bool is_handler;
};
// Null when there is none.
const WrapperFunction* FindWrapperFunction(std::string_view name);
const WrapperFunction* FindWrapperFunction(WrapperCode code, bool is_handler);

struct Wrapper : Object {
  ObjectKind kind() const override { return ObjectKind::kWrapper; }

  WrapperCode handler = WrapperCode::kNone;    // None: its tables cannot be read.
  WrapperCode validator = WrapperCode::kNone;  // None: any option goes.
  Oid extension = kInvalidOid;                 // That has made it, and takes it along.
  ForeignOptions options;
};

struct ForeignServer : Object {
  ObjectKind kind() const override { return ObjectKind::kServer; }

  Oid wrapper = kInvalidOid;
  std::string type, version;  // Shown only.
  ForeignOptions options;
};

// `owner` is the role that is mapped; kInvalidOid: PUBLIC. `name` is UserMappingName's.
struct UserMapping : Object {
  ObjectKind kind() const override { return ObjectKind::kUserMapping; }

  Oid server = kInvalidOid;
  ForeignOptions options;
};

// The OIDs of the catalogs themselves; Snapshot::UsersOf finds all objects of a kind by them.
inline constexpr Oid kPgForeignDataWrapper = 2328;
inline constexpr Oid kPgForeignServer = 1417;
inline constexpr Oid kPgUserMapping = 1418;

std::string UserMappingName(Oid server, Oid role);

// Null when absent.
const Wrapper* FindWrapper(const Snapshot& snapshot, Oid oid);
const ForeignServer* FindServer(const Snapshot& snapshot, Oid oid);
// The one of exactly this role; kInvalidOid: that of PUBLIC.
const UserMapping* FindUserMapping(const Snapshot& snapshot, Oid server, Oid role);

// What reads the tables of the server.
WrapperCode HandlerOf(const Snapshot& snapshot, Oid server);

// An option of a foreign table, or else of its server.
std::optional<std::string_view> FindOption(const Snapshot& snapshot, const Table& table,
                                           std::string_view name);

// What Snapshot::UsersOf finds a wrapper, a server or a user mapping by; nothing for other objects.
std::vector<Oid> UsedByForeignObject(const Object& object);

}  // namespace helios::catalog

#include "common/catalog/built_in_grants.h"

#include <algorithm>
#include <string_view>

#include "common/catalog/databases.h"

namespace helios::catalog {

const Database* GrantsRecord(const Snapshot& snapshot, BuiltIn kind) {
  const bool is_common = kind == BuiltIn::kTablespace || kind == BuiltIn::kSetting;
  return is_common ? CommonRecord(snapshot) : snapshot.FindDatabase(snapshot.database());
}

const Acl* FindGrants(const Snapshot& snapshot, BuiltIn kind, Oid oid) {
  const Database* database = GrantsRecord(snapshot, kind);
  if (database == nullptr) return nullptr;
  for (const DefaultPrivileges& entry : database->default_privileges) {
    if (entry.object_type == static_cast<char>(kind) && entry.role == oid) return &entry.acl;
  }
  return nullptr;
}

bool IsOfBuiltIn(const DefaultPrivileges& entry) {
  return std::string_view("FLBP").find(entry.object_type) != std::string_view::npos;
}

bool IsOfAllDatabases(const DefaultPrivileges& entry) {
  return entry.object_type == static_cast<char>(BuiltIn::kTablespace) ||
         entry.object_type == static_cast<char>(BuiltIn::kSetting);
}

std::span<const Oid> ClosedFunctions() {
  // They control the server, or show and write its files. As in PostgreSQL's pg_proc.
  static constexpr Oid kClosed[] = {
      764,  765,  767,  2172, 2274, 2282, 2307, 2621, 2622, 2623, 2624, 2625, 2739, 2848, 3071,
      3072, 3098, 3293, 3295, 3297, 3307, 3329, 3353, 3354, 3400, 3401, 3436, 3775, 3776, 3777,
      3800, 3801, 3826, 3827, 3828, 4543, 5029, 5030, 5031, 5052, 6003, 6004, 6005, 6006, 6007,
      6008, 6009, 6010, 6011, 6012, 6013, 6014, 6170, 6230, 6232, 6250, 6270, 6271, 6272};
  static_assert(std::ranges::is_sorted(kClosed));
  return kClosed;
}

bool IsClosedFunction(Oid function) {
  return std::ranges::binary_search(ClosedFunctions(), function);
}

bool IsClosed(const SystemTable& table) {
  static constexpr std::string_view kClosed[] = {"helios_sequence_state",
                                                 "helios_subscriptions",
                                                 "pg_authid",
                                                 "pg_config",
                                                 "pg_file_settings",
                                                 "pg_hba_file_rules",
                                                 "pg_ident_file_mappings",
                                                 "pg_largeobject",
                                                 "pg_replication_origin_status",
                                                 "pg_shadow",
                                                 "pg_statistic",
                                                 "pg_statistic_ext_data",
                                                 "pg_user_mapping"};
  return std::find(std::begin(kClosed), std::end(kClosed), table.name) != std::end(kClosed);
}

}  // namespace helios::catalog

#include "dialect/pg/system_views/system_catalog.h"

#include <algorithm>
#include <map>

#include "common/catalog/collation.h"
#include "dialect/pg/system_views/access.h"
#include "dialect/pg/system_views/compute_nodes.h"
#include "dialect/pg/system_views/extended_statistics.h"
#include "dialect/pg/system_views/foreign_data.h"
#include "dialect/pg/system_views/large_objects.h"
#include "dialect/pg/system_views/progress.h"
#include "dialect/pg/system_views/publications.h"
#include "dialect/pg/system_views/ranges.h"
#include "dialect/pg/system_views/replication_slots.h"
#include "dialect/pg/system_views/statement_views.h"
#include "dialect/pg/system_views/subscriptions.h"
#include "dialect/pg/system_views/text_search.h"
#include "query/engine/routines/routine_runner.h"
#include "query/engine/routines/transition_tables.h"
#include "query/engine/session_impl.h"
#include "query/session/access/privileges.h"
#include "query/session/settings/postgresql_version.h"
#include "query/sql/plan/transition_scan_node.h"

namespace helios::compute {

namespace {

const std::map<std::string_view, SystemTableGenerator>& Generators() {
  static const std::map<std::string_view, SystemTableGenerator> generators = {
      {"pg_class", FillPgClass},
      {"pg_attribute", FillPgAttribute},
      {"pg_attrdef", FillPgAttrdef},
      {"pg_index", FillPgIndex},
      {"pg_constraint", FillPgConstraint},
      {"pg_trigger", FillPgTrigger},
      {"pg_event_trigger", FillPgEventTrigger},
      {"pg_publication", FillPgPublication},
      {"pg_publication_namespace", FillPgPublicationNamespace},
      {"pg_publication_rel", FillPgPublicationRel},
      {"pg_publication_tables", FillPgPublicationTables},
      {"pg_foreign_data_wrapper", FillPgForeignDataWrapper},
      {"pg_foreign_server", FillPgForeignServer},
      {"pg_foreign_table", FillPgForeignTable},
      {"pg_user_mapping", FillPgUserMapping},
      {"pg_user_mappings", FillPgUserMappings},
      {"pg_replication_origin", FillPgReplicationOrigin},
      {"pg_replication_origin_status", FillPgReplicationOriginStatus},
      {"pg_stat_subscription", FillPgStatSubscription},
      {"pg_stat_subscription_stats", FillPgStatSubscriptionStats},
      {"pg_subscription", FillPgSubscription},
      {"pg_subscription_rel", FillPgSubscriptionRel},
      {"helios_subscriptions", FillHeliosSubscriptions},
      {"pg_sequence", FillPgSequence},
      {"helios_sequence_state", FillSequenceState},
      {"helios_segments", FillSegments},
      {"helios_table_storage", FillTableStorage},
      {"helios_archive", FillFromServerForMonitors},
      {"pg_stat_archiver", FillFromServer},
      {"helios_shards", FillShards},
      {"helios_in_doubt_transactions", FillInDoubtTransactions},
      {"helios_encryption", FillFromServerForMonitors},
      {"helios_vector_indexes", FillFromServer},
      {"helios_tokens", FillTokens},
      {"helios_role_limits", FillRoleLimits},
      {"helios_progress", FillProgress},
      {"pg_depend", FillPgDepend},
      {"pg_description", FillPgDescription},
      {"pg_rewrite", FillPgRewrite},
      {"pg_type", FillPgType},
      {"pg_enum", FillPgEnum},
      {"pg_range", FillPgRange},
      {"pg_ts_config", FillPgTsConfig},
      {"pg_ts_config_map", FillPgTsConfigMap},
      {"pg_ts_dict", FillPgTsDict},
      {"pg_ts_parser", FillPgTsParser},
      {"pg_ts_template", FillPgTsTemplate},
      {"pg_collation", FillPgCollation},
      {"pg_am", FillPgAm},
      {"pg_opclass", FillPgOpclass},
      {"pg_proc", FillPgProc},
      {"pg_operator", FillPgOperator},
      {"pg_cast", FillPgCast},
      {"pg_aggregate", FillPgAggregate},
      {"pg_language", FillPgLanguage},
      {"pg_namespace", FillPgNamespace},
      {"pg_seclabel", FillPgSeclabel},
      {"pg_seclabels", FillPgSeclabels},
      {"pg_init_privs", FillPgInitPrivs},
      {"pg_database", FillPgDatabase},
      {"pg_authid", FillPgAuthid},
      {"pg_roles", FillPgRoles},
      {"pg_user", FillPgUser},
      {"pg_auth_members", FillPgAuthMembers},
      {"pg_db_role_setting", FillPgDbRoleSetting},
      {"pg_default_acl", FillPgDefaultAcl},
      {"pg_parameter_acl", FillPgParameterAcl},
      {"pg_policy", FillPgPolicy},
      {"pg_tablespace", FillPgTablespace},
      {"pg_extension", FillPgExtension},
      {"pg_available_extensions", FillAvailableExtensions},
      {"pg_available_extension_versions", FillAvailableExtensionVersions},
      {"pg_shdescription", FillPgShdescription},
      {"pg_settings", FillPgSettings},
      {"pg_largeobject_metadata", FillPgLargeobjectMetadata},
      {"pg_locks", FillPgLocks},
      {"pg_stat_activity", FillPgStatActivity},
      {"pg_stat_statements", FillPgStatStatements},
      {"pg_stat_statements_info", FillPgStatStatementsInfo},
      {"helios_sql_servers", FillComputeNodes},
      {"helios_slow_statements", FillSlowStatements},
      {"helios_alerts", FillFromServerForMonitors},
      {"helios_machines", FillFromServerForMonitors},
      {"helios_copies", FillFromServerForMonitors},
      {"pg_stat_bgwriter", FillPgStatBgwriter},
      {"pg_stat_checkpointer", FillPgStatBgwriter},
      {"pg_stat_ssl", FillPgStatSsl},
      {"pg_stat_progress_create_index", FillPgStatProgressCreateIndex},
      {"pg_replication_slots", FillPgReplicationSlots},
      {"pg_stat_replication", FillPgStatReplication},
      {"pg_prepared_statements", FillPgPreparedStatements},
      {"pg_prepared_xacts", FillPgPreparedXacts},
      {"pg_cursors", FillPgCursors},
      {"pg_partitioned_table", FillPgPartitionedTable},
      {"pg_inherits", FillPgInherits},
      {"pg_timezone_names", FillPgTimezoneNames},
      {"pg_timezone_abbrevs", FillPgTimezoneAbbrevs},
      {"pg_stats", FillPgStats},
      {"pg_statistic", FillPgStatistic},
      {"pg_statistic_ext", FillPgStatisticExt},
      {"pg_statistic_ext_data", FillPgStatisticExtData},
      {"pg_stats_ext", FillPgStatsExt},
      {"pg_stats_ext_exprs", FillPgStatsExtExprs},
      {"pg_stat_user_tables", FillPgStatUserTables},
      {"pg_stat_all_tables", FillPgStatUserTables},
      {"pg_stat_user_indexes", FillPgStatUserIndexes},
      {"pg_stat_all_indexes", FillPgStatUserIndexes},
      {"pg_statio_user_tables", FillPgStatioTables},
      {"pg_statio_all_tables", FillPgStatioTables},
      {"pg_statio_user_indexes", FillPgStatioIndexes},
      {"pg_statio_all_indexes", FillPgStatioIndexes},
      {"pg_statio_user_sequences", FillPgStatioSequences},
      {"pg_statio_all_sequences", FillPgStatioSequences},
      {"pg_stat_database", FillPgStatDatabase},
  };
  return generators;
}

// Tables and views of what there is none of here, or what is not counted.
constexpr std::string_view kEmptyTables[] = {"pg_amop",
                                             "pg_amproc",
                                             "pg_config",
                                             "pg_conversion",
                                             "pg_file_settings",
                                             "pg_hba_file_rules",
                                             "pg_ident_file_mappings",
                                             "pg_opfamily",

                                             "pg_shdepend",
                                             "pg_shseclabel",
                                             "pg_stat_database_conflicts",
                                             "pg_stat_gssapi",
                                             "pg_stat_io",
                                             "pg_stat_progress_analyze",
                                             "pg_stat_progress_basebackup",
                                             "pg_stat_progress_cluster",
                                             "pg_stat_progress_copy",
                                             "pg_stat_progress_vacuum",
                                             "pg_stat_recovery_prefetch",
                                             "pg_stat_replication_slots",
                                             "pg_stat_slru",
                                             "pg_stat_sys_indexes",
                                             "pg_stat_sys_tables",
                                             "pg_stat_user_functions",
                                             "pg_stat_wal",
                                             "pg_stat_wal_receiver",
                                             "pg_stat_xact_all_tables",
                                             "pg_stat_xact_sys_tables",
                                             "pg_stat_xact_user_functions",
                                             "pg_stat_xact_user_tables",
                                             "pg_statio_sys_indexes",
                                             "pg_statio_sys_sequences",
                                             "pg_statio_sys_tables",
                                             "pg_transform"};

// Its rows are not collected, but read as they are asked for.
constexpr std::string_view kStreamedTable = "pg_largeobject";

bool IsEmptyTable(std::string_view name) {
  return std::ranges::find(kEmptyTables, name) != std::end(kEmptyTables);
}

class GeneratedStream : public exec::SystemTableStream {
 public:
  explicit GeneratedStream(std::vector<Chunk> chunks) : chunks_(std::move(chunks)) {}
  Status Next(Chunk* out) override {
    if (next_ == chunks_.size()) {
      out->SetRowCount(0);
      return Status::Ok();
    }
    *out = std::move(chunks_[next_++]);
    return Status::Ok();
  }

 private:
  std::vector<Chunk> chunks_;
  size_t next_ = 0;
};

class SessionSystemTables : public exec::SystemTableSource {
 public:
  explicit SessionSystemTables(SessionImpl& session) : session_(session) {}

  Result<std::unique_ptr<exec::SystemTableStream>> Open(
      const catalog::SystemTable& table, std::span<const uint32_t> columns,
      std::span<const std::pair<uint32_t, Value>> equal) override {
    if (sql::plan::IsTransitionTable(table)) {
      return OpenTransitionTable(session_.routines().transitions(), table.name, columns);
    }
    SystemRowBuilder rows(table, columns, equal);
    rows.is_version_18 = IsVersion18(session_.state().settings());
    if (table.name == kStreamedTable && !rows.WantsNothing()) {
      return OpenPgLargeobject(session_.catalog(), columns, rows);
    }
    const auto found = Generators().find(table.name);
    if (!HasRowsOf(table.name)) {
      return Error(ErrorCode::kInternal).Message("nothing makes the rows of \"{}\"", table.name);
    }
    if (found != Generators().end() && !rows.WantsNothing()) HELIOS_TRY(Fill(found->second, rows));
    return std::unique_ptr<exec::SystemTableStream>(std::make_unique<GeneratedStream>(rows.Take()));
  }

 private:
  Status Fill(const SystemTableGenerator& generator, SystemRowBuilder& rows) {
    if (const auto* of_catalog = std::get_if<0>(&generator)) {
      return (*of_catalog)(session_.catalog(), rows);
    }
    return std::get<1>(generator)(session_, rows);
  }

  SessionImpl& session_;
};

}  // namespace

bool HasRowsOf(std::string_view name) {
  return Generators().contains(name) || IsEmptyTable(name) || name == kStreamedTable;
}

std::unique_ptr<exec::SystemTableSource> MakeSystemTableSource(SessionImpl& session) {
  return std::make_unique<SessionSystemTables>(session);
}

const std::vector<catalog::Constraint>* ConstraintsOf(const catalog::Object& object) {
  switch (object.kind()) {
    case catalog::ObjectKind::kTable:
      return &static_cast<const catalog::Table&>(object).constraints;
    case catalog::ObjectKind::kType:
      return &static_cast<const catalog::UserType&>(object).checks;
    default:
      return nullptr;
  }
}

Oid CollationOf(const catalog::Snapshot& snapshot, Oid type) {
  return catalog::CollationOf(snapshot, type);
}

std::vector<std::string> AclItems(const catalog::Snapshot& snapshot, const catalog::Acl& acl) {
  std::vector<std::string> items;
  const auto name = [&snapshot](Oid role) {
    const catalog::Role* found = snapshot.FindRole(role);
    return found == nullptr ? std::to_string(role) : found->name;
  };
  for (const catalog::AclEntry& entry : acl) {
    items.push_back((entry.grantee == kInvalidOid ? "" : name(entry.grantee)) + "=" +
                    PrivilegeLetters(entry.privileges, entry.grantable) + "/" +
                    name(entry.grantor));
  }
  return items;
}

}  // namespace helios::compute

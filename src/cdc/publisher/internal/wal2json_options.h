#pragma once

#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "cdc/publisher/plugin_option.h"
#include "query/session/changes/change.h"

namespace helios::publisher {

struct Wal2JsonOptions {
  // "schema.table". No value: `*`, which is any.
  struct TablePattern {
    std::optional<std::string> schema;
    std::optional<std::string> table;
  };

  bool Wants(const compute::ChangedTable& table) const;
  bool WantsPrefix(const std::string& prefix) const;

  int format_version = 1;
  bool has_transactions = true;
  bool has_xids = false;
  bool has_times = false;
  bool has_lsns = false;
  bool has_schemas = true;
  bool has_types = true;
  bool has_typmods = true;
  bool has_type_oids = false;
  bool has_positions = false;
  bool has_optionals = false;
  bool has_keys = false;
  bool quotes_numbers = false;
  bool is_pretty = false;
  bool writes_in_chunks = false;
  std::set<std::string> actions = {"insert", "update", "delete", "truncate"};
  std::vector<TablePattern> added_tables = {TablePattern()};
  std::vector<TablePattern> filtered_tables;
  std::set<std::string> added_prefixes;  // Empty: all.
  std::set<std::string> filtered_prefixes;
};

// Errors as of MakeOutputPlugin, and 42602 for a malformed list.
Result<Wal2JsonOptions> ReadWal2JsonOptions(std::span<const PluginOption> options);

}  // namespace helios::publisher

// Facts of the catalog, each under its heading.
#include "tools/shell/internal/relation_footers.h"

#include <fmt/format.h>

namespace helios::shell {
namespace {

std::string Text(const std::optional<std::string>& cell) { return cell.value_or(""); }

// Names behind a heading, one below the other.
void AddList(std::string_view heading, const std::vector<std::string>& names,
             std::vector<std::string>* footers) {
  for (size_t i = 0; i < names.size(); ++i) {
    std::string line = i == 0 ? std::string(heading) : std::string(heading.size(), ' ');
    line += " " + names[i] + (i + 1 < names.size() ? "," : "");
    footers->push_back(std::move(line));
  }
}

class FooterWriter {
 public:
  FooterWriter(Session& session, const Relation& relation, bool verbose,
               std::vector<std::string>* footers)
      : session_(session), relation_(relation), verbose_(verbose), footers_(*footers) {}

  bool Run() {
    const bool has_storage = !relation_.IsView() && relation_.kind != 'c';
    if (relation_.kind == 'p' && !AddPartitionKey()) return false;
    if (relation_.kind == 'm' && !AddIndexes()) return false;
    if (has_storage && !(AddIndexes() && AddConstraints() && AddReferences() && AddPolicies() &&
                         AddStatistics())) {
      return false;
    }
    if (relation_.IsView() && verbose_ && !AddDefinition()) return false;
    if (relation_.kind != 'c' && !(AddTriggers() && AddInheritance())) return false;
    return AddOptions();
  }

 private:
  // A heading and its lines, if there are any.
  void AddSection(std::string_view heading, const std::vector<std::string>& lines) {
    if (lines.empty()) return;
    footers_.emplace_back(heading);
    for (const std::string& line : lines) footers_.push_back("    " + line);
  }

  bool AddPartitionKey() {
    const auto key = session_.Query(
        fmt::format("SELECT pg_catalog.pg_get_partkeydef({}::pg_catalog.oid)", relation_.oid));
    if (!key) return false;
    if (!key->rows.empty()) {
      footers_.push_back(fmt::format("Partition key: {}", Text(key->rows[0][0])));
    }
    return true;
  }

  bool AddDefinition() {
    const auto definition = session_.Query(
        fmt::format("SELECT pg_catalog.pg_get_viewdef({}::pg_catalog.oid, true)", relation_.oid));
    if (!definition) return false;
    footers_.emplace_back("View definition:");
    if (!definition->rows.empty()) footers_.push_back(Text(definition->rows[0][0]));
    return true;
  }

  bool AddIndexes() {
    const auto indexes = session_.Query(fmt::format(
        "SELECT c2.relname, i.indisprimary, i.indisunique, i.indisvalid, "
        "pg_catalog.pg_get_indexdef(i.indexrelid, 0, true), con.contype, "
        "pg_catalog.pg_get_constraintdef(con.oid, true), "
        "con.condeferrable, con.condeferred, i.indisclustered FROM pg_catalog.pg_index i JOIN "
        "pg_catalog.pg_class c2 "
        "ON "
        "c2.oid = i.indexrelid LEFT JOIN pg_catalog.pg_constraint con ON con.conindid = "
        "i.indexrelid AND "
        "con.conrelid = i.indrelid AND con.contype IN ('p','u','x') WHERE i.indrelid = {} ORDER BY "
        "i.indisprimary DESC, c2.relname",
        relation_.oid));
    if (!indexes) return false;
    std::vector<std::string> lines;
    for (const auto& row : indexes->rows) {
      std::string line = fmt::format("\"{}\"", Text(row[0]));
      if (Text(row[5]) == "x") {
        line += " " + Text(row[6]);
      } else {
        if (Text(row[1]) == "t") {
          line += " PRIMARY KEY,";
        } else if (Text(row[2]) == "t") {
          line += Text(row[5]) == "u" ? " UNIQUE CONSTRAINT," : " UNIQUE,";
        }
        const std::string definition = Text(row[4]);
        const size_t place = definition.find(" USING ");
        line += " " + (place == std::string::npos ? definition : definition.substr(place + 7));
        if (Text(row[7]) == "t") line += " DEFERRABLE";
        if (Text(row[8]) == "t") line += " INITIALLY DEFERRED";
      }
      if (Text(row[9]) == "t") line += " CLUSTER";
      if (Text(row[3]) == "f") line += " INVALID";
      lines.push_back(line);
    }
    AddSection("Indexes:", lines);
    return true;
  }

  bool AddConstraints() {
    const auto constraints = session_.Query(fmt::format(
        "SELECT r.conname, pg_catalog.pg_get_constraintdef(r.oid, true), r.contype FROM "
        "pg_catalog.pg_constraint r WHERE r.conrelid = {} AND r.contype IN ('c','f') ORDER BY "
        "r.conname",
        relation_.oid));
    if (!constraints) return false;
    std::vector<std::string> checks;
    std::vector<std::string> foreign_keys;
    for (const auto& row : constraints->rows) {
      const std::string line = fmt::format("\"{}\" {}", Text(row[0]), Text(row[1]));
      (Text(row[2]) == "c" ? checks : foreign_keys).push_back(line);
    }
    AddSection("Check constraints:", checks);
    AddSection("Foreign-key constraints:", foreign_keys);
    return true;
  }

  bool AddReferences() {
    const auto references = session_.Query(fmt::format(
        "SELECT c.relname, r.conname, pg_catalog.pg_get_constraintdef(r.oid, true) FROM "
        "pg_catalog.pg_constraint r JOIN pg_catalog.pg_class c ON c.oid = r.conrelid WHERE "
        "r.confrelid = "
        "{} AND r.contype = 'f' ORDER BY r.conname",
        relation_.oid));
    if (!references) return false;
    std::vector<std::string> lines;
    for (const auto& row : references->rows) {
      lines.push_back(fmt::format("TABLE \"{}\" CONSTRAINT \"{}\" {}", Text(row[0]), Text(row[1]),
                                  Text(row[2])));
    }
    AddSection("Referenced by:", lines);
    return true;
  }

  bool AddPolicies() {
    const auto security = session_.Query(fmt::format(
        "SELECT relrowsecurity, relforcerowsecurity FROM pg_catalog.pg_class WHERE oid = {}",
        relation_.oid));
    if (!security) return false;
    if (security->rows.empty()) return true;
    const auto policies = session_.Query(fmt::format(
        "SELECT p.polname, p.polpermissive, p.polcmd, "
        "pg_catalog.pg_get_expr(p.polqual, p.polrelid), "
        "pg_catalog.pg_get_expr(p.polwithcheck, p.polrelid), "
        "(SELECT string_agg(r.rolname::text, ',' ORDER BY r.rolname) FROM pg_catalog.pg_roles r "
        "WHERE r.oid = ANY (p.polroles)) FROM pg_catalog.pg_policy p "
        "WHERE p.polrelid = {} ORDER BY p.polname",
        relation_.oid));
    if (!policies) return false;
    const bool is_enabled = Text(security->rows[0][0]) == "t";
    if (!is_enabled && policies->rows.empty()) return true;
    std::vector<std::string> lines;
    for (const auto& row : policies->rows) {
      std::string line = fmt::format("POLICY \"{}\"", Text(row[0]));
      if (Text(row[1]) == "f") line += " AS RESTRICTIVE";
      const std::string command = Text(row[2]);
      if (command == "r") line += " FOR SELECT";
      if (command == "a") line += " FOR INSERT";
      if (command == "w") line += " FOR UPDATE";
      if (command == "d") line += " FOR DELETE";
      lines.push_back(line);
      if (row[5]) lines.push_back(fmt::format("  TO {}", *row[5]));
      if (row[3]) lines.push_back(fmt::format("  USING ({})", *row[3]));
      if (row[4]) lines.push_back(fmt::format("  WITH CHECK ({})", *row[4]));
    }
    const bool is_forced = Text(security->rows[0][1]) == "t";
    const std::string_view state = !is_enabled ? " (row security disabled)"
                                   : is_forced ? " (forced row security enabled)"
                                               : "";
    AddSection(fmt::format("Policies{}:", state), lines);
    if (lines.empty()) {
      footers_.push_back(
          fmt::format("Policies{}: (none)", is_forced ? state : " (row security enabled)"));
    }
    return true;
  }

  bool AddStatistics() {
    const auto statistics = session_.Query(fmt::format(
        "SELECT n.nspname, s.stxname, pg_catalog.pg_get_statisticsobjdef_columns(s.oid), "
        "s.stxrelid::pg_catalog.regclass, 'd' = ANY (s.stxkind), 'f' = ANY (s.stxkind), "
        "'m' = ANY (s.stxkind) FROM pg_catalog.pg_statistic_ext s JOIN pg_catalog.pg_namespace n "
        "ON n.oid = s.stxnamespace WHERE s.stxrelid = {} ORDER BY n.nspname, s.stxname",
        relation_.oid));
    if (!statistics) return false;
    std::vector<std::string> lines;
    for (const auto& row : statistics->rows) {
      std::string kinds;
      size_t kind_count = 0;
      constexpr std::string_view kKinds[] = {"ndistinct", "dependencies", "mcv"};
      for (size_t kind = 0; kind < std::size(kKinds); ++kind) {
        if (Text(row[4 + kind]) != "t") continue;
        kinds += (kinds.empty() ? "" : ", ") + std::string(kKinds[kind]);
        ++kind_count;
      }
      const bool has_some = kind_count > 0 && kind_count < std::size(kKinds);
      lines.push_back(fmt::format("\"{}.{}\"{} ON {} FROM {}", Text(row[0]), Text(row[1]),
                                  has_some ? " (" + kinds + ")" : "", Text(row[2]), Text(row[3])));
    }
    AddSection("Statistics objects:", lines);
    return true;
  }

  // Triggers are listed by when they fire.
  static size_t PlaceOf(const std::string& enabled) {
    return enabled == "D" ? 1 : enabled == "A" ? 2 : enabled == "R" ? 3 : 0;
  }

  // Partitions have copies of their parents' triggers, which name the table they come from.
  bool AddTriggers() {
    const auto triggers = session_.Query(
        fmt::format("SELECT pg_catalog.pg_get_triggerdef(t.oid, true), t.tgenabled, "
                    "(SELECT p.tgrelid::pg_catalog.regclass FROM pg_catalog.pg_trigger p "
                    "WHERE p.oid = t.tgparentid) "
                    "FROM pg_catalog.pg_trigger t WHERE t.tgrelid = {} AND NOT t.tgisinternal "
                    "ORDER BY t.tgname",
                    relation_.oid));
    if (!triggers) return false;
    std::vector<std::string> lines[4];
    for (const auto& row : triggers->rows) {
      const std::string definition = Text(row[0]);
      const size_t name = definition.find(" TRIGGER ");
      std::string line = name == std::string::npos
                             ? definition
                             : definition.substr(name + sizeof(" TRIGGER ") - 1);
      if (row[2]) line += fmt::format(", ON TABLE {}", *row[2]);
      lines[PlaceOf(Text(row[1]))].push_back(std::move(line));
    }
    AddSection("Triggers:", lines[0]);
    AddSection("Disabled user triggers:", lines[1]);
    AddSection("Triggers firing always:", lines[2]);
    AddSection("Triggers firing on replica only:", lines[3]);
    return true;
  }

  bool AddInheritance() {
    const auto parents = session_.Query(fmt::format(
        "SELECT i.inhparent::pg_catalog.regclass FROM pg_catalog.pg_inherits i JOIN "
        "pg_catalog.pg_class c ON c.oid = i.inhparent WHERE i.inhrelid = {} AND c.relkind = 'r' "
        "ORDER BY i.inhseqno",
        relation_.oid));
    if (!parents) return false;
    std::vector<std::string> names;
    for (const auto& row : parents->rows) names.push_back(Text(row[0]));
    AddList("Inherits:", names, &footers_);
    return AddChildFooters(session_, relation_, verbose_, &footers_);
  }

  bool AddOptions() {
    const auto found = session_.Query(fmt::format(
        "SELECT CASE WHEN c.reloftype <> 0 THEN pg_catalog.format_type(c.reloftype, NULL) END, "
        "c.relreplident, (SELECT a.amname FROM pg_catalog.pg_am a WHERE a.oid = c.relam), "
        "pg_catalog.array_to_string(c.reloptions, ', ') FROM pg_catalog.pg_class c "
        "WHERE c.oid = {}",
        relation_.oid));
    if (!found) return false;
    if (found->rows.empty()) return true;
    const auto& row = found->rows[0];
    if (row[0]) footers_.push_back(fmt::format("Typed table of type: {}", *row[0]));
    if (!verbose_) return true;
    const bool is_table = relation_.kind == 'r' || relation_.kind == 'm';
    if (is_table && row[1] == "f") footers_.emplace_back("Replica Identity: FULL");
    if (is_table && row[1] == "n") footers_.emplace_back("Replica Identity: NOTHING");
    if (is_table && row[2]) footers_.push_back(fmt::format("Access method: {}", *row[2]));
    if (!Text(row[3]).empty()) footers_.push_back(fmt::format("Options: {}", *row[3]));
    return true;
  }

  Session& session_;
  const Relation& relation_;
  const bool verbose_;
  std::vector<std::string>& footers_;
};

}  // namespace

bool AddParentFooters(Session& session, const Relation& relation, bool verbose,
                      std::vector<std::string>* footers) {
  if (!relation.is_partition) return true;
  const auto parent = session.Query(fmt::format(
      "SELECT i.inhparent::pg_catalog.regclass, pg_catalog.pg_get_expr(c.relpartbound, c.oid), {} "
      "FROM pg_catalog.pg_class c JOIN pg_catalog.pg_inherits i ON i.inhrelid = c.oid "
      "WHERE c.oid = {}",
      verbose ? "pg_catalog.pg_get_partition_constraintdef(c.oid)" : "NULL", relation.oid));
  if (!parent) return false;
  if (parent->rows.empty()) return true;
  const auto& row = parent->rows[0];
  footers->push_back(fmt::format("Partition of: {} {}", Text(row[0]), Text(row[1])));
  if (!verbose) return true;
  footers->push_back(Text(row[2]).empty() ? "No partition constraint"
                                          : fmt::format("Partition constraint: {}", *row[2]));
  return true;
}

bool AddChildFooters(Session& session, const Relation& relation, bool verbose,
                     std::vector<std::string>* footers) {
  const auto children = session.Query(fmt::format(
      "SELECT c.oid::pg_catalog.regclass, pg_catalog.pg_get_expr(c.relpartbound, c.oid), c.relkind "
      "FROM pg_catalog.pg_class c JOIN pg_catalog.pg_inherits i ON i.inhrelid = c.oid "
      "WHERE i.inhparent = {} ORDER BY pg_catalog.pg_get_expr(c.relpartbound, c.oid) = 'DEFAULT', "
      "c.oid::pg_catalog.regclass::pg_catalog.text",
      relation.oid));
  if (!children) return false;
  const bool are_partitions = relation.IsPartitioned();
  const std::string_view what = are_partitions ? "partitions" : "child tables";
  const size_t count = children->rows.size();
  if (count == 0) {
    if (are_partitions) footers->push_back("Number of partitions: 0");
    return true;
  }
  if (!verbose) {
    footers->push_back(fmt::format("Number of {}: {} (Use \\d+ to list them.)", what, count));
    return true;
  }
  std::vector<std::string> names;
  for (const auto& row : children->rows) {
    std::string& name = names.emplace_back(Text(row[0]));
    if (row[1]) name += " " + *row[1];
    if (row[2] == "p" || row[2] == "I") name += ", PARTITIONED";
  }
  AddList(are_partitions ? "Partitions:" : "Child tables:", names, footers);
  return true;
}

bool AddRelationFooters(Session& session, const Relation& relation, bool verbose,
                        std::vector<std::string>* footers) {
  return AddParentFooters(session, relation, verbose, footers) &&
         FooterWriter(session, relation, verbose, footers).Run();
}

}  // namespace helios::shell

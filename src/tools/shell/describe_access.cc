// \du, \dp, \ddp and \drds.
#include <fmt/format.h>

#include "tools/shell/internal/describe.h"
#include "tools/shell/internal/describe_lists.h"

namespace helios::shell {
namespace {

// The attributes of a role in words; the columns are those of the query in ListRoles.
std::string RoleAttributes(const std::vector<std::optional<std::string>>& row) {
  std::string attributes;
  const auto note = [&](size_t column, std::string_view when, std::string_view text) {
    if (row[column].value_or("") != when) return;
    if (!attributes.empty()) attributes += ", ";
    attributes += text;
  };
  note(1, "t", "Superuser");
  note(2, "f", "No inheritance");
  note(3, "t", "Create role");
  note(4, "t", "Create DB");
  note(5, "f", "Cannot login");
  note(7, "t", "Replication");
  note(8, "t", "Bypass RLS");
  const auto add_line = [&](const std::string& line) {
    if (!attributes.empty()) attributes += '\n';
    attributes += line;
  };
  const std::string limit = row[6].value_or("-1");
  if (limit == "0") {
    add_line("No connections");
  } else if (!limit.starts_with('-')) {
    add_line(fmt::format("{} connection{}", limit, limit == "1" ? "" : "s"));
  }
  if (row[9]) add_line(fmt::format("Password valid until {}", *row[9]));
  return attributes;
}

// What each column grants, as lines of one cell.
constexpr std::string_view kColumnPrivileges =
    "(SELECT string_agg(a.attname || E':\\n  ' || pg_catalog.array_to_string(a.attacl, E'\\n  '), "
    "E'\\n' ORDER BY a.attnum) FROM pg_catalog.pg_attribute a WHERE a.attrelid = c.oid AND NOT "
    "a.attisdropped AND a.attacl IS NOT NULL)";

// (u) is what rows must fulfil to be seen, (c) what new ones must.
constexpr std::string_view kPolicies =
    "(SELECT string_agg(p.polname || CASE WHEN p.polpermissive THEN '' ELSE ' (RESTRICTIVE)' END "
    "|| "
    "CASE p.polcmd WHEN '*' THEN ':' ELSE ' (' || p.polcmd::pg_catalog.text || '):' END || "
    "coalesce(E'\\n  (u): ' || pg_catalog.pg_get_expr(p.polqual, p.polrelid), '') || "
    "coalesce(E'\\n  (c): ' || pg_catalog.pg_get_expr(p.polwithcheck, p.polrelid), '') || "
    "coalesce(E'\\n  to: ' || (SELECT string_agg(r.rolname, ', ' ORDER BY r.rolname) "
    "FROM pg_catalog.pg_roles r WHERE r.oid = ANY (p.polroles)), ''), E'\\n' ORDER BY p.oid) "
    "FROM pg_catalog.pg_policy p WHERE p.polrelid = c.oid)";

}  // namespace

bool ListRoles(Session& session, const std::string& pattern, bool with_system, bool verbose) {
  std::string condition = PatternCondition(session, pattern, {"", "r.rolname", ""}, with_system);
  if (pattern.empty() && !with_system) condition = "r.rolname NOT LIKE 'pg\\_%'";
  const std::optional<Table> table = session.Query(
      "SELECT r.rolname, r.rolsuper, r.rolinherit, r.rolcreaterole, r.rolcreatedb, r.rolcanlogin, "
      "r.rolconnlimit, r.rolreplication, r.rolbypassrls, r.rolvaliduntil, "
      "ARRAY(SELECT b.rolname FROM pg_catalog.pg_auth_members m JOIN pg_catalog.pg_roles b "
      "ON b.oid = m.roleid WHERE m.member = r.oid ORDER BY b.rolname), "
      "pg_catalog.shobj_description(r.oid, 'pg_authid') "
      "FROM pg_catalog.pg_roles r WHERE " +
      condition + " ORDER BY 1");
  if (!table) return false;
  constexpr size_t kMemberships = 10;
  constexpr size_t kDescription = 11;
  Table roles;
  roles.title = "List of roles";
  roles.headers = {"Role name", "Attributes", "Member of"};
  if (verbose) roles.headers.emplace_back("Description");
  roles.right_aligned.assign(roles.headers.size(), false);
  roles.count_rows = false;
  for (const auto& row : table->rows) {
    auto& cells = roles.rows.emplace_back();
    cells = {row[0], RoleAttributes(row), row[kMemberships]};
    if (verbose) cells.push_back(row[kDescription]);
  }
  session.PrintListing(roles);
  return true;
}

bool ListPrivileges(Session& session, const std::string& pattern, bool with_system) {
  const NamePattern columns = {"n.nspname", "c.relname", "pg_catalog.pg_table_is_visible(c.oid)"};
  return PrintListing(
      session,
      fmt::format(
          "SELECT n.nspname AS \"Schema\", c.relname AS \"Name\", CASE c.relkind WHEN 'v' THEN "
          "'view' WHEN 'm' THEN 'materialized view' WHEN 'S' THEN 'sequence' WHEN 'f' THEN "
          "'foreign table' WHEN 'p' THEN 'partitioned table' ELSE 'table' END AS \"Type\", "
          "pg_catalog.array_to_string(c.relacl, E'\\n') AS \"Access privileges\", "
          "{} AS \"Column privileges\", {} AS \"Policies\" FROM pg_catalog.pg_class c "
          "LEFT JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace WHERE "
          "c.relkind IN ('r', 'v', 'm', 'S', 'f', 'p') AND {} ORDER BY 1, 2",
          kColumnPrivileges, kPolicies, PatternCondition(session, pattern, columns, with_system)),
      "Access privileges");
}

bool ListDefaultPrivileges(Session& session, const std::string& pattern) {
  // The pattern may mean the schema or the owner.
  const std::string owner = "pg_catalog.pg_get_userbyid(d.defaclrole)";
  const std::string condition =
      fmt::format("({} OR {})", PatternCondition(session, pattern, {"", "n.nspname", ""}, true),
                  PatternCondition(session, pattern, {"", owner, ""}, true));
  return PrintListing(
      session,
      fmt::format("SELECT {} AS \"Owner\", n.nspname AS \"Schema\", CASE d.defaclobjtype WHEN 'r' "
                  "THEN 'table' WHEN 'S' THEN 'sequence' WHEN 'f' THEN 'function' WHEN 'T' THEN "
                  "'type' WHEN 'n' THEN 'schema' END AS \"Type\", "
                  "pg_catalog.array_to_string(d.defaclacl, E'\\n') AS \"Access privileges\" "
                  "FROM pg_catalog.pg_default_acl d LEFT JOIN pg_catalog.pg_namespace n "
                  "ON n.oid = d.defaclnamespace WHERE {} ORDER BY 1, 2, 3",
                  owner, condition),
      "Default access privileges");
}

bool ListRoleSettings(Session& session, const std::string& role, const std::string& database) {
  std::optional<Table> table = session.Query(fmt::format(
      "SELECT r.rolname AS \"Role\", d.datname AS \"Database\", "
      "pg_catalog.array_to_string(s.setconfig, E'\\n') AS \"Settings\" "
      "FROM pg_catalog.pg_db_role_setting s "
      "LEFT JOIN pg_catalog.pg_database d ON d.oid = s.setdatabase "
      "LEFT JOIN pg_catalog.pg_roles r ON r.oid = s.setrole WHERE {} AND {} ORDER BY 1, 2",
      PatternCondition(session, role, {"", "r.rolname", ""}, true),
      PatternCondition(session, database, {"", "d.datname", ""}, true)));
  if (!table) return false;
  if (table->rows.empty() && !session.IsQuiet()) {
    std::string whose;
    if (!role.empty()) whose = fmt::format(" for role \"{}\"", role);
    if (!database.empty()) whose += fmt::format(" and database \"{}\"", database);
    session.PrintError(fmt::format("Did not find any settings{}.", whose));
    return true;
  }
  table->title = "List of settings";
  session.PrintListing(*table);
  return true;
}

}  // namespace helios::shell

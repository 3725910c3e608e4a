#include "tools/importer/internal/roles.h"

#include <fmt/format.h>

#include <set>
#include <string_view>

#include "cdc/pgclient/quote.h"
#include "tools/importer/internal/listings.h"

namespace helios::importer {
namespace {

using pgclient::QuoteName;
using pgclient::QuoteText;
using RoleNames = std::set<std::string, std::less<>>;

constexpr const char* kRoleAttributes[] = {"SUPERUSER", "INHERIT",     "CREATEROLE", "CREATEDB",
                                           "LOGIN",     "REPLICATION", "BYPASSRLS"};
constexpr const char* kRolesQuery =
    "SELECT rolsuper, rolinherit, rolcreaterole, rolcreatedb, rolcanlogin, rolreplication, "
    "rolbypassrls, rolname, rolconnlimit, rolvaliduntil, rolpassword FROM {} "
    "WHERE rolname !~ '^pg_' ORDER BY rolname";
constexpr size_t kRoleNameColumn = 7;
constexpr size_t kRolePasswordColumn = 10;

Result<RoleNames> ReadRoleNames(Site& site) {
  HELIOS_TRY(const std::vector<std::string> names, site.Column("SELECT rolname FROM pg_roles"));
  return RoleNames(names.begin(), names.end());
}

bool HasScramPassword(const pgclient::Rows& roles, size_t row) {
  return roles.Text(row, kRolePasswordColumn).starts_with("SCRAM-SHA-256$");
}

std::string CreateRoleStatement(const pgclient::Rows& roles, size_t row) {
  std::string sql = "CREATE ROLE " + QuoteName(roles.Text(row, kRoleNameColumn));
  for (size_t i = 0; i < std::size(kRoleAttributes); ++i) {
    sql += fmt::format(" {}{}", roles.Text(row, i) == "t" ? "" : "NO", kRoleAttributes[i]);
  }
  sql += fmt::format(" CONNECTION LIMIT {}", NumberOf(roles.Text(row, 8)));
  if (!roles.IsNull(row, 9)) sql += " VALID UNTIL " + QuoteText(roles.Text(row, 9));
  if (HasScramPassword(roles, row)) {
    sql += " PASSWORD " + QuoteText(roles.Text(row, kRolePasswordColumn));
  }
  return sql + ";";
}

Result<std::string> MembershipStatements(Site& source, const RoleNames& made,
                                         const RoleNames& present, Console& console) {
  const char* const options = source.major_version() >= 16
                                  ? "format(', SET %s, INHERIT %s', bool_or(set_option)::text, "
                                    "bool_or(inherit_option)::text)"
                                  : "''";
  HELIOS_TRY(
      const pgclient::Rows rows,
      source.Query(fmt::format("SELECT pg_get_userbyid(roleid), pg_get_userbyid(member), "
                               "bool_or(admin_option), {} FROM pg_auth_members GROUP BY 1, 2",
                               options)));
  std::string sql;
  for (size_t i = 0; i < rows.row_count(); ++i) {
    const std::string_view role = rows.Text(i, 0);
    const std::string_view member = rows.Text(i, 1);
    if (!made.contains(member)) continue;
    if (made.contains(role) || present.contains(role)) {
      sql += fmt::format("GRANT {} TO {} WITH ADMIN {}{};", QuoteName(role), QuoteName(member),
                         rows.Text(i, 2) == "t", rows.Text(i, 3));
    } else {
      console.Say(fmt::format("Note: {} is a member of {}, which the target lacks.", member, role));
    }
  }
  return sql;
}

// `setting` is "name=value". One that the target does not take is left out, with a note.
Status CopySetting(Site& target, const std::string& holder, std::string_view setting,
                   Console& console) {
  const size_t equals = setting.find('=');
  if (equals == std::string_view::npos) return Status::Ok();
  const std::string_view name = setting.substr(0, equals);
  std::vector<std::string> values = {std::string(setting.substr(equals + 1))};
  if (name == "search_path") values = ReadNameList(values[0]);
  for (std::string& value : values) value = QuoteText(value);
  Status status =
      target.Run(fmt::format("ALTER {} SET {} = {}", holder, QuoteName(name), Joined(values)));
  if (status.ok() || status.Is(ErrorCode::kQueryCanceled) || target.connection().is_broken()) {
    return status;
  }
  console.Say(
      fmt::format("Note: {} lacks its setting {}; {}.", holder, name, status.info().message));
  return Status::Ok();
}

// Rows of a role's name, which is NULL for all roles, and a setting.
Result<pgclient::Rows> ReadSettings(Site& source, const std::string& database_oid) {
  return source.Query(
      "SELECT r.rolname, unnest(s.setconfig) FROM pg_db_role_setting s LEFT JOIN pg_roles r ON "
      "r.oid = s.setrole WHERE s.setdatabase = " +
      database_oid);
}

}  // namespace

Result<std::vector<std::string>> CopyRoles(Site& source, Site& target, Console& console) {
  HELIOS_TRY(const bool sees_passwords,
             source.Finds("SELECT WHERE has_table_privilege('pg_authid', 'SELECT')"));
  HELIOS_TRY(const pgclient::Rows roles,
             source.Query(fmt::format(fmt::runtime(kRolesQuery),
                                      sees_passwords ? "pg_authid" : "pg_roles")));
  HELIOS_TRY(const RoleNames present, ReadRoleNames(target));
  RoleNames made;
  std::vector<std::string> quoted;
  std::vector<std::string> without_password;
  std::string sql;
  for (size_t i = 0; i < roles.row_count(); ++i) {
    const std::string name(roles.Text(i, kRoleNameColumn));
    if (present.contains(name)) continue;
    made.insert(name);
    quoted.push_back(QuoteName(name));
    sql += CreateRoleStatement(roles, i);
    const bool can_log_in = roles.Text(i, 4) == "t";
    if (can_log_in && !roles.IsNull(i, kRolePasswordColumn) && !HasScramPassword(roles, i)) {
      without_password.push_back(name);
    }
  }
  if (made.empty()) return quoted;
  HELIOS_TRY(const std::string grants, MembershipStatements(source, made, present, console));
  HELIOS_TRY(target.Run(sql + grants));
  HELIOS_TRY(const pgclient::Rows settings, ReadSettings(source, "0"));
  for (size_t i = 0; i < settings.row_count(); ++i) {
    if (!made.contains(settings.Text(i, 0))) continue;
    HELIOS_TRY(CopySetting(target, "ROLE " + QuoteName(settings.Text(i, 0)), settings.Text(i, 1),
                           console));
  }
  if (!without_password.empty()) {
    console.Say(fmt::format("Note: {}. Give these roles a password at the target: {}.",
                            sees_passwords ? "passwords kept as md5 cannot move"
                                           : "only a superuser can read passwords",
                            Listed(without_password)));
  }
  return quoted;
}

Status CopyDatabaseProperties(Site& source, Site& target, bool has_owners, Console& console) {
  const std::string database = "DATABASE " + QuoteName(target.database());
  HELIOS_TRY(const pgclient::Rows settings,
             ReadSettings(source, fmt::format("(SELECT oid {})", kThisDatabase)));
  for (size_t i = 0; i < settings.row_count(); ++i) {
    if (settings.IsNull(i, 0)) {
      // The import decides when the target takes writes.
      if (settings.Text(i, 1).starts_with("default_transaction_read_only=")) continue;
      HELIOS_TRY(CopySetting(target, database, settings.Text(i, 1), console));
    } else if (has_owners) {
      const std::string role =
          fmt::format("ROLE {} IN {}", QuoteName(settings.Text(i, 0)), database);
      HELIOS_TRY(CopySetting(target, role, settings.Text(i, 1), console));
    }
  }
  if (!has_owners) return Status::Ok();
  HELIOS_TRY(const std::string owner,
             source.Value(fmt::format("SELECT pg_get_userbyid(datdba) {}", kThisDatabase)));
  HELIOS_TRY(const std::string grants,
             GrantStatements(source, fmt::format("(SELECT datacl {})", kThisDatabase), database));
  return target.Run(fmt::format("ALTER {} OWNER TO {}; {}", database, QuoteName(owner), grants));
}

Result<std::string> GrantStatements(Site& site, const std::string& acl, const std::string& object) {
  HELIOS_TRY(const pgclient::Rows rows,
             site.Query(fmt::format("SELECT a.privilege_type, r.rolname, a.is_grantable FROM "
                                    "aclexplode({}) a LEFT JOIN pg_roles r ON r.oid = a.grantee",
                                    acl)));
  std::string sql =
      rows.row_count() == 0 ? "" : fmt::format("REVOKE ALL ON {} FROM PUBLIC;", object);
  for (size_t i = 0; i < rows.row_count(); ++i) {
    sql += fmt::format("GRANT {} ON {} TO {}{};", rows.Text(i, 0), object,
                       rows.IsNull(i, 1) ? "PUBLIC" : QuoteName(rows.Text(i, 1)),
                       rows.Text(i, 2) == "t" ? " WITH GRANT OPTION" : "");
  }
  return sql;
}

}  // namespace helios::importer

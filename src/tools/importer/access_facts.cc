#include "tools/importer/internal/access_facts.h"

#include <fmt/format.h>

#include <set>

#include "common/base/hash.h"
#include "tools/importer/internal/console.h"
#include "tools/importer/internal/inventory.h"
#include "tools/importer/internal/journal.h"

namespace helios::importer {
namespace {

// The second column: whether the target must get such a fact when it is new.
constexpr const char* kRowFacts = R"(
WITH r AS (SELECT c.*, format('%I.%I', n.nspname, c.relname) AS title
           FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
           WHERE c.relkind IN ('r', 'p', 'v', 'm', 'S', 'f') AND {0})
SELECT format('%s as a part of %s', r.title, p.title), true
FROM pg_inherits JOIN r ON r.oid = inhrelid JOIN r p ON p.oid = inhparent
UNION ALL SELECT 'row security of ' || title, true FROM r WHERE relrowsecurity
UNION ALL SELECT 'forced row security of ' || title, true FROM r WHERE relforcerowsecurity
UNION ALL SELECT format('%s policy %I on %I.%I for %s to %s: %s %s', permissive, policyname,
  schemaname, tablename, cmd, roles, qual, with_check), true FROM pg_policies)";

constexpr const char* kRightFacts = R"(
UNION ALL SELECT format('role %I with %s', rolname, concat_ws(' ',
  CASE WHEN rolcanlogin THEN 'LOGIN' ELSE 'NOLOGIN' END, CASE WHEN rolsuper THEN 'SUPERUSER' END,
  CASE WHEN rolcreaterole THEN 'CREATEROLE' END, CASE WHEN rolcreatedb THEN 'CREATEDB' END,
  CASE WHEN rolreplication THEN 'REPLICATION' END, CASE WHEN rolbypassrls THEN 'BYPASSRLS' END,
  CASE WHEN rolinherit THEN 'INHERIT' END, 'VALID UNTIL ' || rolvaliduntil,
  'CONNECTION LIMIT ' || nullif(rolconnlimit, -1))), false FROM pg_roles
UNION ALL SELECT format('%I as a member of %I%s', pg_get_userbyid(member), pg_get_userbyid(roleid),
  CASE WHEN admin_option THEN ' with ADMIN' END), false FROM pg_auth_members
UNION ALL SELECT DISTINCT CASE WHEN a.grantee = o.owner
  THEN format('%I as the owner of %s', g.rolname, o.title)
  ELSE format('%s on %s for %s%s', a.privilege_type, o.title, coalesce(g.rolname, 'PUBLIC'),
              CASE WHEN a.is_grantable THEN ' with GRANT OPTION' END) END,
  a.grantee NOT IN (0, o.owner)
FROM (SELECT title, relowner, coalesce(relacl, acldefault('r', relowner)) FROM r
  UNION ALL SELECT format('%s.%I', title, attname), relowner, attacl
    FROM r JOIN pg_attribute ON attrelid = r.oid WHERE attacl IS NOT NULL AND NOT attisdropped
  UNION ALL SELECT format('schema %I', nspname), nspowner,
    coalesce(nspacl, acldefault('n', nspowner)) FROM pg_namespace n WHERE {0}
  UNION ALL SELECT p.oid::regprocedure::text, proowner, coalesce(proacl, acldefault('f', proowner))
    FROM pg_proc p JOIN pg_namespace n ON n.oid = pronamespace WHERE {0}
  UNION ALL SELECT 'the database', datdba, coalesce(datacl, acldefault('d', datdba))
    FROM pg_database WHERE datname = current_database()) AS o (title, owner, acl)
CROSS JOIN aclexplode(o.acl) a LEFT JOIN pg_roles g ON g.oid = a.grantee
WHERE a.privilege_type <> 'MAINTAIN')";

// The salt tells passwords apart, and nothing about them.
constexpr const char* kPasswordFacts = R"(
UNION ALL SELECT format('the password of %I (%s)', rolname,
  left(md5(split_part(rolpassword, '$', 2)), 8)), false
FROM pg_authid WHERE rolpassword LIKE 'SCRAM%')";

Result<pgclient::Rows> ReadFacts(Site& site, bool has_owners) {
  std::string query = kRowFacts;
  if (has_owners) query += kRightFacts;
  if (has_owners && site.is_superuser()) query += kPasswordFacts;
  return site.Query(fmt::format(fmt::runtime(query), kIsUserSchema));
}

std::string HashOfFact(std::string_view fact) { return fmt::format("{:x}", HashBytes(fact)); }

std::set<std::string> HashesOf(const pgclient::Rows& facts) {
  std::set<std::string> hashes;
  for (size_t i = 0; i < facts.row_count(); ++i) hashes.insert(HashOfFact(facts.Text(i, 0)));
  return hashes;
}

}  // namespace

Result<std::string> DigestFacts(Site& source, bool has_owners) {
  HELIOS_TRY(const pgclient::Rows facts, ReadFacts(source, has_owners));
  std::string digest = std::to_string(facts.row_count());  // So that it is never empty.
  for (const std::string& hash : HashesOf(facts)) digest += " " + hash;
  return digest;
}

Status CheckChangedFacts(Site& source, Site& target, bool has_owners, std::string_view digest) {
  if (digest.empty()) return Status::Ok();  // An earlier release has begun the import.
  const std::vector<std::string> words = WordsOf(digest);
  const std::set<std::string> before(words.begin() + 1, words.end());
  HELIOS_TRY(const pgclient::Rows facts, ReadFacts(source, has_owners));
  const std::set<std::string> now = HashesOf(facts);
  if (now == before) return Status::Ok();
  HELIOS_TRY(const pgclient::Rows copies, ReadFacts(target, has_owners));
  const std::set<std::string> copied = HashesOf(copies);
  std::string differences;
  for (size_t i = 0; i < copies.row_count(); ++i) {
    const std::string hash = HashOfFact(copies.Text(i, 0));
    if (before.contains(hash) && !now.contains(hash)) {
      differences += fmt::format("\n  The target still has {}.", copies.Text(i, 0));
    }
  }
  for (size_t i = 0; i < facts.row_count(); ++i) {
    const std::string hash = HashOfFact(facts.Text(i, 0));
    if (facts.Text(i, 1) == "t" && !before.contains(hash) && !copied.contains(hash)) {
      differences += fmt::format("\n  The target lacks {}.", facts.Text(i, 0));
    }
  }
  if (differences.empty()) return Status::Ok();
  return Obstacle()
      .Message("the source has changed since the import began:{}", differences)
      .Hint("Make these changes at the target too, after SET default_transaction_read_only = off.");
}

}  // namespace helios::importer

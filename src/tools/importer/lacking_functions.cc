#include "tools/importer/internal/lacking_functions.h"

#include <fmt/format.h>

#include <set>

#include "tools/importer/internal/inventory.h"

namespace helios::importer {

Status CheckCalledFunctions(Site& source, Site& trial, Findings& findings) {
  // Of PostgreSQL's own only the name counts: the target may have one function for several of
  // those.
  HELIOS_TRY(const pgclient::Rows calls, source.Query(fmt::format(R"sql(
SELECT CASE WHEN f.oid < 16384 THEN f.proname::text ELSE f.oid::regprocedure::text END,
  string_agg(DISTINCT p.oid::regproc::text, ', ')
FROM pg_proc p JOIN pg_namespace n ON n.oid = p.pronamespace JOIN pg_language l ON l.oid = p.prolang
  CROSS JOIN regexp_matches(lower(p.prosrc), '(\w+)\(', 'g') AS called
  JOIN pg_proc f ON f.proname = called[1]
WHERE {} AND l.lanname IN ('sql', 'plpgsql')
  AND f.proname NOT IN (SELECT word FROM pg_get_keywords())
  AND p.oid NOT IN (SELECT objid FROM pg_depend WHERE deptype = 'e')
GROUP BY 1 ORDER BY 1)sql",
                                                                  kIsUserSchema)));
  if (calls.row_count() == 0) return Status::Ok();
  HELIOS_TRY(
      const std::vector<std::string> names,
      trial.Column("SELECT unnest(ARRAY[proname::text, oid::regprocedure::text]) FROM pg_proc"));
  const std::set<std::string, std::less<>> present(names.begin(), names.end());
  for (size_t i = 0; i < calls.row_count(); ++i) {
    if (present.contains(calls.Text(i, 0))) continue;
    findings.Note(
        fmt::format("the target lacks the function {}. Try these, which seem to call it: {}.",
                    calls.Text(i, 0), calls.Text(i, 1)));
  }
  return Status::Ok();
}

Status CheckSearchPaths(Site& source, Findings& findings) {
  HELIOS_TRY(const std::vector<std::string> names, source.Column(R"sql(
SELECT DISTINCT p.oid::regprocedure::text
FROM pg_proc p JOIN pg_depend d ON d.refclassid = 'pg_proc'::regclass AND d.refobjid = p.oid
  CROSS JOIN regexp_matches(lower(p.prosrc), '([\w."]+)\(', 'g') AS called
WHERE d.classid IN ('pg_constraint'::regclass, 'pg_class'::regclass)
  AND coalesce(p.proconfig::text, '') !~ 'search_path='
  AND (SELECT min(oid::bigint) FROM pg_proc WHERE proname = called[1]) >= 16384)sql"));
  if (!names.empty()) {
    findings.Problem(
        fmt::format("These functions of checks or indexes call others without a schema: {}.",
                    Listed(names)),
        "Run ALTER FUNCTION ... SET search_path FROM CURRENT for each.");
  }
  return Status::Ok();
}

}  // namespace helios::importer

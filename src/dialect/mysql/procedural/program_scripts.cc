// The scripts of scripts.h for stored programs.
#include <fmt/format.h>

#include "dialect/mysql/errors/errors.h"
#include "dialect/mysql/parser/scripts.h"
#include "dialect/mysql/procedural/program.h"
#include "query/sql/deparse/deparse.h"

namespace helios::sql::mysql {

namespace {

// The function of the trigger, as a text that to_regproc reads.
std::string FunctionOf(ast::NameList name) {
  name.back() += kTriggerSuffix;
  return QuoteLiteral(QuoteQualifiedName(name));
}

std::string IsThere(const ast::NameList& name) {
  return fmt::format("EXISTS (SELECT FROM pg_catalog.pg_trigger WHERE tgfoid = to_regproc({}))",
                     FunctionOf(name));
}

}  // namespace

std::string RequireNoTriggerScript(const ast::NameList& name, bool if_not_exists) {
  // A series skips only errors that have the SQLSTATE of a duplicate.
  return Block(
      "", fmt::format("IF {} THEN RAISE EXCEPTION USING {}, MESSAGE = 'Trigger already exists';"
                      " END IF;",
                      IsThere(name), RaiseOptions(if_not_exists ? "42710" : "HY000", 1359)));
}

std::string CreateTriggerScript(std::string_view table, std::string_view trigger,
                                std::string_view when, std::string_view function,
                                const TriggerPlace& place) {
  const std::string others = fmt::format(
      "FROM pg_catalog.pg_trigger WHERE tgrelid = {}::pg_catalog.regclass"
      " AND tgname ~ '^[0-9]{{3}}[.]'",
      QuoteLiteral(table));
  std::string body =
      fmt::format("SELECT coalesce(max(left(tgname, 3)::int), 0) + 1 INTO place {};", others);
  if (!place.other.empty()) {
    body = fmt::format(
        "SELECT left(tgname, 3)::int + {1} INTO place {0} AND substr(tgname, 5) = {2};"
        " IF place IS NULL THEN RAISE EXCEPTION USING {4}, MESSAGE ="
        " format('Referenced trigger %L for the given action time and event type does not exist.',"
        " {2}); END IF;"
        " FOR later IN SELECT tgname {0} AND left(tgname, 3)::int >= place ORDER BY 1 DESC LOOP"
        " EXECUTE format('ALTER TRIGGER %I ON %s RENAME TO %I', later, {3},"
        " to_char(left(later, 3)::int + 1, 'FM000') || substr(later, 4)); END LOOP;",
        others, place.precedes ? 0 : 1, QuoteLiteral(place.other), QuoteLiteral(table),
        RaiseOptions("HY000", 3011));
  }
  body += fmt::format(
      " EXECUTE format('CREATE TRIGGER %I {} ON %s FOR EACH ROW EXECUTE FUNCTION %s()',"
      " to_char(place, 'FM000') || '.' || {}, {}, {});",
      when, QuoteLiteral(trigger), QuoteLiteral(table), QuoteLiteral(function));
  return Block("place int; later text;", body);
}

std::string DropTriggerScript(const ast::NameList& name, bool if_exists) {
  return Block("found record;",
               fmt::format("SELECT tgname, tgrelid::regclass INTO found FROM pg_catalog.pg_trigger"
                           " WHERE tgfoid = to_regproc({0}); IF found.tgname IS NOT NULL THEN"
                           " EXECUTE format('DROP TRIGGER %I ON %s', found.tgname, found.tgrelid);"
                           " EXECUTE 'DROP FUNCTION ' || {0};"
                           " ELSE RAISE {1} USING {2},"
                           " MESSAGE = 'Trigger does not exist'; END IF;",
                           FunctionOf(name), if_exists ? "NOTICE" : "EXCEPTION",
                           RaiseOptions("HY000", 1360)));
}

std::string SetDefinerScript(std::string_view kind, std::string_view name,
                             std::string_view definer) {
  return Block("", fmt::format("IF NOT EXISTS (SELECT FROM pg_catalog.pg_roles WHERE rolname = {2})"
                               " THEN RAISE WARNING 'the definer % does not exist: % runs with the"
                               " rights of %', {2}, {1}, current_user;"
                               " ELSIF {2} <> current_user THEN"
                               " EXECUTE format('ALTER {0} %s OWNER TO %I', {1}, {2}); END IF;",
                               kind, QuoteLiteral(name), QuoteLiteral(definer)));
}

}  // namespace helios::sql::mysql

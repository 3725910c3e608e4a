#include "tools/shell/internal/completion.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "tools/shell/internal/completion_words.h"
#include "tools/shell/internal/describe.h"
#include "tools/shell/internal/help.h"

namespace helios::shell {
namespace {

constexpr std::string_view kCommands[] = {
    "\\a",         "\\C",          "\\c",    "\\cd",        "\\conninfo",  "\\copy",
    "\\d",         "\\dD",         "\\ddp",  "\\df",        "\\di",        "\\dl",
    "\\dm",        "\\dn",         "\\dP",   "\\dp",        "\\drds",      "\\ds",
    "\\dT",        "\\dt",         "\\du",   "\\dv",        "\\dx",        "\\dy",
    "\\e",         "\\echo",       "\\ef",   "\\elif",      "\\else",      "\\encoding",
    "\\endif",     "\\errverbose", "\\ev",   "\\f",         "\\g",         "\\gdesc",
    "\\getenv",    "\\gexec",      "\\gset", "\\gx",        "\\h",         "\\i",
    "\\if",        "\\ir",         "\\l",    "\\lo_export", "\\lo_import", "\\lo_list",
    "\\lo_unlink", "\\o",          "\\p",    "\\password",  "\\prompt",    "\\pset",
    "\\q",         "\\qecho",      "\\r",    "\\s",         "\\set",       "\\setenv",
    "\\sf",        "\\sv",         "\\t",    "\\timing",    "\\unset",     "\\w",
    "\\warn",      "\\watch",      "\\x",    "\\z",
};

constexpr std::string_view kFormatOptions[] = {
    "border",    "columns",        "csv_fieldsep", "expanded",   "fieldsep", "fieldsep_zero",
    "footer",    "format",         "linestyle",    "null",       "pager",    "pager_min_lines",
    "recordsep", "recordsep_zero", "title",        "tuples_only"};

// What SET takes beside the names of parameters.
constexpr std::string_view kSetKeywords[] = {"CONSTRAINTS", "LOCAL",     "ROLE",
                                             "SESSION",     "TIME ZONE", "TRANSACTION"};

constexpr int kNamesMax = 500;

std::vector<std::string>& Matches() {
  static std::vector<std::string> matches;
  return matches;
}

bool IsUpper(std::string_view word) {
  return std::ranges::any_of(word, [](char c) { return c >= 'A' && c <= 'Z'; });
}

template <typename Names>
void AddBeginning(const Names& names, std::string_view word, std::vector<std::string>& matches) {
  for (const std::string_view name : names) {
    if (name.starts_with(word)) matches.emplace_back(name);
  }
}

// A quote before the name stays, and one is put behind it.
void AddFiles(std::string_view word, std::vector<std::string>& matches) {
  const bool is_quoted = word.starts_with('\'');
  const std::string_view quote = is_quoted ? "'" : "";
  if (is_quoted) word.remove_prefix(1);
  const std::filesystem::path path(word);
  const std::filesystem::path directory = path.has_parent_path() ? path.parent_path() : ".";
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(directory, error)) {
    const std::string name =
        path.has_parent_path() ? entry.path().string() : entry.path().filename().string();
    if (!name.starts_with(word)) continue;
    const bool is_directory = entry.is_directory(error);
    matches.push_back(fmt::format("{}{}{}", quote, name, is_directory ? "/" : quote));
  }
}

// Names of one catalog; {0} is the pattern for LIKE.
struct NameSource {
  Wanted wanted;
  std::string_view query;
};

constexpr NameSource kSources[] = {
    {Wanted::kSchema,
     "SELECT pg_catalog.quote_ident(nspname) FROM pg_catalog.pg_namespace WHERE nspname LIKE {0}"},
    {Wanted::kRole,
     "SELECT pg_catalog.quote_ident(rolname) FROM pg_catalog.pg_roles WHERE rolname LIKE {0}"},
    {Wanted::kDatabase,
     "SELECT pg_catalog.quote_ident(datname) FROM pg_catalog.pg_database WHERE datname LIKE {0}"},
    {Wanted::kExtension,
     "SELECT pg_catalog.quote_ident(name) FROM pg_catalog.pg_available_extensions "
     "WHERE name LIKE {0}"},
    {Wanted::kFunction,
     "SELECT DISTINCT pg_catalog.quote_ident(proname) FROM pg_catalog.pg_proc "
     "WHERE proname LIKE {0} AND pg_catalog.pg_function_is_visible(oid)"},
    {Wanted::kType,
     "SELECT pg_catalog.format_type(oid, NULL) FROM pg_catalog.pg_type WHERE typname LIKE {0} "
     "AND typcategory <> 'A' AND typtype <> 'c' AND pg_catalog.pg_type_is_visible(oid)"},
    {Wanted::kParameter, "SELECT name FROM pg_catalog.pg_settings WHERE name LIKE {0}"},
};

// Relations, and schemas in front of theirs. System objects appear when their names have begun.
std::string RelationQuery(const Session& session, std::string_view kinds, std::string_view word) {
  const auto [schema, name] = SplitPattern(word);
  if (!schema.empty()) {
    return fmt::format(
        "SELECT pg_catalog.quote_ident(n.nspname) || '.' || pg_catalog.quote_ident(c.relname) "
        "FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace "
        "WHERE n.nspname LIKE {} AND c.relname LIKE {} AND c.relkind IN ({}) LIMIT {}",
        session.Literal(LikePattern(schema)), session.Literal(LikePattern(name) + "%"), kinds,
        kNamesMax);
  }
  const bool with_system = LowerWord(word).starts_with("pg_");
  return fmt::format(
      "SELECT pg_catalog.quote_ident(c.relname) FROM pg_catalog.pg_class c WHERE c.relname "
      "LIKE {0} AND c.relkind IN ({1}) AND pg_catalog.pg_table_is_visible(c.oid){2} "
      "UNION SELECT pg_catalog.quote_ident(n.nspname) || '.' FROM pg_catalog.pg_namespace n "
      "WHERE n.nspname LIKE {0}{3} LIMIT {4}",
      session.Literal(LikePattern(word) + "%"), kinds,
      with_system ? "" : " AND c.relnamespace <> 11",
      with_system ? "" : " AND n.nspname NOT LIKE 'pg\\_%'", kNamesMax);
}

// Columns of the tables that the statement names; of all, when it has not named any yet. What
// stands before a dot is kept.
std::string ColumnQuery(const Session& session, const std::vector<std::string>& tables,
                        std::string_view word) {
  const size_t dot = word.rfind('.');
  const std::string_view prefix = dot == std::string_view::npos ? "" : word.substr(0, dot + 1);
  std::string names;
  for (const std::string& table : tables) {
    names += (names.empty() ? "" : ", ") + session.Literal(table);
  }
  return fmt::format(
      "SELECT DISTINCT {} || pg_catalog.quote_ident(a.attname) FROM pg_catalog.pg_attribute a "
      "JOIN pg_catalog.pg_class c ON c.oid = a.attrelid WHERE a.attname LIKE {} AND a.attnum > 0 "
      "AND NOT a.attisdropped AND c.relkind IN ('r', 'v', 'm', 'f', 'p') AND {} LIMIT {}",
      session.Literal(prefix), session.Literal(LikePattern(word.substr(prefix.size())) + "%"),
      names.empty() ? "c.relnamespace <> 11 AND pg_catalog.pg_table_is_visible(c.oid)"
                    : fmt::format("c.relname IN ({})", names),
      kNamesMax);
}

// SET name TO: the values of an enumeration, or on and off.
std::string ValueQuery(const Session& session, std::string_view before, std::string_view word) {
  const std::vector<std::string> words = SplitWords(before);
  // The name stands before TO or =.
  const std::string name = words.size() > 2 ? LowerWord(words[words.size() - 2]) : "";
  return fmt::format(
      "SELECT CASE WHEN v LIKE '% %' THEN quote_literal(v) ELSE v END FROM pg_catalog.pg_settings "
      "s, pg_catalog.unnest(CASE s.vartype WHEN 'bool' THEN "
      "ARRAY['on', 'off'] ELSE s.enumvals END || ARRAY['DEFAULT']) v WHERE lower(s.name) = {} "
      "AND lower(v) LIKE {}",
      session.Literal(name), session.Literal(LikePattern(word) + "%"));
}

std::string NameQuery(const Session& session, Wanted wanted, std::string_view before,
                      std::string_view statement, std::string_view word) {
  if (wanted == Wanted::kRelation) {
    return RelationQuery(session, "'r', 'v', 'm', 'S', 'f', 'p'", word);
  }
  if (wanted == Wanted::kView) return RelationQuery(session, "'v', 'm'", word);
  if (wanted == Wanted::kIndex) return RelationQuery(session, "'i', 'I'", word);
  if (wanted == Wanted::kColumn) return ColumnQuery(session, TablesOf(statement), word);
  if (wanted == Wanted::kParameterValue) return ValueQuery(session, before, word);
  const auto* source = std::ranges::find(kSources, wanted, &NameSource::wanted);
  return fmt::format(fmt::runtime(source->query), session.Literal(LikePattern(word) + "%")) +
         fmt::format(" LIMIT {}", kNamesMax);
}

// False when the server has to be asked.
bool FindLocalMatches(const Session& session, Wanted wanted, std::string_view word,
                      std::vector<std::string>& matches) {
  switch (wanted) {
    case Wanted::kCommand:
      AddBeginning(kCommands, word, matches);
      return true;
    case Wanted::kFormatOption:
      AddBeginning(kFormatOptions, word, matches);
      return true;
    case Wanted::kVariable:
      for (const auto& [name, value] : session.variables.all()) {
        if (name.starts_with(word)) matches.push_back(name);
      }
      return true;
    case Wanted::kFile:
      AddFiles(word, matches);
      return true;
    case Wanted::kKeyword:
      matches = KeywordMatches(word);
      return true;
    default:
      return false;
  }
}

}  // namespace

std::vector<std::string> KeywordMatches(std::string_view word) {
  std::vector<std::string> matches;
  const std::string upper = UpperWord(word);
  const bool keeps_upper = word.empty() || IsUpper(word);
  for (const std::string_view keyword : CompletionKeywords()) {
    if (!keyword.starts_with(upper)) continue;
    matches.push_back(keeps_upper ? std::string(keyword) : LowerWord(keyword));
  }
  return matches;
}

void FindMatches(Session& session, std::string_view earlier, std::string_view line, size_t begin,
                 std::string_view word) {
  std::vector<std::string>& matches = Matches();
  matches.clear();
  const std::string before = fmt::format("{}{}", earlier, line.substr(0, begin));
  const Wanted wanted = WhatIsWanted(before, word);
  if (FindLocalMatches(session, wanted, word, matches)) return;
  const std::string statement = fmt::format("{}{}", earlier, line);
  matches = session.QueryNames(NameQuery(session, wanted, before, statement, word));
  if (wanted == Wanted::kParameter) AddBeginning(kSetKeywords, UpperWord(word), matches);
  // An expression may begin with a keyword, but nobody wants to see them all.
  if ((wanted == Wanted::kColumn && !word.empty()) || matches.empty()) {
    for (std::string& keyword : KeywordMatches(word)) matches.push_back(std::move(keyword));
  }
}

const std::vector<std::string>& CurrentMatches() { return Matches(); }

}  // namespace helios::shell

// Decides what kind of name the text before the cursor asks for.
#include "tools/shell/internal/completion_words.h"

#include <algorithm>

#include "tools/shell/internal/completion.h"
#include "tools/shell/internal/describe.h"

namespace helios::shell {
namespace {

bool IsBlank(char c) { return c == ' ' || c == '\t' || c == '\n' || c == '\r'; }

bool IsOneOf(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::ranges::find(words, word) != words.end();
}

struct Rule {
  std::string_view last;  // The word before the one that is being completed.
  Wanted wanted;
};

// Behind backslash commands. Those that begin with \d and are not here want relations.
constexpr Rule kCommandRules[] = {
    {"\\c", Wanted::kDatabase},     {"\\connect", Wanted::kDatabase},
    {"\\l", Wanted::kDatabase},     {"\\l+", Wanted::kDatabase},
    {"\\du", Wanted::kRole},        {"\\dg", Wanted::kRole},
    {"\\drds", Wanted::kRole},      {"\\password", Wanted::kRole},
    {"\\dn", Wanted::kSchema},      {"\\dn+", Wanted::kSchema},
    {"\\ddp", Wanted::kSchema},     {"\\df", Wanted::kFunction},
    {"\\sf", Wanted::kFunction},    {"\\sf+", Wanted::kFunction},
    {"\\ef", Wanted::kFunction},    {"\\dT", Wanted::kType},
    {"\\dD", Wanted::kType},        {"\\dx", Wanted::kExtension},
    {"\\di", Wanted::kIndex},       {"\\dv", Wanted::kView},
    {"\\sv", Wanted::kView},        {"\\sv+", Wanted::kView},
    {"\\ev", Wanted::kView},        {"\\z", Wanted::kRelation},
    {"\\copy", Wanted::kRelation},  {"\\set", Wanted::kVariable},
    {"\\unset", Wanted::kVariable}, {"\\pset", Wanted::kFormatOption},
};

// Whose first argument, or the only one that can be completed, is a file.
constexpr std::string_view kFileCommands[] = {
    "\\i",    "\\include", "\\ir", "\\include_relative", "\\o",         "\\out", "\\w", "\\e",
    "\\edit", "\\g",       "\\gx", "\\lo_import",        "\\lo_export", "\\s",   "\\cd"};

// Behind words of SQL.
constexpr Rule kStatementRules[] = {
    {"FROM", Wanted::kRelation},     {"JOIN", Wanted::kRelation},
    {"INTO", Wanted::kRelation},     {"UPDATE", Wanted::kRelation},
    {"TABLE", Wanted::kRelation},    {"REFERENCES", Wanted::kRelation},
    {"TRUNCATE", Wanted::kRelation}, {"COPY", Wanted::kRelation},
    {"ANALYZE", Wanted::kRelation},  {"VACUUM", Wanted::kRelation},
    {"VIEW", Wanted::kView},         {"INDEX", Wanted::kIndex},
    {"DATABASE", Wanted::kDatabase}, {"ROLE", Wanted::kRole},
    {"USER", Wanted::kRole},         {"OWNER", Wanted::kRole},
    {"SCHEMA", Wanted::kSchema},     {"EXTENSION", Wanted::kExtension},
    {"FUNCTION", Wanted::kFunction}, {"PROCEDURE", Wanted::kFunction},
    {"CALL", Wanted::kFunction},     {"TYPE", Wanted::kType},
    {"DOMAIN", Wanted::kType},       {"SHOW", Wanted::kParameter},
    {"RESET", Wanted::kParameter},   {"SELECT", Wanted::kColumn},
    {"WHERE", Wanted::kColumn},      {"BY", Wanted::kColumn},
    {"AND", Wanted::kColumn},        {"OR", Wanted::kColumn},
    {"HAVING", Wanted::kColumn},     {"RETURNING", Wanted::kColumn},
    {"DISTINCT", Wanted::kColumn},   {",", Wanted::kColumn},
    {"(", Wanted::kColumn},
};

template <size_t N>
Wanted FindRule(const Rule (&rules)[N], std::string_view last, Wanted otherwise) {
  const auto* found = std::ranges::find(rules, last, &Rule::last);
  return found != std::end(rules) ? found->wanted : otherwise;
}

Wanted WantedOfCommand(std::string_view line) {
  const size_t end = std::min(line.find_first_of(" \t"), line.size());
  const std::string_view command = line.substr(0, end);
  const std::vector<std::string> words = SplitWords(line.substr(end));
  if (command == "\\copy" && !words.empty()) {
    return IsOneOf(words.back(), {"FROM", "TO"}) ? Wanted::kFile : Wanted::kKeyword;
  }
  if (std::ranges::find(kFileCommands, command) != std::end(kFileCommands)) return Wanted::kFile;
  const Wanted otherwise = command.starts_with("\\d") ? Wanted::kRelation : Wanted::kKeyword;
  return words.empty() ? FindRule(kCommandRules, command, otherwise) : Wanted::kKeyword;
}

// SET means parameters, but for UPDATE, ALTER TABLE and what else sets something in an object.
Wanted WantedBehindSet(const std::vector<std::string>& words) {
  if (words[0] == "SET") return Wanted::kParameter;
  if (words[0] != "ALTER") return Wanted::kColumn;
  const bool has_parameters =
      words.size() > 1 && IsOneOf(words[1], {"ROLE", "USER", "DATABASE", "SYSTEM", "FUNCTION"});
  return has_parameters ? Wanted::kParameter : Wanted::kKeyword;
}

}  // namespace

std::string UpperWord(std::string_view text) {
  std::string upper(text);
  for (char& c : upper) {
    if (c >= 'a' && c <= 'z') c = static_cast<char>(c - 'a' + 'A');
  }
  return upper;
}

std::string LowerWord(std::string_view text) {
  std::string lower(text);
  for (char& c : lower) {
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  }
  return lower;
}

std::vector<std::string> SplitWords(std::string_view text) {
  std::vector<std::string> words;
  size_t at = 0;
  while (at < text.size()) {
    const char c = text[at];
    if (IsBlank(c)) {
      ++at;
      continue;
    }
    const size_t begin = at;
    if (c == ',' || c == '(' || c == ')' || c == '=' || c == ';') {
      words.emplace_back(1, c);
      ++at;
      continue;
    }
    bool is_quoted = false;
    while (at < text.size() &&
           (is_quoted || (!IsBlank(text[at]) && text[at] != ',' && text[at] != '(' &&
                          text[at] != ')' && text[at] != '=' && text[at] != ';'))) {
      if (text[at] == '"' || text[at] == '\'') is_quoted = !is_quoted;
      ++at;
    }
    const std::string_view word = text.substr(begin, at - begin);
    const bool has_quotes = word.find_first_of("\"'") != std::string_view::npos;
    words.push_back(has_quotes ? std::string(word) : UpperWord(word));
  }
  return words;
}

Wanted WhatIsWanted(std::string_view before, std::string_view word) {
  if (word.starts_with('\\')) return Wanted::kCommand;
  // A command may stand behind a statement: SELECT 1 \g FILE.
  const size_t slash = before.rfind('\\');
  if (slash != std::string_view::npos && (slash == 0 || IsBlank(before[slash - 1]))) {
    return WantedOfCommand(before.substr(slash));
  }
  const std::vector<std::string> words = SplitWords(before);
  if (words.empty()) return Wanted::kKeyword;
  const std::string& last = words.back();
  if (last == "SET") return WantedBehindSet(words);
  if (words[0] == "SET") {
    if (words.size() == 2 && IsOneOf(last, {"LOCAL", "SESSION"})) return Wanted::kParameter;
    return IsOneOf(last, {"TO", "="}) ? Wanted::kParameterValue : Wanted::kKeyword;
  }
  if (words[0] == "COPY" && IsOneOf(last, {"FROM", "TO"})) return Wanted::kFile;
  if (last == "ON") {
    // JOIN a ON ... wants columns; CREATE INDEX i ON, GRANT SELECT ON and their like a table.
    const bool is_about_object =
        IsOneOf(words[0], {"CREATE", "ALTER", "DROP", "COMMENT", "GRANT", "REVOKE"});
    const bool is_join = std::ranges::find(words, "JOIN") != words.end();
    return is_about_object && !is_join ? Wanted::kRelation : Wanted::kColumn;
  }
  // What is created has a new name.
  const Wanted wanted = FindRule(kStatementRules, last, Wanted::kKeyword);
  const bool is_new = words[0] == "CREATE" && words.size() <= 3 && wanted != Wanted::kExtension;
  return is_new ? Wanted::kKeyword : wanted;
}

std::vector<std::string> TablesOf(std::string_view statement) {
  std::vector<std::string> tables;
  const std::vector<std::string> words = SplitWords(statement);
  bool is_list = false;  // Inside FROM a, b.
  for (size_t i = 0; i + 1 < words.size(); ++i) {
    const std::string& word = words[i];
    const bool begins = IsOneOf(word, {"FROM", "JOIN", "UPDATE", "INTO", "TABLE", "USING"});
    if (begins) is_list = word == "FROM" || word == "USING";
    if (!begins && IsOneOf(word, {"WHERE", "GROUP", "ORDER", "SET", "(", "SELECT", "ON"})) {
      is_list = false;
    }
    if (!begins && !(is_list && word == ",")) continue;
    if (IsOneOf(words[i + 1], {"(", ",", ")", "ONLY", "LATERAL"})) continue;
    // LIKE's escapes are not wanted, and a name has no wildcards.
    const std::string name = SplitPattern(words[i + 1]).second;
    const bool is_quoted = name.size() > 1 && name.front() == '"' && name.back() == '"';
    tables.push_back(is_quoted ? name.substr(1, name.size() - 2) : LowerWord(name));
  }
  return tables;
}

}  // namespace helios::shell

#include "query/ddl/databases/extension_files.h"

#include <algorithm>
#include <deque>
#include <map>

#include "common/base/ascii.h"
#include "common/sys/files.h"
#include "common/types/io.h"
#include "common/types/text.h"
#include "query/ddl/databases/earthdistance.h"

namespace helios::compute {

namespace {

// Without blanks around them; none is empty.
std::vector<std::string> PiecesOf(std::string_view text, std::string_view separator) {
  std::vector<std::string> pieces;
  for (size_t at = 0; at < text.size();) {
    const size_t end = std::min(text.find(separator, at), text.size());
    const std::string_view piece = TrimSpaces(text.substr(at, end - at));
    if (!piece.empty()) pieces.emplace_back(piece);
    at = end + separator.size();
  }
  return pieces;
}

// The names, without it, of the files that have this ending.
std::vector<std::string> StemsIn(const std::string& directory, std::string_view ending) {
  std::vector<std::string> stems;
  const auto names = sys::ListDirectory(directory);
  if (!names.ok()) return stems;
  for (const std::string& name : *names) {
    if (name.ends_with(ending)) stems.push_back(name.substr(0, name.size() - ending.size()));
  }
  return stems;
}

// The directory of each extension. Names come from listings, so that none leads elsewhere.
std::map<std::string, std::string> FindControlFiles(std::string_view path) {
  std::map<std::string, std::string> found;
  for (const std::string& entry : PiecesOf(path, ":")) {
    if (entry == "$system") continue;
    for (const std::string& directory : {entry + "/extension", entry}) {
      for (const std::string& name : StemsIn(directory, ".control")) {
        if (name.find("--") == std::string::npos) found.emplace(name, directory);
      }
    }
  }
  return found;
}

// A word, or a text in single quotes.
std::string ControlValue(std::string_view text) {
  if (!text.starts_with('\'')) return std::string(TrimSpaces(text.substr(0, text.find('#'))));
  std::string value;
  for (size_t at = 1; at + 1 < text.size(); ++at) {
    if (text[at] == '\'' && text[at + 1] != '\'') break;
    if (text[at] == '\'' || text[at] == '\\') ++at;
    value += text[at];
  }
  return value;
}

Status ReadControlLine(std::string_view line, ExtensionFiles* files) {
  const size_t end = std::min(line.find_first_of(" \t="), line.size());
  const std::string_view key = line.substr(0, end);
  const std::string value =
      ControlValue(line.substr(std::min(line.find_first_not_of(" \t=", end), line.size())));
  if (key == "default_version") {
    files->default_version = value;
  } else if (key == "comment") {
    files->comment = value;
  } else if (key == "schema") {
    files->schema = value;
  } else if (key == "requires") {
    files->required = PiecesOf(value, ",");
    for (std::string& name : files->required) std::erase(name, '"');
  } else if (key == "relocatable") {
    HELIOS_TRY(files->is_relocatable, ParseBool(value));
  } else if (key == "superuser") {
    HELIOS_TRY(files->needs_superuser, ParseBool(value));
  } else if (key == "directory") {
    files->directory = value.starts_with('/') ? value : files->directory + "/../" + value;
  } else if (key != "module_pathname" && key != "trusted" && key != "encoding" &&
             key != "no_relocate") {
    return Error(ErrorCode::kSyntaxError)
        .Message("unrecognized parameter \"{}\" in file \"{}.control\"", key, files->name);
  }
  return Status::Ok();
}

}  // namespace

std::vector<std::string> ExtensionFiles::ScriptsBetween(const std::string& from,
                                                        const std::string& to) const {
  std::map<std::string, std::vector<std::string>> ways = {{from, {}}};
  for (std::deque<std::string> open = {from}; !open.empty(); open.pop_front()) {
    for (const auto& [start, end] : scripts) {
      if (start != open.front() || !ways.emplace(end, ways[start]).second) continue;
      ways[end].push_back(
          fmt::format("{}/{}--{}{}{}.sql", directory, name, start, start.empty() ? "" : "--", end));
      open.push_back(end);
    }
  }
  return ways[to];
}

std::set<std::string> ListExtensionFiles(std::string_view path) {
  std::set<std::string> names = {EarthDistanceExtension().name};
  for (const auto& [name, directory] : FindControlFiles(path)) names.insert(name);
  return names;
}

Result<ExtensionFiles> ReadExtensionFiles(std::string_view path, const std::string& name) {
  if (ExtensionFiles own = EarthDistanceExtension(); own.name == name) return own;
  ExtensionFiles files;
  files.name = name;
  files.directory = FindControlFiles(path)[name];
  if (files.directory.empty())
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("extension \"{}\" is not available", name)
        .Hint("pg_available_extensions lists those that are.");
  HELIOS_TRY(const std::string control, sys::ReadFile(files.directory + "/" + name + ".control"));
  HELIOS_TRY(ValidateUtf8(control));
  for (const std::string& line : PiecesOf(control, "\n")) {
    if (!line.starts_with('#')) HELIOS_TRY(ReadControlLine(line, &files));
  }
  for (const std::string& stem : StemsIn(files.directory, ".sql")) {
    const std::vector<std::string> parts = PiecesOf(stem, "--");
    if (parts.size() < 2 || parts.size() > 3 || parts[0] != name) continue;
    files.scripts.emplace(parts.size() == 2 ? "" : parts[1], parts.back());
  }
  return files;
}

}  // namespace helios::compute

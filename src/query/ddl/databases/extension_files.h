// Extensions that are a control file and SQL scripts, in PostgreSQL's format.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "common/base/status.h"

namespace helios::compute {

// What name.control says, and which scripts there are.
struct ExtensionFiles {
  std::string name;
  std::string default_version;
  std::string comment;
  std::string schema;  // Where it must lie; empty: anywhere.
  std::vector<std::string> required;
  bool is_relocatable = false;
  bool needs_superuser = true;
  std::string directory;  // Of the scripts.
  // From which version each leads to which. One that installs leads from "".
  std::set<std::pair<std::string, std::string>> scripts;
  std::string_view built_in_script;  // Stands for the only one, which then is no file.

  // The files of the shortest way between two versions. Empty: there is none.
  std::vector<std::string> ScriptsBetween(const std::string& from, const std::string& to) const;
};

// `path`: directories between colons. Files lie in one of them, or in its folder `extension`.
std::set<std::string> ListExtensionFiles(std::string_view path);
// 0A000: no directory has it. 42601 for a malformed control file.
Result<ExtensionFiles> ReadExtensionFiles(std::string_view path, const std::string& name);

}  // namespace helios::compute

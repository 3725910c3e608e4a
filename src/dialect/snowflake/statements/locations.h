// Finds the stages, files and formats that a statement names.
#pragma once

#include <string>
#include <vector>

#include "dialect/snowflake/statements/file_format.h"
#include "dialect/snowflake/statements/scope.h"

namespace helios::protocol::snowflake {

// The names of an object, completed from the session's context. 3D000 or 3F000 where that has none.
Result<StageObject> QualifyObject(const Scope& scope, StageObject::Kind kind, const Names& names);
// 42704 when it is not there.
Result<StageObject> FindObject(const Scope& scope, StageObject::Kind kind, const Names& names);

struct Location {
  StageObject stage;
  std::string prefix;  // Of the files' names.

  // As LIST and COPY call a file.
  std::string ShownName(const StagedFile& file) const;
};
// `@stage/path`, with or without quotes around it. Gives the text with its @.
std::string ReadLocationText(Parser& parser);
// Of `@name`, `@~` and `@%table`, each with an optional path. 42704 when there is no such stage,
// 0A000 for a place outside of the server.
Result<Location> FindLocation(const Scope& scope, std::string_view text);
// `pattern`: a regular expression for the whole name. Empty: all files.
Result<std::vector<FilePtr>> FilesAt(const Scope& scope, const Location& location,
                                     const std::string& pattern);

// Removes FILE_FORMAT = name or FILE_FORMAT = (...), and gives what it says.
Options TakeFormatOptions(Options* options);
// Follows FORMAT_NAME.
Result<FileFormat> ResolveFormat(const Scope& scope, Options options);

}  // namespace helios::protocol::snowflake

// Scripts as people save them.
#pragma once

#include <cstdio>
#include <string>

namespace helios::shell {

// The file itself or, when it begins as UTF-16 does (PowerShell writes it), a temporary one with
// the same text in UTF-8, which the caller closes too. Null when that could not be made. Reads on
// from where `file` stands.
std::FILE* OpenAsUtf8(std::FILE* file);

// One line with its carriage return, if it has one, and without its newline; false at the end of
// the file.
bool ReadScriptLine(std::FILE* file, std::string& line);

}  // namespace helios::shell

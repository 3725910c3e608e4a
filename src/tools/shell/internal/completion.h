// What the tab key offers.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "tools/shell/internal/session.h"

namespace helios::shell {

// What kind of name the words before the cursor ask for.
enum class Wanted : unsigned char {
  kKeyword,
  kRelation,
  kColumn,
  kSchema,
  kRole,
  kDatabase,
  kCommand,
  kFile,
  kIndex,
  kView,
  kFunction,
  kType,
  kExtension,
  kParameter,
  kParameterValue,
  kVariable,      // Of the shell.
  kFormatOption,  // Of \pset.
};

// `before`: the statement, or the line of a backslash command, up to the word that is being
// completed.
Wanted WhatIsWanted(std::string_view before, std::string_view word);

// The tables that a statement names, without their schemas, folded as the server does.
std::vector<std::string> TablesOf(std::string_view statement);

// Finds what completes `word`, which begins at `begin` of `line`. `earlier` are the lines before it
// of the same statement.
void FindMatches(Session& session, std::string_view earlier, std::string_view line, size_t begin,
                 std::string_view word);
const std::vector<std::string>& CurrentMatches();

// The keywords that begin with `word`, in its case.
std::vector<std::string> KeywordMatches(std::string_view word);

}  // namespace helios::shell

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "dialect/snowflake/statements/file_format.h"
#include "dialect/snowflake/statements/tokens.h"

namespace helios::protocol::snowflake {

// COPY INTO a table, as it is written.
struct CopyStatement {
  enum class OnError : uint8_t { kAbort, kSkipFile, kContinue };
  enum class Match : uint8_t { kByPosition, kByName, kByNameInAnyCase };

  Names table;
  Names columns;
  std::string location;
  Tokens select_list;  // Of FROM (SELECT ... FROM @stage). Empty: it has no such query.
  Options format;      // Empty: that of the stage.
  std::vector<std::string> files;
  std::string pattern;
  OnError on_error = OnError::kAbort;
  Match match = Match::kByPosition;
  bool purges = false;
  bool forces = false;
};
// The parser is behind COPY. 42601, 22023, or 0A000 for what is not supported.
Result<CopyStatement> ReadCopyStatement(Parser& parser);

// A value that is taken from each row of a file.
struct Pick {
  enum class Kind : uint8_t {
    kPosition,  // $2
    kField,     // A column of Parquet or of CSV's header, or a member of a JSON object.
    kWholeRow,  // $1 of Parquet: an object.
    kFileName,
    kRowNumber,
  };
  Kind kind = Kind::kPosition;
  size_t position = 0;  // From 0.
  std::string field;
  bool ignores_case = false;
};

struct Selection {
  std::vector<Pick> picks;
  // The select list over columns c1, c2, ... that hold the picks. Empty: the picks are the list.
  Tokens list;
};
// Requires: the list is not empty, and the text of its tokens outlives the result.
Selection ReadSelection(const Tokens& select_list, FileFormat::Type type);

}  // namespace helios::protocol::snowflake

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "query/sql/ast/base.h"

namespace helios::sql::mysql {

// SHOW WARNINGS, SHOW ERRORS and SHOW COUNT(*) WARNINGS: they are about what the client was told,
// so they never reach a session.
struct ShowConditions {
  bool errors_only = false;
  bool counts = false;
  uint64_t offset = 0;
  uint64_t limit = UINT64_MAX;
};
// None: the text is another one.
std::optional<ShowConditions> FindShowConditions(std::string_view text);

// The file that a LOAD DATA LOCAL INFILE of the text names, the first one if `index` is 0. Empty:
// the text has fewer of them.
std::string LocalFileOf(std::string_view text, size_t index = 0);

// sql_select_limit is about queries without a LIMIT of their own.
bool IsUnlimitedQuery(std::string_view text);

// What the commands COM_INIT_DB and COM_FIELD_LIST stand for.
ast::StatementPtr MakeUse(std::string database);
ast::StatementPtr MakeFieldList(std::string table);

}  // namespace helios::sql::mysql

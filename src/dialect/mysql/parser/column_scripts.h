// Blocks as those of scripts.h, which keep what a change of columns would lose by PostgreSQL's
// rules.
#pragma once

#include <string>
#include <string_view>

#include "query/sql/ast/base.h"

namespace helios::sql::mysql {

// `table`: quoted, with its schema if the user named one. The results are statements.

// Before the columns are dropped: keys over several columns keep their other ones.
std::string ShrinkKeysScript(std::string_view table, const ast::NameList& columns);
// Before a column gets a type of texts, or of bytes: the same bytes stay in it.
std::string KeepBytesScript(std::string_view table, std::string_view column, bool becomes_text);
// AUTO_INCREMENT, unless the column has it: then it goes on counting.
std::string AddIdentityScript(std::string_view table, std::string_view column);
// Before a database is dropped: the types of ENUM and SET move out that other databases' columns
// have.
std::string KeepUsedTypesScript(std::string_view database);

}  // namespace helios::sql::mysql

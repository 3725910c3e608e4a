// Users are roles here, without the part behind the @.
#pragma once

#include "sql/dialect/mysql/readers.h"

namespace helios::sql::mysql {

// 'app'@'%' or 'app'@'localhost'. Other hosts are refused: the server's configuration says who may
// come from where. `is_local` may be null.
std::string ReadUser(Parser& parser, bool* is_local = nullptr);
// DEFINER = 'app'@'%'. Empty: it is not there, or names the current user.
std::string ReadDefiner(Parser& parser);

// Behind CREATE, ALTER and DROP: at USER or ROLE.
ast::StatementPtr ReadCreateUser(Parser& parser);
ast::StatementPtr ReadAlterUser(Parser& parser);
ast::StatementPtr ReadDropUser(Parser& parser);

}  // namespace helios::sql::mysql

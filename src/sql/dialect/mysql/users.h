// Users are roles here, without the part behind the @.
#pragma once

#include "sql/dialect/mysql/readers.h"

namespace helios::sql::mysql {

// 'app'@'%'. Requires a host that means all: who may come from where is said in the server's
// configuration.
std::string ReadUser(Parser& parser);
// DEFINER = 'app'@'%', if it is there. Objects belong to who makes them.
void TakeDefiner(Parser& parser);

// Behind CREATE, ALTER and DROP: at USER or ROLE.
ast::StatementPtr ReadCreateUser(Parser& parser);
ast::StatementPtr ReadAlterUser(Parser& parser);
ast::StatementPtr ReadDropUser(Parser& parser);

}  // namespace helios::sql::mysql

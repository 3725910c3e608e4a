// Users are roles here, without the part behind the @.
#pragma once

#include "dialect/mysql/parser/readers.h"

namespace helios::sql::mysql {

// 'app'@'%' or 'app'@'localhost'. Other hosts are refused: the server's configuration says who may
// come from where.
ast::RoleName ReadUser(Parser& parser);
// Takes all that has been granted to the user on objects. 0A000 if it owns something: its routines
// would run with the rights of their next owner.
ast::StatementPtr MakeRevokeAll(const ast::RoleName& user);
// DEFINER = 'app'@'%'. Empty: it is not there, or names the current user.
std::string ReadDefiner(Parser& parser);

// Behind CREATE, ALTER and DROP: at USER or ROLE.
ast::StatementPtr ReadCreateUser(Parser& parser);
ast::StatementPtr ReadAlterUser(Parser& parser);
ast::StatementPtr ReadDropUser(Parser& parser);

}  // namespace helios::sql::mysql

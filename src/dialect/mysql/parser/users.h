// Users are roles here, without the part behind the @.
#pragma once

#include "dialect/mysql/parser/readers.h"

namespace helios::sql::mysql {

// 'app'@'%' or 'app'@'localhost'. Other hosts are refused: the server's configuration says who may
// come from where.
ast::RoleName ReadUser(Parser& parser);
// A sub-select of the user's OID. It is NULL if there is no such user at that host.
std::string OidOfUser(const ast::RoleName& user);
// Takes all that has been granted to the user on objects, unless it owns something.
// `is_required`: that is an error then.
std::string RevokeAllScript(const ast::RoleName& user, bool is_required);
// DEFINER = 'app'@'%'. Empty: it is not there, or names the current user.
std::string ReadDefiner(Parser& parser);

// Behind CREATE, ALTER and DROP: at USER or ROLE.
ast::StatementPtr ReadCreateUser(Parser& parser);
ast::StatementPtr ReadAlterUser(Parser& parser);
ast::StatementPtr ReadDropUser(Parser& parser);

}  // namespace helios::sql::mysql

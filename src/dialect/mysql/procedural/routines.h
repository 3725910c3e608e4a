// CREATE and DROP of procedures, functions, triggers and events. Each is a routine of the language
// `mysql`, whose body is the program as it was written (program.h).
#pragma once

#include <string>

#include "dialect/mysql/parser/readers.h"

namespace helios::sql::mysql {

bool BeginsRoutine(const Parser& parser);
// At the word that names the kind. `definer`: whom it is to belong to; empty: whoever makes it.
ast::StatementPtr ReadCreateRoutine(Parser& parser, const std::string& definer, int location);
ast::StatementPtr ReadDropRoutine(Parser& parser, int location);

}  // namespace helios::sql::mysql

#pragma once

#include "query/sql/dialect.h"

namespace helios::sql::mysql {

// What MySQL's statements mean under these modes. Lives for ever.
const binder::Rules& RulesOf(Modes modes);

}  // namespace helios::sql::mysql

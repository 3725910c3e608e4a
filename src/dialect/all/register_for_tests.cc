// Linked into tests and fuzzers that use a dialect: they have no main function of ours.
#include "dialect/all/dialects.h"

[[gnu::constructor]] static void RegisterBeforeMain() { helios::sql::RegisterDialects(); }

// Functions and procedures of the catalog as SQL shows them.
#pragma once

#include <optional>
#include <string>

#include "common/catalog/routine.h"
#include "query/session/session_catalog.h"

namespace helios::compute {

enum class ArgumentForm : uint8_t {
  kIdentity,      // What DROP FUNCTION needs.
  kWithDefaults,  // What CREATE FUNCTION needs.
};
std::string ShowArguments(SessionCatalog& catalog, const catalog::Routine& routine,
                          ArgumentForm form);
// What stands behind RETURNS; nothing for a procedure.
std::optional<std::string> ShowResult(SessionCatalog& catalog, const catalog::Routine& routine);
// The default of input argument `number`, from 1; nothing: it has none.
std::optional<std::string> ShowArgumentDefault(SessionCatalog& catalog,
                                               const catalog::Routine& routine, int32_t number);
// The body of RETURN expression and BEGIN ATOMIC; nothing: it was given as text.
std::optional<std::string> ShowAnalyzedBody(const catalog::Routine& routine);
// What stands behind AS. A body that binds late is there too, since a restore does not bind that.
const std::string& ShowSource(const catalog::Routine& routine);
// The whole CREATE OR REPLACE.
std::string ShowRoutine(SessionCatalog& catalog, const catalog::Routine& routine);

}  // namespace helios::compute

#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "query/session/session_catalog.h"

// Settings as statements and functions change and show them, with the rights that this takes. Two
// of them say who the session is: `role` and `session_authorization`.
namespace helios::compute {

// SET and set_config. Besides the errors of Settings::Set 22023 for a role that is missing and
// 42501 for one that the session may not become.
Status SetSetting(SessionCatalog& catalog, const std::string& name, const std::string& value,
                  bool local);
// RESET, and SET ... TO DEFAULT.
Status ResetSetting(SessionCatalog& catalog, const std::string& name, bool local = false);

// Whether the current role may leave the setting to later calls or sessions: CREATE FUNCTION ...
// SET, ALTER ROLE ... SET and others. What they will not be allowed to become is only told.
Status CheckKeptSetting(SessionCatalog& catalog, const std::string& name, const std::string& value);
// The same for taking a setting away.
Status CheckForgottenSetting(SessionCatalog& catalog, const std::string& name);

// SHOW and current_setting. 42501 for what MayExamine refuses.
Result<std::string> ShowSetting(SessionCatalog& catalog, std::string_view name);
// Whether the current role may see the setting: paths of the server are not for everybody.
bool MayExamine(SessionCatalog& catalog, std::string_view name);

// Makes the session the role that ALTER ROLE ... SET role wants, if it may be that.
void BecomeUsualRole(SessionCatalog& catalog, bool local = false);
// What the client says when it connects as `user`, its role included, or else the usual one. Errors
// as of SetSetting. Requires: the session has the rights of `user`.
Status TakeStartSettings(SessionCatalog& catalog, const catalog::Role& user,
                         const std::vector<std::pair<std::string, std::string>>& wanted);

}  // namespace helios::compute

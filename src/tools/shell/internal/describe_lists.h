// Lists of \d and its family: who may do what, and kinds of objects that few databases have.
#pragma once

#include <string>
#include <string_view>

#include "tools/shell/internal/session.h"

namespace helios::shell {

// Each is false, after printing why, when the server reported an error. An empty pattern is none.

// describe_access.cc
bool ListRoles(Session& session, const std::string& pattern, bool with_system, bool verbose);
bool ListPrivileges(Session& session, const std::string& pattern, bool with_system);
bool ListDefaultPrivileges(Session& session, const std::string& pattern);
bool ListRoleSettings(Session& session, const std::string& role, const std::string& database);

// describe_objects.cc
bool ListDomains(Session& session, const std::string& pattern, bool with_system, bool verbose);
bool ListEventTriggers(Session& session, const std::string& pattern, bool verbose);
// `letters`: t for tables, i for indexes, none for both, and n for nested ones, too.
bool ListPartitioned(Session& session, std::string_view letters, const std::string& pattern,
                     bool verbose);

}  // namespace helios::shell

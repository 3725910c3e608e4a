// The database, schema, role and parameters of a session, and the statements that change them. Each
// Run function takes a parser behind the statement's heading.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "dialect/snowflake/statements/scope.h"

namespace helios::protocol::snowflake {

compute::SessionPolicy PolicyOf(const SessionParameters& parameters);

// The settings of HeliosDB that stand for a session's context. In Snowflake they outlast a ROLLBACK
// and a change of the database.
using Settings = std::vector<std::pair<std::string, std::string>>;
Settings SettingsNow(const Scope& scope);
// Those that stand for parameters which the client has set.
Settings SettingsOf(const SessionParameters& parameters);
Status ApplySettings(const Scope& scope, const Settings& settings);
// Notes the context for the answers to come.
void NoteContext(const Scope& scope);
// As stored. Empty: there is none.
std::string CurrentSchema(const Scope& scope);

// With the schema PUBLIC. Errors as of QueryRun::UseDatabase.
Status EnterDatabase(const Scope& scope, const std::string& database);
// The session is then without a database, as far as its client can tell.
Status LeaveDatabase(const Scope& scope);
// 3D000 while that is so.
Status RequireDatabase(const Scope& scope, std::string_view action);

// None: it is a USE that the dialect runs.
Result<std::optional<Answer>> RunUse(const Scope& scope, Parser& parser);
Result<Answer> RunAlterSession(const Scope& scope, Parser& parser);
Result<Answer> RunShowParameters(const Scope& scope, Parser& parser);

}  // namespace helios::protocol::snowflake

// What sessions write to the audit log. Without one, each call costs a comparison. An error means
// that the line could not be written, and that its event must not take place.
#pragma once

#include <string_view>

#include "common/base/status.h"
#include "common/catalog/snapshot.h"
#include "query/session/session.h"
#include "query/sql/ast/base.h"
#include "query/sql/plan/plan.h"

namespace helios::compute {

class AuditLog;
class SessionState;
struct PreparedStatement;

// The role whose grants mark tables. Null: there is none.
const catalog::Role* FindAuditRole(SessionState& state, const catalog::Snapshot& snapshot);
// Before a role is renamed or dropped, or leaves a group. 42501 if tables would lose their marks,
// unless a superuser asks. Nobody renames the audit role: its grants would stay, and mark nothing.
Status RequireAuditStays(SessionState& state, const catalog::Snapshot& snapshot, Oid role,
                         bool loses_name = false);

// The session is about to begin.
Status AuditLogin(SessionState& state);
// `log` may be null.
void AuditRefusedLogin(AuditLog* log, const SessionOptions& client, const Status& reason);

// Before a statement that is not planned runs, if it changes the schema, roles or rights.
Status AuditUtility(SessionState& state, const PreparedStatement& prepared);
// Before a built-in function runs, if it is one of those for administrators.
Status AuditCall(SessionState& state, std::string_view function);
// Before COPY or a table function opens a file of the server.
Status AuditFile(SessionState& state, std::string_view function, std::string_view path);
// Before a plan runs, for each table in it that is granted to the audit role.
Status AuditPlan(SessionState& state, const catalog::Snapshot& snapshot,
                 const sql::plan::Plan& plan);
// Before a table is loaded without a plan.
Status AuditLoad(SessionState& state, const catalog::Snapshot& snapshot,
                 const catalog::Table& table);
// Before a large object is used. `object` has its OID as name, and its acl.
Status AuditLargeObject(SessionState& state, const catalog::Snapshot& snapshot,
                        const catalog::Object& object, bool writes);
// After any error, if it is for want of a right. `text`: of the statement, where none is running.
void AuditError(SessionState& state, const Status& error, std::string_view text = {});

}  // namespace helios::compute

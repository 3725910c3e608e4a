// Runs the scripts of extensions, and keeps the lists of what they make.
#pragma once

#include "query/session/session_parts.h"
#include "query/sql/ast/extension.h"
#include "query/sql/ast/object.h"

namespace helios::compute {

// CREATE EXTENSION of one that is not built in. Requires: its name is locked and free.
Status CreateExtensionFromFiles(SessionParts& session,
                                const sql::ast::CreateExtensionStatement& statement,
                                ResultSink& sink);
Status RunAlterExtension(SessionParts& session, const sql::ast::AlterExtensionStatement& statement,
                         ResultSink& sink);

// The one that the object is a member of, or the one whose script is running. Null: none.
const catalog::Extension* ExtensionOfMember(const catalog::Snapshot& snapshot, Oid object);
const catalog::Extension* InstallingExtension(const catalog::Snapshot& snapshot);

}  // namespace helios::compute

// Policies as parts of their tables.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "query/ddl/ddl_editor.h"
#include "query/session/session_catalog.h"
#include "query/sql/ast/access.h"

namespace helios::compute {

// CREATE POLICY and ALTER POLICY.
Status RunCreatePolicy(SessionCatalog& catalog, const sql::ast::CreatePolicyStatement& statement);
Status DropPolicies(SessionCatalog& catalog, const sql::ast::DropStatement& statement);
Status RenamePolicy(SessionCatalog& catalog, const sql::ast::RenameStatement& statement);
Status CommentOnPolicy(SessionCatalog& catalog, const sql::ast::CommentStatement& statement);
// ALTER TABLE ... ENABLE ROW LEVEL SECURITY and its like.
void SetRowSecurity(sql::ast::AlterAction action, catalog::Table* table);

// Gives a table the row security of the one whose name it has taken.
Status CopyPolicies(SessionCatalog& catalog, const catalog::Table& from, catalog::Table* table);
// Takes the policy out of its table, with what only it needs of other objects.
void ErasePolicy(std::string_view name, catalog::Table* table);
// The same for one of a role's policies, where the role is the last that it is for. Others lose the
// role alone.
void EraseRoles(const std::vector<Oid>& roles, catalog::Table* table);

// A use of something by a policy of any table.
struct PolicyUse {
  Oid table = kInvalidOid;
  std::string policy;
  std::string description;  // "policy p on table t"
};
// Those that read the column.
std::vector<PolicyUse> PoliciesReading(SessionCatalog& catalog, const catalog::Table& table,
                                       int16_t column);
// Before the column goes: 2BP01 when policies read it, or with `cascade` without these. `table`:
// its table, as ALTER TABLE is changing it.
Status DropPoliciesReading(SessionCatalog& catalog, DdlEditor& editor,
                           const catalog::Column& column, bool cascade, catalog::Table* table);

}  // namespace helios::compute

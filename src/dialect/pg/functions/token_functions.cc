// helios_create_token(name, role, valid_for) and helios_revoke_token(name, role). They change the
// role as ALTER ROLE does, as part of the transaction.

#include "common/types/datetime/datetime.h"
#include "common/types/datetime/epoch.h"
#include "dialect/pg/functions/session_call.h"
#include "query/ddl/ddl_editor.h"
#include "query/ddl/privileges/role_edit.h"
#include "query/session/access/access_tokens.h"
#include "query/session/access/privileges.h"

namespace helios::compute {
namespace {

// Each request with a token compares it with all of its role.
constexpr size_t kTokensOfRoleMax = 100;

// A copy of the role that the second argument names, or of the current one.
Result<std::shared_ptr<catalog::Role>> CopyTokenOwner(SessionCall& call, const DdlEditor& editor) {
  if (call.state.txn().read_only) {
    return Error(ErrorCode::kReadOnlySqlTransaction)
        .Message("cannot execute {}() in a read-only transaction", call.name);
  }
  if (call.IsNull(0) || call.Text(0).empty() || call.Text(0).size() > kNameBytesMax) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("a token needs a name of 1 to {} bytes", kNameBytesMax);
  }
  const catalog::Role* role = call.IsNull(1) ? editor.current().FindRole(call.catalog.role())
                                             : editor.current().FindRole(call.Text(1));
  if (role == nullptr) {
    return Error(ErrorCode::kUndefinedObject)
        .Message("role \"{}\" does not exist", call.IsNull(1) ? "" : call.Text(1));
  }
  HELIOS_TRY(RequireMaySetPassword(call.catalog, *role));
  return editor.Copy<catalog::Role>(role->oid);
}

Status CreateToken(SessionCall& call) {
  DdlEditor editor(call.catalog);
  HELIOS_TRY(const std::shared_ptr<catalog::Role> role, CopyTokenOwner(call, editor));
  const std::string secret = NewTokenSecret(role->oid);
  catalog::AccessToken token{
      .name = call.Text(0),
      .hash = HashOfToken(secret),
      .created_us = call.state.core().clock.UnixMicros() - kSqlEpochUnixMicros};
  if (!call.IsNull(2)) {
    HELIOS_TRY(token.expires_us, AddInterval(token.created_us, call.As<Interval>(2)));
  }
  if (std::ranges::count(role->tokens, token.name, &catalog::AccessToken::name) > 0) {
    return Error(ErrorCode::kDuplicateObject)
        .Message("role \"{}\" has a token \"{}\" already", role->name, token.name)
        .Hint("A token is shown only once. helios_revoke_token() frees its name.");
  }
  if (role->tokens.size() >= kTokensOfRoleMax) {
    return Error(ErrorCode::kProgramLimitExceeded)
        .Message("a role can have at most {} tokens", kTokensOfRoleMax);
  }
  if (!role->can_login) {
    call.state.SendNotice(
        Notice::Severity::kWarning, "01000",
        fmt::format("role \"{}\" may not log in, so its token opens nothing", role->name));
  }
  role->tokens.push_back(std::move(token));
  editor.Put(role);
  editor.Save();
  return call.ReturnText(secret);
}

Status RevokeToken(SessionCall& call) {
  DdlEditor editor(call.catalog);
  HELIOS_TRY(const std::shared_ptr<catalog::Role> role, CopyTokenOwner(call, editor));
  const auto token = std::ranges::find(role->tokens, call.Text(0), &catalog::AccessToken::name);
  if (token == role->tokens.end()) {
    return Error(ErrorCode::kUndefinedObject)
        .Message("role \"{}\" has no token \"{}\"", role->name, call.Text(0))
        .Hint("The view helios_tokens lists them.");
  }
  role->tokens.erase(token);
  editor.Put(role);
  editor.Save();
  return call.ReturnVoid();
}

}  // namespace

void AddTokenFunctions(SessionFunctionTable* table) {
  table->insert({{"helios_create_token", CreateToken}, {"helios_revoke_token", RevokeToken}});
}

}  // namespace helios::compute

// What a program needs that runs on top of a session, beside the interface of protocols.
//
// Thread safety: that of the session. Requires, for each call: Engine::OpenSession has made it.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "query/session/session.h"
#include "query/sql/variables.h"

namespace helios::compute {

struct ProgramNames {
  sql::VariableNames variables;
  // What the columns of a query are converted to, as by an assignment. Empty: they stay.
  std::vector<SqlType> result_types = {};
};

// As Session::Prepare, for a query or a write in which names may stand for parameters. Each
// parameter has its type.
Result<PreparedPtr> PrepareInProgram(Session& session, sql::ast::StatementPtr statement,
                                     std::string text, std::span<const Oid> parameter_types,
                                     ProgramNames names);

struct RoutineSource {
  std::string schema;
  std::string body;
  bool is_in_current_schema = false;
};
// Of the first routine with this name that the session may run. `schema` empty: in the search path.
Result<std::optional<RoutineSource>> FindRoutineSource(Session& session, std::string_view schema,
                                                       std::string_view name);

// While one lives, the session's statements need no privileges on the objects of `owner`. They keep
// their role, and so their row policies. kInvalidOid: they need all privileges.
class OwnershipChain {
 public:
  OwnershipChain(Session& session, Oid owner);
  ~OwnershipChain() { owner_ = outer_; }
  OwnershipChain(const OwnershipChain&) = delete;

 private:
  Oid& owner_;
  const Oid outer_;
};

// Whether the open transaction has written or locked a row. A query may, through its functions.
bool HasWritten(Session& session);

}  // namespace helios::compute

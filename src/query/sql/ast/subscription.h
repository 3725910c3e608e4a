// Subscriptions. RENAME, OWNER TO and COMMENT ON name them as any object: ObjectName::names.
#pragma once

#include "query/sql/ast/alter.h"

namespace helios::sql::ast {

enum class SubscriptionAction : uint8_t {
  kCreate,
  kDrop,
  kSetOptions,
  kSetConnection,
  kSetPublications,
  kAddPublications,
  kDropPublications,
  kRefresh,
  kSetEnabled,  // Has the option "enabled".
  kSkip,
};

// CREATE, ALTER and DROP SUBSCRIPTION.
struct SubscriptionStatement : StatementOf<StatementKind::kSubscription> {
  SubscriptionAction action = SubscriptionAction::kCreate;
  std::string name;
  std::string conninfo;
  NameList publications;
  std::vector<Option> options;
  bool if_exists = false;

  HELIOS_AST_FIELDS(SubscriptionStatement, action, name, conninfo, publications, options, if_exists)
};

}  // namespace helios::sql::ast

// CREATE, ALTER and DROP SUBSCRIPTION.

#include <memory>

#include "query/sql/ast/subscription.h"
#include "query/sql/parser/internal/translator.h"

namespace helios::sql {
namespace {

ast::SubscriptionAction SubscriptionActionOf(PgQuery__AlterSubscriptionType kind) {
  switch (kind) {
    case PG_QUERY__ALTER_SUBSCRIPTION_TYPE__ALTER_SUBSCRIPTION_CONNECTION:
      return ast::SubscriptionAction::kSetConnection;
    case PG_QUERY__ALTER_SUBSCRIPTION_TYPE__ALTER_SUBSCRIPTION_SET_PUBLICATION:
      return ast::SubscriptionAction::kSetPublications;
    case PG_QUERY__ALTER_SUBSCRIPTION_TYPE__ALTER_SUBSCRIPTION_ADD_PUBLICATION:
      return ast::SubscriptionAction::kAddPublications;
    case PG_QUERY__ALTER_SUBSCRIPTION_TYPE__ALTER_SUBSCRIPTION_DROP_PUBLICATION:
      return ast::SubscriptionAction::kDropPublications;
    case PG_QUERY__ALTER_SUBSCRIPTION_TYPE__ALTER_SUBSCRIPTION_REFRESH:
      return ast::SubscriptionAction::kRefresh;
    case PG_QUERY__ALTER_SUBSCRIPTION_TYPE__ALTER_SUBSCRIPTION_ENABLED:
      return ast::SubscriptionAction::kSetEnabled;
    case PG_QUERY__ALTER_SUBSCRIPTION_TYPE__ALTER_SUBSCRIPTION_SKIP:
      return ast::SubscriptionAction::kSkip;
    default:
      return ast::SubscriptionAction::kSetOptions;
  }
}

}  // namespace

ast::StatementPtr Translator::Subscription(const Node* node) {
  auto statement = std::make_unique<ast::SubscriptionStatement>();
  const auto take = [&](const auto& source) {
    statement->name = pg::Str(source.subname);
    statement->conninfo = pg::Str(source.conninfo);
    statement->publications = Names(HELIOS_PG_LIST(source, publication));
    statement->options = Options(HELIOS_PG_LIST(source, options));
  };
  if (pg::CaseOf(node) == PG_QUERY__NODE__NODE_CREATE_SUBSCRIPTION_STMT) {
    take(*node->create_subscription_stmt);
  } else if (pg::CaseOf(node) == PG_QUERY__NODE__NODE_ALTER_SUBSCRIPTION_STMT) {
    take(*node->alter_subscription_stmt);
    statement->action = SubscriptionActionOf(node->alter_subscription_stmt->kind);
  } else {
    statement->action = ast::SubscriptionAction::kDrop;
    statement->name = pg::Str(node->drop_subscription_stmt->subname);
    statement->if_exists = node->drop_subscription_stmt->missing_ok;
  }
  return statement;
}

}  // namespace helios::sql

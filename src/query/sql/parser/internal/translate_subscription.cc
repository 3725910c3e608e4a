// CREATE, ALTER and DROP SUBSCRIPTION.

#include <memory>

#include "query/sql/ast/subscription.h"
#include "query/sql/parser/internal/translator.h"

namespace helios::sql {
namespace {

ast::SubscriptionAction SubscriptionActionOf(::AlterSubscriptionType kind) {
  switch (kind) {
    case ALTER_SUBSCRIPTION_CONNECTION:
      return ast::SubscriptionAction::kSetConnection;
    case ALTER_SUBSCRIPTION_SET_PUBLICATION:
      return ast::SubscriptionAction::kSetPublications;
    case ALTER_SUBSCRIPTION_ADD_PUBLICATION:
      return ast::SubscriptionAction::kAddPublications;
    case ALTER_SUBSCRIPTION_DROP_PUBLICATION:
      return ast::SubscriptionAction::kDropPublications;
    case ALTER_SUBSCRIPTION_REFRESH:
      return ast::SubscriptionAction::kRefresh;
    case ALTER_SUBSCRIPTION_ENABLED:
      return ast::SubscriptionAction::kSetEnabled;
    case ALTER_SUBSCRIPTION_SKIP:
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
    statement->publications = Names(source.publication);
    statement->options = Options(source.options);
  };
  if (pg::TagOf(node) == T_CreateSubscriptionStmt) {
    take(*pg::As<::CreateSubscriptionStmt>(node));
  } else if (pg::TagOf(node) == T_AlterSubscriptionStmt) {
    take(*pg::As<::AlterSubscriptionStmt>(node));
    statement->action = SubscriptionActionOf(pg::As<::AlterSubscriptionStmt>(node)->kind);
  } else {
    statement->action = ast::SubscriptionAction::kDrop;
    statement->name = pg::Str(pg::As<::DropSubscriptionStmt>(node)->subname);
    statement->if_exists = pg::As<::DropSubscriptionStmt>(node)->missing_ok;
  }
  return statement;
}

}  // namespace helios::sql

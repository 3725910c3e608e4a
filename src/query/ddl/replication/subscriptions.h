// CREATE, ALTER and DROP SUBSCRIPTION. The workers are in the module `subscriber`.
#pragma once

#include "common/base/status.h"
#include "common/catalog/snapshot.h"
#include "query/session/session_parts.h"
#include "query/sql/ast/subscription.h"

namespace helios::compute {

Status RunSubscription(SessionParts& session, const sql::ast::SubscriptionStatement& statement);

// Waits for the statements that change the subscription, and keeps later ones waiting until the
// transaction ends. A worker shows itself on the board under this lock, so DROP misses none.
Status LockSubscription(SessionCatalog& catalog, Oid subscription);

// The table takes the changes that come from now on, without a first copy.
Status SubscribeEmptyTable(SessionCatalog& catalog, const std::string& name,
                           const sql::ast::RelationName& table);

// 55006 if the database has subscriptions, whose slots would stay behind.
Status RequireNoSubscriptions(SessionCatalog& catalog, Oid database);

// 42809 unless a subscription can write to the relation.
Status CheckSubscriptionTarget(const catalog::Snapshot& snapshot, const catalog::Object& relation);

}  // namespace helios::compute

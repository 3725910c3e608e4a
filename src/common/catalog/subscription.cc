#include "common/catalog/subscription.h"

namespace helios::catalog {

std::vector<const Subscription*> Subscriptions(const Snapshot& snapshot) {
  std::vector<const Subscription*> subscriptions;
  for (const Object* object : snapshot.UsersOf(kPgSubscription)) {
    // Views that read pg_subscription use it too.
    if (object->kind() != ObjectKind::kSubscription) continue;
    subscriptions.push_back(static_cast<const Subscription*>(object));
  }
  return subscriptions;
}

const Subscription* FindSubscription(const Snapshot& snapshot, Oid oid) {
  const Object* const object = snapshot.Find(oid);
  const bool is_found = object != nullptr && object->kind() == ObjectKind::kSubscription;
  return is_found ? static_cast<const Subscription*>(object) : nullptr;
}

const Subscription* FindSubscription(const Snapshot& snapshot, std::string_view name) {
  return static_cast<const Subscription*>(
      snapshot.FindNamed(ObjectKind::kSubscription, kInvalidOid, name));
}

}  // namespace helios::catalog

#include "common/catalog/user_operator.h"

#include "common/base/hash.h"

namespace helios::catalog {

namespace {

// Above all OIDs. Other names may have the same key.
Oid KeyOf(std::string_view name) {
  uint64_t hash = 0;
  for (const char c : name) hash = HashCombine(hash, static_cast<unsigned char>(c));
  return 0x80000000u | static_cast<Oid>(hash);
}

}  // namespace

void UserOperator::UpdateSignature() {
  signature = name + "(" + std::to_string(left) + "," + std::to_string(right) + ")";
}

std::vector<const UserOperator*> OperatorsOfUsers(const Snapshot& snapshot, std::string_view name) {
  std::vector<const UserOperator*> operators;
  for (const Object* object : snapshot.UsersOf(KeyOf(name))) {
    if (object->kind() != ObjectKind::kOperator || object->name != name) continue;
    operators.push_back(static_cast<const UserOperator*>(object));
  }
  return operators;
}

const UserOperator* FindOperator(const Snapshot& snapshot, Oid oid) {
  const Object* object = snapshot.Find(oid);
  const bool found = object != nullptr && object->kind() == ObjectKind::kOperator;
  return found ? static_cast<const UserOperator*>(object) : nullptr;
}

const UserOperator* FindOperator(const Snapshot& snapshot, Oid schema, std::string_view name,
                                 Oid left, Oid right) {
  for (const UserOperator* op : OperatorsOfUsers(snapshot, name)) {
    if (op->schema == schema && op->left == left && op->right == right) return op;
  }
  return nullptr;
}

std::vector<Oid> UsedByOperator(const UserOperator& op) {
  std::vector<Oid> used = {kPgOperator, KeyOf(op.name), op.right};
  for (const Oid oid : {op.left, op.result, op.function}) {
    if (oid != kInvalidOid) used.push_back(oid);
  }
  return used;
}

}  // namespace helios::catalog

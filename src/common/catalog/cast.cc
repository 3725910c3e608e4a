#include "common/catalog/cast.h"

#include "common/base/hash.h"

namespace helios::catalog {

namespace {

constexpr Oid kPgCast = 2605;  // The catalog of casts stands for all of them.

// Above all OIDs. Other pairs of types may have the same key.
Oid KeyOf(Oid source, Oid target) {
  return 0x80000000u | static_cast<Oid>(HashCombine(uint64_t{source} << 32 | target, 0));
}

}  // namespace

std::string CastName(Oid source, Oid target) {
  return std::to_string(source) + " AS " + std::to_string(target);
}

const Cast* FindCast(const Snapshot& snapshot, Oid source, Oid target) {
  for (const Object* object : snapshot.UsersOf(KeyOf(source, target))) {
    if (object->kind() != ObjectKind::kCast) continue;
    const auto* cast = static_cast<const Cast*>(object);
    if (cast->source == source && cast->target == target) return cast;
  }
  return nullptr;
}

std::vector<const Cast*> Casts(const Snapshot& snapshot) {
  std::vector<const Cast*> casts;
  for (const Object* object : snapshot.UsersOf(kPgCast)) {
    // Views that read pg_cast use it too.
    if (object->kind() == ObjectKind::kCast) casts.push_back(static_cast<const Cast*>(object));
  }
  return casts;
}

std::vector<Oid> UsedByCast(const Cast& cast) {
  std::vector<Oid> used = {kPgCast, KeyOf(cast.source, cast.target), cast.source, cast.target};
  if (cast.function != kInvalidOid) used.push_back(cast.function);
  return used;
}

}  // namespace helios::catalog

#include "common/catalog/collation.h"

#include <algorithm>

#include "common/catalog/mysql_collations.h"

namespace helios::catalog {

namespace {

// The OIDs of those of ICU follow each other as their locales do in the list. Columns and indexes
// refer to them by OID: a locale that is new goes to the end, and none goes away.
constexpr Oid kUcsBasicCollation = 13800;
constexpr Oid kCUtf8Collation = 13801;
constexpr Oid kFirstIcuCollation = 13810;
constexpr Oid kPgCUtf8Collation = 15900;
constexpr Oid kUnicodeCollation = 15901;

constexpr std::string_view kIcuLocales =
#include "common/catalog/internal/icu_locales.def"
    ;

Collation MakePredefined(Oid oid, std::string name, char provider, std::string locale) {
  Collation collation;
  collation.oid = oid;
  collation.name = std::move(name);
  collation.schema = kPgCatalogSchema;
  collation.owner = kBootstrapRole;
  collation.provider = provider;
  collation.locale = std::move(locale);
  return collation;
}

std::vector<Collation> MakeAllPredefined() {
  std::vector<Collation> all;
  all.push_back(MakePredefined(kDefaultCollation, "default", 'd', ""));
  all.push_back(MakePredefined(kCCollation, "C", 'c', "C"));
  all.push_back(MakePredefined(kPosixCollation, "POSIX", 'c', "POSIX"));
  all.push_back(MakePredefined(kUcsBasicCollation, "ucs_basic", 'c', "C"));
  all.push_back(MakePredefined(kCUtf8Collation, "C.utf8", 'c', "C.utf8"));
  Oid oid = kFirstIcuCollation;
  for (std::string_view rest = kIcuLocales; !rest.empty();) {
    const size_t end = rest.find(' ');
    const std::string locale(rest.substr(0, end));
    all.push_back(MakePredefined(oid++, locale + "-x-icu", 'i', locale));
    rest.remove_prefix(end == std::string_view::npos ? rest.size() : end + 1);
  }
  oid = kFirstMySqlCollation;
  for (const MySqlCollation& own : MySqlCollations()) {
    const bool is_by_bytes = own.locale == "C";
    all.push_back(MakePredefined(oid++, std::string(own.name), is_by_bytes ? 'c' : 'i',
                                 std::string(own.locale)));
    all.back().deterministic = is_by_bytes;
  }
  all.push_back(MakePredefined(kPgCUtf8Collation, "pg_c_utf8", 'c', "C.utf8"));
  all.push_back(MakePredefined(kUnicodeCollation, "unicode", 'i', "und"));
  return all;
}

}  // namespace

std::span<const Collation> PredefinedCollations() {
  static const auto* const all = new std::vector<Collation>(MakeAllPredefined());
  return *all;
}

std::vector<const Collation*> CollationsOfUsers(const Snapshot& snapshot) {
  std::vector<const Collation*> collations;
  for (const Object* object : snapshot.UsersOf(kPgCollation)) {
    // Views that read pg_collation use it too.
    if (object->kind() != ObjectKind::kCollation) continue;
    collations.push_back(static_cast<const Collation*>(object));
  }
  return collations;
}

const Collation* FindCollation(const Snapshot& snapshot, Oid oid) {
  if (oid >= kFirstUserOid) {
    const Object* object = snapshot.Find(oid);
    const bool is_collation = object != nullptr && object->kind() == ObjectKind::kCollation;
    return is_collation ? static_cast<const Collation*>(object) : nullptr;
  }
  const std::span<const Collation> all = PredefinedCollations();
  const auto found = std::ranges::lower_bound(all, oid, {}, &Object::oid);
  return found == all.end() || found->oid != oid ? nullptr : &*found;
}

const Collation* FindCollation(const Snapshot& snapshot, Oid schema, std::string_view name) {
  if (schema == kPgCatalogSchema) {
    const std::span<const Collation> all = PredefinedCollations();
    const auto found = std::ranges::find(all, name, &Object::name);
    return found == all.end() ? nullptr : &*found;
  }
  for (const Collation* collation : CollationsOfUsers(snapshot)) {
    if (collation->schema == schema && collation->name == name) return collation;
  }
  return nullptr;
}

bool HasLinguisticLocale(const Snapshot& snapshot) {
  const Database* const database = snapshot.FindDatabase(snapshot.database());
  return database != nullptr && !database->locale.empty();
}

const Collation* FindOrder(const Snapshot& snapshot, Oid oid) {
  if (oid != kDefaultCollation || !HasLinguisticLocale(snapshot))
    return FindCollation(snapshot, oid);
  const std::span<const Collation> all = PredefinedCollations();
  const auto found = std::ranges::find(all, snapshot.FindDatabase(snapshot.database())->locale,
                                       &Collation::locale);
  return found == all.end() ? nullptr : &*found;
}

Oid CollationOf(const Snapshot& snapshot, Oid type) {
  const TypeInfo* info = FindType(type);
  if (info != nullptr && info->category == TypeCategory::kArray) {
    return CollationOf(snapshot, info->element);
  }
  if (info != nullptr) {
    if (type == type_oid::kName) return kCCollation;
    return info->category == TypeCategory::kString ? kDefaultCollation : kInvalidOid;
  }
  const UserType* user = snapshot.FindUserType(type);
  if (user == nullptr || user->type_kind != UserType::TypeKind::kDomain) return kInvalidOid;
  if (!user->fields.empty()) return user->fields[0].collation;
  return CollationOf(snapshot, user->base.oid);
}

Oid CollationOf(const Snapshot& snapshot, const Column& column) {
  return column.collation != kInvalidOid ? column.collation
                                         : CollationOf(snapshot, column.type.oid);
}

Oid CollationOf(const Snapshot& snapshot, const Table& table, const IndexKey& key) {
  if (key.collation != kInvalidOid) return key.collation;
  const Column* column = table.FindColumn(key.column);
  return column == nullptr ? CollationOf(snapshot, key.type.oid) : CollationOf(snapshot, *column);
}

void SetDomainCollation(Oid collation, UserType* domain) {
  domain->fields.clear();
  if (collation == kInvalidOid) return;
  Column& value = domain->fields.emplace_back();
  value.type = {kInvalidOid};
  value.collation = collation;
}

}  // namespace helios::catalog

#include "query/session/catalog_records.h"

#include <fmt/core.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <utility>

#include "common/catalog/databases.h"
#include "query/session/access/predefined_roles.h"

namespace helios::compute {

namespace {

using ObjectPtr = std::shared_ptr<const catalog::Object>;

// Begins the keys of spaces that are to be erased. The value has the groups, in decimal digits with
// blanks between them.
constexpr std::string_view kDroppedPrefix = "dropped/";

std::string DroppedKey(hidb::SpaceId space) {
  return std::string(kDroppedPrefix) + std::to_string(space);
}

// Empty: these are no numbers.
std::vector<uint32_t> ParseNumbers(std::string_view digits) {
  std::vector<uint32_t> numbers;
  const char* at = digits.data();
  const char* const end = at + digits.size();
  while (true) {
    const auto parsed = std::from_chars(at, end, numbers.emplace_back());
    if (parsed.ec != std::errc()) return {};
    if (parsed.ptr == end) return numbers;
    if (*parsed.ptr != ' ') return {};
    at = parsed.ptr + 1;
  }
}

Status ReadDropped(std::string_view key, std::string_view value, Catalogs* catalogs) {
  const std::vector<hidb::SpaceId> space = ParseNumbers(key.substr(kDroppedPrefix.size()));
  std::vector<uint32_t> groups = ParseNumbers(value);
  if (space.size() != 1 || groups.empty()) {
    return Error(ErrorCode::kDataCorrupted).Message("catalog record \"{}\" is damaged", key);
  }
  catalogs->dropped_spaces[space.front()] = std::move(groups);
  return Status::Ok();
}

// The number alone for what all databases share, and for what is in the first one: so wrote
// releases with one database.
std::string RecordKey(Oid database, const catalog::Object& object) {
  const std::string own = std::to_string(object.oid);
  if (catalog::IsShared(object) || database == catalog::kHeliosDatabase) return own;
  return std::to_string(database) + "/" + own;
}

// The database that the key of a record names, if it names one.
Oid DatabaseOf(std::string_view key) {
  const size_t slash = key.find('/');
  if (slash == std::string_view::npos) return catalog::kHeliosDatabase;
  Oid database = kInvalidOid;
  std::from_chars(key.data(), key.data() + slash, database);
  return database;
}

// The object that the key of a record names. None: the record is of another kind.
std::optional<Oid> ObjectOf(std::string_view key) {
  if (key.empty() || key.front() < '0' || key.front() > '9') return std::nullopt;
  const std::vector<uint32_t> numbers = ParseNumbers(key.substr(key.find('/') + 1));
  return numbers.size() == 1 ? std::optional(numbers.front()) : std::nullopt;
}

// The records of one commit, on their way into the catalogs.
class RecordEditor {
 public:
  explicit RecordEditor(const Catalogs& before) : before_(before), next_(before) {}

  // False: the record cannot be applied by itself.
  Result<bool> Add(const hidb::CatalogRecord& record) {
    if (record.key.starts_with(kDroppedPrefix)) {
      HELIOS_TRY(ReadDropped(record.key, record.value.value_or("0"), &next_));
      if (record.value.has_value()) return true;
      next_.dropped_spaces.erase(ParseNumbers(record.key.substr(kDroppedPrefix.size())).front());
      return true;
    }
    const std::optional<Oid> oid = ObjectOf(record.key);
    if (!oid.has_value()) return false;
    ObjectPtr object;
    if (record.value.has_value()) {
      HELIOS_TRY(object, catalog::DecodeObject(*record.value));
    }
    const catalog::Object* const known =
        object != nullptr ? object.get() : before_.databases.begin()->second->Find(*oid);
    if (known == nullptr || !catalog::IsShared(*known)) {
      return Change(DatabaseOf(record.key), *oid, object);
    }
    const bool is_database = known->kind() == catalog::ObjectKind::kDatabase;
    if (is_database && (object == nullptr || !before_.databases.contains(*oid))) return false;
    for (const auto& [database, snapshot] : before_.databases) Change(database, *oid, object);
    return true;
  }

  Catalogs Finish() && {
    ++next_.version;
    for (auto& [database, editor] : editors_) {
      next_.databases[database] = editor.Finish(next_.version);
    }
    return std::move(next_);
  }

 private:
  // `object` null: it is removed. A name may go from one object to another in any order.
  bool Change(Oid database, Oid oid, const ObjectPtr& object) {
    const std::shared_ptr<const catalog::Snapshot> snapshot = before_.Find(database);
    if (snapshot == nullptr) return false;
    auto editor = editors_.find(database);
    if (editor == editors_.end()) editor = editors_.try_emplace(database, snapshot).first;
    if (object == nullptr) {
      editor->second.Remove(oid);
    } else {
      editor->second.Put(object);
    }
    return true;
  }

  const Catalogs& before_;
  Catalogs next_;
  std::map<Oid, catalog::Editor> editors_;
};

// `decoded`, made as a change of `before`.
std::shared_ptr<const catalog::Snapshot> AsChangeOf(
    const std::shared_ptr<const catalog::Snapshot>& before, const catalog::Snapshot& decoded) {
  catalog::Editor editor(before);
  bool has_changed = false;
  for (const auto& [oid, object] : before->objects()) {
    if (decoded.Find(oid) != nullptr) continue;
    editor.Remove(oid);
    has_changed = true;
  }
  for (const auto& [oid, object] : decoded.objects()) {
    const catalog::Object* const old = before->Find(oid);
    if (old != nullptr && catalog::EncodeObject(*old) == catalog::EncodeObject(*object)) continue;
    editor.Put(object);
    has_changed = true;
  }
  return has_changed ? editor.Finish(decoded.version()) : before;
}

}  // namespace

std::shared_ptr<const catalog::Snapshot> Catalogs::Find(Oid database) const {
  const auto found = databases.find(database);
  return found == databases.end() ? nullptr : found->second;
}

std::shared_ptr<const catalog::Snapshot> Catalogs::Begin(Oid database) const {
  catalog::Editor editor(catalog::EmptySnapshot(database));
  if (!databases.empty()) {
    for (const auto& [oid, object] : databases.begin()->second->objects()) {
      if (catalog::IsShared(*object)) editor.Put(object);
    }
  }
  return editor.Finish(version);
}

hidb::CatalogRecord RecordOf(Oid database, const catalog::Object& object) {
  return {RecordKey(database, object), catalog::EncodeObject(object)};
}

hidb::CatalogRecord RemovalOf(Oid database, const catalog::Object& object) {
  return {RecordKey(database, object), std::nullopt};
}

hidb::CatalogRecord RecordOfDropped(hidb::SpaceId space, const std::vector<uint32_t>& groups) {
  return {DroppedKey(space), fmt::format("{}", fmt::join(groups, " "))};
}

hidb::CatalogRecord RemovalOfDropped(hidb::SpaceId space) {
  return {DroppedKey(space), std::nullopt};
}

Result<Catalogs> DecodeCatalogs(const std::vector<hidb::CatalogRecord>& records, uint64_t version) {
  Catalogs catalogs{.version = version, .databases = {}, .dropped_spaces = {}};
  std::vector<ObjectPtr> shared;
  std::map<Oid, std::vector<ObjectPtr>> own;
  for (const hidb::CatalogRecord& record : records) {
    if (!record.value.has_value()) continue;
    if (record.key.starts_with(kDroppedPrefix)) {
      HELIOS_TRY(ReadDropped(record.key, *record.value, &catalogs));
      continue;
    }
    HELIOS_TRY(ObjectPtr object, catalog::DecodeObject(*record.value));
    if (catalog::IsShared(*object)) {
      if (object->kind() == catalog::ObjectKind::kDatabase) own[object->oid];
      shared.push_back(std::move(object));
    } else {
      own[DatabaseOf(record.key)].push_back(std::move(object));
    }
  }
  // Predefined roles that somebody has commented on have a record.
  for (const auto& role : PredefinedRoles()) {
    if (std::ranges::find(shared, role->oid, &catalog::Object::oid) == shared.end()) {
      shared.push_back(role);
    }
  }
  for (const auto& [database, objects] : own) {
    catalog::Editor editor(catalog::EmptySnapshot(database));
    for (const ObjectPtr& object : shared) editor.Put(object);
    if (editor.current().FindDatabase(database) == nullptr) {
      return Error(ErrorCode::kDataCorrupted)
          .Message("a catalog record belongs to database {}, which does not exist", database);
    }
    for (const ObjectPtr& object : objects) editor.Put(object);
    catalogs.databases[database] = editor.Finish(version);
  }
  return catalogs;
}

Result<std::optional<Catalogs>> ApplyRecords(const Catalogs& before,
                                             const std::vector<hidb::CatalogRecord>& records) {
  RecordEditor editor(before);
  for (const hidb::CatalogRecord& record : records) {
    HELIOS_TRY(const bool is_applied, editor.Add(record));
    if (!is_applied) return std::optional<Catalogs>();
  }
  return std::optional(std::move(editor).Finish());
}

Catalogs KeepUnchanged(const Catalogs& before, Catalogs decoded) {
  for (auto& [database, snapshot] : decoded.databases) {
    const std::shared_ptr<const catalog::Snapshot> old = before.Find(database);
    if (old != nullptr) snapshot = AsChangeOf(old, *snapshot);
  }
  return decoded;
}

}  // namespace helios::compute

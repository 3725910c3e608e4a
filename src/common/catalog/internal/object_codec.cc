// Catalog objects as JSON records (docs/formats/catalog.md). Every object names its kind; fields at
// their default are left out, unknown fields are ignored, so that older and newer servers of one
// format version read each other's records.

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/base/check.h"
#include "common/catalog/field_options.h"
#include "common/catalog/index_methods.h"
#include "common/catalog/internal/publication_fields.h"
#include "common/catalog/internal/record_io.h"
#include "common/catalog/internal/shard_fields.h"
#include "common/catalog/internal/small_object_fields.h"
#include "common/catalog/internal/subscription_fields.h"
#include "common/catalog/internal/value_fields.h"
#include "common/catalog/object_kinds.h"
#include "common/catalog/objects.h"
#include "common/catalog/partition.h"
#include "common/catalog/policy.h"
#include "common/catalog/routine.h"
#include "common/catalog/rule.h"
#include "common/catalog/text_search.h"
#include "common/catalog/trigger.h"

namespace helios::catalog {
namespace {

using nlohmann::json;

constexpr auto kAclFields = [](auto& io, AclEntry& entry) {
  io.Field("grantee", entry.grantee);
  io.Field("grantor", entry.grantor);
  io.Field("privileges", entry.privileges);
  io.Field("grantable", entry.grantable);
};

constexpr auto kDefaultPrivilegesFields = [](auto& io, DefaultPrivileges& defaults) {
  io.Field("role", defaults.role);
  io.Field("object_type", defaults.object_type);
  io.List("acl", defaults.acl, kAclFields);
};

template <typename Io>
void TypeFields(Io& io, SqlType& type) {
  io.Field("type", type.oid);
  io.Field("typmod", type.typmod, -1);
}

constexpr auto kColumnFields = [](auto& io, Column& column) {
  io.Field("number", column.number);
  io.Field("name", column.name);
  TypeFields(io, column.type);
  io.Field("not_null", column.not_null);
  io.Field("default", column.default_sql);
  io.Field("generated", column.generated);
  io.Field("virtual", column.is_virtual);
  io.Field("refuses_new_nulls", column.refuses_new_nulls);
  io.Field("not_null_name", column.not_null_name);
  io.Enum("identity", column.identity);
  io.Field("sequence", column.sequence);
  io.Field("collation", column.collation);
  io.Field("dropped", column.dropped);
  io.Field("local", column.is_local, true);
  io.Field("storage", column.storage);
  io.Field("statistics_target", column.statistics_target, int16_t{-1});
  io.Field("options", column.options);
  io.Optional("missing", column.missing_text);
  io.Field("declared_type", column.declared_type);
  io.Field("foreign_options", column.foreign_options);
  io.OptionalList("acl", column.acl, kAclFields);
  io.Statistics("statistics", column.statistics);
};

constexpr auto kConstraintFields = [](auto& io, Constraint& constraint) {
  io.Field("oid", constraint.oid);
  io.Field("name", constraint.name);
  io.Enum("kind", constraint.kind);
  io.Field("columns", constraint.columns);
  io.Field("check", constraint.check_sql);
  io.Field("index", constraint.index);
  io.Field("operators", constraint.operators);
  io.Optional("temporal_key", constraint.temporal_key);
  io.Field("referenced_table", constraint.referenced_table);
  io.Field("referenced_columns", constraint.referenced_columns);
  io.Enum("on_delete", constraint.on_delete);
  io.Enum("on_update", constraint.on_update);
  io.Field("on_delete_set_columns", constraint.on_delete_set_columns);
  io.Field("period", constraint.has_period);
  io.Field("match_full", constraint.match_full);
  io.Field("deferrable", constraint.deferrable);
  io.Field("initially_deferred", constraint.initially_deferred);
  io.Field("validated", constraint.validated, true);
  io.Field("enforced", constraint.enforced, true);
  io.Field("no_inherit", constraint.no_inherit);
  io.Field("local", constraint.is_local, true);
  io.Field("comment", constraint.comment);
};

constexpr auto kTriggerFields = [](auto& io, Trigger& trigger) {
  io.Field("oid", trigger.oid);
  io.Field("name", trigger.name);
  io.Field("function", trigger.function);
  io.Field("type", trigger.type);
  io.Field("columns", trigger.columns);
  io.Field("when", trigger.when_sql);
  io.Field("arguments", trigger.arguments);
  io.Field("old_table", trigger.old_table);
  io.Field("new_table", trigger.new_table);
  io.Field("constraint", trigger.constraint);
  io.Field("from_table", trigger.from_table);
  io.Field("deferrable", trigger.deferrable);
  io.Field("initially_deferred", trigger.initially_deferred);
  io.Field("enabled", trigger.enabled, 'O');
  io.Field("comment", trigger.comment);
};

constexpr auto kPolicyFields = [](auto& io, Policy& policy) {
  io.Field("oid", policy.oid);
  io.Field("name", policy.name);
  io.Enum("command", policy.command);
  io.Field("permissive", policy.permissive, true);
  io.Field("roles", policy.roles);
  io.Field("using", policy.using_sql);
  io.Field("check", policy.check_sql);
  io.Field("comment", policy.comment);
};

constexpr auto kPartitionPartFields = [](auto& io, PartitionKey::Part& part) {
  io.Field("column", part.column);
  io.Field("expression", part.expression_sql);
  TypeFields(io, part.type);
  io.Field("collation", part.collation);
};

constexpr auto kBoundValueFields = [](auto& io, PartitionBound::Value& value) {
  io.Enum("kind", value.kind);
  io.Field("text", value.text);
};

constexpr auto kIndexKeyFields = [](auto& io, IndexKey& key) {
  io.Field("column", key.column);
  io.Field("expression", key.expression_sql);
  TypeFields(io, key.type);
  io.Field("descending", key.descending);
  io.Field("nulls_first", key.nulls_first);
  io.Field("collation", key.collation);
  io.Field("opclass", key.opclass);
};

constexpr auto kLabelFields = [](auto& io, EnumLabel& label) {
  io.Field("sort_key", label.sort_key);
  io.Field("oid", label.oid);
  io.Field("label", label.label);
};

template <typename Io>
void Fields(Io& io, Role& role) {
  io.Field("superuser", role.superuser);
  io.Field("inherit", role.inherit, true);
  io.Field("create_role", role.create_role);
  io.Field("create_db", role.create_db);
  io.Field("can_login", role.can_login);
  io.Field("replication", role.replication);
  io.Field("bypass_rls", role.bypass_rls);
  io.Field("connection_limit", role.connection_limit, -1);
  io.Field("password", role.password);
  io.Optional("valid_until_us", role.valid_until_us);
  io.Field("member_of", role.member_of);
  io.Field("admin_of", role.admin_of);
  io.Field("cannot_set", role.cannot_set);
  io.Field("inherits_from", role.inherits_from);
  io.Field("settings", role.settings);
  io.List("tokens", role.tokens, kTokenFields);
}

template <typename Io>
void Fields(Io& io, Database& database) {
  io.Field("is_template", database.is_template);
  io.Field("allows_connections", database.allows_connections, true);
  io.Field("logs_changes", database.logs_changes);
  io.Field("locale", database.locale);
  io.Field("connection_limit", database.connection_limit, -1);
  io.Field("settings", database.settings);
  io.List("default_privileges", database.default_privileges, kDefaultPrivilegesFields);
}

template <typename Io>
void Fields(Io& io, Schema& schema) {
  io.List("default_privileges", schema.default_privileges, kDefaultPrivilegesFields);
  io.Field("default_collation", schema.default_collation);
}

// How the table is divided, and what it holds of the table that it is a part of.
template <typename Io>
void PartitionFields(Io& io, Table& table) {
  PartitionKey key = table.partition_key.has_value() ? *table.partition_key : PartitionKey();
  char strategy = table.partition_key.has_value() ? static_cast<char>(key.strategy) : '\0';
  io.Field("partition_strategy", strategy);
  io.List("partition_key", key.parts, kPartitionPartFields);
  if (strategy != '\0' && !table.partition_key.has_value()) {
    key.strategy = static_cast<PartitionKey::Strategy>(strategy);
    table.partition_key = std::move(key);
  }
  io.Field("partitions", table.partitions);
  io.Field("partition_of", table.partition_of);
  if (table.partition_of == kInvalidOid) return;
  // Only a reader finds none: what is written has a bound.
  if (!table.partition_bound.has_value()) table.partition_bound = PartitionBound();
  PartitionBound& bound = *table.partition_bound;
  io.Field("partition_default", bound.is_default);
  io.List("partition_from", bound.lower, kBoundValueFields);
  io.List("partition_to", bound.upper, kBoundValueFields);
  io.List("partition_in", bound.list, kBoundValueFields);
  io.Field("partition_modulus", bound.modulus);
  io.Field("partition_remainder", bound.remainder);
}

template <typename Io>
void Fields(Io& io, Table& table) {
  io.Enum("table_kind", table.table_kind);
  io.Field("temporary", table.temporary);
  io.Field("unlogged", table.unlogged);
  io.Enum("on_commit", table.on_commit);
  ShardFields(io, table);
  io.List("columns", table.columns, kColumnFields);
  io.List("constraints", table.constraints, kConstraintFields);
  io.List("triggers", table.triggers, kTriggerFields);
  io.List("policies", table.policies, kPolicyFields);
  io.Field("row_security", table.has_row_security);
  io.Field("force_row_security", table.forces_row_security);
  io.Field("indexes", table.indexes);
  io.Field("referenced_by", table.referenced_by);
  io.Field("view_sql", table.view_sql);
  io.Field("depends_on", table.depends_on);
  io.Field("view_dialect", table.view_dialect);
  io.Field("binds_late", table.binds_late);
  io.Field("default_collation", table.default_collation);
  io.Options(table);
  io.Field("foreign_server", table.foreign_server);
  io.Field("foreign_options", table.foreign_options);
  io.Field("primary_key", table.primary_key);
  PartitionFields(io, table);
  io.Field("inherits", table.inherits);
  io.Field("analyzed_rows", table.analyzed_rows);
  IdentityFields(io, table);
}

// Inverted indexes are written as such. Records that say `gin` come from releases that made btrees
// of them, and their entries still are (docs/formats/catalog.md).
template <typename Io>
void MethodField(Io& io, Index& index) {
  std::string method = index.method == "gin" ? "inverted" : index.method;
  // An earlier release must not take it for its own.
  if (index.has_cells) method = "inverted_" + method;
  io.Field("method", method, std::string("btree"));
  if (method == "inverted_gist" || method == "inverted_spgist") {
    if (!index.has_cells) index.has_cells = true;
    method.erase(0, method.find('_') + 1);
  }
  const bool was_btree = method == "gin";
  method = method == "inverted" ? "gin" : was_btree ? "btree" : method;
  // Writing leaves the object alone.
  if (method != index.method) index.method = std::move(method);
  if (!was_btree) return;
  for (IndexKey& key : index.keys) key.opclass.clear();
}

template <typename Io>
void Fields(Io& io, Index& index) {
  io.Field("table", index.table);
  io.Field("storage_id", index.storage_id);
  io.Field("unique", index.unique);
  io.Field("primary", index.primary);
  io.Field("nulls_distinct", index.nulls_distinct, true);
  io.List("keys", index.keys, kIndexKeyFields);
  MethodField(io, index);
  io.Field("included", index.included);
  io.Field("predicate", index.predicate_sql);
  io.Enum("state", index.state);
  io.Field("constraint", index.constraint);
  io.Field("partition_of", index.partition_of);
  io.Field("local_name", index.local_name);

  io.Options(index);
}

template <typename Io>
void Fields(Io& io, Extension& extension) {
  io.Field("version", extension.version);
  io.Field("relocatable", extension.is_relocatable);
  io.Field("required", extension.required);
  io.Field("members", extension.members);
  io.Field("dumped_tables", extension.dumped_tables);
}

template <typename Io>
void Fields(Io& io, SearchConfiguration& configuration) {
  io.Field("mapping", configuration.mapping);
}

template <typename Io>
void Fields(Io& io, SearchDictionary& dictionary) {
  io.Field("template", dictionary.method);
  io.Field("options", dictionary.options);
}

template <typename Io>
void Fields(Io& io, Rule& rule) {
  io.Field("table", rule.table);
  io.Enum("event", rule.event);
  io.Field("instead", rule.is_instead);
  io.Field("enabled", rule.enabled, 'O');
  io.Field("condition", rule.condition);
  io.List("actions", rule.actions,
          [](auto& item, Definition& action) { item.Field("sql", action); });
}

template <typename Io>
void Fields(Io& io, Sequence& sequence) {
  io.Field("type", sequence.type, type_oid::kInt8);
  io.Field("start", sequence.start, int64_t{1});
  io.Field("increment", sequence.increment, int64_t{1});
  io.Field("minimum", sequence.minimum, int64_t{1});
  io.Field("maximum", sequence.maximum, INT64_MAX);
  io.Field("cache", sequence.cache, int64_t{1});
  io.Field("cycle", sequence.cycle);
  io.Field("owned_by_table", sequence.owned_by_table);
  io.Field("owned_by_column", sequence.owned_by_column);
  io.Field("identity", sequence.identity);
  io.Field("storage_id", sequence.storage_id);
}

template <typename Io>
void Fields(Io& io, UserType& type) {
  io.Enum("type_kind", type.type_kind);
  io.Field("array_oid", type.array_oid);
  io.List("labels", type.labels, kLabelFields);
  TypeFields(io, type.base);
  io.Field("not_null", type.not_null);
  io.Field("default", type.default_sql);
  io.List("checks", type.checks, kConstraintFields);
  io.Field("set_members", type.set_members);
  io.List("fields", type.fields, kColumnFields);
  io.Field("collation", type.collation);
  io.Field("subtype_diff", type.subtype_diff);
}

constexpr auto kArgumentFields = [](auto& io, RoutineArgument& argument) {
  io.Field("name", argument.name);
  TypeFields(io, argument.type);
  io.Enum("mode", argument.mode);
  io.Field("default", argument.default_sql);
  io.Field("declared_type", argument.declared_type);
};

template <typename Io>
void Fields(Io& io, Routine& routine) {
  io.Enum("routine_kind", routine.routine_kind);
  io.List("arguments", routine.arguments, kArgumentFields);
  TypeFields(io, routine.result);
  io.Field("declared_result", routine.declared_result);
  io.Field("returns_set", routine.returns_set);
  io.Field("language", routine.language);
  io.Field("dialect", routine.dialect);
  io.Field("body", routine.body);
  io.Field("analyzed_body", routine.analyzed_body);
  io.Field("returns_expression", routine.returns_expression);
  io.Field("binds_late", routine.binds_late);
  io.Field("volatility", routine.volatility, 'v');
  io.Field("strict", routine.strict);
  io.Field("security_definer", routine.security_definer);
  io.Field("chains_ownership", routine.chains_ownership);
  io.Field("leakproof", routine.leakproof);
  io.Field("parallel", routine.parallel, 'u');
  io.Field("cost", routine.cost, 100.0);
  io.Field("rows", routine.rows);
  io.Field("settings", routine.settings);
  io.Field("depends_on", routine.depends_on);
  if (!routine.is_aggregate()) return;
  if (!routine.aggregate.has_value()) routine.aggregate.emplace();
  Fields(io, *routine.aggregate);
}

template <typename Io>
void CommonFields(Io& io, Object& object) {
  io.Field("oid", object.oid);
  io.Field("name", object.name);
  io.Field("schema", object.schema);
  io.Field("owner", object.owner);
  io.OptionalList("acl", object.acl, kAclFields);
}

template <typename T>
std::shared_ptr<Object> ReadAs(RecordReader& reader) {
  auto object = std::make_shared<T>();
  Fields(reader, *object);
  return object;
}

// Writing visits const objects through the same field lists; it changes nothing.
template <typename T>
void WriteAs(RecordWriter& writer, const Object& object) {
  Fields(writer, const_cast<T&>(static_cast<const T&>(object)));
}

template <typename T>
std::shared_ptr<Object> CopyAs(const Object& object) {
  return std::make_shared<T>(static_cast<const T&>(object));
}

struct RecordKind {
  ObjectKind kind;
  std::string_view name;
  std::shared_ptr<Object> (*read)(RecordReader& reader);
  void (*write)(RecordWriter& writer, const Object& object);
  std::shared_ptr<Object> (*copy)(const Object& object);
};

template <typename T>
constexpr RecordKind KindOf(ObjectKind kind, std::string_view name) {
  return {kind, name, ReadAs<T>, WriteAs<T>, CopyAs<T>};
}

// Every kind of object, with the name that its records have.
constexpr RecordKind kRecordKinds[] = {
    KindOf<Role>(ObjectKind::kRole, "role"),
    KindOf<Database>(ObjectKind::kDatabase, "database"),
    KindOf<Schema>(ObjectKind::kSchema, "schema"),
    KindOf<Table>(ObjectKind::kTable, "table"),
    KindOf<Index>(ObjectKind::kIndex, "index"),
    KindOf<Sequence>(ObjectKind::kSequence, "sequence"),
    KindOf<UserType>(ObjectKind::kType, "type"),
    KindOf<Extension>(ObjectKind::kExtension, "extension"),
    KindOf<Wrapper>(ObjectKind::kWrapper, "wrapper"),
    KindOf<ForeignServer>(ObjectKind::kServer, "server"),
    KindOf<UserMapping>(ObjectKind::kUserMapping, "user_mapping"),
    KindOf<Routine>(ObjectKind::kRoutine, "routine"),
    KindOf<Cast>(ObjectKind::kCast, "cast"),
    KindOf<Collation>(ObjectKind::kCollation, "collation"),
    KindOf<EventTrigger>(ObjectKind::kEventTrigger, "event_trigger"),
    KindOf<UserOperator>(ObjectKind::kOperator, "operator"),
    KindOf<StatisticsObject>(ObjectKind::kStatistics, "statistics"),
    KindOf<Publication>(ObjectKind::kPublication, "publication"),
    KindOf<PublishedTable>(ObjectKind::kPublishedTable, "published_table"),
    KindOf<PublishedSchema>(ObjectKind::kPublishedSchema, "published_schema"),
    KindOf<Subscription>(ObjectKind::kSubscription, "subscription"),
    KindOf<SearchConfiguration>(ObjectKind::kSearchConfiguration, "search_configuration"),
    KindOf<SearchDictionary>(ObjectKind::kSearchDictionary, "search_dictionary"),
    KindOf<Rule>(ObjectKind::kRule, "rule"),
};
static_assert(std::size(kRecordKinds) == kObjectKinds.size(), "a kind has no records");

const RecordKind& RecordKindOf(ObjectKind kind) {
  const auto* const found = std::ranges::find(kRecordKinds, kind, &RecordKind::kind);
  HELIOS_CHECK(found != std::end(kRecordKinds));
  return *found;
}

Status Corrupt(std::string_view bytes, std::string_view why) {
  return Error(ErrorCode::kDataCorrupted)
      .Message("malformed catalog record: {}", why)
      .Detail("The record starts with \"{}\".", bytes.substr(0, 60));
}

}  // namespace

std::shared_ptr<Object> CopyOf(const Object& object) {
  return RecordKindOf(object.kind()).copy(object);
}

std::string EncodeObject(const Object& object) {
  json record = json::object();
  RecordWriter writer(&record);
  CommonFields(writer, const_cast<Object&>(object));
  if (!object.comments.empty()) {
    json comments = json::object();
    for (const auto& [sub_object, text] : object.comments) {
      comments[std::to_string(sub_object)] = text;
    }
    record["comments"] = std::move(comments);
  }
  const RecordKind& kind = RecordKindOf(object.kind());
  record["kind"] = std::string(kind.name);
  kind.write(writer, object);
  return record.dump(-1, ' ', false, json::error_handler_t::replace);
}

Result<std::shared_ptr<const Object>> DecodeObject(std::string_view bytes) {
  const json record = json::parse(bytes, nullptr, /*allow_exceptions=*/false);
  if (!record.is_object()) return Corrupt(bytes, "not a JSON object");
  try {
    RecordReader reader(&record);
    const auto* const kind =
        std::ranges::find(kRecordKinds, record.value("kind", ""), &RecordKind::name);
    if (kind == std::end(kRecordKinds)) return Corrupt(bytes, "unknown kind");
    std::shared_ptr<Object> object = kind->read(reader);
    CommonFields(reader, *object);
    const auto comments = record.find("comments");
    if (comments != record.end()) {
      for (const auto& [sub_object, text] : comments->items()) {
        object->comments[std::stoi(sub_object)] = text.get<std::string>();
      }
    }
    if (object->oid == kInvalidOid || object->name.empty()) {
      return Corrupt(bytes, "no oid or no name");
    }
    if (!AreShardsSound(record)) return Corrupt(bytes, "shards that are not of one table");
    if (object->kind() == ObjectKind::kIndex &&
        FindIndexMethod(static_cast<Index&>(*object).method) == nullptr) {
      return Corrupt(bytes, "unknown index method");
    }
    if (object->kind() == ObjectKind::kRoutine) static_cast<Routine&>(*object).UpdateSignature();
    if (object->kind() == ObjectKind::kOperator) {
      static_cast<UserOperator&>(*object).UpdateSignature();
    }
    if (object->kind() == ObjectKind::kStatistics) {
      static_cast<StatisticsObject&>(*object).CheckFacts();
    }
    return std::shared_ptr<const Object>(std::move(object));
  } catch (const std::exception& error) {  // nlohmann-json and std::stoi throw on wrong types.
    return Corrupt(bytes, error.what());
  }
}

}  // namespace helios::catalog

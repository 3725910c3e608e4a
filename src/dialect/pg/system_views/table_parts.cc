// Indexes, constraints, sequences, comments and rules: what belongs to tables besides columns.

#include <algorithm>
#include <deque>
#include <unordered_map>

#include "common/catalog/cast.h"
#include "common/catalog/derived_data.h"
#include "common/catalog/event_trigger.h"
#include "common/catalog/index_methods.h"
#include "common/catalog/inheritance.h"
#include "common/catalog/key_triggers.h"
#include "common/catalog/object_kinds.h"
#include "common/catalog/policy.h"
#include "common/catalog/rule.h"
#include "common/catalog/statistics_object.h"
#include "common/catalog/vector_opclasses.h"
#include "dialect/pg/system_views/access.h"
#include "dialect/pg/system_views/large_objects.h"
#include "dialect/pg/system_views/ranges.h"
#include "dialect/pg/system_views/system_catalog.h"
#include "query/ddl/partitions/partition_parts.h"
#include "query/ddl/tables/cluster.h"
#include "query/ddl/tables/not_null.h"
#include "query/ddl/triggers/triggers.h"
#include "query/sql/definition/load.h"
#include "query/sql/inverted_index.h"
#include "query/sql/stored/collation_keys.h"

namespace helios::compute {

namespace {

using catalog::ObjectKind;

void AddIndex(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
              const catalog::Index& index, SystemRowBuilder& rows) {
  const catalog::Table* table = snapshot.FindTable(index.table);
  const catalog::IndexMethod& method = catalog::MethodOf(index);
  std::vector<int16_t> columns, options;
  std::vector<Oid> collations, classes;
  std::string expressions;
  for (const catalog::IndexKey& key : index.keys) {
    columns.push_back(key.column);
    options.push_back(static_cast<int16_t>((key.descending ? 1 : 0) | (key.nulls_first ? 2 : 0)));
    const catalog::Column* column = table == nullptr ? nullptr : table->FindColumn(key.column);
    Oid collation = key.collation;
    if (collation == kInvalidOid && column != nullptr) collation = column->collation;
    if (collation == kInvalidOid) collation = catalog::CollationOf(snapshot, key.type.oid);
    collations.push_back(collation);
    const catalog::VectorOpclass* const vector =
        catalog::FindVectorOpclass(method, key.opclass, key.type.oid);
    const sql::EntryOpclass* const entries =
        method.kind == catalog::IndexKind::kInverted
            ? sql::FindEntryOpclass(index.method, key.opclass, key.type.oid, nullptr)
            : nullptr;
    classes.push_back(vector != nullptr    ? vector->oid
                      : entries != nullptr ? entries->oid
                                           : 0x70000000u | (key.type.oid & 0xffffffu));
    if (!key.expression_sql.empty()) {
      expressions += (expressions.empty() ? "" : ", ") + key.expression_sql.text;
    }
  }
  for (const int16_t column : index.included) columns.push_back(column);
  bool immediate = true;
  if (table != nullptr) {
    for (const catalog::Constraint& constraint : table->constraints) {
      if (constraint.index == index.oid && constraint.deferrable) immediate = false;
    }
  }
  bool ready = index.state == catalog::Index::State::kReady;
  if (table != nullptr && !index.options.empty()) {
    sql::PlannerContext context = catalog.MakePlannerContext();
    ready &= !sql::HasOldOrder(*table, index, context);
  }
  rows.Set("indexrelid", index.oid);
  rows.Set("indrelid", index.table);
  rows.Set("indnatts", static_cast<int16_t>(columns.size()));
  rows.Set("indnkeyatts", static_cast<int16_t>(index.keys.size()));
  rows.Set("indisunique", index.unique);
  rows.Set("indnullsnotdistinct", !index.nulls_distinct);
  rows.Set("indisprimary", index.primary);
  rows.Set("indisexclusion", index.constraint != kInvalidOid && !index.unique);
  rows.Set("indimmediate", immediate);
  rows.Set("indisclustered", table != nullptr && ClusteredIndex(*table) == index.oid);
  rows.Set("indisvalid", ready);
  rows.Set("indisreplident", table != nullptr && table->identity_index == index.oid);
  rows.Set("indisready", true);
  rows.Set("indislive", true);
  rows.Set("indkey", columns);
  rows.Set("indcollation", collations);
  rows.Set("indclass", classes);
  rows.Set("indoption", options);
  rows.SetOrNull("indexprs", expressions);
  rows.SetOrNull("indpred", index.predicate_sql.text);
  rows.End();
}

}  // namespace

Status FillPgIndex(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  const auto add = [&](const catalog::Object& object) {
    if (object.kind() != ObjectKind::kIndex || !rows.Wants("indexrelid", object.oid)) return;
    AddIndex(catalog, *snapshot, static_cast<const catalog::Index&>(object), rows);
  };
  if (const std::optional<Oid> table = rows.Wanted("indrelid")) {
    for (const catalog::Object* user : snapshot->UsersOf(*table)) {
      if (user->kind() == ObjectKind::kIndex &&
          static_cast<const catalog::Index*>(user)->table == *table) {
        add(*user);
      }
    }
  } else {
    ForEachObject(*snapshot, rows.Wanted("indexrelid"), add);
  }
  return Status::Ok();
}

namespace {

// A constraint of a table or domain.
struct OwnedConstraint {
  const catalog::Constraint* constraint;
  const catalog::Object* owner;
};

// The constraint of the table above that a partition has this one from; 0: none.
Oid InheritedFrom(const catalog::Snapshot& snapshot, const catalog::Constraint& constraint,
                  const catalog::Object& owner) {
  if (owner.kind() != ObjectKind::kTable) return kInvalidOid;
  const auto& table = static_cast<const catalog::Table&>(owner);
  const catalog::Table* above = snapshot.FindTable(table.partition_of);
  if (above == nullptr) return kInvalidOid;
  if (constraint.kind == catalog::ConstraintKind::kForeignKey) {
    for (const catalog::Constraint& wanted : above->constraints) {
      const catalog::Constraint* const own = FindReference(*above, wanted, table);
      if (own != nullptr && own->oid == constraint.oid) return wanted.oid;
    }
    return kInvalidOid;
  }
  if (constraint.kind == catalog::ConstraintKind::kCheck) {
    const catalog::Constraint* same = above->FindConstraint(constraint.name);
    return same != nullptr && same->kind == constraint.kind ? same->oid : kInvalidOid;
  }
  const catalog::Index* index = snapshot.FindIndex(constraint.index);
  const catalog::Index* wanted =
      index == nullptr ? nullptr : snapshot.FindIndex(index->partition_of);
  return wanted == nullptr ? kInvalidOid : wanted->constraint;
}

void AddConstraint(const catalog::Snapshot& snapshot, const catalog::Constraint& constraint,
                   const catalog::Object& owner, SystemRowBuilder& rows) {
  const bool of_table = owner.kind() == ObjectKind::kTable;
  const bool foreign = constraint.kind == catalog::ConstraintKind::kForeignKey;
  rows.Set("oid", constraint.oid);
  rows.Set("conname", constraint.name);
  rows.Set("connamespace", owner.schema);
  const bool has_period = rows.is_version_18 && constraint.temporal_key.has_value();
  rows.Set("contype",
           static_cast<char>(has_period ? constraint.temporal_key.value_or(constraint.kind)
                                        : constraint.kind));
  rows.Set("conperiod", has_period || constraint.has_period);
  rows.Set("conenforced", constraint.enforced);
  rows.Set("condeferrable", constraint.deferrable);
  rows.Set("condeferred", constraint.initially_deferred);
  rows.Set("convalidated", constraint.validated);
  rows.Set("conrelid", of_table ? owner.oid : 0);
  rows.Set("contypid", of_table ? 0 : owner.oid);
  rows.Set("conindid", constraint.index);
  rows.Set("confrelid", constraint.referenced_table);
  rows.Set("confupdtype", foreign ? static_cast<char>(constraint.on_update) : ' ');
  rows.Set("confdeltype", foreign ? static_cast<char>(constraint.on_delete) : ' ');
  rows.Set("confmatchtype", !foreign ? ' ' : constraint.match_full ? 'f' : 's');
  const Oid inherited = constraint.kind == kNotNullConstraint
                            ? kInvalidOid
                            : InheritedFrom(snapshot, constraint, owner);
  // A check has no OID above it: it goes by its name.
  if (constraint.kind != catalog::ConstraintKind::kCheck) rows.Set("conparentid", inherited);
  int16_t inherited_count = inherited == kInvalidOid ? 0 : 1;
  if (of_table && inherited_count == 0) {
    inherited_count =
        catalog::InheritedCount(snapshot, static_cast<const catalog::Table&>(owner), constraint);
  }
  rows.Set("conislocal", inherited_count == 0 || (inherited == kInvalidOid && constraint.is_local));
  rows.Set("coninhcount", inherited_count);
  rows.Set("connoinherit",
           constraint.no_inherit || (constraint.kind != catalog::ConstraintKind::kCheck &&
                                     constraint.kind != kNotNullConstraint));
  if (!constraint.columns.empty()) rows.Set("conkey", constraint.columns);
  if (!constraint.referenced_columns.empty()) rows.Set("confkey", constraint.referenced_columns);

  if (!constraint.on_delete_set_columns.empty())
    rows.Set("confdelsetcols", constraint.on_delete_set_columns);
  if (constraint.kind == catalog::ConstraintKind::kExclusion) {
    rows.Set("conexclop", ExclusionOperators(snapshot, constraint));
  }
  rows.SetOrNull("conbin", constraint.check_sql.text);
  rows.End();
}

// The tables and domains of a snapshot by the names of their constraints, and of their triggers.
struct ConstraintOwners final : catalog::DerivedData::Item {
  std::unordered_map<std::string_view, std::vector<const catalog::Object*>> by_name;

  explicit ConstraintOwners(const catalog::Snapshot& snapshot) {
    ForEachObject(snapshot, std::nullopt, [this](const catalog::Object& owner) {
      const std::vector<catalog::Constraint>* constraints = ConstraintsOf(owner);
      if (constraints == nullptr) return;
      for (const catalog::Constraint& constraint : *constraints) Add(constraint.name, owner);
      if (owner.kind() != ObjectKind::kTable) return;
      for (const catalog::Trigger& trigger : static_cast<const catalog::Table&>(owner).triggers) {
        Add(trigger.name, owner);
      }
      for (const catalog::Column& column : static_cast<const catalog::Table&>(owner).columns) {
        if (!column.not_null_name.empty()) Add(column.not_null_name, owner);
      }
    });
  }

  void Add(std::string_view name, const catalog::Object& owner) {
    std::vector<const catalog::Object*>& owners = by_name[name];
    if (owners.empty() || owners.back() != &owner) owners.push_back(&owner);
  }
};

std::vector<const catalog::Object*> OwnersOfConstraint(
    const std::shared_ptr<const catalog::Snapshot>& snapshot, std::string_view name) {
  catalog::DerivedData* const kept = catalog::DerivedOf(snapshot);
  const void* const source = &snapshot->objects();
  auto item = kept == nullptr ? nullptr : kept->Find(source);
  if (item == nullptr) {
    item = std::make_shared<const ConstraintOwners>(*snapshot);
    if (kept != nullptr) kept->Keep(source, item);
  }
  const auto& owners = static_cast<const ConstraintOwners&>(*item).by_name;
  const auto found = owners.find(name);
  return found == owners.end() ? std::vector<const catalog::Object*>() : found->second;
}

}  // namespace

Status FillPgConstraint(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  std::vector<OwnedConstraint> found;
  std::deque<catalog::Constraint> derived;
  const std::optional<std::string_view> name = rows.WantedName("conname");
  const auto note = [&](const catalog::Constraint& constraint, const catalog::Object& owner) {
    if (name.has_value() && constraint.name != *name) return;
    if (rows.Wants("oid", constraint.oid) && rows.Wants("conindid", constraint.index) &&
        rows.Wants("confrelid", constraint.referenced_table)) {
      found.push_back({&constraint, &owner});
    }
  };
  const auto collect = [&](const catalog::Object& owner) {
    const std::vector<catalog::Constraint>* constraints = ConstraintsOf(owner);
    if (constraints == nullptr) return;
    for (const catalog::Constraint& constraint : *constraints) note(constraint, owner);
    if (owner.kind() != ObjectKind::kTable) return;
    for (const catalog::Trigger& trigger : static_cast<const catalog::Table&>(owner).triggers) {
      if (trigger.constraint == kInvalidOid || catalog::IsOfKey(trigger)) continue;
      note(derived.emplace_back(ConstraintOf(trigger)), owner);
    }
    const auto& table = static_cast<const catalog::Table&>(owner);
    for (const catalog::Column& column : table.columns) {
      if (rows.is_version_18 && HasNotNull(column))
        note(derived.emplace_back(NotNullOf(table, column)), owner);
    }
  };
  const std::optional<Oid> table = rows.Wanted("conrelid"), domain = rows.Wanted("contypid");
  std::optional<Oid> used = rows.Wanted("oid");
  for (const char* column : {"conindid", "confrelid"}) {
    if (!used.has_value() && rows.Wanted(column).value_or(0) != 0) used = rows.Wanted(column);
  }
  if (table.value_or(0) != 0 || domain.value_or(0) != 0) {
    ForEachObject(*snapshot, table.value_or(0) != 0 ? table : domain, collect);
  } else if (used.has_value()) {
    for (const catalog::Object* user : snapshot->UsersOf(*used)) collect(*user);
    if (const catalog::Table* owner = FindNotNull(*snapshot, *used).first) collect(*owner);
  } else if (name.has_value() && !(rows.is_version_18 && name->contains("not_null"))) {
    // The names that NotNullOf derives are not stored, so those need a look at every table.
    for (const catalog::Object* owner : OwnersOfConstraint(snapshot, *name)) collect(*owner);
  } else {
    ForEachObject(*snapshot, std::nullopt, collect);
  }
  // In the order in which they were made.
  std::ranges::sort(found, {}, [](const OwnedConstraint& one) { return one.constraint->oid; });
  for (const OwnedConstraint& one : found) {
    const bool of_table = one.owner->kind() == ObjectKind::kTable;
    if (!rows.Wants("conrelid", of_table ? one.owner->oid : 0) ||
        !rows.Wants("contypid", of_table ? 0 : one.owner->oid)) {
      continue;
    }
    AddConstraint(*snapshot, *one.constraint, *one.owner, rows);
  }
  return Status::Ok();
}

namespace {

// Of the trigger of a foreign key: the table on its other side, and the index that the key needs.
// False: the key is gone.
bool AddKey(const catalog::Snapshot& snapshot, const catalog::Trigger& trigger,
            SystemRowBuilder& rows) {
  for (const catalog::Object* user : snapshot.UsersOf(trigger.constraint)) {
    if (user->kind() != ObjectKind::kTable) continue;
    const auto& child = static_cast<const catalog::Table&>(*user);
    const auto key =
        std::ranges::find(child.constraints, trigger.constraint, &catalog::Constraint::oid);
    if (key == child.constraints.end()) continue;
    const bool is_child = trigger.function == catalog::kCheckReferences;
    rows.Set("tgconstrrelid", is_child ? key->referenced_table : child.oid);
    rows.Set("tgconstrindid", key->index);
    rows.Set("tgisinternal", true);
    return true;
  }
  return false;
}

}  // namespace

Status FillPgTrigger(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  ForEachTable(*snapshot, rows.Wanted("tgrelid"), [&](const catalog::Table& table) {
    const catalog::Table* above = snapshot->FindTable(table.partition_of);
    for (const catalog::Trigger& trigger : table.triggers) {
      if (catalog::IsOfKey(trigger) && !AddKey(*snapshot, trigger, rows)) continue;
      const catalog::Trigger* inherited =
          above == nullptr ? nullptr : TriggerAbove(*above, trigger);
      if (inherited != nullptr) rows.Set("tgparentid", inherited->oid);
      std::string arguments;  // Each ends with a zero byte.
      for (const std::string& argument : trigger.arguments) arguments += argument + '\0';
      rows.Set("oid", trigger.oid);
      rows.Set("tgrelid", table.oid);
      rows.Set("tgname", trigger.name);
      rows.Set("tgfoid", trigger.function);
      rows.Set("tgtype", trigger.type);
      rows.Set("tgenabled", trigger.enabled);
      rows.Set("tgnargs", trigger.arguments.size());
      rows.Set("tgattr", trigger.columns);
      rows.Set("tgargs", arguments);
      rows.SetOrNull("tgqual", trigger.when_sql.text);
      rows.SetOrNull("tgoldtable", trigger.old_table);
      rows.SetOrNull("tgnewtable", trigger.new_table);
      rows.Set("tgconstraint", trigger.constraint);
      if (!catalog::IsOfKey(trigger)) rows.Set("tgconstrrelid", trigger.from_table);
      rows.Set("tgdeferrable", trigger.deferrable);
      rows.Set("tginitdeferred", trigger.initially_deferred);
      rows.End();
    }
  });
  return Status::Ok();
}

Status FillPgSequence(SessionCatalog& catalog, SystemRowBuilder& rows) {
  ForEachObject(*catalog.Current(), rows.Wanted("seqrelid"), [&](const catalog::Object& object) {
    if (object.kind() != ObjectKind::kSequence) return;
    const auto& sequence = static_cast<const catalog::Sequence&>(object);
    rows.Set("seqrelid", sequence.oid);
    rows.Set("seqtypid", sequence.type);
    rows.Set("seqstart", sequence.start);
    rows.Set("seqincrement", sequence.increment);
    rows.Set("seqmax", sequence.maximum);
    rows.Set("seqmin", sequence.minimum);
    rows.Set("seqcache", sequence.cache);
    rows.Set("seqcycle", sequence.cycle);
    rows.End();
  });
  return Status::Ok();
}

Status FillSequenceState(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const auto add = [&](const catalog::Sequence& sequence) -> Status {
    hidb::SequenceOptions options;
    options.start = sequence.start;
    options.increment = sequence.increment;
    options.minimum = sequence.minimum;
    options.maximum = sequence.maximum;
    options.cycle = sequence.cycle;
    HELIOS_TRY(const hidb::SequenceState state,
               catalog.state().storage().ReadSequence(sequence.storage_id, options));
    rows.Set("seqrelid", sequence.oid);
    rows.Set("last_value", state.last_value);
    rows.Set("is_called", state.is_called);
    rows.End();
    return Status::Ok();
  };
  Status status;
  ForEachObject(*catalog.Current(), rows.Wanted("seqrelid"), [&](const catalog::Object& object) {
    if (object.kind() != ObjectKind::kSequence || !status.ok()) return;
    status = add(static_cast<const catalog::Sequence&>(object));
  });
  return status;
}

Status FillPgDescription(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const auto add = [&rows](const catalog::Object& object) {
    const catalog::KindTraits& kind = catalog::TraitsOf(object.kind());
    if (kind.is_shared) return;  // pg_shdescription has these.
    for (const auto& [sub_object, text] : object.comments) {
      rows.Set("objoid", object.oid);
      rows.Set("classoid", kind.catalog);
      rows.Set("objsubid", sub_object);
      rows.Set("description", text);
      rows.End();
    }
    const auto add_part = [&rows](Oid oid, Oid class_oid, const std::string& comment) {
      if (comment.empty()) return;
      rows.Set("objoid", oid);
      rows.Set("classoid", class_oid);
      rows.Set("description", comment);
      rows.End();
    };
    if (object.kind() == ObjectKind::kTable) {
      for (const catalog::Trigger& trigger : static_cast<const catalog::Table&>(object).triggers) {
        add_part(trigger.oid, kPgTriggerOid, trigger.comment);
      }
      for (const catalog::Policy& policy : static_cast<const catalog::Table&>(object).policies) {
        add_part(policy.oid, kPgPolicyOid, policy.comment);
      }
    }
    const std::vector<catalog::Constraint>* constraints = ConstraintsOf(object);
    if (constraints == nullptr) return;
    for (const catalog::Constraint& constraint : *constraints) {
      add_part(constraint.oid, kPgConstraintOid, constraint.comment);
    }
  };
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  const std::optional<Oid> wanted = rows.Wanted("objoid");
  if (wanted.has_value() && snapshot->Find(*wanted) == nullptr) {
    for (const catalog::Object* owner : snapshot->UsersOf(*wanted)) add(*owner);
  } else {
    ForEachObject(*snapshot, wanted, add);
  }
  return AddLargeObjectComments(catalog, rows);
}

namespace {

// A name inside a pg_node_tree.
std::string NodeToken(std::string_view text) {
  std::string token;
  for (const char c : text) {
    const bool is_first = token.empty();
    if (std::string_view(" \n\t(){}\\").find(c) != std::string_view::npos ||
        (is_first && std::string_view("<\"+-.0123456789").find(c) != std::string_view::npos)) {
      token += '\\';
    }
    token += c;
  }
  return token.empty() ? "<>" : token;
}

// The rule's query as PostgreSQL's tree, as far as clients read it: its columns and where they come
// from.
std::string ViewAction(SessionCatalog& catalog, const catalog::Table& view) {
  std::string targets;
  const auto query = sql::LoadQuery(view.view_sql, catalog.Current());
  if (query.ok()) {
    sql::PlannerContext context = catalog.MakePlannerContext();
    context.variables = &sql::NamesOfStoredText();
    const auto definition = sql::AnalyzeView(**query, {}, context);
    for (size_t i = 0; definition.ok() && i < definition->columns.size(); ++i) {
      const sql::plan::OutputColumn& column = definition->columns[i];
      targets += fmt::format(
          "{}{{TARGETENTRY :expr {{VAR :vartype {} :vartypmod {}}} :resno {} :resname {} "
          ":ressortgroupref 0 :resorigtbl {} :resorigcol {} :resjunk false}}",
          targets.empty() ? "" : " ", column.type.oid, column.type.typmod, i + 1,
          NodeToken(column.name), column.table, column.column_number);
    }
  }
  return fmt::format("({{QUERY :commandType 1 :querySource 0 :canSetTag true :targetList {}}})",
                     targets.empty() ? "<>" : "(" + targets + ")");
}

}  // namespace

Status FillPgRewrite(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  const auto add = [&](Oid oid, const catalog::Table& view) {
    if (!rows.Wants("ev_class", oid) || !rows.Wants("oid", RuleOid(oid))) return;
    rows.Set("oid", RuleOid(oid));
    rows.Set("rulename", "_RETURN");
    rows.Set("ev_class", oid);
    rows.Set("ev_type", '1');
    rows.Set("ev_enabled", 'O');
    rows.Set("is_instead", true);
    rows.Set("ev_qual", "<>");
    if (rows.Reads("ev_action")) rows.Set("ev_action", ViewAction(catalog, view));
    rows.End();
  };
  for (const catalog::SystemTable* table : snapshot->system_tables()) {
    if (!table->is_view) continue;
    catalog::Table view;
    view.view_sql.text = table->view_sql;
    add(table->oid, view);
  }
  for (const catalog::Rule* rule : catalog::RulesOf(*snapshot, catalog::kPgRewrite)) {
    rows.Set("oid", rule->oid);
    rows.Set("rulename", rule->name);
    rows.Set("ev_class", rule->table);
    rows.Set("ev_type", static_cast<char>(rule->event));
    rows.Set("ev_enabled", rule->enabled);
    rows.Set("is_instead", rule->is_instead);
    rows.Set("ev_qual", rule->condition.empty() ? "<>" : rule->condition.text);
    rows.Set("ev_action", "<>");
    rows.End();
  }
  std::optional<Oid> view = rows.Wanted("ev_class");
  if (!view.has_value() && rows.Wanted("oid").has_value()) view = ViewOfRule(*rows.Wanted("oid"));
  ForEachTable(*snapshot, view, [&add](const catalog::Table& table) {
    if (!table.view_sql.empty()) add(table.oid, table);
  });
  return Status::Ok();
}

}  // namespace helios::compute

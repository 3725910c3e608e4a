// pg_depend: who needs whom. Dumps are written in the order that this asks for.

#include <map>
#include <set>

#include "common/catalog/cast.h"
#include "common/catalog/collation.h"
#include "common/catalog/definition_places.h"
#include "common/catalog/event_trigger.h"
#include "common/catalog/inheritance.h"
#include "common/catalog/object_kinds.h"
#include "common/catalog/policy.h"
#include "common/catalog/publication.h"
#include "common/catalog/routine.h"
#include "common/catalog/statistics_object.h"
#include "common/catalog/text_search.h"
#include "common/catalog/user_operator.h"
#include "common/catalog/user_ranges.h"
#include "common/catalog/vector_opclasses.h"
#include "common/expr/function_registry.h"
#include "dialect/pg/system_views/access.h"
#include "dialect/pg/system_views/ranges.h"
#include "dialect/pg/system_views/system_catalog.h"
#include "query/ddl/databases/extension_scripts.h"
#include "query/ddl/foreign_data/foreign_data.h"
#include "query/ddl/replication/publications.h"
#include "query/session/session_catalog.h"
#include "query/sql/definition/load.h"
#include "query/sql/inverted_index.h"
#include "query/sql/stored/view_rules.h"
#include "query/sql/stored/warehouse_tables.h"

namespace helios::compute {

namespace {

using catalog::ObjectKind;

constexpr Oid kPgTsDictOid = 3600, kPgTsTemplateOid = 3764;
constexpr Oid kPgOpclassOid = 2616;  // Of the catalog itself, for classid columns.

// The columns of its own row that an expression names.
std::set<int16_t> ColumnsIn(const catalog::Definition& expression) {
  std::set<int16_t> columns;
  if (expression.tree == nullptr) return columns;
  for (const auto& column : expression.tree->row_columns) columns.insert(column.number);
  return columns;
}

// The columns that a view names, by relation. `used`: what it depends on, which may become more.
std::map<Oid, std::set<int16_t>> ColumnsRead(SessionCatalog& catalog, const catalog::Table& view,
                                             std::vector<Oid>* used) {
  catalog::Definition definition = view.view_sql;
  // Dumps have to make a view that binds late behind what its names mean now.
  if (sql::BindsLate(view)) {
    const auto query = sql::LoadQuery(view.view_sql, catalog.Current());
    const auto rules = sql::RulesOfView(view);
    if (!query.ok() || !rules.ok()) return {};
    sql::PlannerContext context = catalog.MakePlannerContext();
    context.variables = &sql::NamesOfStoredText();
    context.view_rules = *rules;
    const auto now = sql::AnalyzeView(**query, {}, context);
    if (!now.ok()) return {};
    *used = now->depends_on;
    definition = now->sql;
  }
  std::map<Oid, std::set<int16_t>> read;
  if (definition.tree == nullptr) return read;
  for (const catalog::BoundTree::Use& use : definition.tree->uses) {
    if (use.column > 0) read[use.object].insert(use.column);
  }
  return read;
}

class DependencyRows {
 public:
  DependencyRows(SessionCatalog& catalog, SystemRowBuilder& rows)
      : catalog_(catalog), snapshot_(catalog.Current()), rows_(rows) {}

  void AddAll() {
    const std::optional<std::set<Oid>> wanted = Wanted();
    if (wanted.has_value()) {
      for (const Oid oid : *wanted) AddObject(*snapshot_->Find(oid));
    } else {
      ForEachObject(*snapshot_, std::nullopt,
                    [this](const catalog::Object& one) { AddObject(one); });
    }
  }

 private:
  // The objects with rows that the reader asks for by an OID; none: any object may have some.
  std::optional<std::set<Oid>> Wanted() const {
    std::set<Oid> wanted;
    const auto add = [&](Oid oid) {
      if (const catalog::UserType* type = snapshot_->FindUserType(oid)) {
        oid = type->relation != kInvalidOid ? type->relation : type->oid;
      }
      if (snapshot_->Find(oid) != nullptr) wanted.insert(oid);
    };
    const auto add_users = [&](Oid oid) {
      for (const catalog::Object* user : snapshot_->UsersOf(oid)) wanted.insert(user->oid);
      for (const catalog::Object* user : snapshot_->DefinedWith(oid)) wanted.insert(user->oid);
    };
    if (const std::optional<Oid> oid = rows_.Wanted("objid")) {
      add(*oid);
      add(ViewOfRule(*oid));
      add(ColumnOfDefault(*snapshot_, *oid).first);
      add_users(*oid);  // A constraint has its rows from its table.
      return wanted;
    }
    const std::optional<Oid> oid = rows_.Wanted("refobjid");
    if (!oid.has_value()) return std::nullopt;
    const catalog::Object* used = snapshot_->Find(*oid);
    // Not all that depends on other kinds, such as schemas, is among their users.
    if (used != nullptr && used->kind() != ObjectKind::kTable &&
        used->kind() != ObjectKind::kIndex && used->kind() != ObjectKind::kType &&
        used->kind() != ObjectKind::kSequence) {
      return std::nullopt;
    }
    add(*oid);
    add_users(*oid);
    if (used != nullptr) return wanted;
    // Views that group by a key need the constraint.
    for (const Oid owner : std::set<Oid>(wanted)) add_users(owner);
    return wanted;
  }

  void AddObject(const catalog::Object& object) {
    if (const catalog::Extension* extension = ExtensionOfMember(*snapshot_, object.oid))
      Add(ClassOf(object.oid), object.oid, kPgExtensionOid, extension->oid, 0, 'e');
    switch (object.kind()) {
      case ObjectKind::kStatistics:
        return AddStatistics(static_cast<const catalog::StatisticsObject&>(object));
      case ObjectKind::kRule:
        Add(kPgRewriteOid, object.oid, kPgClassOid, catalog::TableOf(object), 0, 'a');
        return catalog::ForEachDefinition(object,
                                          [&](const auto&, const catalog::Definition& part) {
                                            AddUses({kPgRewriteOid, object.oid}, part);
                                          });
      case ObjectKind::kSearchConfiguration:
        for (const Oid used :
             static_cast<const catalog::SearchConfiguration&>(object).Dictionaries())
          Add(ClassOf(object.oid), object.oid, kPgTsDictOid, used, 0, 'n');
        [[fallthrough]];
      case ObjectKind::kSearchDictionary:
        return Add(ClassOf(object.oid), object.oid, kPgNamespaceOid, object.schema, 0, 'n');
      case ObjectKind::kPublishedTable:
        return AddPublished(static_cast<const catalog::PublishedTable&>(object));
      case ObjectKind::kPublishedSchema:
        return AddPublished(static_cast<const catalog::PublishedSchema&>(object));
      case ObjectKind::kCast:
        return AddCast(static_cast<const catalog::Cast&>(object));
      case ObjectKind::kCollation:
        return Add(catalog::kPgCollation, object.oid, kPgNamespaceOid, object.schema, 0, 'n');
      case ObjectKind::kEventTrigger:
        return Add(catalog::kPgEventTrigger, object.oid, kPgProcOid,
                   static_cast<const catalog::EventTrigger&>(object).function, 0, 'n');
      case ObjectKind::kWrapper:
      case ObjectKind::kServer:
      case ObjectKind::kUserMapping:
        return AddForeign(object);
      case ObjectKind::kOperator:
        return AddOperator(static_cast<const catalog::UserOperator&>(object));
      case ObjectKind::kExtension:
        return AddExtension(object);
      case ObjectKind::kRoutine:
        return AddRoutine(static_cast<const catalog::Routine&>(object));
      case ObjectKind::kSequence:
        return AddSequence(static_cast<const catalog::Sequence&>(object));
      case ObjectKind::kIndex:
        return AddIndex(static_cast<const catalog::Index&>(object));
      case ObjectKind::kType:
        return AddType(static_cast<const catalog::UserType&>(object));
      case ObjectKind::kTable:
        AddTable(static_cast<const catalog::Table&>(object));
        AddPolicies(static_cast<const catalog::Table&>(object));
        return AddView(static_cast<const catalog::Table&>(object));
      default:
        return;
    }
  }

  struct Dependent {
    Oid catalog;
    Oid object;
    int32_t column = 0;
  };
  void Add(const Dependent& who, Oid on_catalog, Oid on, int32_t on_column, char type) {
    if (!rows_.Wants("objid", who.object) || !rows_.Wants("refobjid", on) ||
        !rows_.Wants("classid", who.catalog) || !rows_.Wants("refclassid", on_catalog)) {
      return;
    }
    rows_.Set("classid", who.catalog);
    rows_.Set("objid", who.object);
    rows_.Set("objsubid", who.column);
    rows_.Set("refclassid", on_catalog);
    rows_.Set("refobjid", on);
    rows_.Set("refobjsubid", on_column);
    rows_.Set("deptype", type);
    rows_.End();
  }
  void Add(Oid catalog_oid, Oid object, Oid on_catalog, Oid on, int32_t on_column, char type) {
    Add({catalog_oid, object}, on_catalog, on, on_column, type);
  }

  // What an expression names. `who`: the part whose expression it is.
  void AddUses(const Dependent& who, const catalog::Definition& expression) {
    for (const Oid used : expression.UsedObjects()) {
      const catalog::Object* const object = snapshot_->Find(used);
      if (object == nullptr || object->kind() == ObjectKind::kExtension) continue;
      Add(who, ClassOf(used), used, 0, 'n');
    }
  }

  // What columns of a table, or fields of a type, need of types and collations that users made.
  void AddColumnTypes(Oid relation, const std::vector<catalog::Column>& columns) {
    for (const catalog::Column& column : columns) {
      if (!column.dropped && column.collation >= kFirstUserOid) {
        Add({kPgClassOid, relation, column.number}, catalog::kPgCollation, column.collation, 0,
            'n');
      }
      if (column.dropped || FindType(column.type.oid) != nullptr) continue;
      Add({kPgClassOid, relation, column.number}, kPgTypeOid, column.type.oid, 0, 'n');
    }
  }

  void AddType(const catalog::UserType& type) {
    const bool composite = type.type_kind == catalog::UserType::TypeKind::kComposite;
    if (composite) {
      Add(kPgClassOid, type.oid, kPgTypeOid, type.oid, 0, 'i');
      AddColumnTypes(type.oid, type.fields);
    }
    if (!composite && !type.fields.empty() && type.fields[0].collation >= kFirstUserOid) {
      Add(kPgTypeOid, type.oid, catalog::kPgCollation, type.fields[0].collation, 0, 'n');
    }
    Add(kPgTypeOid, type.oid, kPgNamespaceOid, type.schema, 0, 'n');
    if (type.array_oid != kInvalidOid) {
      Add(kPgTypeOid, type.array_oid, kPgTypeOid, type.oid, 0, 'i');
    }
    if (type.base.oid != kInvalidOid && FindType(type.base.oid) == nullptr) {
      const bool is_part = type.type_kind == catalog::UserType::TypeKind::kMultirange;
      Add(kPgTypeOid, type.oid, kPgTypeOid, type.base.oid, 0, is_part ? 'i' : 'n');
    }
    if (type.collation >= kFirstUserOid) {
      Add(kPgTypeOid, type.oid, catalog::kPgCollation, type.collation, 0, 'n');
    }
    if (type.subtype_diff >= kFirstUserOid) {
      Add(kPgTypeOid, type.oid, kPgProcOid, type.subtype_diff, 0, 'n');
    }
    for (const catalog::Constraint& check : type.checks) {
      Add(kPgConstraintOid, check.oid, kPgTypeOid, type.oid, 0, 'a');
      AddUses({kPgConstraintOid, check.oid}, check.check_sql);
    }
    AddUses({kPgTypeOid, type.oid}, type.default_sql);
  }

  void AddExtension(const catalog::Object& extension) {
    for (const Oid required : static_cast<const catalog::Extension&>(extension).required)
      Add(kPgExtensionOid, extension.oid, kPgExtensionOid, required, 0, 'n');
    const std::string prefix = extension.name + ".";
    for (const expr::ScalarFunction* function : expr::AllScalarFunctions()) {
      if (!function->name.starts_with(prefix)) continue;
      Add(kPgProcOid, function->oid, kPgExtensionOid, extension.oid, 0, 'e');
    }
    const auto add = [&](Oid catalog_oid, Oid object, std::string_view brought_by) {
      if (brought_by != extension.name) return;
      Add(catalog_oid, object, kPgExtensionOid, extension.oid, 0, 'e');
    };
    add(kPgTsDictOid, textsearch::kUnaccentDictionary.oid, "unaccent");
    add(kPgTsTemplateOid, textsearch::kUnaccentTemplate, "unaccent");
    for (const TypeInfo* type : ExtensionTypes()) {
      add(kPgTypeOid, type->oid, type->extension);
      if (expr::LessOperator(type->oid) == nullptr) continue;
      add(kPgOpclassOid, kBtreeClassBase | type->oid, type->extension);
    }
    for (const sql::EntryOpclass& opclass : sql::EntryOpclasses()) {
      add(kPgOpclassOid, opclass.oid, opclass.extension);
    }
    for (const catalog::VectorOpclass& opclass : catalog::VectorOpclasses()) {
      add(kPgOpclassOid, opclass.oid, "vector");
    }
    for (const expr::AggregateFunction* function : expr::AllAggregates()) {
      add(kPgProcOid, function->oid, function->extension);
    }
    for (const expr::Operator* op : expr::AllOperators()) {
      add(kPgOperatorOid, op->oid, op->extension);
    }
    Oid cast_oid = kFirstCastOid;
    for (const expr::Cast* cast : expr::AllCasts()) {
      add(kPgCastOid, cast_oid++, ExtensionOfCast(*cast));
    }
  }

  void AddForeign(const catalog::Object& object) {
    const auto* const wrapper = dynamic_cast<const catalog::Wrapper*>(&object);
    const Oid on = wrapper == nullptr ? catalog::UsedByForeignObject(object).back()
                                      : ExtensionOf(*snapshot_, *wrapper);
    if (on == kInvalidOid) return;
    const bool is_member = wrapper != nullptr && wrapper->extension == on;
    Add(ClassOf(object.oid), object.oid, ClassOf(on), on, 0, is_member ? 'e' : 'n');
  }

  void AddCast(const catalog::Cast& cast) {
    for (const Oid type : {cast.source, cast.target}) {
      if (FindType(type) == nullptr) Add(kPgCastOid, cast.oid, kPgTypeOid, type, 0, 'n');
    }
    if (cast.function < kFirstUserOid) return;
    Add(kPgCastOid, cast.oid, kPgProcOid, cast.function, 0, 'n');
  }

  void AddRoutine(const catalog::Routine& routine) {
    Add(kPgProcOid, routine.oid, kPgNamespaceOid, routine.schema, 0, 'n');
    std::set<Oid> types = {routine.result.oid};
    for (const catalog::RoutineArgument& argument : routine.arguments) {
      types.insert(argument.type.oid);
    }
    if (routine.aggregate.has_value()) {
      types.insert(routine.aggregate->plain.state);
      types.insert(routine.aggregate->moving.state);
    }
    const bool is_constructor = routine.language == catalog::kInternalLanguage;
    for (const Oid type : types) {
      if (type == kInvalidOid || FindType(type) != nullptr) continue;
      const bool is_own = is_constructor && type == routine.result.oid;
      Add(kPgProcOid, routine.oid, kPgTypeOid, type, 0, is_own ? 'i' : 'n');
    }
    for (const Oid on : std::set<Oid>(routine.depends_on.begin(), routine.depends_on.end())) {
      Add(kPgProcOid, routine.oid, ClassOf(on), on, 0, 'n');
    }
  }

  // The catalog that lists the object.
  Oid ClassOf(Oid oid) const {
    const catalog::Object* object = snapshot_->Find(oid);
    if (object == nullptr) return kPgClassOid;
    return catalog::TraitsOf(object->kind()).catalog;
  }

  void AddOperator(const catalog::UserOperator& op) {
    Add(kPgOperatorOid, op.oid, kPgNamespaceOid, op.schema, 0, 'n');
    for (const Oid type : {op.left, op.right, op.result}) {
      if (type != kInvalidOid && FindType(type) == nullptr) {
        Add(kPgOperatorOid, op.oid, kPgTypeOid, type, 0, 'n');
      }
    }
    if (op.function >= kFirstUserOid) {
      Add(kPgOperatorOid, op.oid, kPgProcOid, op.function, 0, 'n');
    }
  }

  void AddPublished(const catalog::PublishedTable& entry) {
    Add(catalog::kPgPublicationRel, entry.oid, catalog::kPgPublication, entry.publication, 0, 'a');
    Add(catalog::kPgPublicationRel, entry.oid, kPgClassOid, entry.table, 0, 'a');
    for (const catalog::Column& column : snapshot_->FindTable(entry.table)->columns) {
      if (std::ranges::count(PublishersOf(*snapshot_, entry.table, column), &entry) == 0) continue;
      Add(catalog::kPgPublicationRel, entry.oid, kPgClassOid, entry.table, column.number, 'n');
    }
  }

  void AddPublished(const catalog::PublishedSchema& entry) {
    constexpr Oid kCatalog = catalog::kPgPublicationNamespace;
    Add(kCatalog, entry.oid, catalog::kPgPublication, entry.publication, 0, 'a');
    Add(kCatalog, entry.oid, kPgNamespaceOid, entry.published, 0, 'a');
  }

  void AddStatistics(const catalog::StatisticsObject& object) {
    Add(catalog::kPgStatisticExt, object.oid, kPgNamespaceOid, object.schema, 0, 'n');
    std::set<int16_t> columns(object.columns.begin(), object.columns.end());
    for (const catalog::StatisticsObject::Expression& expression : object.expressions) {
      columns.merge(ColumnsIn(expression.sql));
      AddUses({catalog::kPgStatisticExt, object.oid}, expression.sql);
    }
    if (object.columns.empty()) columns.insert(0);
    for (const int16_t column : columns) {
      Add(catalog::kPgStatisticExt, object.oid, kPgClassOid, object.table, column, 'a');
    }
  }

  void AddSequence(const catalog::Sequence& sequence) {
    Add(kPgClassOid, sequence.oid, kPgNamespaceOid, sequence.schema, 0, 'n');
    if (sequence.owned_by_table == kInvalidOid) return;
    Add(kPgClassOid, sequence.oid, kPgClassOid, sequence.owned_by_table, sequence.owned_by_column,
        sequence.identity ? 'i' : 'a');
  }

  void AddIndex(const catalog::Index& index) {
    if (index.partition_of != kInvalidOid) {
      Add(kPgClassOid, index.oid, kPgClassOid, index.partition_of, 0, 'P');
      Add(kPgClassOid, index.oid, kPgClassOid, index.table, 0, 'S');
    }
    AddUses({kPgClassOid, index.oid}, index.predicate_sql);
    for (const catalog::IndexKey& key : index.keys) {
      AddUses({kPgClassOid, index.oid}, key.expression_sql);
    }
    if (index.constraint != kInvalidOid) {
      Add(kPgClassOid, index.oid, kPgConstraintOid, index.constraint, 0, 'i');
      return;
    }
    for (const catalog::IndexKey& key : index.keys) {
      Add(kPgClassOid, index.oid, kPgClassOid, index.table, key.column, 'a');
    }
  }

  void AddTable(const catalog::Table& table) {
    Add(kPgClassOid, table.oid, kPgNamespaceOid, table.schema, 0, 'n');
    const Oid row_type = catalog::RowTypeOf(table.oid);
    Add(kPgTypeOid, row_type, kPgClassOid, table.oid, 0, 'i');
    Add(kPgTypeOid, snapshot_->FindUserType(row_type)->array_oid, kPgTypeOid, row_type, 0, 'i');
    AddColumnTypes(table.oid, table.columns);
    if (table.foreign_server != kInvalidOid) {
      Add(kPgClassOid, table.oid, catalog::kPgForeignServer, table.foreign_server, 0, 'n');
    }
    if (table.partition_of != kInvalidOid) {
      Add(kPgClassOid, table.oid, kPgClassOid, table.partition_of, 0, 'a');
    }
    for (const catalog::Table* parent : catalog::ParentsOf(*snapshot_, table)) {
      Add(kPgClassOid, table.oid, kPgClassOid, parent->oid, 0, 'n');
    }
    for (const catalog::Constraint& constraint : table.constraints) {
      for (const int16_t column : constraint.columns) {
        Add(kPgConstraintOid, constraint.oid, kPgClassOid, table.oid, column, 'a');
      }
      AddUses({kPgConstraintOid, constraint.oid}, constraint.check_sql);
      if (constraint.kind != catalog::ConstraintKind::kForeignKey) continue;
      for (const int16_t column : constraint.referenced_columns) {
        Add(kPgConstraintOid, constraint.oid, kPgClassOid, constraint.referenced_table, column,
            'n');
      }
      Add(kPgConstraintOid, constraint.oid, kPgClassOid, constraint.index, 0, 'n');
    }
    for (const catalog::Column& column : table.columns) {
      if (column.dropped || column.default_sql.empty()) continue;
      const Oid value = DefaultOid(table.oid, column.number);
      Add(kPgAttrdefOid, value, kPgClassOid, table.oid, column.number, 'a');
      AddUses({kPgAttrdefOid, value}, column.default_sql);
      if (!column.generated) continue;
      for (const int16_t source : ColumnsIn(column.default_sql)) {
        Add(kPgAttrdefOid, value, kPgClassOid, table.oid, source, 'a');
      }
    }
  }

  // What a policy reads of its own table, and the other objects that its conditions name.
  void AddPolicies(const catalog::Table& table) {
    for (const catalog::Policy& policy : table.policies) {
      Add(kPgPolicyOid, policy.oid, kPgClassOid, table.oid, 0, 'a');
      std::set<catalog::BoundTree::Use> uses;
      for (const catalog::Definition* condition : {&policy.using_sql, &policy.check_sql}) {
        for (const int16_t column : ColumnsIn(*condition)) uses.insert({table.oid, column});
        if (condition->tree == nullptr) continue;
        uses.insert(condition->tree->uses.begin(), condition->tree->uses.end());
      }
      for (auto at = uses.begin(); at != uses.end(); ++at) {
        const bool is_table = snapshot_->FindTable(at->object) != nullptr;
        const bool has_columns = std::next(at) != uses.end() && std::next(at)->object == at->object;
        if (at->column == 0 ? is_table && has_columns : !is_table) continue;
        Add(kPgPolicyOid, policy.oid, ClassOf(at->object), at->object, at->column, 'n');
      }
    }
  }

  void AddView(const catalog::Table& view) {
    const Oid rule = RuleOid(view.oid);
    // The look at its columns takes the most time here, and most readers want none of it.
    if (view.view_sql.empty() || !rows_.Wants("classid", kPgRewriteOid) ||
        !rows_.Wants("objid", rule)) {
      return;
    }
    Add(kPgRewriteOid, rule, kPgClassOid, view.oid, 0, 'i');
    Add(kPgRewriteOid, rule, kPgClassOid, view.oid, 0, 'n');
    std::vector<Oid> used = view.depends_on;
    if ((used.empty() && !sql::BindsLate(view)) || rows_.Wanted("refobjid") == view.oid) return;
    std::map<Oid, std::set<int16_t>> read = ColumnsRead(catalog_, view, &used);
    // A view that groups by a key shows the other columns too, once the key is there.
    const bool groups = view.view_sql.text.find("GROUP BY") != std::string::npos;
    for (const Oid on : used) {
      const catalog::Object* object = snapshot_->Find(on);
      if (object != nullptr && object->kind() == ObjectKind::kExtension) continue;
      if (ClassOf(on) != kPgClassOid) {
        Add(kPgRewriteOid, rule, ClassOf(on), on, 0, 'n');
        continue;
      }
      std::set<int16_t>& columns = read[on];
      if (columns.empty()) columns.insert(0);
      for (const int16_t column : columns) Add(kPgRewriteOid, rule, kPgClassOid, on, column, 'n');
      const catalog::Table* table = snapshot_->FindTable(on);
      if (!groups || table == nullptr || table->PrimaryKey() == nullptr) continue;
      Add(kPgRewriteOid, rule, kPgConstraintOid, table->PrimaryKey()->oid, 0, 'n');
    }
  }

  SessionCatalog& catalog_;
  const std::shared_ptr<const catalog::Snapshot> snapshot_;
  SystemRowBuilder& rows_;
};

}  // namespace

Status FillPgDepend(SessionCatalog& catalog, SystemRowBuilder& rows) {
  DependencyRows(catalog, rows).AddAll();
  return Status::Ok();
}

}  // namespace helios::compute

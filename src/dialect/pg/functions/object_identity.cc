// pg_describe_object and pg_identify_object: what a row of pg_depend means.

#include "dialect/pg/functions/object_identity.h"

#include <algorithm>

#include "common/catalog/collation.h"
#include "common/catalog/event_trigger.h"
#include "common/catalog/names.h"
#include "common/catalog/policy.h"
#include "common/catalog/routine.h"
#include "common/catalog/statistics_object.h"
#include "common/catalog/trigger.h"
#include "common/catalog/user_operator.h"
#include "common/expr/function_registry.h"
#include "common/types/array.h"
#include "common/types/io.h"
#include "common/types/text.h"
#include "dialect/pg/functions/session_call.h"
#include "dialect/pg/system_views/access.h"
#include "dialect/pg/system_views/system_catalog.h"
#include "query/ddl/databases/extensions.h"
#include "query/ddl/objects/kind_actions.h"
#include "query/ddl/types/casts.h"
#include "query/session/access/privileges.h"
#include "query/session/large_objects/large_objects.h"

namespace helios::compute {
namespace {

using catalog::ObjectKind;

constexpr Oid kPgLargeobjectOid = 2613;

using Identity = ObjectIdentity;

class Identifier {
 public:
  Identifier(SessionCatalog& catalog, std::shared_ptr<const catalog::Snapshot> snapshot)
      : catalog_(catalog), snapshot_(std::move(snapshot)) {}

  Identity Find(Oid catalog_oid, Oid oid, int32_t column) {
    switch (catalog_oid) {
      case kPgClassOid:
        return column == 0 ? Relation(oid) : ColumnOf(oid, column);
      case kPgTypeOid:
        return Type(oid);
      case kPgConstraintOid:
        return Constraint(oid);
      case kPgAttrdefOid:
        return Default(oid);
      case kPgRewriteOid:
        if (ViewOfRule(oid) == kInvalidOid) break;
        return Rule(oid);
      case kPgTriggerOid:
      case kPgPolicyOid:
        return PartOfTable(catalog_oid, oid);
      case kPgLargeobjectOid:
        return LargeObjectOf(oid);
      default:
        break;
    }
    const catalog::Object* object = snapshot_->Find(oid);
    // Those of the server have no records.
    if (catalog_oid == catalog::kPgCollation) object = catalog::FindCollation(*snapshot_, oid);
    if (object != nullptr && catalog::TraitsOf(object->kind()).catalog == catalog_oid) {
      return ActionsOf(object->kind()).identify(catalog_, *snapshot_, *object);
    }
    if (catalog_oid == kPgProcOid) return BuiltInFunction(oid);
    return catalog_oid == kPgCastOid ? BuiltInCast(oid) : Identity();
  }

 private:
  Identity Relation(Oid oid) const { return IdentifyRelation(catalog_, *snapshot_, oid); }
  Identity Type(Oid oid) const { return IdentifyType(catalog_, *snapshot_, oid); }

  std::string ColumnName(Oid relation, int32_t number) const {
    if (const catalog::SystemTable* table = snapshot_->FindSystemTable(relation)) {
      const size_t position = static_cast<size_t>(number) - 1;
      return position < table->columns.size() ? table->columns[position].name : "";
    }
    const catalog::UserType* row = snapshot_->FindUserType(catalog::RowTypeOf(relation));
    if (row == nullptr) row = snapshot_->FindUserType(relation);
    if (row == nullptr) return "";
    for (const catalog::Column& column : row->fields) {
      if (column.number == number) return column.name;
    }
    return "";
  }

  Identity ColumnOf(Oid relation, int32_t number) const {
    const std::string column = ColumnName(relation, number);
    Identity identity = Relation(relation);
    if (identity.type.empty() || column.empty()) return {};
    identity.type += " column";
    identity.address_names.push_back(column);
    identity.full_name += "." + QuoteIdentifier(column);
    identity.description = fmt::format("column {} of {}", column, identity.description);
    return identity;
  }

  Identity Constraint(Oid oid) const {
    for (const catalog::Object* owner : snapshot_->UsersOf(oid)) {
      const std::vector<catalog::Constraint>* constraints = ConstraintsOf(*owner);
      if (constraints == nullptr) continue;
      for (const catalog::Constraint& constraint : *constraints) {
        if (constraint.oid != oid) continue;
        const bool of_table = owner->kind() == ObjectKind::kTable;
        Identity identity = of_table ? Relation(owner->oid) : Type(owner->oid);
        identity.type = of_table ? "table constraint" : "domain constraint";
        identity.name.clear();
        (of_table ? identity.address_names : identity.address_arguments).push_back(constraint.name);
        identity.full_name = QuoteIdentifier(constraint.name) + " on " + identity.full_name;
        identity.description = "constraint " + constraint.name +
                               (of_table ? " on " + identity.description : std::string());
        return identity;
      }
    }
    return {};
  }

  Identity Default(Oid oid) const {
    const auto [table, column] = ColumnOfDefault(*snapshot_, oid);
    Identity identity = ColumnOf(table, column);
    if (identity.type.empty()) return {};
    return {"default value",
            "",
            "",
            "for " + identity.full_name,
            "default value for " + identity.description,
            std::move(identity.address_names),
            {}};
  }

  Identity Rule(Oid oid) const {
    Identity identity = Relation(ViewOfRule(oid));
    if (identity.type.empty()) return {};
    identity.address_names.emplace_back("_RETURN");
    return {"rule",
            "",
            "",
            "\"_RETURN\" on " + identity.full_name,
            "rule _RETURN on " + identity.description,
            std::move(identity.address_names),
            {}};
  }

  Identity LargeObjectOf(Oid oid) const {
    LargeObjects objects(catalog_.state());
    const Result<LargeObjectView> view = objects.StatementView();
    if (!view.ok()) return {};
    const auto found = objects.Find(oid, *view);
    if (!found.ok() || !found->has_value()) return {};
    const std::string number = std::to_string(oid);
    return {"large object", "", "", number, "large object " + number, {number}, {}};
  }

  // A trigger or a policy.
  Identity PartOfTable(Oid catalog_oid, Oid oid) const {
    const bool is_policy = catalog_oid == kPgPolicyOid;
    for (const catalog::Object* owner : snapshot_->UsersOf(oid)) {
      if (owner->kind() != ObjectKind::kTable) continue;
      const auto& table = static_cast<const catalog::Table&>(*owner);
      const auto trigger = std::ranges::find(table.triggers, oid, &catalog::Trigger::oid);
      const auto policy = std::ranges::find(table.policies, oid, &catalog::Policy::oid);
      if (is_policy ? policy == table.policies.end() : trigger == table.triggers.end()) continue;
      const std::string& name = is_policy ? policy->name : trigger->name;
      const std::string type = is_policy ? "policy" : "trigger";
      Identity identity = Relation(table.oid);
      identity.address_names.push_back(name);
      return {type,
              "",
              "",
              QuoteIdentifier(name) + " on " + identity.full_name,
              fmt::format("{} {} on {}", type, name, identity.description),
              std::move(identity.address_names),
              {}};
    }
    return {};
  }

  Identity BuiltInCast(Oid oid) const {
    if (oid < kFirstCastOid || oid - kFirstCastOid >= expr::AllCasts().size()) return {};
    const auto* cast = expr::AllCasts()[oid - kFirstCastOid];
    return IdentifyCast(catalog_, *snapshot_, cast->source, cast->target);
  }

  Identity BuiltInFunction(Oid oid) const {
    const auto name = catalog_.Lookup().NameOf(type_oid::kRegproc, oid);
    const auto shown = catalog_.Lookup().NameOf(type_oid::kRegprocedure, oid);
    if (!name.has_value() || !shown.has_value()) return {};
    std::string arguments;
    std::vector<std::string> types;
    for (const expr::ScalarFunction* function : expr::AllScalarFunctions()) {
      if (function->oid != oid) continue;
      for (const Oid type : function->arguments) {
        types.push_back(FullTypeName(*snapshot_, type));
        arguments += (arguments.empty() ? "" : ",") + types.back();
      }
    }
    return {"function",
            "pg_catalog",
            "",
            fmt::format("pg_catalog.{}({})", *name, arguments),
            "function " + *shown,
            {"pg_catalog", *name},
            std::move(types)};
  }

  SessionCatalog& catalog_;
  const std::shared_ptr<const catalog::Snapshot> snapshot_;
};

Identity IdentityIn(SessionCall& call) {
  return Identifier(call.catalog, call.catalog.Current())
      .Find(call.AsOid(0), call.AsOid(1), call.As<int32_t>(2));
}

Status DescribeObject(SessionCall& call) {
  const Identity identity = IdentityIn(call);
  return identity.type.empty() ? call.ReturnNull() : call.ReturnText(identity.description);
}

// The columns of the function's one row, as text[]; an empty text is NULL.
Status ShowIdentity(SessionCall& call) {
  const Identity identity = IdentityIn(call);
  const auto quoted = [](const std::string& name) {
    return name.empty() ? std::string() : QuoteIdentifier(name);
  };
  ArrayBuilder columns(type_oid::kText);
  columns.AddBytes(identity.type);
  columns.AddBytes(quoted(identity.schema));
  columns.AddBytes(quoted(identity.name));
  columns.AddBytes(identity.full_name);
  return call.ReturnText(columns.Finish());
}

// Name, version and comment of each.
Status ListExtensions(SessionCall& call) {
  ArrayBuilder columns(type_oid::kText);
  for (const AvailableExtension& extension : AvailableExtensions()) {
    columns.AddBytes(extension.name);
    columns.AddBytes(extension.version);
    columns.AddBytes(extension.comment);
  }
  return call.ReturnText(columns.Finish());
}

}  // namespace

ObjectIdentity IdentifyObject(SessionCatalog& catalog,
                              std::shared_ptr<const catalog::Snapshot> snapshot,
                              const ObjectAddress& address) {
  return Identifier(catalog, std::move(snapshot))
      .Find(address.catalog, address.object, address.column);
}

void AddObjectIdentityFunctions(SessionFunctionTable* table) {
  table->insert({{"pg_describe_object", DescribeObject},
                 {"pg_identify_object", ShowIdentity},
                 {"pg_available_extensions", ListExtensions}});
}

}  // namespace helios::compute

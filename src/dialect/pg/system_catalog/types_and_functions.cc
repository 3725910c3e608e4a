// pg_type, pg_enum and the catalogs of functions, operators and casts.

#include <algorithm>
#include <map>

#include "catalog/built_in_grants.h"
#include "catalog/cast.h"
#include "catalog/collation.h"
#include "catalog/extension_types.h"
#include "catalog/routine.h"
#include "catalog/user_ranges.h"
#include "dialect/pg/functions/stored_text.h"
#include "dialect/pg/system_catalog/ranges.h"
#include "dialect/pg/system_catalog/system_catalog.h"
#include "dialect/pg/system_catalog/user_aggregates.h"
#include "dialect/pg/system_catalog/user_operators.h"
#include "expr/collation.h"
#include "expr/function_registry.h"
#include "session/access/built_ins.h"
#include "session/session_type_lookup.h"
#include "types/geometry/shapes.h"
#include "types/range_type.h"

namespace helios::compute {

namespace {

struct TypeRow {
  Oid oid = 0;
  std::string name;
  Oid schema = catalog::kPgCatalogSchema;
  Oid owner = catalog::kBootstrapRole;
  int16_t length = -1;
  bool by_value = false;
  char kind = 'b';
  char category = 'U';
  bool preferred = false;
  Oid element = 0, array = 0;
  Oid relation = 0;        // Of a composite: its row in pg_class.
  std::string input;       // The function that reads the type's text.
  std::string base_input;  // Of a domain: that of the type below.
  char align = 'i', storage = 'x';
  bool not_null = false;
  SqlType base;
  std::string default_text;
  const std::optional<catalog::Acl>* acl = nullptr;
};

class TypeRows {
 public:
  TypeRows(SessionCatalog& catalog, SystemRowBuilder& rows)
      : catalog_(catalog), snapshot_(catalog.Current()), rows_(rows) {}

  void AddBuiltin(const TypeInfo& type);
  // The type and that of arrays of it.
  void AddUser(const catalog::UserType& type);
  const catalog::Snapshot& snapshot() const { return *snapshot_; }

 private:
  void Add(const TypeRow& row);
  // Functions are numbered as SessionTypeLookup does it; no name: none.
  template <size_t size>
  void SetFunction(const char (&column)[size], const std::string& name) {
    if (!name.empty() && rows_.Reads(column)) rows_.Set(column, FunctionOf(name));
  }
  Oid FunctionOf(const std::string& name);
  // The function of the type whose text function is `input`, "int4in", that does `what`: "in",
  // "out", "recv" or "send".
  static std::string Sibling(const std::string& input, std::string_view what) {
    return input.substr(0, input.size() - 2).append(what);
  }

  SessionCatalog& catalog_;
  const std::shared_ptr<const catalog::Snapshot> snapshot_;
  SystemRowBuilder& rows_;
  std::map<std::string, Oid> functions_;  // By name, as far as they were asked for.
};

Oid TypeRows::FunctionOf(const std::string& name) {
  const auto [known, is_new] = functions_.emplace(name, kInvalidOid);
  if (is_new) {
    const Result<Oid> oid = catalog_.Lookup().ResolveName(type_oid::kRegproc, name);
    if (oid.ok()) known->second = *oid;
  }
  return known->second;
}

// The function that gives parts of a value by subscript.
const char* SubscriptHandler(const TypeRow& row) {
  if (row.element == kInvalidOid) return "";
  return row.length == -1 ? "array_subscript_handler" : "raw_array_subscript_handler";
}

void TypeRows::Add(const TypeRow& row) {
  if (!rows_.Wants("oid", row.oid) || !rows_.Wants("typnamespace", row.schema) ||
      !rows_.Wants("typrelid", row.relation) ||
      rows_.WantedName("typname").value_or(row.name) != row.name) {
    return;
  }
  rows_.Set("oid", row.oid);
  rows_.Set("typname", row.name);
  rows_.Set("typnamespace", row.schema);
  rows_.Set("typowner", row.owner);
  rows_.Set("typlen", row.length);
  rows_.Set("typbyval", row.by_value);
  rows_.Set("typtype", row.kind);
  rows_.Set("typcategory", row.category);
  rows_.Set("typispreferred", row.preferred);
  rows_.Set("typisdefined", true);
  // Commas stand inside of boxes.
  const bool is_box = row.oid == type_oid::kBox || row.element == type_oid::kBox;
  rows_.Set("typdelim", is_box ? ';' : ',');
  rows_.Set("typrelid", row.relation);
  SetFunction("typsubscript", SubscriptHandler(row));
  rows_.Set("typelem", row.element);
  rows_.Set("typarray", row.array);
  const std::string& output = row.base_input.empty() ? row.input : row.base_input;
  SetFunction("typinput", row.input);
  SetFunction("typoutput", Sibling(output, "out"));
  SetFunction("typreceive", Sibling(row.input, "recv"));
  SetFunction("typsend", Sibling(output, "send"));
  // Arrays take what their elements take.
  const std::string modified = row.input == "array_in" ? row.name.substr(1) : row.name;
  const std::span<const std::string_view> with_modifier = TypesWithModifier();
  const bool has_modifier =
      row.kind == 'b' && std::ranges::find(with_modifier, modified) != with_modifier.end();
  SetFunction("typmodin", has_modifier ? modified + "typmodin" : "");
  SetFunction("typmodout", has_modifier ? modified + "typmodout" : "");
  rows_.Set("typalign", row.align);
  rows_.Set("typstorage", row.storage);
  rows_.Set("typnotnull", row.not_null);
  rows_.Set("typbasetype", row.base.oid);
  rows_.Set("typtypmod", row.base.oid == 0 ? -1 : row.base.typmod);
  rows_.Set("typcollation", catalog::CollationOf(*snapshot_, row.oid));
  rows_.SetOrNull("typdefaultbin", row.default_text);
  rows_.SetOrNull("typdefault", row.default_text);
  if (row.acl != nullptr && row.acl->has_value()) {
    rows_.Set("typacl", AclItems(*snapshot_, **row.acl));
  }
  rows_.End();
}

// That of the subtype, if it needs more than others.
char AlignOfRange(const catalog::Snapshot& snapshot, Oid type) {
  const Oid subtype = catalog::DescribeRange(snapshot, type).order_type;
  if (const TypeInfo* const known = FindType(subtype)) return known->align == 'd' ? 'd' : 'i';
  if (HoldsRanges(subtype)) return AlignOfRange(snapshot, subtype);
  const catalog::UserType* const user = snapshot.FindUserType(subtype);
  const bool is_composite =
      user != nullptr && user->type_kind == catalog::UserType::TypeKind::kComposite;
  return is_composite ? 'd' : 'i';
}

void TypeRows::AddUser(const catalog::UserType& type) {
  TypeRow row;
  row.oid = type.oid;
  row.name = type.name;
  row.schema = type.schema;
  row.owner = type.owner;
  row.array = type.array_oid;
  row.acl = &type.acl;
  row.kind = static_cast<char>(type.type_kind);
  switch (type.type_kind) {
    case catalog::UserType::TypeKind::kEnum:
      row.length = 4;
      row.by_value = true;
      row.category = 'E';
      row.storage = 'p';
      row.input = "enum_in";
      break;
    case catalog::UserType::TypeKind::kComposite:
      row.category = 'C';
      row.relation = type.relation == kInvalidOid ? type.oid : type.relation;
      row.align = 'd';
      row.input = "record_in";
      break;
    case catalog::UserType::TypeKind::kDomain: {
      const TypeInfo* base = FindType(type.base.oid);
      row.category = base == nullptr ? 'U' : static_cast<char>(base->category);
      row.length = base == nullptr ? -1 : base->length;
      row.by_value = base != nullptr && base->by_value;
      row.base = type.base;
      row.not_null = type.not_null;
      if (!type.default_sql.empty() &&
          (rows_.Reads("typdefault") || rows_.Reads("typdefaultbin"))) {
        row.default_text = ShowExpression(catalog_, type.default_sql, nullptr, type.base, false);
      }
      row.input = "domain_in";
      if (base != nullptr) row.base_input = base->input_function;
      break;
    }
    case catalog::UserType::TypeKind::kRange:
    case catalog::UserType::TypeKind::kMultirange:
      row.category = 'R';
      row.align = AlignOfRange(*snapshot_, type.oid);
      row.input =
          type.type_kind == catalog::UserType::TypeKind::kRange ? "range_in" : "multirange_in";
      break;
  }
  Add(row);
  if (type.array_oid == kInvalidOid) return;
  TypeRow array;
  array.oid = type.array_oid;
  array.name = "_" + type.name;
  array.schema = type.schema;
  array.owner = type.owner;
  array.category = 'A';
  array.element = type.oid;
  array.input = "array_in";
  if (row.align == 'd') array.align = 'd';
  Add(array);
}

void TypeRows::AddBuiltin(const TypeInfo& type) {
  if (!rows_.Wants("oid", type.oid) || !rows_.Wants("typrelid", 0)) return;
  const catalog::Extension* extension = catalog::ExtensionOfType(*snapshot_, type);
  if (!type.extension.empty() && extension == nullptr) return;
  TypeRow row;
  if (extension != nullptr) row.schema = extension->schema;
  row.oid = type.oid;
  row.name = type.name;
  row.length = type.length;
  row.by_value = type.by_value;
  row.kind = type.is_pseudo ? 'p' : 'b';
  if (IsRangeType(type.oid)) row.kind = 'r';
  if (IsMultirangeType(type.oid)) row.kind = 'm';
  row.category = static_cast<char>(type.category);
  row.preferred = type.preferred;
  // A name is read by subscript as if it were an array of "char".
  row.element = type.oid == type_oid::kName ? Oid{type_oid::kChar} : type.element;
  // So are parts of a point and its kin.
  if (const Oid part = geometry::PartTypeOf(type.oid); part != kInvalidOid) row.element = part;
  row.array = type.array;
  row.input = type.input_function;
  row.align = type.align;
  row.storage = type.storage;
  Add(row);
}

}  // namespace

std::string_view ExtensionOfCast(const expr::Cast& cast) {
  const std::string_view source = FindType(cast.source)->extension;
  return source.empty() ? FindType(cast.target)->extension : source;
}

Status FillPgType(SessionCatalog& catalog, SystemRowBuilder& rows) {
  TypeRows types(catalog, rows);
  const catalog::Snapshot& snapshot = types.snapshot();
  for (const TypeInfo* type : AllTypes()) types.AddBuiltin(*type);
  const auto add = [&types](const catalog::UserType* type) {
    if (type != nullptr) types.AddUser(*type);
  };
  if (const std::optional<Oid> oid = rows.Wanted("oid")) {
    add(snapshot.FindUserType(*oid));
    return Status::Ok();
  }
  if (const std::optional<Oid> relation = rows.Wanted("typrelid"); relation.value_or(0) != 0) {
    const catalog::UserType* type = snapshot.FindUserType(*relation);
    add(type != nullptr ? type : snapshot.FindUserType(catalog::RowTypeOf(*relation)));
    return Status::Ok();
  }
  const auto add_of = [&](const catalog::Object& object) {
    if (object.kind() == catalog::ObjectKind::kType) {
      types.AddUser(static_cast<const catalog::UserType&>(object));
    } else if (object.kind() == catalog::ObjectKind::kTable) {
      add(snapshot.FindUserType(catalog::RowTypeOf(object.oid)));
    }
  };
  for (const catalog::SystemTable* table : snapshot.system_tables()) {
    add(snapshot.FindUserType(catalog::RowTypeOf(table->oid)));
  }
  if (std::optional<std::string_view> name = rows.WantedName("typname")) {
    for (const catalog::Object* object : snapshot.Named(*name)) add_of(*object);
    // Arrays of a type have its name behind a "_".
    if (name->starts_with('_')) {
      for (const catalog::Object* object : snapshot.Named(name->substr(1))) add_of(*object);
    }
    return Status::Ok();
  }
  ForEachObject(snapshot, std::nullopt, add_of);
  return Status::Ok();
}

Status FillPgEnum(SessionCatalog& catalog, SystemRowBuilder& rows) {
  ForEachObject(*catalog.Current(), rows.Wanted("enumtypid"), [&](const catalog::Object& object) {
    if (object.kind() != catalog::ObjectKind::kType) return;
    float order = 0;
    for (const auto& label : static_cast<const catalog::UserType&>(object).labels) {
      rows.Set("oid", label.oid);
      rows.Set("enumtypid", object.oid);
      rows.Set("enumsortorder", ++order);
      rows.Set("enumlabel", label.label);
      rows.End();
    }
  });
  return Status::Ok();
}

namespace {

void AddCollation(const catalog::Collation& collation, SystemRowBuilder& rows) {
  constexpr int32_t kUtf8 = 6;
  if (!rows.Wants("oid", collation.oid)) return;
  const bool is_linguistic = catalog::IsLinguistic(collation);
  const bool has_encoding = !is_linguistic && collation.oid > catalog::kPosixCollation;
  rows.Set("oid", collation.oid);
  rows.Set("collname", collation.name);
  rows.Set("collnamespace", collation.schema);
  rows.Set("collowner", collation.owner);
  rows.Set("collprovider", collation.provider);
  rows.Set("collisdeterministic", collation.deterministic);
  rows.Set("collencoding", has_encoding ? kUtf8 : -1);
  if (is_linguistic) {
    rows.Set("colliculocale", collation.locale);
    std::string version = collation.version;
    if (version.empty() && rows.Reads("collversion")) {
      const Result<std::string> present = expr::CollationVersion(collation.locale);
      if (present.ok()) version = *present;
    }
    rows.SetOrNull("collversion", version);
  } else {
    rows.SetOrNull("collcollate", collation.locale);
    rows.SetOrNull("collctype", collation.locale);
  }
  rows.End();
}

}  // namespace

Status FillPgCollation(SessionCatalog& catalog, SystemRowBuilder& rows) {
  for (const catalog::Collation& one : catalog::PredefinedCollations()) AddCollation(one, rows);
  for (const catalog::Collation* one : catalog::CollationsOfUsers(*catalog.Current())) {
    AddCollation(*one, rows);
  }
  return Status::Ok();
}

namespace {

// Where what an extension brings lies, pg_catalog for what comes with none; nothing while the
// extension is not there.
std::optional<Oid> SchemaOf(SessionCatalog& catalog, std::string_view extension) {
  if (extension.empty()) return catalog::kPgCatalogSchema;
  const catalog::Extension* found = catalog.Current()->FindExtension(extension);
  if (found == nullptr) return std::nullopt;
  return found->schema;
}

constexpr Oid kInternalLanguage = 12, kSqlLanguage = 14, kPlpgsqlLanguage = 13563;

struct ProcRow {
  Oid oid;
  std::string_view name;
  char kind = 'f';
  bool strict = true;
  bool returns_set = false;
  char volatility = 'i';
  Oid result = 0;
  const std::vector<Oid>* arguments = nullptr;
  uint32_t default_count = 0;
  bool variadic = false;
  const std::vector<std::string>* names = nullptr;
  Oid schema = catalog::kPgCatalogSchema;
};

void AddProc(SessionCatalog& catalog, const ProcRow& row, SystemRowBuilder& rows) {
  if (!rows.Wants("oid", row.oid)) return;
  rows.Set("oid", row.oid);
  rows.Set("proname", row.name);
  rows.Set("pronamespace", row.schema);
  rows.Set("proowner", catalog::kBootstrapRole);
  rows.Set("prolang", kInternalLanguage);
  rows.Set("procost", 1);
  rows.Set("prorows", row.returns_set ? 1000 : 0);
  rows.Set("provariadic", row.variadic && !row.arguments->empty() ? row.arguments->back() : 0);
  rows.Set("prokind", row.kind);
  rows.Set("proisstrict", row.strict);
  rows.Set("proretset", row.returns_set);
  rows.Set("provolatile", row.volatility);
  rows.Set("proparallel", 's');
  rows.Set("pronargs", static_cast<int16_t>(row.arguments->size()));
  rows.Set("pronargdefaults", static_cast<int16_t>(row.default_count));
  rows.Set("prorettype", row.result);
  rows.Set("proargtypes", *row.arguments);

  if (row.names != nullptr && !row.names->empty()) rows.Set("proargnames", *row.names);
  rows.Set("prosrc", row.name);
  // NULL stands for what every function begins with, which the closed ones do not.
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  if (catalog::IsClosedFunction(row.oid) ||
      catalog::FindGrants(*snapshot, catalog::BuiltIn::kFunction, row.oid) != nullptr) {
    const catalog::Extension object = AsObject(*snapshot, catalog::BuiltIn::kFunction, row.oid);
    rows.Set("proacl", AclItems(*snapshot, *object.acl));
  }
  rows.End();
}

void AddRoutine(SessionCatalog& catalog, const catalog::Routine& routine, SystemRowBuilder& rows) {
  if (!rows.Wants("oid", routine.oid)) return;
  rows.Set("oid", routine.oid);
  rows.Set("proname", routine.name);
  rows.Set("pronamespace", routine.schema);
  rows.Set("proowner", routine.owner);
  rows.Set("prolang", routine.language == "sql" ? kSqlLanguage
                      : routine.language == catalog::kInternalLanguage || routine.is_aggregate()
                          ? kInternalLanguage
                          : kPlpgsqlLanguage);
  rows.Set("procost", routine.cost);
  rows.Set("prorows", routine.rows);
  rows.Set("prokind", static_cast<char>(routine.routine_kind));
  rows.Set("prosecdef", routine.security_definer);
  rows.Set("proleakproof", routine.leakproof);
  rows.Set("proisstrict", routine.strict);
  rows.Set("proretset", routine.returns_set);
  rows.Set("provolatile", routine.volatility);
  rows.Set("proparallel", routine.parallel);
  const std::vector<Oid> inputs = routine.InputTypes();
  rows.Set("pronargs", static_cast<int16_t>(inputs.size()));
  rows.Set("prorettype", routine.result.oid);
  rows.Set("proargtypes", inputs);
  std::vector<Oid> all;
  std::vector<std::string> modes, names;
  int16_t default_count = 0;
  Oid variadic = kInvalidOid;
  bool has_names = false;
  for (const catalog::RoutineArgument& argument : routine.arguments) {
    all.push_back(argument.type.oid);
    modes.emplace_back(1, static_cast<char>(argument.mode));
    names.push_back(argument.name);
    has_names |= !argument.name.empty();
    if (!argument.default_sql.empty()) ++default_count;
    if (argument.mode == catalog::RoutineArgument::Mode::kVariadic) {
      variadic = ElementTypeOf(argument.type.oid, &catalog.Lookup());
      if (variadic == kInvalidOid) variadic = type_oid::kAny;
    }
  }
  rows.Set("pronargdefaults", default_count);
  rows.Set("provariadic", variadic);
  if (variadic != kInvalidOid || all.size() != inputs.size() || !routine.Outputs().empty()) {
    rows.Set("proallargtypes", all);
    rows.Set("proargmodes", modes);
  }
  if (has_names) rows.Set("proargnames", names);
  rows.Set("prosrc", routine.is_aggregate() ? "aggregate_dummy" : routine.body);
  std::vector<std::string> settings;
  for (const auto& [name, value] : routine.settings) settings.push_back(name + "=" + value);
  if (!settings.empty()) rows.Set("proconfig", settings);
  if (routine.acl.has_value()) rows.Set("proacl", AclItems(*catalog.Current(), *routine.acl));
  rows.End();
}

}  // namespace

Status FillPgProc(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  if (const std::optional<Oid> oid = rows.Wanted("oid"); oid.value_or(0) >= kFirstUserOid) {
    const catalog::Routine* routine = snapshot->FindRoutine(*oid);
    if (routine != nullptr) AddRoutine(catalog, *routine, rows);
    return Status::Ok();
  }
  for (const auto& [oid, object] : snapshot->objects()) {
    if (object->kind() != catalog::ObjectKind::kRoutine) continue;
    AddRoutine(catalog, static_cast<const catalog::Routine&>(*object), rows);
  }
  for (const expr::ScalarFunction* function : expr::AllScalarFunctions()) {
    ProcRow row{function->oid,
                function->name,
                'f',
                function->strict,
                false,
                static_cast<char>(function->volatility),
                function->result,
                &function->arguments,
                function->default_count,
                function->variadic,
                &function->argument_names};
    if (const size_t dot = row.name.find('.'); dot != std::string_view::npos) {
      const catalog::Extension* extension =
          catalog.Current()->FindExtension(row.name.substr(0, dot));
      if (extension == nullptr) continue;
      row.name.remove_prefix(dot + 1);
      row.schema = extension->schema;
    }
    AddProc(catalog, row, rows);
  }
  for (const expr::TableFunction* function : expr::AllTableFunctions()) {
    if (function->name.find('.') != std::string_view::npos) continue;  // Of another schema.
    AddProc(catalog,
            {function->oid, function->name, 'f', function->strict, true,
             static_cast<char>(function->volatility), function->result, &function->arguments,
             function->default_count, function->variadic, nullptr},
            rows);
  }
  for (const expr::AggregateFunction* function : expr::AllAggregates()) {
    if (function->name.find('.') != std::string_view::npos) continue;  // Of another dialect.
    const std::optional<Oid> schema = SchemaOf(catalog, function->extension);
    if (!schema.has_value()) continue;
    AddProc(catalog,
            {function->oid, function->name, 'a', false, false, 'i', function->result,
             &function->arguments, 0, function->variadic, nullptr, *schema},
            rows);
  }
  for (const expr::WindowFunction* function : expr::AllWindowFunctions()) {
    AddProc(catalog,
            {function->oid, function->name, 'w', false, false, 'i', function->result,
             &function->arguments, 0, false, nullptr},
            rows);
  }
  static const std::vector<Oid> kNoArguments;
  for (const auto& [oid, name] : TypeFunctions()) {
    AddProc(catalog,
            {.oid = oid, .name = name, .result = type_oid::kInternal, .arguments = &kNoArguments},
            rows);
  }
  return Status::Ok();
}

Status FillPgOperator(SessionCatalog& catalog, SystemRowBuilder& rows) {
  for (const expr::Operator* op : expr::AllOperators()) {
    if (op->name.find('.') != std::string_view::npos) continue;  // Of another dialect.
    const std::optional<Oid> schema = SchemaOf(catalog, op->extension);
    if (!schema.has_value()) continue;
    rows.Set("oid", op->oid);
    rows.Set("oprname", op->name);
    rows.Set("oprnamespace", *schema);
    rows.Set("oprowner", catalog::kBootstrapRole);
    rows.Set("oprkind", op->left == kInvalidOid ? 'l' : 'b');
    rows.Set("oprcanmerge", op->name == "=");
    rows.Set("oprcanhash", op->name == "=");
    rows.Set("oprleft", op->left);
    rows.Set("oprright", op->right);
    rows.Set("oprresult", op->result);
    rows.Set("oprcode", op->function == nullptr ? 0 : op->function->oid);
    rows.End();
  }
  AddUserOperators(*catalog.Current(), rows);
  return Status::Ok();
}

Status FillPgCast(SessionCatalog& catalog, SystemRowBuilder& rows) {
  Oid oid = kFirstCastOid;
  for (const expr::Cast* cast : expr::AllCasts()) {
    const Oid cast_oid = oid++;
    if (!SchemaOf(catalog, ExtensionOfCast(*cast)).has_value()) continue;
    rows.Set("oid", cast_oid);
    rows.Set("castsource", cast->source);
    rows.Set("casttarget", cast->target);
    rows.Set("castfunc", cast->function == nullptr ? 0 : cast->function->oid);
    rows.Set("castcontext", static_cast<char>(cast->context));
    rows.Set("castmethod", static_cast<char>(cast->method));
    rows.End();
  }
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  for (const catalog::Cast* cast : catalog::Casts(*snapshot)) {
    rows.Set("oid", cast->oid);
    rows.Set("castsource", cast->source);
    rows.Set("casttarget", cast->target);
    rows.Set("castfunc", cast->function);
    rows.Set("castcontext", cast->context);
    rows.Set("castmethod", cast->method);
    rows.End();
  }
  AddRangeCasts(*snapshot, rows);
  return Status::Ok();
}

Status FillPgAggregate(SessionCatalog& catalog, SystemRowBuilder& rows) {
  for (const expr::AggregateFunction* function : expr::AllAggregates()) {
    const bool is_of_dialect = function->name.find('.') != std::string_view::npos;
    if (is_of_dialect || !SchemaOf(catalog, function->extension).has_value()) continue;
    rows.Set("aggfnoid", function->oid);
    rows.Set("aggkind", function->is_ordered_set ? 'o' : 'n');
    rows.Set("aggfinalmodify", 'r');
    rows.Set("aggmfinalmodify", 'r');
    rows.End();
  }
  AddUserAggregates(*catalog.Current(), rows);
  return Status::Ok();
}

Status FillPgLanguage(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const auto add = [&rows](Oid oid, std::string_view name, bool is_procedural) {
    rows.Set("oid", oid);
    rows.Set("lanname", name);
    rows.Set("lanowner", catalog::kBootstrapRole);
    rows.Set("lanispl", is_procedural);
    rows.Set("lanpltrusted", name != "internal");
    rows.End();
  };
  add(kInternalLanguage, "internal", false);
  add(kSqlLanguage, "sql", false);
  if (catalog.Current()->FindExtension("plpgsql") != nullptr)
    add(kPlpgsqlLanguage, "plpgsql", true);
  return Status::Ok();
}

}  // namespace helios::compute

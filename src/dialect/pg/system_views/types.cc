// pg_type, pg_enum and pg_collation.

#include <algorithm>
#include <map>

#include "common/catalog/built_in_grants.h"
#include "common/catalog/collation.h"
#include "common/catalog/extension_types.h"
#include "common/catalog/routine.h"
#include "common/catalog/user_ranges.h"
#include "common/expr/collation.h"
#include "common/expr/function_registry.h"
#include "common/types/geometry/shapes.h"
#include "common/types/range_type.h"
#include "dialect/pg/functions/stored_text.h"
#include "dialect/pg/system_views/ranges.h"
#include "dialect/pg/system_views/system_catalog.h"
#include "query/session/access/built_ins.h"
#include "query/session/session_type_lookup.h"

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
        row.default_text =
            ShowExpression(catalog_, type.default_sql.text, nullptr, type.base, false);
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
    rows.Set("colllocale", collation.locale);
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

}  // namespace helios::compute

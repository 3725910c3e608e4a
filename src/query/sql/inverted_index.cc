#include "query/sql/inverted_index.h"

#include <algorithm>

#include "common/catalog/index_methods.h"
#include "common/expr/function_registry.h"
#include "common/types/cube.h"
#include "common/types/io.h"
#include "query/sql/plan/walk.h"

namespace helios::sql {
namespace {

namespace t = type_oid;
using hidb::EntryClass;

constexpr EntryOpclass kOpclasses[] = {
    {10064, "array_ops", t::kAnyArray, EntryClass::kArray, true, ""},
    {10090, "jsonb_ops", t::kJsonb, EntryClass::kJsonb, true, ""},
    {10091, "jsonb_path_ops", t::kJsonb, EntryClass::kJsonbPaths, false, ""},
    {10073, "tsvector_ops", t::kTsvector, EntryClass::kLexemes, true, ""},
    {11200, "gin_trgm_ops", t::kText, EntryClass::kTrigrams, false, "pg_trgm"},
    {11201, "gin_hstore_ops", t::kHstore, EntryClass::kHstore, true, "hstore"},
    {10079, "range_ops", t::kAnyRange, EntryClass::kRange, true, "", "gist"},
    {10083, "multirange_ops", t::kAnyMultirange, EntryClass::kRange, true, "", "gist"},
    {10060, "box_ops", t::kBox, EntryClass::kShape, true, "", "gist"},
    {10061, "point_ops", t::kPoint, EntryClass::kShape, true, "", "gist"},
    {10062, "poly_ops", t::kPolygon, EntryClass::kShape, true, "", "gist"},
    {10063, "circle_ops", t::kCircle, EntryClass::kShape, true, "", "gist"},
    {10072, "tsvector_ops", t::kTsvector, EntryClass::kLexemes, true, "", "gist"},
    {10017, "inet_ops", t::kInet, EntryClass::kNetwork, false, "", "gist"},
    {11202, "gist_trgm_ops", t::kText, EntryClass::kTrigrams, false, "pg_trgm", "gist"},
    {11203, "gist_hstore_ops", t::kHstore, EntryClass::kHstore, true, "hstore", "gist"},
    {11204, "gist_cube_ops", t::kCube, EntryClass::kShape, true, "cube", "gist"},
    {11240, "range_ops", t::kAnyRange, EntryClass::kRange, true, "", "spgist"},
    {11241, "quad_point_ops", t::kPoint, EntryClass::kShape, true, "", "spgist"},
    {11242, "kd_point_ops", t::kPoint, EntryClass::kShape, false, "", "spgist"},
    {11243, "box_ops", t::kBox, EntryClass::kShape, true, "", "spgist"},
    {11244, "poly_ops", t::kPolygon, EntryClass::kShape, true, "", "spgist"},
    {11245, "inet_ops", t::kInet, EntryClass::kNetwork, true, "", "spgist"},
    {11210, "int2_ops", t::kInt2, EntryClass::kValue, true, "btree_gin"},
    {11211, "int4_ops", t::kInt4, EntryClass::kValue, true, "btree_gin"},
    {11212, "int8_ops", t::kInt8, EntryClass::kValue, true, "btree_gin"},
    {11213, "float4_ops", t::kFloat4, EntryClass::kValue, true, "btree_gin"},
    {11214, "float8_ops", t::kFloat8, EntryClass::kValue, true, "btree_gin"},
    {11215, "money_ops", t::kMoney, EntryClass::kValue, true, "btree_gin"},
    {11216, "oid_ops", t::kOid, EntryClass::kValue, true, "btree_gin"},
    {11217, "timestamp_ops", t::kTimestamp, EntryClass::kValue, true, "btree_gin"},
    {11218, "timestamptz_ops", t::kTimestamptz, EntryClass::kValue, true, "btree_gin"},
    {11219, "time_ops", t::kTime, EntryClass::kValue, true, "btree_gin"},
    {11220, "timetz_ops", t::kTimetz, EntryClass::kValue, true, "btree_gin"},
    {11221, "date_ops", t::kDate, EntryClass::kValue, true, "btree_gin"},
    {11222, "interval_ops", t::kInterval, EntryClass::kValue, true, "btree_gin"},
    {11223, "inet_ops", t::kInet, EntryClass::kValue, true, "btree_gin"},
    {11224, "cidr_ops", t::kCidr, EntryClass::kValue, true, "btree_gin"},
    {11225, "text_ops", t::kText, EntryClass::kValue, true, "btree_gin"},
    {11226, "varchar_ops", t::kVarchar, EntryClass::kValue, true, "btree_gin"},
    {11227, "char_ops", t::kChar, EntryClass::kValue, true, "btree_gin"},
    {11228, "bytea_ops", t::kBytea, EntryClass::kValue, true, "btree_gin"},
    {11229, "bit_ops", t::kBit, EntryClass::kValue, true, "btree_gin"},
    {11230, "varbit_ops", t::kVarbit, EntryClass::kValue, true, "btree_gin"},
    {11231, "numeric_ops", t::kNumeric, EntryClass::kValue, true, "btree_gin"},
    {11232, "enum_ops", t::kAnyEnum, EntryClass::kValue, true, "btree_gin"},
    {11233, "uuid_ops", t::kUuid, EntryClass::kValue, true, "btree_gin"},
    {11234, "name_ops", t::kName, EntryClass::kValue, true, "btree_gin"},
    {11235, "bool_ops", t::kBool, EntryClass::kValue, true, "btree_gin"},
    {11236, "bpchar_ops", t::kBpchar, EntryClass::kValue, true, "btree_gin"},
};
static_assert(std::ranges::all_of(kOpclasses, [](const EntryOpclass& opclass) {
  return std::ranges::count(kOpclasses, opclass.oid, &EntryOpclass::oid) == 1;
}));

constexpr std::string_view kNoDefaultHint =
    "You must specify an operator class for the index or define a default operator class for the "
    "data type.";

bool IsVisible(const EntryOpclass& opclass, const ast::NameList& written,
               const catalog::CatalogTypeLookup& lookup) {
  const std::string schema = written.size() < 2 ? "" : written[written.size() - 2];
  if (opclass.extension.empty()) return schema.empty() || schema == "pg_catalog";
  const catalog::Extension* extension = lookup.snapshot().FindExtension(opclass.extension);
  if (extension == nullptr) return false;
  if (written.empty()) return true;  // A default one is found wherever it lies.
  if (schema.empty()) return std::ranges::count(lookup.search_path(), extension->schema) > 0;
  return lookup.snapshot().FindSchema(extension->schema)->name == schema;
}

Status WrongType(std::string_view name, SqlType type, const TypeLookup& lookup) {
  return Error(ErrorCode::kDatatypeMismatch)
      .Message("operator class \"{}\" does not accept data type {}", name,
               FormatType({type.oid, -1}, &lookup));
}

Status NoDefault(std::string_view method, SqlType type, const TypeLookup& lookup) {
  return Error(ErrorCode::kUndefinedObject)
      .Message("data type {} has no default operator class for access method \"{}\"",
               FormatType({type.oid, -1}, &lookup), method)
      .Hint("{}", kNoDefaultHint);
}

}  // namespace

std::span<const EntryOpclass> EntryOpclasses() { return kOpclasses; }

const EntryOpclass* FindEntryOpclass(std::string_view method, std::string_view name, Oid type,
                                     const TypeLookup* lookup) {
  const auto is_named = [&](const EntryOpclass& opclass) {
    return opclass.method == method && (name.empty() ? opclass.is_default : opclass.name == name);
  };
  for (const EntryOpclass& opclass : kOpclasses) {
    if (is_named(opclass) && opclass.type == type) return &opclass;
  }
  for (const EntryOpclass& opclass : kOpclasses) {
    if (is_named(opclass) && expr::IsBinaryCoercible(type, opclass.type, lookup)) return &opclass;
  }
  if (method != "gist" || !name.empty()) return nullptr;
  // Beside a column that gist searches, btree_gist does what btree_gin does.
  static constexpr EntryOpclass kOrdinary = {
      11204, "", t::kAnyElement, EntryClass::kValue, true, "btree_gist", "gist"};
  const EntryOpclass* const of_gin = FindEntryOpclass("gin", "", type, lookup);
  return of_gin != nullptr && of_gin->entry_class == EntryClass::kValue ? &kOrdinary : nullptr;
}

Result<std::string> ResolveEntryOpclass(std::string_view method, const ast::NameList& written,
                                        SqlType column, const catalog::CatalogTypeLookup& lookup) {
  const Oid type = plan::WithoutDomains(column, lookup).oid;
  const std::string name = written.empty() ? "" : written.back();
  const EntryOpclass* const found = FindEntryOpclass(method, name, type, &lookup);
  if (found != nullptr && IsVisible(*found, written, lookup)) {
    return found == FindEntryOpclass(method, "", type, &lookup) ? "" : name;
  }
  if (written.empty()) return NoDefault(method, column, lookup);
  for (const EntryOpclass& opclass : kOpclasses) {
    if (opclass.name == name && opclass.method == method && IsVisible(opclass, written, lookup)) {
      return WrongType(name, column, lookup);
    }
  }
  return Error(ErrorCode::kUndefinedObject)
      .Message("operator class \"{}\" does not exist for access method \"{}\"", name, method);
}

Status CheckInvertedIndex(const catalog::Index& index, const catalog::CatalogTypeLookup& lookup) {
  for (const catalog::IndexKey& key : index.keys) {
    const Oid type = plan::WithoutDomains(key.type, lookup).oid;
    const EntryOpclass* const opclass = FindEntryOpclass(index.method, key.opclass, type, &lookup);
    if (opclass != nullptr && IsVisible(*opclass, {}, lookup)) continue;
    return key.opclass.empty() ? NoDefault(index.method, key.type, lookup)
                               : WrongType(key.opclass, key.type, lookup);
  }
  for (const auto& [name, value] : index.options) {
    const auto options = catalog::MethodOf(index).options;
    if (std::ranges::find(options, name, &catalog::IndexOption::name) != options.end()) continue;
    return Error(ErrorCode::kInvalidParameterValue).Message("unrecognized parameter \"{}\"", name);
  }
  return Status::Ok();
}

}  // namespace helios::sql

// CREATE TYPE ... AS RANGE. It makes the range type, the type of its multiranges and the functions
// that make values of the two.

#include "query/ddl/types/user_ranges.h"

#include <algorithm>
#include <set>

#include "common/catalog/collation.h"
#include "common/catalog/routine.h"
#include "common/catalog/user_ranges.h"
#include "common/expr/function_registry.h"
#include "common/types/io.h"
#include "common/types/text.h"
#include "query/ddl/ddl_editor.h"
#include "query/ddl/types/collations.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/privileges.h"
#include "query/sql/deparse/deparse.h"
#include "query/sql/planner.h"

namespace helios::compute {

namespace {

namespace ast = sql::ast;
using catalog::Routine;
using catalog::RoutineArgument;
using catalog::UserType;

// Range types that values of one may hold. What compares and prints them recurses.
constexpr size_t kInnerRangesMax = 8;

// The values of the options; null: not given.
struct Definition {
  const ast::TypeName* subtype = nullptr;
  const ast::TypeName* subtype_opclass = nullptr;
  const ast::TypeName* collation = nullptr;
  const ast::TypeName* canonical = nullptr;
  const ast::TypeName* subtype_diff = nullptr;
  const ast::TypeName* multirange_name = nullptr;
};

Result<Definition> ReadOptions(const ast::CreateTypeStatement& statement) {
  Definition definition;
  const std::pair<std::string_view, const ast::TypeName**> known[] = {
      {"subtype", &definition.subtype},
      {"subtype_opclass", &definition.subtype_opclass},
      {"collation", &definition.collation},
      {"canonical", &definition.canonical},
      {"subtype_diff", &definition.subtype_diff},
      {"multirange_type_name", &definition.multirange_name}};
  for (size_t i = 0; i < statement.options.size(); ++i) {
    const ast::Option& option = statement.options[i];
    const auto* const found = std::ranges::find_if(
        known, [&option](const auto& one) { return one.first == option.name; });
    if (found == std::end(known)) {
      return Error(ErrorCode::kSyntaxError)
          .Message("type attribute \"{}\" not recognized", option.name);
    }
    if (*found->second != nullptr) {
      return Error(ErrorCode::kSyntaxError)
          .Message("conflicting or redundant options")
          .Position(option.location + 1);
    }
    *found->second = &statement.values[i];
  }
  if (definition.subtype == nullptr) {
    return Error(ErrorCode::kSyntaxError).Message("type attribute \"subtype\" is required");
  }
  return definition;
}

std::string NameOf(SessionCatalog& catalog, Oid type) {
  return FormatType(SqlType{type}, &catalog.Lookup());
}

Result<Oid> ResolveSubtype(SessionCatalog& catalog, const ast::TypeName& name) {
  Result<SqlType> type = sql::ResolveTypeName(name, catalog.MakePlannerContext());
  if (!type.ok()) {
    Status status = std::move(type).status();
    status.mutable_info().position = 0;  // PostgreSQL tells no place here.
    return status;
  }
  const TypeInfo* const known = FindType(type->oid);
  if (known != nullptr && (known->is_pseudo || known->oid == type_oid::kUnknown)) {
    return Error(ErrorCode::kDatatypeMismatch)
        .Message("range subtype cannot be {}", known->sql_name);
  }
  return type->oid;
}

// --- operator classes ---

constexpr std::string_view kPatternClasses[] = {"text_pattern_ops", "varchar_pattern_ops",
                                                "bpchar_pattern_ops"};

// The default class for btree of a type that is no domain; empty: there is none.
std::string DefaultOpclass(SessionCatalog& catalog, Oid type) {
  if (IsRangeType(type)) return "range_ops";
  if (IsMultirangeType(type)) return "multirange_ops";
  if (ElementTypeOf(type, &catalog.Lookup()) != kInvalidOid) return "array_ops";
  if (const TypeInfo* const known = FindType(type)) {
    return expr::LessOperator(type) == nullptr ? "" : std::string(known->name) + "_ops";
  }
  const UserType* const user = catalog.Current()->FindUserType(type);
  const bool is_enum = user != nullptr && user->type_kind == UserType::TypeKind::kEnum;
  return is_enum ? "enum_ops" : "record_ops";
}

bool IsOpclass(std::string_view name) {
  static constexpr std::string_view kOfManyTypes[] = {"array_ops", "enum_ops", "multirange_ops",
                                                      "range_ops", "record_ops"};
  if (std::ranges::find(kOfManyTypes, name) != std::end(kOfManyTypes) ||
      std::ranges::find(kPatternClasses, name) != std::end(kPatternClasses)) {
    return true;
  }
  if (!name.ends_with("_ops")) return false;
  const TypeInfo* const type = FindTypeByName(name.substr(0, name.size() - 4));
  return type != nullptr && name.starts_with(type->name) && !type->is_pseudo &&
         expr::LessOperator(type->oid) != nullptr;
}

// Texts sort by their bytes in each of their classes, so that the choice changes nothing.
Status CheckOpclass(SessionCatalog& catalog, const ast::TypeName* written, Oid subtype) {
  const Oid type = BaseTypeOf(catalog, subtype);
  const std::string usual = DefaultOpclass(catalog, type);
  if (written == nullptr) {
    if (!usual.empty()) return Status::Ok();
    return Error(ErrorCode::kUndefinedObject)
        .Message("data type {} has no default operator class for access method \"btree\"",
                 NameOf(catalog, subtype))
        .Hint(
            "You must specify an operator class for the range type or define a default operator "
            "class for the subtype.");
  }
  const std::string& name = written->names.back();
  const bool is_text = type == type_oid::kText || type == type_oid::kVarchar;
  const bool is_pattern = std::ranges::find(kPatternClasses, name) != std::end(kPatternClasses);
  if (name == usual || (is_text && (name == "text_ops" || name == "varchar_ops")) ||
      (is_pattern && is_text == !name.starts_with("bpchar") &&
       (is_text || type == type_oid::kBpchar))) {
    return Status::Ok();
  }
  if (IsOpclass(name)) {
    return Error(ErrorCode::kDatatypeMismatch)
        .Message("operator class \"{}\" does not accept data type {}", name,
                 NameOf(catalog, subtype));
  }
  return Error(ErrorCode::kUndefinedObject)
      .Message("operator class \"{}\" does not exist for access method \"btree\"", name);
}

// --- the other options ---

// kInvalidOid: the collation of the subtype.
Result<Oid> ResolveRangeCollation(SessionCatalog& catalog, const ast::TypeName* written,
                                  Oid subtype) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  const Oid own = catalog::CollationOf(*snapshot, subtype);
  Oid chosen = own;
  if (written != nullptr) {
    if (own == kInvalidOid) {
      return Error(ErrorCode::kWrongObjectType)
          .Message("range collation specified but subtype does not support collation");
    }
    HELIOS_TRY(chosen, ResolveCollation(catalog, written->names, SqlType{subtype}));
  }
  const catalog::Collation* const found = catalog::FindOrder(*snapshot, chosen);
  if (found != nullptr && catalog::IsLinguistic(*found)) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("range types under a collation of ICU are not supported")
        .Hint("Use the collation \"C\".");
  }
  return chosen == own ? kInvalidOid : chosen;
}

// What is to be known of a function of two values.
struct DifferenceFunction {
  Oid oid = kInvalidOid;
  Oid result = kInvalidOid;
  char volatility = 'v';
};

Result<DifferenceFunction> FindDifference(SessionCatalog& catalog, const ast::NameList& names,
                                          Oid subtype) {
  const std::vector<Oid> arguments = {subtype, subtype};
  const std::string schema_name = names.size() < 2 ? "" : names[names.size() - 2];
  if (schema_name.empty() || schema_name == "pg_catalog") {
    if (const expr::ScalarFunction* const found = expr::FindFunction(names.back(), arguments)) {
      return DifferenceFunction{found->oid, found->result, static_cast<char>(found->volatility)};
    }
  }
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  std::vector<Oid> schemas = catalog.SearchPath();
  if (!schema_name.empty()) {
    HELIOS_TRY(const catalog::Schema* const schema, FindSchemaByName(catalog, schema_name));
    schemas = {schema->oid};
  }
  for (const Oid schema : schemas) {
    for (const Routine* const routine : snapshot->FindRoutines(schema, names.back())) {
      if (routine->is_procedure() || routine->is_aggregate() ||
          routine->InputTypes() != arguments) {
        continue;
      }
      if (!HasPrivilege(*snapshot, catalog.role(), *routine,
                        static_cast<catalog::PrivilegeMask>(catalog::Privilege::kExecute))) {
        return PermissionDenied(*routine);
      }
      return DifferenceFunction{routine->oid, routine->result.oid, routine->volatility};
    }
  }
  return DifferenceFunction();
}

Result<Oid> ResolveDifference(SessionCatalog& catalog, const ast::TypeName* written, Oid subtype) {
  if (written == nullptr) return kInvalidOid;
  HELIOS_TRY(const DifferenceFunction found, FindDifference(catalog, written->names, subtype));
  const std::string signature = fmt::format(
      "{0}({1}, {1})", sql::QuoteQualifiedName(written->names), NameOf(catalog, subtype));
  if (found.oid == kInvalidOid) {
    return Error(ErrorCode::kUndefinedFunction).Message("function {} does not exist", signature);
  }
  if (found.result != type_oid::kFloat8) {
    return Error(ErrorCode::kInvalidObjectDefinition)
        .Message("range subtype diff function {} must return type double precision", signature);
  }
  if (found.volatility != 'i') {
    return Error(ErrorCode::kInvalidObjectDefinition)
        .Message("range subtype diff function {} must be immutable", signature);
  }
  return found.oid;
}

// 54001 when values of the type would hold too many ranges in one another.
Status CheckInnerRanges(SessionCatalog& catalog, Oid subtype) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  std::set<Oid> seen;
  std::vector<Oid> open = {subtype};
  size_t range_count = 0;
  while (!open.empty()) {
    const UserType* const type = snapshot->FindUserType(open.back());
    open.pop_back();
    if (type == nullptr || !seen.insert(type->oid).second) continue;
    if (type->type_kind == UserType::TypeKind::kRange) ++range_count;
    open.push_back(type->base.oid);
    for (const catalog::Column& field : type->fields) open.push_back(field.type.oid);
  }
  if (range_count <= kInnerRangesMax) return Status::Ok();
  return Error(ErrorCode::kStatementTooComplex)
      .Message("stack depth limit exceeded")
      .Hint("Values of a range type may hold those of {} others.", kInnerRangesMax);
}

// --- what goes with the range type ---

// "floatrange" has "floatmultirange", "period" has "period_multirange".
std::string MultirangeName(std::string_view range) {
  constexpr std::string_view kWord = "range", kEnding = "_multirange";
  if (const size_t at = range.find(kWord); at != std::string_view::npos) {
    return std::string(
        TruncateName(fmt::format("{}multi{}", range.substr(0, at), range.substr(at))));
  }
  size_t end = std::min(range.size(), kNameBytesMax - kEnding.size());
  // Not inside a character.
  while (end < range.size() && end > 0 && (static_cast<uint8_t>(range[end]) & 0xc0) == 0x80) --end;
  return fmt::format("{}{}", range.substr(0, end), kEnding);
}

struct MultirangeNames {
  ast::NameList names;
  bool is_chosen = false;  // By the statement.
};

MultirangeNames NamesOfMultirange(const ast::CreateTypeStatement& statement,
                                  const Definition& definition) {
  if (definition.multirange_name != nullptr) return {definition.multirange_name->names, true};
  ast::NameList names = statement.name;
  names.back() = MultirangeName(names.back());
  return {std::move(names), false};
}

Result<std::shared_ptr<UserType>> MakeMultirange(SessionCatalog& catalog, const DdlEditor& editor,
                                                 const MultirangeNames& names,
                                                 const UserType& range) {
  auto made = NewUserType(catalog, editor, names.names, UserType::TypeKind::kMultirange);
  if (!made.ok()) {
    Status status = std::move(made).status();
    if (!names.is_chosen && status.Is(ErrorCode::kDuplicateObject)) {
      status.mutable_info().detail =
          fmt::format("Failed while creating a multirange type for type \"{}\".", range.name);
      status.mutable_info().hint =
          "You can manually specify a multirange type name using the \"multirange_type_name\" "
          "attribute.";
    }
    return status;
  }
  std::shared_ptr<UserType> multirange = std::move(made).value();
  multirange->oid = MultirangeOfUserRange(range.oid);
  multirange->base = {range.oid};
  return multirange;
}

// Functions are made under such a lock (routines.cc).
Status LockConstructors(SessionCatalog& catalog, const ast::NameList& type) {
  HELIOS_TRY(const Oid schema, CreationSchema(catalog, type));
  return catalog.LockName(schema, type.back() + "()");
}

// Adds the function that makes values of the type from these arguments. It belongs to the server,
// as in PostgreSQL, so that nobody but a superuser changes it.
Status AddConstructor(SessionCatalog& catalog, DdlEditor& editor, const UserType& type,
                      std::string_view source, const std::vector<Oid>& arguments) {
  const bool is_of_multiranges = type.type_kind == UserType::TypeKind::kMultirange;
  auto routine = std::make_shared<Routine>();
  HELIOS_TRY(routine->oid, catalog.NewOid());
  routine->name = type.name;
  routine->schema = type.schema;
  routine->owner = catalog::kBootstrapRole;
  for (const Oid argument : arguments) routine->arguments.emplace_back().type = {argument};
  routine->result = {type.oid};
  routine->language = catalog::kInternalLanguage;
  routine->body = source;
  routine->volatility = 'i';
  routine->strict = is_of_multiranges;  // A range without a bound has NULL for it.
  routine->parallel = 's';
  routine->cost = 1;
  if (source == "multirange_constructor2") {
    routine->arguments[0].mode = RoutineArgument::Mode::kVariadic;
  }
  routine->UpdateSignature();
  HELIOS_TRY(RequireFreeRoutineName(editor.current(), routine->schema, *routine));
  editor.Put(std::move(routine));
  return Status::Ok();
}

}  // namespace

Status CreateRange(SessionCatalog& catalog, const ast::CreateTypeStatement& statement) {
  HELIOS_TRY(LockTypeName(catalog, statement.name));
  HELIOS_TRY(const Oid schema, CreationSchema(catalog, statement.name));
  HELIOS_TRY(RequireFreeTypeName(*catalog.Current(), schema, statement.name.back()));
  HELIOS_TRY(const Definition definition, ReadOptions(statement));
  const MultirangeNames names = NamesOfMultirange(statement, definition);
  HELIOS_TRY(LockTypeName(catalog, names.names));
  HELIOS_TRY(LockConstructors(catalog, statement.name));
  HELIOS_TRY(LockConstructors(catalog, names.names));
  DdlEditor editor(catalog);
  HELIOS_TRY(std::shared_ptr<UserType> range,
             NewUserType(catalog, editor, statement.name, UserType::TypeKind::kRange));
  range->oid |= kUserRangeBase;
  HELIOS_TRY(const Oid subtype, ResolveSubtype(catalog, *definition.subtype));
  HELIOS_TRY(CheckOpclass(catalog, definition.subtype_opclass, subtype));
  HELIOS_TRY(range->collation, ResolveRangeCollation(catalog, definition.collation, subtype));
  if (definition.canonical != nullptr) {
    return Error(ErrorCode::kInvalidObjectDefinition)
        .Message("cannot specify a canonical function without a pre-created shell type")
        .Hint(
            "Create the type as a shell type, then create its canonicalization function, then do a "
            "full CREATE TYPE.");
  }
  HELIOS_TRY(range->subtype_diff, ResolveDifference(catalog, definition.subtype_diff, subtype));
  HELIOS_TRY(CheckInnerRanges(catalog, subtype));
  range->base = {subtype};
  editor.Put(range);
  HELIOS_TRY(const std::shared_ptr<UserType> multirange,
             MakeMultirange(catalog, editor, names, *range));
  editor.Put(multirange);
  const auto add = [&](const UserType& type, std::string_view source,
                       const std::vector<Oid>& arguments) {
    return AddConstructor(catalog, editor, type, source, arguments);
  };
  HELIOS_TRY(add(*range, "range_constructor2", {subtype, subtype}));
  HELIOS_TRY(add(*range, "range_constructor3", {subtype, subtype, type_oid::kText}));
  HELIOS_TRY(add(*multirange, "multirange_constructor0", {}));
  HELIOS_TRY(add(*multirange, "multirange_constructor1", {range->oid}));
  HELIOS_TRY(add(*multirange, "multirange_constructor2", {range->array_oid}));
  editor.Save();
  return Status::Ok();
}

Status CheckDroppedParts(SessionCatalog& catalog, const std::vector<Oid>& dropped) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  for (const Oid oid : dropped) {
    const catalog::Object* const object = snapshot->Find(oid);
    const UserType* const range =
        object == nullptr ? nullptr : catalog::RangeOfPart(*snapshot, *object);
    if (range == nullptr || std::ranges::count(dropped, range->oid) > 0) continue;
    const std::string needed_by = DescribeObject(catalog, *range);
    return Error(ErrorCode::kDependentObjectsStillExist)
        .Message("cannot drop {} because {} requires it", DescribeObject(catalog, *object),
                 needed_by)
        .Hint("You can drop {} instead.", needed_by);
  }
  return Status::Ok();
}

}  // namespace helios::compute

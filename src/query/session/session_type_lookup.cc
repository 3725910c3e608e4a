#include "query/session/session_type_lookup.h"

#include <algorithm>
#include <map>
#include <set>

#include "common/catalog/names.h"
#include "common/catalog/routine.h"
#include "common/catalog/row_security.h"
#include "common/catalog/user_operator.h"
#include "common/expr/function_registry.h"
#include "common/types/io.h"
#include "common/types/text.h"
#include "query/session/access/built_ins.h"
#include "query/session/access/schema_usage.h"
#include "query/sql/deparse/deparse.h"
#include "query/sql/parser/parser.h"
#include "query/sql/stored/extension_functions.h"

namespace helios::compute {

namespace {

// A function's or operator's name, and how often the name occurs.
struct FunctionNames {
  std::map<Oid, std::string_view> functions;
  std::map<Oid, const std::vector<Oid>*> arguments;
  std::map<std::string_view, std::vector<Oid>> by_name;
  std::map<Oid, const expr::Operator*> operators;

  FunctionNames() {
    const auto add = [this](const auto& list) {
      for (const auto* function : list) {
        functions[function->oid] = function->name;
        arguments[function->oid] = &function->arguments;
        by_name[function->name].push_back(function->oid);
      }
    };
    add(expr::AllScalarFunctions());
    add(expr::AllTableFunctions());
    add(expr::AllAggregates());
    add(expr::AllWindowFunctions());
    for (const expr::Operator* op : expr::AllOperators()) operators[op->oid] = op;
    for (const auto& [oid, name] : TypeFunctions()) {
      functions[oid] = name;
      by_name[name].push_back(oid);
    }
  }
};

const FunctionNames& Names() {
  static const FunctionNames names;
  return names;
}

// What the grammar has its own words for: int, decimal, varchar(20).
std::optional<Oid> GrammarType(std::string_view text) {
  const Result<sql::ast::TypeName> parsed = sql::ParseTypeName(text, {.cuts_names = true});
  if (!parsed.ok() || parsed->names.size() != 2 || parsed->names[0] != "pg_catalog") {
    return std::nullopt;
  }
  const TypeInfo* type = FindTypeByName(parsed->names[1]);
  if (type == nullptr) return std::nullopt;
  return parsed->array_bounds.empty() ? type->oid : type->array;
}

std::string RegisteredName(const std::vector<std::string>& name, const SessionTypeLookup& lookup) {
  const catalog::Extension* extension = sql::ExtensionOfFunction(name, lookup);
  return extension == nullptr ? name.back() : extension->name + "." + name.back();
}

// A registered name as a call would have it.
std::string ShownName(std::string_view registered, const SessionTypeLookup& lookup) {
  const size_t dot = registered.find('.');
  if (dot == std::string_view::npos) return std::string(registered);
  sql::ast::FunctionCall call;
  call.name = {std::string(registered.substr(0, dot)), std::string(registered.substr(dot + 1))};
  sql::NameBySearchPath(lookup, &call);
  return sql::QuoteQualifiedName(call.name);
}

// What stands before the name of an extension's aggregate that the search path does not find.
std::string QualifierOfAggregate(std::string_view name, Oid oid, const SessionTypeLookup& lookup) {
  for (const expr::AggregateFunction* function : expr::AggregatesNamed(name)) {
    if (function->oid != oid) continue;
    const catalog::Extension* extension = lookup.snapshot().FindExtension(function->extension);
    if (extension == nullptr || extension->schema == catalog::kPgCatalogSchema ||
        std::ranges::count(lookup.search_path(), extension->schema) > 0)
      break;
    return QuoteIdentifier(lookup.snapshot().FindSchema(extension->schema)->name) + '.';
  }
  return "";
}

// The function with exactly these arguments; kInvalidOid: there is none.
Oid FindBuiltIn(const std::string& registered, const std::vector<Oid>& wanted) {
  const auto found = Names().by_name.find(registered);
  if (found == Names().by_name.end()) return kInvalidOid;
  for (const Oid oid : found->second) {
    const auto arguments = Names().arguments.find(oid);
    if (arguments != Names().arguments.end() && *arguments->second == wanted) return oid;
  }
  return kInvalidOid;
}

// "(integer,text)"
std::string Operands(Oid left, Oid right, const SessionTypeLookup& lookup) {
  const auto name = [&lookup](Oid type) {
    return type == kInvalidOid ? std::string("NONE") : FormatType({type, -1}, &lookup);
  };
  return "(" + name(left) + "," + name(right) + ")";
}

}  // namespace

std::span<const std::string_view> TypesWithModifier() {
  static constexpr std::string_view kTypes[] = {"bit",    "bpchar", "interval",  "numeric",
                                                "time",   "timetz", "timestamp", "timestamptz",
                                                "varbit", "varchar"};
  return kTypes;
}

const std::vector<std::pair<Oid, std::string>>& TypeFunctions() {
  static const auto functions = [] {
    std::set<std::string> inputs = {"enum_in", "domain_in"};
    for (const TypeInfo* type : AllTypes()) inputs.emplace(type->input_function);
    std::vector<std::pair<Oid, std::string>> list;
    Oid oid = 15000;  // Above every function with a kernel.
    const auto add = [&](std::string name) {
      // Some have kernels after all: then they are functions like others.
      if (expr::ScalarFunctionsNamed(name).empty()) list.emplace_back(oid, std::move(name));
      ++oid;
    };
    for (const std::string& input : inputs) {
      const std::string stem = input.substr(0, input.size() - 2);
      for (const char* what : {"in", "out", "recv", "send"}) add(stem + what);
    }
    for (const std::string_view type : TypesWithModifier()) {
      for (const char* what : {"typmodin", "typmodout"}) {
        add(std::string(type) + what);
      }
    }
    add("array_subscript_handler");
    add("raw_array_subscript_handler");
    for (const char* stem : {"eq", "neq", "scalarlt", "scalarle", "scalargt", "scalarge", "area",
                             "position", "cont", "like", "iclike", "regexeq", "icregexeq", "nlike",
                             "icnlike", "regexne", "icregexne", "prefix", "matching"}) {
      add(std::string(stem) + "sel");
      add(std::string(stem) + "joinsel");
    }
    return list;
  }();
  return functions;
}

std::vector<const catalog::Routine*> SessionTypeLookup::RoutinesNamed(
    const std::vector<std::string>& name) const {
  std::vector<Oid> schemas = search_path();
  if (name.size() > 1) {
    const catalog::Schema* schema = SchemaNamed(name[name.size() - 2]);
    schemas.clear();
    if (schema != nullptr) schemas = {schema->oid};
  }
  std::vector<const catalog::Routine*> routines;
  for (const Oid schema : schemas) {
    if (name.size() < 2 && catalog::IsTemporarySchema(snapshot(), schema)) continue;
    for (const catalog::Routine* routine : snapshot().FindRoutines(schema, name.back())) {
      if (name.size() > 1 || IsVisible(*routine)) routines.push_back(routine);
    }
  }
  return routines;
}

// 'lower(text)'::regprocedure: exactly these argument types.
Result<Oid> SessionTypeLookup::ResolveProcedure(std::string_view text) const {
  const size_t open = text.find('(');
  if (open == std::string_view::npos) {
    return Error(ErrorCode::kInvalidTextRepresentation).Message("expected a left parenthesis");
  }
  const size_t close = text.rfind(')');
  if (close == std::string_view::npos || close < open) {
    return Error(ErrorCode::kInvalidTextRepresentation).Message("expected a right parenthesis");
  }
  HELIOS_TRY(const std::vector<std::string> parts,
             catalog::ParseQualifiedName(text.substr(0, open)));
  std::vector<Oid> wanted;
  std::string_view list = text.substr(open + 1, close - open - 1);
  int depth = 0;
  for (size_t from = 0, at = 0; at <= list.size() && !list.empty(); ++at) {
    const char c = at < list.size() ? list[at] : ',';
    depth += c == '(' ? 1 : (c == ')' ? -1 : 0);
    if (c != ',' || (depth > 0 && at < list.size())) continue;
    HELIOS_TRY(const Oid type, ResolveName(type_oid::kRegtype, list.substr(from, at - from)));
    wanted.push_back(type);
    from = at + 1;
  }
  const Oid built_in = FindBuiltIn(RegisteredName(parts, *this), wanted);
  for (const catalog::Routine* routine : RoutinesNamed(parts)) {
    const bool comes_first =
        parts.size() > 1 || built_in == kInvalidOid || ComesBeforeBuiltIns(routine->schema);
    if (comes_first && routine->InputTypes() == wanted) return routine->oid;
  }
  if (built_in != kInvalidOid) return built_in;
  return Error(ErrorCode::kUndefinedFunction).Message("function \"{}\" does not exist", text);
}

// Names without a schema are searched where the role may.
Status SessionTypeLookup::RequireUsageFor(std::string_view name) const {
  const Result<std::vector<std::string>> parts = catalog::ParseQualifiedName(name);
  if (!parts.ok() || parts->size() < 2) return Status::Ok();
  const catalog::Schema* schema = snapshot().FindSchema((*parts)[parts->size() - 2]);
  return schema == nullptr ? Status::Ok() : RequireUsage(schema->oid);
}

Status SessionTypeLookup::RequireUsage(Oid oid) const {
  const catalog::Schema* schema = snapshot().FindSchema(oid);
  if (schema == nullptr || MayUse(snapshot(), role_, *schema)) return Status::Ok();
  // The session's own temporary schema is on the path whoever made it.
  const std::vector<Oid>& path = search_path();
  if (std::find(path.begin(), path.end(), schema->oid) != path.end()) return Status::Ok();
  return PermissionDenied(*schema);
}

Status SessionTypeLookup::RequireCalls(const std::vector<sql::plan::PrivilegeNeed>& needs) const {
  for (const sql::plan::PrivilegeNeed& need : needs) {
    if (need.privilege != catalog::Privilege::kExecute) continue;
    const Oid asking = need.role == kInvalidOid ? role_ : need.role;
    const catalog::Routine* const routine = snapshot().FindRoutine(need.object);
    if (routine == nullptr) {
      HELIOS_TRY(RequireBuiltInCall(*this, asking, need.object));
    } else if (!HasPrivilege(snapshot(), asking, *routine,
                             static_cast<catalog::PrivilegeMask>(need.privilege))) {
      return PermissionDenied(*routine);
    }
  }
  return Status::Ok();
}

bool SessionTypeLookup::MayRead(Oid role, const catalog::Table& table, int16_t column) const {
  const Oid reader = role == kInvalidOid ? role_ : role;
  if (RoleOrNobody(snapshot(), reader).superuser) return true;
  return HasColumnPrivilege(snapshot(), reader, table, column, catalog::Privilege::kSelect) &&
         !catalog::IsRestricted(snapshot(), table, reader);
}

Result<Oid> SessionTypeLookup::ResolveName(Oid reg_type, std::string_view text) const {
  switch (reg_type) {
    case type_oid::kRegclass:
    case type_oid::kRegproc:
    case type_oid::kRegtype:
    case type_oid::kRegoper:
    case type_oid::kRegcollation:
      HELIOS_TRY(RequireUsageFor(text));
      break;
    case type_oid::kRegprocedure:
    case type_oid::kRegoperator:
      HELIOS_TRY(RequireUsageFor(text.substr(0, text.find('('))));
      break;
    default:
      break;
  }
  return ResolveGranted(reg_type, text);
}

Result<Oid> SessionTypeLookup::ResolveGranted(Oid reg_type, std::string_view text) const {
  switch (reg_type) {
    case type_oid::kRegclass:
      return CatalogTypeLookup::ResolveName(reg_type, text);
    case type_oid::kRegprocedure:
      return ResolveProcedure(text);
    case type_oid::kRegproc: {
      HELIOS_TRY(const std::vector<std::string> parts, catalog::ParseQualifiedName(text));
      std::vector<Oid> all;
      const auto found = Names().by_name.find(RegisteredName(parts, *this));
      if (found != Names().by_name.end()) all = found->second;
      for (const catalog::Routine* routine : RoutinesNamed(parts)) all.push_back(routine->oid);
      if (all.empty()) {
        return Error(ErrorCode::kUndefinedFunction).Message("function \"{}\" does not exist", text);
      }
      if (all.size() > 1) {
        return Error(ErrorCode::kAmbiguousFunction)
            .Message("more than one function named \"{}\"", text);
      }
      return all.front();
    }
    case type_oid::kRegtype: {
      Result<Oid> known = CatalogTypeLookup::ResolveName(reg_type, text);
      if (known.ok() || known.status().code() != ErrorCode::kUndefinedObject) return known;
      const std::optional<Oid> type = GrammarType(text);
      return type.has_value() ? Result<Oid>(*type) : std::move(known);
    }
    default:
      return CatalogTypeLookup::ResolveName(reg_type, text);
  }
}

std::string SessionTypeLookup::NameOfRoutine(Oid reg_type, const catalog::Routine& routine) const {
  std::string name = QuoteIdentifier(routine.name);
  const catalog::Schema* schema = snapshot().FindSchema(routine.schema);
  const bool is_hidden = !ComesBeforeBuiltIns(routine.schema) &&
                         FindBuiltIn(routine.name, routine.InputTypes()) != kInvalidOid;
  if ((is_hidden || !IsVisible(routine)) && schema != nullptr) {
    name = QuoteIdentifier(schema->name) + "." + name;
  }
  if (reg_type == type_oid::kRegproc) return name;
  name += '(';
  for (const Oid type : routine.InputTypes()) {
    if (name.back() != '(') name += ',';
    name += FormatType({type, -1}, this);
  }
  return name + ')';
}

std::string SessionTypeLookup::NameOfOperator(Oid reg_type, const catalog::UserOperator& op) const {
  std::string name = op.name;
  const auto is_same = [&op](const catalog::UserOperator* other) {
    return other->left == op.left && other->right == op.right;
  };
  // The first of these types on the search path needs no schema.
  const catalog::UserOperator* visible = nullptr;
  for (const Oid schema : search_path()) {
    for (const catalog::UserOperator* other : catalog::OperatorsOfUsers(snapshot(), op.name)) {
      if (visible == nullptr && other->schema == schema && is_same(other)) visible = other;
    }
  }
  const catalog::Schema* schema = snapshot().FindSchema(op.schema);
  if (visible != &op && schema != nullptr) name = QuoteIdentifier(schema->name) + "." + name;
  return reg_type == type_oid::kRegoper ? name : name + Operands(op.left, op.right, *this);
}

std::optional<std::string> SessionTypeLookup::NameOf(Oid reg_type, Oid oid) const {
  switch (reg_type) {
    case type_oid::kRegproc:
    case type_oid::kRegprocedure: {
      if (const catalog::Routine* routine = snapshot().FindRoutine(oid)) {
        return NameOfRoutine(reg_type, *routine);
      }
      const auto found = Names().functions.find(oid);
      if (found == Names().functions.end()) return std::nullopt;
      std::string name =
          QualifierOfAggregate(found->second, oid, *this) + ShownName(found->second, *this);
      if (reg_type == type_oid::kRegproc) return name;
      name += '(';
      if (const auto list = Names().arguments.find(oid); list != Names().arguments.end()) {
        const auto hides = [&](const catalog::Routine* routine) {
          return ComesBeforeBuiltIns(routine->schema) && routine->InputTypes() == *list->second;
        };
        if (std::ranges::any_of(RoutinesNamed({std::string(found->second)}), hides)) {
          name.insert(0, "pg_catalog.");
        }
        for (const Oid type : *list->second) {
          if (name.back() != '(') name += ',';
          name += FormatType({type, -1}, this);
        }
      }
      return name + ')';
    }
    case type_oid::kRegoper:
    case type_oid::kRegoperator: {
      if (const catalog::UserOperator* op = catalog::FindOperator(snapshot(), oid)) {
        return NameOfOperator(reg_type, *op);
      }
      const auto found = Names().operators.find(oid);
      if (found == Names().operators.end()) return std::nullopt;
      const expr::Operator& op = *found->second;
      if (reg_type == type_oid::kRegoper) return std::string(op.name);
      return std::string(op.name) + Operands(op.left, op.right, *this);
    }
    default:
      return CatalogTypeLookup::NameOf(reg_type, oid);
  }
}

}  // namespace helios::compute

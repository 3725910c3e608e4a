#include "query/ddl/routines/operators.h"

#include <algorithm>
#include <optional>

#include "common/catalog/routine.h"
#include "common/expr/function_registry.h"
#include "common/types/io.h"
#include "common/types/text.h"
#include "query/ddl/ddl_editor.h"
#include "query/ddl/objects/kind_actions.h"
#include "query/ddl/types/casts.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/privileges.h"
#include "query/session/access/schema_usage.h"
#include "query/session/notices.h"
#include "query/session/session_type_lookup.h"
#include "query/sql/deparse/deparse.h"
#include "query/sql/planner.h"

namespace helios::compute {

namespace {

namespace ast = sql::ast;
using catalog::UserOperator;

Status Invalid(std::string_view message) {
  return Error(ErrorCode::kInvalidFunctionDefinition).Message("{}", message);
}

std::string Dotted(const ast::NameList& names) {
  std::string text;
  for (const std::string& name : names) text += (text.empty() ? "" : ".") + name;
  return text;
}

std::string TypeText(SessionCatalog& catalog, Oid type) {
  return type == kInvalidOid ? "NONE" : FormatType(SqlType{type}, &catalog.Lookup());
}

// "integer === text"
std::string Signature(SessionCatalog& catalog, const ast::NameList& name, Oid left, Oid right) {
  std::string text = left == kInvalidOid ? "" : TypeText(catalog, left) + " ";
  text += Dotted(name);
  return right == kInvalidOid ? text : text + " " + TypeText(catalog, right);
}

// What the options of CREATE OPERATOR say. Null: nothing.
struct Definition {
  const ast::TypeName* left = nullptr;
  const ast::TypeName* right = nullptr;
  const ast::TypeName* function = nullptr;
  const ast::TypeName* restriction = nullptr;
  const ast::TypeName* join = nullptr;
  ast::NameList commutator;
  ast::NameList negator;
  bool hashes = false;
  bool merges = false;
};

Result<bool> ReadBoolean(const ast::Option& option) {
  std::string text = option.text;
  for (char& c : text) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c;
  if (option.value_kind == ast::OptionValueKind::kNone) return true;
  if (text == "true" || text == "on" || text == "1") return true;
  if (text == "false" || text == "off" || text == "0") return false;
  return Error(ErrorCode::kSyntaxError).Message("{} requires a Boolean value", option.name);
}

Result<Definition> ReadDefinition(SessionCatalog& catalog,
                                  const ast::CreateOperatorStatement& statement) {
  Definition definition;
  const std::pair<std::string_view, const ast::TypeName**> types[] = {
      {"leftarg", &definition.left},         {"rightarg", &definition.right},
      {"function", &definition.function},    {"procedure", &definition.function},
      {"restrict", &definition.restriction}, {"join", &definition.join}};
  for (size_t i = 0; i < statement.options.size(); ++i) {
    const ast::Option& option = statement.options[i];
    const ast::TypeName& value = statement.values[i];
    const auto type = std::ranges::find(types, std::string_view(option.name),
                                        &std::pair<std::string_view, const ast::TypeName**>::first);
    if (type != std::end(types)) {
      *type->second = &value;
      if (value.set_of) return Invalid("SETOF type not allowed for operator argument");
    } else if (option.name == "commutator" || option.name == "negator") {
      const bool is_list = option.value_kind == ast::OptionValueKind::kList;
      (option.name == "negator" ? definition.negator : definition.commutator) =
          is_list ? option.list : ast::NameList{option.text};
    } else if (option.name == "hashes") {
      HELIOS_TRY(definition.hashes, ReadBoolean(option));
    } else if (option.name == "merges") {
      HELIOS_TRY(definition.merges, ReadBoolean(option));
    } else if (option.name == "sort1" || option.name == "sort2" || option.name == "ltcmp" ||
               option.name == "gtcmp") {
      definition.merges = true;  // As dumps of old servers say it.
    } else {
      catalog.state().SendNotice(
          Notice::Severity::kWarning, "42601",
          fmt::format("operator attribute \"{}\" not recognized", option.name));
    }
  }
  return definition;
}

// kInvalidOid: none is written.
Result<Oid> ReadType(SessionCatalog& catalog, const ast::TypeName* written) {
  if (written == nullptr) return kInvalidOid;
  const sql::PlannerContext context = catalog.MakePlannerContext();
  HELIOS_TRY(const SqlType type, sql::ResolveTypeName(*written, context));
  HELIOS_TRY(RequireTypeUsage(catalog, type.oid));
  return type.oid;
}

// Sets the function that takes just these types, and the result.
Status SetFunction(SessionCatalog& catalog, const ast::TypeName& written, UserOperator* op) {
  std::string types, shown;
  for (const Oid type : {op->left, op->right}) {
    if (type == kInvalidOid) continue;
    types += (types.empty() ? "" : ",") + TypeText(catalog, type);
    shown += (shown.empty() ? "" : ", ") + TypeText(catalog, type);
  }
  const Result<Oid> found = catalog.Lookup().ResolveName(
      type_oid::kRegprocedure,
      fmt::format("{}({})", sql::QuoteQualifiedName(written.names), types));
  if (!found.ok() && !found.status().Is(ErrorCode::kUndefinedFunction)) return found.status();
  const catalog::Routine* routine = found.ok() ? catalog.Current()->FindRoutine(*found) : nullptr;
  if (routine != nullptr && !routine->is_procedure() && !routine->is_aggregate()) {
    if (routine->returns_set) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("operators whose function returns a set are not supported");
    }
    if (!HasPrivilege(*catalog.Current(), catalog.role(), *routine,
                      static_cast<catalog::PrivilegeMask>(catalog::Privilege::kExecute))) {
      return PermissionDenied(*routine);
    }
    op->function = routine->oid;
    op->result = routine->result.oid;
    return Status::Ok();
  }
  const auto built_in = expr::AllScalarFunctions();
  const auto scalar =
      found.ok() ? std::ranges::find(built_in, *found, &expr::ScalarFunction::oid) : built_in.end();
  if (scalar == built_in.end()) {
    return Error(ErrorCode::kUndefinedFunction)
        .Message("function {}({}) does not exist", Dotted(written.names), shown);
  }
  op->function = *found;
  op->result = (*scalar)->result;
  return catalog.CheckPrivileges({{*found, catalog::Privilege::kExecute, kInvalidOid, {}}});
}

// The planner has estimates of its own, but dumps name PostgreSQL's: eqsel, and eqjoinsel for
// joins.
Result<Oid> ReadEstimator(const ast::TypeName* written, bool is_join) {
  if (written == nullptr) return kInvalidOid;
  const ast::NameList& names = written->names;
  const std::string_view name = names.back();
  const bool is_named = names.size() == 1 || names[names.size() - 2] == "pg_catalog";
  if (is_named && name.ends_with("sel") && name.ends_with("joinsel") == is_join) {
    const auto& known = TypeFunctions();
    const auto found = std::ranges::find(known, name, &std::pair<Oid, std::string>::second);
    if (found != known.end()) return found->first;
  }
  return Error(ErrorCode::kUndefinedFunction)
      .Message("function {}(internal, oid, internal, {}) does not exist", Dotted(names),
               is_join ? "smallint, internal" : "integer");
}

Status CheckUse(const Definition& definition, const UserOperator& op) {
  const std::pair<bool, std::string_view> for_two[] = {
      {!definition.commutator.empty(), "have commutators"},
      {op.join_estimator != kInvalidOid, "have join selectivity"},
      {op.merges, "merge join"},
      {op.hashes, "hash"}};
  for (const auto& [is_set, what] : for_two) {
    if (is_set && op.left == kInvalidOid) {
      return Invalid(fmt::format("only binary operators can {}", what));
    }
  }
  const std::pair<bool, std::string_view> for_truth[] = {
      {!definition.negator.empty(), "have negators"},
      {op.restriction_estimator != kInvalidOid, "have restriction selectivity"},
      {op.join_estimator != kInvalidOid, "have join selectivity"},
      {op.merges, "merge join"},
      {op.hashes, "hash"}};
  for (const auto& [is_set, what] : for_truth) {
    if (is_set && op.result != type_oid::kBool) {
      return Invalid(fmt::format("only boolean operators can {}", what));
    }
  }
  return Status::Ok();
}

struct Found {
  Oid oid = kInvalidOid;  // kInvalidOid: there is none.
  const UserOperator* user = nullptr;
};

// With just these types, by the search path or in the schema that the name has.
Found Find(SessionCatalog& catalog, const catalog::Snapshot& snapshot, const ast::NameList& name,
           Oid left, Oid right) {
  std::vector<Oid> schemas = catalog.SearchPath();
  const bool is_qualified = name.size() > 1;
  if (is_qualified) {
    const catalog::Schema* schema = snapshot.FindSchema(name[name.size() - 2]);
    schemas.clear();
    if (schema != nullptr) schemas = {schema->oid};
  }
  if (!is_qualified || name[name.size() - 2] == "pg_catalog") {
    for (const expr::Operator* op : expr::OperatorsNamed(name.back())) {
      const bool is_there =
          op->extension.empty() || snapshot.FindExtension(op->extension) != nullptr;
      if (is_there && op->left == left && op->right == right) return {op->oid, nullptr};
    }
  }
  for (const Oid schema : schemas) {
    const UserOperator* op = catalog::FindOperator(snapshot, schema, name.back(), left, right);
    if (op != nullptr) return {op->oid, op};
  }
  return {};
}

// The commutator or negator. If nobody has made it yet, its name is taken for it.
Result<Oid> Partner(SessionCatalog& catalog, DdlEditor& editor, const ast::NameList& name, Oid left,
                    Oid right, const UserOperator& op) {
  const Found found = Find(catalog, editor.current(), name, left, right);
  if (found.oid != kInvalidOid) return found.oid;
  HELIOS_TRY(const Oid schema, CreationSchema(catalog, name));
  if (schema == op.schema && name.back() == op.name && left == op.left && right == op.right) {
    return op.oid;
  }
  auto shell = std::make_shared<UserOperator>();
  shell->name = name.back();
  shell->schema = schema;
  shell->owner = op.owner;
  shell->left = left;
  shell->right = right;
  shell->UpdateSignature();
  HELIOS_TRY(shell->oid, catalog.NewOid());
  const Oid oid = shell->oid;
  editor.Put(std::move(shell));
  return oid;
}

// The other operator names this one in turn, unless it has a partner.
void LinkBack(DdlEditor& editor, Oid partner, Oid UserOperator::*link, Oid oid) {
  const UserOperator* other = catalog::FindOperator(editor.current(), partner);
  if (other == nullptr || partner == oid || other->*link != kInvalidOid) return;
  auto copy = editor.Copy<UserOperator>(partner);
  (*copy).*link = oid;
  editor.Put(std::move(copy));
}

Status SetPartners(SessionCatalog& catalog, DdlEditor& editor, const Definition& definition,
                   UserOperator* op) {
  if (!definition.commutator.empty()) {
    HELIOS_TRY(op->commutator,
               Partner(catalog, editor, definition.commutator, op->right, op->left, *op));
  }
  if (definition.negator.empty()) return Status::Ok();
  HELIOS_TRY(op->negator, Partner(catalog, editor, definition.negator, op->left, op->right, *op));
  if (op->negator != op->oid) return Status::Ok();
  return Invalid("operator cannot be its own negator or sort operator");
}

struct OperandTypes {
  Oid left = kInvalidOid;
  Oid right = kInvalidOid;
};

Result<OperandTypes> TypesOf(SessionCatalog& catalog, const ast::ObjectName& name) {
  const sql::PlannerContext context = catalog.MakePlannerContext();
  Oid types[2] = {kInvalidOid, kInvalidOid};
  for (size_t i = 0; i < name.args.size() && i < 2; ++i) {
    if (name.args[i].type.names.empty()) continue;  // NONE
    HELIOS_TRY(const SqlType type, sql::ResolveTypeName(name.args[i].type, context));
    types[i] = type.oid;
  }
  return OperandTypes{types[0], types[1]};
}

}  // namespace

Status RunCreateOperator(SessionCatalog& catalog, const ast::CreateOperatorStatement& statement) {
  auto op = std::make_shared<UserOperator>();
  op->name = statement.name.back();
  HELIOS_TRY(op->schema, CreationSchema(catalog, statement.name));
  HELIOS_TRY(op->owner, OwnerOfNew(catalog));
  HELIOS_TRY(const Definition definition, ReadDefinition(catalog, statement));
  if (definition.function == nullptr) return Invalid("operator function must be specified");
  if (definition.left == nullptr && definition.right == nullptr) {
    return Invalid("operator argument types must be specified");
  }
  if (definition.right == nullptr) {
    return Error(ErrorCode::kInvalidFunctionDefinition)
        .Message("operator right argument type must be specified")
        .Detail("Postfix operators are not supported.");
  }
  HELIOS_TRY(op->left, ReadType(catalog, definition.left));
  HELIOS_TRY(op->right, ReadType(catalog, definition.right));
  HELIOS_TRY(SetFunction(catalog, *definition.function, op.get()));
  HELIOS_TRY(op->restriction_estimator, ReadEstimator(definition.restriction, /*is_join=*/false));
  HELIOS_TRY(op->join_estimator, ReadEstimator(definition.join, /*is_join=*/true));
  op->hashes = definition.hashes;
  op->merges = definition.merges;
  HELIOS_TRY(CheckUse(definition, *op));
  op->UpdateSignature();
  HELIOS_TRY(catalog.LockName(op->schema, op->signature));
  DdlEditor editor(catalog);
  const UserOperator* known =
      catalog::FindOperator(editor.current(), op->schema, op->name, op->left, op->right);
  if (known != nullptr && known->function != kInvalidOid) {
    return Error(ErrorCode::kDuplicateFunction).Message("operator {} already exists", op->name);
  }
  if (known != nullptr) {
    HELIOS_TRY(RequireOwner(catalog, *known));
    op->oid = known->oid;
    op->commutator = known->commutator;
    op->negator = known->negator;
  } else {
    HELIOS_TRY(op->oid, catalog.NewOid());
  }
  HELIOS_TRY(SetPartners(catalog, editor, definition, op.get()));
  const Oid oid = op->oid, commutator = op->commutator, negator = op->negator;
  editor.Put(std::move(op));
  LinkBack(editor, commutator, &UserOperator::commutator, oid);
  LinkBack(editor, negator, &UserOperator::negator, oid);
  editor.Save();
  return Status::Ok();
}

namespace {

// The user's operator that a statement names with its types.
Result<const catalog::Object*> FindOwnOperator(SessionCatalog& catalog, ast::ObjectType,
                                               const ast::ObjectName& name) {
  HELIOS_TRY(const OperandTypes types, TypesOf(catalog, name));
  const Found found = Find(catalog, *catalog.Current(), name.names, types.left, types.right);
  if (found.user != nullptr) return found.user;
  const std::string shown = Signature(catalog, name.names, types.left, types.right);
  if (found.oid == kInvalidOid) {
    return Error(ErrorCode::kUndefinedFunction).Message("operator does not exist: {}", shown);
  }
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("changes of operator {}, which is a part of the server, are not supported", shown);
}

Result<const catalog::Object*> FindDroppedOperator(SessionCatalog& catalog,
                                                   const ast::DropStatement& statement,
                                                   const ast::ObjectName& name) {
  const auto skip = [&catalog](const std::string& what) {
    catalog.state().SendNotice(SkipNotice("00000", what));
    return static_cast<const catalog::Object*>(nullptr);
  };
  const Result<OperandTypes> types = TypesOf(catalog, name);
  if (!types.ok()) {
    const bool is_missing = types.status().Is(ErrorCode::kUndefinedObject) ||
                            types.status().Is(ErrorCode::kInvalidSchemaName);
    if (!statement.if_exists || !is_missing) return types.status();
    return skip(types.status().info().message);
  }
  const Found found = Find(catalog, *catalog.Current(), name.names, types->left, types->right);
  if (found.user != nullptr) return found.user;
  if (found.oid != kInvalidOid) {
    return Error(ErrorCode::kDependentObjectsStillExist)
        .Message("cannot drop operator {} because it is required by the database system",
                 catalog.Lookup().NameOf(type_oid::kRegoperator, found.oid).value_or(""));
  }
  if (statement.if_exists) {
    return skip(fmt::format("operator {} does not exist", Dotted(name.names)));
  }
  return Error(ErrorCode::kUndefinedFunction)
      .Message("operator does not exist: {}",
               Signature(catalog, name.names, types->left, types->right));
}

Status RequireFreeOperator(const catalog::Snapshot& snapshot, const catalog::Schema& schema,
                           const catalog::Object& object) {
  const auto& op = static_cast<const UserOperator&>(object);
  if (catalog::FindOperator(snapshot, schema.oid, op.name, op.left, op.right) == nullptr) {
    return Status::Ok();
  }
  return Error(ErrorCode::kDuplicateFunction)
      .Message("operator {} already exists in schema \"{}\"", op.name, schema.name);
}

std::string DescribeOperator(SessionCatalog& catalog, const catalog::Object& op) {
  return "operator " + catalog.Lookup().NameOf(type_oid::kRegoperator, op.oid).value_or(op.name);
}

ObjectIdentity IdentifyOperator(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                                const catalog::Object& object) {
  const auto& op = static_cast<const UserOperator&>(object);
  const auto type = [&snapshot](Oid one) {
    return one == kInvalidOid ? std::string("NONE") : FullTypeName(snapshot, one);
  };
  const std::string schema = SchemaInIdentity(snapshot, op.schema);
  const std::string left = type(op.left), right = type(op.right);
  return {"operator",
          schema,
          "",
          fmt::format("{}.{}({},{})", QuoteIdentifier(schema), op.name, left, right),
          DescribeOperator(catalog, op),
          {schema, op.name},
          {left, right}};
}

}  // namespace

constinit const KindActions kOperatorActions = {
    .kind = catalog::ObjectKind::kOperator,
    .find = FindOwnOperator,
    .find_dropped = FindDroppedOperator,
    .rename = RefuseRename,
    .require_free = RequireFreeOperator,
    .require_comment_right = RequireOwner,
    .describe = DescribeOperator,
    .identify = IdentifyOperator,
    .find_dependents = FindDependentsOfOperator,
};

}  // namespace helios::compute

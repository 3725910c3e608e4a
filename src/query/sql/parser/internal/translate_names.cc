// Names, types, options and the other small things that every statement has.
#include <fmt/format.h>

#include <algorithm>

#include "common/types/numeric/spelling.h"
#include "query/sql/parser/internal/misplaced_parameter.h"
#include "query/sql/parser/internal/translator.h"

namespace helios::sql {

using namespace ast;  // NOLINT: every line here builds nodes of the tree.

void Translator::Fail(Error&& error, int byte_offset) {
  if (!status_.ok()) return;
  const int position = At(byte_offset);
  if (position >= 0) {
    status_ = std::move(error).Position(position + 1);
  } else {
    status_ = std::move(error);
  }
}

void Translator::Unsupported(std::string_view what, int byte_offset) {
  Fail(Error(ErrorCode::kFeatureNotSupported).Message("{} is not supported", what), byte_offset);
}

bool Translator::IsTooDeep() {
  if (!StackIsLow()) return false;
  if (status_.ok()) status_ = StackDepthExceeded();
  return true;
}

NameList Translator::Names(Nodes nodes) {
  NameList names;
  names.reserve(nodes.size());
  for (const Node* node : nodes) {
    switch (pg::TagOf(node)) {
      case T_String:
        names.emplace_back(pg::Str(pg::As<::String>(node)->sval));
        break;
      case T_A_Star:
        names.emplace_back("*");
        break;
      case T_RoleSpec:
        names.push_back(Role(pg::As<::RoleSpec>(node)).name);
        break;
      default:
        names.push_back(ConstantText(node));
        break;
    }
  }
  return names;
}

std::string Translator::DottedName(Nodes nodes) {
  std::string name;
  for (const std::string& part : Names(nodes)) {
    if (!name.empty()) name += '.';
    name += part;
  }
  return name;
}

RelationName Translator::Relation(const ::RangeVar* relation) {
  RelationName name;
  if (relation == nullptr) return name;
  name.catalog = pg::Str(relation->catalogname);
  name.schema = pg::Str(relation->schemaname);
  name.name = pg::Str(relation->relname);
  name.only = !relation->inh;
  const char persistence = relation->relpersistence;
  if (persistence == 't') name.persistence = Persistence::kTemporary;
  if (persistence == 'u') name.persistence = Persistence::kUnlogged;
  name.location = At(relation->location);
  return name;
}

RelationName Translator::RelationOf(const Node* node) {
  if (pg::TagOf(node) != T_RangeVar) return {};
  return Relation(pg::As<::RangeVar>(node));
}

std::unique_ptr<Alias> Translator::AliasOf(const ::Alias* alias) {
  if (alias == nullptr) return nullptr;
  auto result = std::make_unique<Alias>();
  result->name = pg::Str(alias->aliasname);
  result->columns = Names(alias->colnames);
  return result;
}

TypeName Translator::Type(const ::TypeName* type) {
  TypeName result;
  if (type == nullptr) return result;
  result.names = Names(type->names);
  result.modifiers = Expressions(type->typmods);
  for (const Node* bound : Nodes(type->arrayBounds)) {
    const bool is_integer = pg::TagOf(bound) == T_Integer;
    result.array_bounds.push_back(is_integer ? pg::As<::Integer>(bound)->ival : -1);
  }
  result.set_of = type->setof;
  result.percent_type = type->pct_type;
  result.location = At(type->location);
  return result;
}

std::unique_ptr<TypeName> Translator::TypeOrNull(const ::TypeName* type) {
  return type != nullptr ? std::make_unique<TypeName>(Type(type)) : nullptr;
}

std::string Translator::ConstantText(const Node* node) {
  switch (pg::TagOf(node)) {
    case T_String:
      return std::string(pg::Str(pg::As<::String>(node)->sval));
    case T_Integer:
      return fmt::format("{}", pg::As<::Integer>(node)->ival);
    case T_Float:
      return PlainNumber(pg::As<::Float>(node)->fval).value_or(pg::As<::Float>(node)->fval);
    case T_Boolean:
      return pg::As<::Boolean>(node)->boolval ? "true" : "false";
    case T_BitString:
      return std::string(pg::Str(pg::As<::BitString>(node)->bsval));
    case T_A_Const:
      return ConstantText(pg::ValueOf(*pg::As<::A_Const>(node)));
    case T_TypeName: {
      const NameList names = Names(pg::As<::TypeName>(node)->names);
      const bool built_in = names.size() == 2 && names[0] == "pg_catalog";
      return built_in ? names[1] : fmt::format("{}", fmt::join(names, "."));
    }
    case T_List:
      return DottedName(pg::ItemsOf(node));
    case T_DefElem:
      return std::string(pg::Str(pg::As<::DefElem>(node)->defname));
    default:
      return "";
  }
}

void Translator::SetOptionValue(Option& option, const Node* value) {
  if (const auto* parameter = ParameterIn(value)) {
    Fail(MisplacedParameter(*parameter), parameter->location);
  }
  option.text = ConstantText(value);
  switch (pg::TagOf(value)) {
    case T_Invalid:
      option.value_kind = OptionValueKind::kNone;
      break;
    case T_Integer:
      option.value_kind = OptionValueKind::kInteger;
      option.integer = pg::As<::Integer>(value)->ival;
      break;
    case T_Float:
      option.value_kind = OptionValueKind::kFloat;
      break;
    case T_Boolean:
      option.value_kind = OptionValueKind::kBoolean;
      option.boolean = pg::As<::Boolean>(value)->boolval;
      break;
    case T_A_Star:
      option.value_kind = OptionValueKind::kStar;
      option.text = "*";
      break;
    case T_List:
      option.value_kind = OptionValueKind::kList;
      option.list = Names(pg::ItemsOf(value));
      break;
    case T_RoleSpec:
      option.value_kind = OptionValueKind::kString;
      option.text = Role(pg::As<::RoleSpec>(value)).name;
      break;
    case T_VariableSetStmt: {
      const ::VariableSetStmt& set = *pg::As<::VariableSetStmt>(value);
      option.value_kind = OptionValueKind::kList;
      option.text = pg::Str(set.name);
      option.list = Names(set.args);
      if (set.kind == VAR_SET_CURRENT) {
        option.value_kind = OptionValueKind::kNone;
      } else if (set.kind != VAR_SET_VALUE) {
        option.action = OptionAction::kDrop;
      }
      break;
    }
    case T_A_Const:
      SetOptionValue(option, pg::ValueOf(*pg::As<::A_Const>(value)));
      break;
    default:
      option.value_kind = OptionValueKind::kString;
      break;
  }
}

Option Translator::OptionOf(const Node* node) {
  Option option;
  if (pg::TagOf(node) != T_DefElem) return option;
  const ::DefElem& element = *pg::As<::DefElem>(node);
  option.space = pg::Str(element.defnamespace);
  option.name = pg::Str(element.defname);
  option.location = At(element.location);
  switch (element.defaction) {
    case DEFELEM_SET:
      option.action = OptionAction::kSet;
      break;
    case DEFELEM_ADD:
      option.action = OptionAction::kAdd;
      break;
    case DEFELEM_DROP:
      option.action = OptionAction::kDrop;
      break;
    default:
      break;
  }
  SetOptionValue(option, element.arg);
  return option;
}

std::vector<Option> Translator::Options(Nodes nodes) {
  std::vector<Option> options;
  options.reserve(nodes.size());
  for (const Node* node : nodes) options.push_back(OptionOf(node));
  return options;
}

RoleName Translator::Role(const ::RoleSpec* role) {
  RoleName result;
  if (role == nullptr) return result;
  result.location = At(role->location);
  switch (role->roletype) {
    case ROLESPEC_CURRENT_ROLE:
      result.role = RoleKind::kCurrentRole;
      break;
    case ROLESPEC_CURRENT_USER:
      result.role = RoleKind::kCurrentUser;
      break;
    case ROLESPEC_SESSION_USER:
      result.role = RoleKind::kSessionUser;
      break;
    case ROLESPEC_PUBLIC:
      result.role = RoleKind::kPublic;
      break;
    default:
      result.name = pg::Str(role->rolename);
      break;
  }
  return result;
}

std::vector<RoleName> Translator::Roles(Nodes nodes) {
  std::vector<RoleName> roles;
  for (const Node* node : nodes) {
    if (pg::TagOf(node) == T_RoleSpec) roles.push_back(Role(pg::As<::RoleSpec>(node)));
  }
  return roles;
}

ast::FunctionParameter Translator::Parameter(const ::FunctionParameter& parameter) {
  FunctionParameter result;
  result.name = pg::Str(parameter.name);
  result.type = Type(parameter.argType);
  switch (parameter.mode) {
    case FUNC_PARAM_OUT:
      result.mode = ParameterMode::kOut;
      break;
    case FUNC_PARAM_INOUT:
      result.mode = ParameterMode::kInOut;
      break;
    case FUNC_PARAM_VARIADIC:
      result.mode = ParameterMode::kVariadic;
      break;
    case FUNC_PARAM_TABLE:
      result.mode = ParameterMode::kTable;
      break;
    default:
      break;
  }
  result.default_value = Expression(parameter.defexpr);
  return result;
}

ObjectName Translator::Object(const Node* node) {
  ObjectName object;
  switch (pg::TagOf(node)) {
    case T_String:
      object.names.emplace_back(pg::StringOf(node));
      break;
    case T_RangeVar: {
      const RelationName relation = Relation(pg::As<::RangeVar>(node));
      if (!relation.catalog.empty()) object.names.push_back(relation.catalog);
      if (!relation.schema.empty()) object.names.push_back(relation.schema);
      object.names.push_back(relation.name);
      object.location = relation.location;
      break;
    }
    case T_TypeName:
      object.type = TypeOrNull(pg::As<::TypeName>(node));
      object.names = object.type->names;
      object.location = object.type->location;
      break;
    case T_ObjectWithArgs: {
      const ::ObjectWithArgs& with_args = *pg::As<::ObjectWithArgs>(node);
      object.names = Names(with_args.objname);
      object.has_args = !with_args.args_unspecified;
      for (const Node* parameter : Nodes(with_args.objfuncargs)) {
        if (pg::TagOf(parameter) != T_FunctionParameter) continue;
        object.args.push_back(Parameter(*pg::As<::FunctionParameter>(parameter)));
      }
      if (!object.args.empty()) break;
      for (const Node* type : Nodes(with_args.objargs)) {
        FunctionParameter& parameter = object.args.emplace_back();
        if (pg::TagOf(type) == T_TypeName) {
          parameter.type = Type(pg::As<::TypeName>(type));
        }
      }
      break;
    }
    case T_List:
      if (std::ranges::count(pg::ItemsOf(node), T_TypeName, pg::TagOf) == 2) {
        for (const Node* item : pg::ItemsOf(node)) {  // A cast.
          object.args.emplace_back().type = Type(pg::As<::TypeName>(item));
        }
        break;
      }
      for (const Node* item : pg::ItemsOf(node)) {
        if (pg::TagOf(item) == T_TypeName) {
          object.type = TypeOrNull(pg::As<::TypeName>(item));
          object.names.insert(object.names.end(), object.type->names.begin(),
                              object.type->names.end());
        } else {
          object.names.push_back(ConstantText(item));
        }
      }
      break;
    default:
      object.names.push_back(ConstantText(node));
      break;
  }
  return object;
}

std::vector<ObjectName> Translator::Objects(Nodes nodes) {
  std::vector<ObjectName> objects;
  for (const Node* node : nodes) objects.push_back(Object(node));
  return objects;
}

DropBehavior Translator::Behavior(::DropBehavior behavior) {
  return behavior == DROP_CASCADE ? DropBehavior::kCascade : DropBehavior::kRestrict;
}

TransactionModes Translator::Modes(Nodes nodes) {
  TransactionModes modes;
  for (const Node* node : nodes) {
    const Option option = OptionOf(node);
    if (option.name == "transaction_isolation") {
      if (option.text == "read uncommitted") modes.isolation = IsolationLevel::kReadUncommitted;
      if (option.text == "read committed") modes.isolation = IsolationLevel::kReadCommitted;
      if (option.text == "repeatable read") modes.isolation = IsolationLevel::kRepeatableRead;
      if (option.text == "serializable") modes.isolation = IsolationLevel::kSerializable;
    } else if (option.name == "transaction_read_only") {
      modes.read_only = option.integer != 0 ? Choice::kYes : Choice::kNo;
    } else if (option.name == "transaction_deferrable") {
      modes.deferrable = option.integer != 0 ? Choice::kYes : Choice::kNo;
    }
  }
  return modes;
}

ObjectType Translator::ObjectTypeOf(::ObjectType type) {
  switch (type) {
#define HELIOS_OBJECT_TYPE(pg_name, name) \
  case OBJECT_##pg_name:                  \
    return ObjectType::name
    HELIOS_OBJECT_TYPE(ACCESS_METHOD, kAccessMethod);
    HELIOS_OBJECT_TYPE(AGGREGATE, kAggregate);
    HELIOS_OBJECT_TYPE(ATTRIBUTE, kAttribute);
    HELIOS_OBJECT_TYPE(CAST, kCast);
    HELIOS_OBJECT_TYPE(COLLATION, kCollation);
    HELIOS_OBJECT_TYPE(COLUMN, kColumn);
    HELIOS_OBJECT_TYPE(CONVERSION, kConversion);
    HELIOS_OBJECT_TYPE(DATABASE, kDatabase);
    HELIOS_OBJECT_TYPE(DOMAIN, kDomain);
    HELIOS_OBJECT_TYPE(DOMCONSTRAINT, kDomainConstraint);
    HELIOS_OBJECT_TYPE(EVENT_TRIGGER, kEventTrigger);
    HELIOS_OBJECT_TYPE(EXTENSION, kExtension);
    HELIOS_OBJECT_TYPE(FDW, kForeignDataWrapper);
    HELIOS_OBJECT_TYPE(FOREIGN_SERVER, kForeignServer);
    HELIOS_OBJECT_TYPE(FOREIGN_TABLE, kForeignTable);
    HELIOS_OBJECT_TYPE(FUNCTION, kFunction);
    HELIOS_OBJECT_TYPE(INDEX, kIndex);
    HELIOS_OBJECT_TYPE(LANGUAGE, kLanguage);
    HELIOS_OBJECT_TYPE(LARGEOBJECT, kLargeObject);
    HELIOS_OBJECT_TYPE(MATVIEW, kMaterializedView);
    HELIOS_OBJECT_TYPE(OPCLASS, kOperatorClass);
    HELIOS_OBJECT_TYPE(OPERATOR, kOperator);
    HELIOS_OBJECT_TYPE(OPFAMILY, kOperatorFamily);
    HELIOS_OBJECT_TYPE(PARAMETER_ACL, kParameter);
    HELIOS_OBJECT_TYPE(POLICY, kPolicy);
    HELIOS_OBJECT_TYPE(PROCEDURE, kProcedure);
    HELIOS_OBJECT_TYPE(PUBLICATION, kPublication);
    HELIOS_OBJECT_TYPE(ROLE, kRole);
    HELIOS_OBJECT_TYPE(ROUTINE, kRoutine);
    HELIOS_OBJECT_TYPE(RULE, kRule);
    HELIOS_OBJECT_TYPE(SCHEMA, kSchema);
    HELIOS_OBJECT_TYPE(SEQUENCE, kSequence);
    HELIOS_OBJECT_TYPE(SUBSCRIPTION, kSubscription);
    HELIOS_OBJECT_TYPE(STATISTIC_EXT, kStatistics);
    HELIOS_OBJECT_TYPE(TABCONSTRAINT, kTableConstraint);
    HELIOS_OBJECT_TYPE(TABLE, kTable);
    HELIOS_OBJECT_TYPE(TABLESPACE, kTablespace);
    HELIOS_OBJECT_TYPE(TRANSFORM, kTransform);
    HELIOS_OBJECT_TYPE(TRIGGER, kTrigger);
    HELIOS_OBJECT_TYPE(TSCONFIGURATION, kTextSearchConfiguration);
    HELIOS_OBJECT_TYPE(TSDICTIONARY, kTextSearchDictionary);
    HELIOS_OBJECT_TYPE(TSPARSER, kTextSearch);
    HELIOS_OBJECT_TYPE(TSTEMPLATE, kTextSearch);
    HELIOS_OBJECT_TYPE(TYPE, kType);
    HELIOS_OBJECT_TYPE(VIEW, kView);
#undef HELIOS_OBJECT_TYPE
    default:
      return ObjectType::kNone;
  }
}

}  // namespace helios::sql

// CREATE TYPE and ALTER TYPE of enums and composites.

#include <algorithm>

#include "common/types/io.h"
#include "query/ddl/ddl_editor.h"
#include "query/ddl/handlers.h"
#include "query/ddl/objects/kind_actions.h"
#include "query/ddl/partitions/partition_bounds.h"
#include "query/ddl/types/collations.h"
#include "query/ddl/types/stored_composites.h"
#include "query/ddl/types/user_ranges.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/schema_usage.h"
#include "query/session/notices.h"
#include "query/session/queries/query_runner.h"
#include "query/sql/deparse/deparse.h"
#include "query/sql/planner.h"

namespace helios::compute {

namespace {

using catalog::UserType;

// Room between two labels for those that come between them later.
constexpr int64_t kLabelSpacing = int64_t{1} << 32;

Status CheckLabel(const std::string& label) {
  if (label.size() <= kNameBytesMax) return Status::Ok();
  return Error(ErrorCode::kInvalidName)
      .Message("invalid enum label \"{}\"", label)
      .Detail("Labels must be {} bytes or less.", kNameBytesMax);
}

auto FindLabel(std::vector<catalog::EnumLabel>& labels, const std::string& label) {
  return std::find_if(labels.begin(), labels.end(),
                      [&](const catalog::EnumLabel& other) { return other.label == label; });
}

Status CreateEnum(SessionCatalog& catalog, const ast::CreateTypeStatement& statement) {
  HELIOS_TRY(LockTypeName(catalog, statement.name));
  DdlEditor editor(catalog);
  Result<std::shared_ptr<UserType>> made =
      NewUserType(catalog, editor, statement.name, UserType::TypeKind::kEnum);
  if (statement.if_not_exists && made.status().Is(ErrorCode::kDuplicateObject)) {
    return Status::Ok();
  }
  HELIOS_TRY(std::shared_ptr<UserType> type, std::move(made));
  for (const std::string& text : statement.labels) {
    HELIOS_TRY(CheckLabel(text));
    if (FindLabel(type->labels, text) != type->labels.end()) {
      return Error(ErrorCode::kUniqueViolation)
          .Message("duplicate key value violates unique constraint \"pg_enum_typid_label_index\"")
          .Detail("Key (enumtypid, enumlabel)=({}, {}) already exists.", type->oid, text)
          .Constraint("pg_enum_typid_label_index");
    }
    catalog::EnumLabel label;
    HELIOS_TRY(label.oid, catalog.NewOid());
    label.sort_key = kLabelSpacing * static_cast<int64_t>(type->labels.size() + 1);
    label.label = text;
    type->labels.push_back(std::move(label));
  }
  editor.Put(std::move(type));
  editor.Save();
  return Status::Ok();
}

Status AddLabel(SessionCatalog& catalog, const ast::AlterEnumStatement& statement, UserType* type) {
  HELIOS_TRY(CheckLabel(statement.new_label));
  std::vector<catalog::EnumLabel>& labels = type->labels;
  if (FindLabel(labels, statement.new_label) != labels.end()) {
    if (!statement.if_not_exists) {
      return Error(ErrorCode::kDuplicateObject)
          .Message("enum label \"{}\" already exists", statement.new_label);
    }
    catalog.state().SendNotice(
        SkipNotice("42710", fmt::format("enum label \"{}\" already exists", statement.new_label)));
    return Status::Ok();
  }
  auto place = labels.end();
  if (!statement.neighbor.empty()) {
    place = FindLabel(labels, statement.neighbor);
    if (place == labels.end()) {
      return Error(ErrorCode::kInvalidParameterValue)
          .Message("\"{}\" is not an existing enum label", statement.neighbor);
    }
    if (statement.after) ++place;
  }
  // Existing rows hold the keys, so no key may change: the new one lies between its neighbours'.
  catalog::EnumLabel label;
  if (labels.empty()) {
    label.sort_key = kLabelSpacing;
  } else if (place == labels.end()) {
    label.sort_key = labels.back().sort_key + kLabelSpacing;
  } else if (place == labels.begin()) {
    label.sort_key = place->sort_key - kLabelSpacing;
  } else {
    const int64_t before = std::prev(place)->sort_key;
    label.sort_key = before + (place->sort_key - before) / 2;
    if (label.sort_key == before) {
      return Error(ErrorCode::kProgramLimitExceeded)
          .Message("too many labels were added between \"{}\" and \"{}\"", std::prev(place)->label,
                   place->label);
    }
  }
  HELIOS_TRY(label.oid, catalog.NewOid());
  label.label = statement.new_label;
  labels.insert(place, std::move(label));
  return Status::Ok();
}

Status RenameLabel(const ast::AlterEnumStatement& statement, UserType* type) {
  HELIOS_TRY(CheckLabel(statement.new_label));
  const auto label = FindLabel(type->labels, statement.old_label);
  if (label == type->labels.end()) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("\"{}\" is not an existing enum label", statement.old_label);
  }
  if (FindLabel(type->labels, statement.new_label) != type->labels.end()) {
    return Error(ErrorCode::kDuplicateObject)
        .Message("enum label \"{}\" already exists", statement.new_label);
  }
  label->label = statement.new_label;
  return Status::Ok();
}

Result<catalog::Column> MakeAttribute(SessionCatalog& catalog,
                                      const ast::ColumnDefinition& definition,
                                      const UserType& type) {
  catalog::Column field;
  field.name = definition.name;
  sql::PlannerContext context = catalog.MakePlannerContext();
  HELIOS_TRY(field.type, sql::ResolveTypeName(*definition.type, context));
  const TypeInfo* info = FindType(field.type.oid);
  if (info != nullptr && (info->is_pseudo || field.type.oid == type_oid::kUnknown)) {
    return Error(ErrorCode::kInvalidTableDefinition)
        .Message("column \"{}\" has pseudo-type {}", field.name, info->sql_name);
  }
  HELIOS_TRY(RequireTypeUsage(catalog, field.type.oid));
  HELIOS_TRY(CheckMember(*catalog.Current(), type.oid, type.name, field.type.oid));
  if (!definition.collation.empty()) {
    HELIOS_TRY(field.collation, ResolveCollation(catalog, definition.collation, field.type));
  }
  return field;
}

auto FindAttribute(std::vector<catalog::Column>& fields, const std::string& name) {
  return std::find_if(fields.begin(), fields.end(),
                      [&](const catalog::Column& field) { return field.name == name; });
}

Status CreateComposite(SessionCatalog& catalog, const ast::CreateTypeStatement& statement) {
  HELIOS_TRY(LockTypeName(catalog, statement.name));
  DdlEditor editor(catalog);
  HELIOS_TRY(std::shared_ptr<UserType> type,
             NewUserType(catalog, editor, statement.name, UserType::TypeKind::kComposite));
  for (const ast::ColumnDefinition& definition : statement.columns) {
    if (FindAttribute(type->fields, definition.name) != type->fields.end()) {
      return Error(ErrorCode::kDuplicateColumn)
          .Message("column \"{}\" specified more than once", definition.name);
    }
    HELIOS_TRY(catalog::Column field, MakeAttribute(catalog, definition, *type));
    field.number = static_cast<int16_t>(type->fields.size() + 1);
    type->fields.push_back(std::move(field));
  }
  editor.Put(std::move(type));
  editor.Save();
  return Status::Ok();
}

// One ALTER TYPE of a composite on its way.
class CompositeAlteration {
 public:
  CompositeAlteration(QueryRunner& runner, const UserType& type)
      : runner_(runner), editor_(runner.catalog()), type_(editor_.Copy<UserType>(type.oid)) {
    for (size_t i = 0; i < type_->fields.size(); ++i) sources_.push_back(i);
  }

  Status Apply(const ast::AlterCommand& command) {
    switch (command.action) {
      case ast::AlterAction::kAddColumn:
        return Add(command);
      case ast::AlterAction::kDropColumn:
        return Drop(command);
      case ast::AlterAction::kAlterType:
        return ChangeType(command);
      default:
        return Error(ErrorCode::kFeatureNotSupported)
            .Message("this form of ALTER TYPE is not supported");
    }
  }

  Status Finish() {
    std::vector<StoredComposites::Attribute> attributes;
    for (size_t i = 0; i < sources_.size(); ++i) {
      attributes.push_back({type_->fields[i].type.oid, sources_[i]});
    }
    StoredComposites stored(runner_, type_->oid, std::move(attributes));
    if (moves_) HELIOS_TRY(stored.Prepare(editor_));
    editor_.Put(std::move(type_));
    editor_.Save();
    return stored.Rewrite();
  }

 private:
  Status Add(const ast::AlterCommand& command) {
    if (FindAttribute(type_->fields, command.column->name) != type_->fields.end()) {
      return Error(ErrorCode::kDuplicateColumn)
          .Message("column \"{}\" of relation \"{}\" already exists", command.column->name,
                   type_->name);
    }
    HELIOS_TRY(catalog::Column field, MakeAttribute(runner_.catalog(), *command.column, *type_));
    field.number = 1;
    for (const catalog::Column& other : type_->fields) {
      field.number = std::max(field.number, static_cast<int16_t>(other.number + 1));
    }
    type_->fields.push_back(std::move(field));
    sources_.emplace_back();
    moves_ = true;
    return Status::Ok();
  }

  Status Drop(const ast::AlterCommand& command) {
    const auto field = FindAttribute(type_->fields, command.name);
    if (field == type_->fields.end()) return NoAttribute(command);
    sources_.erase(sources_.begin() + (field - type_->fields.begin()));
    const int16_t number = field->number;
    type_->fields.erase(field);
    moves_ = true;
    const LostAttribute lost{
        fmt::format("column {} of composite type {}", command.name, type_->name),
        command.behavior == ast::DropBehavior::kCascade};
    return DropUsesOfField(runner_, editor_, type_->oid, number, lost);
  }

  Status ChangeType(const ast::AlterCommand& command) {
    const auto field = FindAttribute(type_->fields, command.name);
    if (field == type_->fields.end()) return NoAttribute(command);
    if (const auto column = ColumnHolding(editor_.current(), type_->oid)) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("cannot alter type \"{}\" because column \"{}\" uses it", type_->name, *column);
    }
    HELIOS_TRY(const catalog::Column changed,
               MakeAttribute(runner_.catalog(), *command.column, *type_));
    field->type = changed.type;
    return Status::Ok();
  }

  Status NoAttribute(const ast::AlterCommand& command) {
    if (command.if_exists) {
      runner_.state().SendNotice(
          SkipNotice("00000", fmt::format("column \"{}\" of relation \"{}\" does not exist",
                                          command.name, type_->name)));
      return Status::Ok();
    }
    return Error(ErrorCode::kUndefinedColumn)
        .Message("column \"{}\" of relation \"{}\" does not exist", command.name, type_->name);
  }

  QueryRunner& runner_;
  DdlEditor editor_;
  std::shared_ptr<UserType> type_;
  // For each attribute where stored values have it; none: nowhere.
  std::vector<std::optional<size_t>> sources_;
  bool moves_ = false;
};

}  // namespace

Status RunAlterComposite(QueryRunner& runner, const ast::AlterTableStatement& statement) {
  std::vector<std::string> names;
  if (!statement.relation.schema.empty()) names.push_back(statement.relation.schema);
  names.push_back(statement.relation.name);
  HELIOS_TRY(const UserType* found, FindTypeByNames(runner.catalog(), names, statement.if_exists));
  if (found == nullptr) {
    runner.state().SendNotice(
        SkipNotice("00000", fmt::format("relation \"{}\" does not exist", names.back())));
    return Status::Ok();
  }
  if (found->type_kind != UserType::TypeKind::kComposite) {
    return Error(ErrorCode::kWrongObjectType)
        .Message("{} is not a composite type",
                 FormatType({found->oid}, &runner.catalog().Lookup()));
  }
  HELIOS_TRY(RequireOwner(runner.catalog(), *found));
  const Oid oid = found->oid;
  HELIOS_TRY(LockTablesHolding(runner.catalog(), oid));
  found = runner.catalog().Current()->FindUserType(oid);
  if (found == nullptr) {
    return Error(ErrorCode::kUndefinedObject).Message("type \"{}\" does not exist", names.back());
  }
  CompositeAlteration alteration(runner, *found);
  for (const ast::AlterCommand& command : statement.commands) {
    HELIOS_TRY(alteration.Apply(command));
  }
  return alteration.Finish();
}

Status RunCreateType(SessionCatalog& catalog, const ast::CreateTypeStatement& statement) {
  switch (statement.form) {
    case ast::TypeForm::kEnum:
      return CreateEnum(catalog, statement);
    case ast::TypeForm::kComposite:
      return CreateComposite(catalog, statement);
    case ast::TypeForm::kRange:
      return CreateRange(catalog, statement);
    case ast::TypeForm::kShell:
    case ast::TypeForm::kBase:
      break;
  }
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("user-defined base types are not supported")
      .Hint("Use an enum, a domain, a range or a composite type.");
}

Status RunAlterEnum(SessionCatalog& catalog, const ast::AlterEnumStatement& statement) {
  HELIOS_TRY(const UserType* found, FindTypeByNames(catalog, statement.name));
  if (found->type_kind != UserType::TypeKind::kEnum) {
    return Error(ErrorCode::kWrongObjectType)
        .Message("{} is not an enum", FormatType({found->oid}, &catalog.Lookup()));
  }
  HELIOS_TRY(RequireOwner(catalog, *found));
  DdlEditor editor(catalog);
  auto type = editor.Copy<UserType>(found->oid);
  if (statement.old_label.empty()) {
    HELIOS_TRY(AddLabel(catalog, statement, type.get()));
  } else {
    HELIOS_TRY(RenameLabel(statement, type.get()));
    catalog::Editor renamed(catalog.Current());
    renamed.Put(type);
    HELIOS_TRY(RenameInBounds(editor, catalog::CatalogTypeLookup(renamed.Finish(0), {})));
  }
  editor.Put(std::move(type));
  editor.Save();
  return Status::Ok();
}

namespace {

// --- what any statement asks

const ast::NameList& NamesOf(const ast::ObjectName& object) {
  return object.type != nullptr ? object.type->names : object.names;
}

Status RequireDomain(SessionCatalog& catalog, ast::ObjectType type, const UserType& found) {
  const bool is_domain = found.type_kind == UserType::TypeKind::kDomain;
  if (type != ast::ObjectType::kDomain || is_domain) return Status::Ok();
  return Error(ErrorCode::kWrongObjectType)
      .Message("{} is not a domain", FormatType({found.oid}, &catalog.Lookup()));
}

Result<const catalog::Object*> FindNamedType(SessionCatalog& catalog, ast::ObjectType type,
                                             const ast::ObjectName& name) {
  HELIOS_TRY(const UserType* found, FindTypeByNames(catalog, NamesOf(name)));
  HELIOS_TRY(RequireDomain(catalog, type, *found));
  return found;
}

Result<const catalog::Object*> FindDroppedType(SessionCatalog& catalog,
                                               const ast::DropStatement& statement,
                                               const ast::ObjectName& name) {
  const ast::NameList& names = NamesOf(name);
  Result<const UserType*> found = FindTypeByNames(catalog, names, statement.if_exists);
  if (!found.ok() && found.status().Is(ErrorCode::kWrongObjectType)) {
    return Error(ErrorCode::kDependentObjectsStillExist)
        .Message("cannot drop type {0} because table {0} requires it",
                 sql::QuoteQualifiedName(names))
        .Hint("You can drop table {} instead.", sql::QuoteQualifiedName(names));
  }
  HELIOS_TRY(const UserType* type, std::move(found));
  if (type == nullptr) return SkipMissing(catalog, "type", names.back());
  const bool is_domain = type->type_kind == UserType::TypeKind::kDomain;
  if (statement.object_type == ast::ObjectType::kDomain && !is_domain) {
    return Error(ErrorCode::kWrongObjectType).Message("\"{}\" is not a domain", type->name);
  }
  return type;
}

Status RenameType(SessionCatalog& catalog, const ast::RenameStatement& statement) {
  HELIOS_TRY(const UserType* type, FindTypeByNames(catalog, NamesOf(statement.object)));
  HELIOS_TRY(RequireOwner(catalog, *type));
  HELIOS_TRY(RequireDomain(catalog, statement.object_type, *type));
  DdlEditor editor(catalog);
  HELIOS_TRY(RequireFreeTypeName(editor.current(), type->schema, statement.new_name));
  auto copy = editor.Copy<UserType>(type->oid);
  copy->name = statement.new_name;
  editor.Put(std::move(copy));
  editor.Save();
  return Status::Ok();
}

Status RequireFreeType(const catalog::Snapshot& snapshot, const catalog::Schema& schema,
                       const catalog::Object& type) {
  if (snapshot.FindUserType(schema.oid, type.name) == nullptr) return Status::Ok();
  return Error(ErrorCode::kDuplicateObject)
      .Message("type \"{}\" already exists in schema \"{}\"", type.name, schema.name);
}

// Domains are types here.
std::string DescribeType(SessionCatalog& catalog, const catalog::Object& type) {
  return "type " + FormatType(SqlType{type.oid}, &catalog.Lookup());
}

ObjectIdentity IdentifyUserType(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                                const catalog::Object& type) {
  return IdentifyType(catalog, snapshot, type.oid);
}

}  // namespace

constinit const KindActions kTypeActions = {
    .kind = catalog::ObjectKind::kType,
    .find = FindNamedType,
    .find_dropped = FindDroppedType,
    .rename = RenameType,
    .require_free = RequireFreeType,
    .require_comment_right = RequireOwner,
    .describe = DescribeType,
    .identify = IdentifyUserType,
    .find_dependents = FindDependentsOfType,
};

}  // namespace helios::compute

#include "query/ddl/types/text_search.h"

#include <algorithm>
#include <set>

#include "common/catalog/text_search.h"
#include "query/ddl/ddl_editor.h"
#include "query/ddl/objects/kind_actions.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/privileges.h"
#include "query/session/access/schema_creation.h"
#include "query/session/notices.h"

namespace helios::compute {

namespace ast = sql::ast;

namespace {

using catalog::ObjectKind;
using catalog::SearchConfiguration;
using catalog::SearchDictionary;

Result<const catalog::Object*> FindOfUser(SessionCatalog& catalog, ast::ObjectType type,
                                          const ast::ObjectName& name) {
  const ObjectKind kind = type == ast::ObjectType::kTextSearchDictionary
                              ? ObjectKind::kSearchDictionary
                              : ObjectKind::kSearchConfiguration;
  HELIOS_TRY(const Oid oid, catalog::FindSearchObject(catalog.Lookup(), kind, name.names));
  if (const catalog::Object* found = catalog.Current()->Find(oid)) return found;
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("cannot change built-in {} \"{}\"", catalog::TraitsOf(kind).name, name.names.back())
      .Hint("Create one of your own.");
}

Result<const catalog::Object*> FindDroppedOfUser(SessionCatalog& catalog,
                                                 const ast::DropStatement& statement,
                                                 const ast::ObjectName& name) {
  auto found = FindOfUser(catalog, statement.object_type, name);
  if (found.ok() || !statement.if_exists || found.status().Is(ErrorCode::kFeatureNotSupported))
    return found;
  catalog.state().SendNotice(SkipNotice("00000", found.status().info().message));
  return static_cast<const catalog::Object*>(nullptr);
}

Status RequireFreeSearchName(const catalog::Snapshot& snapshot, const catalog::Schema& schema,
                             const catalog::Object& object) {
  if (snapshot.FindNamed(object.kind(), schema.oid, object.name) == nullptr) return Status::Ok();
  const catalog::KindTraits& traits = catalog::TraitsOf(object.kind());
  return Error(traits.taken)
      .Message("{} \"{}\" already exists in schema \"{}\"", traits.name, object.name, schema.name);
}

std::string DescribeSearchObject(SessionCatalog& catalog, const catalog::Object& object) {
  const Oid type = object.kind() == ObjectKind::kSearchDictionary ? type_oid::kRegdictionary
                                                                  : type_oid::kRegconfig;
  return fmt::format("{} {}", catalog::TraitsOf(object.kind()).name,
                     catalog.Lookup().NameOf(type, object.oid).value_or(object.name));
}

void FindSearchDependents(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                          const catalog::Object& object, std::vector<Dependent>* dependents) {
  for (const catalog::Object* user : snapshot.UsersOf(object.oid))
    dependents->push_back({user->oid, "", 0, false, DescribeObject(catalog, *user)});
}

Result<Oid> FindTemplate(SessionCatalog& catalog, const std::string& name) {
  if (name == "simple") return textsearch::kSimpleTemplate;
  if (name == "snowball") return textsearch::kSnowballTemplate;
  if (name == "unaccent" && catalog.Current()->FindExtension(name) != nullptr)
    return textsearch::kUnaccentTemplate;
  if (name == "ispell" || name == "synonym" || name == "thesaurus")
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("text search template \"{}\" is not supported", name);
  return Error(ErrorCode::kUndefinedObject)
      .Message("text search template \"{}\" does not exist", name);
}

Status SetDictionaryOptions(SessionCatalog& catalog, const ast::TextSearchStatement& statement,
                            SearchDictionary& dictionary) {
  for (size_t i = 0; i < statement.options.size(); ++i) {
    const ast::Option& option = statement.options[i];
    if (option.name == "template" && statement.action == ast::TextSearchAction::kCreate) {
      HELIOS_TRY(dictionary.method, FindTemplate(catalog, statement.option_names[i].back()));
      continue;
    }
    std::erase_if(dictionary.options, [&](const auto& old) { return old.first == option.name; });
    if (option.value_kind != ast::OptionValueKind::kNone)
      dictionary.options.emplace_back(option.name, option.text);
  }
  if (dictionary.method != kInvalidOid) return catalog::Interpret(dictionary).status();
  return Error(ErrorCode::kInvalidObjectDefinition).Message("text search template is required");
}

Status StartConfiguration(SessionCatalog& catalog, const ast::TextSearchStatement& statement,
                          SearchConfiguration& configuration) {
  for (const ast::Option& option : statement.options) {
    if (option.name == "parser" || option.name == "copy") continue;
    return Error(ErrorCode::kSyntaxError)
        .Message("text search configuration parameter \"{}\" not recognized", option.name);
  }
  if (statement.options.size() != 1)
    return Error(ErrorCode::kSyntaxError).Message("cannot specify both PARSER and COPY options");
  const ast::NameList& name = statement.option_names[0];
  if (statement.options[0].name == "parser") {
    if (name.back() == "default") return Status::Ok();
    return Error(ErrorCode::kUndefinedObject)
        .Message("text search parser \"{}\" does not exist", name.back());
  }
  HELIOS_TRY(const Oid oid,
             catalog::FindSearchObject(catalog.Lookup(), configuration.kind(), name));
  const auto source = catalog.Lookup().FindSearchConfiguration(oid);
  if (!source.has_value()) return NoSuchObject(configuration.kind(), name.back());
  for (int type = 1; type <= textsearch::kTokenTypeCount; ++type) {
    for (const auto& dictionary : source->mapping[type])
      configuration.mapping[type].push_back(dictionary.oid);
  }
  return Status::Ok();
}

Result<int> FindTokenType(const std::string& name) {
  for (int type = 1; type <= textsearch::kTokenTypeCount; ++type) {
    if (textsearch::InfoOf(static_cast<textsearch::TokenType>(type)).name == name) return type;
  }
  return Error(ErrorCode::kInvalidParameterValue).Message("token type \"{}\" does not exist", name);
}

Status ChangeMapping(SessionCatalog& catalog, const ast::TextSearchStatement& statement,
                     SearchConfiguration& configuration) {
  using enum ast::TextSearchAction;
  std::vector<Oid> given;
  for (const ast::NameList& name : statement.dictionaries) {
    HELIOS_TRY(given.emplace_back(),
               catalog::FindSearchObject(catalog.Lookup(), ObjectKind::kSearchDictionary, name));
  }
  if (statement.token_types.empty()) {
    for (auto& [type, list] : configuration.mapping) std::ranges::replace(list, given[0], given[1]);
  }
  for (const std::string& name :
       std::set(statement.token_types.begin(), statement.token_types.end())) {
    HELIOS_TRY(const int type, FindTokenType(name));
    std::vector<Oid>& list = configuration.mapping[type];
    if (statement.action == kAddMapping && !list.empty())
      return Error(ErrorCode::kUniqueViolation)
          .Message("mapping for token type \"{}\" already exists", name);
    if (statement.action == kDropMapping && list.empty() && !statement.if_exists)
      return Error(ErrorCode::kUndefinedObject)
          .Message("mapping for token type \"{}\" does not exist", name);
    if (statement.action == kReplaceDictionary) {
      std::ranges::replace(list, given[0], given[1]);
    } else {
      list = given;
    }
  }
  return Status::Ok();
}

// A new object, or a copy of the one that is altered.
Result<std::shared_ptr<catalog::Object>> TakeSearchObject(
    SessionCatalog& catalog, const ast::TextSearchStatement& statement) {
  if (statement.action != ast::TextSearchAction::kCreate) {
    ast::ObjectName name;
    name.names = statement.name;
    HELIOS_TRY(const catalog::Object* found, FindOfUser(catalog, statement.object_type, name));
    HELIOS_TRY(RequireOwner(catalog, *found));
    return catalog::CopyOf(*found);
  }
  std::shared_ptr<catalog::Object> object = std::make_shared<SearchConfiguration>();
  if (statement.object_type == ast::ObjectType::kTextSearchDictionary)
    object = std::make_shared<SearchDictionary>();
  object->name = statement.name.back();
  HELIOS_TRY(object->schema, CreationSchema(catalog, statement.name));
  HELIOS_TRY(RequireCreate(catalog, object->schema));
  HELIOS_TRY(catalog.LockName(object->schema, object->name));
  const auto snapshot = catalog.Current();
  const catalog::Schema* const schema = snapshot->FindSchema(object->schema);
  if (schema == nullptr) return NoSuchObject(ObjectKind::kSchema, statement.name.front());
  HELIOS_TRY(RequireFreeSearchName(*snapshot, *schema, *object));
  HELIOS_TRY(object->owner, OwnerOfNew(catalog));
  HELIOS_TRY(object->oid, catalog.NewOid());
  return object;
}

constexpr KindActions SearchActions(ObjectKind kind) {
  return {.kind = kind,
          .find = FindOfUser,
          .find_dropped = FindDroppedOfUser,
          .rename = RenameInSchema,
          .require_free = RequireFreeSearchName,
          .require_comment_right = RequireOwner,
          .describe = DescribeSearchObject,
          .identify = IdentifyInSchema,
          .find_dependents = FindSearchDependents};
}

}  // namespace

Status RunTextSearch(SessionCatalog& catalog, const ast::TextSearchStatement& statement) {
  HELIOS_TRY(std::shared_ptr<catalog::Object> object, TakeSearchObject(catalog, statement));
  if (auto* dictionary = dynamic_cast<SearchDictionary*>(object.get())) {
    HELIOS_TRY(SetDictionaryOptions(catalog, statement, *dictionary));
  } else if (statement.action == ast::TextSearchAction::kCreate) {
    HELIOS_TRY(StartConfiguration(catalog, statement, static_cast<SearchConfiguration&>(*object)));
  } else {
    HELIOS_TRY(ChangeMapping(catalog, statement, static_cast<SearchConfiguration&>(*object)));
  }
  DdlEditor editor(catalog);
  editor.Put(std::move(object));
  editor.Save();
  return Status::Ok();
}

constinit const KindActions kSearchConfigurationActions =
    SearchActions(ObjectKind::kSearchConfiguration);
constinit const KindActions kSearchDictionaryActions = SearchActions(ObjectKind::kSearchDictionary);

}  // namespace helios::compute

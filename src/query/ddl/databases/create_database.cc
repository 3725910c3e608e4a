// CREATE DATABASE, and the options of statements about databases.

#include <algorithm>
#include <set>
#include <utility>

#include "common/base/ascii.h"
#include "common/base/error_reasons.h"
#include "common/catalog/built_in_grants.h"
#include "common/catalog/collation.h"
#include "common/catalog/databases.h"
#include "common/catalog/role_members.h"
#include "common/types/charset.h"
#include "query/ddl/databases/databases.h"
#include "query/ddl/databases/tablespaces.h"
#include "query/ddl/handlers.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/privileges.h"
#include "query/session/compute_nodes/session_coordinator.h"
#include "query/session/session_parts.h"
#include "query/session/settings/stored_settings.h"

namespace helios::compute {

namespace {

constexpr std::string_view kServerCharset = "UTF8";

Status NotSupported(std::string_view what) {
  return Error(ErrorCode::kFeatureNotSupported).Message("{}", what);
}

Status IncompatibleWith(std::string_view what, std::string_view wanted, std::string_view found,
                        std::string_view hint) {
  return Error(ErrorCode::kInvalidParameterValue)
      .Message("new {} ({}) is incompatible with the {} of the template database ({})", what,
               wanted, what, found)
      .Hint("Use the same {} as in the template database, or use template0 as template.", hint);
}

std::string TextOption(const OptionList& options, std::string_view name, const std::string& usual) {
  const ast::Option* option = FindDatabaseOption(options, name);
  return option == nullptr ? usual : option->text;
}

// The name of the encoding that is asked for.
Result<std::string> ReadEncoding(const OptionList& options) {
  const ast::Option* option = FindDatabaseOption(options, "encoding");
  if (option == nullptr) return std::string(kServerCharset);
  if (option->value_kind == ast::OptionValueKind::kInteger) {
    const Charset* charset = Charset::Find(static_cast<int32_t>(option->integer));
    if (charset != nullptr) return std::string(charset->name());
    return Error(ErrorCode::kUndefinedObject)
        .Message("{} is not a valid encoding code", option->integer);
  }
  const Charset* charset = Charset::Find(option->text);
  if (charset != nullptr) return std::string(charset->name());
  return Error(ErrorCode::kUndefinedObject)
      .Message("{} is not a valid encoding name", option->text);
}

// ICU's locale for one such as en_US.UTF-8. Empty: it sorts by code points.
Result<std::string> OrderOfLocale(const std::string& name) {
  const size_t dot = std::min(name.find('.'), name.size());
  const std::string encoding = AsciiLower(name.substr(dot));
  std::string tag = name.substr(0, dot);
  std::ranges::replace(tag, '_', '-');
  if (encoding.empty() || encoding == ".utf-8" || encoding == ".utf8") {
    if (tag == "C" || tag == "POSIX") return std::string();
    if (std::ranges::count(catalog::PredefinedCollations(), tag + "-x-icu",
                           &catalog::Object::name) > 0)
      return tag;
  }
  return Error(ErrorCode::kWrongObjectType).Message("invalid locale name: \"{}\"", name);
}

// ICU's locale by which the database sorts. Empty: it sorts by code points.
Result<std::string> OrderOfDatabase(const DatabaseLocale& locale) {
  if (locale.provider == "libc") return OrderOfLocale(locale.collate);
  const std::string& name = locale.of_provider;
  if (name.empty()) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("LOCALE or {}_LOCALE must be specified", AsciiUpper(locale.provider));
  }
  if (locale.provider == "icu") return OrderOfLocale(name);
  if (name == "C" || name == "C.UTF-8" || name == "C.UTF8") return std::string();
  return Error(ErrorCode::kWrongObjectType)
      .Message("invalid locale name \"{}\" for builtin provider", name);
}

Result<DatabaseLocale> ReadLocale(const OptionList& options, const catalog::Database& source) {
  const DatabaseLocale usual = LocaleOf(source);
  DatabaseLocale locale;
  locale.provider = AsciiLower(TextOption(options, "locale_provider", usual.provider));
  if (locale.provider != "libc" && locale.provider != "icu" && locale.provider != "builtin") {
    return Error(ErrorCode::kInvalidObjectDefinition)
        .Message("unrecognized locale provider: {}", locale.provider);
  }
  for (const std::string_view shown : {"ICU", "builtin"}) {
    const std::string provider = AsciiLower(shown), option = provider + "_locale";
    if (provider == locale.provider) {
      const std::string inherited = provider == usual.provider ? usual.of_provider : "";
      locale.of_provider = TextOption(options, option, TextOption(options, "locale", inherited));
    } else if (FindDatabaseOption(options, option) != nullptr) {
      return Error(ErrorCode::kInvalidObjectDefinition)
          .Message("{0} locale cannot be specified unless locale provider is {0}", shown);
    }
  }
  locale.collate = TextOption(options, "lc_collate", TextOption(options, "locale", usual.collate));
  locale.ctype = TextOption(options, "lc_ctype", TextOption(options, "locale", usual.ctype));
  HELIOS_TRY(OrderOfLocale(locale.collate).status());
  HELIOS_TRY(OrderOfLocale(locale.ctype).status());
  HELIOS_TRY(OrderOfDatabase(locale).status());
  return locale;
}

// Encoding and locale are the template's, unless that is known to hold nothing that depends on
// them.
Status CheckCompatible(const std::string& encoding, const DatabaseLocale& locale,
                       const catalog::Database& source) {
  for (const auto& [name, part] :
       {std::pair(locale.ctype, "LC_CTYPE"), std::pair(locale.collate, "LC_COLLATE")}) {
    if (encoding == kServerCharset || !name.starts_with("C.")) continue;
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("encoding \"{}\" does not match locale \"{}\"", encoding, name)
        .Detail("The chosen {} setting requires encoding \"{}\".", part, kServerCharset);
  }
  if (source.oid == catalog::kTemplate0Database) {
    if (encoding == kServerCharset) return Status::Ok();
    return NotSupported(fmt::format("databases in encoding {} are not supported", encoding));
  }
  if (encoding != kServerCharset) {
    return IncompatibleWith("encoding", encoding, kServerCharset, "encoding");
  }
  const DatabaseLocale found = LocaleOf(source);
  if (locale.collate != found.collate) {
    return IncompatibleWith("collation", locale.collate, found.collate, "collation");
  }
  if (locale.ctype != found.ctype) {
    return IncompatibleWith("LC_CTYPE", locale.ctype, found.ctype, "LC_CTYPE");
  }
  if (locale.provider != found.provider) {
    return IncompatibleWith("locale provider", locale.provider, found.provider, "locale provider");
  }
  if (locale.of_provider != found.of_provider) {
    return IncompatibleWith("locale", locale.of_provider, found.of_provider, "locale");
  }
  return Status::Ok();
}

// Options that choose how PostgreSQL works, not what comes of it.
Status CheckOthers(SessionCatalog& catalog, const OptionList& options) {
  if (FindDatabaseOption(options, "location") != nullptr) {
    catalog.state().SendNotice(Notice::Severity::kWarning, "0A000",
                               "LOCATION is not supported anymore",
                               "Consider using tablespaces instead.");
  }
  const std::string strategy = TextOption(options, "strategy", "wal_log");
  if (strategy != "wal_log" && strategy != "file_copy") {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("invalid create database strategy \"{}\"", strategy)
        .Hint("Valid strategies are \"wal_log\" and \"file_copy\".");
  }
  for (const std::string_view name : {"oid", "collation_version"}) {
    if (FindDatabaseOption(options, name) == nullptr) continue;
    return NotSupported(fmt::format("option \"{}\" of CREATE DATABASE is not supported", name));
  }
  return Status::Ok();
}

// The role that the database will belong to.
Result<Oid> FindOwner(SessionCatalog& catalog, const OptionList& options) {
  const ast::Option* option = FindDatabaseOption(options, "owner");
  if (option == nullptr) {
    HELIOS_TRY(RequireCreateDatabase(catalog, "permission denied to create database"));
    return OwnerOfNew(catalog);
  }
  ast::RoleName name;
  name.name = option->text;
  HELIOS_TRY(const catalog::Role* owner, FindRoleByName(catalog, name));
  HELIOS_TRY(RequireCreateDatabase(catalog, "permission denied to create database"));
  if (catalog.state().IsSuperuser() ||
      catalog::MayBecome(*catalog.Current(), catalog.role(), owner->oid)) {
    return owner->oid;
  }
  return Error(ErrorCode::kInsufficientPrivilege)
      .Message("must be member of role \"{}\"", owner->name);
}

// What may be copied: templates by whoever may make databases, others by their owners.
Result<const catalog::Database*> FindTemplate(SessionCatalog& catalog, const std::string& name) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  const catalog::Database* source = snapshot->FindDatabase(name);
  if (source == nullptr) {
    return Error(ErrorCode::kInvalidCatalogName, ErrorReason::kUnknownDatabase)
        .Message("template database \"{}\" does not exist", name);
  }
  if (source->is_template || IsOwner(*snapshot, catalog.role(), *source)) return source;
  return Error(ErrorCode::kInsufficientPrivilege)
      .Message("permission denied to copy database \"{}\"", name);
}

// The record that the options ask for, without an OID.
Result<std::shared_ptr<catalog::Database>> MakeRecord(SessionCatalog& catalog,
                                                      const ast::CreateDatabaseStatement& statement,
                                                      const catalog::Database& source) {
  const OptionList& options = statement.options;
  auto database = std::make_shared<catalog::Database>();
  database->name = statement.name;
  HELIOS_TRY(database->is_template, ReadBooleanOption(options, "is_template", false));
  HELIOS_TRY(database->allows_connections, ReadBooleanOption(options, "allow_connections", true));
  HELIOS_TRY(database->connection_limit, ReadConnectionLimit(options, -1));
  HELIOS_TRY(const std::string encoding, ReadEncoding(options));
  HELIOS_TRY(const DatabaseLocale locale, ReadLocale(options, source));
  HELIOS_TRY(CheckCompatible(encoding, locale, source));
  HELIOS_TRY(CheckDatabaseTablespace(catalog, TextOption(options, "tablespace", "pg_default")));
  HELIOS_TRY(CheckOthers(catalog, options));
  SetLocale(database.get(), locale);
  HELIOS_TRY(database->locale, OrderOfDatabase(locale));
  return database;
}

Status RequireFree(SessionCatalog& catalog, const std::string& name) {
  if (catalog.Current()->FindDatabase(name) == nullptr) return Status::Ok();
  return Error(ErrorCode::kDuplicateDatabase, ErrorReason::kDuplicateDatabase)
      .Message("database \"{}\" already exists", name);
}

}  // namespace

Status CheckDatabaseOptions(const OptionList& options, const std::vector<std::string_view>& known) {
  std::set<std::string_view> seen;
  for (const ast::Option& option : options) {
    const int position = option.location < 0 ? 0 : option.location + 1;
    if (std::ranges::find(known, option.name) == known.end()) {
      return Error(ErrorCode::kSyntaxError)
          .Message("option \"{}\" not recognized", option.name)
          .Position(position);
    }
    if (!seen.insert(option.name).second) {
      return Error(ErrorCode::kSyntaxError)
          .Message("conflicting or redundant options")
          .Position(position);
    }
  }
  return Status::Ok();
}

const ast::Option* FindDatabaseOption(const OptionList& options, std::string_view name) {
  const auto found = std::ranges::find(options, name, &ast::Option::name);
  const bool is_given = found != options.end() && found->value_kind != ast::OptionValueKind::kNone;
  return is_given ? &*found : nullptr;
}

Result<bool> ReadBooleanOption(const OptionList& options, std::string_view name, bool usual) {
  const ast::Option* option = FindDatabaseOption(options, name);
  if (option == nullptr) return usual;
  const std::string text = AsciiLower(option->text);
  if (text == "true" || text == "on" || text == "1") return true;
  if (text == "false" || text == "off" || text == "0") return false;
  return Error(ErrorCode::kSyntaxError).Message("{} requires a Boolean value", name);
}

Result<int32_t> ReadConnectionLimit(const OptionList& options, int32_t usual) {
  const ast::Option* option = FindDatabaseOption(options, "connection_limit");
  if (option == nullptr) return usual;
  if (option->value_kind == ast::OptionValueKind::kInteger && option->integer >= -1 &&
      option->integer <= INT32_MAX) {
    return static_cast<int32_t>(option->integer);
  }
  return Error(ErrorCode::kInvalidParameterValue)
      .Message("invalid connection limit: {}", option->text);
}

Status RunCreateDatabase(SessionParts& session, const ast::CreateDatabaseStatement& statement) {
  SessionCatalog& catalog = session.catalog();
  HELIOS_TRY(CheckDatabaseOptions(
      statement.options,
      {"owner", "template", "encoding", "locale", "lc_collate", "lc_ctype", "icu_locale",
       "builtin_locale", "locale_provider", "is_template", "allow_connections", "connection_limit",
       "tablespace", "strategy", "collation_version", "location", "oid"}));
  HELIOS_TRY(const Oid owner, FindOwner(catalog, statement.options));
  const std::string source_name = TextOption(statement.options, "template", "template1");
  HELIOS_TRY(const catalog::Database* source, FindTemplate(catalog, source_name));
  HELIOS_TRY(const std::shared_ptr<catalog::Database> database,
             MakeRecord(catalog, statement, *source));
  HELIOS_TRY(RequireFree(catalog, statement.name));
  database->owner = owner;

  SessionState& state = session.state();
  const Oid source_oid = source->oid;
  HELIOS_TRY(const std::unique_ptr<DatabaseClaim> claim,
             state.core().coordinator->ClaimDatabase(source_oid, DatabaseUses::Purpose::kCopy,
                                                     state.canceled()));
  HELIOS_TRY(RequireNoOthers(catalog, *claim, source_oid,
                             fmt::format("source database \"{}\"", source_name)));
  // What the last session there did counts.
  const std::shared_ptr<const catalog::Snapshot> newest = state.core().catalog.Current(source_oid);
  if (newest == nullptr) return FindTemplate(catalog, source_name).status();
  database->default_privileges = newest->FindDatabase(source_oid)->default_privileges;
  std::erase_if(database->default_privileges, catalog::IsOfAllDatabases);
  // Its large objects have a second one (LargeObjectSpaces).
  HELIOS_TRY(database->oid, state.storage().AllocateOids(2));
  HELIOS_TRY(CopyDatabase(session, *newest, database));
  // Here, not at the end of the message: the claim ends with this statement.
  HELIOS_TRY(session.block().Commit());
  session.block().EnsureTransaction();
  return Status::Ok();
}

}  // namespace helios::compute

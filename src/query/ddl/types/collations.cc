#include "query/ddl/types/collations.h"

#include <algorithm>

#include "common/catalog/index_methods.h"
#include "common/expr/collation.h"
#include "common/types/io.h"
#include "common/types/text.h"
#include "query/ddl/ddl_editor.h"
#include "query/ddl/objects/kind_actions.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/privileges.h"
#include "query/session/notices.h"
#include "query/sql/deparse/deparse.h"

namespace helios::compute {

namespace {

namespace ast = sql::ast;
using catalog::Collation;

void SendNotice(SessionCatalog& catalog, std::string_view code, std::string text) {
  catalog.state().SendNotice(Notice::Severity::kNotice, std::string(code), std::move(text));
}

std::string Lower(std::string text) {
  for (char& c : text) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c;
  return text;
}

// A locale of libc that orders text by its bytes; there are no others.
bool IsPlainLocale(const std::string& locale) {
  const std::string name = Lower(locale);
  return name == "c" || name == "posix" || name == "c.utf-8" || name == "c.utf8";
}

Result<bool> ReadBoolean(const ast::Option& option) {
  const std::string text = Lower(option.text);
  if (option.value_kind == ast::OptionValueKind::kNone || text == "true" || text == "on" ||
      text == "1") {
    return true;
  }
  if (text == "false" || text == "off" || text == "0") return false;
  return Error(ErrorCode::kSyntaxError).Message("{} requires a Boolean value", option.name);
}

Status Conflicting(const ast::Option& option) {
  return Error(ErrorCode::kSyntaxError)
      .Message("conflicting or redundant options")
      .Position(option.location < 0 ? 0 : option.location + 1);
}

struct Options {
  const ast::Option* locale = nullptr;
  const ast::Option* lc_collate = nullptr;
  const ast::Option* lc_ctype = nullptr;
  const ast::Option* provider = nullptr;
  const ast::Option* deterministic = nullptr;
  const ast::Option* version = nullptr;
};

Result<Options> ReadOptions(const ast::CreateCollationStatement& statement) {
  Options options;
  const std::pair<std::string_view, const ast::Option**> known[] = {
      {"locale", &options.locale},     {"lc_collate", &options.lc_collate},
      {"lc_ctype", &options.lc_ctype}, {"provider", &options.provider},
      {"version", &options.version},   {"deterministic", &options.deterministic}};
  for (const ast::Option& option : statement.options) {
    const auto found = std::ranges::find(known, std::string_view(option.name),
                                         &std::pair<std::string_view, const ast::Option**>::first);
    if (found == std::end(known)) {
      return Error(ErrorCode::kSyntaxError)
          .Message("collation attribute \"{}\" not recognized", option.name)
          .Position(option.location < 0 ? 0 : option.location + 1);
    }
    if (*found->second != nullptr) return Conflicting(option);
    *found->second = &option;
  }
  if (options.locale != nullptr && (options.lc_collate != nullptr || options.lc_ctype != nullptr)) {
    return Error(ErrorCode::kSyntaxError)
        .Message("conflicting or redundant options")
        .Detail("LOCALE cannot be specified together with LC_COLLATE or LC_CTYPE.");
  }
  return options;
}

Status MissingParameter(std::string_view name) {
  return Error(ErrorCode::kInvalidObjectDefinition)
      .Message("parameter \"{}\" must be specified", name);
}

// Collations of libc: the server has the order of code points alone.
Status DefineByLibc(const Options& options, Collation* collation) {
  const ast::Option* collate = options.locale != nullptr ? options.locale : options.lc_collate;
  const ast::Option* ctype = options.locale != nullptr ? options.locale : options.lc_ctype;
  if (collate == nullptr) return MissingParameter("lc_collate");
  if (ctype == nullptr) return MissingParameter("lc_ctype");
  if (!collation->deterministic) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("nondeterministic collations not supported with this provider");
  }
  if (!IsPlainLocale(collate->text) || !IsPlainLocale(ctype->text)) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("collations of libc are not supported for locale \"{}\"", collate->text)
        .Hint("Use provider = icu.");
  }
  collation->provider = 'c';
  collation->locale = collate->text;
  return Status::Ok();
}

Status Define(const ast::CreateCollationStatement& statement, Collation* collation) {
  HELIOS_TRY(const Options options, ReadOptions(statement));
  if (options.deterministic != nullptr) {
    HELIOS_TRY(collation->deterministic, ReadBoolean(*options.deterministic));
  }
  const std::string provider = options.provider == nullptr ? "libc" : options.provider->text;
  if (Lower(provider) == "libc") return DefineByLibc(options, collation);
  if (Lower(provider) != "icu") {
    return Error(ErrorCode::kInvalidObjectDefinition)
        .Message("unrecognized collation provider: {}", provider);
  }
  if (options.locale == nullptr) return MissingParameter("locale");
  collation->locale = options.locale->text;
  HELIOS_TRY(collation->version, expr::CollationVersion(collation->locale));
  if (options.version != nullptr) collation->version = options.version->text;
  return Status::Ok();
}

Result<const Collation*> FindByNames(SessionCatalog& catalog, const ast::NameList& names) {
  HELIOS_TRY(const Oid oid,
             catalog.Lookup().ResolveName(type_oid::kRegcollation, sql::QuoteQualifiedName(names)));
  return catalog::FindCollation(*catalog.Current(), oid);
}

Status CopyDefinition(SessionCatalog& catalog, const ast::CreateCollationStatement& statement,
                      Collation* collation) {
  if (!statement.options.empty()) {
    return Error(ErrorCode::kSyntaxError)
        .Message("conflicting or redundant options")
        .Detail("FROM cannot be specified together with any other options.");
  }
  HELIOS_TRY(const Collation* from, FindByNames(catalog, statement.from));
  if (from->oid == catalog::kDefaultCollation) {
    return Error(ErrorCode::kInvalidObjectDefinition)
        .Message("collation \"default\" cannot be copied");
  }
  collation->provider = from->provider;
  collation->locale = from->locale;
  collation->deterministic = from->deterministic;
  if (!catalog::IsLinguistic(*from)) return Status::Ok();
  HELIOS_TRY(collation->version, expr::CollationVersion(from->locale));
  return Status::Ok();
}

Status RefreshVersion(SessionCatalog& catalog, const ast::NameList& names) {
  HELIOS_TRY(const Collation* found, FindByNames(catalog, names));
  HELIOS_TRY(RequireOwner(catalog, *found));
  std::string version;
  if (catalog::IsLinguistic(*found)) {
    HELIOS_TRY(version, expr::CollationVersion(found->locale));
  }
  // Those of the server are as ICU has them now.
  if (found->oid < kFirstUserOid || version == found->version) {
    SendNotice(catalog, "00000", "version has not changed");
    return Status::Ok();
  }
  SendNotice(catalog, "00000",
             fmt::format("changing version from {} to {}", found->version, version));
  DdlEditor editor(catalog);
  auto copy = editor.Copy<Collation>(found->oid);
  copy->version = std::move(version);
  editor.Put(std::move(copy));
  editor.Save();
  return Status::Ok();
}

}  // namespace

Status RunCreateCollation(SessionCatalog& catalog, const ast::CreateCollationStatement& statement) {
  if (statement.refresh_version) return RefreshVersion(catalog, statement.name);
  HELIOS_TRY(const Oid schema, CreationSchema(catalog, statement.name));
  HELIOS_TRY(catalog.LockName(schema, statement.name.back()));
  auto collation = std::make_shared<Collation>();
  collation->name = statement.name.back();
  collation->schema = schema;
  HELIOS_TRY(collation->owner, OwnerOfNew(catalog));
  HELIOS_TRY(statement.from.empty() ? Define(statement, collation.get())
                                    : CopyDefinition(catalog, statement, collation.get()));
  DdlEditor editor(catalog);
  if (catalog::FindCollation(editor.current(), schema, collation->name) != nullptr) {
    const std::string message = fmt::format("collation \"{}\" already exists", collation->name);
    if (!statement.if_not_exists) return Error(ErrorCode::kDuplicateObject).Message("{}", message);
    catalog.state().SendNotice(SkipNotice("42710", message));
    return Status::Ok();
  }
  HELIOS_TRY(collation->oid, catalog.NewOid());
  editor.Put(std::move(collation));
  editor.Save();
  return Status::Ok();
}

Result<Oid> ResolveCollation(SessionCatalog& catalog, const ast::NameList& names, SqlType type) {
  HELIOS_TRY(const Collation* collation, FindByNames(catalog, names));
  if (catalog::CollationOf(*catalog.Current(), type.oid) != kInvalidOid) return collation->oid;
  return Error(ErrorCode::kDatatypeMismatch)
      .Message("collations are not supported by type {}", FormatType(type, &catalog.Lookup()));
}

Status CheckReferenceCollation(const catalog::Snapshot& snapshot, const catalog::Column& column) {
  const Collation* collation =
      catalog::FindCollation(snapshot, catalog::CollationOf(snapshot, column));
  if (collation == nullptr || collation->deterministic) return Status::Ok();
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("foreign keys under nondeterministic collation \"{}\" are not supported",
               collation->name)
      .Detail("Column \"{}\" has it.", column.name)
      .Hint("Both columns need that collation, and the referenced table no partitions.");
}

Status CheckChangedCollation(const catalog::Snapshot& snapshot, const catalog::Table& table,
                             const catalog::Column& column) {
  const auto names = [&column](const std::vector<int16_t>& columns) {
    return std::ranges::find(columns, column.number) != columns.end();
  };
  const auto has_key = [&](const catalog::Table& one) {
    return std::ranges::any_of(one.constraints, [&](const catalog::Constraint& key) {
      return key.kind == catalog::ConstraintKind::kForeignKey &&
             ((&one == &table && names(key.columns)) ||
              (key.referenced_table == table.oid && names(key.referenced_columns)));
    });
  };
  const bool is_referenced = std::ranges::any_of(table.referenced_by, [&](Oid oid) {
    const catalog::Table* child = snapshot.FindTable(oid);
    return child != nullptr && has_key(*child);
  });
  return is_referenced || has_key(table) ? CheckReferenceCollation(snapshot, column) : Status::Ok();
}

const Collation* NondeterministicCollationOf(const catalog::Snapshot& snapshot,
                                             const catalog::Table& table,
                                             const catalog::Index& index) {
  for (const catalog::IndexKey& key : index.keys) {
    const Collation* collation =
        catalog::FindCollation(snapshot, catalog::CollationOf(snapshot, table, key));
    if (collation != nullptr && !collation->deterministic) return collation;
  }
  return nullptr;
}

Status CheckIndexCollations(const catalog::Snapshot& snapshot, const catalog::Table& table,
                            const catalog::Index& index) {
  if (catalog::MethodOf(index).has_nondeterministic_collations ||
      NondeterministicCollationOf(snapshot, table, index) == nullptr) {
    return Status::Ok();
  }
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("nondeterministic collations are not supported for access method \"{}\"",
               index.method);
}

namespace {

// One that a user made.
Result<const catalog::Object*> FindOwnCollation(SessionCatalog& catalog, ast::ObjectType,
                                                const ast::ObjectName& name) {
  HELIOS_TRY(const Collation* collation, FindByNames(catalog, name.names));
  if (collation->oid >= kFirstUserOid) return collation;
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("changes of collation \"{}\", which is a part of the server, are not supported",
               collation->name);
}

Result<const catalog::Object*> FindDroppedCollation(SessionCatalog& catalog,
                                                    const ast::DropStatement& statement,
                                                    const ast::ObjectName& name) {
  Result<const Collation*> found = FindByNames(catalog, name.names);
  const bool is_missing = found.status().Is(ErrorCode::kUndefinedObject) ||
                          found.status().Is(ErrorCode::kInvalidSchemaName);
  if (statement.if_exists && is_missing) {
    if (found.status().Is(ErrorCode::kUndefinedObject)) {
      return SkipMissing(catalog, "collation", name.names.back());
    }
    catalog.state().SendNotice(SkipNotice("00000", found.status().info().message));
    return static_cast<const catalog::Object*>(nullptr);
  }
  HELIOS_TRY(const Collation* collation, std::move(found));
  if (collation->oid >= kFirstUserOid) return collation;
  HELIOS_TRY(RequireOwner(catalog, *collation));
  return Error(ErrorCode::kDependentObjectsStillExist)
      .Message("cannot drop collation {} because it is required by the database system",
               QuoteIdentifier(collation->name));
}

Status RequireFreeCollation(const catalog::Snapshot& snapshot, const catalog::Schema& schema,
                            const catalog::Object& collation) {
  if (catalog::FindCollation(snapshot, schema.oid, collation.name) == nullptr) return Status::Ok();
  return Error(ErrorCode::kDuplicateObject)
      .Message("collation \"{}\" already exists in schema \"{}\"", collation.name, schema.name);
}

std::string DescribeCollation(SessionCatalog& catalog, const catalog::Object& collation) {
  return "collation " + catalog.Lookup()
                            .NameOf(type_oid::kRegcollation, collation.oid)
                            .value_or(QuoteIdentifier(collation.name));
}

}  // namespace

constinit const KindActions kCollationActions = {
    .kind = catalog::ObjectKind::kCollation,
    .find = FindOwnCollation,
    .find_dropped = FindDroppedCollation,
    .rename = RenameInSchema,
    .require_free = RequireFreeCollation,
    .require_comment_right = RequireOwner,
    .describe = DescribeCollation,
    .identify = IdentifyInSchema,
    .find_dependents = FindDependentsOfCollation,
};

}  // namespace helios::compute

#include "query/ddl/foreign_data/foreign_options.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <span>
#include <string>

#include "cdc/pgclient/options.h"
#include "common/base/sqlstate.h"
#include "query/session/access/object_stores.h"
#include "query/session/access/predefined_roles.h"
#include "query/session/copy_options.h"

namespace helios::compute {

namespace {

using catalog::ForeignOptions;
using catalog::WrapperCode;

enum class OptionForm : uint8_t { kText, kBool, kCount, kCost };

struct KnownOption {
  std::string_view name;
  OptionsOf place;
  OptionForm form = OptionForm::kText;
  // PostgreSQL's dumps may have it. It changes no answer there, and nothing here.
  bool is_hint = false;
};

constexpr KnownOption kPostgresOptions[] = {
    {"updatable", OptionsOf::kServer, OptionForm::kBool},
    {"truncatable", OptionsOf::kServer, OptionForm::kBool},
    {"fetch_size", OptionsOf::kServer, OptionForm::kCount},
    {"batch_size", OptionsOf::kServer, OptionForm::kCount},
    {"keep_connections", OptionsOf::kServer, OptionForm::kBool},
    {"use_remote_estimate", OptionsOf::kServer, OptionForm::kBool, true},
    {"fdw_startup_cost", OptionsOf::kServer, OptionForm::kCost, true},
    {"fdw_tuple_cost", OptionsOf::kServer, OptionForm::kCost, true},
    {"extensions", OptionsOf::kServer, OptionForm::kText, true},
    {"async_capable", OptionsOf::kServer, OptionForm::kBool, true},
    {"parallel_commit", OptionsOf::kServer, OptionForm::kBool, true},
    {"password_required", OptionsOf::kUserMapping, OptionForm::kBool},
    {"sslcert", OptionsOf::kUserMapping},
    {"sslkey", OptionsOf::kUserMapping},
    {"schema_name", OptionsOf::kTable},
    {"table_name", OptionsOf::kTable},
    {"updatable", OptionsOf::kTable, OptionForm::kBool},
    {"truncatable", OptionsOf::kTable, OptionForm::kBool},
    {"fetch_size", OptionsOf::kTable, OptionForm::kCount},
    {"batch_size", OptionsOf::kTable, OptionForm::kCount},
    {"use_remote_estimate", OptionsOf::kTable, OptionForm::kBool, true},
    {"async_capable", OptionsOf::kTable, OptionForm::kBool, true},
    {"column_name", OptionsOf::kColumn},
};

constexpr KnownOption kFileOptions[] = {
    {"filename", OptionsOf::kTable},
    {"program", OptionsOf::kTable},
    {"format", OptionsOf::kTable},
    {"header", OptionsOf::kTable},
    {"delimiter", OptionsOf::kTable},
    {"quote", OptionsOf::kTable},
    {"escape", OptionsOf::kTable},
    {"null", OptionsOf::kTable},
    {"encoding", OptionsOf::kTable},
    {"force_not_null", OptionsOf::kColumn, OptionForm::kBool},
    {"force_null", OptionsOf::kColumn, OptionForm::kBool},
};

constexpr KnownOption kS3Options[] = {
    {"url", OptionsOf::kServer},
    {"endpoint", OptionsOf::kServer},
    {"region", OptionsOf::kServer},
    {"credentials_file", OptionsOf::kServer},
    {"ca_file", OptionsOf::kServer},
    {"proxy", OptionsOf::kServer},
    {"addressing", OptionsOf::kServer},
    {"server_side_encryption", OptionsOf::kServer},
    {"updatable", OptionsOf::kServer, OptionForm::kBool},
};

// Those of libpq that users may set. Texts always travel as UTF-8.
const std::vector<pgclient::Keyword>& ConnectionKeywords() {
  static const std::vector<pgclient::Keyword> keywords = [] {
    std::vector<pgclient::Keyword> all = pgclient::Keywords();
    std::erase_if(all, [](const pgclient::Keyword& keyword) {
      return keyword.is_internal || keyword.name == "client_encoding" ||
             keyword.name == "fallback_application_name";
    });
    return all;
  }();
  return keywords;
}

std::vector<KnownOption> OptionsAllowed(WrapperCode validator, OptionsOf place) {
  std::vector<KnownOption> known;
  if (validator != WrapperCode::kFile && validator != WrapperCode::kS3) {
    for (const pgclient::Keyword& keyword : ConnectionKeywords()) {
      const bool is_personal = keyword.is_secret || keyword.name == "user";
      known.push_back({keyword.name, is_personal ? OptionsOf::kUserMapping : OptionsOf::kServer});
    }
  }
  std::span<const KnownOption> own;
  if (validator == WrapperCode::kPostgres) own = kPostgresOptions;
  if (validator == WrapperCode::kFile) own = kFileOptions;
  if (validator == WrapperCode::kS3) own = kS3Options;
  known.insert(known.end(), own.begin(), own.end());
  std::erase_if(known, [place](const KnownOption& option) { return option.place != place; });
  return known;
}

Status UnknownOption(WrapperCode validator, std::string_view name,
                     const std::vector<KnownOption>& known) {
  std::string hint;
  for (const KnownOption& option : known) {
    hint += hint.empty() ? "Valid options in this context are: " : ", ";
    hint += option.name;
  }
  return ForeignError(validator == WrapperCode::kConnection ? "42601" : "HV00D")
      .Message("invalid option \"{}\"", name)
      .Hint("{}", hint.empty() ? "There are no valid options in this context." : hint);
}

template <typename Number>
bool ReadsAsNumber(std::string_view text, Number* number) {
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), *number);
  return error == std::errc() && end == text.data() + text.size();
}

Status CheckOptionValue(const KnownOption& option, std::string_view value) {
  int32_t count = 0;
  double cost = 0;
  switch (option.form) {
    case OptionForm::kText:
      break;
    case OptionForm::kBool:
      if (catalog::ReadFlag(value).has_value()) break;
      return Error(ErrorCode::kSyntaxError).Message("{} requires a Boolean value", option.name);
    case OptionForm::kCount:
      if (ReadsAsNumber(value, &count) && count > 0) break;
      return Error(ErrorCode::kInvalidParameterValue)
          .Message("\"{}\" must be an integer value greater than zero", option.name);
    case OptionForm::kCost:
      if (ReadsAsNumber(value, &cost) && std::isfinite(cost) && cost >= 0) break;
      return Error(ErrorCode::kInvalidParameterValue)
          .Message("\"{}\" must be a floating point value greater than or equal to zero",
                   option.name);
  }
  return Status::Ok();
}

Status CheckMappingOptions(SessionCatalog& catalog, const ForeignOptions& options) {
  if (catalog.state().IsSuperuser()) return Status::Ok();
  if (!catalog::IsOn(catalog::FindOption(options, "password_required"), true)) {
    return Error(ErrorCode::kInsufficientPrivilege)
        .Message("password_required=false is superuser-only")
        .Hint("Only a superuser may create or change a user mapping with this option.");
  }
  if (!catalog::FindOption(options, "sslcert") && !catalog::FindOption(options, "sslkey")) {
    return Status::Ok();
  }
  return Error(ErrorCode::kInsufficientPrivilege)
      .Message("sslcert and sslkey are superuser-only")
      .Hint("Only a superuser may create or change a user mapping with these options.");
}

Status CheckFileOptions(SessionCatalog& catalog, const ForeignOptions& options) {
  if (catalog::FindOption(options, "program")) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("the option \"program\" of file_fdw is not supported");
  }
  const bool has_file = catalog::FindOption(options, "filename").has_value();
  if (has_file && !HasPredefinedRole(*catalog.Current(), catalog.role(), kPgReadServerFiles)) {
    return Error(ErrorCode::kInsufficientPrivilege)
        .Message(
            "only superuser or a role with privileges of the pg_read_server_files role may specify "
            "the filename option of a file_fdw foreign table");
  }
  HELIOS_TRY(ReadFileOptions(options).status());
  if (has_file) return Status::Ok();
  return ForeignError("HV002").Message("filename is required for file_fdw foreign tables");
}

Status ApplyOptionChange(const sql::ast::Option& change, ForeignOptions* options) {
  using sql::ast::OptionAction;
  const auto found = std::ranges::find_if(*options, [&change](const std::string& option) {
    return catalog::SplitOption(option).first == change.name;
  });
  const bool adds = change.action != OptionAction::kSet && change.action != OptionAction::kDrop;
  if (adds && found != options->end()) {
    return Error(ErrorCode::kDuplicateObject)
        .Message("option \"{}\" provided more than once", change.name);
  }
  if (!adds && found == options->end()) {
    return Error(ErrorCode::kUndefinedObject).Message("option \"{}\" not found", change.name);
  }
  if (change.name.contains('=')) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("invalid option name: it must not contain \"=\"");
  }
  if (change.action == OptionAction::kDrop) {
    options->erase(found);
  } else {
    (adds ? options->emplace_back() : *found) = change.name + "=" + change.text;
  }
  return Status::Ok();
}

}  // namespace

Status ChangeForeignOptions(SessionCatalog& catalog, WrapperCode validator, OptionsOf place,
                            const std::vector<sql::ast::Option>& changes, ForeignOptions* options) {
  for (const sql::ast::Option& change : changes) HELIOS_TRY(ApplyOptionChange(change, options));
  if (validator == WrapperCode::kNone) return Status::Ok();
  const std::vector<KnownOption> known = OptionsAllowed(validator, place);
  for (const std::string& option : *options) {
    const auto [name, value] = catalog::SplitOption(option);
    const auto found = std::ranges::find(known, name, &KnownOption::name);
    if (found == known.end()) return UnknownOption(validator, name, known);
    HELIOS_TRY(CheckOptionValue(*found, value));
    if (found->is_hint && std::ranges::count(changes, name, &sql::ast::Option::name) > 0) {
      catalog.state().SendNotice(Notice::Severity::kWarning, "01000",
                                 fmt::format("option \"{}\" is kept, but has no effect", name));
    }
  }
  if (place == OptionsOf::kServer && validator == WrapperCode::kS3) {
    if (catalog.state().IsSuperuser()) return ReadStoreOptions(*options).status();
    return Error(ErrorCode::kInsufficientPrivilege)
        .Message("must be superuser to create or change a server of s3");
  }
  if (place == OptionsOf::kUserMapping) return CheckMappingOptions(catalog, *options);
  if (place == OptionsOf::kTable && validator == WrapperCode::kFile) {
    return CheckFileOptions(catalog, *options);
  }
  return Status::Ok();
}

Result<CopyOptions> ReadFileOptions(const ForeignOptions& options) {
  sql::ast::CopyStatement copy;
  copy.from = true;
  for (const std::string& option : options) {
    const auto [name, value] = catalog::SplitOption(option);
    if (name == "filename") continue;
    copy.options.push_back({.name = std::string(name),
                            .value_kind = sql::ast::OptionValueKind::kString,
                            .text = std::string(value)});
  }
  return ReadCopyOptions(copy);
}

bool IsConnectionOption(std::string_view name) {
  return std::ranges::count(ConnectionKeywords(), name, &pgclient::Keyword::name) > 0;
}

Error ForeignError(std::string_view sqlstate) {
  const Result<ErrorCode> code = ErrorCodeOf(sqlstate);
  return Error(code.ok() ? *code : code.status().code());
}

}  // namespace helios::compute

#include "query/ddl/replication/subscription_options.h"

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/ascii.h"
#include "common/types/io.h"
#include "common/types/lsn.h"

namespace helios::compute {
namespace {

using sql::ast::SubscriptionAction;

std::vector<std::string_view> SubscriptionParameters(SubscriptionAction action) {
  switch (action) {
    case SubscriptionAction::kCreate:
      return {"connect",     "enabled",   "create_slot", "slot_name",          "copy_data",
              "binary",      "streaming", "two_phase",   "synchronous_commit", "disable_on_error",
              "run_as_owner"};
    case SubscriptionAction::kSetOptions:
      return {"slot_name",        "binary",       "streaming", "synchronous_commit",
              "disable_on_error", "run_as_owner", "ddl_log"};
    case SubscriptionAction::kSetPublications:
    case SubscriptionAction::kAddPublications:
    case SubscriptionAction::kDropPublications:
      return {"refresh", "copy_data"};
    case SubscriptionAction::kRefresh:
      return {"copy_data"};
    case SubscriptionAction::kSetEnabled:
      return {"enabled"};
    case SubscriptionAction::kSkip:
      return {"lsn"};
    default:
      return {};
  }
}

Result<bool> ReadSubscriptionFlag(const sql::ast::Option& option) {
  if (option.value_kind == sql::ast::OptionValueKind::kNone) return true;
  const std::string word = AsciiLower(option.text);
  if (word == "true" || word == "on" || word == "1") return true;
  if (word == "false" || word == "off" || word == "0") return false;
  return Error(ErrorCode::kSyntaxError).Message("{} requires a Boolean value", option.name);
}

Status ReadSubscriptionText(const sql::ast::Option& option, SubscriptionOptions* options) {
  if (option.value_kind == sql::ast::OptionValueKind::kNone) {
    return Error(ErrorCode::kSyntaxError).Message("{} requires a parameter", option.name);
  }
  const bool is_none = option.text == "none";
  if (option.name == "slot_name") {
    options->slot_name = is_none ? "" : option.text;
    return is_none ? Status::Ok() : CheckRemoteSlotName(option.text);
  }
  if (option.name == "ddl_log") {
    HELIOS_TRY(options->ddl_log, ParseOid(is_none ? "0" : option.text));
    return Status::Ok();
  }
  if (option.name == "lsn") {
    HELIOS_TRY(options->lsn, ParseLsn(is_none ? "0/0" : option.text));
    if (is_none || *options->lsn != 0) return Status::Ok();
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("invalid WAL location (LSN): {}", option.text);
  }
  const std::string word = AsciiLower(option.text);
  if (word != "local" && word != "remote_write" && word != "remote_apply" &&
      !ParseBool(word).ok()) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("invalid value for parameter \"synchronous_commit\": \"{}\"", option.text)
        .Hint("Available values: local, remote_write, remote_apply, on, off.");
  }
  options->synchronous_commit = option.text;
  return Status::Ok();
}

Status ReadSubscriptionOption(const sql::ast::Option& option, SubscriptionOptions* options) {
  const std::pair<std::string_view, std::optional<bool>*> flags[] = {
      {"connect", &options->connect},
      {"enabled", &options->enabled},
      {"create_slot", &options->create_slot},
      {"copy_data", &options->copy_data},
      {"refresh", &options->refresh},
      {"binary", &options->binary},
      {"streaming", &options->streaming},
      {"two_phase", &options->two_phase},
      {"disable_on_error", &options->disable_on_error},
      {"run_as_owner", &options->run_as_owner}};
  for (const auto& [name, flag] : flags) {
    if (name != option.name) continue;
    HELIOS_TRY(*flag, ReadSubscriptionFlag(option));
    return Status::Ok();
  }
  return ReadSubscriptionText(option, options);
}

Status ExcludesOption(std::string_view one, std::string_view other) {
  return Error(ErrorCode::kSyntaxError)
      .Message("{} and {} = true are mutually exclusive options", one, other);
}

// Fills in what follows from `connect`, and refuses what cannot be.
Status CompleteCreateOptions(SubscriptionOptions* options) {
  const bool connects = options->connect.value_or(true);
  options->connect = connects;
  const std::pair<std::string_view, std::optional<bool>*> dependent[] = {
      {"enabled", &options->enabled},
      {"create_slot", &options->create_slot},
      {"copy_data", &options->copy_data}};
  for (const auto& [name, flag] : dependent) {
    if (!connects && flag->value_or(false)) return ExcludesOption("connect = false", name);
    if (options->slot_name == "" && name != "copy_data") {
      if (flag->value_or(false)) return ExcludesOption("slot_name = NONE", name);
      if (flag->value_or(connects)) {
        return Error(ErrorCode::kSyntaxError)
            .Message("subscription with slot_name = NONE must also set {} = false", name);
      }
    }
    *flag = flag->value_or(connects);
  }
  if (!options->two_phase.value_or(false)) return Status::Ok();
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("subscriptions with two_phase = true are not supported")
      .Hint("Without it, a prepared transaction is applied when it commits.");
}

}  // namespace

Status CheckRemoteSlotName(const std::string& name) {
  constexpr size_t kSlotNameBytesMax = 63;
  if (name.empty()) {
    return Error(ErrorCode::kInvalidName).Message("replication slot name \"\" is too short");
  }
  if (name.size() > kSlotNameBytesMax) {
    return Error(ErrorCode::kNameTooLong).Message("replication slot name \"{}\" is too long", name);
  }
  if (name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") == std::string::npos) {
    return Status::Ok();
  }
  return Error(ErrorCode::kInvalidName)
      .Message("replication slot name \"{}\" contains invalid character", name)
      .Hint("A slot's name has only lower case letters, digits and underscores.");
}

Result<SubscriptionOptions> ReadSubscriptionOptions(
    const sql::ast::SubscriptionStatement& statement) {
  const std::vector<std::string_view> known = SubscriptionParameters(statement.action);
  SubscriptionOptions options;
  std::set<std::string_view> seen;
  for (const sql::ast::Option& option : statement.options) {
    if (std::ranges::find(known, option.name) == known.end()) {
      return Error(ErrorCode::kSyntaxError)
          .Message("unrecognized subscription parameter: \"{}\"", option.name);
    }
    if (!seen.insert(option.name).second) {
      return Error(ErrorCode::kSyntaxError).Message("conflicting or redundant options");
    }
    HELIOS_TRY(ReadSubscriptionOption(option, &options));
  }
  if (statement.action == SubscriptionAction::kCreate) HELIOS_TRY(CompleteCreateOptions(&options));
  return options;
}

}  // namespace helios::compute

#include "cdc/publisher/command.h"

#include <algorithm>
#include <utility>

#include "common/base/ascii.h"
#include "common/types/lsn.h"
#include "common/types/text.h"

namespace helios::publisher {

namespace {

Status CommandSyntaxError() {
  return Error(ErrorCode::kSyntaxError).Message("syntax error in replication command");
}

Status NoPhysicalReplication() {
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("physical replication is not supported")
      .Hint("Use logical replication, a group of servers, or a backup.");
}

// Keywords count in capitals only, as in PostgreSQL: `logical` can name a slot.
class CommandScanner {
 public:
  explicit CommandScanner(std::string_view text) : rest_(text) {}

  bool Takes(std::string_view keyword) {
    if (PeekWord() != keyword) return false;
    rest_.remove_prefix(keyword.size());
    return true;
  }

  bool Takes(char sign) {
    if (!IsAt(sign)) return false;
    rest_.remove_prefix(1);
    return true;
  }

  Result<std::string> Name() {
    if (IsAt('"')) {
      HELIOS_TRY(const std::string name, Quoted('"'));
      return std::string(TruncateName(name));
    }
    const std::string_view word = PeekWord();
    if (word.empty()) return CommandSyntaxError();
    rest_.remove_prefix(word.size());
    return AsciiLower(TruncateName(word));
  }

  Result<uint64_t> Position() {
    const std::string_view word = PeekWord();
    rest_.remove_prefix(word.size());
    Result<uint64_t> position = ParseLsn(word);
    if (!position.ok()) return CommandSyntaxError();
    return position;
  }

  // (name [value], ...); none without the bracket.
  Result<std::vector<PluginOption>> Options() {
    std::vector<PluginOption> options;
    if (!Takes('(')) return options;
    do {
      PluginOption& option = options.emplace_back();
      HELIOS_TRY(option.name, Name());
      if (IsAt(',') || IsAt(')')) continue;
      HELIOS_TRY(option.value, IsAt('\'') ? Quoted('\'') : Name());
    } while (Takes(','));
    if (!Takes(')')) return CommandSyntaxError();
    return options;
  }

  Status End() {
    Takes(';');
    return TrimSpaces(rest_).empty() ? Status::Ok() : CommandSyntaxError();
  }

 private:
  void SkipSpaces() {
    while (!rest_.empty() && IsSpace(rest_.front())) rest_.remove_prefix(1);
  }

  bool IsAt(char sign) {
    SkipSpaces();
    return rest_.starts_with(sign);
  }

  std::string_view PeekWord() {
    SkipSpaces();
    return rest_.substr(0, rest_.find_first_of(" \t\n\v\f\r(),;'\""));
  }

  // Requires: the text goes on with the quote.
  Result<std::string> Quoted(char quote) {
    std::string text;
    while (true) {
      const size_t end = rest_.find(quote, 1);
      if (end == std::string_view::npos) {
        return Error(ErrorCode::kSyntaxError).Message("unterminated quoted string");
      }
      text += rest_.substr(1, end - 1);
      rest_.remove_prefix(end + 1);
      if (!rest_.starts_with(quote)) return text;
      text += quote;
    }
  }

  std::string_view rest_;
};

// Servers before PostgreSQL 15 had words for what are options now.
Result<std::vector<PluginOption>> ReadSlotOptions(CommandScanner& scanner) {
  HELIOS_TRY(std::vector<PluginOption> options, scanner.Options());
  if (!options.empty()) return options;
  while (true) {
    if (scanner.Takes("EXPORT_SNAPSHOT")) {
      options.push_back({"snapshot", "export"});
    } else if (scanner.Takes("NOEXPORT_SNAPSHOT")) {
      options.push_back({"snapshot", "nothing"});
    } else if (scanner.Takes("USE_SNAPSHOT")) {
      options.push_back({"snapshot", "use"});
    } else if (scanner.Takes("TWO_PHASE")) {
      options.push_back({"two_phase"});
    } else {
      return options;
    }
  }
}

Result<Command::Snapshot> ReadSnapshotAction(const std::string& word) {
  if (word == "export") return Command::Snapshot::kExport;
  if (word == "use") return Command::Snapshot::kUse;
  if (word == "nothing") return Command::Snapshot::kNothing;
  return Error(ErrorCode::kInvalidParameterValue)
      .Message("unrecognized value for CREATE_REPLICATION_SLOT option \"snapshot\": \"{}\"", word);
}

Status ReadCreateSlot(CommandScanner& scanner, Command* command) {
  command->kind = Command::Kind::kCreateSlot;
  HELIOS_TRY(command->slot, scanner.Name());
  command->is_temporary = scanner.Takes("TEMPORARY");
  if (scanner.Takes("PHYSICAL")) return NoPhysicalReplication();
  if (!scanner.Takes("LOGICAL")) return CommandSyntaxError();
  HELIOS_TRY(command->plugin, scanner.Name());
  HELIOS_TRY(const std::vector<PluginOption> options, ReadSlotOptions(scanner));
  for (const PluginOption& option : options) {
    if (std::ranges::count(options, option.name, &PluginOption::name) > 1) {
      return Error(ErrorCode::kSyntaxError).Message("conflicting or redundant options");
    }
    if (option.name == "snapshot") {
      HELIOS_TRY(command->snapshot, ReadSnapshotAction(option.value.value_or("")));
    } else {
      HELIOS_TRY(option.name == "two_phase" ? option.RequireOff() : option.Unknown());
    }
  }
  return Status::Ok();
}

Status ReadStartReplication(CommandScanner& scanner, Command* command) {
  command->kind = Command::Kind::kStartReplication;
  if (!scanner.Takes("SLOT")) return NoPhysicalReplication();
  HELIOS_TRY(command->slot, scanner.Name());
  if (!scanner.Takes("LOGICAL")) return NoPhysicalReplication();
  HELIOS_TRY(command->start, scanner.Position());
  HELIOS_TRY(command->options, scanner.Options());
  return Status::Ok();
}

}  // namespace

Result<std::optional<Command>> ParseCommand(std::string_view text) {
  CommandScanner scanner(text);
  Command command;
  if (scanner.Takes("CREATE_REPLICATION_SLOT")) {
    HELIOS_TRY(ReadCreateSlot(scanner, &command));
  } else if (scanner.Takes("DROP_REPLICATION_SLOT")) {
    command.kind = Command::Kind::kDropSlot;
    HELIOS_TRY(command.slot, scanner.Name());
    command.waits = scanner.Takes("WAIT");
  } else if (scanner.Takes("START_REPLICATION")) {
    HELIOS_TRY(ReadStartReplication(scanner, &command));
  } else if (scanner.Takes("BASE_BACKUP") || scanner.Takes("TIMELINE_HISTORY") ||
             scanner.Takes("READ_REPLICATION_SLOT")) {
    return NoPhysicalReplication();
  } else if (!scanner.Takes("IDENTIFY_SYSTEM")) {
    return std::optional<Command>();
  }
  HELIOS_TRY(scanner.End());
  return std::optional<Command>(std::move(command));
}

}  // namespace helios::publisher

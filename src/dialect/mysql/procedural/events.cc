#include "dialect/mysql/procedural/events.h"

#include <map>

#include "common/base/ascii.h"
#include "dialect/common/parser/statement_nodes.h"
#include "dialect/mysql/errors/errors.h"
#include "dialect/mysql/procedural/program.h"
#include "dialect/mysql/system_views/shown_expression.h"
#include "query/sql/ast/util.h"
#include "query/sql/derivation.h"

namespace helios::sql::mysql {

namespace {

constexpr char kEventSetting[] = "mysql.event_";
using EventSettings = std::map<std::string, std::string>;

Result<std::string> EvaluateEventPart(DerivationHost& host, const ast::Expr& value) {
  HELIOS_TRY(std::optional<std::string> text, host.Evaluate(value));
  if (!text.has_value())
    return Signaled("HY000", 1525, "Incorrect value in the schedule of the event");
  return std::move(*text);
}

Result<EventSettings> EvaluateSchedule(DerivationHost& host, const EventChange& change) {
  const auto time = [&host](ast::ExprPtr value) {
    return EvaluateEventPart(host,
                             *dialect::MakeCall({kSchema, "_as_datetime"}, -1, std::move(value),
                                                dialect::MakeInteger(0, -1)));
  };
  EventSettings settings = {{"zone", host.Setting("TimeZone")},
                            {"ends", ""},
                            {"every", ""},
                            {"amount", ""},
                            {"unit", change.unit}};
  HELIOS_TRY(settings["starts"],
             time(change.starts == nullptr ? MakeNow(0, -1) : ast::Clone(*change.starts)));
  if (change.ends != nullptr) {
    HELIOS_TRY(settings["ends"], time(ast::Clone(*change.ends)));
    if (settings["ends"] < settings["starts"])
      return Signaled("HY000", 1543, "ENDS is either invalid or before STARTS");
  }
  if (change.amount == nullptr) return settings;
  HELIOS_TRY(settings["amount"], EvaluateEventPart(host, *change.amount));
  const ast::ExprPtr every = dialect::MakeCall(
      {"pg_catalog", "concat"}, -1,
      dialect::MakeCall({kSchema, "make_interval"}, -1, dialect::MakeText(settings["amount"], -1),
                        dialect::MakeText(change.unit, -1)));
  HELIOS_TRY(settings["every"], EvaluateEventPart(host, *every));
  if (settings["every"].contains('-') ||
      settings["every"].find_first_of("123456789") == std::string::npos)
    return Signaled("HY000", 1542, "INTERVAL is either not positive or too big");
  return settings;
}

Status ChangeEvent(DerivationHost& host, const ast::NameList& routine, const EventChange& change) {
  EventSettings settings;
  if (change.has_schedule) {
    HELIOS_TRY(settings, EvaluateSchedule(host, change));
  }
  if (change.enabled.has_value()) settings["enabled"] = *change.enabled ? "on" : "";
  if (change.preserved.has_value()) settings["preserved"] = *change.preserved ? "on" : "";
  auto alter = Make<ast::AlterFunctionStatement>(-1);
  alter->object_type = ast::ObjectType::kProcedure;
  alter->function = dialect::ObjectNamed(routine);
  for (const auto& [name, value] : settings) {
    ast::Option& option =
        alter->options.emplace_back(dialect::MakeOption("set", kEventSetting + name));
    option.list = {value};
    if (value.empty()) option.action = ast::OptionAction::kDrop;
  }
  return host.Run(std::move(alter));
}

}  // namespace

EventState EventState::Of(const catalog::Routine& routine) {
  const auto get = [&routine](const std::string& name) {
    const auto found = routine.settings.find(kEventSetting + name);
    return found == routine.settings.end() ? std::string() : found->second;
  };
  std::string unit = AsciiUpper(get("unit"));
  std::erase_if(unit,
                [](char c) { return (c < 'A' || c > 'Z') && c != '_'; });  // It goes into dumps.
  return {get("starts"),
          get("ends"),
          get("every"),
          get("amount"),
          unit,
          get("zone"),
          !get("enabled").empty() && !get("starts").empty(),
          !get("preserved").empty()};
}

std::string EventState::Show() const {
  return fmt::format(
      "ON SCHEDULE {} {}{} ON COMPLETION {}PRESERVE {}",
      every.empty() ? "AT" : fmt::format("EVERY {} {} STARTS", ShowText(amount), unit),
      ShowText(starts), ends.empty() ? "" : " ENDS " + ShowText(ends), preserved ? "" : "NOT ",
      enabled ? "ENABLE" : "DISABLE");
}

EventChange ReadEventChange(Parser& parser) {
  EventChange change;
  change.has_schedule = parser.Take(Word::kOn, Word::kSchedule);
  if (change.has_schedule && parser.Take(Word::kAt)) {
    change.starts = dialect::ReadExpr(parser);
  } else if (change.has_schedule) {
    parser.Expect("every");
    change.amount = dialect::ReadExpr(parser);
    change.unit = ReadUnit(parser).name;
    if (parser.Take("starts")) change.starts = dialect::ReadExpr(parser);
    if (parser.Take(Word::kEnds)) change.ends = dialect::ReadExpr(parser);
  }
  if (parser.Take(Word::kOn)) {
    parser.Expect("completion");
    change.preserved = !parser.Take(Word::kNot);
    parser.Expect("preserve");
  }
  if (parser.Take(Word::kEnable)) {
    change.enabled = true;
  } else if (parser.Take(Word::kDisable)) {
    change.enabled = false;
    if (parser.Take(Word::kOn) && !parser.Take(Word::kSlave)) parser.Expect(Word::kReplica);
  }
  return change;
}

ast::StatementPtr MakeChangeEvent(const ast::NameList& routine, EventChange change) {
  return MakeDerived("ALTER PROCEDURE",
                     [routine, change = std::move(change)](DerivationHost& host) {
                       return ChangeEvent(host, routine, change);
                     });
}

ast::StatementPtr ReadAlterEvent(Parser& parser) {
  ast::NameList name = parser.ReadNames();
  name.back() += kEventSuffix;
  ast::StatementPtr change = MakeChangeEvent(name, ReadEventChange(parser));
  if (parser.Is(Word::kRename) || parser.Is(Word::kComment) || parser.Is(Word::kDo))
    parser.Refuse("a new name, comment or body of an event");
  return change;
}

}  // namespace helios::sql::mysql

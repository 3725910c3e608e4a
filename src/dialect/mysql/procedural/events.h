// The schedules of MySQL's events (docs/adr/0105-mysql-partitions-and-events.md).
#pragma once

#include <optional>
#include <string>

#include "common/catalog/routine.h"
#include "dialect/mysql/parser/readers.h"

namespace helios::sql::mysql {

// What the settings of an event's routine say, each under "mysql.event_" and its name here. Times
// are those of `zone`.
struct EventState {
  static EventState Of(const catalog::Routine& routine);
  // From ON SCHEDULE up to the status.
  std::string Show() const;

  std::string starts;  // Empty: an earlier release has stored the event, which does not run.
  std::string ends;
  std::string every;  // An interval. Empty: it runs once.
  std::string amount;
  std::string unit;
  std::string zone;
  bool enabled = false;
  bool preserved = false;
};

// What CREATE EVENT or ALTER EVENT say of that.
struct EventChange {
  bool has_schedule = false;
  ast::ExprPtr starts, ends, amount;
  std::string unit;
  std::optional<bool> enabled, preserved;
};
EventChange ReadEventChange(Parser& parser);
// `routine`: with kEventSuffix.
ast::StatementPtr MakeChangeEvent(const ast::NameList& routine, EventChange change);
// Behind ALTER EVENT.
ast::StatementPtr ReadAlterEvent(Parser& parser);

}  // namespace helios::sql::mysql

#include "dialect/mysql/system_views/catalog_facts.h"

#include <fmt/ranges.h>

#include <algorithm>

#include "common/catalog/object_kinds.h"
#include "common/catalog/routine.h"
#include "common/types/integer_range.h"
#include "common/types/sized_types.h"
#include "dialect/mysql/modes.h"
#include "dialect/mysql/parser/partitioning.h"
#include "dialect/mysql/procedural/events.h"
#include "dialect/mysql/procedural/program.h"
#include "dialect/mysql/system_views/shown_expression.h"
#include "dialect/mysql/system_views/shown_table.h"
#include "query/engine/session_impl.h"
#include "query/session/access/account_hosts.h"
#include "query/session/access/predefined_roles.h"
#include "query/session/access/privileges.h"
#include "query/sql/planner.h"

namespace helios::compute {

namespace mysql = sql::mysql;

namespace {

Fact Unless(bool is_null, std::string text) {
  return is_null ? std::nullopt : Fact(std::move(text));
}

bool HasAnyRight(SessionImpl& session, const catalog::Object& object) {
  using enum catalog::Privilege;
  const catalog::Snapshot& snapshot = session.catalog().Lookup().snapshot();
  return std::ranges::any_of(
      std::array{kSelect, kInsert, kUpdate, kDelete, kReferences, kTrigger, kExecute},
      [&](catalog::Privilege right) {
        return HasPrivilege(snapshot, session.state().role(), object, catalog::MaskOf(right));
      });
}

// 0: the table counts nothing, or the session's role may not know.
Result<int64_t> NextNumberOf(SessionImpl& session, const catalog::Table& table) {
  const catalog::Snapshot& snapshot = session.catalog().Lookup().snapshot();
  for (const catalog::Column& column : table.columns) {
    const catalog::Sequence* const sequence = snapshot.FindSequence(column.sequence);
    if (column.dropped || sequence == nullptr) continue;
    if (!HasPrivilege(snapshot, session.state().role(), table,
                      catalog::MaskOf(catalog::Privilege::kSelect)))
      break;
    hidb::SequenceOptions options;
    options.start = sequence->start;
    HELIOS_TRY(const hidb::SequenceState state,
               session.state().storage().ReadSequence(sequence->storage_id, options));
    return state.is_called && state.last_value < INT64_MAX ? state.last_value + 1
                                                           : state.last_value;
  }
  return int64_t{0};
}

// Of "decimal(10,2) unsigned": its name, and what stands in the parentheses.
Fact TypeFact(SqlType type, const std::string& shown, std::string_view name) {
  const size_t end = std::min(shown.find_first_of("( "), shown.size());
  const std::string base = shown.substr(0, end);
  if (name == "type") return shown;
  if (name == "base type") return base;
  const int64_t length = end < shown.size() ? std::atoll(shown.c_str() + end + 1) : 0;
  if (name == "letters" || name == "bytes") {
    if (base.ends_with("char")) return std::to_string(name == "bytes" ? 4 * length : length);
    const std::optional<ByteBound> bound = ByteBoundOf(type);
    if (bound.has_value()) return std::to_string(bound->bytes_max);
    return Unless(!base.starts_with("long"), std::to_string(UINT32_MAX));
  }
  if (name == "second digits")
    return Unless(base.find("time") == base.npos, std::to_string(length));
  if (name == "scale") {
    if (base == "decimal" || FloatDigitsOf(type))
      return std::to_string(std::atoll(shown.c_str() + shown.find(',') + 1));
    return Unless(!base.ends_with("int") || base.ends_with("point"), "0");
  }
  if (name != "digits") return std::nullopt;
  if (base == "decimal" || base == "bit" || FloatDigitsOf(type)) return std::to_string(length);
  if (shown == "bigint unsigned") return "20";
  constexpr std::pair<std::string_view, const char*> kDigits[] = {
      {"tinyint", "3"}, {"smallint", "5"}, {"mediumint", "7"}, {"int", "10"},
      {"bigint", "19"}, {"float", "12"},   {"double", "22"}};
  for (const auto& [kind, digits] : kDigits) {
    if (kind == base) return digits;
  }
  return std::nullopt;
}

Fact EventFact(const mysql::EventState& event, std::string_view name) {
  if (name == "status") return event.enabled ? "ENABLED" : "DISABLED";
  if (name == "completion") return event.preserved ? "PRESERVE" : "NOT PRESERVE";
  if (name == "at") return Unless(event.starts.empty() || !event.every.empty(), event.starts);
  if (name == "zone") {
    if (event.zone.empty() || event.zone == "UTC") return "+00:00";
    if (!event.zone.starts_with('<')) return event.zone;
    const std::string offset = event.zone.substr(1, event.zone.find('>') - 1);  // <+02>-02
    return offset.contains(':') ? offset : offset + ":00";
  }
  if (event.every.empty()) return std::nullopt;
  if (name == "starts") return event.starts;
  if (name == "amount") return event.amount;
  if (name == "unit") return event.unit;
  return Unless(name != "ends" || event.ends.empty(), event.ends);
}

// `SHOW CREATE` of a trigger needs its table too, and puts this together by itself.
std::string CreateRoutine(const catalog::Routine& routine, const mysql::Program& program,
                          const catalog::Snapshot& snapshot) {
  const mysql::ProgramKind kind = mysql::KindOf(routine);
  const bool is_event = kind == mysql::ProgramKind::kEvent;
  const std::string_view name(routine.name.data(),
                              routine.name.size() - (is_event ? mysql::kEventSuffix.size() : 0));
  if (const auto event = mysql::EventState::Of(routine); is_event && !event.starts.empty()) {
    return fmt::format(
        "CREATE {} EVENT {} {}{} DO {}", mysql::ShowDefiner(routine, snapshot),
        mysql::ShowName(name), event.Show(),
        program.comment.empty() ? "" : " COMMENT " + mysql::ShowText(program.comment),
        program.body_text);
  }
  return fmt::format("CREATE {} {} {}{}{}", mysql::ShowDefiner(routine, snapshot),
                     is_event                 ? "EVENT"
                     : routine.is_procedure() ? "PROCEDURE"
                                              : "FUNCTION",
                     mysql::ShowName(name), is_event ? " " : "",
                     mysql::WrittenProgram(routine.body));
}

}  // namespace

Result<Fact> TableFact(SessionImpl& session, Oid oid, int32_t, std::string_view name) {
  const catalog::CatalogTypeLookup& lookup = session.catalog().Lookup();
  const catalog::Table* const table = lookup.snapshot().FindTable(oid);
  if (table == nullptr) return Fact();
  const mysql::ShownTable shown(*table, lookup);
  if (name == "name") return Fact(table->name);
  if (name == "collation") return Fact(shown.Collation());
  if (name == "query") return Fact(shown.ViewQuery());
  if (name == "columns") {
    std::vector<int16_t> numbers;
    for (const catalog::Column* const column : shown.Columns()) numbers.push_back(column->number);
    return Fact(fmt::format("{{{}}}", fmt::join(numbers, ",")));
  }
  if (name == "key parts") {
    size_t count = 0;
    for (const mysql::ShownKey& key : shown.Keys()) count += key.parts.size();
    return Fact(std::to_string(count));
  }
  HELIOS_TRY(const int64_t next, NextNumberOf(session, *table));
  if (name == "next number") return Unless(next == 0, std::to_string(next));
  if (name != "create") return Fact();
  if (!HasAnyRight(session, *table)) return PermissionDenied(*table);
  return Fact(table->table_kind == catalog::TableKind::kView ? shown.CreateView()
                                                             : shown.CreateTable(next));
}

Result<Fact> ColumnFact(SessionImpl& session, Oid oid, int32_t number, std::string_view name) {
  const catalog::CatalogTypeLookup& lookup = session.catalog().Lookup();
  const catalog::Table* const table = lookup.snapshot().FindTable(oid);
  const catalog::Column* const column =
      table == nullptr ? nullptr : table->FindColumn(static_cast<int16_t>(number));
  if (column == nullptr) return Fact();
  if (name == "name") return Fact(column->name);
  if (name == "nullable") return Fact(column->not_null ? "NO" : "YES");
  if (name == "key") return Fact(mysql::ShownTable(*table, lookup).KeyOf(*column));
  if (Fact fact = TypeFact(column->type, mysql::ShowType(*column, lookup), name)) return fact;
  const mysql::ShownColumn shown = mysql::ShownTable(*table, lookup).Column(*column);
  if (name == "collation") return shown.collation;
  if (name == "character set")
    return Unless(!shown.collation.has_value(), mysql::CharsetOf(shown.collation.value_or("")));
  if (name == "default") return shown.default_value;
  if (name == "extra") return Fact(shown.extra);
  if (name == "generated") return Fact(shown.generated);
  return Unless(name != "comment", shown.comment);
}

Result<Fact> KeyFact(SessionImpl& session, Oid oid, int32_t place, std::string_view name) {
  const catalog::CatalogTypeLookup& lookup = session.catalog().Lookup();
  const catalog::Table* const table = lookup.snapshot().FindTable(oid);
  if (table == nullptr || place < 1) return Fact();
  for (const mysql::ShownKey& key : mysql::ShownTable(*table, lookup).Keys()) {
    if (place > std::ssize(key.parts)) {
      place -= static_cast<int32_t>(key.parts.size());
      continue;
    }
    const mysql::ShownKey::Part& part = key.parts[place - 1];
    if (name == "name") return Fact(key.name);
    if (name == "kind") return Fact(key.kind);
    if (name == "repeats") return Fact(key.is_unique ? "0" : "1");
    if (name == "place") return Fact(std::to_string(place));
    if (name == "column") return Unless(part.column.empty(), part.column);
    if (name == "expression") return Unless(!part.column.empty(), part.expression);
    if (name == "length") return Unless(part.length == 0, std::to_string(part.length));
    if (name == "order") return Unless(key.kind != "BTREE", part.is_descending ? "D" : "A");
    return Unless(name != "nullable", part.is_nullable ? "YES" : "");
  }
  return Fact();
}

Result<Fact> RoutineFact(SessionImpl& session, Oid oid, int32_t place, std::string_view name) {
  const catalog::CatalogTypeLookup& lookup = session.catalog().Lookup();
  const catalog::Routine* const routine = lookup.snapshot().FindRoutine(oid);
  if (routine == nullptr || place < 0 || place > std::ssize(routine->arguments)) return Fact();
  mysql::Program program;
  if (routine->language == mysql::kProgramLanguage) {
    HELIOS_TRY(program, mysql::ReadProgram(routine->body, mysql::KindOf(*routine)));
  } else {
    program.body_text = routine->body;
  }
  if (name == "body") return Fact(program.body_text);
  if (name == "comment") return Fact(program.comment);
  if (name == "data access") return Fact(program.data_access);
  if (name == "deterministic") return Fact(program.is_deterministic ? "YES" : "NO");
  if (name == "modes") return Fact(mysql::NamesOf(program.modes));
  if (Fact fact = EventFact(mysql::EventState::Of(*routine), name)) return fact;
  if (name == "definer") return Fact(mysql::ShowDefiner(*routine, lookup.snapshot()));
  if (name == "create") {
    // As in MySQL, whoever may read all may dump routines.
    if (!HasAnyRight(session, *routine) &&
        !HasPredefinedRole(lookup.snapshot(), session.state().role(), kPgReadAllData) &&
        !IsOwner(lookup.snapshot(), session.state().role(),
                 *lookup.snapshot().Find(routine->schema))) {
      return PermissionDenied(*routine);
    }
    return Unless(routine->language != mysql::kProgramLanguage,
                  CreateRoutine(*routine, program, lookup.snapshot()));
  }
  if (place == 0 && routine->is_procedure()) return Fact();
  const catalog::RoutineArgument* const argument =
      place == 0 ? nullptr : &routine->arguments[place - 1];
  const mysql::ProgramVariable& written = place == 0 || place > std::ssize(program.variables)
                                              ? program.result
                                              : program.variables[place - 1];
  if (name == "name") return Unless(place == 0, written.written_name);
  if (name == "mode" && argument != nullptr) {
    return Fact(!argument->is_output() ? "IN" : argument->is_input() ? "INOUT" : "OUT");
  }
  SqlType type = argument == nullptr ? routine->result : argument->type;
  if (!written.type.names.empty()) {
    // The catalog keeps no modifiers for routines.
    HELIOS_TRY(type, sql::ResolveTypeName(written.type, session.catalog().MakePlannerContext()));
  }
  return TypeFact(type, mysql::ShowType(type, lookup), name);
}

Result<Fact> SchemaFact(SessionImpl& session, Oid oid, int32_t, std::string_view name) {
  const catalog::Schema* const schema = session.catalog().Glance().FindSchema(oid);
  if (schema == nullptr || name != "collation") return Fact();
  return Fact(mysql::ShowCollation(schema->default_collation));
}

Result<Fact> RoleFact(SessionImpl& session, Oid oid, int32_t /*place*/, std::string_view name) {
  const catalog::Role* const role = session.catalog().Glance().FindRole(oid);
  return role == nullptr || name != "host" ? Fact() : Fact(HostOfAccount(*role));
}

Result<Fact> PartitionFact(SessionImpl& session, Oid oid, int32_t place, std::string_view name) {
  const catalog::Table* const table = session.catalog().Lookup().snapshot().FindTable(oid);
  if (table == nullptr) return Fact();
  const Result<mysql::Partitioning> whole = mysql::PartitioningOf(*table);
  if (!whole.ok() || place < 1 || place > std::ssize(whole->partitions)) return Fact();
  const mysql::Partition& partition = whole->partitions[place - 1];
  if (name == "count") return Fact(std::to_string(whole->partitions.size()));
  if (name == "method") return Fact(whole->written_method);
  if (name == "key") return Fact(whole->written_key);
  return name == "name" ? Fact(partition.name)
                        : Unless(partition.written.empty(), partition.written);
}

}  // namespace helios::compute

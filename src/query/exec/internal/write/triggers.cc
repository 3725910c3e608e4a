#include "query/exec/internal/write/triggers.h"

#include <algorithm>
#include <utility>

#include "common/catalog/snapshot.h"
#include "common/types/record.h"
#include "query/exec/internal/write/deferred_triggers.h"
#include "query/sql/plan/partition_targets.h"

namespace helios::exec {
namespace {

using catalog::Trigger;

// The bits of a trigger's type that say when it comes; none: after the event.
constexpr uint8_t kTiming = Trigger::kBefore | catalog::kInsteadOf;
uint8_t EventOf(uint8_t bits) { return static_cast<uint8_t>(bits & ~kTiming); }

// Positions of triggers as Add takes them.
void AppendPlace(size_t place, std::string* places) {
  places->push_back(static_cast<char>(place & 0xff));
  places->push_back(static_cast<char>(place >> 8));
}

// UPDATE OF names columns; other events have none.
bool SetsSome(const plan::TriggerTarget& target, uint8_t event, const SetColumns& set) {
  if (target.columns.empty() || event != Trigger::kUpdate) return true;
  return std::ranges::any_of(target.columns, [&set](uint32_t column) {
    return std::ranges::find(set, column) != set.end();
  });
}

Result<Value> Fire(QueryState& query, const TriggerCall& call) {
  if (query.context.triggers == nullptr) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("triggers of table \"{}\" cannot run here", call.table.table_name);
  }
  HELIOS_TRY(query.CheckCanceled());
  return query.context.triggers->Fire(call);
}

bool HasOfStatement(const plan::WriteTarget& target) {
  return std::ranges::any_of(target.triggers, [](const plan::TriggerTarget& trigger) {
    return !trigger.trigger.Is(Trigger::kEachRow);
  });
}

Status OtherStructure() {
  return Error(ErrorCode::kDatatypeMismatch)
      .Message("returned row structure does not match the structure of the triggering table");
}

// Puts those fields of the record `now` into the row that it does not have in common with `was`.
Status LoadChanged(const plan::WriteTarget& target, std::string_view was, std::string_view now,
                   Chunk* row) {
  if (was == now) return Status::Ok();
  const std::vector<hidb::ColumnLayout>& columns = target.layout->columns;
  const RecordReader before(was), after(now);
  if (after.field_count() != columns.size()) return OtherStructure();
  for (size_t i = 0; i < columns.size(); ++i) {
    const RecordReader::Field &a = before.field(i), &b = after.field(i);
    if (a.is_null == b.is_null && a.bytes == b.bytes && a.physical == b.physical) continue;
    Vector value(columns[i].type, columns[i].physical, 1);
    HELIOS_TRY(after.Load(i, &value, 0));
    row->column(i) = std::move(value);
  }
  return Status::Ok();
}

}  // namespace

// --- rows

RowTriggers::RowTriggers(QueryState& query, const plan::WriteTarget& target)
    : query_(query),
      target_(target),
      row_type_{catalog::RowTypeOf(target.table), -1},
      captured_events_(CapturedEvents(query, target)) {
  const TriggerRunner* runner = query.context.triggers;
  for (const plan::TriggerTarget& trigger : target.triggers) {
    if (!trigger.trigger.Is(Trigger::kEachRow)) continue;
    if (runner != nullptr && !runner->Fires(trigger.trigger)) continue;
    Known& known = triggers_.emplace_back(Known{&trigger, std::nullopt});
    if (trigger.when != nullptr) known.when.emplace(*trigger.when, query.eval);
    has_before_ |= trigger.trigger.Is(Trigger::kBefore);
  }
}

bool RowTriggers::Meets(const Known& known, uint8_t bits) const {
  const Trigger& trigger = known.target->trigger;
  return trigger.Is(bits) && (trigger.type & kTiming) == (bits & kTiming) &&
         SetsSome(*known.target, EventOf(bits), set_);
}

Value RowTriggers::RecordOf(const Chunk* rows, size_t row) const {
  if (rows == nullptr) {
    Value none = Value::Null(row_type_);
    none.SetPhysical(PhysicalType::kVarlen);
    return none;
  }
  const size_t width = target_.layout->columns.size();
  RecordBuilder record(static_cast<uint16_t>(width));
  for (size_t i = 0; i < width; ++i) record.AddFrom(rows->column(i), row);
  return Value::Bytes(row_type_, std::move(record).Finish());
}

Chunk RowTriggers::BothRows(const Chunk* old_rows, const Chunk* new_rows) const {
  Chunk both;
  for (const Chunk* rows : {old_rows, new_rows}) {
    for (size_t i = 0; i < target_.layout->columns.size(); ++i) {
      const hidb::ColumnLayout& column = target_.layout->columns[i];
      both.AddColumn(rows == nullptr ? Vector::ConstantNull(column.type, column.physical)
                                     : rows->column(i));
    }
  }
  both.SetRowCount((old_rows == nullptr ? new_rows : old_rows)->row_count());
  return both;
}

Result<Value> RowTriggers::AskOfRow(uint8_t bits, Value old_row, Value new_row) {
  const uint8_t event = EventOf(bits);
  const bool deletes = event == Trigger::kDelete;
  for (Known& known : triggers_) {
    if (!Meets(known, bits)) continue;
    if (known.when.has_value()) {
      // Over the row as the triggers before this one left it.
      Chunk old_columns, new_columns;
      if (!old_row.is_null()) HELIOS_TRY(Load({old_row}, &old_columns));
      if (!new_row.is_null()) HELIOS_TRY(Load({new_row}, &new_columns));
      Selection passed;
      HELIOS_TRY(known.when->Select(BothRows(old_row.is_null() ? nullptr : &old_columns,
                                             new_row.is_null() ? nullptr : &new_columns),
                                    &passed));
      if (passed.empty()) continue;
    }
    TriggerCall call{target_, known.target->trigger, event, std::move(old_row), std::move(new_row)};
    if (event == Trigger::kUpdate) call.set = &set_;
    HELIOS_TRY(Value answer, Fire(query_, call));
    if (answer.is_null()) return answer;
    old_row = std::move(call.old_row);
    new_row = deletes ? std::move(call.new_row) : std::move(answer);
  }
  if (deletes) return old_row;
  return new_row;
}

Status RowTriggers::Load(const std::vector<Value>& records, Chunk* rows) const {
  const std::vector<hidb::ColumnLayout>& columns = target_.layout->columns;
  *rows = Chunk();
  for (const hidb::ColumnLayout& column : columns) {
    rows->AddColumn(Vector(column.type, column.physical, records.size()));
  }
  for (size_t row = 0; row < records.size(); ++row) {
    const RecordReader record(records[row].bytes());
    if (record.field_count() != columns.size()) return OtherStructure();
    for (size_t i = 0; i < columns.size(); ++i) {
      HELIOS_TRY(record.Load(i, &rows->column(i), row));
    }
  }
  rows->SetRowCount(records.size());
  return Status::Ok();
}

Status RowTriggers::Ask(uint8_t bits, SetColumns set, Chunk* old_rows,
                        std::vector<std::string>* keys, Chunk* new_rows) {
  if (EventOf(bits) == Trigger::kUpdate) set_ = std::move(set);
  if (HasOfStatement(target_)) {
    HELIOS_TRY(EventsOf(query_).Begin(target_, EventOf(bits), set_));
  }
  const auto meets = [&](const Known& known) { return Meets(known, bits); };
  if (std::ranges::none_of(triggers_, meets)) return Status::Ok();
  auto kept = std::make_shared<Selection>();
  std::vector<Value> records;
  bool has_changed = false;
  const size_t count = (old_rows == nullptr ? new_rows : old_rows)->row_count();
  for (size_t row = 0; row < count; ++row) {
    const Value given = RecordOf(new_rows, row);
    HELIOS_TRY(Value answer, AskOfRow(bits, RecordOf(old_rows, row), given));
    if (answer.is_null()) continue;
    kept->push_back(static_cast<SelectionIndex>(row));
    if (new_rows == nullptr) continue;
    // Before its event, a trigger gets one row at a time.
    if (count == 1) return LoadChanged(target_, given.bytes(), answer.bytes(), new_rows);
    has_changed |= answer.bytes() != given.bytes();
    records.push_back(std::move(answer));
  }
  if (kept->size() < count) {
    if (keys != nullptr) {
      std::vector<std::string> left;
      for (const SelectionIndex row : *kept) left.push_back(std::move((*keys)[row]));
      *keys = std::move(left);
    }
    if (old_rows != nullptr) old_rows->Slice(kept);
    if (new_rows != nullptr) new_rows->Slice(kept);
  }
  return has_changed ? Load(records, new_rows) : Status::Ok();
}

Status RowTriggers::After(uint8_t event, const Chunk* old_rows, const Chunk* new_rows) {
  if ((captured_events_ & event) != 0) {
    HELIOS_TRY(EventsOf(query_).Capture(target_, event, old_rows, new_rows));
  }
  const auto meets = [&](const Known& known) { return Meets(known, event); };
  if (std::ranges::none_of(triggers_, meets)) return Status::Ok();
  Chunk both = BothRows(old_rows, new_rows);
  std::vector<std::string> places(both.row_count());
  for (size_t i = 0; i < triggers_.size(); ++i) {
    if (!meets(triggers_[i])) continue;
    const size_t place = static_cast<size_t>(triggers_[i].target - target_.triggers.data());
    if (!triggers_[i].when.has_value()) {
      for (std::string& row : places) AppendPlace(place, &row);
      continue;
    }
    Selection passed;
    HELIOS_TRY(triggers_[i].when->Select(both, &passed));
    for (const SelectionIndex row : passed) AppendPlace(place, &places[row]);
  }
  Vector triggers(SqlType{type_oid::kBytea});
  auto kept = std::make_shared<Selection>();
  for (size_t row = 0; row < places.size(); ++row) {
    if (places[row].empty()) continue;
    triggers.SetString(kept->size(), places[row]);
    kept->push_back(static_cast<SelectionIndex>(row));
  }
  if (kept->empty()) return Status::Ok();
  if (kept->size() < places.size()) both.Slice(std::move(kept));
  return EventsOf(query_).Add(target_, event, triggers, both);
}

// --- statements

bool HasAfterRowTriggers(const plan::WriteTarget& target) {
  const auto comes_after = [](const plan::TriggerTarget& trigger) {
    return trigger.trigger.Is(Trigger::kEachRow) && (trigger.trigger.type & kTiming) == 0;
  };
  return std::ranges::any_of(target.triggers, comes_after) ||
         (target.partitions != nullptr &&
          std::ranges::any_of(target.partitions->leaves,
                              [](const auto& leaf) { return HasAfterRowTriggers(*leaf.target); }));
}

uint8_t CapturedEvents(const QueryState& query, const plan::WriteTarget& target) {
  const TriggerRunner* const runner = query.context.triggers;
  uint8_t events = 0;
  for (const plan::TriggerTarget& trigger : target.triggers) {
    const bool reads = HasTransitionTables(trigger.trigger) &&
                       (runner == nullptr || runner->Fires(trigger.trigger));
    if (reads) events |= trigger.trigger.type;
  }
  return events & (Trigger::kInsert | Trigger::kDelete | Trigger::kUpdate);
}

TriggerEvents& EventsOf(QueryState& query) {
  if (query.trigger_events == nullptr) {
    query.trigger_events = std::make_unique<TriggerEvents>(query);
  }
  return *query.trigger_events;
}

TriggerEvents::Table& TriggerEvents::TableOf(const plan::WriteTarget& target) {
  const auto found = std::ranges::find(tables_, &target, &Table::target);
  if (found != tables_.end()) return *found;
  Table& table = tables_.emplace_back();
  table.target = &target;
  return table;
}

Status TriggerEvents::Begin(const plan::WriteTarget& target, uint8_t event, const SetColumns& set) {
  Table& table = TableOf(target);
  if ((table.begun & event) != 0) return Status::Ok();
  table.begun |= event;
  std::vector<const plan::TriggerTarget*> before;
  for (const plan::TriggerTarget& trigger : target.triggers) {
    if (trigger.trigger.Is(Trigger::kEachRow) || !trigger.trigger.Is(event)) continue;
    const TriggerRunner* runner = query_.context.triggers;
    if (!SetsSome(trigger, event, set) || (runner != nullptr && !runner->Fires(trigger.trigger))) {
      continue;
    }
    if (trigger.when != nullptr) {  // It has no rows to look at.
      HELIOS_TRY(const Value holds, expr::EvaluateConstant(*trigger.when, query_.eval));
      if (holds.is_null() || !holds.As<bool>()) continue;
    }
    if (trigger.trigger.Is(Trigger::kBefore)) {
      before.push_back(&trigger);
    } else {
      table.after.push_back({&trigger, event, QueueingRole()});
    }
  }
  for (const plan::TriggerTarget* trigger : before) {
    HELIOS_TRY(Fire(query_, {target, trigger->trigger, event, {}, {}}).status());
  }
  return Status::Ok();
}

Status TriggerEvents::Add(const plan::WriteTarget& target, uint8_t event, const Vector& triggers,
                          const Chunk& rows) {
  Table& table = TableOf(target);
  if (table.rows == nullptr) table.rows = MakeBuffer();
  const auto place = static_cast<size_t>(&table - tables_.data());
  if (runs_.empty() || runs_.back().table != place || runs_.back().role != QueueingRole()) {
    HELIOS_TRY(query_.note_memory.Add(sizeof(Run)));
    runs_.push_back({place, 0, QueueingRole()});
  }
  runs_.back().row_count += rows.row_count();
  Chunk noted;
  noted.AddColumn(Value::Int4(event).ToConstant());
  noted.AddColumn(triggers);
  for (const Vector& column : rows.columns()) noted.AddColumn(column);
  noted.SetRowCount(rows.row_count());
  return table.rows->Append(noted);
}

std::shared_ptr<ChunkBuffer> TriggerEvents::MakeBuffer() {
  return std::make_shared<ChunkBuffer>(query_.memory(), query_.context.spill,
                                       query_.context.operator_memory_bytes);
}

TriggerEvents::Transition& TriggerEvents::TransitionOf(Table& table, uint8_t event) {
  const auto found = std::ranges::find(table.transitions, event, &Transition::event);
  if (found != table.transitions.end()) return *found;
  return table.transitions.emplace_back(Transition{event, MakeBuffer(), MakeBuffer()});
}

Status TriggerEvents::Capture(const plan::WriteTarget& target, uint8_t event, const Chunk* old_rows,
                              const Chunk* new_rows) {
  Transition& transition = TransitionOf(TableOf(target), event);
  const auto append = [&target](const Chunk* rows, ChunkBuffer* to) -> Status {
    if (rows == nullptr) return Status::Ok();
    Chunk own;
    // The layout may go on with columns of those who inherit from the table.
    for (size_t i = 0; i < target.column_names.size(); ++i) own.AddColumn(rows->column(i));
    own.SetRowCount(rows->row_count());
    return to->Append(own);
  };
  HELIOS_TRY(append(old_rows, transition.old_rows.get()));
  return append(new_rows, transition.new_rows.get());
}

Oid TriggerEvents::QueueingRole() const {
  return query_.context.triggers == nullptr ? kInvalidOid : query_.context.triggers->QueueingRole();
}

Status TriggerEvents::Call(Table& table, const Trigger& trigger, uint8_t event, Oid role,
                           Value old_row, Value new_row) {
  TransitionCall call{{*table.target, trigger, event, std::move(old_row), std::move(new_row)}};
  call.role = role;
  if (HasTransitionTables(trigger)) {
    const Transition& transition = TransitionOf(table, event);
    if (!trigger.old_table.empty()) call.old_rows = transition.old_rows;
    if (!trigger.new_table.empty()) call.new_rows = transition.new_rows;
  }
  if (IsDeferred(query_, trigger)) return Defer(query_, call);
  return Fire(query_, call).status();
}

Status TriggerEvents::FireRows(Table& table, Oid role, const Chunk& rows, size_t first,
                               size_t count) {
  const size_t width = table.target->layout->columns.size();
  const SqlType row_type{catalog::RowTypeOf(table.target->table), -1};
  const auto record_of = [&](size_t begin, size_t row) {
    RecordBuilder record(static_cast<uint16_t>(width));
    for (size_t i = 0; i < width; ++i) record.AddFrom(rows.column(begin + i), row);
    return Value::Bytes(row_type, std::move(record).Finish());
  };
  Value none = Value::Null(row_type);
  none.SetPhysical(PhysicalType::kVarlen);
  for (size_t row = first; row < first + count; ++row) {
    const auto event = static_cast<uint8_t>(rows.column(0).At<int32_t>(row));
    const std::string_view places = rows.column(1).View(row);
    const Value old_row = event == Trigger::kInsert ? none : record_of(2, row);
    const Value new_row = event == Trigger::kDelete ? none : record_of(2 + width, row);
    for (size_t i = 0; i < places.size(); i += 2) {
      const size_t place = static_cast<uint8_t>(places[i]) | static_cast<uint8_t>(places[i + 1])
                                                                 << 8;
      const Trigger& trigger = table.target->triggers[place].trigger;
      HELIOS_TRY(Call(table, trigger, event, role, old_row, new_row));
    }
  }
  return Status::Ok();
}

void TriggerEvents::DropWaitingRows() {
  runs_.clear();
  for (Table& table : tables_) table.rows.reset();
}

Status TriggerEvents::FireWaitingRows() {
  struct Reader {
    ChunkBuffer::Cursor cursor;
    Chunk rows;
    size_t next = 0;
  };
  std::vector<Reader> readers(tables_.size());
  for (const Run& run : runs_) {
    Reader& reader = readers[run.table];
    for (size_t left = run.row_count; left > 0;) {
      if (reader.next == reader.rows.row_count()) {
        HELIOS_TRY(tables_[run.table].rows->Read(&reader.cursor, &reader.rows));
        reader.next = 0;
      }
      const size_t count = std::min(left, reader.rows.row_count() - reader.next);
      HELIOS_TRY(FireRows(tables_[run.table], run.role, reader.rows, reader.next, count));
      reader.next += count;
      left -= count;
    }
  }
  readers.clear();
  DropWaitingRows();
  return Status::Ok();
}

Status TriggerEvents::Finish() {
  HELIOS_TRY(FireWaitingRows());
  for (Table& table : tables_) {
    // As PostgreSQL calls them for ON CONFLICT and MERGE.
    for (const uint8_t ended :
         {Trigger::kDelete, Trigger::kUpdate, Trigger::kInsert, Trigger::kTruncate}) {
      for (const auto& [trigger, event, role] : table.after) {
        if (event == ended) HELIOS_TRY(Call(table, trigger->trigger, event, role));
      }
    }
  }
  return Status::Ok();
}

}  // namespace helios::exec

#include "query/exec/internal/write/foreign_writer.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "query/exec/foreign_access.h"
#include "query/exec/internal/write/writer.h"
#include "query/sql/plan/foreign_nodes.h"

namespace helios::exec {

namespace {

// What the protocol allows in one statement.
constexpr size_t kRemoteParametersMax = 65535;
// A batch ends once its long values have so many.
constexpr size_t kRemoteBatchBytes = size_t{4} << 20;

void AppendValues(const Chunk& rows, size_t first, size_t count, std::span<const uint32_t> columns,
                  std::vector<Value>* values) {
  for (size_t row = first; row < first + count; ++row) {
    for (const uint32_t column : columns)
      values->push_back(Value::FromVector(rows.column(column), row));
  }
}

// A row key is the remote tableoid, and then the ctid with its brackets.
std::string_view RemoteTableOf(std::string_view key) { return key.substr(0, key.find('(')); }

class ForeignWrite : public Writer {
 public:
  template <typename Node>
  ForeignWrite(QueryState& query, const Node& node, OperatorPtr child, uint8_t event)
      : Writer(query, node, std::move(child), *node.target, node.returning, node.has_returning),
        event_(event),
        is_done_below_(plan::IsChangedByChild(node)),
        remote_(query, *node.target, node.foreign_role, plan::NeedsReturnedRows(node)) {
    writes_as_given_ = event == catalog::Trigger::kInsert;  // So that batches are full.
  }

  void SetCheckOption(const expr::Expr* check, const std::string& view) {
    if (check != nullptr) check_option_.emplace(*check, query_.eval);
    checked_view_ = view;
  }
  void SetAssignments(const plan::UpdateNode& node) {
    set_ = &node.set;
    sent_ = plan::SentColumns(node);
    for (const auto& [column, value] : node.set) {
      columns_.push_back(column);
      values_.emplace_back(*value, query_.eval);
    }
  }
  void set_skips_conflicts(bool skips) { skips_conflicts_ = skips; }

 protected:
  Status BeginTriggers() override {
    return EventsOf(query_).Begin(writer_.target(), event_, columns_);
  }

  Status Write(Chunk& rows, Chunk* written) override {
    if (is_done_below_) {
      *written = FirstColumns(rows, writer_.width());
      return Status::Ok();
    }
    HELIOS_TRY(event_ == catalog::Trigger::kInsert
                   ? remote_.Insert(FirstColumns(rows, writer_.width()), skips_conflicts_, written)
                   : Change(rows, written));
    if (written->row_count() == 0) return Status::Ok();
    return CheckOption(check_option_, checked_view_, *written, set_);
  }

 private:
  Status Change(Chunk rows, Chunk* written) {
    // A join may bring a row several times.
    std::vector<std::string> keys;
    auto fresh = std::make_shared<Selection>();
    const Vector& key_column = rows.column(writer_.width());
    for (size_t row = 0; row < rows.row_count(); ++row) {
      if (key_column.IsNull(row)) continue;
      std::string key(key_column.View(row));
      HELIOS_TRY(const bool is_new, seen_.Insert(key));
      if (!is_new) continue;
      keys.push_back(std::move(key));
      fresh->push_back(static_cast<SelectionIndex>(row));
    }
    if (keys.empty()) return Status::Ok();
    rows.Slice(std::move(fresh));
    Chunk new_rows = FirstColumns(rows, writer_.width());
    for (size_t i = 0; i < values_.size(); ++i) {
      HELIOS_TRY(values_[i].Evaluate(rows, &new_rows.column(columns_[i])));
    }
    return remote_.Change(std::move(rows), std::move(keys), set_ == nullptr ? nullptr : &new_rows,
                          columns_, sent_, written);
  }

  const uint8_t event_;
  const bool is_done_below_;
  ForeignWriter remote_;
  CountedKeys seen_{query_.memory()};
  bool skips_conflicts_ = false;
  const TableWriter::Assignments* set_ = nullptr;  // Null: no UPDATE.
  SetColumns columns_;
  std::vector<uint32_t> sent_;
  std::vector<Expression> values_;
  std::optional<Expression> check_option_;
  std::string checked_view_;
};

}  // namespace

Result<ForeignAccess*> ForeignAccessOf(const QueryState& query) {
  if (query.context.foreign != nullptr) return query.context.foreign;
  return Error(ErrorCode::kFeatureNotSupported).Message("foreign tables cannot be used here");
}

ForeignWriter::ForeignWriter(QueryState& query, const plan::WriteTarget& target, Oid role,
                             bool returns)
    : query_(query),
      target_(target),
      role_(role == kInvalidOid ? query.context.role : role),
      returns_(returns),
      triggers_(query, target) {}

Chunk ForeignWriter::NoRows() const {
  Chunk rows;
  if (!returns_) return rows;
  for (const hidb::ColumnLayout& column : target_.layout->columns) {
    rows.AddColumn(Vector(column.type, column.physical));
  }
  return rows;
}

// How many of the rows in [first, end) go together, with `width` parameters for each.
size_t ForeignWriter::BatchRows(const Chunk* rows, size_t first, size_t end, size_t width) const {
  if (width == 0) return 1;
  const size_t count_max = std::min(
      {end - first, size_t{target_.foreign->batch_size}, (kRemoteParametersMax - 1) / width});
  size_t count = 0;
  for (size_t bytes = 0; count < count_max && bytes < kRemoteBatchBytes; ++count) {
    if (rows != nullptr) bytes += LongStringBytes(*rows, first + count);
  }
  return count;
}

Result<uint64_t> ForeignWriter::Send(const std::string& sql, std::span<const Value> parameters,
                                     size_t row_count, Chunk* written) {
  HELIOS_TRY(ForeignAccess* const access, ForeignAccessOf(query_));
  const size_t before = written->row_count();
  HELIOS_TRY(const uint64_t count, access->Change(target_, role_, sql, parameters, row_count,
                                                  returns_ ? written : nullptr));
  written->SetRowCount(before + count);
  return count;
}

Status ForeignWriter::Insert(Chunk rows, bool skips_conflicts, Chunk* written) {
  const plan::ForeignTarget& table = *target_.foreign;
  if (triggers_.has_before()) {
    HELIOS_TRY(triggers_.Before(catalog::Trigger::kInsert, {}, nullptr, nullptr, &rows));
  }
  *written = NoRows();
  for (size_t first = 0; first < rows.row_count();) {
    const size_t count = BatchRows(&rows, first, rows.row_count(), table.given.size());
    std::vector<Value> values;
    AppendValues(rows, first, count, table.given, &values);
    HELIOS_TRY(
        Send(table.InsertSql(count, skips_conflicts, returns_), values, count, written).status());
    first += count;
  }
  if (!returns_ || written->row_count() == 0) return Status::Ok();
  return triggers_.After(catalog::Trigger::kInsert, nullptr, written);
}

Status ForeignWriter::Change(Chunk old_rows, std::vector<std::string> keys, Chunk* new_rows,
                             const SetColumns& set, std::span<const uint32_t> sent,
                             Chunk* written) {
  const plan::ForeignTarget& table = *target_.foreign;
  const uint8_t event = new_rows == nullptr ? catalog::Trigger::kDelete : catalog::Trigger::kUpdate;
  // Also without triggers that come before: those that come after learn what is set.
  if (!target_.triggers.empty())
    HELIOS_TRY(triggers_.Before(event, set, &old_rows, &keys, new_rows));
  *written = NoRows();
  auto changed = std::make_shared<Selection>();
  for (size_t first = 0; first < keys.size();) {
    const std::string_view remote_table = RemoteTableOf(keys[first]);
    // The rows that a batch returns could not be told apart.
    const size_t end =
        first + (returns_ ? 1 : BatchRows(new_rows, first, keys.size(), 1 + sent.size()));
    std::vector<Value> values = {Value::Text(std::string(remote_table))};
    size_t count = 0;
    for (; first + count < end && RemoteTableOf(keys[first + count]) == remote_table; ++count) {
      values.push_back(Value::Text(keys[first + count].substr(remote_table.size())));
    }
    if (new_rows != nullptr) AppendValues(*new_rows, first, count, sent, &values);
    const std::string sql = new_rows == nullptr ? table.DeleteSql(count, returns_)
                                                : table.UpdateSql(sent, count, returns_);
    HELIOS_TRY(const uint64_t changed_count, Send(sql, values, count, written));
    if (changed_count > 0) changed->push_back(static_cast<SelectionIndex>(first));
    first += count;
  }
  if (!returns_ || changed->empty()) return Status::Ok();
  old_rows.Slice(std::move(changed));
  HELIOS_TRY(triggers_.After(event, &old_rows, new_rows == nullptr ? nullptr : written));
  for (size_t i = table.columns.size() + 1; i < old_rows.column_count(); ++i) {
    written->AddColumn(old_rows.column(i));
  }
  return Status::Ok();
}

OperatorPtr MakeForeignWrite(QueryState& query, const plan::InsertNode& node, OperatorPtr child) {
  auto made =
      std::make_unique<ForeignWrite>(query, node, std::move(child), catalog::Trigger::kInsert);
  made->SetCheckOption(node.check_option.get(), node.check_option_view);
  made->set_skips_conflicts(node.on_conflict == plan::InsertNode::OnConflict::kNothing);
  return made;
}

OperatorPtr MakeForeignWrite(QueryState& query, const plan::UpdateNode& node, OperatorPtr child) {
  auto made =
      std::make_unique<ForeignWrite>(query, node, std::move(child), catalog::Trigger::kUpdate);
  made->SetAssignments(node);
  made->SetCheckOption(node.check_option.get(), node.check_option_view);
  return made;
}

OperatorPtr MakeForeignWrite(QueryState& query, const plan::DeleteNode& node, OperatorPtr child) {
  return std::make_unique<ForeignWrite>(query, node, std::move(child), catalog::Trigger::kDelete);
}

}  // namespace helios::exec

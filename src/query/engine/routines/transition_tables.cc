#include "query/engine/routines/transition_tables.h"

#include <string>
#include <utility>
#include <vector>

#include "common/catalog/snapshot.h"
#include "query/sql/plan/write_nodes.h"
#include "query/sql/transition_tables.h"

namespace helios::compute {

namespace {

class TransitionStream : public exec::SystemTableStream {
 public:
  TransitionStream(const std::shared_ptr<exec::ChunkBuffer>& rows, std::string_view name,
                   std::span<const uint32_t> columns)
      : rows_(rows), name_(name), columns_(columns.begin(), columns.end()) {}

  Status Next(Chunk* out) override {
    const std::shared_ptr<exec::ChunkBuffer> rows = rows_.lock();
    if (rows == nullptr) {
      return Error(ErrorCode::kObjectNotInPrerequisiteState)
          .Message("transition table \"{}\" has ended with its statement", name_);
    }
    Chunk whole;
    HELIOS_TRY(rows->Read(&cursor_, &whole));
    *out = Chunk();
    if (whole.row_count() == 0) return Status::Ok();
    for (const uint32_t column : columns_) out->AddColumn(whole.column(column));
    out->SetRowCount(whole.row_count());
    return Status::Ok();
  }

 private:
  // A cursor may read on when the statement that changed the rows has ended.
  const std::weak_ptr<exec::ChunkBuffer> rows_;
  const std::string name_;
  const std::vector<uint32_t> columns_;
  exec::ChunkBuffer::Cursor cursor_;
};

}  // namespace

void AddTransitionTables(const exec::TransitionCall& call, sql::VariableNames* names) {
  for (const std::string* name : {&call.trigger.old_table, &call.trigger.new_table}) {
    if (name->empty()) continue;
    sql::TransitionColumns columns;
    for (size_t i = 0; i < call.table.column_names.size(); ++i) {
      columns.emplace_back(call.table.column_names[i], call.table.layout->columns[i].type);
    }
    sql::AddTransitionTable(*name, {catalog::RowTypeOf(call.table.table), -1}, std::move(columns),
                            names);
  }
}

Result<std::unique_ptr<exec::SystemTableStream>> OpenTransitionTable(
    const exec::TransitionCall* call, std::string_view name, std::span<const uint32_t> columns) {
  const std::shared_ptr<exec::ChunkBuffer>* rows = nullptr;
  if (call != nullptr && call->trigger.old_table == name) rows = &call->old_rows;
  if (call != nullptr && call->trigger.new_table == name) rows = &call->new_rows;
  if (rows == nullptr) {
    return Error(ErrorCode::kUndefinedTable).Message("relation \"{}\" does not exist", name);
  }
  return std::unique_ptr<exec::SystemTableStream>(
      std::make_unique<TransitionStream>(*rows, name, columns));
}

}  // namespace helios::compute

#include "query/exec/internal/write/instead_of.h"

#include <algorithm>
#include <optional>

#include "common/catalog/view_triggers.h"
#include "query/exec/internal/write/writer.h"

namespace helios::exec {

namespace {
using catalog::Trigger;
using Assignments = TableWriter::Assignments;

// Gives each row to the triggers. What they return is what the statement says it has written.
class InsteadOf : public Writer {
 public:
  template <typename Node>
  InsteadOf(QueryState& query, const Node& node, OperatorPtr child, uint8_t event)
      : Writer(query, node, std::move(child), *node.target, node.returning, node.has_returning),
        event_(event),
        triggers_(query, *node.target) {
    evaluates_single_rows_ = true;  // The functions see what became of the rows in front.
  }

  void SetCheckOption(const expr::Expr* check, const std::string& view) {
    if (check != nullptr) check_option_.emplace(*check, query_.eval);
    checked_view_ = view;
  }
  void SetAssignments(const Assignments& set) {
    set_ = &set;
    for (const auto& [column, value] : set) {
      columns_.push_back(column);
      values_.emplace_back(*value, query_.eval);
    }
  }

 protected:
  Status BeginTriggers() override {
    return EventsOf(query_).Begin(writer_.target(), event_, columns_);
  }

  Status Write(Chunk& rows, Chunk* written) override {
    *written = Chunk();
    Chunk* const old_rows = event_ == Trigger::kInsert ? nullptr : &rows;
    Chunk shown = FirstColumns(rows, writer_.width());
    for (size_t i = 0; i < values_.size(); ++i) {
      Vector value;
      HELIOS_TRY(values_[i].Evaluate(rows, &value));
      shown.column(columns_[i]) = std::move(value);
    }
    Chunk* const new_rows = event_ == Trigger::kDelete ? nullptr : &shown;
    HELIOS_TRY(triggers_.Instead(event_, columns_, old_rows, new_rows));
    if (new_rows == nullptr) shown = FirstColumns(rows, writer_.width());
    if (shown.row_count() == 0) return Status::Ok();
    HELIOS_TRY(CheckOption(check_option_, checked_view_, shown, set_));
    *written = std::move(shown);
    for (size_t i = writer_.width() + 1; i < rows.column_count(); ++i) {
      written->AddColumn(rows.column(i));
    }
    return Status::Ok();
  }

 private:
  const uint8_t event_;
  RowTriggers triggers_;
  const Assignments* set_ = nullptr;  // Null: no UPDATE.
  SetColumns columns_;
  std::vector<Expression> values_;
  std::optional<Expression> check_option_;
  std::string checked_view_;
};
}  // namespace

bool HasInsteadOf(const plan::WriteTarget& target) {
  return std::ranges::any_of(target.triggers, [](const plan::TriggerTarget& trigger) {
    return trigger.trigger.Is(catalog::kInsteadOf);
  });
}

OperatorPtr MakeInsteadOf(QueryState& query, const plan::InsertNode& node, OperatorPtr child) {
  auto made = std::make_unique<InsteadOf>(query, node, std::move(child), Trigger::kInsert);
  made->SetCheckOption(node.check_option.get(), node.check_option_view);
  return made;
}

OperatorPtr MakeInsteadOf(QueryState& query, const plan::UpdateNode& node, OperatorPtr child) {
  auto made = std::make_unique<InsteadOf>(query, node, std::move(child), Trigger::kUpdate);
  made->SetAssignments(node.set);
  made->SetCheckOption(node.check_option.get(), node.check_option_view);
  return made;
}

OperatorPtr MakeInsteadOf(QueryState& query, const plan::DeleteNode& node, OperatorPtr child) {
  return std::make_unique<InsteadOf>(query, node, std::move(child), Trigger::kDelete);
}

}  // namespace helios::exec

#include "query/engine/routines/estimates.h"

#include <utility>
#include <vector>

#include "common/base/stack.h"
#include "common/catalog/objects.h"
#include "query/engine/session_impl.h"
#include "query/sql/parser/parser.h"

namespace helios::compute {
namespace {

// Nearer to 1, bounds would rest on more than a few units can tell.
constexpr double kConfidenceMin = 0.5;
constexpr double kConfidenceMax = 0.999;

// The query runs in a frame of its own: it reads what its caller reads, and writes nothing.
class EstimateRows : public expr::TableFunctionState {
 public:
  EstimateRows(SessionImpl& session, MemoryTracker* memory, std::string text)
      : session_(session), frame_{.is_read_only = true, .memory = memory}, text_(std::move(text)) {}

  Status Start(double confidence) {
    const Frames::RoutineScope running(session_.state().frames(), frame_);
    return WithContext(StartQuery(confidence));
  }
  Status Next(Chunk* out) override {
    const Frames::RoutineScope running(session_.state().frames(), frame_);
    HELIOS_TRY(WithContext(RequireSameTables()));
    return WithContext(rows_->Next(out));
  }

 private:
  Status StartQuery(double confidence) {
    HELIOS_TRY(const std::vector<sql::RawStatement> statements,
               sql::Parse(text_, {.cuts_names = true}));
    if (statements.size() != 1) {
      return Error(ErrorCode::kSyntaxError).Message("exactly one statement is expected here");
    }
    const sql::ast::Statement& query = *statements[0].statement;
    QueryRunner& runner = session_.runner();
    HELIOS_TRY(plan_,
               runner.PlanLocked([&] { return runner.MakeEstimatePlan(query, confidence); }));
    planned_in_ = session_.catalog().Current();
    HELIOS_TRY(rows_, runner.Start(plan_, {}));
    return Status::Ok();
  }

  // The locks are younger than the cursor, so ROLLBACK TO may have released them between two
  // fetches. The rows of a table that was dropped or rewritten since are being erased.
  Status RequireSameTables() {
    SessionCatalog& catalog = session_.catalog();
    for (const sql::plan::TableLockNeed& need : plan_->locks) {
      HELIOS_TRY(catalog.LockTable(need.object, need.mode, need.name));
    }
    HELIOS_TRY(catalog.Rebase());
    const std::shared_ptr<const catalog::Snapshot> now = catalog.Current();
    for (const sql::plan::TableLockNeed& need : plan_->locks) {
      const catalog::Table* const planned = planned_in_->FindTable(static_cast<Oid>(need.object));
      const catalog::Table* const table = now->FindTable(static_cast<Oid>(need.object));
      if (planned == nullptr || (table != nullptr && table->storage_id == planned->storage_id)) {
        continue;
      }
      return Error(ErrorCode::kObjectNotInPrerequisiteState)
          .Message("\"{}\" was dropped or rewritten while an estimate was reading it", need.name);
    }
    return Status::Ok();
  }

  Status WithContext(Status status) const {
    if (status.ok()) return status;
    ErrorInfo& info = status.mutable_info();
    // The client would look for it in its own statement.
    info.position = 0;
    if (info.context.empty()) info.context = fmt::format("SQL statement \"{}\"", text_);
    return status;
  }

  SessionImpl& session_;
  RoutineFrame frame_;
  const std::string text_;
  QueryRunner::PlanPtr plan_;
  std::shared_ptr<const catalog::Snapshot> planned_in_;  // Shared with the session's catalog.
  std::unique_ptr<RowSource> rows_;
};

}  // namespace

Result<std::unique_ptr<expr::TableFunctionState>> StartEstimate(SessionImpl& session,
                                                                const expr::EvalContext& context,
                                                                std::string text,
                                                                double confidence) {
  HELIOS_TRY(CheckStack());
  const bool is_in_range = confidence >= kConfidenceMin && confidence <= kConfidenceMax;
  if (!is_in_range) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("confidence must be between {} and {}", kConfidenceMin, kConfidenceMax);
  }
  auto rows = std::make_unique<EstimateRows>(session, context.memory, std::move(text));
  HELIOS_TRY(rows->Start(confidence));
  return rows;
}

}  // namespace helios::compute

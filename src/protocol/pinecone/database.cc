#include "protocol/pinecone/database.h"

#include "protocol/pinecone/errors.h"

namespace helios::protocol::pinecone {
namespace {

// When a session keeps so many, it forgets them all.
constexpr size_t kKeptStatementsMax = 256;
constexpr size_t kKeptIndexesMax = 64;
constexpr size_t kKeptFiguresMax = 4096;
constexpr int64_t kKeptUsMax = sys::kMicrosPerSecond;

class ReaderSink final : public compute::ResultSink {
 public:
  explicit ReaderSink(const Database::RowReader& read) : read_(read) {}

  Status OnFields(std::span<const compute::FieldDescription>) override { return Status::Ok(); }
  Status OnRows(const Chunk& rows) override {
    for (size_t row = 0; read_ != nullptr && row < rows.row_count(); ++row) {
      HELIOS_TRY(read_(rows, row));
    }
    return Status::Ok();
  }
  Status OnComplete(const compute::StatementFacts& facts) override {
    affected_count_ = facts.affected_rows.value_or(0);
    return Status::Ok();
  }
  Status OnEmptyQuery() override { return Status::Ok(); }
  Status OnNotice(const compute::Notice&) override { return Status::Ok(); }
  Status OnCopyIn(const compute::CopyFormat&) override { return Unsupported("COPY here"); }
  Result<bool> ReadCopyData(std::string*) override { return false; }
  Status OnCopyOut(const compute::CopyFormat&) override { return Unsupported("COPY here"); }
  Status OnCopyData(std::string_view) override { return Status::Ok(); }
  Status OnCopyOutDone() override { return Status::Ok(); }

  uint64_t affected_count() const { return affected_count_; }

 private:
  const Database::RowReader& read_;
  uint64_t affected_count_ = 0;
};

}  // namespace

Status IndexNotFound(std::string_view name) {
  return Error(ErrorCode::kUndefinedTable).Message("index \"{}\" not found", name);
}

Result<uint64_t> Database::Run(const std::string& sql, Parameters parameters,
                               const RowReader& read) {
  const int64_t now_us = clock_.MonotonicMicros();
  const auto key = std::tie(sql, parameters.placeholders());
  auto found = statements_.find(key);
  // A plan for a table that was empty would stay until the load is over and ANALYZE has run.
  if (found == statements_.end() || now_us - found->second.planned_us >= kKeptUsMax) {
    std::vector<Oid> types;
    for (const Value& value : parameters.values()) types.push_back(value.type().oid);
    HELIOS_TRY(compute::PreparedPtr prepared,
               session_.PrepareServerSql(sql, types, parameters.placeholders()));
    if (statements_.size() >= kKeptStatementsMax) statements_.clear();
    found = statements_.insert_or_assign(key, KnownStatement{std::move(prepared), now_us}).first;
  }
  Result<uint64_t> count = Execute(found->second.prepared, std::move(parameters).values(), read);
  // Perhaps the table has changed under it.
  if (!count.ok()) statements_.erase(found);
  return count;
}

Status Database::RunOnce(const std::string& sql, const compute::Placeholders& placeholders) {
  HELIOS_TRY(const compute::PreparedPtr prepared, session_.PrepareServerSql(sql, {}, placeholders));
  return Execute(prepared, {}, nullptr).status();
}

Result<uint64_t> Database::Execute(const compute::PreparedPtr& prepared, std::vector<Value> values,
                                   const RowReader& read) {
  ReaderSink sink(read);
  HELIOS_TRY(session_.Bind(prepared, std::move(values), &portal_));
  HELIOS_TRY(session_.Execute(*portal_, 0, sink));
  return sink.affected_count();
}

Result<int64_t> Database::Count(const std::string& sql, Parameters parameters) {
  int64_t count = 0;
  HELIOS_TRY(Run(sql, std::move(parameters), [&](const Chunk& rows, size_t row) {
    count = rows.column(0).IsNull(row) ? 0 : rows.column(0).At<int64_t>(row);
    return Status::Ok();
  }));
  return count;
}

Status Database::Finish(Status outcome) {
  const RowReader no_reader;
  ReaderSink sink(no_reader);
  if (!outcome.ok()) session_.AbortStatement();
  Status ended = session_.EndMessage(sink);
  if (session_.transaction_status() != compute::TransactionStatus::kIdle) {
    ended = session_.ExecuteSimple(outcome.ok() ? "COMMIT" : "ROLLBACK", sink);
  }
  return outcome.ok() ? std::move(ended) : std::move(outcome);
}

Result<Index> Database::ReadIndex(const std::string& name) {
  Parameters parameters;
  parameters.Text(name);
  std::string comment;
  HELIOS_TRY(
      Run("SELECT description FROM pg_catalog.pg_description "
          "WHERE objoid = pg_catalog.to_regclass(quote_ident($1)) "
          "AND classoid = 'pg_catalog.pg_class'::regclass AND objsubid = 0",
          std::move(parameters), [&](const Chunk& rows, size_t row) {
            comment = rows.column(0).View(row);
            return Status::Ok();
          }));
  if (!comment.starts_with(kCommentStart)) return IndexNotFound(name);
  Result<Index> index = Index::FromComment(name, comment);
  if (index.ok()) return index;
  return Error(ErrorCode::kUndefinedTable)
      .Message("the comment of the table \"{}\" does not define an index", name)
      .Detail("{}", SentencesOf(index.status()));
}

Result<const Index*> Database::FindIndex(const std::string& name) {
  Parameters parameters;
  parameters.Text(name);
  HELIOS_TRY(const int64_t oid, Count("SELECT pg_catalog.to_regclass(quote_ident($1))::oid::int8",
                                      std::move(parameters)));
  const int64_t now_us = clock_.MonotonicMicros();
  if (const auto known = indexes_.find(name); known != indexes_.end()) {
    if (known->second.table_oid != oid) {
      statements_.clear();
      figures_.clear();
    } else if (now_us - known->second.read_us < kKeptUsMax) {
      return &known->second.index;
    }
    indexes_.erase(known);
  }
  HELIOS_TRY(Index index, ReadIndex(name));
  if (indexes_.size() >= kKeptIndexesMax) {
    indexes_.clear();
    statements_.clear();
  }
  return &indexes_.emplace(name, KnownIndex{std::move(index), oid, now_us}).first->second.index;
}

Result<double> Database::Estimate(const std::string& key,
                                  const std::function<Result<double>()>& measure) {
  const int64_t now_us = clock_.MonotonicMicros();
  const auto known = figures_.find(key);
  if (known != figures_.end() && now_us - known->second.read_us < kKeptUsMax) {
    return known->second.value;
  }
  HELIOS_TRY(const double value, measure());
  if (figures_.size() >= kKeptFiguresMax) figures_.clear();
  figures_[key] = {value, now_us};
  return value;
}

}  // namespace helios::protocol::pinecone

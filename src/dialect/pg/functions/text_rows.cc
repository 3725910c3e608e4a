#include "dialect/pg/functions/text_rows.h"

#include "common/types/io.h"
#include "query/engine/routines/pl_host.h"
#include "query/engine/routines/routine_runner.h"
#include "query/engine/session_impl.h"

namespace helios::compute {
namespace {

class NoVariables : public pl::Scope {
 public:
  Result<std::optional<pl::Reference>> Find(std::span<const std::string>) const override {
    return std::optional<pl::Reference>();
  }
  std::optional<pl::Reference> FindParameter(int) const override { return std::nullopt; }
  pl::NameConflict conflict() const override { return pl::NameConflict::kColumn; }
};

Status PassRows(
    pl::Host& host, const std::string& text,
    const std::function<Status(std::span<const SqlType> types, const TextRow& row)>& take) {
  HELIOS_TRY(const std::unique_ptr<pl::Query> query,
             host.Prepare({.kind = pl::QueryKind::kStatement, .text = text}, NoVariables()));
  HELIOS_TRY(const std::unique_ptr<pl::Rows> rows, host.Start(*query, {}));
  if (rows->shape() == nullptr) return Status::Ok();
  const std::vector<SqlType>& types = rows->shape()->types;
  TextRow texts(types.size());
  for (;;) {
    HELIOS_TRY(const Chunk* chunk, rows->Next(kVectorRowsMax));
    if (chunk == nullptr) return Status::Ok();
    for (size_t row = 0; row < chunk->row_count(); ++row) {
      for (size_t i = 0; i < types.size(); ++i) {
        texts[i].reset();
        if (chunk->column(i).IsNull(row)) continue;
        HELIOS_TRY(FormatText(chunk->column(i), row, host.text_format(), &texts[i].emplace()));
      }
      HELIOS_TRY(take(types, texts));
    }
  }
}

}  // namespace

Status RunText(
    SessionImpl& session, const std::string& text,
    const std::function<Status(std::span<const SqlType> types, const TextRow& row)>& take) {
  if (text.find_first_not_of(" \t\r\n;") == std::string::npos) return Status::Ok();
  Status status = PassRows(session.routines().pl_host(), text, take);
  if (status.ok()) return status;
  ErrorInfo& info = status.mutable_info();
  // The client would look for it in its own statement.
  info.position = 0;
  if (info.context.empty()) info.context = fmt::format("SQL statement \"{}\"", text);
  return status;
}

TextRowWriter::TextRowWriter(const SetCall& call) : call_(call) { Begin(); }

void TextRowWriter::Begin() {
  chunk_ = Chunk();
  row_count_ = 0;
  const TypeLookup* lookup = &call_.session.catalog().Lookup();
  for (const SqlType& type : call_.columns) {
    chunk_.AddColumn(Vector(type, PhysicalTypeOf(type.oid, lookup)));
  }
}

Status TextRowWriter::Add(const TextRow& row) {
  pl::Host& host = call_.session.routines().pl_host();
  for (size_t i = 0; i < call_.columns.size(); ++i) {
    const SqlType type = call_.columns[i];
    Vector& column = chunk_.column(i);
    if (!row[i].has_value()) {
      column.SetNull(row_count_);
    } else if (type.oid < kFirstUserOid) {
      HELIOS_TRY(ParseText(type, *row[i], host.text_format(), &column, row_count_));
      HELIOS_TRY(ApplyTypmod(type, /*is_explicit=*/false, &column, row_count_));
    } else {
      // A domain has conditions.
      Value value = Value::Text(*row[i]);
      HELIOS_TRY(host.Cast(type, &value));
      value.Store(&column, row_count_);
    }
  }
  if (++row_count_ < kVectorRowsMax) return Status::Ok();
  HELIOS_TRY(Finish());
  Begin();
  return Status::Ok();
}

Status TextRowWriter::Finish() {
  if (row_count_ == 0) return Status::Ok();
  chunk_.SetRowCount(row_count_);
  row_count_ = 0;
  return call_.rows.rows().Append(chunk_);
}

}  // namespace helios::compute

#include "dialect/pg/functions/publishing_functions.h"

#include <algorithm>
#include <utility>

#include "cdc/publisher/decoder.h"
#include "common/catalog/publication.h"
#include "common/types/array.h"
#include "common/types/io.h"
#include "common/types/lsn.h"
#include "common/types/text.h"
#include "query/engine/session_impl.h"
#include "query/session/monitoring/audit_events.h"

namespace helios::compute {

namespace {

// Hands rows of values to the result of a call, a chunk at a time.
class ValueRows {
 public:
  explicit ValueRows(const SetCall& call) : call_(call), chunk_(call.columns) {}

  uint64_t row_count() const { return row_count_; }

  Status Add(std::initializer_list<Value> row) {
    const size_t at = chunk_.row_count();
    size_t column = 0;
    for (const Value& value : row) {
      value.Store(&chunk_.column(column++), at);
      chunk_bytes_ += value.is_null() ? 0 : value.bytes().size();
    }
    chunk_.SetRowCount(at + 1);
    ++row_count_;
    return at + 1 == kVectorRowsMax || chunk_bytes_ >= kChunkBytesMax ? Finish() : Status::Ok();
  }

  Status Finish() {
    if (chunk_.row_count() == 0) return Status::Ok();
    chunk_bytes_ = 0;
    return call_.rows.rows().Append(std::exchange(chunk_, Chunk(call_.columns)));
  }

 private:
  static constexpr size_t kChunkBytesMax = size_t{1} << 20;

  const SetCall& call_;
  Chunk chunk_;
  size_t chunk_bytes_ = 0;
  uint64_t row_count_ = 0;
};

Status ReplicaIdentityIndex(SessionCall& call) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = call.catalog.Current();
  const catalog::Table* table = snapshot->FindTable(call.AsOid(0));
  const catalog::Index* index =
      table == nullptr ? nullptr : catalog::IdentityIndex(*snapshot, *table);
  return index == nullptr ? call.ReturnNull() : call.ReturnOid(index->oid);
}

Status PublicationTables(const SetCall& call) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = call.session.catalog().Current();
  const std::string& name = call.arguments[0].bytes();
  const catalog::Publication* publication = catalog::FindPublication(*snapshot, name);
  if (publication == nullptr) {
    return Error(ErrorCode::kUndefinedObject).Message("publication \"{}\" does not exist", name);
  }
  ValueRows rows(call);
  for (const auto& [table, entry] : catalog::TablesPublishedBy(*snapshot, *publication)) {
    Value columns = Value::Null(call.columns[1]);
    Value filter = Value::Null(call.columns[2]);
    if (entry != nullptr && !entry->columns.empty()) {
      std::string numbers;
      for (const int16_t number : entry->columns) numbers += std::to_string(number) + " ";
      HELIOS_TRY(columns, ParseTextValue(call.columns[1], TrimSpaces(numbers), TextFormat()));
    }
    if (entry != nullptr && !entry->filter_sql.empty()) {
      filter = Value::Bytes(call.columns[2], entry->filter_sql.text);
    }
    HELIOS_TRY(rows.Add({Value::Fixed(call.columns[0], table->oid), columns, filter}));
  }
  return rows.Finish();
}

// Names and values take turns.
Result<std::vector<publisher::PluginOption>> ReadPluginOptions(const Value& array) {
  if (array.is_null()) {
    return Error(ErrorCode::kNullNotAllowed).Message("options array must not be null");
  }
  const ArrayReader texts(array.bytes());
  if (texts.dimension_count() > 1 || texts.has_nulls() || texts.size() % 2 != 0) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("array must be one-dimensional, without nulls, with an even number of elements");
  }
  std::vector<publisher::PluginOption> options;
  for (uint32_t i = 0; i < texts.size(); i += 2) {
    options.push_back({std::string(texts.Bytes(i)), std::string(texts.Bytes(i + 1))});
  }
  return options;
}

// Whole transactions, until one of the call's limits is reached. Returns how far it has read.
Result<Lsn> DecodeUpToLimits(const SetCall& call, publisher::Decoder& decoder,
                             const ValueRows& rows) {
  // What is committed from now on is for the next call. Else this one might never end.
  HELIOS_TRY(Lsn limit, EndOfChangeLog(call.session.state().core()));
  if (!call.arguments[1].is_null()) limit = std::min(limit, DecodeLsn(call.arguments[1].bytes()));
  const int32_t row_count_max = call.arguments[2].is_null() ? 0 : call.arguments[2].As<int32_t>();
  Lsn done = 0;
  while (true) {
    HELIOS_TRY(const Change* change, decoder.Read());
    if (change == nullptr) return decoder.position();
    const bool is_alone = change->kind == Change::Kind::kMessage && !change->is_transactional;
    if ((change->kind == Change::Kind::kBegin && change->commit_lsn >= limit) ||
        (is_alone && change->lsn > limit)) {
      return done;
    }
    HELIOS_TRY(decoder.Write());
    if (change->kind != Change::Kind::kCommit && !is_alone) continue;
    done = std::max(change->lsn, change->end_lsn);
    if (row_count_max > 0 && rows.row_count() >= static_cast<uint64_t>(row_count_max)) return done;
  }
}

template <bool confirms>
Status SlotChanges(const SetCall& call) {
  HELIOS_TRY(CheckMayUseSlots(call.session.state()));
  HELIOS_TRY(AuditCall(call.session.state(),
                       confirms ? "pg_logical_slot_get_changes" : "pg_logical_slot_peek_changes"));
  if (call.arguments[0].is_null()) {
    return Error(ErrorCode::kNullNotAllowed).Message("slot name must not be null");
  }
  HELIOS_TRY(const auto options, ReadPluginOptions(call.arguments[3]));
  const bool is_text = call.columns[2].oid == type_oid::kText;
  ValueRows rows(call);
  const auto write = [&](const Change& change, std::string_view message, bool) -> Status {
    if (is_text) HELIOS_TRY(ValidateUtf8(message));
    return rows.Add({Value::Bytes(call.columns[0], EncodeLsn(change.lsn)),
                     Value::Fixed(call.columns[1], change.xid),
                     Value::Bytes(call.columns[2], std::string(message))});
  };
  HELIOS_TRY(const std::unique_ptr<publisher::Decoder> decoder,
             publisher::Decoder::Open(call.session.catalog(), call.arguments[0].bytes(), 0, options,
                                      write));
  if (is_text && decoder->is_binary()) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message(
            "logical decoding output plugin \"{}\" produces binary output, but the function "
            "expects "
            "textual data",
            decoder->slot().slot().plugin);
  }
  HELIOS_TRY(const Lsn done, DecodeUpToLimits(call, *decoder, rows));
  HELIOS_TRY(rows.Finish());
  return confirms ? decoder->slot().Confirm(done) : Status::Ok();
}

}  // namespace

void AddPublishingFunctions(SessionFunctionTable* table) {
  table->insert({"pg_get_replica_identity_index", ReplicaIdentityIndex});
}

SetFunction FindPublishingFunction(Oid oid) {
  // common/expr/tables/generated/functions.def
  switch (oid) {
    case 3782:
    case 3783:
      return SlotChanges<true>;
    case 3784:
    case 3785:
      return SlotChanges<false>;
    case 6119:
      return PublicationTables;
    default:
      return nullptr;
  }
}

}  // namespace helios::compute

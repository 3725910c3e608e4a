#include "query/session/subscriptions/positions.h"

#include <memory>
#include <vector>

#include "common/types/codec/key_codec.h"
#include "common/types/codec/row_codec.h"
#include "common/types/lsn.h"
#include "query/session/session_state.h"

namespace helios::compute {
namespace {

// Subscription, number, LSN, is ready.
std::shared_ptr<const hidb::TableLayout> PositionLayout() {
  auto layout = std::make_shared<hidb::TableLayout>();
  layout->space = kSubscriptionSpace;
  for (const Oid type : {type_oid::kInt8, type_oid::kInt8, type_oid::kInt8, type_oid::kInt4}) {
    hidb::ColumnLayout& column = layout->columns.emplace_back();
    column.id = static_cast<uint16_t>(layout->columns.size());
    column.type = {type, -1};
    column.physical = PhysicalTypeOf(type);
  }
  layout->key_columns = {0, 1};
  layout->has_segments = false;
  return layout;
}

std::string PositionKey(std::initializer_list<uint32_t> parts) {
  std::string key;
  for (const uint32_t part : parts) {
    const Value value = Value::Int8(part);
    const Status status = AppendKey(KeyColumn(value.type()), value, &key);
    HELIOS_CHECK(status.ok());  // Integers have an order.
  }
  return key;
}

Result<SubscriptionPositions> ScanPositions(SessionState& state, const std::string& prefix) {
  Transaction& txn = state.txn();
  HELIOS_TRY(const Timestamp snapshot, txn.TakeSnapshot());
  hidb::ScanRequest request;
  request.table = PositionLayout();
  request.ranges.push_back({prefix, KeyPrefixEnd(prefix)});
  request.columns = {1, 2, 3};
  request.view = {snapshot, &txn.writes(), txn.command() + 1, nullptr};
  HELIOS_TRY(const auto stream, state.storage().Scan(std::move(request)));
  SubscriptionPositions positions;
  Chunk rows;
  while (true) {
    HELIOS_TRY(stream->Next(&rows));
    if (rows.row_count() == 0) return positions;
    for (size_t row = 0; row < rows.row_count(); ++row) {
      positions[static_cast<uint32_t>(rows.column(0).At<int64_t>(row))] = {
          .lsn = static_cast<uint64_t>(rows.column(1).At<int64_t>(row)),
          .is_ready = rows.column(2).At<int32_t>(row) != 0};
    }
  }
}

Status LockPosition(SessionState& state, const std::string& key) {
  state.txn().BeginLocking();
  hidb::RowLockRequest request;
  request.txn = state.txn().id();
  request.space = kSubscriptionSpace;
  request.keys = {&key, 1};
  request.options.canceled = &state.canceled();
  request.options.relation = "pg_replication_origin";
  request.snapshot = kTimestampMax;
  return state.storage().LockRows(request).status();
}

}  // namespace

Result<SubscriptionPositions> ReadPositions(SessionState& state, Oid subscription) {
  return ScanPositions(state, PositionKey({subscription}));
}

Status MovePosition(SessionState& state, Oid subscription, uint32_t number,
                    const SubscriptionPosition& expected, const SubscriptionPosition& next) {
  const std::string key = PositionKey({subscription, number});
  HELIOS_TRY(LockPosition(state, key));
  HELIOS_TRY(SubscriptionPositions found, ScanPositions(state, key));
  if (found[number] != expected) {
    return Error(ErrorCode::kSerializationFailure)
        .Message("another worker has moved the position of the subscription");
  }
  Transaction& txn = state.txn();
  RowEncoder encoder({1, 2, 3, 4});
  encoder.set_writer(hidb::XidOf(txn.id()));
  const std::vector<Value> values = {Value::Int8(subscription), Value::Int8(number),
                                     Value::Int8(static_cast<int64_t>(next.lsn)),
                                     Value::Int4(next.is_ready ? 1 : 0)};
  std::string row;
  encoder.Encode(values, &row);
  return txn.writes().Put(kSubscriptionSpace, key, std::move(row), txn.NextCommand());
}

Status ErasePosition(SessionState& state, Oid subscription, uint32_t number) {
  const std::string key = PositionKey({subscription, number});
  HELIOS_TRY(LockPosition(state, key));
  return state.txn().writes().Delete(kSubscriptionSpace, key, state.txn().NextCommand());
}

std::string LsnToText(uint64_t lsn) {
  std::string text;
  FormatLsn(EncodeLsn(lsn), &text);
  return text;
}

}  // namespace helios::compute

// Functions on transaction ids, snapshots and positions in the log that need no session.

#include "common/expr/kernel/families.h"
#include "common/types/lsn.h"
#include "common/types/txn_snapshot.h"

namespace helios::expr {
namespace {

uint32_t ShortId(int64_t txn) { return static_cast<uint32_t>(txn); }

Result<int64_t> Xmin(std::string_view bytes) {
  HELIOS_TRY(const TxnSnapshot snapshot, DecodeTxnSnapshot(bytes));
  return snapshot.xmin;
}
Result<int64_t> Xmax(std::string_view bytes) {
  HELIOS_TRY(const TxnSnapshot snapshot, DecodeTxnSnapshot(bytes));
  return snapshot.xmax;
}
Result<bool> IsVisible(int64_t txn, std::string_view bytes) {
  HELIOS_TRY(const TxnSnapshot snapshot, DecodeTxnSnapshot(bytes));
  return snapshot.HasEnded(txn);
}

Numeric PositionDifference(std::string_view left, std::string_view right) {
  return Numeric::FromParts(static_cast<__int128>(DecodeLsn(left)) - DecodeLsn(right), 0);
}

Status NoPosition(std::string_view what) {
  return Error(ErrorCode::kFeatureNotSupported).Message("cannot {} pg_lsn", what);
}
Result<std::string> PositionOfNumber(const Numeric& number) {
  if (number.is_nan()) return NoPosition("convert NaN to");
  if (number.is_infinite()) return NoPosition("convert infinity to");
  const Numeric whole = number.Round(0);
  constexpr __int128 kEnd = static_cast<__int128>(1) << 64;
  if (!whole.is_small() || whole.small_coefficient() < 0 || whole.small_coefficient() >= kEnd) {
    return Error(ErrorCode::kInvalidParameterValue).Message("pg_lsn out of range");
  }
  return EncodeLsn(static_cast<uint64_t>(whole.small_coefficient()));
}
Result<std::string> MovePosition(std::string_view position, const Numeric& distance) {
  if (distance.is_nan()) return NoPosition("add NaN to");
  const Numeric from = Numeric::FromParts(static_cast<__int128>(DecodeLsn(position)), 0);
  HELIOS_TRY(const Numeric moved, Numeric::Add(from, distance));
  return PositionOfNumber(moved);
}
Result<std::string> MoveBack(std::string_view position, const Numeric& distance) {
  if (distance.is_nan()) return NoPosition("subtract NaN from");
  return MovePosition(position, distance.Negate());
}
Result<std::string> MoveByNumber(const Numeric& distance, std::string_view position) {
  return MovePosition(position, distance);
}

class OpenIds : public TableFunctionState {
 public:
  explicit OpenIds(std::vector<int64_t> ids) : ids_(std::move(ids)) {}
  Status Next(Chunk* out) override {
    size_t count = 0;
    while (count < kVectorRowsMax && next_ < ids_.size()) {
      out->column(0).Set<int64_t>(count++, ids_[next_++]);
    }
    out->SetRowCount(count);
    return Status::Ok();
  }

 private:
  const std::vector<int64_t> ids_;
  size_t next_ = 0;
};
Result<std::unique_ptr<TableFunctionState>> StartOpenIds(EvalContext&, Arguments arguments,
                                                         size_t row, std::span<const SqlType>) {
  HELIOS_TRY(TxnSnapshot snapshot, DecodeTxnSnapshot(arguments[0]->View(row)));
  return std::make_unique<OpenIds>(std::move(snapshot.open));
}

constexpr KernelEntry kKernels[] = {
    {"xid8toxid", Map<ShortId>},
    {"pg_snapshot_xmin", Map<Xmin>},
    {"pg_snapshot_xmax", Map<Xmax>},
    {"pg_visible_in_snapshot", Map<IsVisible>},
    {"pg_lsn_mi", Map<PositionDifference>},
    {"pg_wal_lsn_diff", Map<PositionDifference>},
    {"pg_lsn_pli", Map<MovePosition>},
    {"pg_lsn_mii", Map<MoveBack>},
    {"sql_5023", Map<MoveByNumber>},
    {"numeric_pg_lsn", Map<PositionOfNumber>},
};
constexpr TableKernelEntry kTableKernels[] = {{"pg_snapshot_xip", StartOpenIds}};

}  // namespace

std::span<const KernelEntry> TransactionKernels() { return kKernels; }
std::span<const TableKernelEntry> TransactionFunctions() { return kTableKernels; }

}  // namespace helios::expr

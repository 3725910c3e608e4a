#include "query/exec/internal/nearest_search.h"

#include <cmath>
#include <queue>

#include "storage_api/inverted_index.h"
#include "storage_api/storage_service.h"
#include "storage_api/vector_values.h"

namespace helios::exec {

namespace {

void AimAtAll(hidb::ScanRequest* request) {
  request->index = nullptr;
  request->entries = nullptr;
  request->ranges = {{}};
}

// False: the index cannot tell the rows within the distance from the others.
Result<bool> AimWithin(const plan::ScanNode& scan, const Value& center, double distance,
                       hidb::ScanRequest* request) {
  using Kind = hidb::EntryQuery::Kind;
  HELIOS_TRY(hidb::EntryQuery entries,
             hidb::MakeEntryQuery({0, scan.index->parts[0]}, hidb::EntryOperator::kIsNear, center,
                                  distance));
  if (entries.kind == Kind::kEvery || entries.kind == Kind::kNone) return false;
  request->entries = std::make_shared<const hidb::EntryQuery>(std::move(entries));
  return true;
}

// Within which distance `count` rows of the request lie. Nothing: it has fewer.
Result<std::optional<double>> DistanceOfFirst(QueryState& query, const plan::ScanNode& scan,
                                              hidb::ScanRequest request, size_t count) {
  request.filter = scan.filter;
  request.takes_scaled = false;
  HELIOS_TRY(const auto stream, query.context.storage->Scan(std::move(request)));
  expr::Evaluator evaluator(*scan.nearest->distance, query.eval);
  std::priority_queue<double> least;
  for (Chunk rows;;) {
    HELIOS_TRY(query.CheckCanceled());
    HELIOS_TRY(stream->Next(&rows));
    if (rows.row_count() == 0) break;
    Vector distances;
    HELIOS_TRY(evaluator.Evaluate(rows, &distances));
    for (size_t row = 0; row < rows.row_count(); ++row) {
      if (distances.IsNull(row)) continue;
      const double distance = scan.nearest->distance->type.oid == type_oid::kFloat4
                                  ? distances.At<float>(row)
                                  : distances.At<double>(row);
      if (!std::isnan(distance)) least.push(distance);
      if (least.size() > count) least.pop();
    }
  }
  return least.size() < count ? std::nullopt : std::optional(least.top());
}

// Widens the search until it has enough rows. No nearer row lies beyond the last of them.
Result<bool> AimByWidening(QueryState& query, const plan::ScanNode& scan, const Value& center,
                           int64_t count, hidb::ScanRequest* request) {
  constexpr int64_t kCountMax = 100'000;
  if (count <= 0 || count > kCountMax ||
      (scan.filter != nullptr && expr::ContainsVolatile(*scan.filter)))
    return false;
  const bool is_text = scan.index->parts[0].entry_class == hidb::EntryClass::kTrigrams;
  constexpr int kStepCount = 26;
  for (int step = 0; step < kStepCount; ++step) {
    HELIOS_TRY(const bool is_aimed,
               AimWithin(scan, center, is_text ? 0.45 + 0.25 * step : std::ldexp(1, 2 * step - 14),
                         request));
    if (!is_aimed) break;
    HELIOS_TRY(const auto distance, DistanceOfFirst(query, scan, *request, count));
    if (distance.has_value()) return AimWithin(scan, center, *distance, request);
  }
  return false;
}

}  // namespace

Status AimAtNearest(QueryState& query, const plan::ScanNode& scan, hidb::ScanRequest* request) {
  HELIOS_TRY(const Value vector, expr::EvaluateConstant(*scan.nearest->vector, query.eval));
  HELIOS_TRY(const Value rows, expr::EvaluateConstant(*scan.nearest->first_rows, query.eval));
  if (scan.nearest->distance != nullptr) {
    HELIOS_TRY(
        const bool is_aimed,
        AimByWidening(query, scan, vector, rows.is_null() ? 0 : rows.As<int64_t>(), request));
    if (!is_aimed) AimAtAll(request);
    return Status::Ok();
  }
  if (vector.is_null() || !hidb::HasDistances(*scan.index->vector, vector.bytes())) {
    AimAtAll(request);
    return Status::Ok();
  }
  hidb::Nearest& nearest = request->nearest.emplace();
  nearest.vector = vector.bytes();
  nearest.options = query.context.nearest;
  if (scan.index->vector->method == hidb::VectorIndexOptions::Method::kIvfflat)
    nearest.options.target_recall = query.context.ivfflat_target_recall;
  const int64_t first_rows = rows.is_null() ? int64_t{kVectorRowsMax} : rows.As<int64_t>();
  nearest.options.first_rows =
      static_cast<uint64_t>(std::max<int64_t>(first_rows, 0)) + (scan.nearest->with_next ? 1 : 0);
  if (scan.nearest->distance_max != nullptr) {
    HELIOS_TRY(const Value most, expr::EvaluateConstant(*scan.nearest->distance_max, query.eval));
    if (!most.is_null()) nearest.options.distance_max = most.As<double>();
  }
  return Status::Ok();
}

Status NameDamagedIndex(Status status, std::string_view index) {
  if (!status.Is(ErrorCode::kIndexCorrupted) || index.empty()) return status;
  return Error(ErrorCode::kIndexCorrupted)
      .Message("index \"{}\" is damaged: {}", index, status.info().message)
      .Hint("Rebuild it with REINDEX INDEX.");
}

}  // namespace helios::exec

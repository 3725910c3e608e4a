#include "cluster/router/internal/follower_scan.h"

#include <utility>

#include "storage_api/scan_steps.h"

namespace helios::router {

namespace {

bool IsUnavailable(const Status& status) {
  return status.Is(ErrorCode::kCannotConnectNow) || status.Is(ErrorCode::kConnectionFailure) ||
         status.Is(ErrorCode::kSerializationFailure);
}

class FollowerRows final : public hidb::ScanStream {
 public:
  FollowerRows(std::unique_ptr<hidb::ScanStream> rows, hidb::ScanRequest request, StartScan start)
      : rows_(std::move(rows)), request_(std::move(request)), start_(std::move(start)) {}

  Status Next(Chunk* out) override {
    Status status = rows_->Next(out);
    if (std::exchange(has_begun_, true) || !IsUnavailable(status)) return status;
    HELIOS_TRY(std::unique_ptr<hidb::ScanStream> rows,
               start_(std::move(request_), /*at_followers=*/false));
    if (rows == nullptr) return status;
    rows_ = std::move(rows);
    return rows_->Next(out);
  }
  hidb::SegmentReport segment_report() const override { return rows_->segment_report(); }
  std::vector<hidb::GroupReport> group_reports() const override { return rows_->group_reports(); }

 private:
  std::unique_ptr<hidb::ScanStream> rows_;
  hidb::ScanRequest request_;
  const StartScan start_;
  bool has_begun_ = false;
};

}  // namespace

bool MayReadFollowers(const hidb::ScanRequest& request) {
  const hidb::ReadView& view = request.view;
  // Groups fetch the rows of an exchange from each other's leaders.
  const bool has_exchanges = request.steps != nullptr && !request.steps->groups.empty();
  return view.timestamp != kTimestampMax && (view.writes == nullptr || view.writes->empty()) &&
         !has_exchanges && !request.nearest.has_value() && !request.with_version;
}

Result<std::unique_ptr<hidb::ScanStream>> ScanFollowers(hidb::ScanRequest request,
                                                        StartScan start) {
  Result<std::unique_ptr<hidb::ScanStream>> rows = start(request, /*at_followers=*/true);
  if (IsUnavailable(rows.status())) return start(std::move(request), /*at_followers=*/false);
  if (!rows.ok() || *rows == nullptr) return rows;
  return std::make_unique<FollowerRows>(std::move(rows).value(), std::move(request),
                                        std::move(start));
}

}  // namespace helios::router

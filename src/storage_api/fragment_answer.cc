#include "storage_api/fragment_answer.h"

#include <optional>
#include <utility>

#include "storage_api/internal/chunk_codec.h"
#include "storage_api/internal/chunk_joiner.h"
#include "storage_api/partial_work.h"

namespace helios::hidb {
namespace {

// With more keys a SERIALIZABLE transaction counts the table as read whole.
constexpr size_t kListedRowsMax = 4096;

class Answer final : public FragmentAnswer {
 public:
  Answer(StorageService& storage, std::unique_ptr<ReceivedFragment> fragment)
      : fragment_(std::move(fragment)), status_(Start(storage)) {}

  std::string Next() override {
    messages::FilteredResultSet message;
    message.Swap(&first_);
    Chunk chunk;
    if (status_.ok()) status_ = joiner_.has_value() ? joiner_->Next(&chunk) : stream_->Next(&chunk);
    if (!status_.ok()) {
      has_ended_ = true;
      EncodeError(status_, message.mutable_error());
      return message.SerializeAsString();
    }
    has_ended_ = chunk.row_count() == 0;
    encoder_.Encode(chunk, &message);
    AddReports(&message);
    return message.SerializeAsString();
  }
  bool has_ended() const override { return has_ended_; }

 private:
  Status Start(StorageService& storage) {
    if (fragment_->lists_rows()) HELIOS_TRY(ListRows(storage));
    HELIOS_TRY(stream_, storage.Scan(fragment_->request()));
    if (stream_ == nullptr) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("this server cannot carry out the steps of a scan");
    }
    // Each further chunk of a search costs a wider search.
    if (!fragment_->request().nearest.has_value() && fragment_->request().first_rows == 0) {
      joiner_.emplace(*stream_, /*is_read_whole=*/fragment_->request().steps != nullptr);
    }
    return Status::Ok();
  }

  // Reads the entries once more, for the keys alone: the scan itself gives no rows that its filter
  // refuses, and those were read too.
  Status ListRows(StorageService& storage) {
    ScanRequest request = fragment_->request();
    request.columns.clear();
    request.unread_columns.clear();
    request.filter = nullptr;
    request.work = nullptr;
    request.steps = nullptr;
    request.with_row_key = true;
    request.with_order_key = false;
    request.limit = kListedRowsMax + 1;
    HELIOS_TRY(const std::unique_ptr<ScanStream> entries, storage.Scan(std::move(request)));
    Chunk keys;
    do {
      HELIOS_TRY(entries->Next(&keys));
      for (size_t row = 0; row < keys.row_count(); ++row) {
        first_.add_row_keys(std::string(keys.column(0).View(row)));
      }
    } while (keys.row_count() > 0);
    if (static_cast<size_t>(first_.row_keys_size()) > kListedRowsMax) {
      first_.clear_row_keys();
      first_.set_has_more_row_keys(true);
    }
    return Status::Ok();
  }

  void AddReports(messages::FilteredResultSet* message) const {
    const SegmentReport segments = stream_->segment_report();
    message->mutable_segments()->set_read_count(segments.read_count);
    message->mutable_segments()->set_skipped_count(segments.skipped_count);
    message->mutable_segments()->set_fetched_count(segments.fetched_count);
    message->mutable_segments()->set_removed_count(segments.removed_count);
    if (const std::optional<NearestReport> nearest = stream_->nearest_report()) {
      message->mutable_search()->set_strategy(std::string(nearest->strategy));
      message->mutable_search()->set_passing_share(nearest->passing_share);
      message->mutable_search()->set_distance_count(nearest->distance_count);
    }
    for (const GroupReport& report : stream_->group_reports()) {
      messages::FilteredResultSet::Group* const group = message->add_groups();
      group->set_group(report.group);
      group->set_row_count(report.row_count);
      group->set_byte_count(report.byte_count);
      group->set_call_us(static_cast<uint64_t>(report.call_us));
      group->set_exchange(report.exchange);
    }
    for (const std::unique_ptr<RowFilter>& filter : fragment_->row_filters()) {
      message->add_filtered_counts(filter == nullptr ? 0 : filter->dropped_count());
    }
  }

  const std::unique_ptr<ReceivedFragment> fragment_;
  std::unique_ptr<ScanStream> stream_;
  std::optional<ChunkJoiner> joiner_;
  messages::FilteredResultSet first_;  // What goes along with the first rows.
  ChunkEncoder encoder_;
  bool has_ended_ = false;
  Status status_;  // After the members that Start fills.
};

}  // namespace

std::unique_ptr<FragmentAnswer> FragmentAnswer::Open(StorageService& storage,
                                                     std::unique_ptr<ReceivedFragment> fragment) {
  return std::make_unique<Answer>(storage, std::move(fragment));
}

}  // namespace helios::hidb

#include "storage_api/internal/received_rows.h"

#include <algorithm>
#include <numeric>
#include <optional>
#include <utility>
#include <vector>

#include "common/base/canceled.h"
#include "common/expr/evaluator.h"
#include "common/types/codec/key_codec.h"
#include "storage_api/internal/chunk_codec.h"
#include "storage_api/internal/vector_forms.h"
#include "storage_api/inverted_index.h"
#include "storage_api/partial_work.h"

namespace helios::hidb {
namespace {

// Reports outlive their scans, and name what lives forever.
std::string_view StrategyNamed(std::string_view name) {
  static constexpr std::string_view kStrategies[] = {"walk",          "return all",   "exact",
                                                     "filtered walk", "bridged walk", "probe",
                                                     "probe on disk", "block max"};
  const auto* const found = std::ranges::find(kStrategies, name);
  return found == std::end(kStrategies) ? "unknown" : *found;
}

// So often in a row a scan begins anew without getting further.
constexpr int kRestartsMax = 3;

// Whether each replica gives the same rows in the same order.
bool IsDeterministic(const ScanRequest& request) {
  return !request.any_order && !request.view.takes_newer &&
         request.view.timestamp != kTimestampMax && request.steps == nullptr &&
         !request.nearest.has_value() &&
         (request.work == nullptr || request.work->row_filters.empty());
}

// The compute side of a scan: what the rest of the filter refuses is dropped here.
class ReceivedRows final : public ScanStream {
 public:
  ReceivedRows(std::unique_ptr<RemoteScan> scan, ScanRequest request, expr::ExprPtr rest,
               bool varies_forms)
      : scan_(std::move(scan)),
        request_(std::move(request)),
        varies_forms_(varies_forms),
        decoder_(std::in_place, request_),
        rest_(std::move(rest)) {
    if (rest_ != nullptr) filter_.emplace(*rest_, *request_.context);
    if (request_.work != nullptr) dropped_counts_.resize(request_.work->row_filters.size());
    NoteReads();
  }

  Status Next(Chunk* out) override {
    *out = Chunk();
    while (!ended_) {
      if (request_.context != nullptr && request_.context->IsCanceled()) return Canceled();
      if (Status status = ReceiveNew(out); !status.ok()) return End(std::move(status));
      if (out->row_count() == 0) return End(Status::Ok());
      if (varies_forms_) {
        VaryForms(++chunk_count_ * 0x9e3779b97f4a7c15, request_.takes_scaled, out);
      }
      if (!filter_.has_value()) return Status::Ok();
      if (Status status = Filter(out); !status.ok()) return End(std::move(status));
      if (out->row_count() > 0) return Status::Ok();
    }
    return Status::Ok();
  }

  std::optional<NearestReport> nearest_report() const override { return search_; }
  SegmentReport segment_report() const override { return segments_; }
  std::vector<GroupReport> group_reports() const override { return groups_; }

 private:
  Status End(Status status) {
    ended_ = true;
    return status;
  }

  Status Receive(Chunk* out) {
    HELIOS_TRY(messages::FilteredResultSet message, scan_->Next());
    HELIOS_TRY(TakeReports(message));
    *out = Chunk();
    return decoder_->Decode(message, out);
  }

  // A scan that is lost with its leader begins anew at the same snapshot, and passes over the rows
  // that it has given.
  Status ReceiveNew(Chunk* out) {
    uint64_t repeated_count = 0;
    int restart_count = 0;
    while (true) {
      if (Status status = Receive(out); !status.ok()) {
        if (!status.Is(ErrorCode::kSerializationFailure) || !CanRestart() ||
            ++restart_count > kRestartsMax)
          return status;
        HELIOS_TRY(scan_->Start());
        decoder_.emplace(request_);
        std::ranges::fill(dropped_counts_, 0);
        repeated_count = received_count_;
        continue;
      }
      if (out->row_count() == 0) return repeated_count == 0 ? Status::Ok() : Malformed("answer");
      if (out->row_count() > repeated_count) break;
      repeated_count -= out->row_count();
    }
    if (repeated_count > 0) {
      auto rest = std::make_shared<Selection>();
      rest->resize(out->row_count() - repeated_count);
      std::iota(rest->begin(), rest->end(), repeated_count);
      out->Slice(std::move(rest));
    }
    received_count_ += out->row_count();
    return Status::Ok();
  }

  bool CanRestart() const {
    // What other groups have sent to the old leader is gone.
    if (request_.steps != nullptr && !request_.steps->run.empty()) return false;
    return received_count_ == 0 || IsDeterministic(request_);
  }

  Status Filter(Chunk* out) {
    auto selection = std::make_shared<Selection>();
    HELIOS_TRY(filter_->Select(*out, selection.get()));
    if (request_.limit != 0 && returned_ + selection->size() >= request_.limit) {
      selection->resize(request_.limit - returned_);
      ended_ = true;
    }
    returned_ += selection->size();
    if (selection->empty()) {
      *out = Chunk();
    } else if (selection->size() < out->row_count()) {
      out->Slice(std::move(selection));
    }
    return Status::Ok();
  }

  // What a SERIALIZABLE transaction reads, as far as the request tells.
  void NoteReads() {
    ReadSet* const reads = request_.view.reads;
    if (reads == nullptr) return;
    if (request_.nearest.has_value()) {
      reads->AddRange(request_.table->space, {});
      return;
    }
    if (request_.entries != nullptr) NoteEntries(*request_.entries);
    const SpaceId space = request_.index == nullptr ? request_.table->space : request_.index->space;
    for (const KeyRange& range : request_.ranges) reads->AddRange(space, range);
  }

  void NoteEntries(const EntryQuery& query) {
    ReadSet* const reads = request_.view.reads;
    const SpaceId index = request_.index->space;
    if (query.kind == EntryQuery::Kind::kWord) {
      reads->AddRange(index, {query.word, KeyPrefixEnd(query.word)});
    }
    for (const KeyRange& range : query.ranges) reads->AddRange(index, range);
    for (const EntryQuery& part : query.parts) NoteEntries(part);
  }

  Status TakeReports(const messages::FilteredResultSet& message) {
    segments_ = {message.segments().read_count(), message.segments().skipped_count(),
                 message.segments().fetched_count(), message.segments().removed_count()};
    if (message.has_search()) {
      search_ = {StrategyNamed(message.search().strategy()), message.search().passing_share(),
                 message.search().distance_count()};
    }
    groups_.clear();
    for (const messages::FilteredResultSet::Group& group : message.groups()) {
      groups_.push_back({.group = group.group(),
                         .row_count = group.row_count(),
                         .byte_count = group.byte_count(),
                         .call_us = static_cast<int64_t>(group.call_us()),
                         .exchange = group.exchange()});
    }
    if (static_cast<size_t>(message.filtered_counts_size()) != dropped_counts_.size()) {
      return Malformed("answer");
    }
    for (size_t i = 0; i < dropped_counts_.size(); ++i) {
      const uint64_t dropped_count = message.filtered_counts(static_cast<int>(i));
      if (dropped_count < dropped_counts_[i]) return Malformed("answer");
      request_.work->row_filters[i]->AddDropped(dropped_count - dropped_counts_[i]);
      dropped_counts_[i] = dropped_count;
    }
    if (request_.view.reads == nullptr) return Status::Ok();
    const SpaceId table = request_.table->space;
    for (const std::string& key : message.row_keys()) request_.view.reads->AddKey(table, key);
    if (message.has_more_row_keys()) request_.view.reads->AddRange(table, {});
    return Status::Ok();
  }

  const std::unique_ptr<RemoteScan> scan_;
  const ScanRequest request_;
  const bool varies_forms_;
  std::optional<ChunkDecoder> decoder_;
  const expr::ExprPtr rest_;
  std::optional<expr::Evaluator> filter_;  // Of `rest_`.
  std::vector<uint64_t> dropped_counts_;   // By row filter, as last told.
  std::optional<NearestReport> search_;
  SegmentReport segments_;
  std::vector<GroupReport> groups_;
  uint64_t chunk_count_ = 0;
  uint64_t received_count_ = 0;  // Rows.

  uint64_t returned_ = 0;  // Rows, counted if there is a filter here.
  bool ended_ = false;
};

}  // namespace

RemoteScan::~RemoteScan() {
  // The connection first: storage may wait for somebody to read from it.
  answers_.reset();
  if (!has_ended_) requester_.ReleaseRequest(request_.number());
}

Status RemoteScan::Start() {
  answers_.reset();
  if (!std::exchange(has_ended_, true)) requester_.ReleaseRequest(request_.number());
  request_.set_number(requester_.NewNumber());
  HELIOS_TRY(answers_, requester_.Send(request_, canceled_));
  has_ended_ = false;
  return Status::Ok();
}

Result<messages::FilteredResultSet> RemoteScan::Next() {
  HELIOS_CHECK(!has_ended_);
  if (answers_->has_ended()) {
    messages::Request request = requester_.NewRequest();
    request.mutable_scan_continuation()->set_scan(request_.number());
    HELIOS_TRY(answers_, requester_.Send(request, canceled_, request_.number()));
  }
  Result<messages::Answer> answer = answers_->Next();
  if (!answer.ok()) {
    // What storage refuses it does not hold.
    has_ended_ = !answers_->is_lost();
    return std::move(answer).status();
  }
  messages::FilteredResultSet rows;
  if (!answer->has_rows() || !rows.ParseFromString(answer->rows())) return Malformed("answer");
  has_ended_ = rows.has_error() || rows.row_count() == 0;
  if (rows.has_error()) return DecodeError(rows.error());
  return rows;
}

std::unique_ptr<ScanStream> ReceiveRows(std::unique_ptr<RemoteScan> scan, ScanRequest request,
                                        expr::ExprPtr rest, bool varies_forms) {
  return std::make_unique<ReceivedRows>(std::move(scan), std::move(request), std::move(rest),
                                        varies_forms);
}

void MakeResumable(ScanRequest* request) {
  const auto is_lookup = [](const KeyRange& range) {
    return !range.begin.empty() && range.end == KeyPrefixEnd(range.begin);
  };
  if (request->steps != nullptr || std::ranges::all_of(request->ranges, is_lookup)) return;
  request->view.takes_newer = false;
  if (request->table->sort_key.empty()) request->any_order = false;
}

}  // namespace helios::hidb

// Reads at storage on another machine, and what is asked about spaces.
#include <utility>

#include "storage_api/fragment.h"
#include "storage_api/internal/get_codec.h"
#include "storage_api/internal/layout_codec.h"
#include "storage_api/internal/own_rows.h"
#include "storage_api/internal/received_rows.h"
#include "storage_api/internal/remote_lease.h"
#include "storage_api/internal/requester.h"
#include "storage_api/internal/state_codec.h"
#include "storage_api/internal/view_codec.h"
#include "storage_api/remote_storage.h"
#include "storage_api/scan_columns.h"

namespace helios::hidb {
namespace {

// Of the protocol: older servers exchange no rows.
constexpr uint32_t kRunVersionMin = 3;

}  // namespace

Result<std::unique_ptr<SnapshotLease>> RemoteStorage::AcquireSnapshot(SnapshotHorizon horizon) {
  messages::Request request = requester_->NewRequest();
  request.mutable_snapshot()->set_horizon(static_cast<uint32_t>(horizon));
  HELIOS_TRY(const std::unique_ptr<AnswerReader> answers, requester_->Send(request));
  Result<messages::Answer> answer = answers->Next();
  if (answers->is_lost()) requester_->ReleaseRequest(request.number());
  HELIOS_TRY(answer.status());
  if (!answer->has_snapshot()) return MissingResult();
  return std::make_unique<RemoteLease>(*requester_, request.number(),
                                       answer->snapshot().timestamp());
}

Result<std::unique_ptr<ScanStream>> RemoteStorage::Scan(ScanRequest request) {
  const bool is_of_run = request.steps != nullptr && !request.steps->run.empty();
  if (is_of_run && requester_->version() < kRunVersionMin) return std::unique_ptr<ScanStream>();
  MakeResumable(&request);
  HELIOS_TRY(const auto reached, FindReachedRows(*this, request));
  HELIOS_TRY(SentFragment sent, EncodeFragment(request, reached.has_value() ? &*reached : nullptr));
  if (sent.bytes.empty()) return std::unique_ptr<ScanStream>();
  messages::Request message = requester_->NewRequest();
  message.set_scan(std::move(sent.bytes));
  const std::atomic<bool>* const canceled =
      request.context == nullptr ? nullptr : request.context->canceled;
  auto scan = std::make_unique<RemoteScan>(*requester_, std::move(message), canceled);
  HELIOS_TRY(scan->Start());
  return ReceiveRows(std::move(scan), std::move(request), std::move(sent.rest), varies_forms_);
}

Status RemoteStorage::Get(const GetRequest& request, Chunk* out, std::vector<bool>* found) {
  messages::Request message = requester_->NewRequest();
  EncodeGet(request, message.mutable_get());
  HELIOS_TRY(messages::Answer answer, requester_->Ask(message));
  return DecodeFound(request, answer.mutable_found_rows(), out, found);
}

Result<bool> RemoteStorage::Exists(SpaceId space, const KeyRange& range, const ReadView& view,
                                   std::string* key) {
  const KeySearch search{space, range};
  HELIOS_TRY(std::vector<std::optional<std::string>> found, FindFirst({&search, 1}, view));
  const bool exists = found[0].has_value();
  if (exists && key != nullptr) *key = *std::move(found[0]);
  return exists;
}

Result<std::vector<std::optional<std::string>>> RemoteStorage::FindFirst(
    std::span<const KeySearch> searches, const ReadView& view) {
  messages::Request request = requester_->NewRequest();
  messages::ExistsRequest* const to = request.mutable_exists();
  std::vector<WatchedRanges> watched;
  for (const KeySearch& search : searches) {
    if (view.reads != nullptr) view.reads->AddRange(search.space, search.range);
    messages::ExistsRequest::Search* const out = to->add_searches();
    out->set_space(search.space);
    EncodeRange(search.range, out->mutable_range());
    watched.push_back({search.space, {&search.range, 1}});
  }
  EncodeView(view, watched, to->mutable_view());
  HELIOS_TRY(messages::Answer answer, requester_->Ask(request));
  messages::Existence& existence = *answer.mutable_existence();
  if (static_cast<size_t>(existence.found_size()) != searches.size()) return MissingResult();
  std::vector<std::optional<std::string>> keys(searches.size());
  for (size_t i = 0; i < keys.size(); ++i) {
    messages::Existence::Found& found = *existence.mutable_found(static_cast<int>(i));
    if (found.has_key()) keys[i] = std::move(*found.mutable_key());
  }
  return keys;
}

Result<std::vector<KeyRange>> RemoteStorage::SplitRange(SpaceId space, const KeyRange& range,
                                                        size_t part_count) {
  messages::Request request = requester_->NewRequest();
  request.mutable_split()->set_space(space);
  EncodeRange(range, request.mutable_split()->mutable_range());
  request.mutable_split()->set_part_count(part_count);
  HELIOS_TRY(const messages::Answer answer, requester_->Ask(request));
  if (!answer.has_ranges()) return MissingResult();
  std::vector<KeyRange> parts;
  HELIOS_TRY(DecodeRanges(answer.ranges().ranges(), &parts));
  return parts;
}

uint64_t RemoteStorage::EstimateRows(SpaceId space) {
  messages::Request request = requester_->NewRequest();
  request.mutable_estimate_rows()->set_space(space);
  Result<messages::Answer> answer = requester_->Ask(request);
  return answer.ok() ? answer->statistics().row_count() : 0;
}

SpaceStatistics RemoteStorage::Statistics(SpaceId space) {
  messages::Request request = requester_->NewRequest();
  request.mutable_statistics()->set_space(space);
  Result<messages::Answer> answer = requester_->Ask(request);
  if (!answer.ok()) return {};
  return {answer->statistics().row_count(), answer->statistics().total_bytes()};
}

// --- segments and vector indexes

Status RemoteStorage::MakeSegments(const std::shared_ptr<const TableLayout>& table) {
  messages::Request request = requester_->NewRequest();
  EncodeLayout(*table, request.mutable_make_segments()->mutable_table());
  return requester_->Ask(request).status();
}

std::vector<SegmentState> RemoteStorage::ListSegments(SpaceId table) {
  messages::Request request = requester_->NewRequest();
  request.mutable_list_segments()->set_space(table);
  Result<messages::Answer> answer = requester_->Ask(request);
  if (!answer.ok()) return {};
  Result<std::vector<SegmentState>> segments = DecodeSegments(answer->segments());
  return segments.ok() ? *std::move(segments) : std::vector<SegmentState>();
}

Status RemoteStorage::OpenVectorIndex(const IndexLayout& index, const VectorIndexBuild& build) {
  messages::Request request = requester_->NewRequest();
  EncodeLayout(index, request.mutable_open_vector_index()->mutable_index());
  HELIOS_TRY(const std::unique_ptr<AnswerReader> answers,
             requester_->Send(request, build.canceled));
  while (!answers->has_ended()) {
    HELIOS_TRY(const messages::Answer answer, answers->Next());
    if (build.progress == nullptr || !answer.has_progress()) continue;
    build.progress(answer.progress().done_count(), answer.progress().total_count());
  }
  return Status::Ok();
}

Status RemoteStorage::CheckVectorMemory(const IndexLayout& index, uint64_t vector_count) {
  messages::Request request = requester_->NewRequest();
  messages::CheckVectorMemoryRequest* const to = request.mutable_check_vector_memory();
  EncodeVectors(*index.vector, to->mutable_vectors());
  to->set_vector_count(vector_count);
  to->set_space(index.space);
  return requester_->Ask(request).status();
}

}  // namespace helios::hidb

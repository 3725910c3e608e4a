// What is read at storage for another server.
#include <algorithm>
#include <utility>

#include "common/sys/mutex.h"
#include "storage_api/fragment.h"
#include "storage_api/internal/get_codec.h"
#include "storage_api/internal/layout_codec.h"
#include "storage_api/internal/served_call.h"
#include "storage_api/internal/state_codec.h"
#include "storage_api/internal/value_codec.h"
#include "storage_api/internal/view_codec.h"

namespace helios::hidb {
namespace {

// The first part of an answer has few messages: who wants few rows does not wait for others. Each
// part has twice as many as the one before.
constexpr size_t kFirstPartSize = 2;
constexpr size_t kPartSizeMax = 64;
constexpr size_t kPartBytesMax = 8 << 20;

// Writes the next part of the answer to a scan.
Status ServePart(ServedCall& call, PeerHoldings::OpenScan& scan) {
  size_t byte_count = 0;
  for (size_t count = 1;; ++count) {
    messages::Answer answer;
    answer.set_rows(scan.answer->Next());
    HELIOS_TRY(call.held.CheckView(scan.snapshot));
    byte_count += answer.rows().size();
    if (scan.answer->has_ended() || count >= scan.part_size || byte_count >= kPartBytesMax) {
      call.last = std::move(answer);
      break;
    }
    if (!call.answers.Write(answer, /*is_last=*/false)) break;
  }
  scan.part_size = std::min(2 * scan.part_size, kPartSizeMax);
  return Status::Ok();
}

Status ServeScan(ServedCall& call) {
  HELIOS_TRY(std::unique_ptr<ReceivedFragment> fragment,
             DecodeFragment(call.request.scan(), call.memory, call.canceled.get()));
  const Timestamp snapshot = fragment->request().view.timestamp;
  HELIOS_TRY(call.held.CheckView(snapshot));
  const uint64_t number = call.request.number();
  // All rows of steps are wanted, and an aggregate gives even few of them in many chunks.
  const size_t part_size = fragment->request().steps != nullptr ? kPartSizeMax : kFirstPartSize;
  PeerHoldings::OpenScan& scan =
      call.held.AddScan(number, {.canceled = call.canceled,
                                 .answer = FragmentAnswer::Open(call.storage, std::move(fragment)),
                                 .snapshot = snapshot,
                                 .part_size = part_size});
  Status status = ServePart(call, scan);
  call.held.LeaveScan(number);
  return status;
}

Status ServeContinuation(ServedCall& call) {
  const uint64_t number = call.request.scan_continuation().scan();
  PeerHoldings::OpenScan* const scan = call.held.EnterScan(number);
  if (scan == nullptr) {
    return Error(ErrorCode::kSerializationFailure)
        .Message("storage does not have the scan any more, because another server answers now")
        .Hint("The transaction might succeed if retried.");
  }
  Status status = ServePart(call, *scan);
  call.held.LeaveScan(number);
  return status;
}

Status ServeSnapshot(ServedCall& call) {
  HELIOS_TRY(const SnapshotHorizon horizon,
             ToEnum(call.request.snapshot().horizon(), SnapshotHorizon::kStored));
  HELIOS_TRY(std::unique_ptr<SnapshotLease> lease, call.storage.AcquireSnapshot(horizon));
  call.last.mutable_snapshot()->set_timestamp(lease->timestamp());
  call.held.AddSnapshot(call.request.number(), std::move(lease));
  return Status::Ok();
}

Status ServeGet(ServedCall& call) {
  ReceivedGet received(call.memory);
  HELIOS_TRY(received.Decode(call.request.get(), call.held));
  Chunk rows;
  std::vector<bool> found;
  HELIOS_TRY(call.storage.Get(received.request(), &rows, &found));
  HELIOS_TRY(call.held.CheckView(received.request().view.timestamp));
  EncodeFound(rows, found, call.last.mutable_found_rows());
  return Status::Ok();
}

Status ServeExists(ServedCall& call) {
  const messages::ExistsRequest& from = call.request.exists();
  std::vector<KeySearch> searches;
  for (const messages::ExistsRequest::Search& search : from.searches()) {
    HELIOS_TRY(KeyRange range, DecodeRange(search.range()));
    searches.push_back({search.space(), std::move(range)});
  }
  ReceivedView view(call.memory);
  HELIOS_TRY(view.Decode(from.view()));
  HELIOS_TRY(call.held.CheckView(view.view().timestamp));
  HELIOS_TRY(const std::vector<std::optional<std::string>> found,
             call.storage.FindFirst(searches, view.view()));
  HELIOS_TRY(call.held.CheckView(view.view().timestamp));
  messages::Existence* const out = call.last.mutable_existence();
  for (const std::optional<std::string>& key : found) {
    messages::Existence::Found* const to = out->add_found();
    if (key.has_value()) to->set_key(*key);
  }
  return Status::Ok();
}

Status ServeSplit(ServedCall& call) {
  const messages::SplitRequest& from = call.request.split();
  HELIOS_TRY(const KeyRange range, DecodeRange(from.range()));
  constexpr uint64_t kPartsMax = 1 << 16;
  const auto part_count = std::clamp<uint64_t>(from.part_count(), 1, kPartsMax);
  HELIOS_TRY(const std::vector<KeyRange> parts,
             call.storage.SplitRange(from.space(), range, part_count));
  messages::KeyRanges* const out = call.last.mutable_ranges();
  for (const KeyRange& part : parts) EncodeRange(part, out->add_ranges());
  return Status::Ok();
}

// --- segments and vector indexes

Status ServeMakeSegments(ServedCall& call) {
  HELIOS_TRY(TableLayout table,
             DecodeLayout(call.request.make_segments().table(), /*types=*/nullptr));
  return call.storage.MakeSegments(std::make_shared<const TableLayout>(std::move(table)));
}

Status ServeOpenVectorIndex(ServedCall& call) {
  // Whoever opens an index reads none of its table's columns.
  HELIOS_TRY(const IndexLayout index, DecodeLayout(call.request.open_vector_index().index(),
                                                   /*column_count=*/UINT16_MAX));
  if (!index.vector.has_value()) return Malformed("index");
  sys::Mutex mutex;  // Any of the threads that build may tell.
  const auto tell = [&](uint64_t done_count, uint64_t total_count) {
    messages::Answer answer;
    answer.mutable_progress()->set_done_count(done_count);
    answer.mutable_progress()->set_total_count(total_count);
    const sys::MutexLock lock(mutex);
    if (!call.answers.Write(answer, /*is_last=*/false)) call.canceled->store(true);
  };
  return call.storage.OpenVectorIndex(index, {.canceled = call.canceled.get(), .progress = tell});
}

Status ServeCheckVectorMemory(ServedCall& call) {
  const messages::CheckVectorMemoryRequest& from = call.request.check_vector_memory();
  IndexLayout index;
  index.space = from.space();
  HELIOS_TRY(index.vector, DecodeVectors(from.vectors()));
  return call.storage.CheckVectorMemory(index, from.vector_count());
}

}  // namespace

Status ServeRead(ServedCall& call) {
  using messages::Request;
  switch (call.request.call_case()) {
    case Request::kScan:
      return ServeScan(call);
    case Request::kScanContinuation:
      return ServeContinuation(call);
    case Request::kSnapshot:
      return ServeSnapshot(call);
    case Request::kGet:
      return ServeGet(call);
    case Request::kExists:
      return ServeExists(call);
    case Request::kSplit:
      return ServeSplit(call);
    case Request::kEstimateRows:
      call.last.mutable_statistics()->set_row_count(
          call.storage.EstimateRows(call.request.estimate_rows().space()));
      return Status::Ok();
    case Request::kStatistics: {
      const SpaceStatistics known = call.storage.Statistics(call.request.statistics().space());
      call.last.mutable_statistics()->set_row_count(known.row_count);
      call.last.mutable_statistics()->set_total_bytes(known.total_bytes);
      return Status::Ok();
    }
    case Request::kMakeSegments:
      return ServeMakeSegments(call);
    case Request::kListSegments:
      EncodeSegments(call.storage.ListSegments(call.request.list_segments().space()),
                     call.last.mutable_segments());
      return Status::Ok();
    case Request::kOpenVectorIndex:
      return ServeOpenVectorIndex(call);
    case Request::kCheckVectorMemory:
      return ServeCheckVectorMemory(call);
    default:
      return UnknownCall();
  }
}

}  // namespace helios::hidb

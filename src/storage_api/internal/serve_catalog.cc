// Identifiers, the catalog and the group, for another server.
#include <utility>

#include "storage_api/internal/served_call.h"
#include "storage_api/internal/state_codec.h"
#include "storage_api/internal/value_codec.h"

namespace helios::hidb {
namespace {

constexpr size_t kCatalogPartBytes = 1 << 20;

SequenceOptions DecodeOptions(const messages::SequenceOptions& options) {
  return {.start = options.start(),
          .increment = options.increment(),
          .minimum = options.minimum(),
          .maximum = options.maximum(),
          .cycle = options.cycle(),
          .name = options.name()};
}

// In parts: the catalog may be larger than a connection should carry at once.
Status ServeLoadCatalog(ServedCall& call) {
  HELIOS_TRY(const std::vector<CatalogRecord> records, call.storage.LoadCatalog());
  call.last.mutable_catalog();
  size_t byte_count = 0;
  for (const CatalogRecord& record : records) {
    EncodeRecord(record, call.last.mutable_catalog()->add_records());
    byte_count += record.key.size() + (record.value.has_value() ? record.value->size() : 0);
    if (byte_count < kCatalogPartBytes) continue;
    if (!call.answers.Write(call.last, /*is_last=*/false)) return Status::Ok();
    call.last.mutable_catalog()->Clear();
    byte_count = 0;
  }
  return Status::Ok();
}

}  // namespace

Status ServeIdentifier(ServedCall& call) {
  using messages::Request;
  const Request& request = call.request;
  switch (request.call_case()) {
    case Request::kAllocateRowIds: {
      const messages::AllocateRowIdsRequest& from = request.allocate_row_ids();
      if (from.count() == 0) return Malformed("request");
      HELIOS_TRY(const uint64_t first, call.storage.AllocateRowIds(from.space(), from.count()));
      call.last.mutable_identifier()->set_first(first);
      return Status::Ok();
    }
    case Request::kAllocateOids: {
      if (request.allocate_oids().count() == 0) return Malformed("request");
      HELIOS_TRY(const uint32_t first, call.storage.AllocateOids(request.allocate_oids().count()));
      call.last.mutable_identifier()->set_first(first);
      return Status::Ok();
    }
    case Request::kNextSequenceValue: {
      const messages::ReadSequenceRequest& from = request.next_sequence_value();
      HELIOS_TRY(const SequenceRange range,
                 call.storage.TakeSequenceValues(from.sequence(), DecodeOptions(from.options()),
                                                 from.more_count() + 1));
      call.last.mutable_sequence_value()->set_value(range.first);
      call.last.mutable_sequence_value()->set_more_count(range.count - 1);
      return Status::Ok();
    }
    case Request::kSetSequence: {
      const messages::SequenceState& state = request.set_sequence().state();
      return call.storage.SetSequence(request.set_sequence().sequence(),
                                      {.last_value = state.last_value(),
                                       .is_called = state.is_called(),
                                       .only_forward = state.only_forward()});
    }
    case Request::kReadSequence: {
      const messages::ReadSequenceRequest& from = request.read_sequence();
      HELIOS_TRY(const SequenceState state,
                 call.storage.ReadSequence(from.sequence(), DecodeOptions(from.options())));
      call.last.mutable_sequence_state()->set_last_value(state.last_value);
      call.last.mutable_sequence_state()->set_is_called(state.is_called);
      return Status::Ok();
    }
    default:
      return UnknownCall();
  }
}

Status ServeCatalog(ServedCall& call) {
  using messages::Request;
  switch (call.request.call_case()) {
    case Request::kLoadCatalog:
      return ServeLoadCatalog(call);
    case Request::kCatalogVersionNow:
      return Status::Ok();  // The notice that goes with every answer says it.
    case Request::kReplication:
      EncodeReplication(call.storage.Replication(), call.last.mutable_replication());
      return Status::Ok();
    default:
      return UnknownCall();
  }
}

}  // namespace helios::hidb

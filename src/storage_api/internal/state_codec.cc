#include "storage_api/internal/state_codec.h"

#include <limits>

#include "storage_api/internal/value_codec.h"

namespace helios::hidb {

void EncodeSegments(const std::vector<SegmentState>& segments, messages::SegmentStates* out) {
  for (const SegmentState& segment : segments) {
    messages::SegmentState* const to = out->add_segments();
    to->set_id(segment.id);
    to->set_compression(static_cast<uint32_t>(segment.compression));
    to->set_row_count(segment.row_count);
    to->set_changed_count(segment.changed_count);
    to->set_is_read(segment.is_read);
    for (const SegmentColumnState& column : segment.columns) {
      messages::SegmentState::Column* const one = to->add_columns();
      one->set_column(column.column);
      one->set_encodings(column.encodings);
      one->set_null_count(column.null_count);
      one->set_distinct_count(column.distinct_count);
      one->set_plain_bytes(column.plain_bytes);
      one->set_encoded_bytes(column.encoded_bytes);
    }
  }
}

Result<std::vector<SegmentState>> DecodeSegments(const messages::SegmentStates& segments) {
  std::vector<SegmentState> decoded;
  for (const messages::SegmentState& from : segments.segments()) {
    SegmentState& segment = decoded.emplace_back();
    segment.id = from.id();
    HELIOS_TRY(segment.compression, ToEnum(from.compression(), CompressionMode::kArchiveHigh));
    if (segment.compression < CompressionMode::kQueryLow) return Malformed("segment");
    segment.row_count = from.row_count();
    segment.changed_count = from.changed_count();
    segment.is_read = from.is_read();
    for (const messages::SegmentState::Column& column : from.columns()) {
      if (column.column() > std::numeric_limits<uint16_t>::max()) return Malformed("segment");
      segment.columns.push_back({.column = static_cast<uint16_t>(column.column()),
                                 .encodings = column.encodings(),
                                 .null_count = column.null_count(),
                                 .distinct_count = column.distinct_count(),
                                 .plain_bytes = column.plain_bytes(),
                                 .encoded_bytes = column.encoded_bytes()});
    }
  }
  return decoded;
}

void EncodeReplication(const ReplicationState& state, messages::ReplicationState* out) {
  out->set_is_replicated(state.is_replicated);
  out->set_written(state.written);
  out->set_applied(state.applied);
  out->set_applied_commit_us(state.applied_commit_us);
  out->set_leader(state.leader);
  out->set_term(state.term);
  out->set_is_degraded(state.is_degraded);
  for (const ReplicationState::Member& member : state.members) {
    messages::ReplicationState::Member* const to = out->add_members();
    to->set_address(member.address);
    to->set_is_witness(member.is_witness);
    to->set_is_connected(member.is_connected);
    to->set_is_streaming(member.is_streaming);
    to->set_sent(member.sent);
    to->set_durable(member.durable);
    to->set_applied(member.applied);
    to->set_heard_us(member.heard_us);
  }
}

ReplicationState DecodeReplication(const messages::ReplicationState& state) {
  ReplicationState decoded;
  decoded.is_replicated = state.is_replicated();
  decoded.written = state.written();
  decoded.applied = state.applied();
  decoded.applied_commit_us = state.applied_commit_us();
  decoded.leader = state.leader();
  decoded.term = state.term();
  decoded.is_degraded = state.is_degraded();
  for (const messages::ReplicationState::Member& member : state.members()) {
    decoded.members.push_back({.address = member.address(),
                               .is_witness = member.is_witness(),
                               .is_connected = member.is_connected(),
                               .is_streaming = member.is_streaming(),
                               .sent = member.sent(),
                               .durable = member.durable(),
                               .applied = member.applied(),
                               .heard_us = member.heard_us()});
  }
  return decoded;
}

void EncodeRecord(const CatalogRecord& record, messages::CatalogRecord* out) {
  out->set_key(record.key);
  if (record.value.has_value()) out->set_value(*record.value);
}

CatalogRecord DecodeRecord(const messages::CatalogRecord& record) {
  CatalogRecord decoded{record.key(), std::nullopt};
  if (record.has_value()) decoded.value = record.value();
  return decoded;
}

}  // namespace helios::hidb

// What people ask to see of storage: its segments and its place in the group.
#pragma once

#include <vector>

#include "catalog.pb.h"
#include "common/base/status.h"
#include "reads.pb.h"
#include "storage_api/replication.h"
#include "storage_api/segment_state.h"
#include "storage_api/storage_service.h"

namespace helios::hidb {

void EncodeSegments(const std::vector<SegmentState>& segments, messages::SegmentStates* out);
Result<std::vector<SegmentState>> DecodeSegments(const messages::SegmentStates& segments);

void EncodeReplication(const ReplicationState& state, messages::ReplicationState* out);
ReplicationState DecodeReplication(const messages::ReplicationState& state);

void EncodeRecord(const CatalogRecord& record, messages::CatalogRecord* out);
CatalogRecord DecodeRecord(const messages::CatalogRecord& record);

}  // namespace helios::hidb

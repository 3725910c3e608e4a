#pragma once

#include <algorithm>
#include <memory>
#include <vector>

#include "storage_api/groups.h"
#include "storage_api/storage_service.h"
#include "storage_api/write_set.h"

namespace helios::router {

// What a commit does in one group.
struct Participant {
  hidb::GroupId group = 0;
  bool has_buffered = false;
  hidb::WriteSet::StagedList staged;
  std::vector<hidb::SpaceId> dropped_spaces;
  std::vector<hidb::DroppedColumn> dropped_columns;
  // Of group 0: the catalog changes, or something else that only it can decide.
  bool must_decide = false;
  // Null: there are none, or no other group changes. Then those of the request are all this one's.
  std::unique_ptr<hidb::WriteSet> writes;

  bool has_writes() const { return has_buffered || !staged.empty(); }
  // Otherwise the transaction has only locks there, or reads to validate.
  bool changes() const {
    return has_writes() || must_decide || !dropped_spaces.empty() || !dropped_columns.empty();
  }
};

// A serializable transaction that writes nothing reads one snapshot, and needs no validation.
inline bool IsValidated(const hidb::CommitRequest& request) {
  return request.reads != nullptr && request.writes != nullptr && !request.writes->empty();
}

}  // namespace helios::router

#pragma once

#include <atomic>
#include <memory>
#include <utility>
#include <vector>

#include "query/files/table.h"
#include "query/session/session_type_lookup.h"

namespace helios::compute {

class SessionState;

// What a session finds by name: the catalog's objects, and files on the server.
//
// Thread safety: any thread, but OpenFiles from the session's.
class SessionLookup : public SessionTypeLookup, public files::Opener {
 public:
  // `state` outlives the object.
  SessionLookup(std::shared_ptr<const catalog::Snapshot> snapshot, std::vector<Oid> search_path,
                Oid role, SessionState& state)
      : SessionTypeLookup(std::move(snapshot), std::move(search_path), role),
        role_(role),
        state_(state) {}

  // 42501 unless the role may read the server's files, or those of some bucket.
  Status RequireReading() const override;
  // 42501 unless it may read these, before any file is looked at.
  Result<std::shared_ptr<const files::Table>> OpenFiles(files::Request request) const override;

 private:
  const Oid role_;
  SessionState& state_;
};

// Finds the store of an object. 42501 unless the role may read or write there.
Result<files::FilePath> LocateObject(SessionState& state, const catalog::Snapshot& snapshot,
                                     Oid role, const std::string& url, bool writes);

}  // namespace helios::compute

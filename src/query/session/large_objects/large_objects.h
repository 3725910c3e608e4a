#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/catalog/acl.h"
#include "common/catalog/objects.h"
#include "query/session/large_objects/spaces.h"
#include "query/session/session_state.h"
#include "storage_api/storage_service.h"

namespace helios::compute {

// How large objects lie in storage: docs/formats/large-objects.md.
inline constexpr int64_t kLargeObjectPageBytes = 2048;
// Pages are numbered by an int4.
inline constexpr int64_t kLargeObjectBytesMax = int64_t{INT32_MAX} * kLargeObjectPageBytes;

struct LargeObject {
  Oid oid = kInvalidOid;
  Oid owner = kInvalidOid;
  std::optional<catalog::Acl> acl;  // Absent: the owner has everything.
  std::string comment;
};

// The large object as something with an owner and an acl, for those who ask about rights.
catalog::Extension AsObject(const LargeObject& object);
// Whether the current role has all these privileges, or may do what only the owner may. With
// lo_compat_privileges everybody may everything.
bool MayUse(SessionState& state, const catalog::Snapshot& snapshot, const LargeObject& object,
            catalog::PrivilegeMask privileges);

// What a reader of large objects sees: a snapshot, and the writes of earlier commands above it.
struct LargeObjectView {
  std::shared_ptr<hidb::SnapshotLease> lease;  // Shared with the transaction.
  hidb::CommandId before_command = 0;
};

// The large objects of a database as a session reads and changes them, in its transaction.
//
// Whoever changes an object holds the lock on its record until the transaction ends, which stands
// for locks on all its pages. In READ COMMITTED it then sees the newest state; above that, a page
// that changed since the snapshot ends in 40001.
//
// Thread safety: none; the session's thread. Requires: a transaction is open.
class LargeObjects {
 public:
  explicit LargeObjects(SessionState& state) : LargeObjects(state, state.database_oid()) {}
  // Of another database than the session's.
  LargeObjects(SessionState& state, Oid database) : state_(state), layouts_(LayoutsOf(database)) {}

  // What the running statement sees; outside of one, as of NewestView.
  Result<LargeObjectView> StatementView();
  // What the transaction has done so far, over a new snapshot in READ COMMITTED.
  Result<LargeObjectView> NewestView();

  // --- reading
  Result<std::optional<LargeObject>> Find(Oid oid, const LargeObjectView& view);
  // 42704 when there is none.
  Result<LargeObject> Require(Oid oid, const LargeObjectView& view);
  // In the order of their OIDs.
  Status ForEach(const LargeObjectView& view, const std::function<void(const LargeObject&)>& visit);
  Result<int64_t> Size(Oid oid, const LargeObjectView& view);
  // Appends up to `byte_count` bytes from `offset` on. What was never written is zeros.
  Status Read(Oid oid, int64_t offset, int64_t byte_count, const LargeObjectView& view,
              std::string* out);
  // Rows of pg_largeobject, of all objects or of one.
  Result<std::unique_ptr<hidb::ScanStream>> ScanPages(std::span<const uint32_t> columns,
                                                      std::optional<Oid> oid,
                                                      const LargeObjectView& view);

  // --- changing; 25006, which names `what`, in a read-only transaction
  Status CheckWritable(std::string_view what);
  // `oid` 0: one is chosen. 23505 when there is an object of this OID.
  Result<Oid> Create(Oid oid, Oid owner);
  // Locks the object and returns it as it is then. 42704, 40001.
  Result<LargeObject> Lock(Oid oid);
  // These require that the object is locked, or that this transaction has made it.
  Status Put(const LargeObject& object);
  Status Drop(Oid oid);
  Status Write(Oid oid, int64_t offset, std::string_view bytes);
  // Cuts the object or fills it up with zeros.
  Status Truncate(Oid oid, int64_t byte_count);
  // Adds all objects of another database. Requires: there are none here, and nobody changes those.
  Status CopyFrom(LargeObjects& source);

 private:
  hidb::ReadView ReadAt(const LargeObjectView& view);
  Status LockRecord(Oid oid);
  // 40001 when one of the pages changed after the snapshot of a transaction that keeps its own.
  Status CheckUnchanged(Oid oid, std::span<const int32_t> pages);
  Result<std::string> ReadPage(Oid oid, int32_t page, const LargeObjectView& view);
  Status PutPage(Oid oid, int32_t page, std::string data, hidb::CommandId command);
  // Deletes the pages from `first` on.
  Status DropPages(Oid oid, int32_t first, hidb::CommandId command);
  // Between pieces of a long write.
  Status Rest();

  SessionState& state_;
  const LargeObjectLayouts layouts_;
};

}  // namespace helios::compute

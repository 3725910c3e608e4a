#include "query/session/large_objects/large_objects.h"

#include <algorithm>

#include "common/base/canceled.h"
#include "common/base/growing_reservation.h"
#include "query/session/access/privileges.h"
#include "query/session/large_objects/records.h"
#include "query/session/snapshot_catalog.h"

namespace helios::compute {

namespace {

using catalog::Privilege;
using catalog::PrivilegeMask;

// Buffered writes beyond this go to disk before the commit.
constexpr size_t kStageBytes = 32 << 20;
// Of one value: PostgreSQL's bound for all of them.
constexpr size_t kValueBytesMax = 0x3fffffff - 4;

Status ConcurrentUpdate() {
  return Error(ErrorCode::kSerializationFailure)
      .Message("could not serialize access due to concurrent update");
}

}  // namespace

catalog::Extension AsObject(const LargeObject& object) {
  catalog::Extension thing;
  thing.oid = object.oid;
  thing.name = std::to_string(object.oid);
  thing.owner = object.owner;
  constexpr auto kAll = static_cast<PrivilegeMask>(Privilege::kSelect) |
                        static_cast<PrivilegeMask>(Privilege::kUpdate);
  thing.acl = object.acl.value_or(catalog::Acl{{object.owner, object.owner, kAll, 0}});
  return thing;
}

bool MayUse(SessionState& state, const catalog::Snapshot& snapshot, const LargeObject& object,
            PrivilegeMask privileges) {
  return state.settings().Bool("lo_compat_privileges") ||
         HasPrivilege(snapshot, state.role(), AsObject(object), privileges);
}

// --- what is seen

Result<LargeObjectView> LargeObjects::StatementView() {
  const StatementFrame* statement = state_.frames().statement();
  if (statement == nullptr) return NewestView();
  return LargeObjectView{statement->lease, statement->reads_before};
}

Result<LargeObjectView> LargeObjects::NewestView() {
  HELIOS_TRY(TakeSnapshotOfCatalog(state_));
  HELIOS_TRY(state_.txn().TakeSnapshot());
  return LargeObjectView{state_.txn().lease(), state_.txn().command() + 1};
}

hidb::ReadView LargeObjects::ReadAt(const LargeObjectView& view) {
  Transaction& txn = state_.txn();
  return {view.lease->timestamp(), &txn.writes(), view.before_command, txn.reads()};
}

// --- reading

Result<std::optional<LargeObject>> LargeObjects::Find(Oid oid, const LargeObjectView& view) {
  hidb::GetRequest request;
  request.table = layouts_.objects;
  request.row_keys = {ObjectKey(oid)};
  request.columns = {0, 1, 2, 3};
  request.view = ReadAt(view);
  Chunk rows;
  std::vector<bool> found;
  HELIOS_TRY(state_.storage().Get(request, &rows, &found));
  if (!found[0]) return std::optional<LargeObject>();
  HELIOS_TRY(LargeObject object, DecodeLargeObject(rows, 0));
  return std::optional<LargeObject>(std::move(object));
}

Result<LargeObject> LargeObjects::Require(Oid oid, const LargeObjectView& view) {
  HELIOS_TRY(std::optional<LargeObject> found, Find(oid, view));
  if (found.has_value()) return std::move(*found);
  return Error(ErrorCode::kUndefinedObject).Message("large object {} does not exist", oid);
}

Status LargeObjects::ForEach(const LargeObjectView& view,
                             const std::function<void(const LargeObject&)>& visit) {
  hidb::ScanRequest request;
  request.table = layouts_.objects;
  request.ranges.emplace_back();
  request.columns = {0, 1, 2, 3};
  request.view = ReadAt(view);
  HELIOS_TRY(const auto stream, state_.storage().Scan(std::move(request)));
  Chunk rows;
  while (true) {
    HELIOS_TRY(stream->Next(&rows));
    if (rows.row_count() == 0) return Status::Ok();
    if (state_.canceled().load()) return Canceled();
    for (size_t row = 0; row < rows.row_count(); ++row) {
      HELIOS_TRY(const LargeObject object, DecodeLargeObject(rows, row));
      visit(object);
    }
  }
}

Result<std::unique_ptr<hidb::ScanStream>> LargeObjects::ScanPages(std::span<const uint32_t> columns,
                                                                  std::optional<Oid> oid,
                                                                  const LargeObjectView& view) {
  hidb::ScanRequest request;
  request.table = layouts_.pages;
  request.ranges.push_back(oid.has_value() ? PagesFrom(*oid, 0) : hidb::KeyRange());
  request.columns.assign(columns.begin(), columns.end());
  request.view = ReadAt(view);
  return state_.storage().Scan(std::move(request));
}

Result<int64_t> LargeObjects::Size(Oid oid, const LargeObjectView& view) {
  hidb::ScanRequest request;
  request.table = layouts_.pages;
  request.ranges.push_back(PagesFrom(oid, 0));
  request.reverse = true;
  request.limit = 1;
  request.columns = {1, 2};
  request.view = ReadAt(view);
  HELIOS_TRY(const auto stream, state_.storage().Scan(std::move(request)));
  Chunk rows;
  HELIOS_TRY(stream->Next(&rows));
  if (rows.row_count() == 0) return 0;
  return rows.column(0).At<int32_t>(0) * kLargeObjectPageBytes +
         static_cast<int64_t>(rows.column(1).View(0).size());
}

Status LargeObjects::Read(Oid oid, int64_t offset, int64_t byte_count, const LargeObjectView& view,
                          std::string* out) {
  if (byte_count <= 0 || offset >= kLargeObjectBytesMax) return Status::Ok();
  const int64_t end = std::min(offset + byte_count, kLargeObjectBytesMax);
  const auto last_page = static_cast<int32_t>((end - 1) / kLargeObjectPageBytes);
  hidb::ScanRequest request;
  request.table = layouts_.pages;
  request.ranges.push_back(PagesFrom(oid, static_cast<int32_t>(offset / kLargeObjectPageBytes)));
  if (last_page < INT32_MAX) request.ranges[0].end = PageKey(oid, last_page + 1);
  request.columns = {1, 2};
  request.view = ReadAt(view);
  HELIOS_TRY(const auto stream, state_.storage().Scan(std::move(request)));
  GrowingReservation memory(&state_.memory());
  // Appends the data, with zeros for what is missing before it.
  const auto append = [&](int64_t gap, std::string_view data) -> Status {
    if (out->size() + gap + data.size() > kValueBytesMax) {
      return Error(ErrorCode::kProgramLimitExceeded)
          .Message("large object read request is too large");
    }
    HELIOS_TRY(memory.Add(gap + data.size()));
    out->append(gap, '\0');
    out->append(data);
    offset += gap + static_cast<int64_t>(data.size());
    return Status::Ok();
  };
  Chunk rows;
  while (true) {
    HELIOS_TRY(stream->Next(&rows));
    if (rows.row_count() == 0) break;
    if (state_.canceled().load()) return Canceled();
    for (size_t row = 0; row < rows.row_count(); ++row) {
      const int64_t begin = rows.column(0).At<int32_t>(row) * kLargeObjectPageBytes;
      std::string_view data = rows.column(1).View(row);
      const int64_t gap = std::max<int64_t>(begin - offset, 0);
      if (offset > begin) data.remove_prefix(std::min<size_t>(offset - begin, data.size()));
      data = data.substr(0, std::max<int64_t>(end - offset - gap, 0));
      HELIOS_TRY(append(gap, data));
    }
  }
  if (offset >= end) return Status::Ok();
  // Pages behind those that were read say whether the object goes on.
  HELIOS_TRY(const int64_t size, Size(oid, view));
  return size > offset ? append(std::min(size, end) - offset, "") : Status::Ok();
}

Result<std::string> LargeObjects::ReadPage(Oid oid, int32_t page, const LargeObjectView& view) {
  hidb::GetRequest request;
  request.table = layouts_.pages;
  request.row_keys = {PageKey(oid, page)};
  request.columns = {2};
  request.view = ReadAt(view);
  Chunk rows;
  std::vector<bool> found;
  HELIOS_TRY(state_.storage().Get(request, &rows, &found));
  return found[0] ? std::string(rows.column(0).View(0)) : std::string();
}

// --- changing

Status LargeObjects::CheckWritable(std::string_view what) {
  if (!state_.txn().read_only) return Status::Ok();
  return Error(ErrorCode::kReadOnlySqlTransaction)
      .Message("cannot execute {} in a read-only transaction", what);
}

Status LargeObjects::LockRecord(Oid oid) {
  Transaction& txn = state_.txn();
  txn.BeginLocking();
  const std::string key = ObjectKey(oid);
  hidb::RowLockRequest request;
  request.txn = txn.id();
  request.space = layouts_.objects->space;
  request.keys = {&key, 1};
  request.options.timeout_us = state_.settings().run().lock_timeout_us;
  request.options.canceled = &state_.canceled();
  request.options.relation = "pg_largeobject_metadata";
  request.snapshot = kTimestampMax;
  if (txn.isolation != Isolation::kReadCommitted) {
    HELIOS_TRY(request.snapshot, txn.TakeSnapshot());
  }
  HELIOS_TRY(const auto outcomes, state_.storage().LockRows(request));
  return outcomes[0].changed ? ConcurrentUpdate() : Status::Ok();
}

Status LargeObjects::CheckUnchanged(Oid oid, std::span<const int32_t> pages) {
  Transaction& txn = state_.txn();
  if (txn.isolation == Isolation::kReadCommitted || pages.empty()) return Status::Ok();
  std::vector<std::string> keys;
  for (const int32_t page : pages) keys.push_back(PageKey(oid, page));
  hidb::RowLockRequest request;
  request.txn = txn.id();
  request.space = layouts_.pages->space;
  request.keys = keys;
  request.is_covered = true;  // By the lock on the object's record.
  request.snapshot = txn.snapshot_timestamp();
  HELIOS_TRY(const auto outcomes, state_.storage().LockRows(request));
  const bool any_changed = std::ranges::any_of(outcomes, &hidb::RowLockOutcome::changed);
  return any_changed ? ConcurrentUpdate() : Status::Ok();
}

Result<Oid> LargeObjects::Create(Oid oid, Oid owner) {
  const bool is_given = oid != kInvalidOid;
  while (true) {
    if (!is_given) {
      // Counted apart from the catalog's OIDs, of which there are fewer.
      HELIOS_TRY(const uint64_t id, state_.storage().AllocateRowIds(layouts_.objects->space, 1));
      oid = kFirstUserOid + static_cast<Oid>(id % (uint64_t{UINT32_MAX} - kFirstUserOid));
    }
    HELIOS_TRY(LockRecord(oid));
    HELIOS_TRY(const LargeObjectView view, NewestView());
    HELIOS_TRY(const std::optional<LargeObject> found, Find(oid, view));
    if (!found.has_value()) break;
    if (!is_given) continue;
    return Error(ErrorCode::kUniqueViolation)
        .Message(
            "duplicate key value violates unique constraint \"pg_largeobject_metadata_oid_index\"")
        .Detail("Key (oid)=({}) already exists.", oid)
        .Constraint("pg_largeobject_metadata_oid_index");
  }
  HELIOS_TRY(Put({.oid = oid, .owner = owner}));
  return oid;
}

Result<LargeObject> LargeObjects::Lock(Oid oid) {
  HELIOS_TRY(LockRecord(oid));
  HELIOS_TRY(const LargeObjectView view, NewestView());
  return Require(oid, view);
}

Status LargeObjects::Put(const LargeObject& object) {
  Transaction& txn = state_.txn();
  return txn.writes().Put(layouts_.objects->space, ObjectKey(object.oid),
                          EncodeLargeObject(object, hidb::XidOf(txn.id())), txn.NextCommand());
}

Status LargeObjects::PutPage(Oid oid, int32_t page, std::string data, hidb::CommandId command) {
  Transaction& txn = state_.txn();
  return txn.writes().Put(layouts_.pages->space, PageKey(oid, page),
                          EncodePage(oid, page, std::move(data), hidb::XidOf(txn.id())), command);
}

Status LargeObjects::Rest() {
  if (state_.canceled().load()) return Canceled();
  Transaction& txn = state_.txn();
  if (txn.writes().bytes() < kStageBytes) return Status::Ok();
  return state_.storage().StageWrites(txn.id(), &txn.writes());
}

Status LargeObjects::DropPages(Oid oid, int32_t first, hidb::CommandId command) {
  HELIOS_TRY(const LargeObjectView view, NewestView());
  hidb::ScanRequest request;
  request.table = layouts_.pages;
  request.ranges.push_back(PagesFrom(oid, first));
  request.columns = {1};
  request.view = ReadAt(view);
  HELIOS_TRY(const auto stream, state_.storage().Scan(std::move(request)));
  Chunk rows;
  while (true) {
    HELIOS_TRY(stream->Next(&rows));
    if (rows.row_count() == 0) return Status::Ok();
    std::vector<int32_t> pages;
    for (size_t row = 0; row < rows.row_count(); ++row) {
      pages.push_back(rows.column(0).At<int32_t>(row));
    }
    HELIOS_TRY(CheckUnchanged(oid, pages));
    for (const int32_t page : pages) {
      HELIOS_TRY(state_.txn().writes().Delete(layouts_.pages->space, PageKey(oid, page), command));
    }
    HELIOS_TRY(Rest());
  }
}

Status LargeObjects::Drop(Oid oid) {
  const hidb::CommandId command = state_.txn().NextCommand();
  HELIOS_TRY(DropPages(oid, 0, command));
  return state_.txn().writes().Delete(layouts_.objects->space, ObjectKey(oid), command);
}

Status LargeObjects::Write(Oid oid, int64_t offset, std::string_view bytes) {
  HELIOS_TRY(const LargeObjectView view, NewestView());
  const hidb::CommandId command = state_.txn().NextCommand();
  while (!bytes.empty()) {
    const auto page = static_cast<int32_t>(offset / kLargeObjectPageBytes);
    const auto begin = static_cast<size_t>(offset % kLargeObjectPageBytes);
    const size_t byte_count = std::min<size_t>(bytes.size(), kLargeObjectPageBytes - begin);
    HELIOS_TRY(CheckUnchanged(oid, {&page, 1}));
    std::string data;
    if (byte_count < kLargeObjectPageBytes) {
      HELIOS_TRY(data, ReadPage(oid, page, view));
    }
    data.resize(std::max(data.size(), begin + byte_count));
    data.replace(begin, byte_count, bytes.substr(0, byte_count));
    HELIOS_TRY(PutPage(oid, page, std::move(data), command));
    HELIOS_TRY(Rest());
    bytes.remove_prefix(byte_count);
    offset += static_cast<int64_t>(byte_count);
  }
  return Status::Ok();
}

Status LargeObjects::Truncate(Oid oid, int64_t byte_count) {
  HELIOS_TRY(const LargeObjectView view, NewestView());
  const hidb::CommandId command = state_.txn().NextCommand();
  const auto last = static_cast<int32_t>(byte_count / kLargeObjectPageBytes);
  if (last < INT32_MAX) HELIOS_TRY(DropPages(oid, last + 1, command));
  HELIOS_TRY(CheckUnchanged(oid, {&last, 1}));
  HELIOS_TRY(std::string data, ReadPage(oid, last, view));
  data.resize(byte_count % kLargeObjectPageBytes);
  return PutPage(oid, last, std::move(data), command);
}

Status LargeObjects::CopyFrom(LargeObjects& source) {
  HELIOS_TRY(const LargeObjectView view, NewestView());
  bool has_any = false;
  Status status;
  HELIOS_TRY(source.ForEach(view, [&](const LargeObject& object) {
    has_any = true;
    if (status.ok()) status = Put(object);
    if (status.ok()) status = Rest();
  }));
  HELIOS_TRY(std::move(status));
  if (!has_any) return Status::Ok();
  constexpr uint32_t kColumns[] = {0, 1, 2};
  HELIOS_TRY(const auto pages, source.ScanPages(kColumns, std::nullopt, view));
  const hidb::CommandId command = state_.txn().NextCommand();
  Chunk rows;
  while (true) {
    HELIOS_TRY(pages->Next(&rows));
    if (rows.row_count() == 0) break;
    for (size_t row = 0; row < rows.row_count(); ++row) {
      HELIOS_TRY(PutPage(static_cast<Oid>(rows.column(0).At<int32_t>(row)),
                         rows.column(1).At<int32_t>(row), std::string(rows.column(2).View(row)),
                         command));
    }
    HELIOS_TRY(Rest());
  }
  // New objects get their OIDs behind these.
  hidb::StorageService& storage = state_.storage();
  HELIOS_TRY(const uint64_t next, storage.AllocateRowIds(source.layouts_.objects->space, 1));
  return storage.AllocateRowIds(layouts_.objects->space, next + 1).status();
}

}  // namespace helios::compute

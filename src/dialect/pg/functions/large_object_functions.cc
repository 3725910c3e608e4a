// Large objects as SQL, and the drivers' calls of functions, see them.

#include "dialect/pg/functions/large_object_functions.h"

#include <algorithm>

#include "common/sys/export_file.h"
#include "common/sys/files.h"
#include "query/engine/session_impl.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/privileges.h"
#include "query/session/large_objects/descriptors.h"
#include "query/session/monitoring/audit_events.h"

namespace helios::compute {
namespace {

using catalog::Privilege;
using catalog::PrivilegeMask;

// Modes of lo_open.
constexpr int32_t kModeWrite = 0x20000;
constexpr int32_t kModeRead = 0x40000;
// Of lo_lseek.
enum Whence : int32_t { kFromStart = 0, kFromPosition = 1, kFromEnd = 2 };

constexpr size_t kFilePieceBytes = 1 << 20;

constexpr PrivilegeMask Mask(Privilege privilege) { return static_cast<PrivilegeMask>(privilege); }

Status CheckPrivilege(SessionCall& call, const LargeObject& object, PrivilegeMask privileges) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = call.catalog.Current();
  if (MayUse(call.state, *snapshot, object, privileges)) {
    const bool writes = (privileges & Mask(Privilege::kUpdate)) != 0;
    return AuditLargeObject(call.state, *snapshot, AsObject(object), writes);
  }
  return Error(ErrorCode::kInsufficientPrivilege)
      .Message("permission denied for large object {}", object.oid);
}

// For one change by OID: the object is there, locked, and may be written.
Status LockForWrite(SessionCall& call, LargeObjects& objects, Oid oid) {
  HELIOS_TRY(objects.CheckWritable(fmt::format("{}()", call.name)));
  HELIOS_TRY(const LargeObject object, objects.Lock(oid));
  return CheckPrivilege(call, object, Mask(Privilege::kSelect) | Mask(Privilege::kUpdate));
}

Status CheckOffset(int64_t offset, std::string_view what) {
  if (offset >= 0 && offset <= kLargeObjectBytesMax) return Status::Ok();
  return Error(ErrorCode::kInvalidParameterValue)
      .Message("invalid large object {} target: {}", what, offset);
}

Status CheckRequest(int64_t offset, size_t byte_count) {
  if (offset + static_cast<int64_t>(byte_count) <= kLargeObjectBytesMax) return Status::Ok();
  return Error(ErrorCode::kInvalidParameterValue)
      .Message("invalid large object write request size: {}", byte_count);
}

std::string_view BytesOf(const SessionCall& call, size_t index) {
  return call.argument(index).View(call.row());
}

// --- whole objects

// Of the current role. `oid` 0: one is chosen.
Result<Oid> NewObject(SessionCall& call, LargeObjects& objects, Oid oid) {
  HELIOS_TRY(const Oid owner, OwnerOfNew(call.catalog));
  return objects.Create(oid, owner);
}

Status Create(SessionCall& call) {
  LargeObjects objects(call.state);
  HELIOS_TRY(objects.CheckWritable(fmt::format("{}()", call.name)));
  // lo_creat takes a mode, which says nothing any more.
  HELIOS_TRY(const Oid oid,
             NewObject(call, objects, call.name == "lo_creat" ? kInvalidOid : call.AsOid(0)));
  return call.ReturnOid(oid);
}

Status FromBytes(SessionCall& call) {
  LargeObjects objects(call.state);
  HELIOS_TRY(objects.CheckWritable("lo_from_bytea()"));
  HELIOS_TRY(const Oid oid, NewObject(call, objects, call.AsOid(0)));
  HELIOS_TRY(objects.Write(oid, 0, BytesOf(call, 1)));
  return call.ReturnOid(oid);
}

Status Get(SessionCall& call) {
  const Oid oid = call.AsOid(0);
  LargeObjects objects(call.state);
  const bool is_part = call.argument_count() > 1;
  if (is_part && call.As<int32_t>(2) < 0) {
    return Error(ErrorCode::kInvalidParameterValue).Message("requested length cannot be negative");
  }
  HELIOS_TRY(const LargeObjectView view, objects.StatementView());
  HELIOS_TRY(const LargeObject object, objects.Require(oid, view));
  HELIOS_TRY(CheckPrivilege(call, object, Mask(Privilege::kSelect)));
  const int64_t offset = is_part ? call.As<int64_t>(1) : 0;
  HELIOS_TRY(CheckOffset(offset, "seek"));
  std::string bytes;
  HELIOS_TRY(objects.Read(oid, offset, is_part ? call.As<int32_t>(2) : kLargeObjectBytesMax, view,
                          &bytes));
  return call.ReturnText(bytes);
}

Status Put(SessionCall& call) {
  const Oid oid = call.AsOid(0);
  LargeObjects objects(call.state);
  HELIOS_TRY(LockForWrite(call, objects, oid));
  const int64_t offset = call.As<int64_t>(1);
  HELIOS_TRY(CheckOffset(offset, "seek"));
  HELIOS_TRY(CheckRequest(offset, BytesOf(call, 2).size()));
  HELIOS_TRY(objects.Write(oid, offset, BytesOf(call, 2)));
  return call.ReturnVoid();
}

Status Unlink(SessionCall& call) {
  const Oid oid = call.AsOid(0);
  LargeObjects objects(call.state);
  HELIOS_TRY(objects.CheckWritable("lo_unlink()"));
  HELIOS_TRY(const LargeObject object, objects.Lock(oid));
  if (!call.state.settings().Bool("lo_compat_privileges") &&
      !IsOwner(*call.catalog.Current(), call.state.role(), AsObject(object))) {
    return Error(ErrorCode::kInsufficientPrivilege)
        .Message("must be owner of large object {}", oid);
  }
  HELIOS_TRY(
      AuditLargeObject(call.state, *call.catalog.Current(), AsObject(object), /*writes=*/true));
  CloseDescriptorsOf(call.session.portals(), oid);
  HELIOS_TRY(objects.Drop(oid));
  return call.ReturnInt4(1);
}

// --- files of the server; whoever may execute the functions may use those

Status Import(SessionCall& call) {
  LargeObjects objects(call.state);
  HELIOS_TRY(objects.CheckWritable("lo_import()"));
  HELIOS_TRY(const auto file, sys::File::OpenForRead(call.Text(0)));
  HELIOS_TRY(const Oid oid,
             NewObject(call, objects, call.argument_count() > 1 ? call.AsOid(1) : kInvalidOid));
  HELIOS_TRY(CheckRequest(0, file->size()));
  std::string piece;
  for (uint64_t offset = 0; offset < file->size(); offset += piece.size()) {
    piece.resize(std::min<uint64_t>(kFilePieceBytes, file->size() - offset));
    HELIOS_TRY(file->ReadAt(offset, piece.size(), piece.data()));
    HELIOS_TRY(objects.Write(oid, static_cast<int64_t>(offset), piece));
  }
  return call.ReturnOid(oid);
}

Status Export(SessionCall& call) {
  const Oid oid = call.AsOid(0);
  LargeObjects objects(call.state);
  HELIOS_TRY(const LargeObjectView view, objects.StatementView());
  HELIOS_TRY(const LargeObject object, objects.Require(oid, view));
  HELIOS_TRY(CheckPrivilege(call, object, Mask(Privilege::kSelect)));
  HELIOS_TRY(const auto file, sys::ExportFile::Open(call.Text(1)));
  std::string piece;
  int64_t offset = 0;
  do {
    piece.clear();
    HELIOS_TRY(objects.Read(oid, offset, kFilePieceBytes, view, &piece));
    HELIOS_TRY(file->Append(piece));
    offset += static_cast<int64_t>(piece.size());
  } while (!piece.empty());
  HELIOS_TRY(file->Close());
  return call.ReturnInt4(1);
}

// --- descriptors

Status Open(SessionCall& call) {
  const Oid oid = call.AsOid(0);
  const int32_t mode = call.As<int32_t>(1);
  const bool is_writable = (mode & kModeWrite) != 0;
  if ((mode & (kModeRead | kModeWrite)) == 0) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("invalid flags for opening a large object: {}", mode);
  }
  LargeObjects objects(call.state);
  if (is_writable) HELIOS_TRY(objects.CheckWritable("lo_open(INV_WRITE)"));
  HELIOS_TRY(LargeObjectView view, is_writable ? objects.NewestView() : objects.StatementView());
  HELIOS_TRY(const LargeObject object, objects.Require(oid, view));
  PrivilegeMask needed = Mask(Privilege::kSelect);
  if (is_writable) needed |= Mask(Privilege::kUpdate);
  HELIOS_TRY(CheckPrivilege(call, object, needed));
  // One that may write sees the newest state each time, and holds no snapshot.
  if (is_writable) view = {};
  return call.ReturnInt4(AddDescriptor(
      call.session.portals(), std::make_unique<OpenLargeObject>(oid, is_writable, std::move(view)),
      call.state.txn().command()));
}

Result<LargeObjectView> ViewOf(LargeObjects& objects, const OpenLargeObject& object) {
  if (object.is_writable) return objects.NewestView();
  return object.view;
}

Result<OpenLargeObject*> FindWritable(SessionCall& call) {
  const int32_t number = call.As<int32_t>(0);
  HELIOS_TRY(OpenLargeObject * object, FindDescriptor(call.session.portals(), number));
  if (object->is_writable) return object;
  return Error(ErrorCode::kObjectNotInPrerequisiteState)
      .Message("large object descriptor {} was not opened for writing", number);
}

Status CloseOne(SessionCall& call) {
  const int32_t number = call.As<int32_t>(0);
  HELIOS_TRY(FindDescriptor(call.session.portals(), number).status());
  CloseDescriptor(call.session.portals(), number);
  return call.ReturnInt4(0);
}

Status Read(SessionCall& call) {
  HELIOS_TRY(OpenLargeObject * object, FindDescriptor(call.session.portals(), call.As<int32_t>(0)));
  LargeObjects objects(call.state);
  HELIOS_TRY(const LargeObjectView view, ViewOf(objects, *object));
  std::string bytes;
  HELIOS_TRY(objects.Read(object->oid, object->position, call.As<int32_t>(1), view, &bytes));
  object->position += static_cast<int64_t>(bytes.size());
  return call.ReturnText(bytes);
}

Status Write(SessionCall& call) {
  HELIOS_TRY(OpenLargeObject * object, FindWritable(call));
  const std::string_view bytes = BytesOf(call, 1);
  HELIOS_TRY(CheckRequest(object->position, bytes.size()));
  LargeObjects objects(call.state);
  HELIOS_TRY(objects.Lock(object->oid).status());
  HELIOS_TRY(objects.Write(object->oid, object->position, bytes));
  object->position += static_cast<int64_t>(bytes.size());
  return call.ReturnInt4(static_cast<int32_t>(bytes.size()));
}

template <typename T>
Status ReturnPosition(SessionCall& call, int64_t position) {
  if constexpr (sizeof(T) == 8) return call.ReturnInt8(position);
  if (position <= INT32_MAX) return call.ReturnInt4(static_cast<int32_t>(position));
  return Error(ErrorCode::kNumericOutOfRange)
      .Message("{} result out of range for large-object descriptor {}", call.name,
               call.As<int32_t>(0));
}

template <typename T>
Status Seek(SessionCall& call) {
  HELIOS_TRY(OpenLargeObject * object, FindDescriptor(call.session.portals(), call.As<int32_t>(0)));
  int64_t base = 0;
  if (const int32_t whence = call.As<int32_t>(2); whence == kFromPosition) {
    base = object->position;
  } else if (whence == kFromEnd) {
    LargeObjects objects(call.state);
    HELIOS_TRY(const LargeObjectView view, ViewOf(objects, *object));
    HELIOS_TRY(base, objects.Size(object->oid, view));
  } else if (whence != kFromStart) {
    return Error(ErrorCode::kInvalidParameterValue).Message("invalid whence setting: {}", whence);
  }
  int64_t position = 0;
  // What overflows is no place either.
  if (__builtin_add_overflow(base, int64_t{call.As<T>(1)}, &position)) position = -1;
  HELIOS_TRY(CheckOffset(position, "seek"));
  HELIOS_TRY(ReturnPosition<T>(call, position));
  object->position = position;
  return Status::Ok();
}

template <typename T>
Status Tell(SessionCall& call) {
  HELIOS_TRY(OpenLargeObject * object, FindDescriptor(call.session.portals(), call.As<int32_t>(0)));
  return ReturnPosition<T>(call, object->position);
}

template <typename T>
Status Truncate(SessionCall& call) {
  HELIOS_TRY(OpenLargeObject * object, FindWritable(call));
  const int64_t byte_count = call.As<T>(1);
  HELIOS_TRY(CheckOffset(byte_count, "truncation"));
  LargeObjects objects(call.state);
  HELIOS_TRY(objects.Lock(object->oid).status());
  HELIOS_TRY(objects.Truncate(object->oid, byte_count));
  return call.ReturnInt4(0);
}

}  // namespace

void AddLargeObjectFunctions(SessionFunctionTable* table) {
  table->insert({{"lo_creat", Create},
                 {"lo_create", Create},
                 {"lo_from_bytea", FromBytes},
                 {"lo_get", Get},
                 {"lo_put", Put},
                 {"lo_unlink", Unlink},
                 {"lo_import", Import},
                 {"lo_export", Export},
                 {"lo_open", Open},
                 {"lo_close", CloseOne},
                 {"loread", Read},
                 {"lowrite", Write},
                 {"lo_lseek", Seek<int32_t>},
                 {"lo_lseek64", Seek<int64_t>},
                 {"lo_tell", Tell<int32_t>},
                 {"lo_tell64", Tell<int64_t>},
                 {"lo_truncate", Truncate<int32_t>},
                 {"lo_truncate64", Truncate<int64_t>}});
}

}  // namespace helios::compute

// nextval, currval, lastval, setval.

#include <algorithm>
#include <utility>

#include "common/catalog/objects.h"
#include "common/types/array.h"
#include "dialect/pg/functions/session_call.h"
#include "query/engine/session_impl.h"
#include "query/session/access/privileges.h"

namespace helios::compute {

namespace {

using catalog::Privilege;
using catalog::PrivilegeMask;

constexpr PrivilegeMask Mask(Privilege privilege) { return static_cast<PrivilegeMask>(privilege); }

Result<const catalog::Sequence*> FindByOid(SessionCall& call, Oid oid, PrivilegeMask any_of) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = call.catalog.Current();
  const catalog::Sequence* sequence = snapshot->FindSequence(oid);
  if (sequence == nullptr) {
    const catalog::Object* object = snapshot->Find(oid);
    if (object != nullptr) {
      return Error(ErrorCode::kWrongObjectType).Message("\"{}\" is not a sequence", object->name);
    }
    return Error(ErrorCode::kUndefinedTable).Message("could not open relation with OID {}", oid);
  }
  for (const Privilege privilege : {Privilege::kUsage, Privilege::kUpdate, Privilege::kSelect}) {
    if ((any_of & Mask(privilege)) != 0 &&
        HasPrivilege(*snapshot, call.state.role(), *sequence, Mask(privilege))) {
      return sequence;
    }
  }
  return PermissionDenied(*sequence);
}

hidb::SequenceOptions OptionsOf(const catalog::Sequence& sequence) {
  hidb::SequenceOptions options;
  options.start = sequence.start;
  options.increment = sequence.increment;
  options.minimum = sequence.minimum;
  options.maximum = sequence.maximum;
  options.cycle = sequence.cycle;
  options.name = sequence.name;
  return options;
}

Status ReadOnly(SessionCall& call) {
  if (!call.state.has_txn() || !call.state.txn().read_only) return Status::Ok();
  return Error(ErrorCode::kReadOnlySqlTransaction)
      .Message("cannot execute {}() in a read-only transaction", call.name);
}

// The sequence as it is once an open ALTER SEQUENCE has ended. That also locks the table which owns
// it, so an INSERT needs no second lock.
Result<const catalog::Sequence*> AwaitChange(SessionCall& call, const catalog::Sequence* sequence) {
  constexpr auto kMode = hidb::TableLockMode::kRowExclusive;
  const Oid oid = sequence->oid;
  if (!call.state.has_txn() || call.state.txn().HoldsTable(sequence->owned_by_table, kMode))
    return sequence;
  std::set<Oid>& locked = call.state.txn().locked_sequences;
  if (locked.contains(oid)) return sequence;
  HELIOS_TRY(call.catalog.LockTable(oid, kMode, std::string(sequence->name)));
  locked.insert(oid);
  sequence = call.catalog.Current()->FindSequence(oid);
  if (sequence != nullptr) return sequence;
  return Error(ErrorCode::kUndefinedTable).Message("could not open relation with OID {}", oid);
}

// Each call of storage on another server is a round trip.
Result<int64_t> TakeValue(SessionCall& call, const catalog::Sequence& sequence,
                          uint32_t expected_count) {
  hidb::StorageService& storage = call.state.storage();
  if (!call.state.core().catalog.is_remote())
    return storage.NextSequenceValue(sequence.storage_id, OptionsOf(sequence));
  SequenceValues::Cached& cached = call.session.sequences().cached[sequence.oid];
  const uint64_t version = call.catalog.Glance().version();
  if (cached.range.count == 0 || cached.catalog_version != version) {
    const auto count =
        static_cast<uint32_t>(std::clamp<int64_t>(sequence.cache, expected_count, INT32_MAX));
    HELIOS_TRY(cached.range,
               storage.TakeSequenceValues(sequence.storage_id, OptionsOf(sequence), count));
    cached.catalog_version = version;
  }
  const int64_t value = cached.range.first;
  if (--cached.range.count > 0) cached.range.first += sequence.increment;
  return value;
}

Status ExpectValues(SessionCall& call) {
  call.session.sequences().expected_count = static_cast<uint32_t>(call.As<int32_t>(0));
  return Status::Ok();
}

uint32_t TakeExpectedCount(SessionCall& call) {
  return std::exchange(call.session.sequences().expected_count, 1);
}

Status Advance(SessionCall& call, const catalog::Sequence* sequence, uint32_t expected_count) {
  if (sequence->schema != call.catalog.temporary_schema()) {
    HELIOS_TRY(ReadOnly(call));
  }
  HELIOS_TRY(sequence, AwaitChange(call, sequence));
  // The commit makes the value durable, so that it never comes again; it needs a transaction for
  // it.
  if (call.state.has_txn()) call.state.txn().id();
  HELIOS_TRY(const int64_t value, TakeValue(call, *sequence, expected_count));
  call.session.sequences().values[sequence->oid] = value;
  call.session.sequences().last = sequence->oid;
  std::optional<int64_t>& generated = call.state.effects().generated_id;
  if (sequence->owned_by_table != kInvalidOid && call.state.notes_effects() &&
      !generated.has_value()) {
    generated = value;
  }
  return call.ReturnInt8(value);
}

Status NextVal(SessionCall& call) {
  const uint32_t expected_count = TakeExpectedCount(call);
  HELIOS_TRY(const catalog::Sequence* sequence,
             FindByOid(call, call.AsOid(0), Mask(Privilege::kUsage) | Mask(Privilege::kUpdate)));
  return Advance(call, sequence, expected_count);
}

// For the column that the sequence belongs to: the right to insert is enough.
Status NextIdentityValue(SessionCall& call) {
  const uint32_t expected_count = TakeExpectedCount(call);
  const catalog::Sequence* sequence = call.catalog.Current()->FindSequence(call.AsOid(0));
  if (sequence != nullptr) return Advance(call, sequence, expected_count);
  return Error(ErrorCode::kUndefinedTable)
      .Message("could not open relation with OID {}", call.AsOid(0));
}

// The second argument has been given for the column: numbers go on behind it. Those of other
// sessions may be further on.
Status FollowIdentityValue(SessionCall& call) {
  const catalog::Sequence* sequence = call.catalog.Current()->FindSequence(call.AsOid(0));
  const auto value = call.As<int64_t>(1);
  if (call.state.notes_effects() && !call.IsNull(2)) call.state.effects().given_id = value;
  if (sequence != nullptr && sequence->increment > 0) {
    call.session.sequences().cached.erase(sequence->oid);
    HELIOS_TRY(const hidb::SequenceState state,
               call.state.storage().ReadSequence(sequence->storage_id, OptionsOf(*sequence)));
    const bool is_ahead =
        value < state.last_value || (state.is_called && value == state.last_value);
    if (!is_ahead) {
      if (call.state.has_txn()) call.state.txn().id();  // As in Advance.
      const hidb::SequenceState next{.last_value = value, .is_called = true, .only_forward = true};
      HELIOS_TRY(call.state.storage().SetSequence(sequence->storage_id, next));
    }
  }
  return call.ReturnInt8(value);
}

Status CurrVal(SessionCall& call) {
  HELIOS_TRY(const catalog::Sequence* sequence,
             FindByOid(call, call.AsOid(0), Mask(Privilege::kUsage) | Mask(Privilege::kSelect)));
  const auto found = call.session.sequences().values.find(sequence->oid);
  if (found == call.session.sequences().values.end()) {
    return Error(ErrorCode::kObjectNotInPrerequisiteState)
        .Message("currval of sequence \"{}\" is not yet defined in this session", sequence->name);
  }
  return call.ReturnInt8(found->second);
}

Status LastVal(SessionCall& call) {
  const auto found = call.session.sequences().values.find(call.session.sequences().last);
  if (call.session.sequences().last == 0 || found == call.session.sequences().values.end()) {
    return Error(ErrorCode::kObjectNotInPrerequisiteState)
        .Message("lastval is not yet defined in this session");
  }
  if (call.catalog.Current()->FindSequence(found->first) != nullptr) {
    HELIOS_TRY(FindByOid(call, found->first, Mask(Privilege::kUsage) | Mask(Privilege::kSelect)));
  }
  return call.ReturnInt8(found->second);
}

Status SetVal(SessionCall& call) {
  HELIOS_TRY(const catalog::Sequence* sequence,
             FindByOid(call, call.AsOid(0), Mask(Privilege::kUpdate)));
  HELIOS_TRY(ReadOnly(call));
  HELIOS_TRY(sequence, AwaitChange(call, sequence));
  const int64_t value = call.As<int64_t>(1);
  if (value < sequence->minimum || value > sequence->maximum) {
    return Error(ErrorCode::kNumericOutOfRange)
        .Message("setval: value {} is out of bounds for sequence \"{}\" ({}..{})", value,
                 sequence->name, sequence->minimum, sequence->maximum);
  }
  const bool is_called = call.argument_count() < 3 || call.AsBool(2);
  if (call.state.has_txn()) call.state.txn().id();
  HELIOS_TRY(call.state.storage().SetSequence(sequence->storage_id, {value, is_called}));
  call.session.sequences().cached.erase(sequence->oid);
  if (is_called) call.session.sequences().values[sequence->oid] = value;
  return call.ReturnInt8(value);
}

Status SequenceData(SessionCall& call) {
  const catalog::Sequence* sequence = call.catalog.Current()->FindSequence(call.AsOid(0));
  std::optional<hidb::SequenceState> state;
  if (sequence != nullptr && FindByOid(call, sequence->oid, Mask(Privilege::kSelect)).ok()) {
    HELIOS_TRY(state,
               call.state.storage().ReadSequence(sequence->storage_id, OptionsOf(*sequence)));
  }
  ArrayBuilder columns(type_oid::kText);
  columns.AddBytes(state.has_value() ? std::to_string(state->last_value) : "");
  columns.AddBytes(state.has_value() ? fmt::format("{:d}", state->is_called) : "");
  return call.ReturnText(columns.Finish());
}

Status SequenceLastValue(SessionCall& call) {
  const catalog::Sequence* sequence = call.catalog.Current()->FindSequence(call.AsOid(0));
  if (sequence == nullptr) return call.ReturnNull();
  HELIOS_TRY(
      FindByOid(call, sequence->oid, Mask(Privilege::kUsage) | Mask(Privilege::kSelect)).status());
  HELIOS_TRY(const hidb::SequenceState state,
             call.state.storage().ReadSequence(sequence->storage_id, OptionsOf(*sequence)));
  if (!state.is_called) return call.ReturnNull();
  return call.ReturnInt8(state.last_value);
}

}  // namespace

void AddSequenceFunctions(SessionFunctionTable* table) {
  table->insert({{"nextval", NextVal},
                 {"expect_sequence_values", ExpectValues},
                 {"next_identity_value", NextIdentityValue},
                 {"follow_identity_value", FollowIdentityValue},
                 {"currval", CurrVal},
                 {"lastval", LastVal},
                 {"setval", SetVal},
                 {"pg_get_sequence_data", SequenceData},
                 {"pg_sequence_last_value", SequenceLastValue}});
}

}  // namespace helios::compute

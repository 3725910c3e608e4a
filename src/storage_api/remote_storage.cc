// What is neither a read nor a transaction: identifiers, the catalog, the group.
#include "storage_api/remote_storage.h"

#include <utility>

#include "storage_api/internal/remote_branches.h"
#include "storage_api/internal/remote_prepared.h"
#include "storage_api/internal/requester.h"
#include "storage_api/internal/state_codec.h"

namespace helios::hidb {
namespace {

void EncodeOptions(SpaceId sequence, const SequenceOptions& options,
                   messages::ReadSequenceRequest* out) {
  out->set_sequence(sequence);
  messages::SequenceOptions* const to = out->mutable_options();
  to->set_start(options.start);
  to->set_increment(options.increment);
  to->set_minimum(options.minimum);
  to->set_maximum(options.maximum);
  to->set_cycle(options.cycle);
  to->set_name(options.name);
}

}  // namespace

Result<std::unique_ptr<RemoteStorage>> RemoteStorage::Open(std::unique_ptr<Transport> transport,
                                                           Options options) {
  auto requester = std::make_unique<Requester>(
      std::move(transport), Requester::Options{.name = std::move(options.name),
                                               .listener = options.listener,
                                               .run_beside = std::move(options.run_beside),
                                               .release_delay_us = options.release_delay_us});
  HELIOS_TRY(requester->Greet());
  return std::unique_ptr<RemoteStorage>(new RemoteStorage(std::move(requester), options));
}

RemoteStorage::RemoteStorage(std::unique_ptr<Requester> requester, const Options& options)
    : requester_(std::move(requester)),
      prepared_(std::make_unique<RemotePrepared>(*requester_)),
      branches_(std::make_unique<RemoteBranches>(*requester_)),
      varies_forms_(options.varies_forms),
      remembers_catalog_version_(options.remembers_catalog_version) {}

RemoteStorage::~RemoteStorage() = default;

Status RemoteStorage::Greet() { return requester_->Greet(); }

uint32_t RemoteStorage::protocol_version() const { return requester_->version(); }

PreparedTransactions& RemoteStorage::prepared() { return *prepared_; }

GroupTransactions& RemoteStorage::across_groups() { return *branches_; }

bool RemoteStorage::is_follower() const { return requester_->is_follower(); }

// --- identifiers

Result<uint64_t> RemoteStorage::AllocateRowIds(SpaceId space, uint64_t count) {
  messages::Request request = requester_->NewRequest();
  request.mutable_allocate_row_ids()->set_space(space);
  request.mutable_allocate_row_ids()->set_count(count);
  HELIOS_TRY(const messages::Answer answer, requester_->Ask(request));
  if (!answer.has_identifier()) return MissingResult();
  return answer.identifier().first();
}

Result<uint32_t> RemoteStorage::AllocateOids(uint32_t count) {
  messages::Request request = requester_->NewRequest();
  request.mutable_allocate_oids()->set_count(count);
  HELIOS_TRY(const messages::Answer answer, requester_->Ask(request));
  if (!answer.has_identifier()) return MissingResult();
  return static_cast<uint32_t>(answer.identifier().first());
}

Result<int64_t> RemoteStorage::NextSequenceValue(SpaceId sequence, const SequenceOptions& options) {
  HELIOS_TRY(const SequenceRange range, TakeSequenceValues(sequence, options, 1));
  return range.first;
}

Result<SequenceRange> RemoteStorage::TakeSequenceValues(SpaceId sequence,
                                                        const SequenceOptions& options,
                                                        uint32_t count) {
  messages::Request request = requester_->NewRequest();
  EncodeOptions(sequence, options, request.mutable_next_sequence_value());
  // An older host passes over it, and gives one value.
  request.mutable_next_sequence_value()->set_more_count(count - 1);
  HELIOS_TRY(const messages::Answer answer, requester_->Ask(request));
  if (!answer.has_sequence_value()) return MissingResult();
  if (answer.sequence_value().more_count() >= count) return MissingResult();
  return SequenceRange{answer.sequence_value().value(), answer.sequence_value().more_count() + 1};
}

Status RemoteStorage::SetSequence(SpaceId sequence, const SequenceState& state) {
  messages::Request request = requester_->NewRequest();
  messages::SetSequenceRequest* const to = request.mutable_set_sequence();
  to->set_sequence(sequence);
  to->mutable_state()->set_last_value(state.last_value);
  to->mutable_state()->set_is_called(state.is_called);
  to->mutable_state()->set_only_forward(state.only_forward);
  return requester_->Ask(request).status();
}

Result<SequenceState> RemoteStorage::ReadSequence(SpaceId sequence,
                                                  const SequenceOptions& options) {
  messages::Request request = requester_->NewRequest();
  EncodeOptions(sequence, options, request.mutable_read_sequence());
  HELIOS_TRY(const messages::Answer answer, requester_->Ask(request));
  if (!answer.has_sequence_state()) return MissingResult();
  return SequenceState{.last_value = answer.sequence_state().last_value(),
                       .is_called = answer.sequence_state().is_called()};
}

// --- the catalog and the group

Result<std::vector<CatalogRecord>> RemoteStorage::LoadCatalog() {
  messages::Request request = requester_->NewRequest();
  request.mutable_load_catalog();
  HELIOS_TRY(const std::unique_ptr<AnswerReader> answers, requester_->Send(request));
  std::vector<CatalogRecord> records;
  while (!answers->has_ended()) {
    HELIOS_TRY(const messages::Answer answer, answers->Next());
    if (!answer.has_catalog()) return MissingResult();
    for (const messages::CatalogRecord& record : answer.catalog().records()) {
      records.push_back(DecodeRecord(record));
    }
  }
  return records;
}

// The answer has a notice if there is a newer version than this server has heard of.
uint64_t RemoteStorage::CatalogVersion() {
  if (remembers_catalog_version_) return requester_->catalog_version();
  messages::Request request = requester_->NewRequest();
  request.mutable_catalog_version_now();
  static_cast<void>(requester_->Ask(request).ok());
  return requester_->catalog_version();
}

ReplicationState RemoteStorage::Replication() {
  messages::Request request = requester_->NewRequest();
  request.mutable_replication();
  Result<messages::Answer> answer = requester_->Ask(request);
  return answer.ok() ? DecodeReplication(answer->replication()) : ReplicationState();
}

}  // namespace helios::hidb

#include "storage_api/internal/write_codec.h"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/codec.h"
#include "storage_api/internal/value_codec.h"

namespace helios::hidb {
namespace {

using messages::ReplicationDataStream;

// Collects the writes of one command. They come space by space, or mixed.
class CommandEncoder {
 public:
  explicit CommandEncoder(ReplicationDataStream::Command* out) : out_(out) {}

  void Add(SpaceId space, std::string_view key, const std::optional<std::string>& value) {
    if (space_ == nullptr || space_->space() != space) {
      space_ = out_->add_spaces();
      space_->set_space(space);
    }
    ReplicationDataStream::Write* const write = space_->add_writes();
    write->set_key(key.data(), key.size());
    if (value.has_value()) write->set_value(*value);
  }

 private:
  ReplicationDataStream::Command* const out_;
  ReplicationDataStream::Space* space_ = nullptr;
};

}  // namespace

void EncodeFinalWrites(const WriteSet& writes, ReplicationDataStream* out) {
  CommandId command = 1;
  if (const auto staged = writes.staged(); staged != nullptr) {
    EncodeStaged(*staged, out->mutable_staged());
    command = staged->back().command + 1;
  }
  if (writes.bytes() > 0) {
    out->add_commands()->set_command(command);
    CommandEncoder encoder(out->mutable_commands(0));
    writes.ForEach(
        [&](SpaceId space, std::string_view key, const std::optional<std::string>& value) {
          encoder.Add(space, key, value);
        });
  }
  for (const auto& [table, delta] : writes.RowCountDeltas()) {
    ReplicationDataStream::RowCount* const count = out->add_row_counts();
    count->set_table(table);
    count->set_delta(delta);
  }
}

void EncodeCommands(const WriteSet& writes, ReplicationDataStream* out) {
  for (const WriteSet::CommandWrites& command : writes.ByCommand()) {
    ReplicationDataStream::Command* const to = out->add_commands();
    to->set_command(command.command());
    CommandEncoder encoder(to);
    command.ForEach(
        [&](SpaceId space, std::string_view key, const std::optional<std::string>& value) {
          encoder.Add(space, key, value);
        });
  }
}

Status DecodeWrites(const ReplicationDataStream& from,
                    const std::function<bool(Timestamp)>& may_use, WriteSet* out) {
  HELIOS_TRY(const WriteSet::StagedList staged, DecodeStaged(from.staged()));
  for (const WriteSet::Staged& one : staged) {
    if (!may_use(one.timestamp)) return Malformed("staged write");
  }
  if (!staged.empty()) out->ReplaceByStaged(staged);
  CommandId last = staged.empty() ? 0 : staged.back().command;
  for (const ReplicationDataStream::Command& command : from.commands()) {
    if (command.command() <= last) return Malformed("write");
    last = command.command();
    for (const ReplicationDataStream::Space& space : command.spaces()) {
      if (space.space() == 0) return Malformed("write");
      for (const ReplicationDataStream::Write& write : space.writes()) {
        HELIOS_TRY(write.has_value() ? out->Put(space.space(), write.key(), write.value(), last)
                                     : out->Delete(space.space(), write.key(), last));
      }
    }
  }
  for (const ReplicationDataStream::RowCount& count : from.row_counts()) {
    out->AddRowCount(count.table(), count.delta(), last);
  }
  return Status::Ok();
}

void EncodeStaged(const WriteSet::StagedList& staged, messages::StagedWrites* out) {
  for (const WriteSet::Staged& one : staged) {
    out->add_timestamps(one.timestamp);
    out->add_commands(one.command);
  }
}

Result<WriteSet::StagedList> DecodeStaged(const messages::StagedWrites& staged) {
  if (staged.timestamps_size() != staged.commands_size()) return Malformed("staged write");
  WriteSet::StagedList decoded;
  for (int i = 0; i < staged.timestamps_size(); ++i) {
    const WriteSet::Staged one{staged.timestamps(i), staged.commands(i)};
    const bool ascends = decoded.empty() || (decoded.back().timestamp < one.timestamp &&
                                             decoded.back().command <= one.command);
    if (!ascends || one.timestamp == 0) return Malformed("staged write");
    decoded.push_back(one);
  }
  return decoded;
}

void EncodeReads(const ReadSet& reads, Timestamp snapshot, messages::Reads* out) {
  reads.Encode(out->mutable_set());
  out->set_snapshot(snapshot);
}

Status DecodeReads(const messages::Reads& from, ReadSet* out) {
  ByteReader reader(from.set());
  HELIOS_TRY(out->Decode(&reader));
  return reader.empty() ? Status::Ok() : Malformed("read set");
}

}  // namespace helios::hidb

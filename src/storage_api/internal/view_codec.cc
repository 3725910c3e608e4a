#include "storage_api/internal/view_codec.h"

#include <limits>
#include <utility>

#include "storage_api/internal/value_codec.h"

namespace helios::hidb {
namespace {

// All writes that came were seen by the reader, as if one command had made them.
constexpr CommandId kWriteCommand = 1;

}  // namespace

void EncodeView(const ReadView& view, std::span<const WatchedRanges> watched, messages::View* out) {
  out->set_timestamp(view.timestamp);
  out->set_takes_newer(view.takes_newer);
  if (view.writes == nullptr) return;
  const WriteSet::Own own = view.writes->Capture();
  if (own.staged != nullptr) {
    for (const WriteSet::Staged& staged : *own.staged) {
      if (staged.command >= view.before_command) continue;
      out->add_staged(staged.timestamp);
      out->add_staged_groups(staged.group);
    }
  }
  for (const WatchedRanges& one : watched) {
    if (!own.buffer->HasWrites(one.space)) continue;
    for (const KeyRange& range : one.ranges) {
      for (WriteSet::Write& write : own.buffer->Range(
               one.space, range.begin, range.end, /*reverse=*/false,
               /*count_max=*/std::numeric_limits<size_t>::max(), view.before_command, view.part)) {
        messages::View::Write* const to = out->add_writes();
        to->set_space(one.space);
        to->set_key(std::move(write.key));
        if (write.value.has_value()) to->set_value(*std::move(write.value));
      }
    }
  }
}

Status ReceivedView::Decode(const messages::View& view) {
  view_.timestamp = view.timestamp();
  view_.takes_newer = view.takes_newer();
  if (view.writes().empty() && view.staged().empty()) return Status::Ok();
  WriteSet::StagedList staged;
  for (const Timestamp timestamp : view.staged()) {
    if (!staged.empty() && staged.back().timestamp >= timestamp) return Malformed("view");
    const auto index = static_cast<int>(staged.size());
    staged.push_back({timestamp, kWriteCommand,
                      index < view.staged_groups_size() ? view.staged_groups(index) : 0});
  }
  if (!staged.empty()) writes_.ReplaceByStaged(staged);
  for (const messages::View::Write& write : view.writes()) {
    HELIOS_TRY(write.has_value()
                   ? writes_.Put(write.space(), write.key(), write.value(), kWriteCommand)
                   : writes_.Delete(write.space(), write.key(), kWriteCommand));
  }
  view_.writes = &writes_;
  view_.before_command = kWriteCommand + 1;
  return Status::Ok();
}

void EncodeRange(const KeyRange& range, messages::KeyRange* out) {
  out->set_begin(range.begin);
  out->set_end(range.end);
}

Result<KeyRange> DecodeRange(const messages::KeyRange& range) {
  if (!range.end().empty() && range.end() < range.begin()) return Malformed("range");
  return KeyRange{range.begin(), range.end()};
}

Status DecodeRanges(const google::protobuf::RepeatedPtrField<messages::KeyRange>& from,
                    std::vector<KeyRange>* out) {
  for (const messages::KeyRange& one : from) {
    HELIOS_TRY(KeyRange range, DecodeRange(one));
    const bool is_behind =
        out->empty() || (!out->back().end.empty() && out->back().end <= range.begin);
    if (!is_behind) return Malformed("range");
    out->push_back(std::move(range));
  }
  return Status::Ok();
}

}  // namespace helios::hidb

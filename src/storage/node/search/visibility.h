#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "storage/node/internal/read_point.h"
#include "storage/node/search/content.h"

namespace helios::storage::search {

// Which snapshots see which ordinals of a search segment. A timestamp is remembered until the
// watermark has passed it.
//
// Thread safety: none.
class Visibility {
 public:
  struct Run {
    uint32_t begin = 0;
    uint32_t end = 0;
  };
  using ByVersion = std::map<Timestamp, std::vector<Run>>;
  static constexpr uint32_t kGone = UINT32_MAX;

  void NoteCreated(uint32_t ordinal, Timestamp version);
  // A newer version of the row hides the ordinal. There may be several, since each may be undone.
  void NoteEnded(uint32_t ordinal, Timestamp version);
  // The last end that was noted cannot be undone, so later ones say nothing new.
  void Seal(uint32_t ordinal) { sealed_.Add(ordinal); }
  void NoteDead(uint32_t ordinal);
  void Undo(Timestamp version);
  // Returns whether it has forgotten a timestamp.
  bool Settle(Timestamp watermark);
  // Takes over what is known of a merged segment, whose ordinals have these new ones, or kGone.
  void Inherit(const Visibility& other, std::span<const uint32_t> new_ordinals);

  Hidden HiddenFrom(const ReadPoint& read_point);
  // Those that no snapshot sees.
  const OrdinalSet& dead() const { return dead_; }
  const ByVersion& created() const { return created_; }
  ByVersion TakeEnded();

  void Encode(std::string* out) const;
  static Result<Visibility> Decode(ByteReader& reader, uint32_t size);

 private:
  OrdinalSet dead_;
  OrdinalSet sealed_;
  ByVersion created_;
  ByVersion ended_;
  Hidden hidden_from_newest_;  // From a reader that sees all these timestamps. Null: not computed.
};

}  // namespace helios::storage::search

// The entries that the parts of a transaction consist of (docs/formats/changes.md).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/base/codec.h"
#include "common/base/status.h"
#include "query/session/changes/change.h"

namespace helios::compute {

// The first byte of an entry.
enum class ChangeEntry : uint8_t {
  kTable = 'T',
  kInsert = 'I',
  kUpdate = 'U',
  kDelete = 'D',
  kTruncate = 'X',
  kMessage = 'M',
  kSeal = 'S',
};

// Bits of the second byte.
inline constexpr uint8_t kUpdateChangesIdentity = 1;
inline constexpr uint8_t kTruncateCascades = 1;
inline constexpr uint8_t kTruncateRestarts = 2;

struct ChangeSeal {
  Oid database = kInvalidOid;
  bool is_transaction = true;  // False: it has only a message, which belongs to none.
};

// Each entry begins so.
void BeginChangeEntry(ChangeEntry kind, uint8_t bits, Oid oid, std::string* out);

std::string EncodeChangeSeal(const ChangeSeal& seal);
Result<ChangeSeal> DecodeChangeSeal(std::string_view entry);
void AppendMessageEntry(std::string_view prefix, std::string_view content, std::string* out);

// What the entry of a table has after its beginning, length-prefixed.
std::string EncodeChangedTable(const ChangedTable& table);
Result<ChangedTable> DecodeChangedTable(Oid oid, std::string_view bytes);

}  // namespace helios::compute

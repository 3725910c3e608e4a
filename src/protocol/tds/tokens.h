// The tokens of an answer, but for columns and rows (row_encoder.h). Each function appends one.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "dialect/tsql/conversation.h"
#include "protocol/tds/wire_types.h"

namespace helios::protocol::tds {

inline constexpr uint16_t kDoneMore = 0x01, kDoneError = 0x02, kDoneCount = 0x10,
                          kDoneAttention = 0x20;
// Microsoft's drivers take a count only from a command that has one.
inline constexpr uint16_t kSelectCommand = 0xc1, kInsertCommand = 0xc3, kDeleteCommand = 0xc4,
                          kUpdateCommand = 0xc5, kExecuteCommand = 0xe0, kMergeCommand = 0x117;

struct DoneToken {
  Token token = Token::kDone;
  uint16_t status = 0;
  uint16_t command = 0;
  uint64_t row_count = 0;
};
void AppendDone(const DoneToken& done, std::string* out);

// ERROR or INFO, by its severity.
void AppendMessage(const tsql::Message& message, std::string* out);
void AppendLoginAck(uint32_t version, std::string* out);
void AppendReturnStatus(int32_t code, std::string* out);

// What ENVCHANGE tells of. The values of the first three are texts.
enum class Change : uint8_t {
  kDatabase = 1,
  kLanguage = 2,
  kPacketBytes = 4,
  kCollation = 7,
  kBegin = 8,
  kCommit = 9,
  kRollback = 10,
  kReset = 18,
};
void AppendChange(Change change, std::string_view new_value, std::string_view old_value,
                  std::string* out);

}  // namespace helios::protocol::tds

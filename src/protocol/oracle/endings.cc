#include "protocol/oracle/endings.h"

#include <algorithm>
#include <string_view>

#include "common/types/text.h"
#include "protocol/oracle/wire.h"

namespace helios::protocol::oracle {
namespace {

void AppendCallStatus(bool is_in_transaction, std::string* out) {
  constexpr uint64_t kIsValid = 1, kIsInTransaction = 2;
  AppendNumber(kIsValid | (is_in_transaction ? kIsInTransaction : 0), out);
  AppendNumber(0, out);
}

// An array whose elements come as chunks.
template <typename NumberOfError>
void AppendRowNumbers(const std::vector<RowError>& errors, NumberOfError number_of,
                      std::string* out) {
  AppendNumber(errors.size(), out);
  if (errors.empty()) return;
  AppendByte(0xfe, out);
  for (const RowError& error : errors) {
    std::string element;
    AppendNumber(number_of(error), &element);
    AppendNumber(element.size(), out);
    *out += element;
  }
  AppendByte(0, out);
}

// Drivers have buffers of a fixed size for it, and some take its last character for a line break.
std::string TextOf(const helios::oracle::Message& message) {
  constexpr size_t kCharactersMax = 2000;
  return message.text.substr(0, Utf8Offset(message.text, kCharactersMax)) + '\n';
}

void AppendRowErrors(const std::vector<RowError>& errors, std::string* out) {
  AppendRowNumbers(
      errors, [](const RowError& error) { return error.message.number; }, out);
  AppendRowNumbers(
      errors, [](const RowError& error) { return error.row; }, out);
  AppendNumber(errors.size(), out);
  if (!errors.empty()) AppendByte(1, out);
  for (const RowError& error : errors) {
    AppendText(TextOf(error.message), out);
    out->append(2, '\0');
  }
}

}  // namespace

void AppendEnding(const Ending& ending, std::string* out) {
  AppendType(MessageType::kEnding, out);
  AppendCallStatus(ending.is_in_transaction, out);
  // Both come again below, with more bits.
  AppendNumber(std::min<uint64_t>(ending.row_count, INT32_MAX), out);
  AppendNumber(std::min(ending.error.number, UINT16_MAX), out);
  out->append(2, '\0');
  AppendNumber(ending.cursor_id, out);
  AppendNumber(std::clamp(ending.error.offset, 0, INT16_MAX), out);
  out->append(13, '\0');  // Flags, a ROWID, and the error of an operating system.
  AppendByte(ending.sequence, out);
  out->append(3, '\0');
  AppendRowErrors(ending.row_errors, out);
  AppendNumber(ending.error.number, out);
  AppendNumber(ending.row_count, out);
  if (ending.error.number != 0) AppendBytes(TextOf(ending.error), out);
}

void AppendStatus(bool is_in_transaction, std::string* out) {
  AppendType(MessageType::kStatus, out);
  AppendCallStatus(is_in_transaction, out);
}

void AppendExecutionFacts(uint32_t cursor_id, const std::vector<uint64_t>* row_counts,
                          std::string* out) {
  AppendType(MessageType::kParameters, out);
  // Six numbers. The first two would name the snapshot.
  for (const uint32_t number : {6U, 0U, 0U, cursor_id, 0U, 0U, 0U}) AppendNumber(number, out);
  out->append(3, '\0');  // No id of a transaction, no changed settings, no registration.
  if (row_counts == nullptr) return;
  AppendNumber(row_counts->size(), out);
  for (const uint64_t count : *row_counts) AppendNumber(count, out);
}

}  // namespace helios::protocol::oracle

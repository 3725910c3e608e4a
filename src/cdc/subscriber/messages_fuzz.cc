// Whatever a publisher sends is decoded or refused, and no value points outside of it.

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <variant>

#include "cdc/subscriber/messages.h"
#include "common/base/check.h"

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer's name.
extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  namespace subscriber = helios::subscriber;
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  const auto frame = subscriber::DecodeFrame(bytes);
  for (const bool is_in_piece : {false, true}) {
    const auto message =
        subscriber::DecodeMessage(frame.ok() ? frame->message : bytes, is_in_piece);
    const auto* change =
        message.ok() ? std::get_if<subscriber::RowMessage>(&message->body) : nullptr;
    if (change == nullptr) continue;
    for (const auto* row : {&change->old_row, &change->new_row}) {
      for (const subscriber::Field& field : *row) {
        if (field.bytes.empty()) continue;
        HELIOS_CHECK(field.bytes.begin() >= bytes.begin());
        HELIOS_CHECK(field.bytes.end() <= bytes.end());
      }
    }
  }
  return 0;
}

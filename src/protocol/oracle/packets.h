// Net8's packets. The header has 8 bytes: the length, the type at index 4, and zeros. The length
// takes 2 bytes until the server has accepted the client, and 4 from then on.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/status.h"

namespace helios::protocol::oracle {

enum class PacketType : uint8_t { kConnect = 1, kAccept = 2, kRefuse = 4, kData = 6, kMarker = 12 };

struct Packet {
  PacketType type = PacketType::kData;
  std::string_view body;  // Of kData: without its flags.
  bool says_goodbye = false;

  // Markers other than this one are breaks.
  bool is_reset() const { return type == PacketType::kMarker && body.ends_with('\2'); }
};

// Cuts what arrives into packets.
//
// Thread safety: none.
class PacketReader {
 public:
  void Feed(std::string_view bytes);
  // None: the next one is not whole yet. Its body is valid until the next Feed.
  Result<std::optional<Packet>> Take();
  void NoteAccepted() { is_accepted_ = true; }
  bool empty() const { return at_ == bytes_.size(); }

 private:
  std::string bytes_;
  size_t at_ = 0;
  bool is_accepted_ = false;
};

struct Connect {
  uint16_t version = 0;
  size_t packet_bytes = 0;  // Of both sides, from now on.
  // A long descriptor follows in packets of data.
  size_t descriptor_bytes = 0;
  std::string descriptor;
};
Result<Connect> DecodeConnect(std::string_view body);
// The value of "(NAME=value)" anywhere in a descriptor. Empty: there is none.
std::string FindInDescriptor(std::string_view descriptor, std::string_view name);

// Clients that write lengths of 4 bytes.
inline constexpr uint16_t kNetVersionMin = 315;

void AppendAccept(const Connect& connect, std::string* out);
void AppendRefuse(int32_t error_number, std::string* out);
// As many packets as it takes.
void AppendData(std::string_view data, size_t packet_bytes, std::string* out);
// A break and a reset. The client drops what it has, and answers with a reset.
void AppendMarkers(std::string* out);

}  // namespace helios::protocol::oracle

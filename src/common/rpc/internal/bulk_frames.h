// The frames by which two channels run their bulk channels (docs/formats/fabric.md). Callers of a
// channel never see them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/status.h"
#include "common/rpc/fabric.h"

namespace helios::rpc::internal {

inline constexpr uint16_t kFirstVersionWithFabric = 2;
inline constexpr uint32_t kBodyBytesMax = uint32_t{256} << 20;

enum class BulkKind : uint8_t {
  kHello = 70,    // From both sides, right after the preface.
  kOffer = 71,    // The sender has opened its end of a bulk channel. Answer: kAccept or kDecline.
  kAccept = 72,   // The address of the receiving end. After the trial part: the bulk channel works.
  kDecline = 73,  // Why not. Empty: not now.
  kWithdraw = 74,  // In place of the trial part: why the sender gives up.
  kPart = 75,      // Announces a part.
  kTaken = 76,     // Acknowledges the oldest part.
};

struct Hello {
  ProviderSet providers = 0;
  std::string process;        // Random, for each start.
  std::string neighbourhood;  // sys::NeighbourhoodName.
};

struct BulkChannelOffer {
  std::string key;  // Empty on a connection without TLS.
  std::string address;
};

struct PartNotice {
  uint8_t kind = 0;          // Of the whole frame, as is the next.
  uint32_t frame_bytes = 0;  // All parts but the last one are full.
  std::string check;         // The tag of a sealed part, or else its CRC-32C.
};

std::string Encode(const Hello& hello);
Result<Hello> DecodeHello(std::string_view bytes);
std::string Encode(const BulkChannelOffer& offer);
Result<BulkChannelOffer> DecodeBulkChannelOffer(std::string_view bytes);
std::string Encode(const PartNotice& notice);
Result<PartNotice> DecodePartNotice(std::string_view bytes);

// What both sides take, if there is any. It is the same on both.
std::optional<Provider> ChooseProvider(const Hello& own, const Hello& theirs);

}  // namespace helios::rpc::internal

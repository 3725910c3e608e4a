// A locator has its length without these two bytes, a version, four bytes of flags, and our id.
#include "protocol/oracle/lobs.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/types/utf16.h"
#include "dialect/oracle/errors/errors.h"
#include "protocol/oracle/wire.h"

namespace helios::protocol::oracle {
namespace {

constexpr uint64_t kGetLength = 0x1, kReadLob = 0x2, kTrimLob = 0x20, kCreateLob = 0x110,
                   kFreeLob = 0x111, kGetChunkSize = 0x4000, kOpenLob = 0x8000, kCloseLob = 0x10000,
                   kIsLobOpen = 0x11000, kFreeLobs = 0x80111;
constexpr size_t kLocatorBytes = 40, kIdIndex = 12, kIdBytes = 8;
// What drivers are told to read at once.
constexpr uint64_t kLobChunkBytes = 32768;
// Counted for each LOB beside its contents.
constexpr size_t kLobOverheadBytes = 160;

Status NoSuchLob() {
  return sql::dialect::oracle::Numbered(
      22922, "nonexistent LOB value: it has been freed, or has made room for newer ones");
}

std::string LocatorOf(uint64_t id, bool is_text, bool is_national, size_t byte_count) {
  constexpr uint8_t kBlob = 1, kClob = 2, kNclob = 4, kIsInitialized = 8, kIsUtf16 = 0x80,
                    kIsTemporary = 1;
  std::string locator;
  AppendBigEndian(byte_count - 2, 2, &locator);
  AppendBigEndian(1, 2, &locator);
  AppendByte(!is_text ? kBlob : is_national ? kNclob : kClob, &locator);
  AppendByte(kIsInitialized, &locator);
  AppendByte(is_text ? kIsUtf16 : 0, &locator);
  AppendByte(kIsTemporary, &locator);
  AppendBigEndian(is_text ? 2 : 1, 2, &locator);  // Bytes of a unit.
  locator.resize(kIdIndex);
  AppendBigEndian(id, kIdBytes, &locator);
  locator.resize(byte_count);
  return locator;
}

uint64_t IdOf(std::string_view locator) {
  return locator.size() < kLocatorBytes ? 0 : BigEndianOf(locator.substr(kIdIndex, kIdBytes));
}

// At most `count` units from the one with this index on. A pair of surrogates is not cut at the
// end.
std::string_view UnitsOf(std::string_view contents, bool is_text, uint64_t index, uint64_t count) {
  const size_t unit_bytes = is_text ? 2 : 1;
  contents.remove_prefix(std::min<uint64_t>(index, contents.size() / unit_bytes) * unit_bytes);
  size_t end = std::min<uint64_t>(count, contents.size() / unit_bytes) * unit_bytes;
  if (is_text && end > 0 && IsLowSurrogate(BigEndianOf(contents.substr(end, 2)))) {
    end = end == 2 ? 4 : end - 2;
  }
  return contents.substr(0, end);
}

}  // namespace

Status Lobs::MakeRoom(uint64_t byte_count) {
  if (byte_count <= bytes_max_) {
    while (byte_count_ + byte_count > bytes_max_ && !copies_.empty()) Free(*copies_.begin());
    if (byte_count_ + byte_count <= bytes_max_) return Status::Ok();
  }
  return sql::dialect::oracle::Numbered(
      1652, fmt::format("the LOBs of a session cannot hold more than {} MB", bytes_max_ >> 20));
}

Result<uint64_t> Lobs::Add(Lob lob) {
  HELIOS_TRY(MakeRoom(lob.contents.size() + kLobOverheadBytes));
  byte_count_ += lob.contents.size() + kLobOverheadBytes;
  lobs_.emplace(++last_id_, std::move(lob));
  return last_id_;
}

void Lobs::Free(uint64_t id) {
  const auto found = lobs_.find(id);
  if (found == lobs_.end()) return;
  byte_count_ -= found->second.contents.size() + kLobOverheadBytes;
  lobs_.erase(found);
  copies_.erase(id);
}

Status Lobs::AppendValue(const WireFormat& format, std::string contents,
                         std::string_view sent_locator, std::string* out) {
  const bool is_text = format.type == WireType::kClob;
  uint64_t id = IdOf(sent_locator);
  const auto sent = lobs_.find(id);
  if (sent != lobs_.end() && !copies_.contains(id) && sent->second.is_text == is_text) {
    byte_count_ -= std::exchange(sent->second.contents, {}).size();
    HELIOS_TRY(Write(sent->second, 1, contents));
  } else {
    HELIOS_TRY(id, Add({.contents = std::move(contents), .is_text = is_text}));
    copies_.insert(id);
  }
  const Lob& lob = lobs_.at(id);
  AppendNumber(kLocatorBytes, out);
  if (format.wants_lob_size) {
    AppendNumber(lob.unit_count(), out);
    AppendNumber(kLobChunkBytes, out);
  }
  if (format.wants_lob_size && format.lob_units_ahead > 0) {
    if (is_text) {
      AppendByte(1, out);  // A character set follows.
      AppendNumber(kUtf16Charset, out);
      AppendByte(format.is_national ? 2 : 1, out);
    }
    AppendBytes(UnitsOf(lob.contents, is_text, 0, format.lob_units_ahead), out);
  }
  AppendBytes(LocatorOf(id, is_text, format.is_national, kLocatorBytes), out);
  return Status::Ok();
}

Result<Value> Lobs::ValueOf(std::string_view locator) const {
  const auto found = lobs_.find(IdOf(locator));
  if (found == lobs_.end()) return NoSuchLob();
  const Lob& lob = found->second;
  if (!lob.is_text) return Value::Bytes({type_oid::kBytea}, lob.contents);
  HELIOS_TRY(std::string text, FromNational(lob.contents));
  return Value::Text(std::move(text));
}

Status Lobs::Create(const LobCall& call, Outputs* outputs) {
  constexpr uint64_t kNationalForm = 2;
  const bool is_text = call.second_offset == static_cast<uint8_t>(WireType::kClob);
  if (call.locator.size() < kLocatorBytes || call.locator.size() > UINT16_MAX) return NoSuchLob();
  HELIOS_TRY(const uint64_t id, Add({.is_text = is_text}));
  outputs->locator = LocatorOf(id, is_text, call.offset == kNationalForm, call.locator.size());
  return Status::Ok();
}

Status Lobs::Write(Lob& lob, uint64_t offset, std::string_view data) {
  if (data.size() % lob.unit_bytes() != 0 || offset == 0) {
    return sql::dialect::oracle::Numbered(24801, "illegal parameter value in a call for a LOB");
  }
  if (data.empty()) return Status::Ok();
  const size_t begin = std::min<uint64_t>(offset - 1, bytes_max_) * lob.unit_bytes();
  const size_t size = lob.contents.size();
  if (const size_t end = begin + data.size(); end > size) {
    HELIOS_TRY(MakeRoom(end - size));
    byte_count_ += end - size;
    lob.contents.resize(end);
  }
  // A gap in a text is filled with blanks.
  for (size_t at = size + 1; lob.is_text && at < begin; at += 2) lob.contents[at] = ' ';
  lob.contents.replace(begin, data.size(), data);
  return Status::Ok();
}

Status Lobs::Use(const LobCall& call, Outputs* outputs, std::string* out) {
  using sql::dialect::oracle::Numbered;
  const auto found = lobs_.find(IdOf(call.locator));
  if (found == lobs_.end()) return NoSuchLob();
  Lob& lob = found->second;
  if ((call.operation == kWriteLob || call.operation == kTrimLob) &&
      copies_.contains(found->first)) {
    return Unsupported("writing through the locator of a stored LOB, in the place of UPDATE,");
  }
  const uint64_t amount = call.amount.value_or(0);
  switch (call.operation) {
    case kGetLength:
      outputs->amount = lob.unit_count();
      return Status::Ok();
    case kGetChunkSize:
      outputs->amount = kLobChunkBytes;
      return Status::Ok();
    case kReadLob: {
      const std::string_view data =
          UnitsOf(lob.contents, lob.is_text, call.offset - 1, amount == 0 ? UINT64_MAX : amount);
      outputs->amount = data.size() / lob.unit_bytes();
      if (data.empty()) return Status::Ok();
      AppendType(MessageType::kLobData, out);
      AppendBytes(data, out);
      return Status::Ok();
    }
    case kWriteLob:
      outputs->amount = call.data.size() / lob.unit_bytes();
      return Write(lob, call.offset, call.data);
    case kTrimLob:
      if (amount > lob.unit_count())
        return Numbered(22926, "the LOB is shorter than the new length");
      byte_count_ -= lob.contents.size() - amount * lob.unit_bytes();
      lob.contents.resize(amount * lob.unit_bytes());
      lob.contents.shrink_to_fit();
      return Status::Ok();
    case kOpenLob:
      return std::exchange(lob.is_open, true) ? Numbered(22293, "the LOB is open") : Status::Ok();
    case kCloseLob:
      return std::exchange(lob.is_open, false) ? Status::Ok()
                                               : Numbered(22289, "the LOB is closed");
    case kIsLobOpen:
      outputs->flag = lob.is_open;
      return Status::Ok();
    default:
      return Unsupported(fmt::format("the operation {:#x} on a LOB", call.operation));
  }
}

Status Lobs::Answer(const LobCall& call, std::string* out) {
  Outputs outputs{.locator = call.locator, .amount = call.amount.value_or(0)};
  if (call.operation == kCreateLob) {
    HELIOS_TRY(Create(call, &outputs));
  } else if (call.operation == kFreeLob || call.operation == kFreeLobs) {
    for (std::string_view rest = call.locator; rest.size() >= kLocatorBytes;) {
      Free(IdOf(rest));
      rest.remove_prefix(
          std::clamp<size_t>(BigEndianOf(rest.substr(0, 2)) + 2, kLocatorBytes, rest.size()));
    }
  } else {
    HELIOS_TRY(Use(call, &outputs, out));
  }
  AppendType(MessageType::kParameters, out);
  *out += outputs.locator;
  *out += call.second_locator;
  if (call.charset.has_value()) AppendNumber(*call.charset, out);
  if (call.amount.has_value()) AppendNumber(outputs.amount, out);
  if (call.wants_flag) AppendByte(outputs.flag ? 1 : 0, out);
  return Status::Ok();
}

}  // namespace helios::protocol::oracle

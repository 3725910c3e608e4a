// Gives arbitrary bytes to each decoder. Commands must not depend on how the bytes arrive.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/check.h"
#include "common/sys/des_exchange.h"
#include "common/types/text.h"
#include "protocol/drda/dss.h"
#include "protocol/drda/own_statements.h"
#include "protocol/drda/texts.h"
#include "protocol/drda/values.h"

namespace helios::protocol::drda {
namespace {

void DecodeData(const std::vector<Object>& objects) {
  for (const ByteOrder order : {ByteOrder::kBig, ByteOrder::kLittle}) {
    const auto values = DecodeValues(objects, order);
    if (!values.ok()) continue;
    for (const WireValue& value : *values) {
      for (const Oid type : {type_oid::kInt4, type_oid::kNumeric, type_oid::kTimestamp}) {
        (void)ConvertValue(value, type, {}).ok();
      }
    }
  }
}

size_t CountCommands(std::string_view bytes, size_t piece_bytes) {
  CommandReader reader;
  reader.set_bytes_max(1 << 20);
  size_t count = 0;
  for (size_t at = 0; at < bytes.size(); at += piece_bytes) {
    reader.Feed(bytes.substr(at, piece_bytes));
    while (true) {
      const auto command = reader.Take();
      if (!command.ok()) return count;
      if (!command->has_value()) break;
      DecodeData((*command)->objects);
      ++count;
    }
  }
  return count;
}

void DecodeAll(std::string_view bytes) {
  HELIOS_CHECK(CountCommands(bytes, bytes.size()) == CountCommands(bytes, 7));
  (void)DecodeStatementText(bytes).ok();
  // The first byte says how much of the rest is the descriptor.
  const size_t cut = bytes.empty() ? 0 : static_cast<uint8_t>(bytes[0]) % bytes.size();
  const std::string sqldta = EncodeObject(CodePoint::kFdodsc, bytes.substr(0, cut)) +
                             EncodeObject(CodePoint::kFdodta, bytes.substr(cut));
  DecodeData({{CodePoint::kSqldta, sqldta}, {CodePoint::kExtdta, std::string(bytes)}});
  if (const auto own = ReadOwnStatement(bytes); own.ok()) {
    (void)QueryOfCall(*own, std::vector<WireValue>(own->parameter_count())).ok();
  }
  if (const auto exchange = sys::DesExchange::Begin(bytes.substr(0, 32))) {
    exchange->Decrypt(bytes.substr(32));
  }
  HELIOS_CHECK(Utf8Length(FromEbcdic(bytes)) == bytes.size());
}

}  // namespace
}  // namespace helios::protocol::drda

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  helios::protocol::drda::DecodeAll({reinterpret_cast<const char*>(data), size});
  return 0;
}

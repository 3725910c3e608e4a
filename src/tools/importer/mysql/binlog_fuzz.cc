// Any bytes as events of a binlog, as a row of any types, and as binary JSON.
#include <cstddef>
#include <cstdint>
#include <string>

#include "tools/importer/mysql/binlog.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  namespace mysql = helios::importer::mysql;
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  static_cast<void>(mysql::JsonText(bytes).ok());
  static const mysql::Tables tables = {{"", {"", {{.charset = "latin1", .labels = {"a", "b"}}}}}};
  const mysql::Table& table = tables.begin()->second;
  helios::ByteReader value(bytes.substr(size > 0 ? 1 : 0));
  if (const auto type = mysql::ReadLoggedType(size > 0 ? data[0] : 0, &value); type.ok())
    static_cast<void>(mysql::ReadLoggedValue(*type, table.columns[0], &value).ok());
  mysql::BinlogDecoder decoder("", tables, {});
  for (helios::ByteReader events(bytes);;) {
    const auto event = events.LengthPrefixed();
    if (!event.ok()) return 0;
    const auto changes = decoder.Decode(*event);
    if (!changes.ok()) continue;
    for (const mysql::Row& row : changes->after) table.Update(row, row);
  }
}

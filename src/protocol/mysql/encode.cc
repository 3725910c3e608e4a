#include "protocol/mysql/messages.h"
#include "protocol/mysql/payload.h"

namespace helios::protocol::mysql {
namespace {

constexpr char kOkByte = 0;
constexpr char kEofByte = '\xfe';
constexpr char kErrorByte = '\xff';
constexpr char kProtocolVersion = 10;
// The salt comes in two pieces, for clients that know the first one alone.
constexpr size_t kFirstSaltBytes = 8;

void AppendTerminated(std::string_view text, std::string* out) {
  out->append(text);
  out->push_back('\0');
}

}  // namespace

void AppendGreeting(const Greeting& greeting, std::string* out) {
  out->push_back(kProtocolVersion);
  AppendTerminated(greeting.server_version, out);
  AppendLittleEndian(out, greeting.connection_id);
  AppendTerminated(greeting.salt.substr(0, kFirstSaltBytes), out);
  AppendLittleEndian(out, static_cast<uint16_t>(greeting.capabilities));
  out->push_back(static_cast<char>(greeting.collation));
  AppendLittleEndian(out, greeting.status);
  AppendLittleEndian(out, static_cast<uint16_t>(greeting.capabilities >> 16));
  out->push_back(static_cast<char>(kSaltBytes + 1));
  out->append(10, '\0');
  AppendTerminated(greeting.salt.substr(kFirstSaltBytes), out);
  AppendTerminated(greeting.plugin, out);
}

void AppendAuthSwitch(std::string_view plugin, std::string_view salt, std::string* out) {
  out->push_back(kEofByte);
  AppendTerminated(plugin, out);
  AppendTerminated(salt, out);
}

void AppendAuthMoreData(std::string_view data, std::string* out) {
  out->push_back('\x01');
  out->append(data);
}

void AppendOk(const Ok& ok, uint32_t capabilities, std::string* out) {
  const bool has_changes = !ok.changes.empty() && (capabilities & kSessionTrack) != 0;
  out->push_back(ok.ends_rows ? kEofByte : kOkByte);
  AppendLengthEncoded(ok.affected_rows, out);
  AppendLengthEncoded(ok.insert_id, out);
  AppendLittleEndian(
      out, static_cast<uint16_t>(has_changes ? ok.status | kStatusSessionChanged : ok.status));
  AppendLittleEndian(out, ok.warning_count);
  if (!ok.info.empty() || has_changes) AppendText(ok.info, out);
  if (has_changes) AppendText(ok.changes, out);
}

void AppendSessionChange(SessionChange kind, std::string_view name, std::string_view value,
                         std::string* out) {
  std::string data;
  if (kind == SessionChange::kVariable) AppendText(name, &data);
  AppendText(value, &data);
  out->push_back(static_cast<char>(kind));
  AppendText(data, out);
}

void AppendEof(uint16_t status, uint16_t warning_count, std::string* out) {
  out->push_back(kEofByte);
  AppendLittleEndian(out, warning_count);
  AppendLittleEndian(out, status);
}

void AppendRowsEnd(const Ok& ok, uint32_t capabilities, std::string* out) {
  if ((capabilities & kDeprecateEof) == 0) return AppendEof(ok.status, ok.warning_count, out);
  Ok end = ok;
  end.ends_rows = true;
  AppendOk(end, capabilities, out);
}

void AppendErrorPacket(const ErrorPacket& error, std::string* out) {
  out->push_back(kErrorByte);
  AppendLittleEndian(out, error.number);
  if (!error.sqlstate.empty()) {
    out->push_back('#');
    out->append(error.sqlstate);
  }
  out->append(error.message);
}

void AppendColumnDefinition(const ColumnDefinition& column, std::string* out) {
  constexpr uint8_t kFixedBytes = 12;  // Behind this length.
  AppendText("def", out);
  AppendText(column.schema, out);
  AppendText(column.table, out);
  AppendText(column.original_table, out);
  AppendText(column.name, out);
  AppendText(column.original_name, out);
  out->push_back(static_cast<char>(kFixedBytes));
  AppendLittleEndian(out, column.collation);
  AppendLittleEndian(out, column.length);
  out->push_back(static_cast<char>(column.type));
  AppendLittleEndian(out, column.flags);
  out->push_back(static_cast<char>(column.decimals));
  out->append(2, '\0');
}

void AppendPrepareOk(const PrepareOk& prepared, std::string* out) {
  out->push_back(kOkByte);
  AppendLittleEndian(out, prepared.statement_id);
  AppendLittleEndian(out, prepared.column_count);
  AppendLittleEndian(out, prepared.parameter_count);
  out->push_back('\0');
  AppendLittleEndian(out, prepared.warning_count);
}

}  // namespace helios::protocol::mysql

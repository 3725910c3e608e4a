#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/status.h"

namespace helios::protocol::mysql {

// The packets of MySQL's protocol, version 10 of the handshake ("Client/Server Protocol" in the
// documentation of its source).

// --- what both sides can do, as far as it matters here
inline constexpr uint32_t kFoundRows = 1u << 1;  // UPDATE counts the rows that it has found.
inline constexpr uint32_t kConnectWithDb = 1u << 3;
inline constexpr uint32_t kCompress = 1u << 5;  // zlib
inline constexpr uint32_t kLocalFiles = 1u << 7;
inline constexpr uint32_t kIgnoreSpace = 1u << 8;
inline constexpr uint32_t kProtocol41 = 1u << 9;
inline constexpr uint32_t kInteractive = 1u << 10;
inline constexpr uint32_t kSsl = 1u << 11;
inline constexpr uint32_t kTransactions = 1u << 13;
inline constexpr uint32_t kSecureConnection = 1u << 15;
inline constexpr uint32_t kMultiStatements = 1u << 16;
inline constexpr uint32_t kMultiResults = 1u << 17;
inline constexpr uint32_t kPsMultiResults = 1u << 18;
inline constexpr uint32_t kPluginAuth = 1u << 19;
inline constexpr uint32_t kConnectAttributes = 1u << 20;
inline constexpr uint32_t kPluginAuthLenencData = 1u << 21;
inline constexpr uint32_t kSessionTrack = 1u << 23;
inline constexpr uint32_t kDeprecateEof = 1u << 24;
inline constexpr uint32_t kZstdCompress = 1u << 26;
// What every server of these days says: long passwords and flags.
inline constexpr uint32_t kLongPassword = 1u << 0;
inline constexpr uint32_t kLongFlag = 1u << 2;

// --- the state of a session, in OK and EOF packets
inline constexpr uint16_t kStatusInTransaction = 1;
inline constexpr uint16_t kStatusAutocommit = 2;
inline constexpr uint16_t kStatusMoreResults = 8;
inline constexpr uint16_t kStatusCursorExists = 64;
inline constexpr uint16_t kStatusLastRowSent = 128;
inline constexpr uint16_t kStatusNoBackslashEscapes = 512;
inline constexpr uint16_t kStatusPsOutParams = 4096;
inline constexpr uint16_t kStatusReadOnlyTransaction = 8192;
inline constexpr uint16_t kStatusSessionChanged = 0x4000;

enum class Command : uint8_t {
  kQuit = 0x01,
  kInitDb = 0x02,
  kQuery = 0x03,
  kFieldList = 0x04,
  kStatistics = 0x09,
  kProcessKill = 0x0c,
  kDebug = 0x0d,
  kPing = 0x0e,
  kChangeUser = 0x11,
  kStmtPrepare = 0x16,
  kStmtExecute = 0x17,
  kStmtSendLongData = 0x18,
  kStmtClose = 0x19,
  kStmtReset = 0x1a,
  kSetOption = 0x1b,
  kStmtFetch = 0x1c,
  kResetConnection = 0x1f,
};

// --- the login

inline constexpr size_t kSaltBytes = 20;
inline constexpr std::string_view kCachingSha2 = "caching_sha2_password";
inline constexpr std::string_view kNativePassword = "mysql_native_password";

struct Greeting {
  std::string_view server_version;
  uint32_t connection_id = 0;
  std::string_view salt;  // kSaltBytes, without zeros.
  uint32_t capabilities = 0;
  uint8_t collation = 0;
  uint16_t status = 0;
  std::string_view plugin;
};
void AppendGreeting(const Greeting& greeting, std::string* out);

using Attributes = std::vector<std::pair<std::string, std::string>>;

// How a client presents itself.
struct Login {
  uint32_t capabilities = 0;
  uint8_t collation = 0;
  bool asks_for_tls = false;  // SSLRequest: the rest comes encrypted, in another packet.
  std::string user;
  std::string proof;  // Of the password, by the plugin.
  // COM_CHANGE_USER: some clients send their proof only when they are asked for it again.
  bool is_change = false;
  std::string database;
  std::string plugin;
  Attributes attributes;
  uint8_t zstd_level = 0;
};
// `offered`: the server's capabilities. What the server has not offered counts for nothing.
Result<Login> DecodeLogin(std::string_view payload, uint32_t offered);
// COM_CHANGE_USER, behind the command's byte. `capabilities`: what both sides agreed on at the
// login.
Result<Login> DecodeChangeUser(std::string_view payload, uint32_t capabilities);

void AppendAuthSwitch(std::string_view plugin, std::string_view salt, std::string* out);
void AppendAuthMoreData(std::string_view data, std::string* out);

// --- answers

struct Ok {
  uint64_t affected_rows = 0;
  uint64_t insert_id = 0;
  uint16_t status = 0;
  uint16_t warning_count = 0;
  std::string_view info;     // "Rows matched: 1  Changed: 1  Warnings: 0"
  std::string_view changes;  // AppendSessionChange; only with kSessionTrack.
  bool ends_rows = false;    // For AppendRowsEnd.
};
void AppendOk(const Ok& ok, uint32_t capabilities, std::string* out);

enum class SessionChange : uint8_t { kVariable = 0, kSchema = 1, kState = 2 };
// `name`: of a variable; `value`: its new value, or the schema.
void AppendSessionChange(SessionChange kind, std::string_view name, std::string_view value,
                         std::string* out);

void AppendEof(uint16_t status, uint16_t warning_count, std::string* out);
// What stands behind rows: an OK for clients with kDeprecateEof, an EOF for others.
void AppendRowsEnd(const Ok& ok, uint32_t capabilities, std::string* out);

struct ErrorPacket {
  uint16_t number = 0;
  std::string_view sqlstate;  // Five letters; empty: the client has not said that it knows them.
  std::string_view message;
};
void AppendErrorPacket(const ErrorPacket& error, std::string* out);

// What a client is told of a column (or of a parameter).
struct ColumnDefinition {
  std::string schema;
  std::string table;  // As the statement calls it.
  std::string original_table;
  std::string name;
  std::string original_name;
  uint16_t collation = 0;
  uint32_t length = 0;  // Bytes at most of a value as text.
  uint8_t type = 0;
  uint16_t flags = 0;
  uint8_t decimals = 0;
};
void AppendColumnDefinition(const ColumnDefinition& column, std::string* out);

struct PrepareOk {
  uint32_t statement_id = 0;
  uint16_t column_count = 0;
  uint16_t parameter_count = 0;
  uint16_t warning_count = 0;
};
void AppendPrepareOk(const PrepareOk& prepared, std::string* out);

// --- COM_STMT_EXECUTE and what belongs to it

struct ParameterType {
  uint8_t type = 0;
  bool is_unsigned = false;
  friend bool operator==(const ParameterType&, const ParameterType&) = default;
};

struct ExecuteMessage {
  uint32_t statement_id = 0;
  bool wants_cursor = false;
  std::string_view null_bits;  // One for each parameter.
  bool has_types = false;      // Otherwise those of the last execution hold.
  std::vector<ParameterType> types;
  std::string_view values;  // One behind the other.
  bool IsNull(size_t parameter) const {
    return (static_cast<uint8_t>(null_bits[parameter / 8]) >> parameter % 8 & 1) != 0;
  }
};
// The statement's id, with which the payload begins.
Result<uint32_t> DecodeStatementId(std::string_view payload);
Result<ExecuteMessage> DecodeExecute(std::string_view payload, size_t parameter_count);

struct LongData {
  uint32_t statement_id = 0;
  uint16_t parameter = 0;
  std::string_view data;
};
Result<LongData> DecodeLongData(std::string_view payload);

struct FetchMessage {
  uint32_t statement_id = 0;
  uint32_t row_count = 0;
};
Result<FetchMessage> DecodeFetch(std::string_view payload);

}  // namespace helios::protocol::mysql

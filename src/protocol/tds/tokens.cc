#include "protocol/tds/tokens.h"

#include "common/base/codec.h"
#include "protocol/tds/fields.h"

namespace helios::protocol::tds {
namespace {

constexpr std::string_view kProductName = "HeliosDB";
// Drivers have buffers of this size.
constexpr size_t kMessageUnitsMax = 4000;

void AppendWithLength(Token token, std::string_view body, std::string* out) {
  out->push_back(static_cast<char>(token));
  AppendLittleEndian(out, static_cast<uint16_t>(body.size()));
  out->append(body);
}

}  // namespace

void AppendDone(const DoneToken& done, std::string* out) {
  out->push_back(static_cast<char>(done.token));
  AppendLittleEndian(out, done.status);
  AppendLittleEndian(out, done.command);
  AppendLittleEndian(out, done.row_count);
}

void AppendMessage(const tsql::Message& message, std::string* out) {
  std::string body;
  AppendLittleEndian(&body, message.number);
  AppendLittleEndian(&body, message.state);
  AppendLittleEndian(&body, message.severity);
  AppendLongText(message.text, kMessageUnitsMax, &body);
  AppendShortText(kProductName, &body);
  AppendShortText(message.procedure, &body);
  AppendLittleEndian(&body, message.line);
  AppendWithLength(message.is_error() ? Token::kError : Token::kInfo, body, out);
}

void AppendLoginAck(uint32_t version, std::string* out) {
  constexpr char kSpeaksTsql = 1;
  std::string body(1, kSpeaksTsql);
  AppendBigEndian(&body, version);
  AppendShortText(kProductName, &body);
  body += {tsql::kVersionMajor, tsql::kVersionMinor};
  AppendBigEndian<uint16_t>(&body, tsql::kVersionBuild);
  AppendWithLength(Token::kLoginAck, body, out);
}

void AppendReturnStatus(int32_t code, std::string* out) {
  out->push_back(static_cast<char>(Token::kReturnStatus));
  AppendLittleEndian(out, code);
}

void AppendChange(Change change, std::string_view new_value, std::string_view old_value,
                  std::string* out) {
  std::string body(1, static_cast<char>(change));
  for (const std::string_view value : {new_value, old_value}) {
    if (change <= Change::kPacketBytes) {
      AppendShortText(value, &body);
    } else {
      body.push_back(static_cast<char>(value.size()));
      body.append(value);
    }
  }
  AppendWithLength(Token::kChange, body, out);
}

}  // namespace helios::protocol::tds

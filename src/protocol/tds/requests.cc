#include "protocol/tds/requests.h"

#include <iterator>

#include "common/base/ascii.h"

namespace helios::protocol::tds {
namespace {

// By number.
constexpr std::string_view kProcedureNames[] = {"",
                                                "sp_cursor",
                                                "sp_cursoropen",
                                                "sp_cursorprepare",
                                                "sp_cursorexecute",
                                                "sp_cursorprepexec",
                                                "sp_cursorunprepare",
                                                "sp_cursorfetch",
                                                "sp_cursoroption",
                                                "sp_cursorclose",
                                                "sp_executesql",
                                                "sp_prepare",
                                                "sp_execute",
                                                "sp_prepexec",
                                                "sp_prepexecrpc",
                                                "sp_unprepare"};

// They name the transaction and the trace that the request belongs to. A connection has only one
// transaction, so they say nothing new.
Status SkipHeaders(FieldReader& reader) {
  HELIOS_TRY(const auto byte_count, reader.Int<uint32_t>());
  if (byte_count < sizeof(byte_count)) return Malformed("the headers are too short");
  return reader.Bytes(byte_count - sizeof(byte_count)).status();
}

// Also of "[sys].[sp_prepare]" and "master..sp_prepare".
Procedure FindProcedure(std::string_view name) {
  std::string plain = AsciiLower(name);
  std::erase_if(plain, [](char c) { return c == '[' || c == ']'; });
  const size_t own = plain.rfind('.') + 1;
  const std::string_view schema = std::string_view(plain).substr(0, own);
  const bool is_of_server =
      schema.empty() || schema == "sys." || schema == "dbo." || schema.starts_with("master.");
  for (size_t i = 1; is_of_server && i < std::size(kProcedureNames); ++i) {
    if (std::string_view(plain).substr(own) == kProcedureNames[i]) return static_cast<Procedure>(i);
  }
  return Procedure::kOther;
}

// With a blank before it, in brackets; empty if there is none. Its length counts bytes.
Result<std::string> ReadTransactionName(FieldReader& reader) {
  HELIOS_TRY(const auto byte_count, reader.Int<uint8_t>());
  HELIOS_TRY(const std::string_view bytes, reader.Bytes(byte_count));
  HELIOS_TRY(const std::string name, DecodeUtf16(bytes));
  if (name.empty()) return name;
  std::string quoted = " [";
  for (const char c : name) quoted.append(c == ']' ? 2 : 1, c);
  return quoted + ']';
}

Result<std::string> ReadBegin(FieldReader& reader) {
  static constexpr std::string_view kLevels[] = {
      "", "READ UNCOMMITTED", "READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE", "SNAPSHOT"};
  HELIOS_TRY(const auto level, reader.Int<uint8_t>());
  if (level >= std::size(kLevels)) return Malformed("the level of isolation is unknown");
  HELIOS_TRY(const std::string name, ReadTransactionName(reader));
  if (level == 0) return "BEGIN TRANSACTION" + name;
  return fmt::format("SET TRANSACTION ISOLATION LEVEL {}; BEGIN TRANSACTION{}", kLevels[level],
                     name);
}

Result<std::string> ReadEnd(FieldReader& reader, std::string_view verb) {
  constexpr uint8_t kBeginsNext = 1;
  HELIOS_TRY(const std::string name, ReadTransactionName(reader));
  HELIOS_TRY(const auto flags, reader.Int<uint8_t>());
  std::string text = fmt::format("{} TRANSACTION{}", verb, name);
  if ((flags & kBeginsNext) == 0) return text;
  HELIOS_TRY(const std::string begin, ReadBegin(reader));
  if (name.empty()) return fmt::format("{}; {}", text, begin);
  // A rollback to a savepoint leaves the transaction open.
  return fmt::format("{}; IF @@TRANCOUNT = 0 BEGIN {}; END", text, begin);
}

}  // namespace

Result<std::string> DecodeBatch(std::string_view message) {
  FieldReader reader(message);
  HELIOS_TRY(SkipHeaders(reader));
  return DecodeUtf16(message.substr(LoadLittleEndian<uint32_t>(message.data())));
}

Result<std::string> DecodeTransactionRequest(std::string_view message) {
  constexpr uint16_t kFindCoordinator = 0, kPropagate = 1, kBegin = 5, kPromote = 6, kCommit = 7,
                     kRollback = 8, kSave = 9;
  FieldReader reader(message);
  HELIOS_TRY(SkipHeaders(reader));
  HELIOS_TRY(const auto request, reader.Int<uint16_t>());
  switch (request) {
    case kBegin:
      return ReadBegin(reader);
    case kCommit:
      return ReadEnd(reader, "COMMIT");
    case kRollback:
      return ReadEnd(reader, "ROLLBACK");
    case kSave: {
      HELIOS_TRY(const std::string name, ReadTransactionName(reader));
      if (name.empty()) return Malformed("a savepoint has no name");
      return "SAVE TRANSACTION" + name;
    }
    case kFindCoordinator:
    case kPropagate:
    case kPromote:
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("transactions of an outside coordinator are not supported");
    default:
      return Malformed("the request about a transaction is unknown");
  }
}

Result<std::optional<Call>> CallReader::Next() {
  constexpr uint16_t kWithoutColumns = 2;
  if (std::exchange(is_first_, false)) {
    HELIOS_TRY(SkipHeaders(reader_));
  } else {
    HELIOS_TRY(const bool is_at_end, reader_.IsAtEnd());
    if (is_at_end) return std::optional<Call>();
  }
  Call call;
  HELIOS_TRY(const auto name_length, reader_.Int<uint16_t>());
  if (name_length == kNoLength) {
    HELIOS_TRY(const auto number, reader_.Int<uint16_t>());
    if (number == 0 || number >= std::size(kProcedureNames)) {
      return Malformed("the number of a procedure is unknown");
    }
    call.procedure = static_cast<Procedure>(number);
    call.name = kProcedureNames[number];
  } else {
    HELIOS_TRY(call.name, reader_.Text(name_length));
    call.procedure = FindProcedure(call.name);
  }
  HELIOS_TRY(const auto flags, reader_.Int<uint16_t>());
  call.knows_columns = (flags & kWithoutColumns) != 0;
  HELIOS_TRY(ReadArguments(&call));
  return std::optional(std::move(call));
}

Status CallReader::ReadArguments(Call* call) {
  // In the place of the length of a name.
  constexpr uint8_t kNextCall = 0xff, kDoNotRun = 0xfe;
  constexpr uint8_t kIsOutput = 1, kIsDefault = 2, kIsEncrypted = 8;
  while (true) {
    HELIOS_TRY(const bool is_at_end, reader_.IsAtEnd());
    if (is_at_end) return Status::Ok();
    HELIOS_TRY(const auto name_length, reader_.Int<uint8_t>());
    if (name_length == kNextCall) return Status::Ok();
    if (name_length == kDoNotRun) {
      return Error(ErrorCode::kQueryCanceled).Message("the client has withdrawn the call");
    }
    if (call->arguments.size() == kArgumentCountMax) {
      return Error(ErrorCode::kTooManyArguments)
          .Message("a call has more than {} parameters", kArgumentCountMax);
    }
    tsql::Argument& argument = call->arguments.emplace_back();
    HELIOS_TRY(argument.name, reader_.Text(name_length));
    HELIOS_TRY(const auto flags, reader_.Int<uint8_t>());
    if ((flags & kIsEncrypted) != 0) return Malformed("a parameter is encrypted");
    argument.is_output = (flags & kIsOutput) != 0;
    argument.is_default = (flags & kIsDefault) != 0;
    HELIOS_TRY(const ClientType type, ReadClientType(reader_));
    HELIOS_TRY(argument.value, ReadClientValue(reader_, type, ValuePlace::kParameter));
  }
}

Status BulkRows::ReadColumns() {
  constexpr size_t kUserTypeAndFlagsBytes = 6;
  HELIOS_TRY(const auto count, reader_.Int<uint16_t>());
  if (count != column_count_ || !types_.empty()) {
    return Malformed("the columns are not those of INSERT BULK");
  }
  while (types_.size() < count) {
    HELIOS_TRY(reader_.Bytes(kUserTypeAndFlagsBytes));
    HELIOS_TRY(const ClientType type, ReadClientType(reader_));
    if (type.framing == ClientType::Framing::kFourBytes) {
      HELIOS_TRY(const auto table_name_length, reader_.Int<uint16_t>());
      HELIOS_TRY(reader_.Text(table_name_length));
    }
    HELIOS_TRY(reader_.ShortText());
    types_.push_back(type);
  }
  return Status::Ok();
}

Status BulkRows::ReadRow(std::string_view null_bits, std::vector<Value>* row) {
  if (types_.empty()) return Malformed("a row comes before its columns");
  row->clear();
  size_t byte_count = 0;
  for (size_t i = 0; i < types_.size(); ++i) {
    if (!null_bits.empty() && (null_bits[i / 8] >> i % 8 & 1) != 0) {
      row->push_back(NullOf(types_[i]));
      continue;
    }
    HELIOS_TRY(Value value, ReadClientValue(reader_, types_[i], ValuePlace::kRow));
    byte_count += value.bytes().size();
    if (byte_count > kRequestBytesMax) {
      return Error(ErrorCode::kProgramLimitExceeded)
          .Message("a row is longer than {} bytes", kRequestBytesMax);
    }
    row->push_back(std::move(value));
  }
  return Status::Ok();
}

Result<bool> BulkRows::Next(std::vector<Value>* row) {
  while (true) {
    HELIOS_TRY(const bool is_at_end, reader_.IsAtEnd());
    if (is_at_end) return false;
    HELIOS_TRY(const auto token, reader_.Int<uint8_t>());
    switch (static_cast<Token>(token)) {
      case Token::kColumns:
        HELIOS_TRY(ReadColumns());
        break;
      case Token::kRow:
        HELIOS_TRY(ReadRow({}, row));
        return true;
      case Token::kRowWithNullBits: {
        HELIOS_TRY(const std::string_view bits, reader_.Bytes((types_.size() + 7) / 8));
        HELIOS_TRY(ReadRow(std::string(bits), row));
        return true;
      }
      case Token::kDone: {
        // Its length differs among clients. The load counts only once its message has ended, since
        // the last packet may withdraw it.
        constexpr int kDoneBytesMax = 12;
        for (int i = 0; i <= kDoneBytesMax; ++i) {
          HELIOS_TRY(const bool has_ended, reader_.IsAtEnd());
          if (has_ended) return false;
          HELIOS_TRY(reader_.Bytes(1));
        }
        return Malformed("a bulk load goes on behind its end");
      }
      default:
        return Malformed(fmt::format("a bulk load has the token 0x{:02x}", token));
    }
  }
}

}  // namespace helios::protocol::tds

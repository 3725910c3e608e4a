#include "protocol/pinecone/errors.h"

#include "common/base/ascii.h"
#include "common/types/text.h"
#include "protocol/pinecone/json.h"

namespace helios::protocol::pinecone {

Status Unsupported(std::string_view what) {
  return Error(ErrorCode::kFeatureNotSupported).Message("HeliosDB does not support {}", what);
}

ErrorClass ClassOf(const Status& error) {
  switch (error.code()) {
    case ErrorCode::kInvalidPassword:
    case ErrorCode::kInvalidAuthorization:
    case ErrorCode::kInvalidCatalogName:  // The key names the database.
      return {401, 16, "UNAUTHENTICATED"};
    case ErrorCode::kInsufficientPrivilege:
    case ErrorCode::kReadOnlySqlTransaction:
      return {403, 7, "FORBIDDEN"};
    case ErrorCode::kUndefinedTable:
    case ErrorCode::kUndefinedObject:
      return {404, 5, "NOT_FOUND"};
    case ErrorCode::kDuplicateTable:
    case ErrorCode::kDuplicateObject:
    case ErrorCode::kUniqueViolation:
      return {409, 6, "ALREADY_EXISTS"};
    case ErrorCode::kDependentObjectsStillExist:
    case ErrorCode::kForeignKeyViolation:
    case ErrorCode::kUndefinedColumn:
      return {412, 9, "FAILED_PRECONDITION"};
    case ErrorCode::kFeatureNotSupported:
      return {501, 12, "UNIMPLEMENTED"};
    case ErrorCode::kQueryCanceled:
    case ErrorCode::kLockNotAvailable:
      return {504, 4, "DEADLINE_EXCEEDED"};
    default:
      break;
  }
  const std::string_view group = SqlState(error.code()).substr(0, 2);
  if (group == "53") return {429, 8, "RESOURCE_EXHAUSTED"};
  if (group == "08" || group == "40" || group == "57") return {503, 14, "UNAVAILABLE"};
  if (group == "58" || group == "XX") return {500, 13, "INTERNAL"};
  return {400, 3, "INVALID_ARGUMENT"};
}

std::string SentencesOf(const Status& error) {
  const ErrorInfo& info = error.info();
  std::string text = info.message + '.';
  text[0] = AsciiUpper(text[0]);
  if (!info.detail.empty()) text += ' ' + info.detail;
  if (!info.hint.empty()) text += ' ' + info.hint;
  // A message may quote a path or a header, which can hold any bytes.
  if (!ValidateUtf8(text).ok()) {
    for (char& c : text) c = static_cast<unsigned char>(c) < 0x80 && c != 0 ? c : '?';
  }
  return text;
}

std::string ControlErrorJson(const Status& error) {
  const ErrorClass kind = ClassOf(error);
  return fmt::format(R"({{"error":{{"code":"{}","message":{}}},"status":{}}})", kind.name,
                     JsonString(SentencesOf(error)), kind.http_status);
}

std::string DataErrorJson(const Status& error) {
  return fmt::format(R"({{"code":{},"message":{},"details":[]}})", ClassOf(error).grpc_code,
                     JsonString(SentencesOf(error)));
}

}  // namespace helios::protocol::pinecone

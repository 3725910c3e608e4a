// Files and directories of the server, and its log.

#include <algorithm>

#include "common/sys/file_facts.h"
#include "common/sys/files.h"
#include "common/types/array.h"
#include "common/types/datetime/epoch.h"
#include "common/types/text.h"
#include "dialect/pg/functions/server_functions.h"
#include "query/session/access/predefined_roles.h"
#include "query/session/session_state.h"

namespace helios::compute {
namespace {

// What a value can hold.
constexpr uint64_t kFileBytesMax = (uint64_t{1} << 30) - 1;

bool GoesUp(std::string_view path) {
  while (!path.empty()) {
    const size_t end = std::min(path.find('/'), path.size());
    if (path.substr(0, end) == "..") return true;
    path.remove_prefix(std::min(path.size(), end + 1));
  }
  return false;
}

// Relative paths begin in the data directory. Who may not read all files of the server may read
// those there alone, once somebody has granted EXECUTE.
Result<std::string> PathOf(SessionCall& call) {
  const std::string path = call.Text(0);
  const std::string data(call.state.settings().Raw("data_directory"));
  const bool is_absolute = path.starts_with('/');
  const std::string whole = is_absolute ? path : data + "/" + path;
  if (HasPredefinedRole(*call.catalog.Current(), call.state.role(), kPgReadServerFiles)) {
    return whole;
  }
  const bool is_below = whole == data || whole.starts_with(data + "/");
  if (is_absolute && (data.empty() || !is_below || GoesUp(path))) {
    return Error(ErrorCode::kInsufficientPrivilege).Message("absolute path not allowed");
  }
  if (data.empty() || GoesUp(path)) {
    return Error(ErrorCode::kInsufficientPrivilege)
        .Message("path must be in or below the data directory");
  }
  return whole;
}

// (path), (path, offset, length) and (path, offset, length, missing_ok)
Status ReadServerFile(SessionCall& call) {
  HELIOS_TRY(const std::string path, PathOf(call));
  const size_t count = call.argument_count();
  const int64_t offset = count > 1 ? call.As<int64_t>(1) : 0;
  const int64_t length = count > 1 ? call.As<int64_t>(2) : int64_t{kFileBytesMax} + 1;
  if (length < 0) {
    return Error(ErrorCode::kInvalidParameterValue).Message("requested length cannot be negative");
  }
  if (count > 3 && call.AsBool(3)) {
    HELIOS_TRY(const auto facts, sys::FindFileFacts(path));
    if (!facts.has_value()) return call.ReturnNull();
  }
  HELIOS_TRY(const std::string bytes,
             sys::ReadFilePart(path, offset, static_cast<uint64_t>(length)));
  if (bytes.size() > kFileBytesMax) {
    return Error(ErrorCode::kProgramLimitExceeded).Message("file length too large");
  }
  if (call.name == "pg_read_file") HELIOS_TRY(ValidateUtf8(bytes));
  return call.ReturnText(bytes);
}

// (path, missing_ok, include_dot_dirs)
Status ListServerDirectory(SessionCall& call) {
  HELIOS_TRY(const std::string path, PathOf(call));
  ArrayBuilder names(type_oid::kText);
  const bool may_miss = call.argument_count() > 1 && call.AsBool(1);
  const bool with_dots = call.argument_count() > 2 && call.AsBool(2);
  const Result<std::vector<std::string>> found = sys::ListDirectory(path);
  if (!found.ok() && !(may_miss && found.status().Is(ErrorCode::kUndefinedFile))) {
    return found.status();
  }
  if (found.ok()) {
    for (const char* dots : {".", ".."}) {
      if (with_dots) names.AddBytes(dots);
    }
    for (const std::string& name : *found) names.AddBytes(name);
  }
  return call.ReturnText(names.Finish());
}

// (path, missing_ok): size, access, modification, change, creation, isdir
Status StatServerFile(SessionCall& call) {
  HELIOS_TRY(const std::string path, PathOf(call));
  HELIOS_TRY(const auto facts, sys::FindFileFacts(path));
  ArrayBuilder columns(type_oid::kText);
  if (!facts.has_value()) {
    if (call.argument_count() < 2 || !call.AsBool(1)) {
      return Error(ErrorCode::kUndefinedFile)
          .Message("could not stat file \"{}\": No such file or directory", call.Text(0));
    }
    for (int column = 0; column < 6; ++column) columns.AddBytes("");
    return call.ReturnText(columns.Finish());
  }
  columns.AddBytes(std::to_string(facts->byte_count));
  for (const int64_t time_us : {facts->accessed_us, facts->modified_us, facts->changed_us}) {
    columns.AddBytes(std::to_string(time_us - kSqlEpochUnixMicros));
  }
  columns.AddBytes("");  // No such time is kept.
  columns.AddBytes(facts->is_directory ? "1" : "0");
  return call.ReturnText(columns.Finish());
}

// The server writes one log, and whoever started it cares for the file.
Status CurrentLog(SessionCall& call) { return call.ReturnNull(); }

Status RotateLog(SessionCall& call) {
  call.state.SendNotice(Notice::Severity::kWarning, "01000",
                        "rotation not possible because log collection not active");
  return call.ReturnBool(false);
}

// Members of a group choose their leader themselves.
Status ControlRecovery(SessionCall& call) {
  if (call.state.storage().is_follower()) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("function {} is not supported", call.name);
  }
  return Error(ErrorCode::kObjectNotInPrerequisiteState)
      .Message("recovery is not in progress")
      .Hint("Recovery control functions can only be executed during recovery.");
}

}  // namespace

void AddServerFileFunctions(SessionFunctionTable* table) {
  table->insert({{"pg_read_file", ReadServerFile},
                 {"pg_read_binary_file", ReadServerFile},
                 {"pg_ls_dir", ListServerDirectory},
                 {"pg_stat_file", StatServerFile},
                 {"pg_current_logfile", CurrentLog},
                 {"pg_rotate_logfile", RotateLog},
                 {"pg_promote", ControlRecovery},
                 {"pg_wal_replay_pause", ControlRecovery},
                 {"pg_wal_replay_resume", ControlRecovery}});
}

}  // namespace helios::compute

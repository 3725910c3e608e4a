#include "query/sql/parser/internal/grammar.h"

#include <pg_query.h>

#include <algorithm>
#include <string_view>
#include <utility>

#include "common/base/sqlstate.h"
#include "common/types/text.h"

extern "C" {
#include <common/kwlookup.h>
#include <mb/pg_wchar.h>
#include <parser/parser.h>
#include <parser/scansup.h>
#include <utils/memutils.h>
}

namespace helios::sql::pg {

namespace {

// Keywords since version 16 that cannot stand wherever a name can.
constexpr std::string_view kNewKeywords[] = {
    "json",       "json_array",  "json_arrayagg",  "json_exists", "json_object", "json_objectagg",
    "json_query", "json_scalar", "json_serialize", "json_table",  "json_value"};
// Never keywords here: the binder knows them where no column or function has their name.
constexpr std::string_view kSystemUser = "system_user", kMergeAction = "merge_action";

// What the scanner's callbacks share with ReadTree. They allocate only from PostgreSQL's memory,
// because the end of bounded work must not unwind the library.
struct Scan {
  bool cuts_names = false;
  bool has_new_keywords = true;
  bool met_new_keyword = false;
  ::List* long_names = nullptr;
};
thread_local constinit Scan current_scan;

// In place of pg_query_init, which takes one of the process's 1,024 pthread keys for each thread.
struct ThreadMemory {
  ThreadMemory() {
    MemoryContextInit();
    SetDatabaseEncoding(PG_UTF8);
  }
  ~ThreadMemory() { pg_query_exit(); }
};

// Holds all that the grammar allocates.
class TreeMemory {
 public:
  TreeMemory() {
    thread_local const ThreadMemory kMemory;
    context_ = AllocSetContextCreateInternal(TopMemoryContext, "tree", ALLOCSET_DEFAULT_SIZES);
    MemoryContextSwitchTo(context_);
  }
  TreeMemory(const TreeMemory&) = delete;
  TreeMemory& operator=(const TreeMemory&) = delete;
  ~TreeMemory() {
    MemoryContextSwitchTo(TopMemoryContext);
    MemoryContextDelete(context_);
  }

 private:
  MemoryContext context_;
};

// Null on success. Errors arrive by longjmp, so nothing here has a destructor.
const ErrorData* RunParser(const char* text, const ::List** statements) {
  MemoryContext context = CurrentMemoryContext;
  const ErrorData* volatile error = nullptr;
  PG_TRY();
  *statements = raw_parser(text, RAW_PARSE_DEFAULT);
  PG_CATCH();
  MemoryContextSwitchTo(context);
  error = CopyErrorData();
  FlushErrorState();
  PG_END_TRY();
  return error;
}

Status StatusOf(const ErrorData& error) {
  std::string state;
  for (int bits = error.sqlerrcode; state.size() < 5; bits >>= 6)
    state += static_cast<char>(PGUNSIXBIT(bits));
  ErrorInfo info;
  HELIOS_TRY(info.code, ErrorCodeOf(state));
  info.message = Str(error.message);
  // Bison reports its full stack like any error of syntax.
  if (info.message.starts_with("memory exhausted")) info.code = ErrorCode::kStatementTooComplex;
  info.detail = Str(error.detail);
  info.hint = Str(error.hint);
  info.position = error.cursorpos;
  return Status(std::move(info));
}

}  // namespace

Status ReadTree(const std::string& text, NameHandling names, const TreeReader& read) {
  const TreeMemory memory;
  const ::List* statements = nullptr;
  current_scan = {.cuts_names = names.cuts};
  const ErrorData* error = RunParser(text.c_str(), &statements);
  if (error != nullptr && current_scan.met_new_keyword) {
    current_scan = {.cuts_names = names.cuts, .has_new_keywords = false};
    const ErrorData* second = RunParser(text.c_str(), &statements);
    if (second == nullptr || second->cursorpos > error->cursorpos) error = second;
  }
  if (names.long_names != nullptr) {
    for (const Node* name : Nodes(current_scan.long_names))
      names.long_names->emplace_back(StringOf(name));
  }
  if (error != nullptr) return StatusOf(*error);
  read(statements);
  return Status::Ok();
}

// The scanner calls these three in place of its own: cmake/HeliosGrammar.cmake.
extern "C" int HeliosFindKeyword(const char* word, const ScanKeywordList* keywords) {
  const int number = ScanKeywordLookup(word, keywords);
  if (number < 0) return number;
  const std::string_view keyword = GetScanKeyword(number, keywords);
  if (keyword == kSystemUser || keyword == kMergeAction) return -1;
  if (std::ranges::find(kNewKeywords, keyword) == std::end(kNewKeywords)) return number;
  current_scan.met_new_keyword = true;
  return current_scan.has_new_keywords ? number : -1;
}

extern "C" void HeliosCutName(char* name, int length, bool /*warns*/) {
  const std::string_view whole(name, static_cast<size_t>(length));
  if (whole.size() <= kNameBytesMax) return;
  current_scan.long_names = lappend(current_scan.long_names, makeString(pstrdup(name)));
  if (current_scan.cuts_names) name[TruncateName(whole).size()] = '\0';
}

extern "C" char* HeliosFoldName(const char* word, int length, bool warns) {
  char* name = downcase_identifier(word, length, false, false);
  HeliosCutName(name, length, warns);
  return name;
}

}  // namespace helios::sql::pg

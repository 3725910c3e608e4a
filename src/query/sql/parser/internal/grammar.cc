// libpg_query builds protobuf-c's tree, and hands out only its packed bytes. Packing and unpacking
// visit all 240 fields of each node, and take several times as long as the grammar. So this file
// defines the two functions that the shared library packs with, and reads the tree in their place.
// It also defines the function that cuts names to 63 bytes.
#include "query/sql/parser/internal/grammar.h"

#include <pg_query.h>
#include <pg_query/pg_query.pb-c.h>
#include <protobuf-c/protobuf-c.h>

#include <cstddef>
#include <cstdint>
#include <exception>
#include <optional>
#include <string>

#include "common/base/check.h"
#include "common/types/text.h"

namespace helios::sql::pg {
namespace {

thread_local constinit const TreeReader* tree_reader = nullptr;
thread_local constinit bool keeps_long_names = false;

}  // namespace

std::optional<SyntaxError> ReadTree(const std::string& text, bool cuts_names,
                                    const TreeReader& read) {
  HELIOS_CHECK(tree_reader == nullptr);
  // The end of bounded work must not unwind the library.
  std::exception_ptr thrown;
  const TreeReader guarded = [&](const PgQuery__ParseResult& tree) {
    try {
      read(tree);
    } catch (...) {
      thrown = std::current_exception();
    }
  };
  tree_reader = &guarded;
  keeps_long_names = !cuts_names;
  const PgQueryProtobufParseResult result = pg_query_parse_protobuf(text.c_str());
  tree_reader = nullptr;
  HELIOS_CHECK(result.parse_tree.len == 0);  // Else the library calls its own functions.
  std::optional<SyntaxError> error;
  if (result.error != nullptr) error = {result.error->message, result.error->cursorpos};
  pg_query_free_protobuf_parse_result(result);
  if (thrown != nullptr) std::rethrow_exception(thrown);
  return error;
}

}  // namespace helios::sql::pg

// NOLINTBEGIN(bugprone-reserved-identifier,readability-identifier-naming): the library's names.
size_t pg_query__parse_result__get_packed_size(const PgQuery__ParseResult* message) {
  return helios::sql::pg::tree_reader != nullptr
             ? 0
             : protobuf_c_message_get_packed_size(&message->base);
}

size_t pg_query__parse_result__pack(const PgQuery__ParseResult* message, uint8_t* out) {
  if (helios::sql::pg::tree_reader == nullptr) return protobuf_c_message_pack(&message->base, out);
  if (message->n_stmts > 0) (*helios::sql::pg::tree_reader)(*message);
  return 0;
}

extern "C" void truncate_identifier(char* name, int length, bool /*warns*/) {
  if (helios::sql::pg::keeps_long_names) return;
  name[helios::TruncateName({name, static_cast<size_t>(length)}).size()] = '\0';
}
// NOLINTEND(bugprone-reserved-identifier,readability-identifier-naming)

// OPTIONS (...) of wrappers, servers, user mappings, foreign tables and their columns.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/catalog/foreign_data.h"
#include "query/session/copy_options.h"
#include "query/session/session_catalog.h"
#include "query/sql/ast/dml.h"

namespace helios::compute {

enum class OptionsOf : uint8_t { kWrapper, kServer, kUserMapping, kTable, kColumn };

// Does ADD, SET and DROP to `options`, and has `validator` look at the result. No error repeats a
// value that could be a password.
Status ChangeForeignOptions(SessionCatalog& catalog, catalog::WrapperCode validator,
                            OptionsOf place, const std::vector<sql::ast::Option>& changes,
                            catalog::ForeignOptions* options);

// How COPY's reader is to read the file of a table of file_fdw.
Result<CopyOptions> ReadFileOptions(const catalog::ForeignOptions& options);

// Whether an option of a server or a user mapping of postgres_fdw is one of libpq's.
bool IsConnectionOption(std::string_view name);

// An error with a SQLSTATE that only foreign tables have.
Error ForeignError(std::string_view sqlstate);

}  // namespace helios::compute

// Rows that the session gives: about files of the server, sequences and input.

#include "common/expr/internal/server_files.h"

#include "common/expr/internal/session_rows.h"

namespace helios::expr {
namespace {

constexpr std::string_view kNames = "pg_ls_dir";
constexpr std::string_view kFacts = "pg_stat_file";
constexpr std::string_view kSequenceData = "pg_get_sequence_data";
constexpr std::string_view kInputError = "pg_input_error_info";

constexpr TableKernelEntry kKernels[] = {
    {"pg_ls_dir_1arg", StartSessionRows<kNames>},
    {"pg_ls_dir", StartSessionRows<kNames>},
    {"pg_stat_file_1arg", StartSessionRows<kFacts>},
    {"pg_stat_file", StartSessionRows<kFacts>},
    {"pg_get_sequence_data", StartSessionRows<kSequenceData>},
    {"pg_input_error_info", StartSessionRows<kInputError>},
};

}  // namespace

std::span<const TableKernelEntry> ServerFileFunctions() { return kKernels; }

}  // namespace helios::expr

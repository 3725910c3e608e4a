#pragma once

#include <span>
#include <string_view>

#include "common/expr/kernel/families.h"

namespace helios::expr {

// Kernels of text search; see families.h. The first make documents and queries of texts, the second
// work on the types tsvector and tsquery.
std::span<const KernelEntry> TextSearchKernels();
std::span<const KernelEntry> TsvectorKernels();
std::span<const TableKernelEntry> TextSearchFunctions();

// unnest(tsvector)
Result<std::unique_ptr<TableFunctionState>> StartLexemes(EvalContext& context,
                                                         std::span<const Vector* const> arguments,
                                                         size_t row, std::span<const SqlType>);

// Whether the function of this key uses the session's default_text_search_config. Its siblings that
// are told the configuration do not need a session.
bool AsksForTextSearchConfig(std::string_view key);

}  // namespace helios::expr

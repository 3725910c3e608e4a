#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "query/engine/copy/copy_reader.h"

// What COPY FROM says about files that are not as its options describe them. PostgreSQL loads some
// of them wrongly without a word, and refuses others without the cause. Rows and errors stay as its
// own.
namespace helios::compute {

// The first line of a file, split. `is_skipped`: the option HEADER was given.
std::optional<CopyAdvice> AdviseOnFirstLine(std::span<const std::string_view> fields,
                                            std::span<const CopyColumn> columns, bool is_skipped);

// The hint for a line that cannot be loaded: `value` is what column `column` gets, if there is any.
// Empty: none.
std::string HintForLine(std::string_view line, std::span<const std::string_view> fields,
                        std::span<const CopyColumn> columns, size_t column, char delimiter);

}  // namespace helios::compute

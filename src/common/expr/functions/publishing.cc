// Sets about publications and the changes behind a slot. They have no start: the session answers.

#include "common/expr/internal/publishing.h"

namespace helios::expr {
namespace {

constexpr TableKernelEntry kPublishingKernels[] = {
    {"pg_get_publication_tables", nullptr},
    {"pg_logical_slot_get_changes", nullptr},
    {"pg_logical_slot_peek_changes", nullptr},
    {"pg_logical_slot_get_binary_changes", nullptr},
    {"pg_logical_slot_peek_binary_changes", nullptr},
};

}  // namespace

std::span<const TableKernelEntry> PublishingFunctions() { return kPublishingKernels; }

}  // namespace helios::expr

#pragma once

#include <string>

#include "common/catalog/objects.h"

namespace helios::catalog {

// Whether WITH (...) switches this on for the view; a value that says neither yes nor no does.
bool HasFlag(const Table& view, const std::string& option);
// Whose privileges count for what the view's query reads: its owner's, or with security_invoker
// those of the current role (kInvalidOid).
Oid ReadsAs(const Table& view);

}  // namespace helios::catalog

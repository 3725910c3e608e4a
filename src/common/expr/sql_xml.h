#pragma once

#include "common/expr/function.h"

namespace helios::expr {

// The rows of XMLTABLE. Arguments: the path of the rows, the document, the namespaces (text[] of
// names and URIs in turn), and a path for each column. Columns: the row's number, and for each
// path its value as text or xml.
const TableFunction* XmlTableFunction();

}  // namespace helios::expr

#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "query/files/internal/arrow_type.h"
#include "query/files/table.h"

namespace helios::files {

// A file that this server has written says under a key which SQL types its columns had, because
// Parquet knows fewer: a varchar(5) is a text there, an interval as well.
inline constexpr std::string_view kSqlTypesKey = "heliosdb.types";

// OID and typmod of each column: "23:-1 1043:9". Users' types have the OID 0.
std::string DescribeSqlTypes(const std::vector<Column>& columns);
// Gives the columns those types back, as far as what is in the file can have them.
void RestoreSqlTypes(std::string_view note, std::vector<ArrowType>* columns);

}  // namespace helios::files

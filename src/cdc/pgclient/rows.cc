#include "cdc/pgclient/rows.h"

#include <libpq-fe.h>

#include <cstdlib>

namespace helios::pgclient {

void Rows::Release::operator()(pg_result* result) const { PQclear(result); }

size_t Rows::row_count() const { return static_cast<size_t>(PQntuples(result_.get())); }

size_t Rows::column_count() const { return static_cast<size_t>(PQnfields(result_.get())); }

std::string_view Rows::column_name(size_t column) const {
  return column < column_count() ? PQfname(result_.get(), static_cast<int>(column)) : "";
}

uint32_t Rows::column_type_oid(size_t column) const {
  return column < column_count() ? PQftype(result_.get(), static_cast<int>(column)) : 0;
}

bool Rows::IsNull(size_t row, size_t column) const {
  return row >= row_count() || column >= column_count() ||
         PQgetisnull(result_.get(), static_cast<int>(row), static_cast<int>(column)) != 0;
}

std::string_view Rows::Text(size_t row, size_t column) const {
  if (IsNull(row, column)) return "";
  const int row_index = static_cast<int>(row);
  const int column_index = static_cast<int>(column);
  return {PQgetvalue(result_.get(), row_index, column_index),
          static_cast<size_t>(PQgetlength(result_.get(), row_index, column_index))};
}

std::string_view Rows::command_tag() const {
  return result_ == nullptr ? "" : PQcmdStatus(result_.get());
}

uint64_t Rows::affected_count() const {
  return std::strtoull(PQcmdTuples(result_.get()), nullptr, 10);
}

}  // namespace helios::pgclient

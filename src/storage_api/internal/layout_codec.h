#pragma once

#include <vector>

#include "common/types/type_lookup.h"
#include "fragment.pb.h"
#include "storage_api/layout.h"

namespace helios::hidb {

void EncodeLayout(const TableLayout& table, messages::TableLayout* out);
void EncodeLayout(const IndexLayout& index, messages::IndexLayout* out);
// `types` knows the types of users.
Result<TableLayout> DecodeLayout(const messages::TableLayout& table, const TypeLookup* types);
// `column_count`: of the table.
Result<IndexLayout> DecodeLayout(const messages::IndexLayout& index, size_t column_count);

void EncodeVectors(const VectorIndexOptions& options, messages::IndexLayout::Vectors* out);
Result<VectorIndexOptions> DecodeVectors(const messages::IndexLayout::Vectors& vectors);

// Checks the positions of a request in the columns of its table, and appends them.
Status DecodeColumns(const TableLayout& table,
                     const google::protobuf::RepeatedField<uint32_t>& columns,
                     const google::protobuf::RepeatedField<uint32_t>& unread_columns,
                     std::vector<uint32_t>* out, std::vector<uint32_t>* unread_out);

}  // namespace helios::hidb

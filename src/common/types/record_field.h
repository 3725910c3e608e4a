// Single fields of encoded records (common/types/record.h), without a look at the values of the
// others.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>

#include "common/types/type.h"
#include "common/types/value.h"

namespace helios {

// Field `index` as a value of `type`; NULL, lying as `physical` says, if the record is too short.
Value RecordField(std::string_view record, size_t index, SqlType type, PhysicalType physical);

// The record with another value in field `index`. Requires: the record has that field.
std::string ReplaceRecordField(std::string_view record, size_t index, const Value& value);

// A record of these values. `names`: of EncodeFieldNames, if the record has no type of its own.
// Requires: at most kRecordFieldsMax values.
std::string EncodeRecord(std::span<const Value> fields, std::string_view names);

}  // namespace helios

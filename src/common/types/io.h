#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/types/text_format.h"
#include "common/types/type.h"
#include "common/types/type_lookup.h"
#include "common/types/value.h"
#include "common/types/vector.h"

namespace helios {

// Text in, with the typmod applied as an assignment would (too long is an error). Writes row `row`
// of a flat vector of the type's physical type. On error the row is undefined.
Status ParseText(SqlType type, std::string_view text, const TextFormat& format, Vector* out,
                 size_t row);
Result<Value> ParseTextValue(SqlType type, std::string_view text, const TextFormat& format);

// Text out; appends. Requires: the row is not NULL.
Status FormatText(const Vector& vector, size_t row, const TextFormat& format, std::string* out);
Result<std::string> FormatTextValue(const Value& value, const TextFormat& format);
// The same of a value where it lies: fixed bytes, or a StringRef.
Status FormatTextRaw(SqlType type, PhysicalType physical, const void* value,
                     const TextFormat& format, std::string* out);

// PostgreSQL's binary wire form. 22P03 or 08P01 on malformed bytes.
Status ParseBinary(SqlType type, std::string_view bytes, const TextFormat& format, Vector* out,
                   size_t row);
Result<Value> ParseBinaryValue(SqlType type, std::string_view bytes, const TextFormat& format);
Status FormatBinary(const Vector& vector, size_t row, const TextFormat& format, std::string* out);
Status FormatBinaryRaw(SqlType type, PhysicalType physical, const void* value,
                       const TextFormat& format, std::string* out);

// Brings row `row` of `vector` (flat, of the target's base type) to the typmod: varchar(n),
// char(n), numeric(p,s), time(p), timestamp(p), interval fields, bit(n). An explicit cast cuts
// strings silently.
Status ApplyTypmod(SqlType target, bool is_explicit, Vector* vector, size_t row);
// Whether ApplyTypmod could change or refuse anything.
bool HasTypmodCoercion(SqlType target);

// format_type(): "character varying(10)", "numeric(10,2)", "timestamp(3) with time zone",
// "integer[]".
std::string FormatType(SqlType type, const TypeLookup* lookup);
// The typmod of a type written with `modifiers`: varchar(10), numeric(10,2), interval's (fields,
// precision). 22023 when out of range, 42601 when the type takes none.
Result<int32_t> MakeTypmod(Oid type, const std::vector<int64_t>& modifiers);

// Pieces of the codecs that casts use too.
Result<bool> ParseBool(std::string_view text);
Result<int16_t> ParseInt16(std::string_view text);
Result<int32_t> ParseInt32(std::string_view text);
Result<int64_t> ParseInt64(std::string_view text);
Result<uint32_t> ParseOid(std::string_view text);
// xid8 is kept as a signed number: ids from 2^63 on, which no transaction gets, are out of range.
Result<int64_t> ParseXid8(std::string_view text);
Result<float> ParseFloat32(std::string_view text);
Result<double> ParseFloat64(std::string_view text);
void FormatInt64(int64_t value, std::string* out);
void FormatFloat32(float value, int32_t extra_float_digits, std::string* out);
void FormatFloat64(double value, int32_t extra_float_digits, std::string* out);
// money, in the C locale: "$1,234.50".
Result<int64_t> ParseMoney(std::string_view text);
void FormatMoney(int64_t cents, std::string* out);
Status OutOfRange(std::string_view type_name);  // 22003 "integer out of range"

}  // namespace helios

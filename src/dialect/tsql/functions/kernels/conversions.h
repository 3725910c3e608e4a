// Conversions as T-SQL makes them. None of them asks the session: times are in UTC.
#pragma once

#include <cstdint>

#include "common/base/status.h"
#include "common/types/value.h"

namespace helios::expr {

// pg_warehouse.tsql_convert(value, bits, style) gives a value of the type that its expression has.
// These are the bits.
inline constexpr int32_t kTSqlTries = 1;         // A value that does not fit becomes NULL.
inline constexpr int32_t kTSqlToTinyInt = 2;     // The smallint holds 0 to 255.
inline constexpr int32_t kTSqlFromDateTime = 4;  // The timestamp is a datetime, not a datetime2.
inline constexpr int32_t kTSqlPads = 8;          // The binary has exactly its length.
inline constexpr int32_t kTSqlFromMoney = 16;    // The numeric is money.
// The bytes of a text: of an nvarchar, or of a varchar. Without either bit they are UTF-8, as
// definitions from format 4 expect.
inline constexpr int32_t kTSqlUtf16 = 32, kTSqlCodePage = 64;
// The numeric is money, the timestamp(0) a smalldatetime, or the timestamp(3) a datetime2.
inline constexpr int32_t kTSqlToOtherKind = 128;
inline constexpr int32_t kTSqlBinaryLengthShift = 8;  // The bits above hold it; 0: any length.

inline constexpr int32_t kTSqlNoStyle = -1;

// As CONVERT: texts are cut to their length. 42846: T-SQL has no such conversion.
Result<Value> ConvertAsTSql(const Value& value, SqlType target, int32_t bits = 0,
                            int32_t style = kTSqlNoStyle);

}  // namespace helios::expr

#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "query/files/internal/arrow_interface.h"

// The C interface of the crate in core/: Parquet files. Thread safety: calls for one file from any
// thread, but for closing it; calls for one HeliosParquetRows one at a time.
#ifdef __cplusplus
extern "C" {
#endif

typedef struct HeliosParquet HeliosParquet;
typedef struct HeliosParquetRows HeliosParquetRows;

// The file that is read; it outlives the HeliosParquet. Any thread calls the functions.
typedef struct {
  const void* file;
  uint64_t size;
  // Reads so many bytes from the offset on. False: it cannot.
  bool (*read)(const void* file, uint64_t offset, size_t size, uint8_t* to);
  // Unpacks a page into exactly `to_size` bytes. `codec` is Parquet's number for how it was packed.
  bool (*unpack)(int32_t codec, const uint8_t* from, size_t from_size, uint8_t* to, size_t to_size);
  // CRC-32, as gzip has it.
  uint32_t (*checksum)(const uint8_t* page, size_t size);
} HeliosParquetInput;

typedef struct {
  char text[400];       // What is wrong with the file, as in "it ends too early".
  bool is_unsupported;  // It may be right all the same.
} HeliosParquetFailure;

// What Arrow's types do not tell of a column.
enum {
  kHeliosParquetPlain = 0,
  kHeliosParquetUuid = 1,
  kHeliosParquetJson = 2,
  kHeliosParquetInterval = 3,
};

// Null, false and -1 are failures.
HeliosParquet* helios_parquet_open(const HeliosParquetInput* input, HeliosParquetFailure* failure);
void helios_parquet_close(HeliosParquet* file);

// Columns are counted by the schema's children.
bool helios_parquet_schema(const HeliosParquet* file, struct ArrowSchema* schema,
                           HeliosParquetFailure* failure);
int32_t helios_parquet_meaning(const HeliosParquet* file, uint32_t column);
// What the file's writer has noted under the key. Writes as many bytes as there is room for, and
// returns how many there are; 0: nothing.
size_t helios_parquet_note(const HeliosParquet* file, const char* key, uint8_t* note,
                           size_t capacity);
// The number of row groups. Writes the numbers of their rows, as many as there is room for.
size_t helios_parquet_row_counts(const HeliosParquet* file, uint64_t* counts, size_t capacity);
// The least and the greatest value of each row group, as two columns of the column's type. False:
// they are not known.
bool helios_parquet_bounds(const HeliosParquet* file, uint32_t column, struct ArrowArray* bounds,
                           HeliosParquetFailure* failure);

// Begins to read a row group. The rows outlive neither the file nor its input.
HeliosParquetRows* helios_parquet_read(const HeliosParquet* file, uint32_t group,
                                       const uint32_t* columns, size_t column_count,
                                       size_t batch_rows, HeliosParquetFailure* failure);
void helios_parquet_end(HeliosParquetRows* rows);
// 1: the next rows, with the columns in the order of the file. 0: there are none.
int32_t helios_parquet_next(HeliosParquetRows* rows, struct ArrowArray* batch,
                            HeliosParquetFailure* failure);

#ifdef __cplusplus
}
#endif

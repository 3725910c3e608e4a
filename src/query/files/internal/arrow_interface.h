#pragma once

#include <stdint.h>

// Arrow's C data interface, by which columns pass between libraries without being copied. The names
// and the order of the fields are those of its specification. Who gets one of these calls `release`
// once, unless it is null: then there is nothing in it.
#ifdef __cplusplus
extern "C" {
#endif

// A type, or a table's columns.
struct ArrowSchema {
  const char* format;  // The type in a few letters.
  const char* name;
  const char* metadata;
  int64_t flags;
  int64_t n_children;
  struct ArrowSchema** children;
  struct ArrowSchema* dictionary;
  void (*release)(struct ArrowSchema* schema);
  void* private_data;
};

// Values of such a type.
struct ArrowArray {
  int64_t length;
  int64_t null_count;  // -1: not known.
  int64_t offset;      // The first value's place in the buffers.
  int64_t n_buffers;
  int64_t n_children;
  const void** buffers;  // First the bits of what is not NULL, or null: all.
  struct ArrowArray** children;
  struct ArrowArray* dictionary;
  void (*release)(struct ArrowArray* array);
  void* private_data;
};

#ifdef __cplusplus
}
#endif

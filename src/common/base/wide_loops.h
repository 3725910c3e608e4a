#pragma once

// Before a function with loops over many values: it is compiled for AVX2 too, with all that it
// calls, and the program chooses when it starts. Clang has no such clones of templates.
#if defined(__clang__) || defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
#define HELIOS_WIDE_LOOPS
#else
#define HELIOS_WIDE_LOOPS __attribute__((flatten, target_clones("default", "avx2")))
#endif

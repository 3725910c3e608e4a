# Compiler settings that hold for every module.

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/bin")

set(HELIOS_SANITIZE "" CACHE STRING "Sanitizers to build with, as in -fsanitize=")
option(HELIOS_DIALECTS "Build the dialects and protocols of MySQL, SQL Server, Oracle, DB2, Snowflake and Databricks" ON)
option(HELIOS_FUZZ "Build the libFuzzer targets (needs clang)" OFF)
option(HELIOS_COVERAGE "Build with gcov counters" OFF)

# Checks stay on in release: NDEBUG is never defined (docs/style.md).
set(CMAKE_CXX_FLAGS_RELEASE "-O2 -g1")
set(CMAKE_CXX_FLAGS_DEBUG "-O0 -g1 -D_GLIBCXX_ASSERTIONS -DHELIOS_DEBUG_CHECKS=1")
# For programs too: GCC takes a precompiled header only for code of the same kind.
add_compile_options(-fPIC)
set(helios_options_cold $<IF:$<CONFIG:Release>,-Og,-O0>)
# GoogleTest's macros take twice as long to compile when they are optimised. What is tested is.
set(helios_options_test -O0)
# The oldest processor that the binary runs on; hot kernels choose wider code at run time.
add_compile_options(-march=x86-64-v2 -Wall -Wextra -Werror -Wno-missing-field-initializers)
add_compile_options($<$<COMPILE_LANGUAGE:CXX>:-fno-strict-aliasing>)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # GCC 12 reports these in its own standard library under -O2 (GCC bugs 105329, 105651).
  add_compile_options(-Wno-restrict -Wno-stringop-overflow -Wno-array-bounds
                      -Wno-maybe-uninitialized -Wno-dangling-pointer)
  # In KB. GCC's garbage collector finds little in a batch, and would run again and again.
  add_compile_options(--param=ggc-min-heapsize=1000000)
endif()
if(CMAKE_CXX_COMPILER_ID MATCHES "Clang")
  add_compile_options(-Wthread-safety "SHELL:-Xclang -fno-pch-timestamp")
  # Clang reports what std::stable_sort itself calls. GCC still reports our own calls.
  add_compile_options(-Wno-deprecated-declarations)
  # GCC defines these itself.
  if(HELIOS_SANITIZE MATCHES address)
    add_compile_definitions(__SANITIZE_ADDRESS__)
  elseif(HELIOS_SANITIZE MATCHES thread)
    add_compile_definitions(__SANITIZE_THREAD__)
  endif()
endif()
if(HELIOS_SANITIZE)
  add_compile_options(-fsanitize=${HELIOS_SANITIZE} -fno-omit-frame-pointer
                      -fno-sanitize-recover=undefined)
  add_link_options(-fsanitize=${HELIOS_SANITIZE})
  set(CMAKE_CXX_FLAGS_DEBUG "-O1 -g1 -DHELIOS_DEBUG_CHECKS=1")
endif()
if(HELIOS_FUZZ)
  add_compile_options(-fsanitize=fuzzer-no-link)
endif()
if(HELIOS_COVERAGE)
  add_compile_options(--coverage -fprofile-update=atomic)
  add_link_options(--coverage)
endif()

# The compiler needs up to 2 GB for a batch.
cmake_host_system_information(RESULT memory_mb QUERY TOTAL_PHYSICAL_MEMORY)
cmake_host_system_information(RESULT core_count QUERY NUMBER_OF_LOGICAL_CORES)
math(EXPR compiler_count "(${memory_mb} + 1999) / 2000")
if(compiler_count GREATER core_count)
  set(compiler_count ${core_count})
endif()
set_property(GLOBAL APPEND PROPERTY JOB_POOLS compilers=${compiler_count})
set(CMAKE_JOB_POOL_COMPILE compilers)

find_program(CCACHE ccache)
if(CCACHE)
  set(launcher "${CMAKE_SOURCE_DIR}/cmake/ccache.sh")
  set(CMAKE_C_COMPILER_LAUNCHER "${launcher}")
  set(CMAKE_CXX_COMPILER_LAUNCHER "${launcher}")
endif()
find_program(MOLD mold)
if(MOLD)
  add_link_options(-fuse-ld=mold)
endif()

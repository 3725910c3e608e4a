# Their loops over rows are vectorised.
set_source_files_properties(internal/grouping.cc internal/key_cells.cc
                            PROPERTIES COMPILE_OPTIONS "$<$<CONFIG:Release>:-O3>")
helios_module(NAME query/exec
              DEPS common/base common/sys common/types query/files common/catalog common/expr
                   common/textsearch storage_api query/sql
              TEST_DEPS storage/node)
# The catalog that the tests of sql work with lies outside the library that they test.
target_sources(helios_query_exec_test PRIVATE "${CMAKE_SOURCE_DIR}/src/query/sql/test_catalog_test.cc")
# In a batch of sources, GCC uses up its budget before it has inlined the accessors of vectors.
target_compile_options(helios_query_exec PRIVATE "$<$<CXX_COMPILER_ID:GNU>:--param=inline-unit-growth=120>")

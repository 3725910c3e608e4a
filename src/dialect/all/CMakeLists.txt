if(HELIOS_DIALECTS)
  helios_module(NAME dialect/all
                DEPS common/expr query/sql dialect/pg dialect/mysql dialect/tsql dialect/oracle
                     dialect/db2 dialect/snowflake dialect/databricks
                WITHOUT no_dialects.cc register_for_tests.cc
                TEST_DEPS storage/node)
else()
  helios_module(NAME dialect/all
                DEPS common/expr query/sql dialect/pg
                WITHOUT dialects.cc register_for_tests.cc)
endif()
add_library(helios_registered_dialects OBJECT EXCLUDE_FROM_ALL register_for_tests.cc)
target_link_libraries(helios_registered_dialects PUBLIC helios_dialect_all)
# Where test_corpus.h looks.
file(CREATE_LINK "${CMAKE_CURRENT_SOURCE_DIR}/corpus" "${CMAKE_BINARY_DIR}/dialect_corpus" SYMBOLIC)

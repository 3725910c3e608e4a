helios_module(NAME dialect/warehouse
              DEPS base sys types catalog expr hidb sql exec session ddl compute
              TEST_DEPS storage dialect/pg dialect/mysql)
target_compile_definitions(helios_dialect_warehouse_test
                           PRIVATE HELIOS_SOURCE_DIR="${CMAKE_SOURCE_DIR}")

helios_module(NAME dialect/mysql DEPS common/expr query/sql query/engine dialect/common
              TEST_DEPS storage/node dialect/pg)

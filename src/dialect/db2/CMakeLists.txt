helios_module(NAME dialect/db2 DEPS common/expr query/sql dialect/snowflake)

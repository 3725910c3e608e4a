helios_module(NAME dialect/snowflake DEPS common/expr query/sql dialect/common)

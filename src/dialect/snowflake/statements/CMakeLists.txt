helios_module(NAME dialect/snowflake/statements
              DEPS common/expr query/sql query/files dialect/snowflake protocol/gateway)

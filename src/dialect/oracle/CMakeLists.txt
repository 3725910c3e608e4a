helios_module(NAME dialect/oracle DEPS common/expr query/sql query/session dialect/db2)

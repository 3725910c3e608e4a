helios_module(NAME dialect/tsql DEPS common/expr query/sql query/session dialect/common)

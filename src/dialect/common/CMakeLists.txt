helios_module(NAME dialect/common DEPS common/expr query/sql)

helios_module(NAME dialect/databricks DEPS common/expr query/sql dialect/common)

helios_module(NAME query/pl
              DEPS common/base common/types common/expr query/sql)

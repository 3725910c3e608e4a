helios_module(NAME cdc/subscriber
              DEPS common/base common/sys common/types common/catalog cdc/pgclient query/sql
                   query/exec query/session query/ddl query/engine)

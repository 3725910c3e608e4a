helios_module(NAME dialect/pg
              DEPS common/base common/sys common/types common/textsearch common/catalog
                   common/expr storage_api query/sql query/exec query/session query/ddl
                   cdc/publisher query/engine)

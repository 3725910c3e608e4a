helios_module(NAME query/engine
              DEPS common/base common/sys common/types query/files query/pl common/catalog
                   common/expr cdc/pgclient storage_api query/sql query/exec query/session
                   query/ddl cdc/publisher
              TEST_DEPS storage/node dialect/pg)

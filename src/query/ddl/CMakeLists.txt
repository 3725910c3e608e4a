helios_module(NAME query/ddl
              DEPS common/base common/sys common/s3 common/types common/textsearch common/catalog
                   common/expr cdc/pgclient storage_api query/sql query/exec query/session)

helios_module(NAME backup/full
              DEPS common/base common/sys common/catalog storage/kv storage_api query/sql
                   query/session storage/node)

helios_module(NAME cdc/publisher
              DEPS common/base common/sys common/types common/catalog common/expr storage_api
                   query/sql query/session)

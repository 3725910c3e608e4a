helios_module(NAME storage/txn
              DEPS common/base common/sys storage_api common/types)

helios_module(NAME cluster/router
              DEPS common/base common/sys common/types common/expr storage_api storage/txn
              TEST_DEPS storage/node)

helios_module(NAME cluster/membership
              DEPS common/base common/sys storage/kv common/rpc cluster/placement storage_api
                   cluster/sessions cluster/raft storage/node common/catalog)

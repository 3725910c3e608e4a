helios_messages(helios_hidb_messages backups catalog commits envelope fragment groups identifiers locks reads)
helios_module(NAME storage_api
              DEPS common/base common/sys common/types common/expr common/distance
              LIBS helios_hidb_messages
              TEST_DEPS storage/node)

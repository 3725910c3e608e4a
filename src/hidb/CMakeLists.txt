helios_messages(helios_hidb_messages backups catalog commits envelope fragment groups identifiers locks reads)
helios_module(NAME hidb DEPS base sys types expr ann/distance LIBS helios_hidb_messages
              TEST_DEPS storage)

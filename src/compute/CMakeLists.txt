helios_module(NAME compute DEPS base sys types files pl catalog expr pgclient hidb sql exec session ddl publisher
              TEST_DEPS storage dialect/pg)

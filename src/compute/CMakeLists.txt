helios_module(NAME compute DEPS base sys types files pl catalog expr pgclient hidb sql exec session ddl
              TEST_DEPS storage dialect/pg)

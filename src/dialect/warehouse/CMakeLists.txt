helios_module(NAME dialect/warehouse
              DEPS base sys types catalog expr hidb sql exec session ddl compute
              TEST_DEPS storage dialect/pg dialect/mysql)

helios_module(NAME dialect/pg
              DEPS base sys types textsearch catalog expr hidb sql exec session ddl publisher compute)

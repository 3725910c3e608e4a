helios_module(NAME ddl DEPS base sys types textsearch catalog expr pgclient hidb sql exec session)

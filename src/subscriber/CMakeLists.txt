helios_module(NAME subscriber DEPS base sys types catalog pgclient sql exec session ddl compute)

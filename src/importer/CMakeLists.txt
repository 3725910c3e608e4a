helios_module(NAME importer DEPS base sys pgclient)

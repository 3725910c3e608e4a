helios_module(NAME archive DEPS base sys types kv storage)

helios_module(NAME backup DEPS base sys catalog kv hidb sql session storage)

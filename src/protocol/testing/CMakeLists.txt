helios_module(NAME protocol/testing DEPS base sys types)

helios_module(NAME placement DEPS base sys)

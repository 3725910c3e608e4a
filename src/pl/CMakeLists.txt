helios_module(NAME pl DEPS base types expr sql)

helios_module(NAME protocol/any DEPS base sys protocol/common)

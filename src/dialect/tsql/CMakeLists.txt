# Of the engine only the interface, session.h, is used.
helios_module(NAME dialect/tsql DEPS base sys types catalog expr sql)

# Of the engine only the interface, session.h, is used: the server joins the two.
helios_module(NAME protocol/tds DEPS base sys types sql dialect/tsql protocol/common)

helios_module(NAME protocol/drda DEPS base sys types sql protocol/common)
# Of the engine only the interface, session.h, is used: the server joins the two.

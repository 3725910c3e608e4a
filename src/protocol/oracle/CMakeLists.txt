# Of the engine only the interfaces are used: the server joins the two.
helios_module(NAME protocol/oracle DEPS base sys types sql dialect/oracle protocol/common)

helios_module(NAME dialect/oracle DEPS base sys types catalog expr sql session)

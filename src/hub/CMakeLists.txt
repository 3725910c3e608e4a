helios_module(NAME hub DEPS base sys rpc)

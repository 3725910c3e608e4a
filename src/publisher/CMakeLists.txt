helios_module(NAME publisher DEPS base sys types catalog expr hidb sql session)

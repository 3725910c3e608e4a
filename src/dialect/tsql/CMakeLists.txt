# Of the engine only the interface is used: session.h and program_run.h.
helios_module(NAME dialect/tsql DEPS base sys types catalog expr sql session)

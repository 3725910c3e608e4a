helios_module(NAME cluster DEPS base sys kv rpc placement hidb hub raft storage)

helios_module(NAME cluster/sessions
              DEPS common/base common/sys common/rpc)

helios_module(NAME server/demo
              DEPS common/base common/sys tools/shell)

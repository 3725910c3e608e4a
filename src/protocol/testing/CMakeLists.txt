helios_module(NAME protocol/testing
              DEPS common/base common/sys common/types)

helios_module(NAME protocol/any
              DEPS common/base common/sys protocol/common)

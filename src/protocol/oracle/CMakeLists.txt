# Of the engine only the interfaces are used: the server joins the two.
helios_module(NAME protocol/oracle
              DEPS common/base common/sys common/types query/sql dialect/oracle protocol/common)

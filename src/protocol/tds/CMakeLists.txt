# Of the engine only the interface, session.h, is used: the server joins the two.
helios_module(NAME protocol/tds
              DEPS common/base common/sys common/types query/sql dialect/tsql protocol/common)

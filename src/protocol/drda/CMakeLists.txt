helios_module(NAME protocol/drda
              DEPS common/base common/sys common/types query/sql
                   dialect/db2 protocol/common)
# Of the engine only the interface, session.h, is used: the server joins the two.

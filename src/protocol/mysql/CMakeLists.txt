helios_module(NAME protocol/mysql
              DEPS common/base common/sys common/types query/sql
                   dialect/mysql protocol/common
              TEST_DEPS protocol/testing)
# Of the engine only the interface, session.h, is used: the server joins the two.

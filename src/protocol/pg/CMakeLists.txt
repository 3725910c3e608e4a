helios_module(NAME protocol/pg
              DEPS common/base common/sys common/types protocol/common
              TEST_DEPS protocol/testing)
# Of compute only the interface, session.h, is used: the server joins the two.

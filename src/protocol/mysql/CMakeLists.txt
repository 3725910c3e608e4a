helios_module(NAME protocol/mysql DEPS base sys types sql protocol/common
              TEST_DEPS protocol/testing)
# Of the engine only the interface, session.h, is used: the server joins the two.

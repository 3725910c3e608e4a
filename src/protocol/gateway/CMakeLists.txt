helios_module(NAME protocol/gateway DEPS base sys types expr exec session protocol/common protocol/http
              TEST_DEPS protocol/testing)

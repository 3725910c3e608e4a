helios_module(NAME protocol/snowflake DEPS base sys types expr files sql protocol/http
              protocol/gateway TEST_DEPS exec protocol/testing)

helios_module(NAME protocol/gateway
              DEPS common/base common/sys common/types common/expr query/exec query/session
                   protocol/common protocol/http
              TEST_DEPS protocol/testing)

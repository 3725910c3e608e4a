helios_module(NAME protocol/auth
              DEPS common/base common/sys common/types common/expr
              TEST_DEPS protocol/testing)

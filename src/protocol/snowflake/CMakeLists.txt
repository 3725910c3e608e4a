helios_module(NAME protocol/snowflake
              DEPS common/base common/sys common/types common/expr query/files query/sql
                   dialect/snowflake/statements
                   protocol/http protocol/gateway
              TEST_DEPS query/exec protocol/testing)

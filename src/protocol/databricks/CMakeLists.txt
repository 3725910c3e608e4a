find_package(nlohmann_json REQUIRED)
helios_module(NAME protocol/databricks
              DEPS common/base common/sys common/types query/sql
                   dialect/databricks protocol/http protocol/gateway
              LIBS nlohmann_json::nlohmann_json)

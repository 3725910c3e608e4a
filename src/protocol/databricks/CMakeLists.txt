find_package(nlohmann_json REQUIRED)
helios_module(NAME protocol/databricks DEPS base sys types sql protocol/http protocol/gateway
              LIBS nlohmann_json::nlohmann_json)

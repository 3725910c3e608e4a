find_package(nlohmann_json REQUIRED)
helios_module(NAME common/catalog
              DEPS common/base common/distance common/types common/textsearch
              LIBS nlohmann_json::nlohmann_json)

find_package(date REQUIRED)
helios_module(NAME common/types
              DEPS common/base common/distance
              LIBS date::date-tz icuuc icudata)

helios_module(NAME common/textsearch
              DEPS common/base common/types
              LIBS stemmer icui18n icuuc icudata)

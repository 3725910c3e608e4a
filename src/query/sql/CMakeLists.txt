# parser/internal/grammar.cc is compiled alone: it includes C headers in an order of its own.
helios_module(NAME query/sql
              DEPS common/base common/types query/files common/catalog common/expr storage_api
                   common/textsearch
              LIBS helios_pg_grammar)

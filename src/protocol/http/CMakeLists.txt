find_package(Boost 1.81 REQUIRED)
helios_module(NAME protocol/http
              DEPS common/base common/sys common/types protocol/common
              LIBS Boost::headers nghttp2)

find_package(Boost 1.81 REQUIRED)
helios_module(NAME protocol/http DEPS base sys types protocol/common LIBS Boost::headers nghttp2)

find_package(OpenSSL 3.0 REQUIRED)
find_package(spdlog REQUIRED)
find_package(Boost 1.81 REQUIRED)
find_package(Threads REQUIRED)
find_package(CURL 7.87 REQUIRED)
find_library(LDAP_LIBRARY ldap REQUIRED)
find_library(LBER_LIBRARY lber REQUIRED)
helios_module(NAME common/sys
              DEPS common/base
              LIBS OpenSSL::SSL OpenSSL::Crypto spdlog::spdlog Boost::headers Threads::Threads
                   crypt CURL::libcurl ${LDAP_LIBRARY} ${LBER_LIBRARY})

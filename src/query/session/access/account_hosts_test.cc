#include "query/session/access/account_hosts.h"

#include <gtest/gtest.h>

namespace helios::compute {

TEST(AccountHosts, PatternsAndNetworksTakeOnlyTheirAddresses) {
  for (const char* const host :
       {"10.1.%", "10.1._.3", "10.1.2.3", "10.1.0.0/16", "10.1.0.0/255.255.0.0"}) {
    EXPECT_TRUE(IsAccountHost(host) && MatchesAccountHost(host, "10.1.2.3") &&
                MatchesAccountHost(host, "::ffff:10.1.2.3"))
        << host;
    for (const char* const other : {"10.10.2.3", "110.1.2.3", "::1", ""})
      EXPECT_FALSE(MatchesAccountHost(host, other)) << host << other;
  }
  for (const char* const host : {"", "%.example.org", "10.0.0.0/33", "*"})
    EXPECT_FALSE(IsAccountHost(host)) << host;
}

}  // namespace helios::compute

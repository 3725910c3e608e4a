#include "server/login_config.h"

#include <gtest/gtest.h>

#include "server/config.h"

namespace helios::server {
namespace {

std::string LoginError(std::string_view text) {
  ServerConfig config;
  Status status = ApplyToml(text, "x.toml", &config);
  if (status.ok()) status = FinishLoginConfig(&config);
  return status.ok() ? "" : status.info().message;
}

TEST(LoginConfig, WhatCannotWorkOrIsNotSafeIsRefusedByName) {
  const std::string rule = "[[auth.rules]]\nmethod = ";
  const std::string ldap = "[ldap]\nurl = 'ldap://ldap.test'\n";
  const std::pair<std::string, std::string_view> cases[] = {
      {"[[auth.rules]]\nroles = 'ann'", "line 1: auth.rules: the rule has no method"},
      {rule + "'md5'", "line 2: method: expected one of"},
      {rule + "'scram'\nrole = 'ann'", "line 3: role: a rule has roles"},
      {rule + "'reject'\nroles = []", "expected names"},
      {rule + "'reject'\nroles = 'all'", "expected names"},
      {rule + "'reject'\nroles = [1]", "expected a text"},
      {rule + "'reject'\naddresses = 'db1'", "\"db1\" is not local"},
      {rule + "'trust'", "rule 1: the method trust needs addresses"},
      {rule + "'trust'\naddresses = ['local', '10.0.0.0/8']", "trust needs addresses"},
      {rule + "'ldap'", "needs ldap.url"},
      {rule + "'oidc'", "needs oidc.issuer"},
      {"[ldap]\nurl = 'ldapi:///'", "is not of the form"},
      {ldap, "either ldap.bind_dn or a search"},
      {ldap + "bind_dn = 'uid=ann'", "must have {user}"},
      {ldap + "bind_dn = 'uid={user}'\nstart_tls = 'off'", "in clear"},
      {ldap + "search_base = 'dc=test'\nsearch_dn = 'cn=a'", "belong together"},
      {"[oidc]\nissuer = 'https://id.test'", "belong together"},
      {"[oidc]\nissuer = 'http://id.test'\naudience = 'db'", "not an https URL"},
      {"[tls]\nclient_crl_file = 'a'", "needs tls.client_ca_file"}};
  for (const auto& [text, part] : cases) {
    EXPECT_TRUE(LoginError(text).contains(part)) << text << "\n" << LoginError(text);
  }
  EXPECT_EQ(LoginError(ldap + "bind_dn = '{user}@test'\n" + rule + "'ldap'"), "");
}

}  // namespace
}  // namespace helios::server

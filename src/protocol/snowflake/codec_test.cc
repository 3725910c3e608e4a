#include <gtest/gtest.h>

#include "dialect/snowflake/statements/seal.h"
#include "dialect/snowflake/statements/statements.h"
#include "protocol/snowflake/internal/jwt.h"
#include "protocol/snowflake/internal/replies.h"

namespace helios::protocol::snowflake {
namespace {

// The statement's tokens and its first list of parameters, or the error's number.
std::string Bound(std::string_view sql, std::string_view json, bool writes_out = false) {
  const Result<Binds> binds = DecodeBinds(json);
  if (!binds.ok()) return ShowError(binds.status()).code;
  size_t position = 0;
  const Result<BoundStatement> bound = BindStatement(sql, *binds, writes_out, &position);
  if (!bound.ok()) return ShowError(bound.status()).code;
  std::string text;
  for (Parser parser = bound->Open(); !parser.AtEnd(); parser.Advance()) {
    const bool is_quoted = parser.Is(TokenKind::kText) || parser.Is(TokenKind::kName);
    text += is_quoted ? "<" + parser.token().value + ">" : std::string(parser.token().text);
  }
  if (bound->lists.empty()) return text;
  for (const gateway::Parameter& value : bound->lists[0]) text += "|" + value.text.value_or("NULL");
  return text;
}

std::string OneBind(std::string_view type, std::string_view value) {
  return fmt::format(R"({{"1": {{"type": "{}", "value": {}}}}})", type, JsonString(value));
}

TEST(SnowflakeBinds, DateTimesAreCountedFrom1970) {
  EXPECT_EQ(Bound("?", OneBind("DATE", "-86400000")), "?|1969-12-31");
  EXPECT_EQ(Bound("?", OneBind("TIME", "3723000004000")), "?|01:02:03.000004");
  EXPECT_EQ(Bound("?", OneBind("TIMESTAMP_NTZ", "-1")), "?|1969-12-31 23:59:59.999999");
  EXPECT_EQ(Bound("?", OneBind("TIMESTAMP_TZ", "253402300799000000000 1500")),
            "?|9999-12-31 23:59:59+00");
  EXPECT_EQ(Bound("?", OneBind("DATE", "2024-02-29")), "?|2024-02-29");
}

TEST(SnowflakeBinds, AColonBehindAValueIsNoMarker) {
  const std::string_view binds =
      R"({"1": {"type": "FIXED", "value": "7"}, "a": {"type": "TEXT", "value": null}})";
  EXPECT_EQ(Bound("select v:a, {'k':1}, ':1', :a, :1+:a", binds),
            "selectv:a,{<k>:1},<:1>,:1,:2+:1|NULL|7");
}

TEST(SnowflakeBinds, WhatIsWrittenOutStaysOneValue) {
  EXPECT_EQ(Bound("?", OneBind("TEXT", R"(\' --)"), true), R"(<\' -->)");
  EXPECT_EQ(Bound("1-?", OneBind("FIXED", "-1"), true), "1-(-1)");
  EXPECT_EQ(Bound("?", OneBind("FIXED", "1 or true"), true), "100038");
  EXPECT_EQ(Bound("identifier(?)", OneBind("TEXT", R"(a."b""c")")), R"(<A>.<b"c>)");
  EXPECT_EQ(Bound("identifier(?)", OneBind("TEXT", "a; b")), "001003");
}

TEST(SnowflakeBinds, ValuesThatDoNotFitAreErrors) {
  EXPECT_EQ(Bound("? ?", OneBind("TEXT", "a")), "002049");
  EXPECT_EQ(Bound("?, :1", OneBind("TEXT", "a")), "001003");
  EXPECT_EQ(Bound("?", OneBind("GEOGRAPHY", "a")), "001008");
  EXPECT_EQ(Bound("? ?", R"({"1": {"type": "TEXT", "value": ["a", "b"]},
                             "2": {"type": "TEXT", "value": ["a"]}})"),
            "001008");
}

TEST(SnowflakeRequest, OnlyAnObjectOfWholeCharactersIsOne) {
  for (const std::string_view body :
       {"", "[]", "{", R"({"sqlText": "\u0000"})", "{\"a\":\"\xff\"}"}) {
    EXPECT_FALSE(DecodeQueryRequest(body).ok()) << body;
  }
  EXPECT_EQ(DecodeQueryRequest(R"( {"sqlText": "\u00e4", "bindings": 5})")->sql, "ä");
}

TEST(SnowflakeHeading, ModifiersAndNamesAreRead) {
  Parser parser = ParserOf(
      "/* a */ Create or replace scoped temp file format if not exists "
      "identifier('db..\"f\"') type = csv");
  const Heading heading = ReadHeading(parser);
  EXPECT_EQ(heading.object, "file format");
  EXPECT_EQ(heading.name, (Names{"db", "public", "F"}));
  EXPECT_TRUE(heading.replaces && heading.is_temporary && heading.has_if && parser.Is("type"));
}

TEST(SnowflakeRows, NegativeDateTimesAndInfinityAreWrittenAsDriversReadThem) {
  const std::vector<gateway::Column> columns = {{.type = gateway::WireType::kTimestamp},
                                                {.type = gateway::WireType::kFloat64}};
  const auto column_of = [](auto value) {
    return gateway::PageColumn{.values = {reinterpret_cast<const char*>(&value), sizeof(value)}};
  };
  const gateway::Page page{
      1, {column_of(int64_t{-500'000}), column_of(-std::numeric_limits<double>::infinity())}};
  EXPECT_EQ(EncodeRows(columns, page, {}), R"(["-0.500000000","-inf"])");
}

TEST(SnowflakeRows, VariantsHaveTheirKeysInOrderAndABoundedIndent) {
  std::string shown;
  AppendVariant(R"({"b": [], "a b": 1, "a": {"c": null}})", 1, &shown);
  EXPECT_EQ(shown, "{\n \"a\": {\n  \"c\": null\n },\n \"a b\": 1,\n \"b\": []\n}");
  shown.clear();
  AppendVariant(std::string(5000, '[') + std::string(5000, ']'), 16, &shown);
  EXPECT_LT(shown.size(), 30'000);
}

TEST(SnowflakeErrors, AnErrorWithoutANumberKeepsItsState) {
  const ShownError shown =
      ShowError(Error(ErrorCode::kDiskFull).Message("full").Hint("Free some."));
  EXPECT_EQ(shown.code + shown.sqlstate + shown.message, "00060353100full\nFree some.");
}

TEST(SnowflakeSeal, OnlyTheSecretOpensIt) {
  const std::string sealed = Seal("one", "\xff\xfe content");
  EXPECT_EQ(Unseal("one", sealed), "\xff\xfe content");
  EXPECT_FALSE(Unseal("two", sealed).has_value());
  EXPECT_FALSE(Unseal("one", "A" + sealed.substr(1)).has_value());
}

TEST(SnowflakeScriptIds, EachStatementIsFoundUntilItsScriptGoes) {
  const std::string id = "00000000-0000-4000-8000-00000000fffe";
  ScriptIds ids;
  ids.Add(id);
  EXPECT_EQ(ids.Find(ScriptIds::IdOf(id, 3)), std::pair(id, size_t{3}));
  EXPECT_FALSE(ids.Find(id).has_value());
  ids.Remove(id);
  EXPECT_FALSE(ids.Find(ScriptIds::IdOf(id, 3)).has_value());
}

// For ACCOUNT.ANN, issued at 1000 and good until 9000.
constexpr std::string_view kTestKey =
    "MIIBIjANBgkqhkiG9w0BAQEFAAOCAQ8AMIIBCgKCAQEA0pwKkBP1IxZrADnGUmP8Qe0bW052hSinWlhqTEkvTDlNFn0x"
    "Y6q7EzJBbaVPm1NtUz8iZqKcvJDb07H8SczBCzP6zd6IY6igSjDnNiyFtluTe6O+bUfKp0YGJkLkes3q5kRuWjQqHOaH"
    "+Exvx5TwDoxg0fQAACwxucncbU+gr69A7hi+jaoPjpgLa/1z9oEAMCxf31oAXS+/TYKDLFoV8ySePBIAEXdYFYBViVit"
    "Ur9Gmdt9KL2irfjsz6uxDvenFX9yRay/1Z8poBT9hrq3ks0y/7I8q+9ut9iGHpg2udPj0brcCkZKvTbs+O67pLz7FEhC"
    "JimH5+ngDHdfMe4mywIDAQAB";
constexpr std::string_view kTestJwt =
    "eyJhbGciOiJSUzI1NiIsInR5cCI6IkpXVCJ9.eyJzdWIiOiJBQ0NPVU5ULkFOTiIsImlhdCI6MTAwMCwiZXhwIjo5MDA"
    "wfQ.jISJbGtUfEkdl6TvkJlCFK39vHlWy_vt3CI55l756kWpci9Qxofsol6hYRbofe3gs_m7_hia3QZBIrw9Zp1iCJTT"
    "xeE5yy8nVNX0Ql7QACHOFA7ku9xa_NcVmK4hHGo241i444z3xcABMJCuwav1wwQ0GTpIUV9Z-Pqq6X9aqfzfRPEBOufV"
    "__Ruq891waTvn2bYMqYwsAR1W5LtoeYQo_XuQ1sXd063eXfwzThlgOrvIZMTXoGTZrE0PcbUdsxYslEvj_2LvR2q86j8"
    "bnDSWeCGgxOXNO7b09yN1RjhNO1oepfyY50y86drIaIkwUjE2uE4YOoL-BNJReeHVVKMrA";

TEST(SnowflakeJwt, HoldsForItsUserAndAnHourAtMost) {
  EXPECT_TRUE(VerifyJwt(kTestJwt, "ann", kTestKey, 1000));
  EXPECT_TRUE(VerifyJwt(
      kTestJwt, "ann",
      fmt::format("-----BEGIN PUBLIC KEY-----\n{}\n-----END PUBLIC KEY-----\n", kTestKey), 4599));
  EXPECT_FALSE(VerifyJwt(kTestJwt, "ann", kTestKey, 4600));
  EXPECT_FALSE(VerifyJwt(kTestJwt, "ann", kTestKey, 900));
  EXPECT_FALSE(VerifyJwt(kTestJwt, "nn", kTestKey, 1000));
  EXPECT_FALSE(VerifyJwt(kTestJwt.substr(0, kTestJwt.rfind('.') + 1), "ann", kTestKey, 1000));
}

}  // namespace
}  // namespace helios::protocol::snowflake

#include "common/s3/signature.h"

#include <gtest/gtest.h>

#include "common/s3/xml.h"

namespace helios::s3 {

namespace {

// The example "GET Object" of the reference for Signature Version 4 in Amazon S3.
TEST(S3SignatureTest, ItIsThatOfThePublishedExample) {
  SignedRequest request{
      .method = "GET",
      .path = "/test.txt",
      .query = "",
      .headers = {{"host", "examplebucket.s3.amazonaws.com"}, {"range", "bytes=0-9"}}};
  Sign({"AKIAIOSFODNN7EXAMPLE", "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY", ""}, "us-east-1",
       /*unix_s=*/1'369'353'600, "", &request);
  EXPECT_TRUE(request.headers["authorization"].ends_with(
      "Signature=f0e8bdb87c964420e857bd35b5d6ed310bd44f0170aba48dd91039c6036bdb41"));
}

TEST(S3SignatureTest, CredentialsAreThoseOfTheProfile) {
  constexpr std::string_view kText =
      "[default]\r\naws_access_key_id = A\r\n# aws_session_token = old\r\n"
      "[other]\naws_access_key_id=B\naws_secret_access_key = x=/y \n";
  EXPECT_EQ(ParseCredentials(kText, "default").key_id, "A");
  EXPECT_EQ(ParseCredentials(kText, "default").session_token, "");
  EXPECT_EQ(ParseCredentials(kText, "other").secret, "x=/y");
}

TEST(S3StoreTest, KeysOfAListingLoseTheirEscapes) {
  EXPECT_EQ(XmlTexts("<KeyCount>2</KeyCount><Key>a&amp;lt;</Key><Key>b</Key>", "Key"),
            (std::vector<std::string>{"a&lt;", "b"}));
}

}  // namespace

}  // namespace helios::s3

#include "common/expr/saslprep.h"

#include <unicode/usprep.h>
#include <unicode/ustring.h>

#include <algorithm>
#include <memory>

#include "common/base/check.h"

namespace helios::expr {
namespace {

// NFKC makes at most 18 characters of one, and mapping never more.
constexpr size_t kGrowthMax = 18;
// Longer ones are no passwords that people type: they stay as they are.
constexpr size_t kPasswordBytesMax = size_t{1} << 20;

using ProfilePtr = std::unique_ptr<UStringPrepProfile, decltype(&usprep_close)>;

}  // namespace

std::string PreparePassword(std::string_view password) {
  std::string as_it_is(password);
  const bool is_ascii =
      std::ranges::all_of(password, [](char c) { return static_cast<unsigned char>(c) < 0x80; });
  if (is_ascii || password.size() > kPasswordBytesMax) return as_it_is;
  UErrorCode error = U_ZERO_ERROR;
  std::u16string text(password.size(), u'\0');
  int32_t length = 0;
  u_strFromUTF8(text.data(), static_cast<int32_t>(text.size()), &length, password.data(),
                static_cast<int32_t>(password.size()), &error);
  if (U_FAILURE(error) != 0) return as_it_is;
  const ProfilePtr profile(usprep_openByType(USPREP_RFC4013_SASLPREP, &error), &usprep_close);
  // ICU's own data: without them a password would be another one than its client's.
  HELIOS_CHECK(U_SUCCESS(error) != 0);
  std::u16string prepared(static_cast<size_t>(length) * kGrowthMax, u'\0');
  length = usprep_prepare(profile.get(), text.data(), length, prepared.data(),
                          static_cast<int32_t>(prepared.size()), USPREP_DEFAULT, nullptr, &error);
  if (U_FAILURE(error) != 0 || length == 0) return as_it_is;
  std::string result(static_cast<size_t>(length) * 3, '\0');
  int32_t byte_count = 0;
  u_strToUTF8(result.data(), static_cast<int32_t>(result.size()), &byte_count, prepared.data(),
              length, &error);
  if (U_FAILURE(error) != 0) return as_it_is;
  result.resize(static_cast<size_t>(byte_count));
  return result;
}

}  // namespace helios::expr

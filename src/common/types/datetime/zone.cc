// Named zones come from the system's tz database through Howard Hinnant's date library, which knows
// their transitions. What holds after the last one says the POSIX string at the end of a zone's
// file (tzfile(5)); the library does not read it.

#include "common/types/datetime/zone.h"

#include <date/tz.h>

#include <algorithm>
#include <cstdlib>
#include <map>
#include <memory>
#include <mutex>
#include <optional>

#include "common/base/ascii.h"
#include "common/types/datetime/datetime.h"
#include "common/types/datetime/posix_zone.h"
#include "common/types/datetime/zone_file.h"

namespace helios {

struct TimeZone::Rules {
  const date::time_zone* named = nullptr;  // Else `posix` holds at all times.
  // Of a named zone: what holds after its last transition; nothing where its file does not say.
  std::optional<PosixZone> posix;
};

namespace {

constexpr int64_t kUnixEpochSeconds = int64_t{kUnixEpochDays} * 86400;

int64_t FloorSeconds(int64_t us) {
  return us >= 0 ? us / kMicrosPerSecond : -((-(us + 1)) / kMicrosPerSecond) - 1;
}

date::sys_info InfoAtUtc(const date::time_zone& zone, int64_t us) {
  return zone.get_info(
      date::sys_seconds(std::chrono::seconds(FloorSeconds(us) + kUnixEpochSeconds)));
}

// No transition follows: the library gives such a period an end of some ten thousand years.
bool IsLastPeriod(const date::sys_info& info) {
  constexpr auto kLastYearOfTables = date::year(9999);
  return info.end >= date::sys_seconds(date::sys_days(kLastYearOfTables / 1 / 1));
}

// Zones made so far, by lower-case name.
//
// Thread safety: all calls, from any thread.
class Registry {
 public:
  static Registry& Get() {
    // Never destroyed: zones live forever.
    static Registry* registry = new Registry;
    return *registry;
  }

  // A zone of the tz database or a POSIX one.
  const TimeZone* Find(std::string_view name) {
    constexpr size_t kNameBytesMax = 255;
    if (name.size() > kNameBytesMax) return nullptr;
    const std::string key = AsciiLower(name);
    const std::lock_guard<std::mutex> lock(mutex_);
    const auto known = zones_.find(key);
    if (known != zones_.end()) return known->second;
    const auto named = names_.find(key);
    TimeZone::Rules rules;
    std::string shown(name);
    if (named != names_.end()) {
      rules.named = named->second;
      rules.posix = ParsePosixZone(LastRuleOfZone(named->second->name()));
      shown = named->second->name();
    } else if (std::optional<PosixZone> posix = ParsePosixZone(name)) {
      rules.posix = posix;
      shown = AsciiUpper(name);
    } else {
      return nullptr;
    }
    return Add(key, shown, rules);
  }

  const TimeZone& Fixed(int32_t seconds_east) {
    const PosixZone posix = FixedPosixZone(seconds_east);
    const std::string shown = FixedPosixZoneName(seconds_east);
    const std::lock_guard<std::mutex> lock(mutex_);
    const auto known = zones_.find(shown);
    if (known != zones_.end()) return *known->second;
    TimeZone::Rules rules;
    rules.posix = posix;
    return *Add(shown, shown, rules);
  }

  std::vector<std::string> Names() const {
    std::vector<std::string> names;
    for (const auto& [key, zone] : names_) names.push_back(zone->name());
    std::sort(names.begin(), names.end());
    return names;
  }

 private:
  Registry() {
    try {
      for (const date::time_zone& zone : date::get_tzdb().zones) {
        names_.emplace(AsciiLower(zone.name()), &zone);
      }
    } catch (const std::exception&) {
      // No tz database on this machine: only fixed and POSIX-style zones are known.
    }
  }

  // Strings from the outside make zones, so their number has a bound.
  static constexpr size_t kZonesMax = 20000;

  const TimeZone* Add(const std::string& key, const std::string& shown,
                      const TimeZone::Rules& rules) {
    if (zones_.size() >= kZonesMax) return nullptr;
    const TimeZone* zone = new TimeZone(shown, new TimeZone::Rules(rules));
    zones_.emplace(key, zone);
    return zone;
  }

  std::mutex mutex_;
  std::map<std::string, const TimeZone*> zones_;
  std::map<std::string, const date::time_zone*> names_;
};

// "-5", "+5", "5.5": hours east of Greenwich.
std::optional<int32_t> ParseHours(std::string_view text) {
  const std::string copy(text);
  char* end = nullptr;
  if (copy.empty() || !((copy[0] >= '0' && copy[0] <= '9') || copy[0] == '-' || copy[0] == '+')) {
    return std::nullopt;
  }
  const double hours = std::strtod(copy.c_str(), &end);
  if (*end != '\0' || hours <= -168 || hours >= 168) return std::nullopt;
  return static_cast<int32_t>(hours * 3600);
}

constexpr TimeZone::Abbreviation kAbbreviations[] = {
#define HELIOS_ZONE_ABBREVIATION(name, seconds_east, is_dst) {name, seconds_east, is_dst},
#include "common/types/datetime/abbreviations.def"
#undef HELIOS_ZONE_ABBREVIATION
};

}  // namespace

const TimeZone& TimeZone::Utc() {
  static const TimeZone* const utc = [] {
    const TimeZone* zone = Registry::Get().Find("UTC");
    return zone != nullptr ? zone : &Registry::Get().Fixed(0);
  }();
  return *utc;
}

const TimeZone* TimeZone::Find(std::string_view name) {
  if (const std::optional<int32_t> seconds_east = ParseHours(name)) return &Fixed(*seconds_east);
  return Registry::Get().Find(name);
}

Result<const TimeZone*> TimeZone::FindOrError(std::string_view name) {
  // AT TIME ZONE prefers an abbreviation to a zone of the same name, and takes a number for a POSIX
  // zone: hours west of Greenwich.
  if (const Abbreviation* abbreviation = FindAbbreviation(name)) {
    return &Fixed(abbreviation->seconds_east);
  }
  if (const TimeZone* zone = Registry::Get().Find(name)) return zone;
  return Error(ErrorCode::kInvalidParameterValue).Message("time zone \"{}\" not recognized", name);
}

const TimeZone& TimeZone::Fixed(int32_t seconds_east) {
  return Registry::Get().Fixed(seconds_east);
}

TimeZone::Offset TimeZone::AtUtc(int64_t utc_us) const {
  if (name_ == std::string_view("UTC")) return {};
  if (rules_->named != nullptr) {
    const date::sys_info info = InfoAtUtc(*rules_->named, utc_us);
    if (!rules_->posix || !IsLastPeriod(info)) {
      return {static_cast<int32_t>(info.offset.count()), info.save.count() != 0};
    }
  }
  const PosixZone::Period period = rules_->posix->AtUtc(FloorSeconds(utc_us));
  return {period.seconds_east, period.is_dst};
}

std::string TimeZone::AbbreviationAtUtc(int64_t utc_us) const {
  if (rules_->named != nullptr) {
    const date::sys_info info = InfoAtUtc(*rules_->named, utc_us);
    if (!rules_->posix || !IsLastPeriod(info)) return info.abbrev;
  }
  const PosixZone& posix = *rules_->posix;
  return posix.AtUtc(FloorSeconds(utc_us)).is_dst ? posix.dst_name : posix.std_name;
}

int32_t TimeZone::SecondsEastOfLocal(int64_t local_us) const {
  if (name_ == std::string_view("UTC")) return 0;
  const int64_t seconds = FloorSeconds(local_us);
  if (rules_->named == nullptr) return rules_->posix->AtLocal(seconds);
  const date::local_info info = rules_->named->get_info(
      date::local_seconds(std::chrono::seconds(seconds + kUnixEpochSeconds)));
  if (rules_->posix && IsLastPeriod(info.first)) return rules_->posix->AtLocal(seconds);
  // In a gap the offset before it, in a repeated hour the offset after it: both are standard time.
  const date::sys_info& chosen =
      info.result == date::local_info::ambiguous ? info.second : info.first;
  return static_cast<int32_t>(chosen.offset.count());
}

const TimeZone::Abbreviation* TimeZone::FindAbbreviation(std::string_view name) {
  const std::string upper = AsciiUpper(name);
  const Abbreviation* const end = std::end(kAbbreviations);
  const Abbreviation* found = std::lower_bound(
      std::begin(kAbbreviations), end, std::string_view(upper),
      [](const Abbreviation& one, std::string_view wanted) { return one.name < wanted; });
  return found != end && found->name == upper ? found : nullptr;
}

const std::vector<TimeZone::Abbreviation>& TimeZone::Abbreviations() {
  static const std::vector<Abbreviation> all(std::begin(kAbbreviations), std::end(kAbbreviations));
  return all;
}

std::vector<std::string> TimeZone::AllNames() { return Registry::Get().Names(); }

}  // namespace helios

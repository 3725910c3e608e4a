#include "cluster/membership/membership.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "common/sys/files.h"

namespace helios::cluster {
namespace {

constexpr std::string_view kMagic = "heliosdb group\nformat 1\n";

Status Damaged(std::string_view what) {
  return Error(ErrorCode::kDataCorrupted)
      .Message("the file GROUP of the data directory {}", what)
      .Hint(
          "Restore it from a backup, or let the server join its group anew in an empty directory.");
}

std::string PathOf(const std::string& directory) { return directory + "/GROUP"; }

// The text up to the next `end`, which is taken too.
std::string_view Take(std::string_view* text, char end) {
  const size_t length = std::min(text->find(end), text->size());
  const std::string_view taken = text->substr(0, length);
  text->remove_prefix(std::min(length + 1, text->size()));
  return taken;
}

bool TakeNumber(std::string_view text, uint64_t* number) {
  const auto [rest, error] = std::from_chars(text.data(), text.data() + text.size(), *number);
  return error == std::errc() && rest == text.data() + text.size() && *number != 0;
}

}  // namespace

const GroupMember* Membership::Find(raft::MemberId id) const {
  const auto found = std::ranges::find(members, id, &GroupMember::id);
  return found == members.end() ? nullptr : &*found;
}

const GroupMember* Membership::FindByAddress(std::string_view address) const {
  const auto found = std::ranges::find(members, address, &GroupMember::address);
  return found == members.end() ? nullptr : &*found;
}

std::vector<raft::MemberId> Membership::Ids(bool only_witnesses) const {
  std::vector<raft::MemberId> ids;
  for (const GroupMember& member : members) {
    if (member.is_witness || !only_witnesses) ids.push_back(member.id);
  }
  return ids;
}

Membership Membership::With(std::string_view address, bool is_witness) const {
  Membership next = *this;
  ++next.version;
  next.members.push_back({++next.last_id, std::string(address), is_witness});
  return next;
}

Membership Membership::Without(std::string_view address) const {
  Membership next = *this;
  ++next.version;
  std::erase_if(next.members,
                [address](const GroupMember& member) { return member.address == address; });
  return next;
}

std::string Membership::Encode() const {
  std::string text = fmt::format("{}group {}\nself {}\nbegan {}\nversion {}\nlast {}\n", kMagic,
                                 group, self, began_with_data ? "data" : "empty", version, last_id);
  for (const GroupMember& member : members) {
    text += fmt::format("{} {} {}\n", member.id, member.address,
                        member.is_witness ? "witness" : "data");
  }
  return text;
}

Result<Membership> Membership::Decode(std::string_view text) {
  if (!text.starts_with(kMagic)) return Damaged("is not one that this server knows");
  text.remove_prefix(kMagic.size());
  Membership membership;
  if (Take(&text, ' ') != "group") return Damaged("names no group");
  membership.group = Take(&text, '\n');
  if (Take(&text, ' ') != "self" || !TakeNumber(Take(&text, '\n'), &membership.self)) {
    return Damaged("does not say which member this is");
  }
  if (Take(&text, ' ') != "began") return Damaged("does not say how the group began");
  membership.began_with_data = Take(&text, '\n') == "data";
  if (Take(&text, ' ') != "version" || !TakeNumber(Take(&text, '\n'), &membership.version) ||
      Take(&text, ' ') != "last" || !TakeNumber(Take(&text, '\n'), &membership.last_id)) {
    return Damaged("does not say how old it is");
  }
  while (!text.empty()) {
    std::string_view line = Take(&text, '\n');
    GroupMember member;
    if (!TakeNumber(Take(&line, ' '), &member.id)) return Damaged("has a damaged line");
    member.address = Take(&line, ' ');
    member.is_witness = line == "witness";
    if (member.address.empty() || (!member.is_witness && line != "data")) {
      return Damaged("has a damaged line");
    }
    membership.members.push_back(std::move(member));
  }
  if (membership.Find(membership.self) == nullptr) return Damaged("does not list its own server");
  return membership;
}

Result<bool> Membership::Load(const std::string& directory, Membership* membership) {
  if (!sys::PathExists(PathOf(directory))) return false;
  HELIOS_TRY(const std::string text, sys::ReadFile(PathOf(directory)));
  HELIOS_TRY(*membership, Decode(text));
  return true;
}

Status Membership::Store(const std::string& directory) const {
  return sys::WriteFileAtomically(PathOf(directory), Encode());
}

}  // namespace helios::cluster

#include "query/session/queries/portals.h"

#include <algorithm>
#include <utility>

namespace helios::compute {

// --- one portal

OpenPortal::~OpenPortal() {
  if (list_ != nullptr) std::erase(list_->unnamed_, this);
}

void OpenPortal::Set(Portal&& portal) {
  // The old one goes first, as a whole: its rows hold what its other members own.
  portal_.reset();
  portal_.emplace(std::move(portal));
  set_is_open(true);
}

void OpenPortal::Close() {
  list_ = nullptr;
  portal_.reset();
  set_is_open(false);
}

// --- without a name

void Portals::Hold(Portal&& portal, std::unique_ptr<PortalHandle>* handle) {
  if (*handle == nullptr) *handle = std::make_unique<OpenPortal>();
  auto& open = static_cast<OpenPortal&>(**handle);
  open.Set(std::move(portal));
  if (open.list_ != nullptr) return;
  open.list_ = this;
  unnamed_.push_back(&open);
}

// --- by name

OpenPortal* Portals::FindOpen(std::string_view name) {
  const auto found = named_.find(name);
  return found == named_.end() ? nullptr : found->second.get();
}

Portal* Portals::Find(std::string_view name) {
  OpenPortal* const found = FindOpen(name);
  return found == nullptr ? nullptr : &found->portal();
}

Portal& Portals::Put(Portal&& portal) {
  std::unique_ptr<OpenPortal>& open = named_[portal.name];
  if (open == nullptr) open = std::make_unique<OpenPortal>();
  open->Set(std::move(portal));
  return open->portal();
}

bool Portals::Name(std::string name, std::unique_ptr<PortalHandle> handle) {
  HELIOS_CHECK(handle->is_open());
  std::unique_ptr<OpenPortal> open(static_cast<OpenPortal*>(handle.release()));
  if (named_.contains(name)) return false;
  std::erase(unnamed_, open.get());
  open->list_ = nullptr;
  open->portal().name = name;
  named_.emplace(std::move(name), std::move(open));
  return true;
}

bool Portals::Close(std::string_view name) {
  const auto found = named_.find(name);
  if (found == named_.end()) return false;
  HELIOS_CHECK(!found->second->portal().is_running);
  named_.erase(found);
  return true;
}

void Portals::CloseCursors() {
  std::erase_if(named_, [](const auto& entry) {
    const Portal& portal = entry.second->portal();
    return portal.is_cursor && !portal.is_running;
  });
}

// --- a statement begins

Portals::Starting::Starting(Portals& portals, OpenPortal& open)
    : portals_(portals), open_(open.list_ == nullptr ? nullptr : &open) {
  if (open_ == nullptr) {
    node_ = portals.named_.extract(open.portal().name);
    HELIOS_CHECK(!node_.empty());
  } else {
    open.list_ = nullptr;
    std::erase(portals.unnamed_, open_);
  }
}

Portals::Starting::~Starting() {
  if (open_ != nullptr) open_->Close();
}

void Portals::Starting::PutBack() {
  if (OpenPortal* const open = std::exchange(open_, nullptr)) {
    open->list_ = &portals_;
    portals_.unnamed_.push_back(open);
    return;
  }
  auto put = portals_.named_.insert(std::move(node_));
  if (put.inserted) return;
  portals_.named_.erase(put.position);
  portals_.named_.insert(std::move(put.node));
}

// --- transactions

template <typename Predicate>
void Portals::CloseIf(const Predicate& ends) {
  std::erase_if(named_, [&ends](const auto& entry) { return ends(entry.second->portal()); });
  std::erase_if(unnamed_, [&ends](OpenPortal* open) {
    const bool is_over = ends(open->portal());
    if (is_over) open->Close();
    return is_over;
  });
}

bool Portals::HasOpenRows() const {
  const auto is_read = [](const Portal& portal) {
    return portal.rows != nullptr && !portal.finished;
  };
  return std::ranges::any_of(unnamed_,
                             [&](const OpenPortal* open) { return is_read(open->portal()); }) ||
         std::ranges::any_of(named_,
                             [&](const auto& entry) { return is_read(entry.second->portal()); });
}

Status Portals::HoldCursors(const std::function<Status(Portal&)>& keep) {
  for (auto& [name, open] : named_) {
    Portal& portal = open->portal();
    if (!portal.with_hold || portal.is_held()) continue;
    HELIOS_TRY(keep(portal));
    portal.created_command = 0;  // It no longer belongs to a transaction.
  }
  return Status::Ok();
}

void Portals::CloseAtCommit() {
  CloseIf([](const Portal& portal) { return !portal.with_hold; });
}

void Portals::CloseAtRollback() {
  CloseIf([](const Portal& portal) { return !portal.is_held(); });
}

void Portals::CloseSince(hidb::CommandId first) {
  CloseIf([first](const Portal& portal) {
    return portal.created_command >= first && portal.created_command != 0;
  });
}

void Portals::FailSince(hidb::CommandId first) {
  const auto fail = [first](Portal& portal) {
    if (portal.created_command < first || portal.is_held()) return;
    portal.rows.reset();
    portal.finished = true;
  };
  for (auto& [name, open] : named_) fail(open->portal());
  for (OpenPortal* const open : unnamed_) fail(open->portal());
}

void Portals::CloseAll() {
  named_.clear();
  for (OpenPortal* const open : unnamed_) open->Close();
  unnamed_.clear();
}

Status KeptRowsSource::Next(Chunk* out) {
  *out = Chunk();
  if (range_.count == 0) return Status::Ok();
  const auto [chunk, row] = kept_->rows().Find(range_.first);
  if (range_.backward) {
    exec::ChunkBuffer::Cursor start{chunk, 0};
    HELIOS_TRY(kept_->rows().Read(&start, out));
    const size_t count = std::min<uint64_t>(range_.count, row + 1);
    auto selection = std::make_shared<Selection>(count);
    for (size_t i = 0; i < count; ++i) (*selection)[i] = static_cast<SelectionIndex>(row - i);
    out->Slice(std::move(selection));
    range_.first -= std::min<uint64_t>(range_.first, count);
    range_.count -= count;
  } else {
    exec::ChunkBuffer::Cursor start{chunk, row};
    HELIOS_TRY(kept_->rows().Read(&start, out));
    if (out->row_count() > range_.count) *out = exec::SliceRows(*out, 0, range_.count);
    range_.first += out->row_count();
    range_.count -= out->row_count();
  }
  out->columns().resize(range_.column_count);
  return Status::Ok();
}

}  // namespace helios::compute

#include "storage/node/columnar/merging_iterator.h"

#include <string>
#include <string_view>
#include <utility>

namespace helios::storage {
namespace {

class MergingIterator final : public kv::Iterator {
 public:
  MergingIterator(std::vector<std::unique_ptr<kv::Iterator>> inputs, Status error)
      : inputs_(std::move(inputs)), error_(std::move(error)) {}

  bool Valid() const override { return current_ != nullptr && current_->Valid(); }
  void Seek(std::string_view key) override {
    sought_.assign(key);
    Position(/*is_forward=*/true, [this](kv::Iterator& input) { input.Seek(sought_); });
  }
  void SeekForPrev(std::string_view key) override {
    sought_.assign(key);
    Position(/*is_forward=*/false, [this](kv::Iterator& input) { input.SeekForPrev(sought_); });
  }
  void SeekToFirst() override {
    Position(/*is_forward=*/true, [](kv::Iterator& input) { input.SeekToFirst(); });
  }
  void SeekToLast() override {
    Position(/*is_forward=*/false, [](kv::Iterator& input) { input.SeekToLast(); });
  }
  void Next() override {
    if (!is_forward_) Seek(key());
    Step();
  }
  void Prev() override {
    if (is_forward_) SeekForPrev(key());
    Step();
  }
  std::string_view key() const override { return current_->key(); }
  std::string_view value() const override { return current_->value(); }
  Status status() const override {
    for (const std::unique_ptr<kv::Iterator>& input : inputs_) HELIOS_TRY(input->status());
    return error_;
  }

 private:
  template <typename Move>
  void Position(bool is_forward, Move move) {
    is_forward_ = is_forward;
    active_.clear();
    for (const std::unique_ptr<kv::Iterator>& input : inputs_) {
      move(*input);
      active_.push_back(input.get());
    }
    Choose();
  }

  void Step() {
    if (current_ == nullptr) return;
    const auto step = [this](kv::Iterator* input) { is_forward_ ? input->Next() : input->Prev(); };
    for (size_t index = 0; has_tie_ && index < active_.size(); ++index) {
      if (active_[index] != current_ && active_[index]->key() == key()) step(active_[index]);
    }
    step(current_);
    if (active_.size() > 1) Choose();
  }

  void Choose() {
    std::erase_if(active_, [this](const kv::Iterator* input) {
      if (input->Valid()) return false;
      if (error_.ok()) error_ = input->status();
      return true;
    });
    has_tie_ = false;
    current_ = active_.empty() || !error_.ok() ? nullptr : active_.front();
    for (size_t index = 1; current_ != nullptr && index < active_.size(); ++index) {
      const int order = active_[index]->key().compare(key());
      has_tie_ |= order == 0;
      if (is_forward_ ? order < 0 : order > 0) current_ = active_[index];
    }
  }

  const std::vector<std::unique_ptr<kv::Iterator>> inputs_;
  Status error_;
  std::vector<kv::Iterator*> active_;  // Those that are not at their end.
  kv::Iterator* current_ = nullptr;
  bool is_forward_ = true;
  bool has_tie_ = false;  // Another input may be at the current key.
  std::string sought_;
};

}  // namespace

std::unique_ptr<kv::Iterator> MakeMergingIterator(std::vector<std::unique_ptr<kv::Iterator>> inputs,
                                                  Status error) {
  return std::make_unique<MergingIterator>(std::move(inputs), std::move(error));
}

}  // namespace helios::storage

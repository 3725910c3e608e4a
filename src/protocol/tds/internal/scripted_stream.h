#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "common/sys/stream.h"

namespace helios::protocol::tds {

// For tests and fuzzers: a peer that sends these bytes, in pieces, and then leaves.
class ScriptedStream final : public sys::Stream {
 public:
  explicit ScriptedStream(std::string input, size_t piece_bytes = SIZE_MAX)
      : input_(std::move(input)), piece_bytes_(piece_bytes) {}

  Result<sys::ReadResult> Read(char* to, size_t byte_count_max, int64_t) override {
    const size_t byte_count = input_.copy(to, std::min(byte_count_max, piece_bytes_), read_bytes_);
    read_bytes_ += byte_count;
    return sys::ReadResult{byte_count == 0 ? sys::ReadOutcome::kEnd : sys::ReadOutcome::kBytes,
                           byte_count};
  }
  Status Write(std::string_view bytes, int64_t) override { return WriteSome(bytes).status(); }
  Result<size_t> WriteSome(std::string_view bytes) override {
    output_.append(bytes);
    return bytes.size();
  }
  bool HasBufferedBytes() const override { return false; }
  void CloseWrite() override {}
  int fd() const override { return -1; }

  size_t read_bytes() const { return read_bytes_; }
  const std::string& output() const { return output_; }

 private:
  const std::string input_;
  const size_t piece_bytes_;
  size_t read_bytes_ = 0;
  std::string output_;
};

}  // namespace helios::protocol::tds

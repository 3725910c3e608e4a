// The buffer of DBMS_OUTPUT, and the sink that fills it from notices.
#pragma once

#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "query/session/taking_sink.h"

namespace helios::oracle {

// Thread safety: none.
class Output {
 public:
  // `bytes_max` 0: as many as a session may keep.
  void Enable(size_t bytes_max);
  void Disable();
  // Does nothing unless it is enabled. ORA-20000: the buffer is full.
  Status Put(std::string_view text, bool ends_line);
  // None: no whole line is left.
  std::optional<std::string> TakeLine();

 private:
  size_t bytes_max_ = 0;  // 0: it is not enabled.
  size_t bytes_ = 0;
  std::deque<std::string> lines_;
  std::string open_line_;
  bool is_being_read_ = false;  // The next Put drops what has not been taken.
};

// Thread safety: none. Lifetime: the output outlives it.
class OutputSink final : public compute::TakingSink {
 public:
  explicit OutputSink(Output& output, Take take = nullptr)
      : TakingSink(std::move(take)), output_(output) {}

  Status OnNotice(const compute::Notice& notice) override;

 private:
  Output& output_;
};

}  // namespace helios::oracle

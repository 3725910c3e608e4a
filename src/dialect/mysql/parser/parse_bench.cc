#include <benchmark/benchmark.h>

#include "dialect/mysql/modes.h"
#include "dialect/mysql/mysql.h"

namespace helios::sql::mysql {
namespace {

void ParsePointSelect(benchmark::State& state) {
  const Modes modes = DefaultModes();
  while (state.KeepRunning()) {
    benchmark::DoNotOptimize(
        MySql().ReadOnlyStatement("SELECT c FROM sbtest1 WHERE id = 50123", modes).ok());
  }
}
BENCHMARK(ParsePointSelect);

}  // namespace
}  // namespace helios::sql::mysql

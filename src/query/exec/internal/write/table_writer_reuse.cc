// Writers that serve one execution of a plan after the other.
#include <algorithm>

#include "query/exec/internal/write/table_writer.h"
#include "query/exec/kept_run.h"

namespace helios::exec {

bool TableWriter::Forget() {
  const bool has_large_texts =
      std::max(encoded_.capacity(), entry_.capacity()) > KeptRun::kTextBytesMax;
  if (target_.partitions != nullptr || triggers_ != nullptr || load_ != nullptr ||
      has_large_texts) {
    return false;
  }
  for (const std::unique_ptr<IndexEncoder>& index : indexes_) index->Forget();
  for (expr::Evaluator& check : checks_) check.Forget();
  for (Expression& expression : generated_) expression.Forget();
  return true;
}

void TableWriter::Restart() {
  encoder_.set_writer(hidb::XidOf(query_.context.txn));
  locker_.Restart();
}

}  // namespace helios::exec

#include "dialect/all/dialects.h"
#include "server/command_line.h"

int main(int argc, char** argv) {
  helios::sql::RegisterDialects();
  return helios::server::RunCommandLine(argc, argv);
}
